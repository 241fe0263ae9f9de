/** A cluster that can serve does serve, whichever links are cut for good. */
// @module-tag slow
import { expect, test } from 'vitest';
import { createEarlierMachine } from './earlier-timing.js';
import { createMachine } from '../../../../src/protocols/machines.js';
import { isFuzzing, testSeeds } from '../../../seeds.js';
import { runLastingCuts } from './lasting-cuts.js';

const seeds = testSeeds(8);

test('no client waits that can be served', () => {
  const outcomes = seeds.map((seed) => runLastingCuts(seed, createMachine));
  expect(outcomes.flatMap(({ faults }) => faults)).toEqual([]);
  if (!isFuzzing) expect(outcomes.filter(({ isOwed }) => isOwed).length).toBeGreaterThan(seeds.length / 2);
});

test.each([
  ['a leader that stays in office without votes', 16, 'nothing is decided'],
  ['a read that only the leader answers', 35, 'a read is not'],
])('%s is caught', (_, seed, fault) => {
  expect(runLastingCuts(seed, createEarlierMachine).faults).toEqual([expect.stringContaining(fault)]);
  expect(runLastingCuts(seed, createMachine).faults).toEqual([]);
});
