/** A delay of one message type or one link never stops single decrees or the broadcast, and is never called a stall. */
// @module-tag slow
import { describe, expect, test } from 'vitest';
import { seededRandom } from '../../src/faults/random.js';
import type { RuleMessageType } from '../../src/faults/settings.js';
import { createMachine } from '../../src/protocols/machines.js';
import type { Preset } from '../../src/schema/preset.js';
import { pick } from '../../src/sim/schedules/faults.js';
import { isFuzzing, testSeeds } from '../seeds.js';
import { type Delayed, DelayedRun, eachLink, eachType } from './delayed-run.js';
import { presetChanged } from './judged.js';

/** A later delay begins after the election and the preset's own work. With `restart`, a proposer restarts then. */
const beginnings = ['start', 'later', 'restart'] as const;
type Beginning = (typeof beginnings)[number];

const load = (name: string): Promise<Preset> =>
  presetChanged(name, name.startsWith('multicast') ? ['seed=1', 'values=20'] : []);

function survive(preset: Preset, delayed: Delayed, ms: number, beginning: Beginning, seed: number): DelayedRun {
  const { multicast, proposers } = preset.configuration;
  const what = JSON.stringify({ delayed, ms, beginning, seed });
  const run = new DelayedRun(preset, seed);
  if (beginning !== 'start') {
    run.finishWork(60_000);
    run.pass(2_000);
  }
  run.delay(delayed, ms);
  if (beginning === 'restart')
    run.world.act({ type: 'restart', node: run.leader ?? pick(seededRandom(seed), proposers), wipe: false });
  if (beginning !== 'start') run.addWork();
  const withinMs = multicast === undefined ? 30 * ms + 60_000 : 10 * ms + 30_000;
  expect(run.finishWork(withinMs), `work with ${what}`).toBeLessThan(Infinity);
  expect(run.settle(ms + 3_000, withinMs), `leadership with ${what}`).toBeLessThan(Infinity);
  expect(run.judge.verdict().violations, what).toEqual([]);
  return run;
}

test.each<[string, RuleMessageType, number, Beginning]>([
  ['run2', 'promise', 5_000, 'start'],
  ['duel', 'promise', 15_000, 'later'],
  ['run2', 'accept', 15_000, 'start'],
  ['multicast', 'slot-prepare', 15_000, 'start'],
  ['multicast', 'slot-promise', 5_000, 'restart'],
  ['multicast', 'slot-accept', 6_000, 'later'],
  ['multicast', 'broadcast-accepted', 8_000, 'start'],
  ['multicast', 'heartbeat', 2_000, 'later'],
  ['multicast', 'acceptor-status', 5_000, 'later'],
])('%s has no livelock if %s takes %i ms (%s)', async (name, type, ms, beginning) => {
  survive(await load(name), { types: [type] }, ms, beginning, 1);
});

describe.each([
  ...['run', 'run2', 'run3', 'duel', 'crash-phase-1'],
  ...['multicast', 'multicast-2-acceptors', 'multicast-catch-up', 'multicast-loss'],
])('%s under delays of 1 to 15 s', (name) => {
  test.each(testSeeds([name.length]))('seed %i', async (seed) => {
    const preset = await load(name);
    const random = seededRandom(seed);
    const types = isFuzzing ? eachType(preset) : [pick(random, eachType(preset))];
    const links = types.map(() => pick(random, eachLink(preset)));
    for (const delayed of [...types, ...links])
      survive(preset, delayed, random.between(1_000, 15_000), beginnings[seed % beginnings.length] ?? 'start', seed);
  });
});

test('the leader of a broadcast stays while slow values keep coming', async () => {
  const run = survive(await load('multicast'), { types: ['slot-accept'] }, 15_000, 'later', 1);
  for (let count = 0; count < 4; count++) {
    run.addWork();
    expect(run.finishWork(16_000)).toBeLessThan(Infinity);
  }
});

test('after a healthy minute, a broadcast replaces one new leader after the other as fast as ever', async () => {
  const run = survive(await load('multicast'), { types: ['slot-promise'] }, 8_000, 'start', 1);
  run.world.setRules([]);
  run.pass(60_000);
  for (let count = 0; count < 3; count++) {
    const node = run.leader ?? expect.unreachable();
    run.world.act({ type: 'pause', node });
    run.addWork();
    expect(run.finishWork(2_000)).toBeLessThan(Infinity);
    run.world.act({ type: 'resume', node });
    run.pass(200);
  }
});

test('leaders that keep failing do not keep the grace period of a broadcast alive', async () => {
  const run = survive(await load('multicast'), { types: ['slot-promise'] }, 12_000, 'start', 1);
  run.world.setRules([]);
  const healedMs = run.world.nowMs();
  while (run.world.nowMs() - healedMs < 90_000) {
    const node = run.leader ?? expect.unreachable();
    run.world.act({ type: 'pause', node });
    run.addWork();
    expect(run.finishWork(run.world.nowMs() - healedMs < 45_000 ? 30_000 : 2_000)).toBeLessThan(Infinity);
    run.world.act({ type: 'resume', node });
    run.pass(5_000);
  }
});

test('a long duel ends within a minute of the delay, and the next decree has short back-offs', async () => {
  const run = new DelayedRun(await load('duel'), 1);
  run.delay({ types: ['promise'] }, 600_000);
  expect(run.finishWork(500_000)).toBe(Infinity);
  run.delay({}, 0);
  expect(run.finishWork(60_000)).toBeLessThan(Infinity);
  run.addWork();
  expect(run.finishWork(5_000)).toBeLessThan(Infinity);
});

test('a delay does not hide the stall of proposers that ignore promises', async () => {
  const run = new DelayedRun(await load('multicast'), 1, (options) => {
    const machine = createMachine(options);
    return {
      step: (input) => (input.type === 'message' && input.message.type === 'slot-promise' ? [] : machine.step(input)),
    };
  });
  run.delay({ types: ['slot-promise'] }, 1_000);
  run.pass(75_000);
  expect(run.judge.verdict().violations).toMatchObject([{ property: 'progress' }]);
});
