/**
 * The search on a model of students' Paxos programs, with the mix of schedules that `hunt` plans. The tests count
 * schedules, of which the default minute has some hundreds. Each limit is several times the usual count, so that a test
 * fails if a bug has become much rarer, and not because the random numbers are drawn in another order.
 */
import { expect, test } from 'vitest';
import { killsMax } from '../../../src/guests/hunt/random-schedule.js';
import { repeatTest } from '../../repeats.js';
import { testSeed } from '../../seeds.js';
import { classicBugs } from './fixtures/classic-bugs.js';
import { type ModelSearch, searchModel } from './fixtures/model-cluster.js';
import { type Bug, type Style, styles } from './fixtures/model-node.js';

async function isFound(search: ModelSearch, scheduleCount: number): Promise<boolean> {
  for await (const { decisions } of searchModel(search, scheduleCount)) if (decisions.size > 1) return true;
  return false;
}

async function expectFound(search: Omit<ModelSearch, 'seed'>, scheduleCount: number): Promise<void> {
  const missedSeeds: number[] = [];
  for (const seed of [1, 2, 3, 4, 5]) if (!(await isFound({ ...search, seed }, scheduleCount))) missedSeeds.push(seed);
  expect(missedSeeds.length, `missed with the seeds ${missedSeeds}`).toBeLessThanOrEqual(1);
}

const setups = (['timer', 'refusal'] as const).flatMap((style) => [3, 5].map((nodeCount) => ({ style, nodeCount })));

for (const bug of classicBugs)
  repeatTest(setups)(`${bug} is found within 100 schedules, in the style $style on $nodeCount nodes`, (setup) =>
    expectFound({ ...setup, bug }, 100),
  );

test.each<Bug>(['late-promise', 'round-in-memory'])('%s, which no script shows, is found within 150 schedules', (bug) =>
  expectFound({ bug, style: 'synod', nodeCount: 3 }, 150),
);

repeatTest<[Bug, Style, number]>([
  ['same-ballot', 'timer', 30],
  ['zero-is-nothing', 'timer', 30],
  ['promise-lost-on-load', 'timer', 100],
  ['prepare-clears-vote', 'timer', 150],
  ['keeps-first-vote', 'timer', 200],
  ['one-ballot-field', 'refusal', 100],
  ['one-ballot-field', 'timer', 400],
  ['learns-own-vote', 'refusal', 200],
  ['vote-ballot-not-saved', 'synod', 400],
  ['counts-twice', 'resends', 100],
  ['tally-by-value', 'local-learners', 500],
])('%s is found in the style %s within %i schedules', (bug, style, scheduleCount) =>
  expectFound({ bug, style, nodeCount: 3 }, scheduleCount),
);

repeatTest<Bug>(['stale-promise', 'late-promise'])('%s is found without faults', (bug) =>
  expectFound({ bug, style: 'timer', nodeCount: 3, faults: [] }, 150),
);

const allSetups = (Object.keys(styles) as Style[]).flatMap((style) =>
  [3, 4, 5].map((nodeCount) => ({ style, nodeCount })),
);

repeatTest(allSetups)('a correct program in the style $style on $nodeCount nodes decides one value', async (setup) => {
  const counts: number[] = [];
  for await (const { decisions } of searchModel({ ...setup, bug: null, seed: testSeed() }, 100))
    counts.push(decisions.size);
  expect(Math.max(...counts)).toBe(1);
  expect(counts.filter((count) => count === 1).length).toBeGreaterThan(80);
});

async function mostKills(search: Pick<ModelSearch, 'nodeCount' | 'faults'>): Promise<number> {
  let most = 0;
  for await (const { commands } of searchModel({ ...search, style: 'refusal', bug: null, seed: 1 }, 50))
    most = Math.max(most, commands.filter(({ type }) => type === 'kill').length);
  return most;
}

test('no schedule has more than a few kills, however many messages it delivers', async () => {
  expect(await mostKills({ nodeCount: 7 })).toBe(killsMax);
  expect(killsMax).toBeLessThan(10);
});

test('no schedule kills unless that fault is allowed', async () => {
  expect(await mostKills({ nodeCount: 3, faults: ['loss'] })).toBe(0);
});
