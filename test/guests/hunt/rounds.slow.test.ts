/**
 * The rounds on a student's Paxos. Without timers, a seed always gives the same schedules, so the tests count those.
 */
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, onTestFinished, test } from 'vitest';
import { createHuntPlan } from '../../../src/guests/commands/hunt.js';
import { Hunt } from '../../../src/guests/hunt/hunt.js';
import { HuntedCluster } from '../../../src/guests/hunt/hunted-cluster.js';
import { unknownTiming } from '../../../src/guests/hunt/timing.js';
import type { HostedRunPlan } from '../../../src/guests/session/plan.js';
import { type HuntFault, huntFaults } from '../../../src/schema/hosted-settings.js';
import { createTemporaryFolder, mainPath } from '../../cli/program.js';
import { isLong, testSeed } from '../../seeds.js';
import { classicBugs } from './fixtures/classic-bugs.js';

const bin = fileURLToPath(new URL('fixtures/student.mjs', import.meta.url));

function planOf(words: string, nodeCount = 3, seed = 1): HostedRunPlan {
  const program = { bin, programArguments: words.split(' '), workload: 'consensus', nodeCount };
  return createHuntPlan(program as never, { seed: String(seed) } as never) as HostedRunPlan;
}

async function search(plan: HostedRunPlan, schedulesMax: number, faults: readonly HuntFault[] = huntFaults) {
  const guardPath = path.join(path.dirname(mainPath), 'guard.sh');
  const hunt = new Hunt({ plan, guardPath, programVersion: '0', faults });
  let count = 0;
  try {
    await hunt.watchHabits(() => false);
    await hunt.search(
      () => count >= schedulesMax || hunt.outcome().kind === 'failed',
      () => count++,
    );
    const outcome = hunt.outcome();
    return outcome.kind === 'failed' ? outcome.schedule.failure.property : outcome.kind;
  } finally {
    await hunt.close();
  }
}

test.each(classicBugs)('the bug %s is found within 100 schedules', async (bug) => {
  expect(await search(planOf(bug), 100)).toBe('agreement');
});

test.each(isLong ? classicBugs : ['promise-not-saved'])('%s is found among five nodes', async (bug) => {
  expect(await search(planOf(bug, 5), isLong ? 300 : 100)).toBe('agreement');
});

test('a node that keeps its state in a service gets its answers', async () => {
  expect(await search(planOf('highest-value service'), 60, [])).toBe('agreement');
});

test('a bug that needs a retry timer is found without kills', async () => {
  expect(await search(planOf('stale-promise timer'), 1_000, [])).toBe('agreement');
});

test.each([
  ['correct', 2],
  ['correct', 3],
  ['correct service', 4],
])('the program "%s" is tested on %i nodes, and not accused', async (words, nodeCount) => {
  expect(await search(planOf(words, nodeCount, testSeed()), 12)).toBe('nothing found');
});

test.each([
  ['a retry timer is heard, but is no pause that slows down other schedules', 'timer', null, true],
  ['a wait in vain is remembered', 'correct', null, false],
  ['after a wait in vain, no schedule waits', 'timer', false, false],
])('%s', async (_, words, hasRetryTimer, isHeard) => {
  const folder = createTemporaryFolder();
  const guard = { addGroup: () => {}, removeGroup: () => {} } as never;
  const program = { plan: planOf(words), guard, programVersion: '0', folder, environmentMarker: 'ROUNDS_TEST=1' };
  const cluster = new HuntedCluster(program, path.join(folder, 'cluster'));
  onTestFinished(() => cluster.close());
  const timing = { ...unknownTiming(), mayGuess: true, hasRetryTimer };
  await cluster.start(timing);
  await cluster.perform({ type: 'ask', client: 'c1', node: 'n0', body: { type: 'propose', value: 1 } });
  expect((await cluster.perform({ type: 'wait' })) !== null).toBe(isHeard);
  expect(timing).toMatchObject({ hasRetryTimer: isHeard, longestPauseMs: 0 });
});
