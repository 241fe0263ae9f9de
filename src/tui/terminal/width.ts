/** Cuts, pads and wraps text by its display width, so that no row is wider than the screen. */
import stringWidth from 'string-width';
import { maxOf } from '../../collections/long-lists.js';
import { printable } from '../../views/words/printable.js';
import { graphemes } from './graphemes.js';
import type { Text } from '../../paxos/encoding/value-bytes.js';

/**
 * Text whose characters are each one column wide: Latin, Greek and Cyrillic letters, and the lines, blocks, arrows and
 * shapes that the dashboard draws.
 */
const singleWidthPattern = /^[\x20-\x7e¡-¬®-ɏΑ-ωЀ-џ–—‘-”•…‹›←-↓─-◗★☆⌫✓✕✗]*$/;
/**
 * Matches before a letter of India or Southeast Asia. A grapheme may hold several such letters. Terminals give each a
 * column, whereas string-width does not count one that follows a zero-width joiner.
 */
const beforeJoiningLetter = /(?=\p{L})(?=[\u0900-\u109f\u1780-\u17ff])/u;
/** Matches escape sequences for colours and styles. */
export const stylePattern = /\u001b\[[\d;]*m/g;
const styleHerePattern = new RegExp(stylePattern, 'y');
const escapeCode = 0x1b;
const singleWidthByCode = Array<boolean | undefined>(0x2800).fill(undefined);

/** The number of columns that a text takes on the screen. Styles take no columns. */
export function widthOf(text: string): number {
  // Every painted row is measured in every frame, so the common case copies nothing.
  let width = 0;
  for (let at = 0; at < text.length; at++) {
    const code = text.charCodeAt(at);
    if (code === escapeCode) at = styleEnd(text, at);
    else if (isSingleWidth(code)) width++;
    else at = -1;
    if (at === -1) return unevenWidthOf(text);
  }
  return width;
}

/** The position of the last character of the style that starts at `start`; -1 if no style starts there. */
function styleEnd(text: string, start: number): number {
  styleHerePattern.lastIndex = start;
  return styleHerePattern.test(text) ? styleHerePattern.lastIndex - 1 : -1;
}

const isSingleWidth = (code: number): boolean =>
  (singleWidthByCode[code] ??= singleWidthPattern.test(String.fromCharCode(code)));

function unevenWidthOf(text: string): number {
  const bare = text.replace(stylePattern, '');
  return bare.split(beforeJoiningLetter).reduce((sum, part) => sum + stringWidth(part), 0);
}

/** Whether every terminal gives this text the same width. */
export const hasPredictableWidth = (text: string): boolean => singleWidthPattern.test(text);

/** Cuts text to at most `width` columns, and makes it safe to print. An ellipsis marks a cut. */
export function truncate(text: Text, width: number): string {
  if (width <= 0) return '';
  const safe = printable(text);
  if (widthOf(safe) <= width) return safe;
  return `${prefixOf(safe, width - 1)}…`;
}

/**
 * Like `truncate`, but prefers to cut at the end of a clause. If no clause fits:
 * - With a `width` of at least `partialWidthMin`, prefers to cut at the end of a word.
 * - With a smaller `width`, returns an empty text.
 */
export function shorten(text: string, width: number, partialWidthMin = 24): string {
  const cut = truncate(text, width);
  if (cut === printable(text)) return cut;
  const head = printable(text).slice(0, cut.length + 1);
  const clauses = /^(.+)(?:[,;] | \()/.exec(head)?.[1];
  // A comma that comes very early is one of a list, as in "each of a1, a2 and a3".
  if (clauses !== undefined && clauses.length > cut.length / 4) return `${clauses}…`;
  if (width < partialWidthMin) return '';
  const space = head.lastIndexOf(' ', cut.length - 1);
  return space > cut.length / 2 ? `${head.slice(0, space)}…` : cut;
}

/** Cuts text, or pads it at its end, to exactly `width` columns. */
export function alignLeft(text: string, width: number): string {
  const shown = truncate(text, width);
  return shown + ' '.repeat(Math.max(0, width - widthOf(shown)));
}

/** Cuts text, or pads it at its beginning, to exactly `width` columns. */
export function alignRight(text: string, width: number): string {
  const shown = truncate(text, width);
  return ' '.repeat(Math.max(0, width - widthOf(shown))) + shown;
}

/** Pads styled text at its end. Never cuts the text. */
export const padStyled = (text: string, width: number): string => text + ' '.repeat(Math.max(0, width - widthOf(text)));

/**
 * Splits text into pieces of at most `width` columns, at spaces if possible. The text is made safe to print. There is
 * always at least one piece.
 *
 * @param wholeEnd The end of the text, if that must stay in one piece.
 */
export function wrapText(text: string, width: number, wholeEnd = ''): readonly string[] {
  const pieces: string[] = [];
  let rest = printable(text);
  while (widthOf(rest) > width && width > 0) {
    const divisible = rest.length > wholeEnd.length ? rest.slice(0, rest.length - wholeEnd.length) : rest;
    const head = prefixOf(divisible, width) || firstCharacterOf(rest);
    const space = head.lastIndexOf(' ');
    const end = space > head.length / 2 ? space + 1 : head.length;
    pieces.push(rest.slice(0, end).trimEnd());
    rest = rest.slice(end);
  }
  pieces.push(rest);
  return pieces;
}

const firstCharacterOf = (text: string): string => graphemes.segment(text).containing(0)?.segment ?? '';

/** The longest beginning of the text that fits. */
function prefixOf(text: string, width: number): string {
  if (singleWidthPattern.test(text)) return text.slice(0, width);
  let end = 0;
  let used = 0;
  for (const { segment, index } of graphemes.segment(text)) {
    used += widthOf(segment);
    if (used > width) break;
    end = index + segment.length;
  }
  return text.slice(0, end);
}

/** The longest end of the text that fits. */
export function suffixOf(text: string, width: number): string {
  if (singleWidthPattern.test(text)) return text.slice(Math.max(0, text.length - width));
  const segments = graphemes.segment(text);
  let start = text.length;
  for (let last = segments.containing(start - 1); last !== undefined; last = segments.containing(start - 1)) {
    if (widthOf(text.slice(last.index)) > width) break;
    start = last.index;
  }
  return text.slice(start);
}

const columnWidthMin = 36;
const columnSeparator = ' │ ';

export function sideBySide(blocks: readonly (readonly string[])[], columns: number): readonly string[] {
  const width = Math.floor((columns - columnSeparator.length * (blocks.length - 1)) / Math.max(1, blocks.length));
  if (blocks.length > 1 && width < columnWidthMin) return blocks.flatMap((block) => ['', ...wrapBlock(block, columns)]);
  const sides = blocks.map((block) => wrapBlock(block, width));
  const height = maxOf(
    sides.map(({ length }) => length),
    0,
  );
  return Array.from({ length: height }, (_, row) =>
    sides
      .map((side) => alignLeft(side[row] ?? '', width))
      .join(columnSeparator)
      .trimEnd(),
  );
}

/** Wraps lines with a hanging indent. If a line is indented by 2 spaces, its continuation rows are indented by 4. */
function wrapBlock(lines: readonly string[], width: number): readonly string[] {
  return lines.flatMap((line) => {
    const indent = line.length - line.trimStart().length;
    const hang = indent === 0 ? 0 : indent * 2;
    const pieces = wrapText(line.trimStart(), width - hang);
    return pieces.map((piece, index) => ' '.repeat(index === 0 ? indent : hang) + piece);
  });
}
