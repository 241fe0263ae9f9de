/**
 * The replicated log under random faults, in a thousand runs. The runs cycle through small copies of all log presets,
 * with kills, wiped disks, pauses, partitions and membership changes under load. All properties are checked. After the
 * faults every client must have its answers, and every replica the same history.
 */
import { availableParallelism } from 'node:os';
import { beforeAll, describe, expect, test } from 'vitest';
import { presetTaskOf } from '../../src/cli/prove/preset-sweep.js';
import { startSeedPool } from '../../src/cli/prove/seed-pool.js';
import { listPresets } from '../../src/preset/list.js';
import { logCoverageGoals } from '../../src/protocols/log/lab/coverage.js';
import type { Preset } from '../../src/schema/preset.js';
import { smallPresetOf, smallPresetCommandsMax } from '../../src/protocols/log/lab/schedule/small-copy.js';
import { emptyReport, type SeedsReport } from '../../src/sim/seeds/seeds.js';
import { presetNamed, presetsFolder } from '../sim/judged.js';
import { isFuzzing, isLong, testSeed } from '../seeds.js';

const seeds = 1_000;
/** Every seed has at least one period of faults and a recovery. The average must be 50% above this minimum. */
const eventsOfSeedMin = 600;
const eventsMin = 900 * seeds;
/** Minimum number of decided slots, summed over all seeds. */
const slotsMin = 10 * seeds;
/** Number of seeds for each full-size preset. */
const seedsOfFullSize = 20;
/** A leader runs one membership change at a time, so even 50,000 seeds do not reach this coverage goal. */
const unreachedGoal = 'two changes of the members at once';

const all = await Promise.all((await listPresets(presetsFolder)).map(({ name }) => presetNamed(name)));
const presets = all.filter(({ configuration: { log, multicast } }) => log !== undefined && multicast === undefined);
const smallPresets = presets.map(smallPresetOf);

const inTurn =
  (some: readonly Preset[]) =>
  (seed: number): Preset => {
    const preset = some[seed % some.length];
    if (preset === undefined) throw new Error(`no preset for seed ${seed}`);
    return preset;
  };

const failuresIn = ({ failures }: SeedsReport, presetOf: (seed: number) => Preset, option: string) =>
  failures.map(({ seed, trial, otherHash }) => {
    const { verdict, outcome, stuck, hash } = trial;
    const { state, violations, unknown } = verdict;
    const see = `npx paxos-tui sim ${presetOf(seed).name}${option} --seed ${seed} --swarm`;
    return { see, state, violations, unknown, outcome, stuck, hash, otherHash };
  });

const tasksOf = (presetOf: (seed: number) => Preset) => (seed: number) => presetTaskOf(presetOf(seed), seed, true);

const coreUrl = new URL('../../dist/seeds-core.cjs', import.meta.url);

describe('presets of a log', () => {
  const presetOf = inTurn(smallPresets);
  let report: SeedsReport = emptyReport;

  beforeAll(async () => {
    const options = {
      taskOf: tasksOf(presetOf),
      first: testSeed(),
      last: testSeed(seeds),
      keepGoing: false,
      workerScriptUrl: coreUrl,
    };
    report = await startSeedPool({ ...options, cores: availableParallelism(), onReport: () => {} }).done;
  });

  test('at least 16 exist, and their small copies have few commands', () => {
    expect(presets.length).toBeGreaterThanOrEqual(16);
    for (const { name, clients } of smallPresets) {
      const lanes = clients.flatMap(({ workload }) => (workload?.type === 'lanes' ? workload.lanes : []));
      expect({ name, commands: lanes.flat().length <= smallPresetCommandsMax }).toEqual({ name, commands: true });
    }
  });

  test('small copies pass every check, answer all clients after the faults, and are deterministic', () => {
    expect(failuresIn(report, presetOf, ' --small')).toEqual([]);
    expect(report.seeds).toBe(seeds);
    expect(report.repeated).toBe(seeds);
  });

  test.each([
    // The change of a killed client is adopted by a new leader just as the random faults end.
    ['a permanent fault', 'proposer-0-fails-before', 23_225],
    // Together, two removals would leave two members, one of them without its disk.
    ['a second change', 'single-client-multiple-requests', 35_646],
  ])('%s does not take away the quorum of a pending membership change', async (_, name, seed) => {
    const pending = inTurn([smallPresetOf(await presetNamed(name))]);
    const options = { taskOf: tasksOf(pending), first: seed, last: seed, keepGoing: true, cores: 1 };
    const one = await startSeedPool({ ...options, workerScriptUrl: coreUrl, onReport: () => {} }).done;
    expect(failuresIn(one, pending, ' --small')).toEqual([]);
    expect(one.seeds).toBe(1);
  });

  test.skipIf(isFuzzing)('small copies produce at least the minimum number of events and slots', () => {
    expect(report.fewestEvents).toBeGreaterThanOrEqual(eventsOfSeedMin);
    expect(report.events).toBeGreaterThanOrEqual(eventsMin);
    expect(report.decrees).toBeGreaterThan(slotsMin);
  });

  test.skipIf(isFuzzing)('small copies reach the coverage goals', () => {
    const asked = logCoverageGoals.filter((name) => name !== unreachedGoal);
    expect(asked.filter((name) => report.sightings[name] === undefined)).toEqual([]);
  });

  test.runIf(isLong)('full-size presets also pass every check under random faults', async () => {
    const fullSize = inTurn(presets);
    const last = seedsOfFullSize * presets.length;
    const options = { taskOf: tasksOf(fullSize), first: 1, last, keepGoing: true, workerScriptUrl: coreUrl };
    const whole = await startSeedPool({ ...options, cores: availableParallelism(), onReport: () => {} }).done;
    expect(failuresIn(whole, fullSize, '')).toEqual([]);
    expect(whole.seeds).toBe(last);
  });
});
