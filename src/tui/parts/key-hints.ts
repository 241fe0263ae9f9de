/** Places and paints hints such as "q quit" in a row. */
import { dim, paintAs } from '../terminal/look.js';
import { widthOf } from '../terminal/width.js';

/** `name` is the key that a click presses, and `key` is how the footer writes it. */
export type KeyHint = {
  readonly name: string;
  readonly key: string;
  readonly hint: string;
  readonly isFaint?: boolean;
};
export type PlacedHint = KeyHint & { readonly column: number };

/** The width of a hint, including the spaces around it. */
export const keyHintWidth = ({ key, hint }: KeyHint): number =>
  widthOf(key) + (hint === '' ? 0 : widthOf(hint) + 1) + 2;

export const hintsWidth = (hints: readonly KeyHint[]): number =>
  hints.reduce((width, hint) => width + keyHintWidth(hint), 0);

export const placed = (hints: readonly KeyHint[], column: number): readonly PlacedHint[] =>
  hints.map((hint, index) => ({ ...hint, column: column + hintsWidth(hints.slice(0, index)) }));

export const placedAtEnd = (hints: readonly KeyHint[], columns: number): readonly PlacedHint[] =>
  placed(hints, columns + 1 - hintsWidth(hints));

/** Paints a row of hints from `column` on. */
export function paintKeyHints(hints: readonly PlacedHint[], column = 0): string {
  let row = '';
  for (const { key, hint, isFaint = false, column: start } of hints) {
    row += ' '.repeat(Math.max(0, start - column - widthOf(row))) + paintAs(isFaint ? 'faint' : 'key', key);
    if (hint !== '') row += ` ${isFaint ? paintAs('faint', hint) : dim(hint)}`;
  }
  return row;
}
