/**
 * Paints a list pane: a title, followed by the lines or by the reason why the list is empty. The event log, the
 * messages, the slots, the diagram, the faults and the held messages are painted this way.
 */
import { parseTextFilter } from '../../views/words/text-filter.js';
import type { TraceRecord } from '../../schema/trace.js';
import type { SentenceLevel } from '../../views/sentences/sentence.js';
import { formatThousands } from '../../views/words/words.js';
import { nodeLabelIn, type RunFacts } from '../state/facts.js';
import { filterOf, type State, typedFilter } from '../state/state.js';
import { type Glyphs, accent, dim, warn, bold, inverse } from '../terminal/look.js';
import { alignLeft, shorten, truncate, widthOf, wrapText } from '../terminal/width.js';
import { type FrameTab, frameTop, type TitlePart } from './frame.js';
import type { ListPane } from '../state/view.js';
import type { OlderItems } from '../state/whole-run.js';
import type { ListWindow } from '../state/list-window.js';
import { formatShare } from '../../views/words/percent.js';

/** What every pane needs to paint itself. */
export type PaneOptions = {
  readonly state: State;
  readonly facts: RunFacts;
  readonly width: number;
  readonly rows: number;
  readonly glyphs: Glyphs;
  /** The tabs of the pane's frame. Without them, the pane has a plain title and no frame. */
  readonly tabs?: readonly FrameTab[] | undefined;
};

/** Options of a pane that uses a `ListWindow`. The pane highlights the items that belong to `highlightedEvent`. */
export type WindowPaneOptions<Item extends { readonly id: number }> = PaneOptions & {
  readonly window: ListWindow<Item>;
  readonly droppedCount: number;
  readonly olderItems: OlderItems<Item> | null;
  readonly highlightedEvent: HighlightedEvent | null;
};

/** The past event that the screen shows. */
export type HighlightedEvent = {
  readonly event: number;
  readonly record: TraceRecord | null;
  readonly firstLineId: number;
};

/** The filters, scroll position and item counts of a list. */
export type ListView = {
  /** The noun for one item, such as "line" or "message". */
  readonly itemNoun: string;
  readonly filter: string;
  /** Whether the filter's prompt is still open. Older items are searched only after that. */
  readonly isTyping: boolean;
  readonly search: string;
  /** The label of the only node that is shown; null if all nodes are shown. */
  readonly onlyNode: string | null;
  readonly level: SentenceLevel;
  /** What the log level hides, such as "heartbeats"; null if nothing. */
  readonly hiddenItems: string | null;
  /** Number of newer items below the visible ones; null while the pane follows the newest item. */
  readonly newerCount: number | null;
  readonly matchCount: number;
  /** Number of older items that the list has dropped. */
  readonly droppedCount: number;
  /** Whether a filter also searches the dropped items. */
  readonly canSearchOlder: boolean;
  /**
   * Items that match the filter, but are too old to be in the list. We recover them by replaying the run. Null without
   * a filter, and without `canSearchOlder`.
   */
  readonly olderItems: OlderItems<unknown> | null;
};

/** Combines a list's own `filter` and `search` with `level` and `onlyNode`, which all lists share. */
export function listSettingsOf(
  state: State,
  list: ListPane,
  facts: RunFacts,
): Pick<ListView, 'filter' | 'isTyping' | 'search' | 'onlyNode' | 'level' | 'hiddenItems'> {
  const { eventLog, selected } = state;
  const onlyNode = eventLog.onlySelectedNode && selected !== null ? nodeLabelIn(facts, selected) : null;
  const isTyping = typedFilter(state, list) !== null;
  const { level } = eventLog;
  const { search } = state[list];
  return { filter: filterOf(state, list), isTyping, search, onlyNode, level, hiddenItems: hiddenLines[level] };
}

const hiddenLines = { debug: null, info: 'debug lines', warning: 'ordinary lines', error: 'all but errors' } as const;

/** The room for all tabs, a filter, and the note that the list is scrolled. */
const twoSettingsWidthMin = 78;

/**
 * Returns exactly `rows` rows of exactly `width` columns. The first row is the title. With `tabs`, that row is the
 * upper edge of a frame, and two columns wider; `closeFrame` adds the other edges.
 */
export function listPaneRows(options: {
  readonly name: string;
  readonly isFocused: boolean;
  readonly tabs?: readonly FrameTab[] | undefined;
  readonly parts?: readonly TitlePart[];
  readonly countText?: string;
  /** The names of the columns, above the lines. */
  readonly headRows?: readonly string[];
  readonly lines: readonly string[];
  /** The text to show if there are no lines. It may contain line breaks. */
  readonly emptyReason?: string;
  readonly width: number;
  readonly rows: number;
  readonly glyphs: Glyphs;
}): readonly string[] {
  const { name, isFocused, parts = [], countText = '', headRows = [], lines, emptyReason = '' } = options;
  const { tabs, width, rows, glyphs } = options;
  const reasonLines = emptyReason.split('\n').flatMap((text) => wrapText(text, width - 1));
  const shown = [
    ...headRows,
    ...(lines.length > 0 ? lines : reasonLines.map((text) => dim(alignLeft(` ${text}`, width)))),
  ];
  // What the user has set matters more than the names of the other lists.
  const isCrowded = width < twoSettingsWidthMin && parts.filter(({ paint }) => paint !== dim).length > 1;
  const blank = ' '.repeat(width);
  return [
    tabs === undefined
      ? titleRow({ name, focused: isFocused, parts, rightText: countText, width, glyphs })
      : frameTop({
          tabs: isCrowded ? tabs.filter(({ isShown }) => isShown) : tabs,
          isFocused,
          parts,
          rightText: countText,
          width: width + 2,
        }),
    ...Array.from({ length: rows - 1 }, (_, row) => shown[row] ?? blank),
  ];
}

/**
 * Parts of the title. If the title is too wide, the last parts are dropped first, so `hint` is dropped before `notes`.
 */
export function listTitleParts(
  view: ListView,
  own: {
    readonly notes?: readonly TitlePart[];
    readonly hint?: string;
    readonly followKey?: string;
  },
): readonly TitlePart[] {
  const { itemNoun, filter, search, onlyNode, level, newerCount, olderItems } = view;
  const { notes = [], hint = '', followKey = 'F' } = own;
  const progress = olderItems?.progress ?? null;
  const parts: readonly (TitlePart | null)[] = [
    filter === '' ? null : { text: `filter: ${filter}`, paint: accent },
    newerCount === null
      ? null
      : { text: `scrolled, ${formatThousands(newerCount)} newer (${followKey} follows)`, paint: warn },
    onlyNode === null ? null : { text: `only ${onlyNode}`, paint: accent },
    level === 'info'
      ? null
      : {
          text: level === 'debug' ? 'with debug lines' : level === 'warning' ? 'warnings and errors' : 'errors only',
          paint: accent,
        },
    ...notes,
    progress === null ? null : { text: `searching older ${itemNoun}s: ${formatShare(progress)}`, paint: warn },
    search === '' ? null : { text: `search: ${search} (n, N)`, paint: accent },
    hint === '' ? null : { text: hint, paint: dim },
  ];
  return parts.filter((part) => part !== null);
}

/** Formats the number of items in a list, such as "120 messages, 30 older dropped". */
export function listCountText(
  { itemNoun, matchCount, droppedCount, olderItems }: ListView,
  { events }: Pick<RunFacts, 'events'>,
): string {
  const text = `${formatThousands(matchCount)} ${itemNoun}${matchCount === 1 ? '' : 's'}`;
  if (olderItems === null) return droppedCount > 0 ? `${text}, ${formatThousands(droppedCount)} older dropped` : text;
  if (olderItems.progress !== null) return text;
  if (olderItems.isTruncated) return `${text}, the latest`;
  return events.discarded > 0 ? `${text}, older events dropped` : `${text} in the whole run`;
}

/** Returns a text such as "4-6 of " to put before the number of items, or '' if all items are visible. */
export const visibleRangeText = (first: number, rows: number, count: number): string =>
  count > rows ? `${first + 1}-${first + rows} of ` : '';

/** Says which filter hides all items, and which key changes it. Returns `otherwise` if no filter is active. */
export function emptyListReason(view: ListView, { events }: RunFacts, otherwise: string): string {
  const { itemNoun, filter, onlyNode, level, hiddenItems, droppedCount, olderItems } = view;
  if (olderItems !== null && olderItems.progress !== null) return `no match yet; still searching older ${itemNoun}s`;
  const items = `${droppedCount > 0 && (olderItems === null || events.discarded > 0) ? 'recent ' : ''}${itemNoun}`;
  const hidden = hiddenItems === null ? '' : ` (${hiddenItems} are hidden)`;
  if (filter !== '') {
    const verb = parseTextFilter(filter).excluded.length > 0 ? 'passes' : 'contains';
    const older = droppedCount > 0 && view.canSearchOlder ? '; Enter searches older ones' : '';
    const advice = view.isTyping ? older : '; Esc clears the filter';
    return `no ${items}${onlyNode === null ? '' : ` of ${onlyNode}`} ${verb} "${filter}"${hidden}${advice}`;
  }
  if (onlyNode !== null) return `no ${items} involves ${onlyNode}${hidden}; press o to show all nodes`;
  if (level === 'warning') return `no ${items}s with warnings or errors; press e to change what is shown`;
  if (level === 'error') return `no ${items}s with errors; press e to change what is shown`;
  return otherwise;
}

/** Why a list lacks these things, whatever its filter; null at the trace level `steps`, which records them. */
export const unrecordedText = (things: string, { cluster }: RunFacts): string | null =>
  (cluster.preset?.trace ?? 'steps') === 'steps' ? null : `to record ${things}, use --set trace=steps`;

/** The reason for an empty diagram or list of messages. */
export function noMessagesText({ itemNoun, hiddenItems, droppedCount }: ListView): string {
  if (droppedCount === 0) return `no ${itemNoun} to show yet`;
  return `no recent ${itemNoun}${hiddenItems === null ? '' : ` besides ${hiddenItems}`}; / searches older ones`;
}

// The title row of a pane: the pane's name, any non-default settings and, at the right end, the item counts.

/**
 * Paints a title row. If the row is too wide, parts are shortened or dropped, starting from the right. The pane's name
 * is always kept, and is inverted and in brackets while the pane has the focus.
 */
export function titleRow(options: {
  readonly name: string;
  readonly focused: boolean;
  readonly parts: readonly TitlePart[];
  readonly rightText: string;
  readonly width: number;
  readonly glyphs: Glyphs;
}): string {
  const { name, focused, parts, rightText, width, glyphs } = options;
  const { horizontalLine } = glyphs;
  const shortName = shorten(name, width - 3) || name;
  const title = truncate(focused ? `[${shortName}]` : ` ${shortName} `, width - 1);
  let row = `${dim(horizontalLine)}${focused ? inverse(bold(title)) : bold(title)}`;
  let used = 1 + widthOf(title);
  for (const part of parts) {
    const text = shorten(part.text, width - used - 3);
    if (text === '') break;
    row += `${dim(horizontalLine)} ${part.paint(text)} `;
    used += 3 + widthOf(text);
  }
  const rightRoom = width - used - widthOf(rightText) - 3;
  if (rightText === '' || rightRoom < 0) return row + dim(horizontalLine.repeat(Math.max(0, width - used)));
  return `${row}${dim(horizontalLine.repeat(rightRoom))} ${dim(rightText)} ${dim(horizontalLine)}`;
}
