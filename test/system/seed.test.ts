/** The seed of a run for which the user names none. */
import { expect, test } from 'vitest';
import { drawSeed } from '../../src/system/seed.js';

test.each([0, 6, 4_294_967_295])('PAXOS_SEED=%i is the seed', (seed) => {
  expect(drawSeed({ PAXOS_SEED: String(seed) })).toBe(seed);
});

test.each([{}, { PAXOS_SEED: '' }])('with %j, runs differ', (environment) => {
  expect(new Set(Array.from({ length: 8 }, () => drawSeed(environment))).size).toBeGreaterThan(1);
});

test.each(['six', '-1', '1.5', '4294967296'])('PAXOS_SEED=%s is refused', (text) => {
  expect(() => drawSeed({ PAXOS_SEED: text })).toThrow(`from 0 to 4294967295, found "${text}"`);
});
