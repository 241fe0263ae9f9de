/**
 * Lossless JSON for the messages of hosted programs (external programs that run as nodes). `JSON.parse` rounds integers
 * above 2^53, which could make two different ids equal. So we parse large integers into specially marked strings, and
 * write those strings back as numbers.
 */

const longIntegerMark = '\\u0001';
/**
 * Matches escapes, quotation marks, and integers of 16 or more digits. The first two tell whether the digits are inside
 * a string. A pattern for a whole string would overflow the stack on a long one.
 */
const quoteOrLongInteger = /\\.|"|(?<![\d.eE+-])-?\d{16}\d*(?![\d.eE])/g;
const markedLongInteger = /"\\u0001(-?\d+)"/g;
/** Longer numbers are not used for arithmetic, since the time to convert one grows faster than its length. */
const parsedLongInteger = /^\u0001-?\d{1,10000}$/;

/** Parses JSON. Throws if the text is invalid. */
export function parseExactJson(text: string): unknown {
  if (!/\d{16}/.test(text)) return JSON.parse(text);
  let isInString = false;
  const parts: string[] = [];
  let from = 0;
  for (const { 0: found, index } of text.matchAll(quoteOrLongInteger)) {
    if (found === '"') isInString = !isInString;
    else if (!isInString && !found.startsWith('\\') && !Number.isSafeInteger(Number(found))) {
      parts.push(text.slice(from, index), `"${longIntegerMark}${found}"`);
      from = index + found.length;
    }
  }
  return JSON.parse(parts.join('') + text.slice(from));
}

type Punctuation = { readonly character: string; readonly at: number; readonly depth: number };

/**
 * Yields the commas and opening brackets outside the strings of a text, which need not be valid JSON. `depth` is the
 * number of lists and objects that are open after each.
 */
export function* punctuationOf(text: string): Generator<Punctuation> {
  let isInString = false;
  let depth = 0;
  for (let at = 0; at < text.length; at++) {
    const character = text.charAt(at);
    if (character === '"') isInString = !isInString;
    else if (isInString) at += character === '\\' ? 1 : 0;
    else if (character === ']' || character === '}') depth--;
    else if (character === '[' || character === '{') yield { character, at, depth: ++depth };
    else if (character === ',') yield { character, at, depth };
  }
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
