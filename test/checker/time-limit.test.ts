/** A missed time limit is named as the user set it. */
import { expect, test } from 'vitest';
import { unmetExpectation } from '../../src/checker/verdict/time-limit.js';

test.each([
  [1, '0.001 s'],
  [30, '0.03 s'],
  [1_250, '1.25 s'],
  [10_000, '10 s'],
])('a limit of %i ms is not rounded', (limitMs, text) => {
  expect(unmetExpectation('nobody knows', limitMs, limitMs).text).toBe(`after ${text}, nobody knows`);
});
