/**
 * Every preset that comes with the program, in the simulator with several seeds. Its expectation is fulfilled, and all
 * properties hold.
 */
import { describe, expect, test } from 'vitest';
import { createMachine } from '../../src/protocols/machines.js';
import { createExpectation } from '../../src/checker/expectation.js';
import { createJudge } from '../../src/checker/judge.js';
import { nodeId } from '../../src/paxos/ballot.js';
import type { Preset } from '../../src/schema/preset.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import { listPresets } from '../../src/preset/list.js';
import { createWorld, loopbackPace } from '../../src/sim/world/world.js';
import { testSeeds } from '../seeds.js';
import { presetNamed, presetsFolder } from './judged.js';
import { timeLimitMsOf } from '../../src/schema/planned-requests.js';

/** A few seeds are enough: other tests run these presets, or scaled-down copies, with many seeds. */
const seeds = testSeeds(1);
const names = (await listPresets(presetsFolder)).map(({ name }) => name);

describe('presets', () => {
  test.each(names)('%s meets its expectation and violates no property', { tags: 'slow' }, async (name) => {
    const preset = await presetNamed(name);
    for (const seed of seeds) {
      const judge = createJudge();
      const expectation = createExpectation();
      const world = createWorld({
        preset,
        seed,
        createMachine,
        pace: loopbackPace,
        onRecord: (record) => {
          judge.fold(record);
          expectation.fold(record);
        },
      });
      const isSettled = (): boolean => expectation.state(world.nowMs()).state !== 'open';
      world.runUntil(isSettled, { atMs: timeLimitMsOf(preset), events: 1_000_000 });
      const { state, violations, unknown } = judge.verdict();
      const end = { seed, ...expectation.state(timeLimitMsOf(preset)), verdict: state, violations, unknown };
      expect(end).toMatchObject({ seed, state: 'held', verdict: 'holds', violations: [], unknown: [] });
      const { progress, checked } = judge.finish({ kind: 'over', reason: 'the test is over' }).verdict;
      const wanted = preset.expect.outcome === 'undecided' ? 'blocked' : 'holds';
      if (checked.includes('progress')) expect(progress, `seed ${seed}`).toMatchObject({ state: wanted });
    }
  });

  test('replicas: a client that is restarted does not wait for the answers of its earlier session', async () => {
    const preset = await presetNamed('replicas');
    const expectation = createExpectation();
    const world = createWorld({ preset, seed: 1, createMachine, pace: loopbackPace, onRecord: expectation.fold });
    const client = nodeId(4);
    const stateAt = (atMs: number): string => {
      world.runUntil(() => false, { atMs, events: 1_000_000 });
      return expectation.state(0).state;
    };
    expect(stateAt(2_000)).toBe('held');
    world.act({ type: 'partition', groups: [[client], [0, 1, 2].map(nodeId)] });
    world.propose(client, 'put a 1', null);
    expect(stateAt(3_000)).toBe('open');
    world.act({ type: 'restart', node: client, wipe: false });
    expect(stateAt(4_000)).toBe('held');
  });

  test('duel: both proposers are pre-empted, at least three times in total', async () => {
    const preset = await presetNamed('duel');
    for (const seed of testSeeds(10)) {
      const preempted = recordsOf(preset, seed).flatMap((record) =>
        record.kind === 'step' ? record.effects.flatMap(({ type }) => (type === 'preempted' ? [record.node] : [])) : [],
      );
      const told = { seed, often: preempted.length >= 3, rivals: new Set(preempted).size };
      expect(told).toEqual({ seed, often: true, rivals: 2 });
    }
  });

  test('crash-phase-1: all three planned crashes happen', async () => {
    const preset = await presetNamed('crash-phase-1');
    for (const seed of testSeeds(5)) {
      const crashed = recordsOf(preset, seed).flatMap((record) =>
        record.kind === 'process' && record.event.type === 'exited' ? [record.subject] : [],
      );
      expect({ seed, crashed: crashed.sort() }).toEqual({ seed, crashed: [1, 3, 4] });
    }
  });
});

/** Returns the records of a run, up to the point at which its expectation is met or has failed. */
function recordsOf(preset: Preset, seed: number): readonly TraceRecord[] {
  const records: TraceRecord[] = [];
  const expectation = createExpectation();
  const onRecord = (record: TraceRecord): void => {
    expectation.fold(record);
    records.push(record);
  };
  const world = createWorld({ preset, seed, createMachine, pace: loopbackPace, onRecord });
  const isSettled = (): boolean => expectation.state(world.nowMs()).state !== 'open';
  world.runUntil(isSettled, { atMs: preset.expect.withinMs, events: 1_000_000 });
  return records;
}
