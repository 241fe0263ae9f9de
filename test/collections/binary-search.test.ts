/** The binary search agrees with a linear one. */
import { expect, test } from 'vitest';
import { firstPlace } from '../../src/collections/binary-search.js';

test.each([[[]], [[1]], [[1, 1]], [[0, 1, 1, 3, 4]], [[0, 0, 2, 2, 2, 4]]])('in %j', (sorted: number[]) => {
  for (let limit = -1; limit <= 5; limit++)
    expect(firstPlace(sorted, (item) => item > limit)).toBe(sorted.filter((item) => item <= limit).length);
});
