/** Fits texts into the boxes and labels of the SVG. A ballot or an ordinary value is never shown in part. */
import type { Mark } from '../../views/diagram/event-marks.js';
import { limitTextLength } from '../../views/words/printable.js';

const boxCharactersMax = 22;
const markLinesMax = 6;

export const boxLinesOf = (marks: readonly Mark[]): readonly string[] => marks.flatMap(({ text }) => markLines(text));

/** A very long text loses its middle, since the ballot stands at its start or at its end. */
function markLines(text: string): readonly string[] {
  // A number before a colon stays with its word, as in "slot 3:".
  const words = text.split(/ (?!\d+:)/).map((word) => limitTextLength(word, boxCharactersMax));
  let lines = wrap(words, boxCharactersMax);
  if (lines.length > markLinesMax) return [...lines.slice(0, markLinesMax - 2), '…', ...lines.slice(-1)];
  // The narrowest box of this height has even lines, and leaves the most room for the arrows.
  for (let width = boxCharactersMax - 1; width > 0 && wrap(words, width).length === lines.length; width--) {
    const narrower = wrap(words, width);
    if (narrower.every(({ length }) => length <= width)) lines = narrower;
  }
  return lines;
}

/** Cuts a text that is too long after a word. */
export function firstWords(text: string, charactersMax: number): string {
  if (text.length <= charactersMax) return text;
  const [first = ''] = wrap(text.split(' '), charactersMax - 2);
  return limitTextLength(`${first} …`, charactersMax);
}

function wrap(words: readonly string[], width: number): readonly string[] {
  const lines: string[] = [];
  for (const word of words) {
    const longer = `${lines.at(-1)} ${word}`;
    if (lines.length > 0 && longer.length <= width) lines[lines.length - 1] = longer;
    else lines.push(word);
  }
  return lines;
}
