/** Ranges of numbers, compared with a plain set of the same numbers. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { addRange, containsRange, contiguousUpTo } from '../../../../src/protocols/slots/core/ranges.js';

const numberMax = 24;
const row = fc.tuple(fc.integer({ min: 1, max: numberMax }), fc.integer({ min: 0, max: 5 }));

test('a set of ranges contains the same numbers as a Set, and merges adjacent ranges', async () => {
  await fc.assert(
    fc.property(fc.array(row, { maxLength: 12 }), (rows) => {
      const ranges: number[] = [];
      const plain = new Set<number>();
      for (const [first, more] of rows) {
        addRange(ranges, first, first + more);
        for (let number = first; number <= first + more; number++) plain.add(number);
        for (let from = 1; from <= numberMax + 6; from++) {
          for (let to = from; to <= from + 3; to++) {
            const isWhole = Array.from({ length: to - from + 1 }, (_, index) => from + index).every((each) =>
              plain.has(each),
            );
            if (containsRange(ranges, from, to) !== isWhole) expect.fail(`${from}..${to} in ${ranges}: not ${isWhole}`);
          }
        }
        let mark = 0;
        while (plain.has(mark + 1)) mark++;
        expect(contiguousUpTo(ranges)).toBe(mark);
        for (let at = 1; at < ranges.length; at++) {
          const isEndOfRange = at % 2 === 1;
          const least = (ranges[at - 1] ?? 0) + (isEndOfRange ? 0 : 2); // Adjacent ranges are merged.
          expect(ranges[at]).toBeGreaterThanOrEqual(least);
        }
      }
    }),
    { numRuns: 60 },
  );
});
