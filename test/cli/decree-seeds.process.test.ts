/**
 * The protocol code under random faults, in hundreds of runs. They use single-decree clusters of 3, 5 and 7 acceptors,
 * with at least 2,000 events and many decrees for each seed. All properties are checked after every event, and there
 * must be a decision after the faults.
 *
 * The runs use paxos-tui's own worker threads, which are warmed up once for all seeds.
 */
import { availableParallelism } from 'node:os';
import { beforeAll, describe, expect, test } from 'vitest';
import { presetTaskOf } from '../../src/cli/prove/preset-sweep.js';
import { startSeedPool } from '../../src/cli/prove/seed-pool.js';
import { loadPreset } from '../../src/preset/load.js';
import { singleDecreeCoverageGoals } from '../../src/protocols/decrees/lab/coverage.js';
import type { Preset } from '../../src/schema/preset.js';
import { emptyReport, type SeedsReport } from '../../src/sim/seeds/seeds.js';
import { presetsFolder } from '../sim/judged.js';
import { isFuzzing, testSeed } from '../seeds.js';

const seeds = 500;
const eventsMin = 2_000 * seeds;
const eventsOfSeedMin = 2_000;

/**
 * The clusters, which the seeds use in turn. run2 is the largest, with eight clients, so it is used less often.
 */
const shapes = [
  ...['run acceptors=3', 'run3 acceptors=5', 'run3 acceptors=7', 'duel acceptors=3', 'duel acceptors=5'],
  ...['duel acceptors=7', 'run acceptors=7', 'run3 acceptors=3', 'duel acceptors=5', 'duel acceptors=7'],
  ...['run acceptors=5', 'run3 acceptors=5', 'run3 acceptors=7', 'duel acceptors=3', 'run2 acceptors=3'],
  ...['run2 acceptors=5', 'run2 acceptors=7', 'duel acceptors=7', 'duel acceptors=5'],
];

async function loadShape(shape: string): Promise<Preset> {
  const [name = '', option = ''] = shape.split(' ');
  const loaded = await loadPreset(name, { presetsFolder, overrides: [`nodes.${option}`] });
  if (!loaded.ok) throw new Error(loaded.reason);
  return loaded.preset;
}

const shapeOf = (seed: number): string => shapes[seed % shapes.length] ?? '';
const commandOf = (seed: number): string => {
  const [name, option] = shapeOf(seed).split(' ');
  return `npx paxos-tui sim ${name} --set nodes.${option} --seed ${seed} --swarm`;
};

describe('many seeds', () => {
  let report: SeedsReport = emptyReport;

  beforeAll(async () => {
    const presets = new Map<string, Preset>();
    for (const shape of shapes) presets.set(shape, presets.get(shape) ?? (await loadShape(shape)));
    const presetOf = (seed: number): Preset => {
      const preset = presets.get(shapeOf(seed));
      if (preset === undefined) throw new Error(`no shape for seed ${seed}`);
      return preset;
    };
    const coreUrl = new URL('../../dist/seeds-core.cjs', import.meta.url);
    const cores = availableParallelism();
    const taskOf = (seed: number) => presetTaskOf(presetOf(seed), seed, true);
    const options = {
      taskOf,
      first: testSeed(),
      last: testSeed(seeds),
      keepGoing: false,
      cores,
      workerScriptUrl: coreUrl,
    };
    report = await startSeedPool({ ...options, onReport: () => {} }).done;
  });

  test('have no violation or unknown verdict, decide after the faults, and give the same trace when repeated', () => {
    const told = report.failures.map(({ seed, trial, otherHash }) => {
      const { verdict, outcome, stuck, hash } = trial;
      const { state, violations, unknown } = verdict;
      return { see: commandOf(seed), state, violations, unknown, outcome, stuck, hash, otherHash };
    });
    expect(told).toEqual([]);
  });

  test.skipIf(isFuzzing)('reach the required numbers of seeds, events and decrees', () => {
    expect(report.seeds).toBe(seeds);
    expect(report.repeated).toBe(seeds);
    expect(report.fewestEvents).toBeGreaterThanOrEqual(eventsOfSeedMin);
    expect(report.events).toBeGreaterThanOrEqual(eventsMin);
    expect(report.decrees).toBeGreaterThan(5 * seeds);
  });

  test.skipIf(isFuzzing)('reach every coverage goal', () => {
    expect(singleDecreeCoverageGoals.filter((name) => report.sightings[name] === undefined)).toEqual([]);
  });
});
