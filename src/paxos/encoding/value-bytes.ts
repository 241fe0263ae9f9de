/**
 * The values of an atomic broadcast are arbitrary bytes. They are stored as strings with one character (U+0000 to
 * U+00FF) for each byte. Users type and read the bytes as UTF-8.
 */

/** A plain string, such as a literal, passes as either of these two types. But neither passes as the other. */
export type Bytes = string & { readonly encoding?: 'bytes' };
export type Text = string & { readonly encoding?: 'text' };

/** An operation or a printed line as a cluster stores it. Only the cluster's `TextOf` knows which of the two it is. */
export type Stored = string & { readonly encoding?: 'bytes' | 'text' };
export type TextOf = (stored: Stored) => Text;

export const storedAsText: TextOf = (stored) => stored as Text;
export const storedAsBytes: TextOf = (stored) => textOfBytes(stored as Bytes);

/** Encodes the user's text as UTF-8 bytes. */
export function bytesOfText(text: Text): Bytes {
  let bytes = '';
  for (const character of text) {
    const point = character.codePointAt(0) ?? 0;
    if (point < 0x80) bytes += character;
    else if (point < 0x800) bytes += String.fromCharCode(0xc0 | (point >> 6), continuationByte(point, 0));
    else if (point < 0x10000)
      bytes += String.fromCharCode(0xe0 | (point >> 12), continuationByte(point, 6), continuationByte(point, 0));
    else
      bytes += String.fromCharCode(
        0xf0 | (point >> 18),
        continuationByte(point, 12),
        continuationByte(point, 6),
        continuationByte(point, 0),
      );
  }
  return bytes;
}

const continuationByte = (point: number, shift: number): number => 0x80 | ((point >> shift) & 0x3f);

/** Decodes bytes as UTF-8. A byte that is not valid UTF-8 becomes the character with the same code. */
export function textOfBytes(bytes: Bytes): Text {
  if (!/[\x80-\xff]/.test(bytes)) return bytes as string;
  let text = '';
  for (let at = 0; at < bytes.length;) {
    const read = characterAt(bytes, at);
    text += read === null ? bytes.charAt(at) : String.fromCodePoint(read.point);
    at += read?.length ?? 1;
  }
  return text;
}

/**
 * The four lengths of a UTF-8 character. `from` and `to` bound the first byte. `follows` is the number of continuation
 * bytes. `least` is the lowest code point that may use this length.
 */
const leadingBytes = [
  { from: 0x00, to: 0x7f, follows: 0, least: 0 },
  { from: 0xc2, to: 0xdf, follows: 1, least: 0x80 },
  { from: 0xe0, to: 0xef, follows: 2, least: 0x800 },
  { from: 0xf0, to: 0xf4, follows: 3, least: 0x10000 },
] as const;

function characterAt(bytes: string, at: number): { readonly point: number; readonly length: number } | null {
  const first = bytes.charCodeAt(at);
  const lead = leadingBytes.find(({ from, to }) => first >= from && first <= to);
  if (lead === undefined) return null;
  let point = lead.follows === 0 ? first : first & (0x3f >> lead.follows);
  for (let index = 1; index <= lead.follows; index++) {
    const next = bytes.charCodeAt(at + index);
    if (!(next >= 0x80 && next <= 0xbf)) return null;
    point = (point << 6) | (next & 0x3f);
  }
  const isWhole = point >= lead.least && point <= 0x10ffff && !(point >= 0xd800 && point <= 0xdfff);
  return isWhole ? { point, length: lead.follows + 1 } : null;
}
