/** Lays painted rows over others, which stay visible to the left and to the right. */
import { graphemes } from '../terminal/graphemes.js';
import { hasPredictableWidth, stylePattern, widthOf } from '../terminal/width.js';

/** Rows of exactly `width` columns, and the place of their upper left corner on the screen. */
export type OverlaidRows = {
  readonly rows: readonly string[];
  readonly top: number;
  readonly left: number;
  readonly width: number;
};

const resetStyle = '\u001b[0m';
const stylesAndTexts = new RegExp(`${stylePattern.source}|[^\\u001b]+`, 'g');

export const withOverlay = (screen: readonly string[], { rows, top, left, width }: OverlaidRows): readonly string[] =>
  screen.map((below, index) => {
    const row = rows[index - top];
    if (row === undefined) return below;
    const before = cellsOf(below, 0, left);
    const after = cellsOf(below, left + width, widthOf(below));
    return `${before}${before.includes('\u001b') ? resetStyle : ''}${row}${after}`;
  });

/** The columns from `start` to just before `end`, in their styles. Half of a wide character becomes a space. */
function cellsOf(row: string, start: number, end: number): string {
  let cells = '';
  let column = 0;
  for (const [part] of row.matchAll(stylesAndTexts)) {
    if (part.startsWith('\u001b')) cells += part;
    else if (column >= end) break;
    else if (hasPredictableWidth(part)) {
      cells += part.slice(Math.max(0, start - column), end - column);
      column += part.length;
    } else {
      for (const { segment } of graphemes.segment(part)) {
        const next = column + widthOf(segment);
        const isWhole = column >= start && next <= end;
        cells += isWhole ? segment : ' '.repeat(Math.max(0, Math.min(next, end) - Math.max(column, start)));
        column = next;
      }
    }
  }
  return cells + ' '.repeat(Math.max(0, end - Math.max(column, start)));
}
