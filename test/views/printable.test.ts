/** printable() escapes control characters, so that untrusted text cannot control the terminal. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { printable } from '../../src/views/words/printable.js';

test('plain text in any script stays as it is', () => {
  for (const text of ['', '55', 'prepare 1.0', 'Ελλάδα 日本 é 🗳️', '^[[31m']) expect(printable(text)).toBe(text);
});

test.each([
  ['a colour', '\u001b[31mred\u001b[0m', '\\x1b[31mred\\x1b[0m'],
  ['a cleared screen', 'a\u001b[2J\u001b[Hb', 'a\\x1b[2J\\x1b[Hb'],
  ['a window title, ended by a bell', '\u001b]0;title\u0007x', '\\x1b]0;title\\x07x'],
  ['a sequence of 8-bit controls', 'a\u009b2Jb', 'a\\x9b2Jb'],
  ['a lone escape', 'a\u001b', 'a\\x1b'],
  ['line breaks and tabs', 'one\r\ntwo\tthree\u2028four', 'one\\r\\ntwo\\tthree\\u2028four'],
  ['text that runs backwards', 'a\u202eb\u2066c', 'a\\u202eb\\u2066c'],
  ['characters without width', 'a\u200bb\ufeffc', 'a\\u200bb\\ufeffc'],
])('%s is escaped', (_, text, expected) => {
  expect(printable(text)).toBe(expected);
});

test('the output never contains a control character, for any input', async () => {
  const wild = fc.array(
    fc.oneof(fc.constantFrom('\u001b', '[', ']', '\u009b', '\u0007', '\u001b\\', '31m', 'P', '\n'), fc.string()),
  );
  await fc.assert(
    fc.property(wild, (parts) => {
      const text = printable(parts.join(''));
      expect(text).not.toMatch(/[\u0000-\u001f\u007f-\u009f]/);
      expect(printable(text)).toBe(text);
    }),
  );
});
