/** The timers in the trace show who waits, for what, and for how long at most. */
import { expect, test } from 'vitest';
import { paces } from '../../src/faults/pace.js';
import { nodeId } from '../../src/paxos/ballot.js';
import { loadPreset } from '../../src/preset/load.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import { createClusterView } from '../../src/views/cluster/cluster-view.js';
import { currentWaits, waitingNodes, countdownWords } from '../../src/views/cluster/waits.js';
import { createWorldSession, type WorldSession } from '../tui/world-session.js';

const runMs = 60_000;

async function sessionOf(name: string) {
  const loaded = await loadPreset(name, { presetsFolder: 'presets', overrides: [] });
  if (!loaded.ok) expect.fail(loaded.reason);
  return createWorldSession(loaded.preset);
}

function recordsOf(session: WorldSession): readonly TraceRecord[] {
  const records: TraceRecord[] = [];
  session.subscribe((batch) => records.push(...batch))();
  return records;
}

test.each([
  // In `duel`, each client starts with its own proposer, and asks the rival after a while.
  ['duel', null, ['p0 resends in', 'p1 backs off', 'c6 retries in', 'c6 asks p1 in', 'c7 asks in', 'c7 asks p0 in']],
  ['replicas', 0, ['r0 resends in', 'r1 election in', 'c3 retries in']],
  ['multicast', 1, ['p2 asks in', 'c1 retries in']],
] as const)(
  '%s with node %s killed: each wait ends within its time',
  { tags: 'slow' },
  async (name, killed, expected) => {
    const session = await sessionOf(name);
    session.advanceTo(12_000);
    if (killed !== null) await session.request({ type: 'kill', node: nodeId(killed) });
    session.advanceTo(runMs);

    const cluster = createClusterView();
    const seen = new Set<string>();
    for (const record of recordsOf(session)) {
      cluster.fold(record);
      const elapsedMs = cluster.lastRecordAtMs;
      for (const [text, { nodes }] of waitingNodes({ cluster, elapsedMs, endReason: null }))
        for (const node of nodes) seen.add(`${cluster.nodes.get(node)?.label} ${text.replace(/ [\d.]+ s$/, '')}`);
      for (const { label, waits } of cluster.nodes.values())
        for (const { countdown, setAtMs, maxMs } of waits)
          expect(
            setAtMs + maxMs * paces.normal.timeScale,
            `${label} ${countdownWords(countdown)}`,
          ).toBeGreaterThanOrEqual(elapsedMs - 1);
    }
    expect([...seen]).toEqual(expect.arrayContaining([...expected]));
    // All is decided and answered.
    expect([...waitingNodes({ cluster, elapsedMs: cluster.lastRecordAtMs, endReason: null })]).toEqual([]);
  },
);

test('a faster pace shortens what remains of a wait', async () => {
  const session = await sessionOf('duel');
  session.advanceTo(6_000);
  const cluster = createClusterView();
  for (const record of recordsOf(session)) cluster.fold(record);
  const atMs = cluster.lastRecordAtMs;
  const retryMs = (): number => {
    const client = cluster.nodes.get(nodeId(6)) ?? expect.fail('there is no client');
    return currentWaits(client, { cluster, elapsedMs: atMs, endReason: null })[0]?.leftMs ?? 0;
  };
  const before = retryMs();
  cluster.fold({ kind: 'pace', node: null, incarnation: 0, sequence: 0, atMs, pace: 'fast' });
  expect(before).toBeGreaterThan(1_000);
  expect(retryMs()).toBeCloseTo((before * paces.fast.timeScale) / paces.normal.timeScale);
});
