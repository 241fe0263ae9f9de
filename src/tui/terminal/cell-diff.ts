/** Turns one frame into the next with few bytes: only the cells that differ are written. */
import { graphemes } from './graphemes.js';
import { hasPredictableWidth, widthOf } from './width.js';

/** A style is the parameters of the escape code that sets it after a reset, such as ";1;38;5;244". */
type Style = string;

/** A row, column by column. A character that is two columns wide is followed by an empty text. */
type Cells = {
  readonly texts: readonly string[];
  readonly styles: readonly Style[];
  /**
   * The columns of characters, such as emoji and combining marks, about whose width terminals disagree. The cursor is
   * placed anew after them, so that the rest of the row cannot shift.
   */
  readonly uncertain: ReadonlySet<number>;
};

/** Up to this many unchanged cells are cheaper to write again than to skip. */
const rewrittenCellsMax = 3;
const noCells: Cells = { texts: [], styles: [], uncertain: new Set() };

/** What a terminal shows. It starts empty. */
export class PaintedCells {
  #rows: readonly { readonly line: string; readonly cells: Cells }[] = [];

  /** Returns the output that makes the terminal show these rows. It leaves the terminal without a style. */
  change(lines: readonly string[], columns: number): string {
    const pen = new Pen();
    const rows = lines.map((line, y) =>
      this.#rows[y]?.line === line ? this.#rows[y] : { line, cells: cellsOf(line) },
    );
    for (let y = 0; y < Math.max(rows.length, this.#rows.length); y++) {
      const before = this.#rows[y]?.cells ?? noCells;
      const after = rows[y]?.cells ?? noCells;
      if (before !== after) changeRow(pen, y, before, after, columns);
    }
    this.#rows = rows;
    return pen.finish();
  }
}

function changeRow(pen: Pen, y: number, shown: Cells, after: Cells, columns: number): void {
  // We cannot know which cells an uncertain character or the end of an overlong row has covered.
  const isRedrawn =
    shown === noCells ||
    Math.max(shown.texts.length, after.texts.length) > columns ||
    [...shown.uncertain, ...after.uncertain].some((x) => differs(shown, after, x));
  if (isRedrawn && (shown !== noCells || after.texts.length === 0)) pen.eraseFrom(0, y);
  const before = isRedrawn ? noCells : shown;
  const end = after.texts.length;
  let written = Number.NEGATIVE_INFINITY;
  for (let x = 0; x < end; x++) {
    // A new row includes its spaces: a terminal may have drawn the character before one wider than we count.
    if (!isRedrawn && !differs(before, after, x)) continue;
    const isBridged = x - written <= rewrittenCellsMax && after.uncertain.size === 0;
    for (let at = isBridged ? written : x; at <= x; at++) {
      if (after.uncertain.has(at - 1) && !after.uncertain.has(at)) pen.forgetPlace();
      pen.write(at, y, after.texts[at] ?? ' ', after.styles[at] ?? '');
    }
    written = x + 1;
  }
  if (before.texts.length > end) pen.eraseFrom(end, y);
}

const differs = (one: Cells, other: Cells, x: number): boolean =>
  (one.texts[x] ?? ' ') !== (other.texts[x] ?? ' ') || (one.styles[x] ?? '') !== (other.styles[x] ?? '');

/** Collects output, and leaves out the moves and styles that would change nothing. */
class Pen {
  #output = '';
  #x = -1;
  #y = -1;
  #style: Style = '';

  write(x: number, y: number, text: string, style: Style): void {
    this.#moveTo(x, y);
    if (text !== ' ' || style !== '' || showsOnSpace(this.#style)) this.#setStyle(style);
    this.#output += text;
    this.#x++;
  }

  eraseFrom(x: number, y: number): void {
    this.forgetPlace();
    this.#moveTo(x, y);
    this.#setStyle('');
    this.#output += '\u001b[K';
  }

  forgetPlace(): void {
    this.#x = -1;
  }

  finish(): string {
    this.#setStyle('');
    return this.#output;
  }

  #moveTo(x: number, y: number): void {
    if (y !== this.#y) this.#output += `\u001b[${y + 1};${x + 1}H`;
    else if (x !== this.#x) this.#output += `\u001b[${x + 1}G`;
    this.#x = x;
    this.#y = y;
  }

  #setStyle(style: Style): void {
    if (style !== this.#style) this.#output += style === '' ? '\u001b[m' : `\u001b[0${style}m`;
    this.#style = style;
  }
}

/** A space looks the same in every colour and weight. */
const showsOnSpace = (style: Style): boolean => style !== '' && !invisibleOnSpace.test(style);
const invisibleOnSpace = /^(?:;[123]|;3[0-7]|;9[0-7]|;38;5;\d+)*$/;

function cellsOf(line: string): Cells {
  const texts: string[] = [];
  const styles: Style[] = [];
  const uncertain = new Set<number>();
  let open: readonly string[] = [];
  for (const [index, part] of line.split('\u001b[').entries()) {
    const textStart = index === 0 ? 0 : part.indexOf('m') + 1;
    if (index > 0) open = openAfter(open, part.slice(0, textStart - 1));
    const text = part.slice(textStart);
    if (text === '') continue;
    const style = open.length === 0 ? '' : `;${open.join(';')}`;
    const spaceStyle = showsOnSpace(style) ? style : '';
    const isPredictable = hasPredictableWidth(text);
    for (const character of isPredictable ? text : Array.from(graphemes.segment(text), ({ segment }) => segment)) {
      const isCertain = isPredictable || hasPredictableWidth(character);
      const width = isCertain ? 1 : widthOf(character);
      // A mark without a letter of its own joins the cell before it, as it does in a terminal.
      const joined = width === 0 ? texts.findLastIndex((each) => each !== '') : -1;
      if (joined >= 0) {
        texts[joined] += character;
        uncertain.add(joined);
      }
      for (let column = 0; column < width; column++) {
        if (!isCertain) uncertain.add(texts.length);
        texts.push(column === 0 ? character : '');
        styles.push(character === ' ' ? spaceStyle : style);
      }
    }
  }
  return withoutBlankEnd(texts, styles, uncertain);
}

function withoutBlankEnd(texts: string[], styles: Style[], uncertain: ReadonlySet<number>): Cells {
  while (texts.at(-1) === ' ' && styles[texts.length - 1] === '') texts.pop();
  styles.length = texts.length;
  return { texts, styles, uncertain };
}

/** The styles in force after an escape code. Chalk and Ink write one style per code. */
function openAfter(open: readonly string[], code: string): readonly string[] {
  const number = Number.parseInt(code, 10) || 0;
  if (number === 0) return [];
  const closing = closingCodeOf(number);
  // Bold and dim are closed together, but can both be in force.
  const isReplaced = (each: string): boolean =>
    number === 1 || number === 2 ? each === code : closingCodeOf(Number.parseInt(each, 10)) === closing;
  const kept = open.filter((each) => !isReplaced(each));
  return number === closing ? kept : [...kept, code];
}

function closingCodeOf(code: number): number {
  if (code >= 30) return code < 40 || (code >= 90 && code < 100) ? 39 : 49;
  return code > 20 ? code : Math.max(22, code + 20);
}
