/** The explorer's hash map with vectors of integers as keys, compared with a `Map`. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { createVectorMap } from '../../../src/sim/explore/intern.js';

test('get() returns the value that was added for a vector, and undefined for any other vector', async () => {
  const anyVector = fc.array(fc.integer({ min: -1, max: 12 }), { minLength: 3, maxLength: 3 });
  await fc.assert(
    fc.property(fc.array(anyVector, { minLength: 1_000, maxLength: 2_000 }), (vectors) => {
      const map = createVectorMap<string>(3);
      const known = new Map<string, string>();
      const lookUp = (vector: readonly number[]) => [map.get(Int32Array.from(vector)), known.get(vector.join())];
      const found = vectors.map((vector) => {
        const both = lookUp(vector);
        if (both[1] !== undefined) return both;
        known.set(vector.join(), vector.join());
        map.add(Int32Array.from(vector), vector.join());
        return both;
      });
      expect([...found, ...vectors.map(lookUp)].filter(([name, expected]) => name !== expected)).toEqual([]);
    }),
    { numRuns: 20 },
  );
});
