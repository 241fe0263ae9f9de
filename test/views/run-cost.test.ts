/** The cost of a run of hosted programs: latencies of requests, and messages between nodes (not those of clients). */
import { expect, test } from 'vitest';
import { RunCostFold, runCostLines } from '../../src/views/trace/run-cost.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import { traceOf } from '../guests/check/exchanges.js';

const sending = (atMs: number): TraceRecord =>
  ({
    ...{ kind: 'step', node: 0, incarnation: 1, sequence: 0, atMs, input: { type: 'act' }, cause: null },
    effects: [{ type: 'send', to: [1, 2], message: { type: 'json', body: '{}' } }],
  }) as unknown as TraceRecord;

test('hadFaults is true after a partition or a restart', () => {
  const record = (about: object): TraceRecord =>
    ({ node: null, incarnation: 1, sequence: 0, atMs: 0, ...about }) as TraceRecord;
  const spawned = (subjectIncarnation: number): TraceRecord =>
    record({ kind: 'process', subject: 0, subjectIncarnation, event: { type: 'spawned', pid: 1 } });
  const faults = (groups: readonly unknown[]): TraceRecord =>
    record({ kind: 'faults', settings: { rules: [], groups } });
  const hadFaults = (...records: readonly TraceRecord[]): boolean => {
    const cost = new RunCostFold();
    for (const each of records) cost.fold(each);
    return cost.fork().hadFaults;
  };
  const ending = record({ kind: 'process', subject: 0, subjectIncarnation: 1, event: { type: 'ending', how: 'kill' } });
  expect(hadFaults(spawned(1), faults([]), ending)).toBe(false);
  expect(hadFaults(spawned(1), spawned(2))).toBe(true);
  expect(hadFaults(faults([[0], [1]]), faults([]))).toBe(true);
});

test.each([[[]], [null]])('a value has spread once the latest read of every node shows it, and not %j', (empty) => {
  const cost = new RunCostFold();
  const read = (messages: readonly number[] | null, final = {}) =>
    [
      { type: 'read', ...final },
      { type: 'read_ok', messages },
    ] as const;
  const records = traceOf('broadcast', [
    [{ type: 'broadcast', message: 7 }, { type: 'broadcast_ok' }], // n1 is asked at 1 ms, acknowledges at 2 ms.
    read(empty), // This read goes to n2 at 3 ms.
    read([7]),
    read(empty), // This read starts at 7 ms.
    read([7]),
    read([7], { final: true }),
  ]);
  for (const record of [...records.slice(0, 3), sending(2), ...records.slice(3), sending(20)]) cost.fold(record);
  const time = (ms: number) => ({ medianMs: ms, p95Ms: ms, p99Ms: ms, maxMs: ms });
  // One message between nodes for five requests. `sending(2)` goes to a node and to a client, and only the node counts.
  // `sending(20)` is too late to count.
  expect(cost.cost()).toEqual({ messagesPerRequest: 0.2, answers: time(1), shownByAll: time(5) });
});

test('all times are rounded, and values that never spread are named', () => {
  const fold = new RunCostFold();
  for (const record of traceOf('broadcast', [[{ type: 'broadcast', message: 7 }, { type: 'broadcast_ok' }]]))
    fold.fold({ ...record, atMs: record.atMs * 5.975000000000023 });
  const cost = fold.cost();
  expect(cost?.answers).toEqual({ medianMs: 6, p95Ms: 6, p99Ms: 6, maxMs: 6 });
  expect(cost && runCostLines(cost, fold.spreadingCount)).toContain(
    '  1 write had not been seen on all nodes when the run ended',
  );
});
