/** Cursor movement, scrolling and filtering in lists. */
import { pushAll } from '../../collections/long-lists.js';
import { firstPlace } from '../../collections/binary-search.js';

/** -1 goes up or backwards, 1 goes down or forwards. */
export type Direction = -1 | 1;

export type MoveUnit = 'line' | 'page' | 'end';

/** Length of a page in lists of nodes and presets. Panes use their own height instead. */
const defaultPageRows = 5;

export function indexAfterMove(
  index: number,
  length: number,
  by: MoveUnit,
  direction: Direction,
  pageRows: number = defaultPageRows,
): number {
  if (by === 'end') return direction === 1 ? Math.max(0, length - 1) : 0;
  const step = by === 'page' ? pageRows : 1;
  return Math.max(0, Math.min(length - 1, index + direction * step));
}

/** Returns a scroll offset that shows lines `from` to `to`, plus one more line of context below if there is room. */
export const firstVisibleLine = (lineCount: number, rows: number, from: number, to = from): number =>
  Math.max(0, Math.min(lineCount - rows, to + 2 - rows, from));

export type WindowPage<Item> = {
  readonly items: readonly Item[];
  /** The items that come after `items` in the list. They fill any rows of the page that `items` leaves empty. */
  readonly itemsBelow: readonly Item[];
  /** Number of matching items, not counting those that the list has dropped. */
  readonly matchCount: number;
};

/** A page on which items stand side by side. */
type PaintedPage<Item> = {
  readonly items: readonly Item[];
  /** The first and the last item between which none is missing. */
  readonly edges: readonly Item[];
  readonly rows: number;
  heightOf(item: Item): number;
  /** Returns -1 for an empty cell. */
  indexAt(row: number, column: number): number;
};

/** Collects the matching items in order. It may merge an item into an earlier one, which then keeps its id. */
type Collector<Item> = { readonly items: readonly Item[]; add(item: Item): void };

function createPlainCollector<Item>(): Collector<Item> {
  const items: Item[] = [];
  return { items, add: (item) => void items.push(item) };
}

/** Limits the memory of a `ListWindow` while the user scrolls through a list that keeps growing. */
const pausedItemsMax = 50_000;
/** So many matches stay in sight after the list has dropped them. Each may hold a large batch. */
const staleItemsMax = 1_000;

/**
 * A scrollable, filtered view of a list. The window has two modes:
 * - Following: it shows the end of the list, like `tail -f`.
 * - Paused: it stays where the user has scrolled. It shows a copy of the items, so nothing moves when the list drops
 *   old items.
 *
 * When the filter changes, the whole list is filtered again. A paused window stays at the same item.
 */
export class ListWindow<Item extends { readonly id: number }> {
  /** The matching items of the list. */
  #matching: Item[] = [];
  /** All matches, oldest first: `#older`, then `#aged`, then `#matching`. */
  #collector = createPlainCollector<Item>();
  /** Matching items that are too old to be in the list. A background search of the whole run finds them. */
  #older: readonly Item[] | null = null;
  /**
   * Matching items that the list has dropped since the background search began. The search may not cover these items,
   * so we keep them here.
   */
  #aged: Item[] = [];
  #key = '';
  #lastId = -1;
  /**
   * The scroll position while paused; null while the window follows the newest item. `items` is a copy of the filtered
   * items, and `pageEnd` is the index after the last visible one.
   */
  #paused: { items: readonly Item[]; pageEnd: number; cursorIndex: number | null } | null = null;

  /**
   * The selected item, while it is older than all that the window has. The cursor returns to it if a search for older
   * items finds it. Any move of the cursor ends the wait.
   */
  awaited: Item | 'oldest' | null = null;

  /** The items on the screen, the oldest first. `paint` lists an item once for each of its rows. */
  paintedItems: readonly Item[] = [];

  /** Where `paintedItems` has the item that is shown in this cell. Row 0 is the first row of items. */
  paintedIndexAt: PaintedPage<Item>['indexAt'] = (row) => row;

  /** The rows that an item takes, as of the last `paint`. */
  #heightOf: (item: Item) => number = () => 1;
  #paintedRows = 0;
  /** Null if they are those of `paintedItems`. */
  #paintedEdges: readonly Item[] | null = null;

  get #all(): readonly Item[] {
    return this.#collector.items;
  }

  get follows(): boolean {
    return this.#paused === null;
  }

  /** Whether no item comes after the cursor, or without a cursor, after the page. */
  get isAtEnd(): boolean {
    if (this.#paused === null) return true;
    const { items, cursorIndex, pageEnd } = this.#paused;
    return this.#countAfter(items[cursorIndex ?? pageEnd - 1]?.id ?? -1) === 0;
  }

  /** The item at the cursor; null if none is chosen. */
  get chosen(): Item | null {
    return this.#paused?.cursorIndex == null ? null : (this.#paused.items[this.#paused.cursorIndex] ?? null);
  }

  /** The item at the cursor, or else the last one on the page; null if no item matches. */
  get pointed(): Item | null {
    return this.chosen ?? this.page(1).items[0] ?? null;
  }

  /** The item at the cursor, or else the marked ones, or else, under a filter, the last one on the page. */
  highlighted(hasFilter: boolean, isMarked: ((item: Item) => boolean) | null): readonly Item[] {
    const marked = this.chosen === null && isMarked !== null ? this.#all.filter(isMarked) : [];
    const item = hasFilter ? this.pointed : this.chosen;
    return marked.length > 0 || item === null ? marked : [item];
  }

  /**
   * Reads the items that were appended to the list since the last call.
   *
   * @param items The list. It holds only the newest items of the run.
   * @param key Identifies the filter. Pass a new key whenever the filter changes.
   * @param matches The filter.
   * @param older Earlier items of the run that pass the filter, or null. Pass a new array after every change.
   * @param createCollector Is called whenever the matches are gathered again.
   */
  update(
    items: readonly Item[],
    key: string,
    matches: (item: Item) => boolean,
    older: readonly Item[] | null = null,
    createCollector: () => Collector<Item> = createPlainCollector,
  ): void {
    const firstId = items[0]?.id ?? 0;
    const isNewKey = key !== this.#key;
    const changed = isNewKey || older !== this.#older;
    // The items in `#aged` belong to one background search of the run. Discard them when that search ends:
    // - The filter has changed.
    // - The search was stopped (`older` is null).
    // - The search was restarted (`older` is a new, empty array).
    if (isNewKey || older === null || (changed && older.length === 0)) this.#aged = [];
    else if (changed && this.#older !== null) this.#forget(firstId);
    if (changed) {
      this.#key = key;
      this.#older = older;
      this.#matching = [];
      this.#lastId = -1;
    }
    const knownCount = this.#matching.length;
    const last = items.at(-1);
    if (last !== undefined && last.id > this.#lastId) {
      const fresh = Math.min(items.length, last.id - this.#lastId);
      for (let index = items.length - fresh; index < items.length; index++) {
        const item = items[index];
        if (item !== undefined && matches(item)) this.#matching.push(item);
      }
      this.#lastId = last.id;
    }
    const hasStale = (this.#matching[older === null ? staleItemsMax : 0]?.id ?? firstId) < firstId;
    const forgets = this.#matching.length > items.length || hasStale;
    if (forgets) this.#forget(firstId);
    if (changed || forgets) {
      const begin = this.#aged[0]?.id ?? firstId;
      this.#collector = createCollector();
      for (const part of [older?.filter(({ id }) => id < begin) ?? [], this.#aged, this.#matching])
        for (const item of part) this.#collector.add(item);
    } else for (const item of this.#matching.slice(knownCount)) this.#collector.add(item);
    if (changed) this.#holdAgain(isNewKey, firstId);
  }

  follow(): void {
    this.#paused = null;
    this.awaited = null;
  }

  pause(): void {
    this.#paused ??= { items: [...this.#all], pageEnd: this.#all.length, cursorIndex: null };
  }

  /**
   * Moves the cursor by `by` items, and scrolls the page so that the cursor stays visible. If no item is selected yet,
   * the cursor starts at the last item of the page.
   */
  moveCursor(by: number, pageItems: number): void {
    this.pause();
    this.awaited = null;
    const start = this.#paused?.cursorIndex ?? (this.#paused?.pageEnd ?? 0) - 1;
    if (start + by >= (this.#paused?.items.length ?? 0)) this.#extend();
    const held = this.#paused;
    if (held === null) return;
    const before = held.cursorIndex ?? held.pageEnd - 1; // Read again: `#extend` may have shifted the indexes.
    const at = Math.max(0, Math.min(held.items.length - 1, before + by));
    const pageEnd = Math.min(held.items.length, Math.max(at + 1, Math.min(held.pageEnd, at + pageItems)));
    this.#paused = { ...held, pageEnd, cursorIndex: held.items.length === 0 ? null : at };
  }

  /** Puts the cursor on the oldest item. It moves on when older ones are found. */
  moveCursorToStart(pageItems: number): void {
    this.moveCursor(-Number.MAX_SAFE_INTEGER, pageItems);
    this.awaited = 'oldest';
  }

  /** Puts the cursor on the item with that id, in the middle of the page. Returns false if there is no such item. */
  centreOn(id: number, pageRows: number): boolean {
    const index = firstPlace(this.#all, (item) => item.id >= id);
    if (this.#all[index]?.id !== id) return false;
    this.awaited = null;
    this.#holdAround(index, pageRows);
    return true;
  }

  #holdAround(cursorIndex: number, pageRows: number): void {
    const items = [...this.#all];
    this.#paused = { items, cursorIndex, pageEnd: cursorIndex + 1 };
    const rowsBelow = Math.floor((pageRows - 1) / 2);
    if (rowsBelow > 0)
      this.#paused.pageEnd = Math.min(
        items.length,
        cursorIndex + 1 + this.#countFitting(cursorIndex + 1, 1, rowsBelow),
      );
  }

  /** Shows the `rows` rows before or after the page. Wrapped items count by their height, so that none is skipped. */
  turnPage(direction: Direction, rows: number): void {
    this.moveCursor(0, rows);
    if (direction === 1) this.#extend();
    const { items = [], cursorIndex = null } = this.#paused ?? {};
    if (cursorIndex === null) return;
    const edgeId = (this.#paintedEdges ?? this.paintedItems).at(direction === 1 ? -1 : 0)?.id;
    const edge = edgeId === undefined ? cursorIndex : firstPlace(items, ({ id }) => id >= edgeId);
    // After several keys without a paint, the cursor is beyond the edge. The edge's item stays, as it may be cut.
    const from = (direction === 1 ? Math.max : Math.min)(edge, cursorIndex);
    // An item can grow when it gets the cursor, so each place is tried, the farthest first.
    for (let count = rows; count > 0; count--) {
      const to = Math.max(0, Math.min(items.length - 1, from + direction * count));
      this.#paused = { items, cursorIndex: to, pageEnd: Math.min(items.length, direction === 1 ? to + 1 : to + rows) };
      if (this.#countFitting(from, direction, rows) > count) return;
    }
  }

  /** How many of the paused items fit into `rows`, from the one at index `from` on. At least one does. */
  #countFitting(from: number, direction: Direction, rows: number): number {
    for (let count = 0, used = 0; ; count++) {
      const item = this.#paused?.items[from + direction * count];
      used += item === undefined ? 1 : this.#heightOf(item);
      if (used > rows) return Math.max(1, count);
    }
  }

  /** Puts the cursor on the item with that id. Does nothing if the list has no such item. */
  moveCursorToId(id: number, pageItems: number): void {
    const index = this.#all.findIndex((item) => item.id === id);
    if (index === -1) return;
    this.follow();
    this.moveCursor(index - (this.#all.length - 1), pageItems);
  }

  /** Puts the cursor on the item painted in `row`. The page does not scroll. */
  moveCursorToRow(row: number, pageRows: number): void {
    const item = this.paintedItems[row];
    if (item === undefined) return;
    this.pause();
    this.awaited = null;
    const placeOf = (wanted: Item | undefined): number =>
      this.#paused?.items.findIndex(({ id }) => id === wanted?.id) ?? -1;
    const cursorIndex = placeOf(item);
    const last = placeOf((this.#paintedEdges ?? this.paintedItems.slice(0, pageRows)).at(-1));
    if (this.#paused !== null && cursorIndex !== -1)
      this.#paused = { ...this.#paused, pageEnd: Math.max(cursorIndex, last) + 1, cursorIndex };
  }

  /** Scrolls by `by` items. From then on, new items no longer move the window. */
  scroll(by: number, rows: number): void {
    this.pause();
    this.awaited = null;
    const held = this.#paused;
    if (held === null) return;
    if (held.pageEnd + by > held.items.length) this.#extend();
    const length = this.#paused?.items.length ?? 0;
    const pageEnd = Math.min(length, Math.max(this.#countFitting(0, 1, rows), held.pageEnd + by));
    this.#paused = { items: this.#paused?.items ?? [], pageEnd, cursorIndex: null };
  }

  /**
   * Finds the next item that passes the test `hits`, going up or down from the cursor. Selects the match and
   * makes it the last item on the page. Returns false if nothing matches.
   */
  findNext(hits: (item: Item) => boolean, direction: Direction): boolean {
    const items = this.#paused?.items ?? this.#all;
    const start = this.#paused?.cursorIndex ?? (this.#paused?.pageEnd ?? items.length) - 1;
    // Skip the item at the cursor, because it may be the previous match. Without a cursor, the search starts at the
    // page's last item, and an upward search includes it.
    let index = this.chosen === null && direction === -1 ? start : start + direction;
    while (index >= 0 && index < items.length) {
      const item = items[index];
      if (item !== undefined && hits(item)) {
        this.awaited = null;
        this.#paused = { items: this.#paused?.items ?? [...items], pageEnd: index + 1, cursorIndex: index };
        return true;
      }
      index += direction;
    }
    return false;
  }

  /**
   * Returns the lines of a page, the newest one at the bottom. Also stores which item each row shows, since a mouse
   * click only gives the row.
   */
  paint(page: WindowPage<Item>, rows: number, linesOf: LinesOf<Item>): readonly string[] {
    const seen = visibleLines(page, rows, this.chosen, linesOf);
    this.#heightOf = (item) => Math.max(1, linesOf(item, rows).length);
    this.#paintedRows = rows;
    this.paintedItems = seen.map(({ item }) => item);
    this.paintedIndexAt = (row) => row;
    this.#paintedEdges = null;
    return seen.map(({ line }) => line);
  }

  /** Takes the place of `paint` for a pane that arranges the items itself. A paused page ends where that one does. */
  notePainted({ items, edges, rows, heightOf, indexAt }: PaintedPage<Item>): void {
    this.#heightOf = heightOf;
    this.#paintedRows = rows;
    this.paintedItems = items;
    this.paintedIndexAt = indexAt;
    this.#paintedEdges = edges;
    const last = edges.at(-1);
    if (this.#paused !== null && last !== undefined)
      this.#paused.pageEnd = firstPlace(this.#paused.items, ({ id }) => id > last.id);
  }

  page(rows: number): WindowPage<Item> {
    const items = this.#paused?.items ?? this.#all;
    const end = this.#paused?.pageEnd ?? items.length;
    const from = this.#all.length - this.#countAfter(items[end - 1]?.id ?? -1);
    return {
      items: items.slice(Math.max(0, end - rows), end),
      itemsBelow: this.#all.slice(from, from + Math.max(0, rows - end)),
      matchCount: this.#all.length,
    };
  }

  /** Number of items below the last painted one; 0 while the window follows the end of the list. */
  get newer(): number {
    return this.#paused === null ? 0 : this.#countAfter(this.paintedItems.at(-1)?.id ?? -1);
  }

  /** All matching items, for the clipboard and for files. */
  matchingItems(): readonly Item[] {
    return this.#all;
  }

  #countAfter(id: number): number {
    return this.#all.length - firstPlace(this.#all, (item) => item.id > id);
  }

  /** Appends new items to `#paused.items`. Beyond `pausedItemsMax`, drops the oldest items that the list lacks. */
  #extend(): void {
    if (this.#paused === null) return;
    const { pageEnd, cursorIndex } = this.#paused;
    const lastId = this.#paused.items.at(-1)?.id ?? -1;
    const fresh = this.#all.slice(this.#all.length - this.#countAfter(lastId));
    const items = [...this.#paused.items, ...fresh];
    const itemsMax = Math.max(pausedItemsMax, this.#all.length);
    const excess = Math.max(0, Math.min(items.length - itemsMax, pageEnd - 1, cursorIndex ?? pageEnd));
    this.#paused = {
      items: items.slice(excess),
      pageEnd: pageEnd - excess,
      cursorIndex: cursorIndex === null ? null : cursorIndex - excess,
    };
  }

  /** `firstId` is that of the list's oldest item, whether it matches or not. */
  #holdAgain(isNewKey: boolean, firstId: number): void {
    if (this.#paused === null) return;
    const placeOf = (item: Item | undefined): number => this.#all.length - this.#countAfter(item?.id ?? -1);
    const lastOnPage = this.#paused.items[this.#paused.pageEnd - 1];
    const pageEnd = Math.max(placeOf(lastOnPage), Math.min(1, this.#all.length));
    // Under another filter, the place to keep is the item that was the oldest.
    const awaited = isNewKey && this.awaited === 'oldest' ? null : this.awaited;
    const isPageGone = isNewKey && lastOnPage !== undefined && lastOnPage.id < firstId && placeOf(lastOnPage) === 0;
    const wanted = awaited ?? this.chosen ?? (isPageGone ? lastOnPage : null);
    const place = wanted === 'oldest' || wanted === null ? 0 : placeOf(wanted);
    const isTooOld = wanted === 'oldest' || (wanted !== null && place === 0 && wanted.id < firstId);
    this.awaited = isTooOld ? wanted : null;
    const cursorIndex = wanted === null || this.#all.length === 0 ? null : Math.max(0, place - 1);
    if (cursorIndex !== null && (isNewKey || awaited !== null || isTooOld))
      this.#holdAround(cursorIndex, this.#paintedRows);
    else this.#paused = { items: [...this.#all], pageEnd, cursorIndex };
  }

  #forget(firstId: number): void {
    let stale = 0;
    while (stale < this.#matching.length && (this.#matching[stale]?.id ?? 0) < firstId) stale++;
    const gone = this.#matching.splice(0, stale);
    if (this.#older !== null) this.#aged = [...this.#aged, ...gone].slice(-pausedItemsMax);
  }
}

type VisibleLine<Item> = { readonly item: Item; readonly line: string };

/** Paints an item. The topmost one has only `rowsMax` rows left, and loses its first lines if it takes more. */
type LinesOf<Item> = (item: Item, rowsMax: number) => readonly string[];

/**
 * Returns the lines that fit on a page of `room` rows. One item can take several lines. The page normally ends with the
 * last of `items`, but scrolls up to keep the selected item (`chosen`) visible. Any spare rows show the items that come
 * next in the list (`itemsBelow`).
 */
export function visibleLines<Item>(
  { items, itemsBelow }: Pick<WindowPage<Item>, 'items' | 'itemsBelow'>,
  room: number,
  chosen: Item | null,
  linesOf: LinesOf<Item>,
): readonly VisibleLine<Item>[] {
  let end = items.length;
  const at = chosen === null ? -1 : items.indexOf(chosen);
  if (at !== -1) {
    let used = 0;
    for (end = at; end < items.length; end++) {
      const item = items[end];
      used += item === undefined ? 0 : linesOf(item, room).length;
      if (used > room && end > at) break;
    }
  }
  let shown: VisibleLine<Item>[] = [];
  for (let index = end - 1; index >= 0 && shown.length < room; index--) {
    const item = items[index];
    if (item === undefined) continue;
    // An item that is taller than the page keeps its start, which says what it is.
    const lines = shown.length === 0 ? linesOf(item, room).slice(0, room) : linesOf(item, room - shown.length);
    shown = [...lines.map((line) => ({ item, line })), ...shown];
  }
  const seen = shown.slice(-room);
  for (const item of itemsBelow) {
    const lines = linesOf(item, room).map((line) => ({ item, line }));
    if (end < items.length || seen.length + lines.length > room) break;
    pushAll(seen, lines);
  }
  return seen;
}
