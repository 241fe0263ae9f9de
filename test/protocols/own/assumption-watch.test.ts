/** What only real processes do to the assumptions: datagrams vanish, and the run ends by stopping every node. */
import { expect, test } from 'vitest';
import { nodeId } from '../../../src/paxos/ballot.js';
import { AssumptionWatch } from '../../../src/protocols/own/check/assumption-watch.js';
import { noFaults } from '../../../src/protocols/own/lab/protocol-faults.js';
import { runProtocol } from '../../../src/protocols/own/lab/run-protocol.js';
import type { ProcessEvent, TraceRecord } from '../../../src/schema/trace.js';
import { watchdog } from '../../../src/system/watchdog.js';

const protocol = {
  ...{ paxosTuiFormat: 2, nodes: 2, assumptions: { noLoss: true, noDuplicates: true, nodesDownMax: 1 } },
  create: (id: number) => ({ start: () => (id === 0 ? [{ send: 'hello', to: 1 }] : []), message() {} }),
};
const records = runProtocol({ protocol, name: 't', seed: 1, watchdog }, noFaults).records.slice(0, -1);
const header = { node: null, incarnation: 1, sequence: 0, atMs: 9_000 } as const;
const isArrival = (record: TraceRecord): boolean => record.kind === 'step' && record.cause !== null;

function leftIn(trace: readonly TraceRecord[]): string | undefined {
  const [run] = records;
  if (run?.kind !== 'run') throw new Error('the trace lacks its first record');
  const watch = new AssumptionWatch({ ...run, url: 'ws://127.0.0.1:1' });
  for (const record of [...trace, { ...header, kind: 'end', reason: 'over' } as const]) watch.fold(record);
  return watch.report([]).leftAssumptions;
}

const endings = (how: 'stop' | 'kill'): readonly TraceRecord[] => {
  const exited = { type: 'exited', code: 0, signal: null, expected: true, crashPoint: null, stderrTail: '' } as const;
  return [{ type: 'ending', how, isShutdown: how === 'stop' } as const, exited].flatMap((event: ProcessEvent) =>
    [0, 1].map((id) => ({ ...header, kind: 'process' as const, subject: nodeId(id), subjectIncarnation: 1, event })),
  );
};

const hold = { ...header, kind: 'hold', messageType: null } as const;
/** The clock stands still from `fromMs` until just before the end. */
const vanishedWithHold = (fromMs: number): readonly TraceRecord[] => [
  ...records.filter((record) => !isArrival(record)),
  { ...hold, change: 'paused', atMs: fromMs, runningMs: fromMs },
  { ...hold, change: 'resumed', atMs: 8_990, runningMs: fromMs },
];

test.each<[string, readonly TraceRecord[], RegExp]>([
  ['the run ends', [...records, ...endings('stop')], /^undefined$/],
  [
    'an arrival is reported first',
    [...records.filter(isArrival), ...records.filter((r) => !isArrival(r))],
    /^undefined$/,
  ],
  ['all nodes are killed', [...records, ...endings('kill')], /n0 and n1 were down$/],
  ['a datagram vanishes', [...records.filter((r) => !isArrival(r)), ...endings('stop')], /n0 to n1 never arrived$/],
  ['a datagram waits in a hold', vanishedWithHold(100), /^undefined$/],
  ['a late hold does not excuse it', vanishedWithHold(8_900), /n0 to n1 never arrived$/],
  ['an earlier copy is reported late', [...records, ...endings('kill'), ...records.filter(isArrival)], /twice$/],
])('%s', (_name, trace, sentence) => {
  expect(String(leftIn(trace))).toMatch(sentence);
});
