/** Compares `PrefixMaxima`, with a tiny memory, with a list that forgets nothing. */
import { expect } from 'vitest';
import { seededRandom } from '../../../../src/faults/random.js';
import { PrefixMaxima } from '../../../../src/protocols/log/check/prefix-maxima.js';
import { repeatTest } from '../../../repeats.js';
import { testSeeds } from '../../../seeds.js';

repeatTest(testSeeds(5))('awaited keys get the exact maximum, and others its bounds (seed %i)', (seed) => {
  const random = seededRandom(seed);
  const below = (limit: number): number => random.between(0, limit - 1);
  const awaited: number[] = [];
  const maxima = new PrefixMaxima<null>(4, () => awaited);
  const all: { key: number; value: number }[] = [];
  const truthBelow = (key: number): number =>
    Math.max(...all.filter((each) => each.key < key).map(({ value }) => value));
  const lowest = (key: number): number => maxima.highestBelow(key)?.value ?? Number.NEGATIVE_INFINITY;
  const highest = (key: number): number => Math.max(lowest(key), maxima.forgottenBelow(key));
  for (let now = 1; now < 300; now++) {
    if (below(20) === 0 && awaited.push(now) > 4) awaited.splice(below(4), 1);
    const key = now - below(below(10) === 0 ? now : 3);
    const value = key + below(5);
    all.push({ key, value });
    maxima.add(key, value, null);
    expect([awaited.map(lowest), awaited.map(highest)]).toEqual([awaited.map(truthBelow), awaited.map(truthBelow)]);
    const other = below(now);
    expect(lowest(other)).toBeLessThanOrEqual(truthBelow(other));
    expect(highest(other)).toBeGreaterThanOrEqual(truthBelow(other));
  }
  expect(new Set(all.map(({ key }) => lowest(key))).size).toBeLessThan(25);
});
