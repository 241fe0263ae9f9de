/**
 * Replicas that are killed, disconnected and paused under load. The test runs the benchmark program with smaller
 * numbers.
 */
import { describe, expect, test } from 'vitest';
import { judgeAppends, judgeHistories } from '../../bench/havoc/judgement.js';
import { drawPlan } from '../../bench/havoc/plan.js';
import { runHavoc } from '../../bench/havoc/run.js';
import type { Operation } from '../../bench/havoc/watch.js';
import { nodeId } from '../../src/paxos/ballot.js';
import { isFuzzing, isLong, testSeed } from '../seeds.js';
import { guardPath } from './bundle.js';
import { realWorker } from './clusters.js';

const wallClockPath = new URL('../../bench/havoc/wall-clock.cjs', import.meta.url).pathname;
const small = { kills: 5, partitions: 2, pauses: 1, steps: 500, operations: 200 };
const whole = { kills: 200, partitions: 50, pauses: 20, steps: 500, operations: 10_000 };
const holdMaxMs = isLong || isFuzzing ? 2_500 : 600;

test.each(isLong || isFuzzing ? [3, 5] : [3])(
  'with %i replicas nothing that was acknowledged is lost, and every history is linearizable',
  async (replicas) => {
    const paths = { workerPath: realWorker, guardPath, wallClockPath, tracePath: null };
    const counts = isLong ? whole : small;
    const seed = testSeed(9);
    const outcome = await runHavoc({ ...counts, ...paths, holdMaxMs, replicas, clients: 3, seed }, () => {});
    expect(outcome.problems).toEqual([]);
    expect(outcome.verdict).toMatchObject({ state: 'holds', pending: 0 });
    const killed = outcome.healings.flatMap(({ disturbance }) =>
      disturbance.type === 'kill' ? disturbance.targets : [],
    );
    expect(killed).toHaveLength(counts.kills);
    expect(outcome.healings.length).toBeGreaterThan(counts.partitions + counts.pauses);
    expect(outcome.answered).toBe(outcome.operations);
    expect(outcome.operations).toBeGreaterThanOrEqual(counts.operations);
  },
);

test('the same seed draws the same plan, with as many kills, partitions and pauses as asked for', () => {
  const plan = drawPlan(whole, 5, 11);
  expect(drawPlan(whole, 5, 11)).toEqual(plan);
  expect(drawPlan(whole, 5, 12)).not.toEqual(plan);
  const kills = plan.flatMap((each) => (each.type === 'kill' ? each.targets : []));
  expect(kills).toHaveLength(whole.kills);
  expect(kills).toContain('leader');
  expect(plan.filter(({ type }) => type === 'pause')).toHaveLength(whole.pauses);
  expect(plan.filter(({ type }) => type !== 'pause' && type !== 'kill')).toHaveLength(whole.partitions);
  for (const each of plan) {
    if (each.type === 'split') expect(each.groups.flat().sort()).toEqual([0, 1, 2, 3, 4]);
  }
});

describe('the checks of client histories', () => {
  const said = (operation: string, invokedAtMs: number, answeredAtMs: number | null, result: string | null) => {
    const told: Operation = { client: nodeId(3), operation, invokedAtMs, answeredAtMs, result };
    return told;
  };

  test('report a stale read as not linearizable', () => {
    const before = [said('put A 1', 0, 1, 'ok'), said('put A 2', 2, 9, 'ok')];
    expect(judgeHistories([...before, said('get A', 3, 4, '1'), said('get A', 5, 6, '2')])).toEqual([]);
    const problem = 'the 4 operations on A fit no order';
    expect(judgeHistories([...before, said('get A', 3, 4, '2'), said('get A', 5, 6, '1')])).toEqual([problem]);
  });

  test('report a lost append, and one that was executed twice', () => {
    const appends = [said('append list0 a;', 0, 1, 'ok'), said('append list0 b;', 2, null, null)];
    expect(judgeAppends([...appends, said('get list0', 3, 4, 'a;')], ['list0'])).toEqual([]);
    expect(judgeAppends([...appends, said('get list0', 3, 4, 'b;b;')], ['list0'])).toEqual([
      '"append list0 a;" was acknowledged, and is lost',
      '"append list0 b;" was executed 2 times',
    ]);
    expect(judgeAppends(appends, ['list0'])).toEqual(['list0 was not read in the end']);
  });
});
