/**
 * Parses and formats base-36 numbers and length-prefixed fields. Batches, replies and saved states are built from
 * these. Speed matters here, since a replica under load handles millions of these numbers a second.
 */
import { update } from '../../collections/update.js';
import { snapshotError } from '../recorded/ignored-reasons.js';

/** Parses up to eight base-36 digits without a sign. Returns NaN for anything else. */
function parseBase36(text: string, from: number, to: number): number {
  if (to <= from || to - from > 8) return Number.NaN;
  let number = 0;
  for (let at = from; at < to; at++) {
    const code = text.charCodeAt(at);
    const digit = code >= 48 && code <= 57 ? code - 48 : code >= 97 && code <= 122 ? code - 87 : Number.NaN;
    number = number * 36 + digit;
  }
  return number;
}

/** We cache the text of every number that has one or two digits in base 36. */
const cachedNumberCount = 36 ** 2;
const paddedTexts: (string | undefined)[] = Array(cachedNumberCount);
const unpaddedTexts: (string | undefined)[] = Array(cachedNumberCount);
const cachedLeadingDigits = { number: 1, text: '1' };

/** Same as `toString(36)` for non-negative integers, but faster for consecutive numbers. */
export function formatBase36(number: number): string {
  if (number < cachedNumberCount) {
    unpaddedTexts[number] ??= number.toString(36);
    return unpaddedTexts[number];
  }
  const before = Math.floor(number / cachedNumberCount);
  const rest = number - before * cachedNumberCount;
  if (before !== cachedLeadingDigits.number) update(cachedLeadingDigits, { number: before, text: before.toString(36) });
  paddedTexts[rest] ??= rest.toString(36).padStart(2, '0');
  return cachedLeadingDigits.text + paddedTexts[rest];
}

/**
 * `parseBase36Until` stores a second result in this object: `end` is the index of the character after the parsed
 * number.
 */
export const lastParsedNumber = { end: 0 };

/**
 * Parses a base-36 number of up to eight digits that starts at index `from` and ends at a delimiter. `character` is the
 * delimiter's character code. Returns NaN if the text has any other form.
 */
export function parseBase36Until(character: number, text: string, from: number): number {
  const end = Math.min(text.length, from + 9);
  let number = 0;
  for (let at = from; at < end; at++) {
    const code = text.charCodeAt(at);
    if (code >= 48 && code <= 57) number = number * 36 + code - 48;
    else if (code >= 97 && code <= 122) number = number * 36 + code - 87;
    else {
      lastParsedNumber.end = at;
      return code === character && at > from ? number : Number.NaN;
    }
  }
  return Number.NaN;
}

// Text format of saved states: a sequence of fields, each written as `length:content` with the length in base 36. A
// field may contain any text, including other fields.

export const formatField = (field: string): string => `${formatBase36(field.length)}:${field}`;

/** Parses a sequence of fields. Throws an Error for a malformed text. */
export function parseFields(text: string): string[] {
  const fields: string[] = [];
  let at = 0;
  while (at < text.length) {
    const colon = text.indexOf(':', at);
    const end = colon + 1 + parseBase36(text, at, colon);
    if (!(end <= text.length)) throw snapshotError({ kind: 'no-field', at, length: text.length });
    fields.push(text.slice(colon + 1, end));
    at = end;
  }
  return fields;
}

/** Yields the fields in pairs. Throws an Error for an odd number of fields. */
export function* parsePairs(text: string): Generator<readonly [string, string]> {
  const fields = parseFields(text);
  for (let at = 0; at < fields.length; at += 2) {
    const [first, second] = [fields[at], fields[at + 1]];
    if (first === undefined || second === undefined) throw snapshotError({ kind: 'half-pair', at });
    yield [first, second];
  }
}

/** Parses an integer in canonical decimal form: "7" is valid, but "007" throws an Error. */
export function parseInteger(text: string): number {
  const number = Number(text);
  if (!Number.isSafeInteger(number) || String(number) !== text) {
    throw snapshotError({ kind: 'no-number', found: text.slice(0, 40) });
  }
  return number;
}
