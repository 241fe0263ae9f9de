/**
 * Exact JSON for hosted programs. JavaScript rounds integers beyond 2^53, so two different ids could become equal. Such
 * an integer is kept as a string with a marker, and later written as a number again.
 */

const longIntegerMark = '\\u0001';
/**
 * Matches strings and long integers. Strings come first in the pattern, so that digits inside strings stay unchanged.
 */
const stringOrLongInteger = /"(?:[^"\\]|\\.)*"|(?<![\d.eE+-])-?\d{16,}(?![\d.eE])/g;
const markedLongInteger = /"\\u0001(-?\d+)"/g;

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
