/** The clock of a simulation runs faster while only timers are awaited, and at no other time. */
import { describe, expect, test } from 'vitest';
import { paces } from '../../src/faults/pace.js';
import { isBackgroundMessage } from '../../src/faults/fast-forward.js';
import { noFault } from '../../src/faults/settings.js';
import { nodeId } from '../../src/paxos/ballot.js';
import { createMachine } from '../../src/protocols/machines.js';
import { loadPreset } from '../../src/preset/load.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import { createSimulatedSession } from '../../src/sim/simulated-session.js';
import { createClusterView } from '../../src/views/cluster/cluster-view.js';
import { createHandClock } from './hand-clock.js';

type Seen = { readonly record: TraceRecord; readonly wallMs: number };

async function open(name: string, seed: number, overrides: readonly string[] = [], isRunning = true) {
  const loaded = await loadPreset(name, { presetsFolder: 'presets', overrides, seed });
  if (!loaded.ok) expect.fail(loaded.reason);
  const wallClock = createHandClock();
  const session = createSimulatedSession({ preset: loaded.preset, seed, createMachine, wallClock, isRunning });
  const cluster = createClusterView();
  const seen: Seen[] = [];
  session.subscribe((records) => {
    for (const record of records) {
      cluster.fold(record);
      seen.push({ record, wallMs: wallClock.nowMs() });
    }
  });
  /** Lets `ms` pass, or less if `isDone` holds. Returns the time that has passed, and how much of it was sped up. */
  const pass = (ms: number, isDone = () => false) => {
    let [passedMs, fastMs] = [0, 0];
    for (; passedMs < ms && !isDone(); passedMs += 10) {
      wallClock.pass(10);
      if (session.clock.speed > 1) fastMs += 10;
    }
    return { passedMs, fastMs };
  };
  return { session, cluster, seen, pass };
}

/** Returns the speed of the clock during the travel of each message that is no background message. */
function travelSpeedsOf(seen: readonly Seen[]): number[] {
  const steps = seen.flatMap(({ record, wallMs }) => (record.kind === 'step' ? [{ ...record, wallMs }] : []));
  return steps.flatMap(({ input, cause, atMs, wallMs }) => {
    if (input.type !== 'message' || isBackgroundMessage(input.message.type)) return [];
    const sent = steps.find(({ node, sequence }) => node === cause?.from && sequence === cause.step);
    const isTravelling = sent !== undefined && atMs - sent.atMs >= paces.normal.baseDelayMinMs;
    return isTravelling ? [(atMs - sent.atMs) / (wallMs - sent.wallMs)] : [];
  });
}

const seeds = [1, 2, 3];
const median = (samples: readonly number[]) => samples.toSorted((a, b) => a - b)[samples.length >> 1];

describe('a healthy cluster keeps its pace', () => {
  test.each(['run', 'run2', 'run3', 'replicas', 'multicast'])(
    '%s, once it has done its work',
    { tags: 'slow' },
    async (name) => {
      const { pass } = await open(name, 1);
      pass(40_000);
      expect(pass(60_000).fastMs).toBe(0);
    },
  );

  test('while a log answers writes and reads', async () => {
    for (const seed of seeds) {
      const { session, pass } = await open('replicas', seed);
      pass(40_000);
      for (const value of ['put B 1', 'get B', 'get B']) {
        await session.request({ type: 'propose', value, proposer: null, client: nodeId(3) });
        expect(pass(5_000).fastMs).toBe(0);
      }
    }
  });

  test('while it waits for the user to propose a value', async () => {
    const { pass } = await open('run', 1, ['clients=[{value: null}]']);
    expect(pass(60_000).fastMs).toBe(0);
  });
});

describe('a silence passes quickly', () => {
  test.each([
    ['replicas', 'kill'],
    ['replicas', 'pause'],
    ['multicast', 'kill'],
  ] as const)('%s has a new leader within 6 s of a %s', { tags: 'slow' }, async (name, type) => {
    const waitsMs = [];
    for (const seed of seeds) {
      const { session, cluster, pass } = await open(name, seed);
      pass(30_000);
      const node = cluster.leader ?? expect.fail('no leader');
      await session.request({ type, node });
      waitsMs.push(pass(60_000, () => cluster.leader !== null && cluster.leader !== node).passedMs);
    }
    expect(median(waitsMs)).toBeLessThan(6_000);
  });

  test.each(['replicas', 'multicast'])(
    'but the election that follows in %s runs in slow motion',
    { tags: 'slow' },
    async (name) => {
      for (const seed of seeds) {
        const { session, cluster, seen, pass } = await open(name, seed);
        pass(30_000);
        const node = cluster.leader ?? expect.fail('no leader');
        await session.request({ type: 'kill', node });
        const killedAt = seen.length;
        expect(pass(60_000, () => cluster.leader !== null && cluster.leader !== node).fastMs).toBeGreaterThan(0);
        const speeds = travelSpeedsOf(seen.slice(killedAt));
        expect(speeds.length).toBeGreaterThanOrEqual(2);
        expect(Math.max(...speeds)).toBeLessThan(1.05);
      }
    },
  );

  test('if the leader is cut off', async () => {
    const { session, cluster, pass } = await open('replicas', 1);
    pass(30_000);
    const leader = cluster.leader ?? expect.fail('no leader');
    const others = [...cluster.nodes.keys()].filter((node) => node !== leader);
    await session.request({ type: 'partition', groups: [[leader], others] });
    expect(pass(6_000).fastMs).toBeGreaterThan(0);
  });

  test('a restarted client learns the decision again within 3 s', async () => {
    const { session, cluster, pass } = await open('run', 1);
    pass(20_000);
    const node = nodeId(3);
    await session.request({ type: 'restart', node, wipe: true });
    expect(cluster.nodes.get(node)?.decidedProposal).toBeNull();
    expect(pass(60_000, () => cluster.nodes.get(node)?.decidedProposal !== null).passedMs).toBeLessThan(3_000);
  });

  test('but not while the user holds messages back', async () => {
    const { session, pass } = await open('run', 1);
    await session.request({ type: 'faults', rules: [{ ...noFault, isHeld: true }], groups: [] });
    expect(pass(30_000).fastMs).toBe(0);
  });
});

describe.each(['run2', 'replicas', 'multicast'])('%s with loss', (name) => {
  test('has the same trace as a run that is stepped by hand, and its messages stay in slow motion', {
    tags: 'slow',
  }, async () => {
    const [played, stepped] = [await open(name, 2, ['loss=30%']), await open(name, 2, ['loss=30%'], false)];
    expect(played.pass(30_000).fastMs).toBeGreaterThan(0);
    while (stepped.seen.length < played.seen.length) stepped.session.clock.step();
    const recordsOf = ({ seen }: typeof played) => seen.slice(0, played.seen.length).map(({ record }) => record);
    expect(recordsOf(played)).toEqual(recordsOf(stepped));

    const speeds = travelSpeedsOf(played.seen);
    expect(speeds.length).toBeGreaterThan(10);
    expect(Math.max(...speeds)).toBeLessThan(1.05);
  });
});
