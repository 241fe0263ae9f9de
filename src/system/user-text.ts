/**
 * Decodes text files that users supply: UTF-8 or UTF-16, with or without a byte-order mark, and with any line endings.
 * Legacy encodings cannot be told apart, so we guess the most common one, Windows-1252. The result lists the lines for
 * which we guessed.
 */

export type DecodedText = {
  /** The text without a byte-order mark. All lines end in \n. */
  readonly text: string;
  /** The lines that were not valid UTF-8. We guessed Windows-1252, so their non-ASCII characters may be wrong. */
  readonly windows1252Lines: readonly string[];
};

/** Decodes a text. Returns null if the bytes are not text. */
export function decodeUserText(bytes: Uint8Array): DecodedText | null {
  const wide = detectUtf16(bytes);
  const whole = wide === null ? decodeUtf8(bytes) : new TextDecoder(wide).decode(bytes);
  if (whole !== null) return toDecodedText(whole, []);
  const guessedLines: string[] = [];
  const lines = splitLines(bytes).map((line) => {
    const right = decodeUtf8(line);
    if (right !== null) return right;
    const guess = decodeWindows1252(line);
    guessedLines.push(guess);
    return guess;
  });
  return toDecodedText(lines.join('\n'), guessedLines);
}

function decodeUtf8(bytes: Uint8Array): string | null {
  try {
    return new TextDecoder('utf-8', { fatal: true }).decode(bytes);
  } catch {
    return null; // The bytes are not valid UTF-8.
  }
}

/** The characters of the bytes 0x80 to 0x9f. All others are as in Latin-1, which is all that Node.js 20 decodes. */
const beyondLatin1 = '€\x81‚ƒ„…†‡ˆ‰Š‹Œ\x8dŽ\x8f\x90‘’“”•–—˜™š›œ\x9džŸ';

const decodeWindows1252 = (bytes: Uint8Array): string =>
  Array.from(bytes, (byte) => beyondLatin1[byte - 0x80] ?? String.fromCharCode(byte)).join('');

function splitLines(bytes: Uint8Array): readonly Uint8Array[] {
  const lines: Uint8Array[] = [];
  let start = 0;
  for (let end = bytes.indexOf(0x0a); end >= 0; end = bytes.indexOf(0x0a, start)) {
    lines.push(bytes.subarray(start, end));
    start = end + 1;
  }
  return [...lines, bytes.subarray(start)];
}

export type Utf16Encoding = 'utf-16le' | 'utf-16be';

/** Recognises UTF-16 by its byte-order mark, or by its zeros: ASCII text in UTF-16 has a zero in every second byte. */
export function detectUtf16(bytes: Uint8Array): Utf16Encoding | null {
  const [first, second] = bytes;
  if (first === 0xff && second === 0xfe) return 'utf-16le';
  if (first === 0xfe && second === 0xff) return 'utf-16be';
  const zeros = [0, 0];
  const sample = bytes.subarray(0, 512);
  for (const [index, byte] of sample.entries()) if (byte === 0) zeros[index % 2] = (zeros[index % 2] ?? 0) + 1;
  const [even = 0, odd = 0] = zeros;
  if (bytes.length === 0 || bytes.length % 2 !== 0 || even + odd < sample.length / 4) return null;
  if (even === 0) return 'utf-16le';
  return odd === 0 ? 'utf-16be' : null;
}

const toDecodedText = (text: string, windows1252Lines: readonly string[]): DecodedText | null =>
  text.includes('\0') ? null : { text: text.replace(/\r\n?/g, '\n'), windows1252Lines };
