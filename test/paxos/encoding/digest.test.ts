/** The digest and the cached properties of a text, compared with simple reference implementations. */
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import {
  utf8Length,
  digestOfText,
  isAsciiWithoutQuotes,
  isDigestOf,
  cacheTextDigest,
} from '../../../src/paxos/encoding/digest.js';

/** Reference implementation of FNV-1a, character by character. */
function plainDigest(text: string): number {
  let hash = 0x811c9dc5;
  for (let index = 0; index < text.length; index++) hash = Math.imul(hash ^ text.charCodeAt(index), 0x01000193);
  return hash >>> 0;
}

/** Long and short texts, because only the properties of long texts are cached. */
const text = fc
  .tuple(
    fc.constantFrom('', 'x'.repeat(250), 'x'.repeat(2_000)),
    fc.string({ unit: 'binary', maxLength: 20 }),
    fc.nat(),
  )
  .map(([long, some, cut]) => long.slice(0, cut % 2_000) + some + long);

describe.each([
  ['not cached in advance', () => {}],
  [
    'cached from its bytes',
    (each: string) => {
      const bytes = new TextEncoder().encode(`?${each}?`);
      cacheTextDigest(each, bytes, 1, bytes.length - 1);
    },
  ],
] as const)('a text that is %s', (_name, note) => {
  test('has the right digest, ASCII check and UTF-8 length', async () => {
    await fc.assert(
      fc.property(text, (each) => {
        note(each);
        expect(digestOfText(each)).toBe(plainDigest(each));
        expect(isAsciiWithoutQuotes(each)).toBe(/^[ !#-~]*$/.test(each));
        expect(utf8Length(each)).toBe(Buffer.byteLength(each));
      }),
    );
  });

  // The encoder's buffer holds 65,535 bytes. It can cut such a text to exactly as many bytes as it has characters.
  test.each([65_532, 65_533, 65_534, 65_535, 65_536])(
    'is hashed whole if it has %i characters, not all ASCII',
    (length) => {
      for (const start of ['é', '€'.repeat(21_844), `x${'€'.repeat(21_844)}`, `${'é'.repeat(32_766)}😀`]) {
        const long = start.padEnd(length, '€');
        note(long);
        expect(digestOfText(long)).toBe(plainDigest(long));
        expect(utf8Length(long)).toBe(Buffer.byteLength(long));
      }
    },
  );

  test.each(['\x00', '\t', '\n', '\x1f', ' ', '!', '"', '#', '@', '`', '~', '\x7f', '\x80', 'é', '€'])(
    'passes or fails isAsciiWithoutQuotes() depending only on the character %j',
    (character) => {
      const long = `${'x'.repeat(500)}${character}${'y'.repeat(500)}`;
      note(long);
      expect(isAsciiWithoutQuotes(long)).toBe(/^[ !#-~]$/.test(character));
      expect(isAsciiWithoutQuotes(character)).toBe(isAsciiWithoutQuotes(long));
    },
  );
});

test('the cut-off digest of an earlier version is accepted only for the texts that got one', () => {
  const cutDigest = (long: string) => plainDigest(Buffer.from(long).toString('latin1', 0, 65_535));
  const [affected, longer] = ['é'.padEnd(65_535, 'x'), 'é'.padEnd(65_536, 'x')];
  expect(isDigestOf(plainDigest(affected), affected)).toBe(true);
  expect(isDigestOf(cutDigest(affected), affected)).toBe(true);
  expect(isDigestOf(cutDigest(affected), affected.replace('x', 'y'))).toBe(false);
  expect(isDigestOf(cutDigest(longer), longer)).toBe(false);
});
