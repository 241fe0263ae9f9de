/** A history that is too much for a checker is unknown. It does not pass. */
import { expect, test } from 'vitest';
import { hostedWorkloads } from '../../../src/schema/hosted-settings.js';
import type { TraceRecord } from '../../../src/schema/trace.js';
import { verdictOf } from '../../checker/verdict-of.js';
import { type Exchange, traceOf } from './exchanges.js';

const times = (length: number, exchange: (at: number) => Exchange) => Array.from({ length }, (_, at) => exchange(at));
const unknown = (words: string) => ({
  state: 'unknown',
  unknown: expect.arrayContaining([expect.stringContaining(words)]),
});

test.each([
  [5, { state: 'violated' }],
  [20, unknown('too many add requests')],
])('an odd counter after %i even additions without an answer', (count, verdict) => {
  const additions = times(count, (at) => [{ type: 'add', delta: 2 << at }, null]);
  const reads = times(2, () => [
    { type: 'read', final: true },
    { type: 'read_ok', value: 3 },
  ]);
  expect(verdictOf(traceOf('g-counter', [...additions, ...reads]))).toMatchObject(verdict);
});

test.each([
  [10, { state: 'violated' }],
  [300, unknown('a refused request again')],
])('the first of %i refused writes is confirmed at the end', (count, verdict) => {
  const refused = times(count, (value) => [
    { type: 'write', key: 1, value },
    { type: 'error', code: 11 },
  ]);
  const records = traceOf('lin-kv', refused);
  const message = { type: 'json', body: '{"type":"write_ok","in_reply_to":0}' };
  const last = records.findLast(({ node }) => node === 2);
  const late = { ...last, sequence: count, input: { type: 'message', from: 0, message }, effects: [] };
  expect(verdictOf(records.toSpliced(-1, 0, late as unknown as TraceRecord))).toMatchObject(verdict);
});

test.each([
  [1, unknown('too many operations used key 0')],
  [2, { state: 'violated' }],
])('lin-kv gives up on one key, and then a read of another key that holds 1 returns %i', (value, verdict) => {
  const write = (key: number, value: number): Exchange => [{ type: 'write', key, value }, { type: 'write_ok' }];
  const failedCas: Exchange = [
    { type: 'cas', key: 0, from: 0, to: 99 },
    { type: 'error', code: 22 },
  ];
  // Any half of the unanswered writes may have made the compare-and-sets fail.
  const exchanges: readonly Exchange[] = [
    ...times(40, (at) => [{ type: 'write', key: 0, value: at + 1 }, null]),
    ...times(40, (at) => (at % 2 === 0 ? write(0, 0) : failedCas)),
    write(1, 1),
    [
      { type: 'read', key: 1 },
      { type: 'read_ok', value },
    ],
  ];
  expect(verdictOf(traceOf('lin-kv', exchanges))).toMatchObject(verdict);
});

test('over a million pairs of an empty read and an append that nobody read', { tags: 'slow' }, () => {
  const exchanges = times(2_200, (at) => {
    const txn = [at < 1_100 ? ['r', 1, null] : ['append', 1, at]];
    return [
      { type: 'txn', txn },
      { type: 'txn_ok', txn },
    ];
  });
  expect(verdictOf(traceOf('txn-list-append', exchanges, [], 'serializable'))).toMatchObject(
    unknown('too many writes'),
  );
});

test.each([
  ['txn-rw-register', 'w', null],
  ['txn-list-append', 'append', []],
] as const)('in %s, a stale read of a key that got the same value twice', (workload, verb, nothing) => {
  const exchanges = [
    [verb, 1, 5],
    [verb, 1, 5],
    ['r', 1, nothing],
  ].map(
    (step): Exchange => [
      { type: 'txn', txn: [step] },
      { type: 'txn_ok', txn: [step] },
    ],
  );
  const verdict = verdictOf(traceOf(workload, exchanges));
  expect(verdict).toMatchObject(unknown('the value 5 was written to it twice'));
  expect(verdict.isOnlyUntested).toBeUndefined();
});

test.each([
  ['after its retry', 'refuse retry read', 'read-committed', 'holds'],
  ['before its retry', 'refuse read retry', 'read-committed', 'unknown'],
  ['after two refusals', 'refuse refuse read', 'read-committed', 'violated'],
  ['that may be dirty', 'refuse retry read', 'read-uncommitted', 'unknown'],
] as const)("a read of a refused transaction's value %s", (_when, order, model, state) => {
  const txn = [['append', 1, 5]];
  const exchanges: { readonly [name: string]: Exchange } = {
    refuse: [
      { type: 'txn', txn },
      { type: 'error', code: 30 },
    ],
    retry: [
      { type: 'txn', txn },
      { type: 'txn_ok', txn },
    ],
    read: [
      { type: 'txn', txn: [['r', 1, null]] },
      { type: 'txn_ok', txn: [['r', 1, [5]]] },
    ],
  };
  const history = order.split(' ').map((name) => exchanges[name] as Exchange);
  expect(verdictOf(traceOf('txn-list-append', history, [], model)).state).toBe(state);
});

test.each(hostedWorkloads)('a run of %s without a request had merely nothing to check', (workload) => {
  expect(verdictOf(traceOf(workload, []))).toMatchObject({ state: 'unknown', isOnlyUntested: true });
});
