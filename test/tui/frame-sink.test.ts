/** The output stream given to Ink must have the properties that Ink reads. */
import { expect, test } from 'vitest';
import { createFrameSink } from '../../src/tui/dashboard.js';

test('the sink reports the current size of the screen', () => {
  const screen = { columns: 80, rows: 24 };
  const sink = createFrameSink(screen, () => {});
  Object.assign(screen, { columns: 90, rows: 25 });
  expect([sink.columns, sink.rows]).toEqual([90, 25]);
});
