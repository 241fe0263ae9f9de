/** Measures the checker's time and memory for transactions, with a correct store and with one that has stale reads. */
import { createJudge } from '../src/checker/judge.js';
import { seededRandom } from '../src/faults/random.js';
import { createWorkload } from '../src/guests/clients/workloads.js';
import { presetOfPlan } from '../src/guests/session/plan.js';
import type { TraceRecord } from '../src/schema/trace.js';
import { print } from './figures.js';

const clientCount = 10;

type MicroOperation = readonly [kind: string, key: number, value: unknown];

/** A store that executes transactions serially. With `staleReads`, some reads miss the latest writes. */
function createStore(staleReads: boolean) {
  const lists = new Map<number, readonly unknown[]>();
  let count = 0;
  return (txn: readonly MicroOperation[]): readonly MicroOperation[] =>
    txn.map(([kind, key, value]) => {
      const list = lists.get(key) ?? [];
      if (kind === 'append') lists.set(key, [...list, value]);
      const isStale = staleReads && ++count % 7 === 0;
      return [kind, key, kind === 'r' ? list.slice(0, isStale ? -2 : undefined) : value];
    });
}

function* traceOf(transactionCount: number, staleReads: boolean): Generator<TraceRecord> {
  const workload = createWorkload('txn-list-append', seededRandom(1));
  const execute = createStore(staleReads);
  const preset = presetOfPlan({
    ...{ bin: 'x', command: 'x', commandArguments: [], remarks: [], folder: null, workload: 'txn-list-append' },
    ...{ nodes: 1, clients: clientCount, requestsPerSecond: 1, timeLimitMs: 1, rules: [], nemesis: [] },
    ...{ nemesisIntervalMs: 1, topology: 'grid', seed: 1 },
  });
  const base = { kind: 'run', node: null, incarnation: 1, atMs: 0, sequence: 0 } as const;
  yield { ...base, version: 1, program: '', cluster: '0', startedAt: '', preset, url: null } as unknown as TraceRecord;
  const pending = new Map<number, string>();
  const sequences = new Map<number, number>();
  const step = (client: number, atMs: number, effects: readonly object[]): TraceRecord => {
    const sequence = sequences.get(client) ?? 0;
    sequences.set(client, sequence + 1);
    const record = { kind: 'step', node: 1 + client, incarnation: 1, sequence, atMs, input: { type: 'act' }, effects };
    return { ...record, cause: null } as unknown as TraceRecord;
  };
  for (let at = 0; at < transactionCount + clientCount; at++) {
    const client = at % clientCount;
    const answer = pending.get(client);
    const ids = { session: 0, sequence: at - clientCount };
    if (answer !== undefined) yield step(client, at, [{ type: 'respond', ...ids, result: answer }]);
    if (at >= transactionCount) continue;
    const request = workload.nextRequest();
    pending.set(client, JSON.stringify({ type: 'txn_ok', txn: execute(request.txn as readonly MicroOperation[]) }));
    const invoke = { type: 'invoke', session: 0, sequence: at, operation: JSON.stringify(request) };
    yield step(client, at, [invoke, { type: 'send', to: [0], message: { type: 'json', body: '' } }]);
  }
  yield { ...base, kind: 'end', sequence: 1, reason: 'over' };
}

for (const staleReads of [false, true]) {
  for (const count of [25_000, 50_000, 100_000]) {
    const judge = createJudge();
    const before = process.cpuUsage();
    let memory = 0;
    let folded = 0;
    for (const record of traceOf(count, staleReads)) {
      judge.fold(record);
      if (++folded % 10_000 === 0) memory = Math.max(memory, process.memoryUsage().rss);
    }
    const { user, system } = process.cpuUsage(before);
    const { state, violations } = judge.verdict();
    const store = staleReads ? 'stale reads' : 'correct store';
    print(
      `${store}, ${count} transactions: ${((user + system) / 1e6).toFixed(1)} s of a core, ${Math.round(memory / 1e6)} MB: ${state}`,
    );
    for (const { property, text } of violations) print(`  ${property}: ${text}`);
  }
}
