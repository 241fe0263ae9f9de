/** Text files in the encodings that users' machines write. */
import { describe, expect, test } from 'vitest';
import { decodeUserText } from '../../src/system/user-text.js';

const text = 'value: Zoë\nnext: 日本\n';
const wide = (bigEndian: boolean, mark: string): Buffer => {
  const bytes = Buffer.from(mark + text, 'utf16le');
  return bigEndian ? bytes.swap16() : bytes;
};

describe('a text is decoded correctly', () => {
  test.each([
    ['as UTF-8', Buffer.from(text)],
    ['with a byte-order mark', Buffer.from(`\uFEFF${text}`)],
    ['with line ends of Windows', Buffer.from(text.replaceAll('\n', '\r\n'))],
    ['with line ends of classic Mac OS', Buffer.from(text.replaceAll('\n', '\r'))],
    ['as UTF-16', wide(false, '\uFEFF')],
    ['as UTF-16, the higher byte first', wide(true, '\uFEFF')],
    ['as UTF-16 without a mark', wide(false, '')],
    ['as UTF-16 without a mark, the higher byte first', wide(true, '')],
  ])('%s', (_, bytes) => {
    expect(decodeUserText(bytes)).toEqual({ text, windows1252Lines: [] });
  });
});

test('Windows-1252 has signs where Latin-1 has control characters', () => {
  expect(decodeUserText(Uint8Array.of(0x80, 0x93, 0x96, 0x9f, 0xe9))?.text).toBe('€“–Ÿé');
});

test('only a line that is not valid UTF-8 is decoded as Windows-1252, and is reported', () => {
  const bytes = Buffer.concat([Buffer.from('a: Zo\u00eb\n', 'latin1'), Buffer.from('b: Zoë\n')]);
  expect(decodeUserText(bytes)).toEqual({ text: 'a: Zoë\nb: Zoë\n', windows1252Lines: ['a: Zoë'] });
});

test.each([
  ['a NUL byte among letters', Buffer.from('a\0b')],
  ['a file of NUL bytes', Buffer.alloc(64)],
  ['a picture', Buffer.from([0x89, 0x50, 0x4e, 0x47, 0x0d, 0x0a, 0x1a, 0x0a, 0, 0, 0, 0x0d, 0x49, 0x48])],
])('%s is refused as binary data', (_, bytes) => {
  expect(decodeUserText(bytes)).toBeNull();
});
