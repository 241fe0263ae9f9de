/** `explore FILE` finds what is wrong, accuses nothing that is right, and calls nothing complete that it cannot see. */
import { describe, expect, test } from 'vitest';
import type { NodeHost, UserNode, UserProtocol } from '../../../../src/protocols/own/core/user-protocol.js';
import { watchOutsideReadings } from '../../../../src/system/outside-readings.js';
import { repeatTest } from '../../../repeats.js';
import { exploreProtocol, watchOf } from './explore-here.js';
import { twoPhaseOf } from './two-phase.mjs';

type Create = (id: number, nodes: readonly number[], disk: never, host: NodeHost) => object;

const protocolOf = (nodes: number, create: Create, more: object = {}): UserProtocol =>
  ({ paxosTuiFormat: 2, nodes, create, ...more }) as UserProtocol;

const noCrashes = { assumptions: { nodesDownMax: 0 } };

test.each([
  [3, 288],
  [5, 8_832],
])('two-phase commit with %i managers has the published %i states', { tags: 'slow' }, (managers, states) => {
  const { end, search } = exploreProtocol(twoPhaseOf(managers) as UserProtocol);
  expect(end).toBe('complete');
  expect(search.largestBounds()).toEqual([{ crashes: 0, timeouts: Infinity, states }]);
});

/** The node sends itself one message, and disagrees with itself once `isThird` says that the third copy has come. */
const countingIn = (createCounter: () => () => boolean): UserProtocol =>
  protocolOf(
    1,
    () => ({
      isThird: createCounter(),
      start: () => [{ send: 'hello', to: 0 }, { decide: 1 }],
      message() {
        return (this as { isThird(): boolean }).isThird() ? [{ decide: 2 }] : [];
      },
      describe: () => ({}),
    }),
    noCrashes,
  );

class PrivateCounter {
  #count = 0;
  next(): boolean {
    return ++this.#count === 3;
  }
}

class ArrowCounter {
  count = 0;
  next = (): boolean => ++this.count === 3;
  createNext(): () => boolean {
    return () => this.next();
  }
}

const counts = new WeakMap<object, number>();
const [firstMark, secondMark, thirdMark] = [{}, {}, {}];
const hidden = Symbol('count');
const using =
  <State>(create: () => State, next: (state: State) => boolean) =>
  (): (() => boolean) => {
    const state = create();
    return () => next(state);
  };

/** Moves the first of three keys to the end. */
function rotate(keys: Iterable<string>, remove: (key: string) => void, add: (key: string) => void): boolean {
  const [first = ''] = keys;
  remove(first);
  add(first);
  return first === 'c';
}

describe('state is seen', () => {
  repeatTest<[string, () => () => boolean]>([
    [
      'in a closure',
      () => {
        let count = 0;
        return () => ++count === 3;
      },
    ],
    [
      'in a # field',
      using(
        () => new PrivateCounter(),
        (counter) => counter.next(),
      ),
    ],
    ['in what a function is bound to', () => PrivateCounter.prototype.next.bind(new PrivateCounter())],
    [
      'in a field with a symbol for a name',
      using(
        () => ({ [hidden]: 0 }),
        (state) => ++state[hidden] === 3,
      ),
    ],
    [
      'in a field that is not enumerable',
      using(
        () => Object.defineProperty({ count: 0 }, 'count', { enumerable: false }),
        (state) => ++state.count === 3,
      ),
    ],
    [
      'in a prototype',
      using(
        () => Object.create({ count: 0 }),
        (state) => ++Object.getPrototypeOf(state).count === 3,
      ),
    ],
    [
      'behind a getter',
      using(
        () => {
          let count = 0;
          return Object.defineProperty({ next: 0 }, 'next', { get: () => ++count });
        },
        (state) => state.next === 3,
      ),
    ],
    [
      'in a WeakMap of the module',
      using(
        () => ({}),
        (key) => counts.set(key, (counts.get(key) ?? 0) + 1).get(key) === 3,
      ),
    ],
    [
      'in the order of a Set',
      using(
        () => new Set('abc'),
        (set) =>
          rotate(
            set,
            (key) => set.delete(key),
            (key) => set.add(key),
          ),
      ),
    ],
    [
      'in the order of keys',
      using(
        (): Record<string, number> => ({ a: 0, b: 0, c: 0 }),
        (state) =>
          rotate(
            Object.keys(state),
            (key) => delete state[key],
            (key) => Object.assign(state, { [key]: 0 }),
          ),
      ),
    ],
    [
      'in which parts are one object',
      using(
        () => [{}, {}, {}],
        (parts) => {
          const place = parts.findIndex((part) => part !== parts[0]);
          if (place > 0) parts[place] = parts[0] ?? {};
          return place < 0;
        },
      ),
    ],
    [
      'in which constant of the module it holds',
      using(
        () => ({ mark: firstMark }),
        (state) => {
          const isLast = state.mark === thirdMark;
          state.mark = state.mark === firstMark ? secondMark : thirdMark;
          return isLast;
        },
      ),
    ],
    [
      'in a Date',
      using(
        () => new Date(0),
        (date) => date.setTime(date.getTime() + 1) === 3,
      ),
    ],
    [
      'in bytes',
      using(
        () => new Uint8Array(1),
        (bytes) => bytes.fill((bytes[0] ?? 0) + 1)[0] === 3,
      ),
    ],
  ])('%s', (_, createCounter) => {
    expect(exploreProtocol(countingIn(createCounter)).text).toBe('n0 decided 2, and n0 decided 1');
  });
});

test('state is seen on the host', () => {
  const create: Create = (_id, _nodes, _disk, host: NodeHost & { count?: number }) => ({
    start: () => [{ send: 0, to: 0 }],
    message: () => [{ decide: Object.assign(host, { count: (host.count ?? 0) + 1 }).count === 20 }],
  });
  expect(exploreProtocol(protocolOf(1, create, noCrashes)).end).toBe('violated');
});

let sharedCount = 0;

function besideAnotherInstance(): () => boolean {
  const [{ next }, other] = [new ArrowCounter(), new ArrowCounter()];
  return () => other.count === 0 && next();
}

describe('what cannot be seen makes the result unknown', () => {
  test.each<[string, () => () => boolean]>([
    [
      'holds a WeakMap in "state"',
      using(
        () => new WeakMap(),
        () => false,
      ),
    ],
    [
      'holds a Proxy in "state"',
      using(
        () => new Proxy({}, {}),
        () => false,
      ),
    ],
    [
      'holds an Array Iterator in "state"',
      using(
        () => [1, 2].values(),
        (items) => items.next().done === true,
      ),
    ],
    ['whose "this" cannot be seen', () => new ArrowCounter().createNext()],
    ['an arrow function in "next"', besideAnotherInstance],
    [
      'reacts in two ways to the same inputs',
      using(
        () => ({ seen: sharedCount++ }),
        () => false,
      ),
    ],
  ])('%s', (reason, createCounter) => {
    const { end, text } = exploreProtocol(countingIn(createCounter));
    expect(end).toBe('unknown');
    expect(text).toContain(reason);
  });

  test('host.now()', () => {
    const create: Create = (_id, _nodes, _disk, host) => ({ start: () => [{ decide: host.now() > 1e9 }] });
    expect(exploreProtocol(protocolOf(1, create)).text).toContain('start() function of n0 reads host.now()');
  });

  test('Date.now()', () => {
    const protocol = protocolOf(1, () => ({ start: () => [{ decide: Date.now() > 0 }] }));
    const readings = watchOutsideReadings();
    try {
      expect(exploreProtocol(protocol, {}, 100, watchOf(protocol, readings.take)).text).toContain('calls Date.now()');
    } finally {
      readings.close();
    }
  });

  test('an invariant that changes a node', () => {
    const create = () => ({ list: [2, 1], start: () => [{ send: 0, to: 0 }], message() {} });
    const invariants = { sorted: (nodes: { list: number[] }[]) => nodes.every(({ list }) => list.sort().length === 2) };
    expect(exploreProtocol(protocolOf(1, create, { invariants })).text).toContain('An invariant must change nothing');
  });
});

test.each<[string, () => () => boolean]>([
  [
    'state.count',
    using(
      () => ({ count: 0, fixed: [1] }),
      (state) => ++state.count === 3,
    ),
  ],
  [
    'state.#count',
    using(
      () => new PrivateCounter(),
      (counter) => counter.next(),
    ),
  ],
  [
    'state.seen',
    using(
      () => ({ seen: new Set() }),
      ({ seen }) => seen.add({}).size === 3,
    ),
  ],
])('the distinct values of %s are counted', (field, createCounter) => {
  const { graph } = exploreProtocol(countingIn(createCounter)).search;
  // The counter goes from 0 to 3, where the violation ends the search.
  const values = 4;
  expect(graph.fieldValues.ranked()).toEqual(['state', field].map((name) => ({ field: name, node: 0, values })));
});

type Timed = UserNode & { fired: string[] };

/** `short` is set at the start, or once a message has come. */
function racingTimers(isShortSetLater: boolean): UserProtocol {
  const short = [{ timer: 'short', afterMs: 10 }];
  const create = () => ({
    fired: [] as string[],
    hasShort: !isShortSetLater,
    start: () => [{ timer: 'long', afterMs: 20 }, ...(isShortSetLater ? [{ send: 0, to: 0 }] : short)],
    message() {
      const isDue = !this.hasShort && this.fired.length === 0;
      this.hasShort ||= isDue;
      return isDue ? short : [];
    },
    timer(name: string) {
      if (this.hasShort) this.fired.push(name);
    },
  });
  const invariants = { 'short is first': (nodes: Timed[]) => nodes.every(({ fired }) => fired[0] !== 'long') };
  return protocolOf(1, create, { invariants, ...noCrashes });
}

describe('timers', () => {
  test('those of one node keep their order', () => {
    expect(exploreProtocol(racingTimers(false)).end).toBe('complete');
  });

  test('a short one that is set late may fire after a long one', () => {
    expect(exploreProtocol(racingTimers(true)).text).toBe('short is first');
  });

  test('an order that cannot happen hides no longer way to the same state', () => {
    const create = () => ({
      state: 0,
      start: () => [
        { timer: 'short', afterMs: 10 },
        { timer: 'long', afterMs: 20 },
      ],
      timer(name: string) {
        this.state = name === 'long' ? 3 : 1;
        return [{ cancel: 'short' }, { cancel: 'long' }, { send: 0, to: 0 }];
      },
      message() {
        this.state = Math.min(this.state + 1, 5);
      },
    });
    const invariants = { low: ([node]: { state: number }[]) => node?.state !== 5 };
    expect(exploreProtocol(protocolOf(1, create, { invariants, ...noCrashes })).end).toBe('violated');
  });

  const thirdTick = protocolOf(1, () => ({
    ticks: 0,
    start: () => [{ decide: false }, { timer: 'tick', afterMs: 1 }],
    timer(this: { ticks: number }) {
      return [{ decide: ++this.ticks === 3 }, { timer: 'tick', afterMs: 1 }];
    },
  }));

  test.each([
    [{}, 'violated'],
    [{ timeouts: 2 }, 'complete'],
    [{ timeouts: 3 }, 'violated'],
    [{ timeoutsByName: new Map([['tick', 2]]) }, 'complete'],
    [{ timeoutsByName: new Map([['other', 2]]) }, 'violated'],
  ])('a bug at the third timeout, with the bounds %o: %s', (given, end) => {
    expect(exploreProtocol(thirdTick, given).end).toBe(end);
  });
});

describe('random numbers', () => {
  test('both sides of a coin are tried', () => {
    const create: Create = (_id, _nodes, _disk, host) => ({ start: () => [{ decide: host.random() < 0.5 }] });
    expect(exploreProtocol(protocolOf(2, create, noCrashes)).end).toBe('violated');
  });

  test('nodes are not accused of drawing the very same number', () => {
    const create: Create = (_id, _nodes, _disk, host) => ({ nonce: host.random() });
    const invariants = { unique: ([a, b]: { nonce: number }[]) => a?.nonce !== b?.nonce };
    expect(exploreProtocol(protocolOf(2, create, { invariants, ...noCrashes })).end).toBe('unknown');
  });
});

test('a bug above a bound whose states never end is found', { tags: 'slow' }, () => {
  const create = () => ({
    copies: 0,
    start: () => [{ decide: 1 }, { send: 0, to: 0 }, { timer: 'late', afterMs: 1 }],
    message() {
      this.copies++;
    },
    timer: () => [{ decide: 2 }],
  });
  expect(exploreProtocol(protocolOf(1, create, noCrashes)).end).toBe('violated');
});

test('answers that cause answers without end are followed', () => {
  const create = () => ({
    start: () => [{ decide: false }, { send: 0, to: 0 }],
    message: (_from: number, count: number) => (count === 50 ? [{ decide: true }] : [{ send: count + 1, to: 0 }]),
  });
  expect(exploreProtocol(protocolOf(1, create, noCrashes)).end).toBe('violated');
});

test('an invariant sees the nodes start one by one', () => {
  const create: Create = (_id, _nodes, _disk, host) => ({ isHigh: host.random() > 0.9 });
  const invariants = {
    'not while one is missing': (nodes: { isHigh: boolean }[]) => nodes.length !== 4 || !nodes[3]?.isHigh,
  };
  expect(exploreProtocol(protocolOf(5, create, { invariants, ...noCrashes })).end).toBe('violated');
});

test('an invariant sees a node that is down', () => {
  const create = (id: number) => ({ id, start: () => [{ send: 0, to: 1 }], message() {} });
  const invariants = { 'n0 runs': (nodes: { id: number }[]) => nodes.some(({ id }) => id === 0) };
  expect(exploreProtocol(protocolOf(2, create, { invariants })).text).toBe('n0 runs');
});

test('a read that is asked after a write was answered must see it', () => {
  const write = (state: { value: number }, request: string): number => {
    if (request === 'write') state.value = 1;
    return state.value;
  };
  const create = () => ({
    value: 0,
    request(id: number, request: string) {
      return [{ answer: write(this, request), to: id }];
    },
  });
  const service = {
    clients: [['write'], ['read']],
    model: { create: () => ({ value: 0 }), apply: write },
    ...noCrashes,
  };
  expect(exploreProtocol(protocolOf(1, create, service)).end).toBe('complete');
  expect(exploreProtocol(protocolOf(2, create, service)).text).toBe('c3 got 0 for "read", but the model allows only 1');
});

test('a function that throws is a violation', () => {
  const create = () => ({
    start: () => [{ send: null, to: 0 }],
    message: (_from: number, message: number[]) => message.length,
  });
  expect(exploreProtocol(protocolOf(1, create)).text).toContain('your message() function threw an error');
});
