/** A line of text that is edited as in a shell. The cursor never stops inside a grapheme, such as a flag. */
import { graphemes } from '../terminal/graphemes.js';
import { suffixOf, truncate, widthOf } from '../terminal/width.js';
import type { Direction } from './list-window.js';

/** `cursor` counts code points, from 0 to the length of the text. */
export type EditedLine = { readonly text: string; readonly cursor: number };

/** How far a key reaches. A 'word' consists of letters and digits, and an 'argument' of anything but spaces. */
export type Reach = 'character' | 'word' | 'argument' | 'line';

export const lineOf = (before: string, after = ''): EditedLine => ({
  text: before + after,
  cursor: [...before].length,
});

export function splitAtCursor({ text, cursor }: EditedLine): readonly [before: string, after: string] {
  const before = [...text].slice(0, cursor).join('');
  return [before, text.slice(before.length)];
}

/** The text that a key passes over or deletes. */
export function textWithin(line: EditedLine, reach: Reach, direction: Direction): string {
  const side = splitAtCursor(line)[direction === -1 ? 0 : 1];
  const characters = Array.from(graphemes.segment(side), ({ segment }) => segment);
  const count = countWithin(direction === -1 ? characters.toReversed() : characters, reach);
  return (direction === -1 ? characters.slice(-count) : characters.slice(0, count)).join('');
}

function countWithin(characters: readonly string[], reach: Reach): number {
  if (reach === 'character') return 1;
  if (reach === 'line') return characters.length;
  const isPart = (character = ''): boolean => (reach === 'word' ? /[\p{L}\p{N}]/u : /\S/).test(character);
  const end = characters.findIndex((character, at) => !isPart(character) && isPart(characters[at - 1]));
  return end === -1 ? characters.length : end;
}

export const movedBy = (line: EditedLine, reach: Reach, direction: Direction): EditedLine => ({
  text: line.text,
  cursor: line.cursor + direction * [...textWithin(line, reach, direction)].length,
});

export function erasedBy(line: EditedLine, reach: Reach, direction: Direction): EditedLine {
  const [before, after] = splitAtCursor(line);
  const { length } = textWithin(line, reach, direction);
  return direction === -1 ? lineOf(before.slice(0, -length), after) : lineOf(before, after.slice(length));
}

/** As much of the line as fits into `width` columns, scrolled to the cursor. */
export function visiblePart(line: EditedLine, width: number): readonly [before: string, after: string] {
  const [before, after] = splitAtCursor(line);
  const shown = suffixOf(before, Math.max(0, width - widthOf(textWithin(line, 'character', 1) || ' ')));
  return [shown, truncate(after, width - widthOf(shown))];
}
