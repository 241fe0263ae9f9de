/**
 * Splits an operation into words. A word must be in double quotes if it contains a space or a quote, or begins with a
 * parenthesis. Within quotes, a quote or backslash is escaped with a backslash. `(none)` stands for a missing value.
 */
import { results } from '../../../../paxos/recorded/results.js';

/** A word of an operation. Null stands for `(none)`. */
export type Word = string | null;

const missingValueText = '(none)';
const parseProblem = results.textOf({ kind: 'malformed-operation' });

/**
 * Maximum length of a value, in UTF-16 units. `quoteWord` can double the length of a value. The quoted value must still
 * fit in one reply to the client.
 */
export const valueLengthMax = 7_900;

/** Control characters are forbidden, because they would break lines on the screen and in log files. */
const controlCharacter = /\p{Cc}/u;

/** Returns the words, or a sentence that says why the operation is malformed. */
export function parseWords(operation: string): Word[] | string {
  if (controlCharacter.test(operation)) return parseProblem;
  const words: Word[] = [];
  let at = 0;
  while (true) {
    while (operation.charCodeAt(at) === 32) at++;
    if (at >= operation.length) return words;
    if (operation.charCodeAt(at) === 34) {
      const end = closingQuoteIndex(operation, at);
      if (end === null) return parseProblem;
      words.push(operation.slice(at + 1, end).replace(/\\(["\\])/g, '$1'));
      at = end + 1;
    } else {
      const space = operation.indexOf(' ', at);
      const end = space < 0 ? operation.length : space;
      const word = operation.slice(at, end);
      if (word.includes('"') || (word.startsWith('(') && word !== missingValueText)) return parseProblem;
      words.push(word === missingValueText ? null : word);
      at = end;
    }
  }
}

/**
 * Returns the index of the closing quote. Returns null if there is none, or if something other than a space follows it.
 */
function closingQuoteIndex(text: string, start: number): number | null {
  for (let at = start + 1; at < text.length; at++) {
    const code = text.charCodeAt(at);
    if (code === 92) at++;
    else if (code === 34) return at + 1 === text.length || text.charCodeAt(at + 1) === 32 ? at : null;
  }
  return null;
}

/** Formats a word as a user would type it. */
export function quoteWord(word: Word): string {
  if (word === null) return missingValueText;
  return /^[^\s"(][^\s"]*$/.test(word) ? word : `"${word.replace(/["\\]/g, '\\$&')}"`;
}

export const valueTooLong = results.textOf({ kind: 'value-too-long', lengthMax: valueLengthMax });

/** The result of a `cas` that finds `present` in place of the expected value. */
export const otherValue = (present: Word): string => results.textOf({ kind: 'other-value', value: quoteWord(present) });

/**
 * Copies a string, to save memory. In V8, a short substring keeps its whole parent string alive, such as a large batch
 * of commands. The copy does not.
 *
 * The call to `charCodeAt` below is needed: it forces V8 to really copy the characters.
 */
export function detachedCopy(text: string): string {
  if (text.length < 13) return text; // In V8, a substring this short is already a copy.
  const copy = text.slice(0, 1) + text.slice(1);
  return copy.charCodeAt(0) === text.charCodeAt(0) ? copy : text;
}
