/** Text files in the encodings that users' machines write. */
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { decodeText, decodeUserText, undecodableLineIn } from '../../src/system/user-text.js';

const text = 'value: Zoë\nnext: 日本 ½ ý \uFFFD \uFFFC\n';
const wide = (content: string): Buffer => Buffer.from(content, 'utf16le');

describe('a text is decoded correctly', () => {
  test.each([
    ['as UTF-8', Buffer.from(text)],
    ['with a byte-order mark', Buffer.from(`\uFEFF${text}`)],
    ['with line ends of Windows', Buffer.from(text.replaceAll('\n', '\r\n'))],
    ['with line ends of classic Mac OS', Buffer.from(text.replaceAll('\n', '\r'))],
    ['as UTF-16', wide(`\uFEFF${text}`)],
    ['as UTF-16, the higher byte first', wide(`\uFEFF${text}`).swap16()],
  ])('%s', (_, bytes) => {
    expect(decodeUserText(bytes)).toBe(text);
  });
});

test.each([
  ['UTF-8', Buffer.concat([Buffer.from('a: \uFFFD\n'), Buffer.from('# für\nb: Zoë\n', 'latin1')])],
  ['UTF-16', wide('\uFEFFa: \uFFFD\n# \uD83D\nb: \uDE00\n')],
])('in %s, an undecodable line is told from one with a valid U+FFFD', (_, bytes) => {
  expect(undecodableLineIn(decodeText(bytes))).toBe(2);
  expect(undecodableLineIn(decodeText(bytes), /^#/)).toBe(3);
  expect(undecodableLineIn(decodeText(bytes), /^[#b]/)).toBeNull();
});

test('a text is well-formed exactly if a strict decoder accepts its bytes', async () => {
  const pieces = [[0xef, 0xbf, 0xbd], [0xef, 0xbf], [0xbd], [0xfd], [0xff], [0xc2], [0xd8], [0xdc], [0x61]];
  const marks = { 'utf-8': [0xef, 0xbb, 0xbf], 'utf-16le': [0xff, 0xfe], 'utf-16be': [0xfe, 0xff] };
  const body = fc.array(fc.constantFrom(...pieces), { maxLength: 6 });
  const property = fc.property(fc.constantFrom(...Object.entries(marks)), body, ([encoding, mark], parts) => {
    const bytes = Uint8Array.from([...mark, ...parts.flat()]);
    const decoded = decodeText(bytes);
    const decodeStrictly = () => new TextDecoder(encoding, { fatal: true }).decode(bytes);
    if (decoded.isWellFormed()) expect(decodeStrictly()).toBe(decoded);
    else expect(decodeStrictly).toThrow();
  });
  await fc.assert(property, { numRuns: 1000 });
});

test.each([
  ['a NUL byte among letters', Buffer.from('a\0b')],
  ['a file of NUL bytes', Buffer.alloc(64)],
  ['UTF-16 without a byte-order mark', wide(text)],
  ['a picture', Buffer.from([0x89, 0x50, 0x4e, 0x47, 0x0d, 0x0a, 0x1a, 0x0a, 0, 0, 0, 0x0d, 0x49, 0x48])],
])('%s is refused as binary data', (_, bytes) => {
  expect(decodeUserText(bytes)).toBeNull();
});
