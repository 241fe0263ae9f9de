/** The explorer's hash map from pairs of integers to numbers, compared with a `Map`. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { createPairMap } from '../../../src/sim/explore/intern.js';

test('get() returns the number that was added for a pair, and -1 for any other pair', async () => {
  const anyPair = fc.tuple(fc.integer({ min: 0, max: 60 }), fc.integer({ min: 0, max: 2 ** 20 }));
  await fc.assert(
    fc.property(fc.array(anyPair, { minLength: 1_000, maxLength: 2_000 }), (pairs) => {
      const map = createPairMap();
      const known = new Map<string, number>();
      const lookUp = ([a, b]: readonly [number, number]) => [map.get(a, b), known.get(`${a} ${b}`) ?? -1] as const;
      const found = pairs.map((pair) => {
        const both = lookUp(pair);
        if (both[1] >= 0) return both;
        map.add(...pair, known.size);
        known.set(pair.join(' '), known.size);
        return both;
      });
      expect([...found, ...pairs.map(lookUp)].filter(([number, expected]) => number !== expected)).toEqual([]);
    }),
    { numRuns: 20 },
  );
});
