/** Paints a page: a title, and rows with a name and a text. The rows scroll if there are too many. */
import { listPaneRows } from './list-pane.js';
import { type Page, type PageRow, pageRow } from '../state/state.js';
import { accent, bold, dim, type Glyphs, plainPaint } from '../terminal/look.js';
import { alignLeft, alignRight, truncate, widthOf, wrapText } from '../terminal/width.js';

const nameColumnWidth = 15;
/** The brackets, lines and spaces around a title and the text at its right. */
const titleMarksWidth = 6;

/** The room for a page. If `isFramed`, its title is the upper edge of a frame, and so two columns wider. */
export type PageSize = { readonly columns: number; readonly rows: number; readonly isFramed?: boolean };

/** Wraps the page's text to `columns`. Returns one `PageRow` for each line on the screen. */
export function wrappedPageRows({ rows, lines }: Page, columns: number): readonly PageRow[] {
  if (lines !== undefined) return lines.map((line) => pageRow(null, line));
  return rows.flatMap(({ name, text }) => {
    if (name === null) return wrapText(text, columns - 1).map((piece) => pageRow(null, piece));
    const pieces = wrapText(text, columns - nameColumnWidth - 2);
    return pieces.map((piece, index) => pageRow(index === 0 ? name : '', piece));
  });
}

export function paintPage(page: Page, size: PageSize, glyphs: Glyphs): readonly string[] {
  const paintText = page.lines === undefined ? accent : plainPaint;
  const lines = wrappedPageRows(page, size.columns).map(({ name, text }) =>
    name === null ? paintText(truncate(text, size.columns - 1)) : bold(alignLeft(name, nameColumnWidth)) + text,
  );
  return paintScrollingRows({ title: page.title, lines, offset: page.offset ?? 0, keys: ', PgUp PgDn' }, size, glyphs);
}

type ScrollingRows = {
  readonly title: string;
  /** A fixed row below the title. It does not scroll. */
  readonly head?: string;
  /** Painted lines, narrower than the page. */
  readonly lines: readonly string[];
  readonly offset: number;
  /** A hint that lists the keys for scrolling. Empty if the footer shows them already. */
  readonly keys?: string;
};

/** Shows the lines from `offset` on, as many as fit. The title says which lines these are, or if it is too long, the row below it. */
export function paintScrollingRows(
  { title, head, lines, offset, keys = '' }: ScrollingRows,
  { columns, rows, isFramed = false }: PageSize,
  glyphs: Glyphs,
): readonly string[] {
  const headRows = head === undefined ? [] : [` ${head}`];
  const room = Math.max(1, rows - 2 - headRows.length);
  const start = Math.max(0, Math.min(offset, lines.length - room));
  const shown = lines.slice(start, start + room);
  const countText =
    lines.length > shown.length ? `${start + 1} to ${start + shown.length} of ${lines.length}${keys}` : '';
  const isCrowdedOut = countText !== '' && widthOf(title) + countText.length + titleMarksWidth > columns;
  return listPaneRows({
    name: title,
    tabs: isFramed ? [{ key: '', name: title, isShown: true }] : undefined,
    isFocused: true,
    countText,
    headRows: [...headRows, isCrowdedOut ? dim(alignRight(`${countText} `, columns)) : ''],
    lines: shown.map((line) => ` ${line}`),
    width: columns,
    rows,
    glyphs,
  });
}
