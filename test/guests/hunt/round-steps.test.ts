/** The steps of the rounds. model.test.ts shows what they find. */
import { expect, test } from 'vitest';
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
