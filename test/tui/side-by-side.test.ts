/** Two blocks of text are placed side by side, or stacked if there is no room. */
import { expect, test } from 'vitest';
import { sideBySide, widthOf } from '../../src/tui/terminal/width.js';

const left = ['Head', '  a sentence that is longer than its column is wide and goes on'];
const right = ['你好，世界'];

test('each block stays in its column, even with wide characters', () => {
  const lines = sideBySide([left, right], 80);
  expect(lines[0]).toBe(`Head${' '.repeat(34)} │ 你好，世界`);
  expect(lines.slice(1).every((line) => line.startsWith('  ') && widthOf(line) <= 80)).toBe(true);
  expect(lines.length).toBe(3);
});

test('blocks are stacked if there is no room', () => {
  expect(sideBySide([['one'], ['two']], 60)).toEqual(['', 'one', '', 'two']);
});

test('one block has the whole width', () => {
  expect(sideBySide([left], 80)).toEqual(left);
});
