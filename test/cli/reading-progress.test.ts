import { expect, test } from 'vitest';
import { readingProgressText } from '../../src/cli/recordings/read-with-progress.js';

test('a recording on its way says how much is read, and how long the rest will take', () => {
  expect(readingProgressText(250_000_000, 1_000_000_000, 10_000)).toBe(
    '[###---------] 250 of 1,000 MB read, 30 s left',
  );
  expect(readingProgressText(0, 1_000_000_000, 5)).toBe('[------------] 0 of 1,000 MB read');
  expect(readingProgressText(0, 0, 5)).toBe('[------------] 0 of 0 MB read');
});
