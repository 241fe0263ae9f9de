/** What no check can judge makes the verdict unknown: work that escapes a call, hidden data, and results that are no answer. */
import assert from 'node:assert';
import { AsyncResource } from 'node:async_hooks';
import { generateKeyPairSync, pbkdf2, randomBytes, sign } from 'node:crypto';
import { readFile, readFileSync } from 'node:fs';
import { stat } from 'node:fs/promises';
import { setTimeout as importedTimeout } from 'node:timers';
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';
import { gzipSync } from 'node:zlib';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { simulate } from '../../../src/library.js';
import type { Protocol } from '../../../src/library/paxos-tui.js';

afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

const verdictOf = (protocol: object, more: object = {}) =>
  simulate({ protocol: { paxosTuiFormat: 2, nodes: 2, ...protocol } as Protocol, ...more }).verdict;

const agreeing = () => ({ start: () => [{ decide: 1 }] });
const starting = (work: () => unknown) => ({
  create: () => ({
    start() {
      work();
      return [{ decide: 1 }];
    },
  }),
});
const nothing = (): void => {};
const here = /\(at unearned-pass\.test\.ts:\d+\)/;

describe('work that escapes a call', () => {
  test.each<[string, (later: () => void) => unknown, string]>([
    ['setTimeout', (later) => setTimeout(later, 0), 'set a timer'],
    ['setInterval', (later) => setInterval(later, 0), 'set a timer'],
    ['setImmediate', (later) => setImmediate(later), 'set a timer'],
    ['an imported timer', (later) => importedTimeout(later, 0), 'set a timer'],
    ['nextTick', (later) => process.nextTick(later), 'left a callback'],
    ['queueMicrotask', (later) => queueMicrotask(later), 'left a callback'],
    ['a sleep', (later) => sleep(0).then(later), 'created a promise'],
    ['a timer after an await', (later) => Promise.resolve().then(() => setImmediate(later)), 'created a promise'],
    ['readFile', (later) => readFile(import.meta.filename, later), 'started asynchronous I/O'],
    ['a hash in the background', (later) => pbkdf2('a', 'b', 1, 8, 'sha256', later), 'started asynchronous I/O'],
  ])('%s is named with its line, and never runs', async (_name, start, words) => {
    const later = vi.fn();
    const { text } = verdictOf(starting(() => start(later)));
    expect(text).toMatch(new RegExp(`^unknown: .*start\\(\\) function of n0 ${words}`));
    expect(text).toMatch(here);
    // The same work, begun later and by the test, takes at least as long.
    const pending = await new Promise<{ readonly handle: unknown }>((resolve) => {
      const handle = start(() => resolve({ handle }));
    });
    clearInterval(pending.handle as NodeJS.Timeout);
    expect(later).not.toHaveBeenCalled();
  });

  const leave = (): boolean => setTimeout(nothing, 1) !== undefined;
  const onTimer = () => ({ start: () => [{ decide: 1 }, { timer: 't', afterMs: 500 }], timer: () => void leave() });

  test.each<[string, object]>([
    ['create() function of n0', { create: () => leave() && agreeing() }],
    ['timer() function of n0', { create: onTimer }],
    ['describe() function of n0', { create: () => ({ ...agreeing(), describe: () => leave() }) }],
    ['invariant "fine"', { create: agreeing, invariants: { fine: leave } }],
    ['goal() function', { create: agreeing, goal: leave }],
  ])('from the %s is unknown, also in a search', (name, protocol) => {
    expect(verdictOf(protocol).text).toContain(`your ${name} set a timer`);
    expect(verdictOf(protocol, { seeds: 3, keepGoing: true }).text).toMatch(/^unknown: .* set a timer/);
  });

  test('from a model is unknown', () => {
    const create = () => ({ request: (id: number) => [{ answer: true, to: id }] });
    const { text } = verdictOf({ create, requests: ['a'], model: { create: () => ({}), apply: leave } });
    expect(text).toMatch(/^unknown: .*your model's apply\(\) function set a timer/);
  });

  test('is seen under fake timers, which are back afterwards', () => {
    vi.useFakeTimers();
    const fake = setTimeout;
    expect(verdictOf(starting(leave)).text).toContain('set a timer');
    expect(setTimeout).toBe(fake);
  });

  test.each<[string, () => unknown, RegExp]>([
    ['an error', async () => assert.fail('kein Führer'), /kein Führer \(at unearned-pass\.test\.ts:\d+\);/],
    ['a text', () => Promise.reject('no leader'), /rejected with 'no leader';/],
  ])('a promise that is rejected with %s says so in the verdict', (_name, work, words) => {
    expect(verdictOf(starting(work)).text).toMatch(words);
  });

  test('a promise that is rejected after the run becomes a warning', async () => {
    const warn = vi.spyOn(process, 'emitWarning').mockImplementation(nothing);
    verdictOf(starting(() => Promise.resolve().then(() => assert.fail('too late'))));
    await nextTurn();
    expect(warn.mock.calls.map(([text]) => text)).toEqual([expect.stringMatching(/too late \(at unearned-pass/)]);
  });

  test('a violation before it stands, and what the step itself decides does not count', () => {
    const deciding = (escapesAtMs: number) => ({
      create: (id: number) => ({
        start: () => [{ timer: 't', afterMs: 10 * (id + 1) }],
        timer: () => (10 * (id + 1) === escapesAtMs && leave() ? [{ decide: 'other' }] : [{ decide: id }]),
      }),
      nodes: 3,
    });
    expect(verdictOf(deciding(30)).text).toMatch(/^agreement: /);
    expect(verdictOf(deciding(20)).text).toMatch(/^unknown: /);
  });

  const { privateKey } = generateKeyPairSync('ed25519');
  const logOf = (): ((text: string) => void) => Reflect.get(console, 'debug');
  const keptLog = logOf();

  test.each<[string, () => unknown]>([
    ['printing', () => logOf()('a line')],
    ["the test runner's own console", () => keptLog('')],
    ['assertions', () => assert.throws(() => assert.deepStrictEqual([1], [2]))],
    ['a signature', () => sign(null, randomBytes(8), privateKey)],
    ['compression', () => gzipSync('text')],
    ['a copy', () => structuredClone(new Map([[1, 2]]))],
    ['a synchronous read', () => readFileSync(import.meta.filename)],
    ['an async context', () => AsyncResource.bind(nothing)()],
  ])('%s is none', (_name, work) => {
    expect(verdictOf(starting(work)).text).toBe('no property was violated');
  });

  test('the work of the program around a run goes on', async () => {
    const ours = Promise.all([stat(import.meta.filename), nextTurn('done')]);
    verdictOf(starting(leave));
    expect((await ours)[1]).toBe('done');
  });
});

describe('a decision', () => {
  class Ballot {
    constructor(readonly round: number) {}
    get next(): number {
      return this.#following();
    }
    #following(): number {
      return this.round + 1;
    }
  }
  class Sealed {
    readonly kind = 'proposal';
    readonly #value: number;
    constructor(value: number) {
      this.#value = value;
    }
    open(): number {
      return this.#value;
    }
  }
  class Shown extends Sealed {
    toJSON(): number {
      return this.open();
    }
  }
  class Abort {}
  const promise = Promise.resolve(1);
  const cyclic = (id: number): object => {
    const list: unknown[] = [id];
    return Object.assign(list, [id, list]);
  };
  const deciding = (decisionOf: (id: number) => unknown) => ({
    create: (id: number) => ({ start: () => [{ decide: decisionOf(id) }] }),
  });

  test.each<[string, (id: number) => unknown]>([
    ['an instance of Sealed with #private fields', (id) => new Sealed(id)],
    ['a value whose log[1].value is an instance of Sealed', (id) => ({ log: [0, { value: new Sealed(id) }] })],
    ['a value whose member is an instance of Sealed', (id) => new Map([['a', new Sealed(id)]])],
    ['a value whose member is a promise', () => new Set([promise])],
    ['a promise', () => promise],
    ['a function', (id) => () => id],
    ['a value whose get is a function', (id) => ({ get: () => id })],
    ['a symbol', () => Symbol('value')],
    ['an instance of Abort without public fields', () => new Abort()],
    ['an instance of WeakMap', () => new WeakMap()],
    ['an instance of Error', (id) => new Error(`${id}`)],
    ['an object with hidden fields', (id) => Object.defineProperty({}, 'id', { value: id })],
    ['a value whose item [1] is a value that contains itself', cyclic],
  ])('that is %s cannot be compared', (what, decisionOf) => {
    expect(verdictOf(deciding(decisionOf)).text).toContain(
      `unknown: the run was cut off: your start() function of n0 decided ${what}`,
    );
  });

  test.each<[string, (id: number) => unknown]>([
    ['public fields', (id) => new Ballot(id)],
    ['toJSON()', (id) => [new Shown(id)]],
    ['a date', (id) => new Date(id)],
    ['bytes', (id) => Uint8Array.of(id)],
    ['no prototype', (id) => Object.assign(Object.create(null), { id })],
    ['one part twice', (id) => Array(2).fill({ id })],
    ['a registered symbol', (id) => Symbol.for(`${id}`)],
  ])('with %s is compared', (_name, decisionOf) => {
    expect(verdictOf(deciding(() => decisionOf(1))).holds).toBe(true);
    expect(verdictOf(deciding(decisionOf)).text).toMatch(/^agreement: /);
  });

  test('for the slot "1" is refused', () => {
    const create = () => ({ start: () => [{ decide: 'a', slot: '1' }] });
    expect(verdictOf({ create }).text).toContain('"slot" must be a whole number');
  });
});

describe('the result of a check', () => {
  const settled = Promise.resolve(false);

  test.each<[string, (nodes: readonly unknown[]) => unknown]>([
    ['a list', (nodes) => nodes.map(() => false)],
    ['a list', (nodes) => nodes.values()],
    ['a list', () => new Set()],
    ['a function', () => () => false],
    ['a promise', () => settled],
  ])('is no answer if it is %s', (what, check) => {
    const protocol = { create: agreeing };
    expect(verdictOf({ ...protocol, invariants: { check } }).text).toMatch(RegExp(`^unknown: .*" returned ${what}`));
    expect(verdictOf({ ...protocol, goal: check }).text).toMatch(RegExp(`^unknown: .*goal.* returned ${what}`));
  });

  test('is a violation if it is null, and the verdict says why', () => {
    const { text } = verdictOf({ create: agreeing, invariants: { check: () => null } });
    expect(text).toContain('it returned null, which counts as false');
  });

  test('holds if it is a node that was found', () => {
    expect(verdictOf({ create: agreeing, invariants: { found: (nodes: unknown[]) => nodes[0] } }).holds).toBe(true);
  });
});

describe('an invariant that names nodes by their positions', () => {
  type Timed = { readonly id: number; readonly isLate: boolean };
  const create = (id: number) => ({
    id,
    isLate: false,
    start: () => [{ decide: 1 }, { timer: 't', afterMs: 100 }],
    timer() {
      this.isLate = true;
    },
  });
  const withDead = (kill: number, check: (nodes: readonly Timed[], all: readonly unknown[]) => boolean) =>
    verdictOf({ nodes: 3, create, invariants: { check } }, { faults: [{ at: '10ms', kill }] });
  const hintsOf = ({ violations }: ReturnType<typeof verdictOf>): readonly string[] | undefined =>
    violations[0]?.evidence.map(({ text }) => text).filter((text) => text.startsWith('hint'));
  const isEarly = (nodes: readonly Timed[]): boolean => nodes.every(({ isLate }) => !isLate);

  test('gets a hint if it fails while a position is not the id', () => {
    const verdict = withDead(1, (nodes) => (nodes[1]?.id ?? 1) === 1);
    expect(hintsOf(verdict)).toEqual([expect.stringContaining('nodes[1] was n2, not n1; to name a node by its id')]);
  });

  test('gets none if each node is at its id, or if it takes all nodes', () => {
    expect(hintsOf(withDead(2, isEarly))).toEqual([]);
    expect(hintsOf(withDead(0, (nodes, _all) => isEarly(nodes)))).toEqual([]);
  });

  test('gets a hint if it throws while a node is missing', () => {
    const { text } = withDead(2, (nodes) => isEarly(nodes) || (nodes[2] as Timed).isLate);
    expect(text).toContain('It got only the 2 of 3 nodes that run');
  });
});
