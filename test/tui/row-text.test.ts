/** Rows for terminals that disagree with us on character widths, and for ASCII-only terminals. */
import xterm from '@xterm/headless';
import { expect, test } from 'vitest';
import { asciiRow, withCursorPositions, diffRows } from '../../src/tui/terminal/screen.js';
import { printable } from '../../src/views/words/printable.js';
import { alignLeft, truncate, widthOf } from '../../src/tui/terminal/width.js';

test.each(['plain', '\u001b[1mbold\u001b[22m ─│→…'])(
  "a row with only the dashboard's own characters is unchanged: %s",
  (row) => {
    expect(withCursorPositions(row)).toBe(row);
  },
);

test('text after a wide character gets an explicit cursor column, with or without styles', () => {
  expect(withCursorPositions('a ⚠️ b')).toBe('a ⚠️\u001b[5G b');
  expect(withCursorPositions('\u001b[2m日本\u001b[22m│x 你 y')).toBe(
    '\u001b[2m日本\u001b[22m\u001b[5G│x 你\u001b[10G y',
  );
});

test('the rest of a row stays aligned on a terminal that draws an emoji narrow', async () => {
  const emulator = new xterm.Terminal({ cols: 20, rows: 1, allowProposedApi: true }); // It counts ⚠️ as one column.
  const row = '⚠️ ok       │ here';
  await new Promise<void>((resolve) => emulator.write(diffRows(['x'.repeat(20)], [row], 20), resolve));
  const shown = emulator.buffer.active.getLine(0);
  expect(shown?.getCell(widthOf('⚠️ ok       '))?.getChars()).toBe('│');
  expect(shown?.translateToString(true)).toMatch(/│ here$/);
});

test('a row keeps its width when it is converted to ASCII', () => {
  const row = '─ a → b … 日本 ⚠️ é ▁█';
  expect(asciiRow(row)).toBe('- a > b ~ ???? ?? ? .@');
  expect(asciiRow(row)).toHaveLength(widthOf(row));
});

test('truncated text never exceeds its width, wherever its wide characters are', () => {
  for (const text of ['1.p0 = 漢字漢字漢字', '漢字', '👩‍👩‍👧 and 👍🏽', 'e\u0301e\u0301e\u0301', 'plain enough']) {
    for (let width = 0; width <= widthOf(text) + 1; width++) {
      expect({ text, width, isWithin: widthOf(truncate(text, width)) <= width }).toEqual({
        text,
        width,
        isWithin: true,
      });
      expect(widthOf(alignLeft(text, width))).toBe(width);
    }
    expect(truncate(text, 200)).toBe(printable(text));
  }
  expect(truncate('1.p0 = 漢字漢字', 11)).toBe('1.p0 = 漢…');
});
