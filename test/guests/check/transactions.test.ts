/** Compares the checker for transactions with a slow one that tries all orders, on small random histories. */
import { describe, expect, test } from 'vitest';
import { Violations } from '../../../src/checker/verdict/violations.js';
import { leftoverFilesHint } from '../../../src/guests/check/property-sentences.js';
import type { HostedOperation } from '../../../src/guests/check/operation.js';
import { checkedProperties } from '../../../src/guests/check/property-sentences.js';
import { TransactionChecker } from '../../../src/guests/check/transactions.js';
import { type Random, seededRandom } from '../../../src/faults/random.js';
import type { NodeId } from '../../../src/paxos/ballot.js';
import { type ConsistencyModel, consistencyModels } from '../../../src/schema/hosted-settings.js';
import { isFuzzing, testSeed } from '../../seeds.js';

type Step = readonly [kind: 'r' | 'append' | 'w', key: number, value: number | null | readonly number[]];
type Transaction = {
  readonly steps: readonly Step[];
  readonly outcome: 'done' | 'failed' | 'open';
  readonly calledAt: number;
  readonly answeredAt: number;
};

const violationsOf = (history: readonly Transaction[], consistencyModel: ConsistencyModel, hasLists: boolean) =>
  findingsOf(history, consistencyModel, hasLists).violations;

function findingsOf(history: readonly Transaction[], consistencyModel: ConsistencyModel, hasLists: boolean) {
  const [clients, nodes] = [history.map((_, place) => (place + 1) as NodeId), [0 as NodeId]];
  const names = ['n0', ...clients.map((client) => `c${client}`)];
  const workload = hasLists ? 'txn-list-append' : 'txn-rw-register';
  const guests = { workload, nodes, services: [], consistencyModel } as const;
  const violations = new Violations({ proposers: [], acceptors: [], learners: [], clients, names, guests });
  violations.setCheckedProperties(checkedProperties(guests));
  const checker = new TransactionChecker(violations, guests, hasLists);
  const operations = history.map(({ steps, calledAt }, place): HostedOperation => {
    const txn = steps.map(([kind, key, value]) => [kind, key, kind === 'r' ? null : value]);
    const callOrigin = { node: clients[place] ?? null, incarnation: 1, sequence: 0, atMs: calledAt };
    const [client, node] = [clients[place] as NodeId, 0 as NodeId];
    return {
      client,
      node,
      request: { type: 'txn', txn },
      isFinal: false,
      callOrigin,
      callIndex: calledAt,
      completion: null,
    };
  });
  const events = history.flatMap(({ steps, outcome, calledAt, answeredAt }, place) => {
    const operation = operations[place] as HostedOperation;
    const answer = outcome === 'done' ? { type: 'txn_ok', txn: steps } : { type: 'error', code: 30 };
    const complete = (): void => {
      operation.completion = { origin: { ...operation.callOrigin, atMs: answeredAt }, index: answeredAt, answer };
      checker.recordAnswer(operation);
    };
    const call = { at: calledAt, act: () => checker.recordCall(operation) };
    return outcome === 'open' ? [call] : [call, { at: answeredAt, act: complete }];
  });
  for (const { act } of events.sort((a, b) => a.at - b.at)) act();
  checker.finish();
  return violations;
}

/** Returns whether some order of the transactions explains the history. Unanswered ones may be left out. */
function isPossible(history: readonly Transaction[], model: ConsistencyModel, hasLists: boolean): boolean {
  const done = history.filter(({ outcome }) => outcome === 'done');
  const open = model === 'read-uncommitted' ? [] : history.filter(({ outcome }) => outcome === 'open');
  return subsetsOf(open).some((some) =>
    ordersOf([...done, ...some]).some((order) => explains[model](order, statesAfter(order, hasLists), hasLists)),
  );
}

type State = ReadonlyMap<number, readonly number[]>;

/** The state before all transactions, and after each. */
function statesAfter(order: readonly Transaction[], hasLists: boolean): readonly State[] {
  const states: State[] = [new Map()];
  for (const { steps } of order) states.push(run(steps, states.at(-1) as State, hasLists));
  return states;
}

function run(steps: readonly Step[], before: State, hasLists: boolean): State {
  const state = new Map(before);
  for (const [kind, key, value] of steps)
    if (kind !== 'r') state.set(key, [...(hasLists ? (state.get(key) ?? []) : []), value as number]);
  return state;
}

const seenBy = (value: Step[2]): readonly number[] =>
  value === null ? [] : typeof value === 'number' ? [value] : value;
const isEqual = (one: readonly number[], other: readonly number[]): boolean => one.join() === other.join();
const writesOf = ({ steps }: Transaction, key: number): readonly number[] =>
  steps.flatMap(([kind, each, value]) => (kind !== 'r' && each === key ? [value as number] : []));

/** Whether this state, plus the transaction's own earlier writes, explains all of the transaction's reads. */
const readsFrom = ({ steps, outcome }: Transaction, state: State, hasLists: boolean): boolean =>
  outcome === 'open' ||
  steps.every(
    ([kind, key, value], place) =>
      kind !== 'r' || isEqual(seenBy(value), run(steps.slice(0, place), state, hasLists).get(key) ?? []),
  );

type Explanation = (order: readonly Transaction[], states: readonly State[], hasLists: boolean) => boolean;

const explains: { readonly [Model in ConsistencyModel]: Explanation } = {
  'read-uncommitted': (order, states, hasLists) =>
    !hasLists ||
    order.every(({ steps }) =>
      steps.every(([kind, key, value]) => {
        const all = states.at(-1)?.get(key) ?? [];
        const committed = seenBy(value).filter((element) => all.includes(element));
        return kind !== 'r' || isEqual(committed, all.slice(0, committed.length));
      }),
    ),
  'read-committed': (order, states, hasLists) =>
    order.every((transaction, position) => {
      const earlier = states.slice(0, position + 1);
      return transaction.steps.every(([kind, key, value]) => {
        if (kind !== 'r' || transaction.outcome === 'open') return true;
        const seen = seenBy(value);
        if (earlier.some((state) => isEqual(seen, state.get(key) ?? []))) return true;
        const own = writesOf(transaction, key);
        const before = hasLists ? (earlier.at(-1)?.get(key) ?? []) : [];
        return own.some((each, place) => isEqual(seen, hasLists ? [...before, ...own.slice(0, place + 1)] : [each]));
      });
    }),
  'snapshot-isolation': (order, states, hasLists) =>
    order.every((transaction, position) =>
      states.slice(0, position + 1).some((state, snapshot) => {
        const written = new Set(transaction.steps.flatMap(([kind, key]) => (kind === 'r' ? [] : [key])));
        const others = order.slice(snapshot, position);
        const isOverwritten = others.some((other) => [...written].some((key) => writesOf(other, key).length > 0));
        return !isOverwritten && readsFrom(transaction, state, hasLists);
      }),
    ),
  serializable: (order, states, hasLists) =>
    order.every((transaction, position) => readsFrom(transaction, states[position] as State, hasLists)),
  'strict-serializable': (order, states, hasLists) =>
    order.every((one, place) => order.slice(place).every((other) => other.answeredAt >= one.calledAt)) &&
    explains.serializable(order, states, hasLists),
};

const subsetsOf = <Item>([first, ...others]: readonly Item[]): readonly (readonly Item[])[] =>
  first === undefined ? [[]] : subsetsOf(others).flatMap((set) => [set, [first, ...set]]);

const ordersOf = <Item>(items: readonly Item[]): readonly (readonly Item[])[] =>
  items.length === 0
    ? [[]]
    : items.flatMap((item) => ordersOf(items.filter((each) => each !== item)).map((order) => [item, ...order]));

/** Up to four transactions on two keys. Most reads are consistent with some serial order. */
function randomHistory(random: Random, hasLists: boolean): readonly Transaction[] {
  let value = 0;
  const count = random.between(2, 4);
  const moments = Array.from({ length: 2 * count }, (_, moment) => moment);
  const draw = (): number => moments.splice(random.between(0, Math.min(2, moments.length - 1)), 1)[0] ?? 0;
  const planned = Array.from({ length: count }, (): Transaction => {
    const steps = Array.from({ length: random.between(1, 3) }, (): Step => {
      const key = random.between(0, 1);
      return random.between(0, 1) === 0 ? ['r', key, null] : [hasLists ? 'append' : 'w', key, ++value];
    });
    const [calledAt, answeredAt] = [draw(), draw()].sort((a, b) => a - b) as [number, number];
    const outcome = random.between(0, 9);
    return {
      ...{ steps, calledAt, outcome: outcome === 0 ? 'failed' : outcome === 1 ? 'open' : 'done' },
      answeredAt: outcome === 1 ? Number.POSITIVE_INFINITY : answeredAt,
    };
  });
  const orders = ordersOf(planned);
  const order = orders[random.between(0, orders.length - 1)] ?? [];
  const states = statesAfter(order, hasLists);
  // Now and then the writes of two transactions interleave, in the same way for all readers.
  const isMixed = hasLists && random.between(0, 4) === 0;
  const mixed = (values: readonly number[]) => [...values].sort((a, b) => (a % 2) - (b % 2) || a - b);
  return planned.map((transaction) => {
    const position = order.indexOf(transaction);
    const snapshot = random.between(0, 2) === 0 ? random.between(0, count) : position;
    const steps = transaction.steps.map(([kind, key, written], place): Step => {
      if (kind !== 'r') return [kind, key, written];
      const own = random.between(0, 9) === 0 ? [] : transaction.steps.slice(0, place);
      const from = random.between(0, 9) === 0 ? random.between(0, count) : snapshot;
      const seen = run(own, states[from] as State, hasLists).get(key) ?? [];
      const cut = random.between(0, 14) === 0 ? seen.slice(0, -1) : seen;
      if (isMixed) return [kind, key, mixed(cut)];
      return [kind, key, hasLists ? cut : (cut.at(-1) ?? null)];
    });
    return { ...transaction, steps };
  });
}

/** Whether every committed append shows up in some read. */
const isAllRead = (history: readonly Transaction[]): boolean => {
  const done = history.filter(({ outcome }) => outcome === 'done').flatMap(({ steps }) => steps);
  const seen = new Set(done.flatMap(([kind, , value]) => (kind === 'r' ? seenBy(value) : [])));
  return done.every(([kind, , value]) => kind === 'r' || seen.has(value as number));
};

test('reading 0 from a missing key is a violation, and the message says to return null', () => {
  const reading = (value: number | null): Transaction => ({
    ...{ steps: [['r', 8, value]], outcome: 'done', calledAt: 0, answeredAt: 1 },
  });
  const text =
    'c1 read the value 0 from key 8, but nobody had written that value yet. If a key has no value, ' +
    'your program must return null, not 0';
  expect(violationsOf([reading(0)], 'read-uncommitted', false)).toMatchObject([{ property: 'nothing-invented', text }]);
  expect(violationsOf([reading(null)], 'strict-serializable', false)).toEqual([]);
});

test('reading any other value that nobody wrote names leftover files', () => {
  const reading: Transaction = { steps: [['r', 8, 3]], outcome: 'done', calledAt: 0, answeredAt: 1 };
  const text = `c1 read the value 3 from key 8, but nobody had written that value yet${leftoverFilesHint}`;
  expect(violationsOf([reading], 'read-uncommitted', false)).toMatchObject([{ text }]);
});

type Planned = readonly [Transaction['outcome'], ...Step[]];

const atOnce = (...planned: readonly Planned[]): readonly Transaction[] =>
  planned.map(([outcome, ...steps], place) => ({ steps, outcome, calledAt: place, answeredAt: 100 + place }));
const inTurn = (...planned: readonly Planned[]): readonly Transaction[] =>
  planned.map(([outcome, ...steps], place) => ({ steps, outcome, calledAt: 2 * place, answeredAt: 2 * place + 1 }));

const [x, y] = [1, 2];
const add = (key: number, value: number): Step => ['append', key, value];
const list = (key: number, ...values: readonly number[]): Step => ['r', key, values];
const put = (key: number, value: number): Step => ['w', key, value];
const get = (key: number, value: number | null): Step => ['r', key, value];

/** Each history with the weakest model that forbids it. The slow checker cannot tell whether that one was named. */
const anomalies: readonly (readonly [string, ConsistencyModel | null, readonly Transaction[]])[] = [
  [
    'a dirty write',
    'read-uncommitted',
    atOnce(['done', add(x, 1), add(y, 2)], ['done', add(x, 3), add(y, 4)], ['done', list(x, 1, 3), list(y, 4, 2)]),
  ],
  [
    'a dirty write around an aborted append',
    'read-uncommitted',
    atOnce(
      ['done', add(x, 1), add(y, 2)],
      ['done', add(x, 3), add(y, 4)],
      ['failed', add(x, 5)],
      ['done', list(x, 1, 5, 3), list(y, 4, 2)],
    ),
  ],
  [
    'a dirty write around an unanswered append',
    'read-uncommitted',
    atOnce(
      ['done', add(x, 1), add(y, 2)],
      ['done', add(x, 3), add(y, 4)],
      ['open', add(x, 5)],
      ['done', list(x, 1, 5, 3), list(y, 4, 2)],
    ),
  ],
  [
    'a dirty write whose last append nobody has read',
    'read-uncommitted',
    atOnce(['done', add(x, 1), add(y, 2)], ['done', add(x, 3), add(y, 4)], ['done', list(x, 1, 3), list(y, 4)]),
  ],
  [
    'a dirty write of an unanswered transaction',
    'read-committed',
    atOnce(['done', add(x, 1), add(y, 2)], ['open', add(x, 3), add(y, 4)], ['done', list(x, 1, 3), list(y, 4, 2)]),
  ],
  [
    'appends of one transaction in the wrong order',
    'read-uncommitted',
    atOnce(['done', add(x, 1), add(x, 2)], ['done', list(x, 2, 1)]),
  ],
  [
    'appends of an unanswered transaction in the wrong order',
    'read-committed',
    atOnce(['open', add(x, 1), add(x, 2)], ['done', list(x, 2, 1)]),
  ],
  [
    'two orders of committed appends',
    'read-uncommitted',
    atOnce(['done', add(x, 1)], ['done', add(x, 2)], ['done', list(x, 1, 2)], ['done', list(x, 2, 1)]),
  ],
  [
    'two orders of an unanswered append',
    'read-committed',
    atOnce(['done', add(x, 1)], ['open', add(x, 2)], ['done', list(x, 1, 2)], ['done', list(x, 2, 1)]),
  ],
  ['an aborted read of a register', 'read-committed', atOnce(['failed', put(x, 1)], ['done', get(x, 1)])],
  [
    'an aborted append inside a list, which overwrites no read',
    'read-committed',
    atOnce(['failed', add(x, 1)], ['done', list(x), add(x, 2)], ['done', list(x, 1, 2)]),
  ],
  ['an intermediate read', 'read-committed', atOnce(['done', put(x, 1), put(x, 2)], ['done', get(x, 1)])],
  ['circular reads', 'read-committed', atOnce(['done', put(x, 1), get(y, 2)], ['done', put(y, 2), get(x, 1)])],
  ['a read that misses its own write', 'snapshot-isolation', atOnce(['done', put(x, 1), get(x, null)])],
  ['a lost update', 'snapshot-isolation', atOnce(['done', get(x, null), put(x, 1)], ['done', get(x, null), put(x, 2)])],
  [
    'an update that lost against an aborted one',
    null,
    atOnce(['done', get(x, null), put(x, 1)], ['failed', get(x, null), put(x, 2)]),
  ],
  ['read skew', 'snapshot-isolation', atOnce(['done', add(x, 1), add(y, 2)], ['done', list(x), list(y, 2)])],
  [
    'read skew with an append that a third transaction has read',
    'snapshot-isolation',
    atOnce(
      ['done', add(x, 1)],
      ['done', add(x, 2), add(y, 3)],
      ['done', list(x, 1), list(y, 3)],
      ['done', list(x, 1, 2)],
    ),
  ],
  [
    'read skew with an unanswered transaction',
    'snapshot-isolation',
    atOnce(['open', add(x, 1), add(y, 2)], ['done', list(x), list(y, 2)]),
  ],
  [
    'read skew with an unanswered append that a third transaction has read',
    'snapshot-isolation',
    atOnce(['open', add(x, 1), add(y, 2)], ['done', list(x), list(y, 2)], ['done', list(x, 1)]),
  ],
  [
    'read skew with a register that was read and replaced',
    'snapshot-isolation',
    atOnce(['done', put(x, 1)], ['done', get(x, 1), put(x, 2), put(y, 3)], ['done', get(x, 1), get(y, 3)]),
  ],
  ['write skew', 'serializable', atOnce(['done', list(x), add(y, 1)], ['done', list(y), add(x, 2)])],
  ['a stale list', 'strict-serializable', inTurn(['done', add(x, 1)], ['done', list(x)])],
  ['a stale register', 'strict-serializable', inTurn(['done', put(x, 1)], ['done', put(x, 2)], ['done', get(x, 1)])],
  ['a list without an aborted append', null, inTurn(['failed', add(x, 1)], ['done', list(x)])],
  ['a list without an unanswered append', null, inTurn(['open', add(x, 1)], ['done', list(x)])],
  [
    'a register whose unanswered write comes late',
    null,
    inTurn(['open', put(x, 1)], ['done', put(x, 2)], ['done', get(x, 1)]),
  ],
];

const hasListsIn = (history: readonly Transaction[]): boolean =>
  history.some(({ steps }) => steps.some(([kind]) => kind === 'append'));

test.each(anomalies)('%s: the weakest model that forbids it is %s', (_, weakest, history) => {
  const from = weakest === null ? Number.POSITIVE_INFINITY : consistencyModels.indexOf(weakest);
  const found = consistencyModels.map((model) => violationsOf(history, model, hasListsIn(history))[0]?.property);
  expect(found).toEqual(consistencyModels.map((_, place) => (place < from ? undefined : weakest)));
});

test.each<[string, readonly Transaction[]]>([
  ['a value whose transaction was refused before the read began', inTurn(['failed', add(x, 1)], ['done', list(x, 1)])],
  ['a value that its own transaction appends later', atOnce(['done', list(x, 1), add(x, 1)])],
  ['an element twice', atOnce(['done', add(x, 1)], ['done', list(x, 1, 1)])],
])('even read-uncommitted forbids reading %s', (_, history) => {
  expect(violationsOf(history, 'read-uncommitted', true)).toMatchObject([{ property: 'nothing-invented' }]);
});

test.each<[string, readonly Planned[], number]>([
  [
    'nothing else',
    [
      ['done', add(x, 1), add(x, 2)],
      ['done', list(x, 1, 9, 2)],
    ],
    0,
  ],
  [
    'appends in the wrong order',
    [
      ['done', add(x, 1), add(x, 2)],
      ['done', list(x, 2, 1)],
    ],
    1,
  ],
  [
    'two orders',
    [
      ['done', add(x, 1)],
      ['done', add(x, 2)],
      ['done', list(x, 1, 2)],
      ['done', list(x, 2, 1)],
    ],
    1,
  ],
  [
    'a dirty write',
    [
      ['done', add(x, 1), add(y, 2)],
      ['done', add(x, 3), add(y, 4)],
      ['done', list(x, 1, 3), list(y, 4, 2)],
    ],
    1,
  ],
])('read-uncommitted judges what follows a dirty read: %s', (_, rest, count) => {
  const history = inTurn(['open', add(x, 9)], ['done', list(x, 9)], ...rest);
  expect(violationsOf(history, 'read-uncommitted', true)).toHaveLength(count);
});

// In each history, `second` is the value of a second write. If it is 1 again, a read of 1 may have seen either write.
// A write of yet another value follows, which must not make the checker forget that.
test.each<[string, (second: number) => readonly Transaction[]]>([
  [
    'a refused write',
    (second) => inTurn(['done', put(x, 1)], ['failed', put(x, second)], ['done', get(x, second)], ['done', put(x, 3)]),
  ],
  [
    'a refused append',
    (second) =>
      inTurn(
        ['done', add(x, 1)],
        ['failed', add(x, second)],
        ['open', add(x, 3)],
        ['done', list(x, ...new Set([1, second]))],
      ),
  ],
  [
    'an intermediate write',
    (second) => atOnce(['done', put(x, 1)], ['done', put(x, second), put(x, 3)], ['done', get(x, second)]),
  ],
  ['its own later write', (second) => inTurn(['done', put(x, 1)], ['done', get(x, second), put(x, second), put(x, 3)])],
])('a read is not accused of seeing %s if another transaction wrote the same value', (_, historyWith) => {
  const isAccusedIn = (history: readonly Transaction[]): boolean =>
    violationsOf(history, 'strict-serializable', hasListsIn(history)).length > 0;
  expect(isAccusedIn(historyWith(1))).toBe(false);
  expect(isAccusedIn(historyWith(2))).toBe(true);
});

test('a value that is written twice excuses nothing on another key', () => {
  const history = inTurn(['done', put(x, 1), put(x, 1)], ['failed', put(y, 1)], ['done', get(y, 1)]);
  expect(violationsOf(history, 'read-committed', false)).toMatchObject([{ property: 'read-committed' }]);
});

describe.each(consistencyModels)('%s, with a value that is written twice', (model) => {
  test.each<[string, readonly Transaction[]]>([
    ['a list that has it twice', inTurn(['done', add(x, 5)], ['done', add(x, 5)], ['done', list(x, 5, 5)])],
    ['two appends of one transaction', inTurn(['done', add(x, 5), add(x, 5), list(x, 5, 5)])],
    ['an unanswered append', inTurn(['open', add(x, 5)], ['done', add(x, 5)], ['done', list(x, 5, 5)])],
    [
      'a retry of the second append',
      inTurn(['done', add(x, 5)], ['failed', add(x, 5)], ['done', add(x, 5)], ['done', list(x, 5, 5)]),
    ],
    [
      'two updates that both read it',
      inTurn(['done', put(x, 5)], ['done', get(x, 5), put(x, 5)], ['done', get(x, 5), put(x, 6)]),
    ],
    [
      'null, which a register also has at first',
      inTurn(['done', get(x, null), ['w', x, null]], ['done', get(x, null), put(x, 6)]),
    ],
  ])('the key is unknown after %s', (_, history) => {
    const { violations, unknownReasons } = findingsOf(history, model, hasListsIn(history));
    expect(violations).toEqual([]);
    expect(unknownReasons).toEqual([expect.stringMatching(/^key 1 could not be checked/)]);
  });

  test.each<[string, Planned[]]>([
    ['it three times', [['done', list(x, 5, 5, 5)]]],
    [
      'it three times, after a refused third append',
      [
        ['failed', add(x, 5)],
        ['done', list(x, 5, 5, 5)],
      ],
    ],
    [
      'it three times, before a third append',
      [
        ['done', list(x, 5, 5, 5)],
        ['done', add(x, 5)],
      ],
    ],
    [
      'another value twice',
      [
        ['done', add(x, 6)],
        ['done', list(x, 5, 5, 6, 6)],
      ],
    ],
    ['a value that nobody wrote', [['done', list(x, 5, 5, 7)]]],
  ])('no list may have %s', (_, rest) => {
    const history = inTurn(['done', add(x, 5)], ['done', add(x, 5)], ...rest);
    expect(violationsOf(history, model, true)).toMatchObject([{ property: 'nothing-invented' }]);
  });

  test('only a dirty read may see the second append before its refusal', () => {
    const history = atOnce(['done', add(x, 5)], ['failed', add(x, 5)], ['done', list(x, 5, 5)]);
    expect(violationsOf(history, model, true)).toHaveLength(model === 'read-uncommitted' ? 0 : 1);
  });

  test.each([true, false])('a serial store is never accused (lists: %s)', (hasLists) => {
    const random = seededRandom(testSeed(12));
    for (let round = 0; round < 300; round++) {
      const history = serialHistory(random, hasLists);
      expect(violationsOf(history, model, hasLists), JSON.stringify(history)).toEqual([]);
    }
  });
});

/**
 * What a correct store answers if clients choose among few values. Each transaction takes effect at some moment between
 * its call and its answer, unless it is refused. An unanswered one may or may not.
 */
function serialHistory(random: Random, hasLists: boolean): readonly Transaction[] {
  const count = random.between(2, 8);
  const keyMax = random.between(0, 2);
  const valueMax = random.between(1, 6);
  let state: State = new Map();
  return Array.from({ length: count }, (_, place): Transaction => {
    let own = state;
    const steps = Array.from({ length: random.between(1, 4) }, (): Step => {
      const key = random.between(0, keyMax);
      const values = own.get(key) ?? [];
      if (random.between(0, 1) === 0) return ['r', key, hasLists ? values : (values.at(-1) ?? null)];
      const step: Step = [hasLists ? 'append' : 'w', key, random.between(1, valueMax)];
      own = run([step], own, hasLists);
      return step;
    });
    const outcome = (['failed', 'open'] as const)[random.between(0, 5)] ?? 'done';
    if (outcome === 'done' || (outcome === 'open' && random.between(0, 1) === 0)) state = own;
    // Adding `place` keeps all moments different.
    const momentAt = (turn: number): number => turn * count + place;
    const calledAt = momentAt(2 * (count + place - random.between(0, 2)));
    const answeredAt = momentAt(2 * (count + place + random.between(0, 2)) + 1);
    return { steps, outcome, calledAt, answeredAt };
  });
}

test('a lost update is found beside a key that got a value twice', () => {
  const update = (value: number): Planned => ['done', put(x, 5), get(y, null), put(y, value)];
  expect(violationsOf(atOnce(update(1), update(2)), 'snapshot-isolation', false)).toMatchObject([
    { property: 'snapshot-isolation' },
  ]);
});

describe.each([
  ['lists', true],
  ['registers', false],
] as const)('%s', (_name, hasLists) => {
  test.each(consistencyModels)(
    '%s: no false alarm, and nothing is missed in lists that were read in full',
    { tags: 'slow' },
    (model) => {
      const random = seededRandom(testSeed(11));
      const counts = { possible: 0, violated: 0, missed: 0 };
      const rounds = 1_500;
      for (let round = 0; round < rounds; round++) {
        const history = randomHistory(random, hasLists);
        const [violation] = violationsOf(history, model, hasLists);
        // A value was read before its write began. No model allows that, in any order.
        if (violation?.property === 'nothing-invented') continue;
        const found = consistencyModels.find((each) => each === violation?.property);
        const context = `round ${round}: ${violation?.text}\n${history.map((each) => JSON.stringify(each)).join('\n')}`;
        if (found !== undefined) {
          counts.violated++;
          expect(isPossible(history, found, hasLists), context).toBe(false);
        } else if (isPossible(history, model, hasLists)) counts.possible++;
        else {
          counts.missed++;
          expect(hasLists && isAllRead(history), context).toBe(false);
        }
      }
      if (!isFuzzing) expect(counts.possible).toBeGreaterThan(rounds / 2);
      // Registers never show a dirty write.
      const canShow = hasLists || model !== 'read-uncommitted';
      if (!isFuzzing) expect(counts.violated > rounds / 100).toBe(canShow);
      if (!isFuzzing) expect(counts.missed).toBeLessThan(rounds / 100);
    },
  );
});

test.each([true, false])('a write skew is found behind many other writes that nobody read (lists: %s)', (hasLists) => {
  const write = hasLists ? 'append' : 'w';
  const others = Array.from({ length: 20 }, (_, value): readonly Step[] => [[write, 1, value]]);
  const skew: readonly (readonly Step[])[] = [
    [
      ['r', 1, null],
      [write, 2, 50],
    ],
    [
      ['r', 2, null],
      [write, 1, 51],
    ],
  ];
  const history = [...others, ...skew].map(
    (steps, at): Transaction => ({ steps, outcome: 'done', calledAt: at, answeredAt: 100 + at }),
  );
  expect(violationsOf(history, 'serializable', hasLists)).toHaveLength(1);
  expect(violationsOf(history, 'snapshot-isolation', hasLists)).toEqual([]);
});
