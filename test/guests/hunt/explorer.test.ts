/** The hunt builds on schedules that showed something new, and on no others. */
import { expect, test } from 'vitest';
import type { PlayedCommand } from '../../../src/guests/hunt/command.js';
import { Explorer, scheduleDistance } from '../../../src/guests/hunt/explorer.js';

const delivery = (words: string, ...answer: readonly string[]): PlayedCommand => ({
  command: { type: 'deliver', from: 'n0', to: 'n1', words },
  answer,
});
const [prepare, accept] = [delivery('prepare 1', 'promise 1'), delivery('accept 1', 'accepted 1')];

/** Returns an explorer that has learned from these schedules, numbered from 1. */
function explorerAfter(...schedules: readonly (readonly PlayedCommand[])[]): Explorer {
  const explorer = new Explorer({ seed: 1, workload: 'lin-kv', faults: [] });
  for (const [place, played] of schedules.entries()) explorer.learn(place + 1, played);
  return explorer;
}

const laterPlans = (explorer: Explorer) => Array.from({ length: 200 }, (_, place) => explorer.plan(100 + place));

/** The `requestSeed` of a plan that copies a beginning is the number of the schedule that it copies from. */
const copiedSchedules = (explorer: Explorer): ReadonlySet<number> =>
  new Set(
    laterPlans(explorer).flatMap(({ beginning, requestSeed }, place) =>
      requestSeed === 100 + place && beginning.length === 0 ? [] : [requestSeed],
    ),
  );

test('later schedules begin as an earlier one did, at most up to its last new behaviour', () => {
  // The last command repeats a pair of events that the node has already shown.
  const plans = laterPlans(explorerAfter([prepare, accept, accept, accept]));
  const commands = [prepare, accept, accept].map(({ command }) => command);
  expect(new Set(plans.map(({ beginning }) => beginning.length))).toEqual(new Set([0, 1, 2, 3]));
  for (const { beginning } of plans) expect(beginning).toEqual(commands.slice(0, beginning.length));
});

test('about half of the schedules stay completely random', () => {
  const plans = laterPlans(explorerAfter([prepare]));
  expect(plans.filter(({ beginning }) => beginning.length === 0).length / plans.length).toBeCloseTo(0.5, 0.5);
});

test.each<[string, readonly number[], readonly PlayedCommand[]]>([
  ['the same events', [1], [prepare, accept]],
  ['other numbers', [1], [delivery('prepare 7', 'promise 7')]],
  ['no event', [1], []],
  ['another answer', [1, 2], [delivery('prepare 1', 'rejected 1')]],
  ['another order', [1, 2], [accept, prepare]],
])('after a second schedule with %s, the hunt builds on the schedules %j', (_, copied, second) => {
  expect(copiedSchedules(explorerAfter([prepare, accept], second))).toEqual(new Set(copied));
});

test('a plan does not depend on schedules that may still be running', () => {
  const explorer = explorerAfter([prepare, accept]);
  for (let schedule = 2; schedule <= scheduleDistance; schedule++)
    expect(explorer.plan(schedule).beginning).toEqual([]);
});

test('consensus is mostly played in rounds, but about a sixth of the new ones stay random, some with an outage', () => {
  const explorer = new Explorer({ seed: 1, workload: 'consensus', faults: [] });
  explorer.learn(1, [prepare]);
  const plans = Array.from({ length: 7_000 }, (_, place) => explorer.plan(100 + place));
  const fresh = plans.filter(({ beginning }) => beginning.length === 0);
  const random = fresh.filter(({ hasRounds }) => !hasRounds);
  expect(random.length / fresh.length).toBeGreaterThanOrEqual(1 / 7);
  expect(random.length / fresh.length).toBeLessThan(1 / 4);
  expect(new Set(random.map(({ hasOutage }) => hasOutage))).toEqual(new Set([true, false]));
});

test('no other workload has rounds', () => {
  expect(laterPlans(explorerAfter([prepare])).some(({ hasRounds }) => hasRounds)).toBe(false);
});

test('only the beginning of a long reaction counts', () => {
  const ending = (length: number, end: string) => [delivery('prepare 1', `${'x'.repeat(length)}${end}`)];
  const countAfter = (length: number) => explorerAfter(ending(length, 'a'), ending(length, 'b')).behaviourCount;
  expect([countAfter(3_000), countAfter(5_000)]).toEqual([2, 1]);
});
