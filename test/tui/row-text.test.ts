/** The width of text in cells, and rows for ASCII-only terminals. */
import { renderToString } from 'ink';
import { createElement } from 'react';
import stringWidth from 'string-width';
import { expect, test } from 'vitest';
import { Line } from '../../src/tui/parts/rows.js';
import { asciiRow } from '../../src/tui/terminal/screen.js';
import { printable } from '../../src/views/words/printable.js';
import { alignLeft, hasPredictableWidth, suffixOf, truncate, widthOf } from '../../src/tui/terminal/width.js';

test.each([
  ['น้ำ', 2],
  ['किताब', 5],
  ['क्षि', 3],
  ['می\u200cخواهم', 7],
  ['👩\u200d👩\u200d👧', 2],
  ['❤️\u200d🔥', 2],
])('%s is shown as typed, in %d cells', (text, width) => {
  expect([printable(text), widthOf(text), truncate(text, width)]).toEqual([text, width, text]);
});

test('Ink cuts no text that fits by our measure', () => {
  const text = 'a\u2b50\ufe0e\u2b50\ufe0eEND';
  expect(renderToString(createElement(Line, { text }), { columns: widthOf(text) })).toBe(text);
});

test('a joiner that only hides is escaped', () => {
  expect(printable('\u200da\u200cb 1\u200d')).toBe('\\u200da\\u200cb 1\\u200d');
});

test('every character that is taken for one cell wide is so', () => {
  const characters = Array.from({ length: 0x3000 }, (_, code) => String.fromCharCode(code));
  expect(characters.filter((each) => hasPredictableWidth(each) && stringWidth(each) !== 1)).toEqual([]);
});

test('the end of a text is measured in cells', () => {
  expect([suffixOf('東京 最新]', 6), suffixOf('東京', 3), suffixOf('abc', 2), suffixOf('abc', 9)]).toEqual([
    ' 最新]',
    '京',
    'bc',
    'abc',
  ]);
});

test('a row keeps its width when it is converted to ASCII', () => {
  const row = '─ a → b … 日本 ⚠️ é ▁█';
  expect(asciiRow(row)).toBe('- a > b ~ ???? ?? ? _#');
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
