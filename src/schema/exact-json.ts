/**
 * Lossless JSON for the messages of hosted programs (external programs that run as nodes). `JSON.parse` rounds integers
 * above 2^53, which could make two different ids equal. So we parse large integers into specially marked strings, and
 * write those strings back as numbers.
 */

const longIntegerMark = '\\u0001';
/**
 * Matches JSON strings, and integers of 16 or more digits. Strings are matched only to skip them, so that digits inside
 * a string are never taken for an integer.
 */
const stringOrLongInteger = /"(?:[^"\\]|\\.)*"|(?<![\d.eE+-])-?\d{16,}(?![\d.eE])/g;
const markedLongInteger = /"\\u0001(-?\d+)"/g;
const parsedLongInteger = /^\u0001-?\d+$/;

/** Parses JSON. Throws if the text is invalid. */
export function parseExactJson(text: string): unknown {
  if (!/\d{16}/.test(text)) return JSON.parse(text);
  return JSON.parse(
    text.replaceAll(stringOrLongInteger, (found) =>
      found.startsWith('"') || Number.isSafeInteger(Number(found)) ? found : `"${longIntegerMark}${found}"`,
    ),
  );
}

/** Formats a value as JSON. Returns undefined if JSON cannot express it. */
export function stringifyExactJson(value: unknown): string | undefined {
  const text = JSON.stringify(value);
  return text?.includes(longIntegerMark) ? text.replaceAll(markedLongInteger, '$1') : text;
}

/** Returns the whole number that a value from `parseExactJson` stands for, or null if it is no whole number. */
export function exactIntegerOf(value: unknown): bigint | null {
  if (typeof value === 'number') return Number.isSafeInteger(value) ? BigInt(value) : null;
  return typeof value === 'string' && parsedLongInteger.test(value) ? BigInt(value.slice(1)) : null;
}

/** The reverse of `exactIntegerOf`: returns a value that `stringifyExactJson` writes as this number. */
export const exactJsonInteger = (integer: bigint): unknown => parseExactJson(String(integer));
