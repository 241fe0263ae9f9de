/** A rectangle of characters, each with a look. Text can be put anywhere; what sticks out is dropped. */
import { printable } from '../../views/words/printable.js';
import { graphemes } from '../terminal/graphemes.js';
import { type LookName, paintAs } from '../terminal/look.js';
import { hasPredictableWidth, truncate, widthOf } from '../terminal/width.js';
import type { Span } from './model.js';

export const spansWidth = (spans: readonly Span[]): number =>
  spans.reduce((sum, { text }) => sum + widthOf(printable(text)), 0);

export class Grid {
  /** Row by row. A character that is two columns wide is followed by an empty text. */
  readonly #characters: string[];
  readonly #looks: LookName[];

  constructor(
    readonly width: number,
    readonly height: number,
  ) {
    this.#characters = Array<string>(width * height).fill(' ');
    this.#looks = Array<LookName>(width * height).fill('plain');
  }

  /** Writes text, cut to `room` columns with an ellipsis. Returns the column after it. */
  put(x: number, y: number, text: string, look: LookName, room = this.width - x): number {
    if (y < 0 || y >= this.height || x < 0) return x;
    const shown = truncate(text, Math.min(room, this.width - x));
    const cells = hasPredictableWidth(shown) ? shown : cellsOf(shown);
    const start = y * this.width + x;
    if (cells.length === 0) return x;
    // Never leave half of a wide character behind.
    if (this.#characters[start] === '') this.#characters[start - 1] = ' ';
    if (this.#characters[start + cells.length] === '') this.#characters[start + cells.length] = ' ';
    for (let index = 0; index < cells.length; index++) {
      this.#characters[start + index] = cells[index] ?? ' ';
      this.#looks[start + index] = look;
    }
    return x + cells.length;
  }

  /** Fills the columns from `fromX` to `toX`, in either order, with a character that is one column wide. */
  fill(fromX: number, toX: number, y: number, character: string, look: LookName): void {
    if (y < 0 || y >= this.height) return;
    const start = y * this.width + Math.max(0, Math.min(fromX, toX));
    const end = y * this.width + Math.min(this.width - 1, Math.max(fromX, toX)) + 1;
    this.#characters.fill(character, start, end);
    this.#looks.fill(look, start, end);
  }

  /** Writes spans one after the other. `look` replaces their own looks. */
  putSpans(x: number, y: number, spans: readonly Span[], room: number, look: LookName | null = null): number {
    return spans.reduce((at, each) => this.put(at, y, each.text, look ?? each.look, x + room - at), x);
  }

  /** The text is empty in the second column of a wide character. */
  cellAt(x: number, y: number): Span {
    return { text: this.#characters[y * this.width + x] ?? ' ', look: this.#looks[y * this.width + x] ?? 'plain' };
  }

  /** Returns the rows as styled text. */
  rows(): readonly string[] {
    return Array.from({ length: this.height }, (_, y) => {
      let row = '';
      let run = '';
      let look: LookName = 'plain';
      for (let index = y * this.width; index < (y + 1) * this.width; index++) {
        const next = this.#looks[index] ?? 'plain';
        if (next !== look) {
          row += paintAs(look, run);
          run = '';
          look = next;
        }
        run += this.#characters[index];
      }
      return row + paintAs(look, run);
    });
  }
}

function cellsOf(text: string): readonly string[] {
  return [...graphemes.segment(text)].flatMap(({ segment }) => {
    const width = widthOf(segment);
    return width === 0 ? [] : [segment, ...Array<string>(width - 1).fill('')];
  });
}
