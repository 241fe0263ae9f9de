/** Paused time counts for no verdict, wait or latency. A simulated trace is given the long pause of a live run. */
import { expect, test } from 'vitest';
import { BlockedReason } from '../../src/checker/blocked/blocked-reason.js';
import { nodeId } from '../../src/paxos/ballot.js';
import type { PauseRecord, TraceRecord } from '../../src/schema/trace.js';
import { createClusterView } from '../../src/views/cluster/cluster-view.js';
import { currentWaits } from '../../src/views/cluster/waits.js';
import { Activity } from '../../src/views/trace/activity.js';
import { flightProgress, flightStateAgeMs } from '../../src/views/trace/flights.js';
import { recentFigures } from '../../src/views/requests/shown-figures.js';
import { recordsOf } from '../tui/picture/runs.js';

const hourMs = 3_600_000;
const header = { node: null, incarnation: 1, sequence: 0 } as const;
const pause = (change: PauseRecord['change'], atMs: number, runningMs: number): PauseRecord => ({
  ...header,
  ...{ kind: 'pause', atMs, change, runningMs, messageType: null },
});

/** An hour in which something is recorded every second. Without `isPaused`, the trace does not call it a pause. */
function hourFrom(atMs: number, isPaused: boolean): readonly TraceRecord[] {
  const notes = Array.from({ length: 3_600 }, (_, second): TraceRecord => {
    return { ...header, kind: 'note', atMs: atMs + second * 1_000, level: 'info', text: '' };
  });
  return isPaused ? [pause('paused', atMs, atMs), ...notes, pause('resumed', atMs + hourMs, atMs)] : notes;
}

function withHour(records: readonly TraceRecord[], atMs: number, isPaused: boolean): readonly TraceRecord[] {
  const later = records.filter((each) => each.atMs > atMs).map((each) => ({ ...each, atMs: each.atMs + hourMs }));
  return [...records.filter((each) => each.atMs <= atMs), ...hourFrom(atMs, isPaused), ...later];
}

function folded<View extends { fold(record: TraceRecord): unknown }>(
  view: View,
  records: readonly TraceRecord[],
): View {
  for (const record of records) view.fold(record);
  return view;
}

test.each([true, false])('an hour is a stall only if it is no pause (paused: %s)', async (isPaused) => {
  const records = withHour(await recordsOf('run3', { untilMs: 2_500 }), 2_500, isPaused);
  const { progress } = folded(new BlockedReason(), records);
  expect(progress.stalls.length).toBe(isPaused ? 0 : 1);
});

test('latencies and rates are those of the run without its pause', async () => {
  const records = await recordsOf('replicas', { untilMs: 12_000 });
  const answeredAtMs = records.findLast((each) => JSON.stringify(each).includes('"respond"'))?.atMs ?? 0;
  const trafficOf = (trace: readonly TraceRecord[], atMs: number) =>
    recentFigures({ cluster: folded(createClusterView(), trace), elapsedMs: atMs });
  const plain = trafficOf(records, 12_000);
  expect(plain.p99WaitMs).toBeGreaterThan(0);
  expect(trafficOf(withHour(records, answeredAtMs - 10, true), 12_000 + hourMs)).toEqual(plain);
  expect(trafficOf(withHour(records, answeredAtMs - 10, false), 12_000 + hourMs)).not.toEqual(plain);
});

test('a message is not overdue for the time in which its receiver was paused', async () => {
  const cluster = folded(createClusterView(new Activity()), await recordsOf('run3', { untilMs: 2_500 }));
  const oldest = () => [...(cluster.activity?.flights() ?? [])][0] ?? expect.fail('no message is on its way');
  const ofReceiver = { ...header, kind: 'process', subject: oldest().to, subjectIncarnation: 1 } as const;
  cluster.fold({ ...ofReceiver, atMs: 2_500, event: { type: 'paused' } });
  cluster.fold({ ...ofReceiver, atMs: hourMs, event: { type: 'resumed' } });
  expect(flightStateAgeMs(oldest(), cluster, hourMs)).toBe(0);
});

test("messages and timers' bars stand still in a pause, move with a step, and go on from there", async () => {
  const cluster = folded(createClusterView(new Activity()), await recordsOf('run3', { untilMs: 2_500 }));
  const [flight = expect.fail('no message is on its way')] = cluster.activity?.flights() ?? [];
  const client = cluster.nodes.get(nodeId(5)) ?? expect.fail('no client');
  const shownAt = (elapsedMs: number) => [
    flightProgress(flight, cluster, elapsedMs),
    currentWaits(client, { cluster, elapsedMs, endReason: null })[0]?.leftMs ?? expect.fail('no timer'),
  ];
  const [atPause, afterStep, later] = [2_500, 2_600, 2_650].map(shownAt);
  cluster.fold(pause('paused', 2_500, 2_500));
  expect([cluster.isPaused, shownAt(hourMs)]).toEqual([true, atPause]);
  cluster.fold(pause('stepped', hourMs, 2_600));
  expect(shownAt(2 * hourMs)).toEqual(afterStep);
  cluster.fold(pause('resumed', 2 * hourMs, 2_600));
  expect([cluster.isPaused, shownAt(2 * hourMs + 50)]).toEqual([false, later]);
  expect(later).not.toEqual(afterStep);
});
