/** The progress line that is shown while a recording is read. */
import { expect, test } from 'vitest';
import { readingProgressText } from '../../src/cli/output/read-with-progress.js';

test('the progress line shows how much of a recording is read, and the remaining time', () => {
  expect(readingProgressText(250_000_000, 1_000_000_000, 10_000)).toBe(
    '[###---------] 250 of 1,000 MB read, 30 s left',
  );
  expect(readingProgressText(0, 1_000_000_000, 5)).toBe('[------------] 0 of 1,000 MB read');
  expect(readingProgressText(0, 0, 5)).toBe('[------------] 0 of 0 MB read');
});
