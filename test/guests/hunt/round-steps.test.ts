/** The steps of the rounds. model.test.ts shows what they find. */
import { expect, test } from 'vitest';
import { Explorer } from '../../../src/guests/hunt/explorer.js';
import { playRandomSchedule } from '../../../src/guests/hunt/random-schedule.js';
import { RoundSteps } from '../../../src/guests/hunt/round-steps.js';

test('once the schedule is over, the messages of a flood are not looked through one by one', async () => {
  const flood = Array.from({ length: 1_000 }, () => ({ from: 'n0', to: 'n1', words: 'prepare' }));
  let lookCount = 0;
  const cluster = {
    nodes: [],
    get inFlight() {
      lookCount++;
      return flood;
    },
  };
  const steps = new RoundSteps({ cluster, deciders: new Set(), shouldStop: () => true } as never);
  await steps.playWave('n0', ['n1']);
  expect(lookCount).toBe(1);
});

test('a node that has exited in the rounds is not restarted, since that would delay the report', async () => {
  const cluster = {
    nodes: ['n0', 'n1', 'n2'].map((name) => ({ name })),
    clients: [{ participant: { name: 'c1' }, isFree: true }],
    inFlight: [],
    answered: [],
    isOver: false,
    isUp: () => !cluster.isOver,
    perform(command: object) {
      cluster.isOver = true;
      return { command, answer: [] };
    },
  };
  const plan = { ...new Explorer({ seed: 1, workload: 'consensus', faults: [] }).plan(0), hasRounds: true };
  const played = await playRandomSchedule(cluster as never, plan, false);
  expect(played.map(({ command }) => command.type)).toEqual(['ask']);
});
