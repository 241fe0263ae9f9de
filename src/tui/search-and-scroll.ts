/** Scrolls and searches in the panes that are painted outside React. */
import { showDetails } from './keys/list-keys.js';
import { goToEvent } from './keys/time-keys.js';
import { continuePlay } from './keys/play-keys.js';
import { currentLayout } from './panes/layout.js';
import { diagramPageRows } from './panes/diagram-pane.js';
import { playLayoutOf } from './screens/play-layout.js';
import { panePageRows, updateLogAndMessages, updatePanes } from './panes/live-panes.js';
import { lineHasWords } from '../views/sentences/line-filter.js';
import { eventLogMatcher } from './panes/event-log-pane.js';
import { messageHasWords, messageMatcher } from './panes/message-pane.js';
import { slotHasWords } from './panes/slot-pane.js';
import type { LivePane, Scroll } from './state/state.js';
import type { Store } from './store.js';
import { formatThousands } from '../views/words/words.js';
import type { MessageView } from '../views/trace/messages.js';
import type { Direction } from './state/list-window.js';
import type { Timeline } from '../timeline/timeline.js';
import { findFirstAfter, findLastBefore, type ReadItems, type RunSearch } from './state/whole-run.js';
import type { EventLogLine } from '../views/sentences/sentence.js';

/** Number of rows that PgUp and PgDn scroll in the pane. The playground has its own layout, with a shorter diagram. */
function scrollPageRows({ state, facts }: Store, pane: LivePane): number {
  const { playView } = state;
  if (playView === null || facts.playState === null) return panePageRows(currentLayout(state, facts), pane);
  return diagramPageRows(playLayoutOf({ state, playView, playState: facts.playState }, facts).diagramRows - 1, true);
}

/**
 * Scrolls a pane or searches in it. A search returns false if the caller should search the whole run instead:
 * - The pane has no match.
 * - The search is in the message pane, and the screen shows the past (see `findMatchInPane`).
 */
export function scrollPane(store: Store, pane: LivePane, scroll: Scroll): boolean {
  const { panes, state, facts } = store;
  // Scrolling needs the diagram's older rows. Pass `follow: false` to make the diagram build them.
  const isDiagram = pane === 'diagram';
  updatePanes(panes, isDiagram ? { ...state, diagram: { ...state.diagram, follow: false } } : state, facts);
  const rows = scrollPageRows(store, pane);
  const window = isDiagram ? panes.diagram.window : panes[pane];
  // The first click selects an item, and a second one opens it.
  if (scroll.by === 'row' && window.chosen !== null && window.paintedItems[scroll.row] === window.chosen) {
    store.dispatch({ type: 'key', effect: state.screen === 'play' ? continuePlay : showDetails });
    return true;
  }
  if (scroll.by === 'match') {
    if (!findMatchInPane(store, pane, scroll.direction)) return false;
  } else if (scroll.by === 'here') window.moveCursor(0, rows);
  else if (scroll.by === 'rows') window.scroll(scroll.rows, rows);
  else if (scroll.by === 'row') window.moveCursorToRow(scroll.row, rows);
  else if (scroll.by === 'id') window.moveCursorToId(scroll.id, rows);
  else if (scroll.by === 'end' && scroll.direction === 1) window.follow();
  else if (scroll.by === 'page' && !isDiagram) window.turnPage(scroll.direction, rows);
  // The other keys move the cursor, and the page scrolls to follow.
  else window.moveCursor(scroll.direction * { line: 1, page: rows, end: Number.MAX_SAFE_INTEGER }[scroll.by], rows);
  store.dispatch({ type: 'followed', pane, follow: window.follows });
  return true;
}

/** Moves the cursor of the pane to the next item that contains the searched text. Returns false if there is none. */
function findMatchInPane(store: Store, pane: LivePane, direction: Direction): boolean {
  const { panes, state, facts } = store;
  const words = searchTextOf(store, pane).toLowerCase();
  switch (pane) {
    case 'diagram':
      return panes.diagram.findNextRow(words, direction);
    case 'messages':
      // While the screen shows the past, return false, so that the whole run is searched instead. A search for "lost"
      // in the pane would miss a message that is shown as "in flight" and is lost later.
      return (
        state.atEvent === null &&
        panes.messages.findNext((message) => messageHasWords(message, words, facts), direction)
      );
    case 'slots':
      return panes.slots.findNext(({ id }) => slotHasWords(id, words, facts), direction);
    case 'eventLog':
      return panes.eventLog.findNext((line) => lineHasWords(line, words), direction);
  }
}

// The code below searches the whole run, and jumps to the event of the match.

/** The plan of a search: which items to read, at which event to start, and how to show a match. */
type RunSearchPlan<Item> = {
  readonly readItems: ReadItems<Item>;
  readonly startEvent: number;
  hits(item: Item): boolean;
  show(item: Item): void;
};

/** Continues a text search beyond the lines in the pane. A pane holds only a limited part of a long run. */
export async function searchWholeRun(
  store: Store,
  timeline: Timeline | undefined,
  pane: LivePane,
  direction: Direction,
): Promise<void> {
  if (timeline === undefined || store.state.screen !== 'run' || pane === 'slots')
    reportNotFound(store, pane, direction, '');
  else if (pane === 'messages')
    await runSearch(store, timeline, pane, direction, planMessageSearch(store, timeline, direction));
  else await runSearch(store, timeline, pane, direction, planLineSearch(store, timeline, pane, direction));
}

/** Searches the whole run in the background. If `search` is null, reports "not found" at once. */
async function runSearch<Item>(
  store: Store,
  timeline: Timeline,
  pane: LivePane,
  direction: Direction,
  search: RunSearchPlan<Item> | null,
): Promise<void> {
  if (search === null) {
    reportNotFound(store, pane, direction, '');
    return;
  }
  const { readItems, startEvent, hits, show } = search;
  const way = direction === -1 ? 'further back' : 'further on';
  const looking = startBackgroundSearch(store, timeline, `Searching for "${searchTextOf(store, pane)}" ${way}`);
  const found = await (direction === -1
    ? findLastBefore(looking, readItems, startEvent, hits)
    : findFirstAfter(looking, readItems, startEvent, timeline.total, hits));
  if (!looking.end()) return;
  if (found !== null) {
    show(found);
    return;
  }
  const extent =
    direction === 1
      ? 'went all the way to the newest event'
      : timeline.discarded === 0
        ? 'went all the way back to the first event'
        : `skipped the first ${formatThousands(timeline.discarded)} events, which are no longer in memory`;
  reportNotFound(store, pane, direction, `. The search ${pane === 'diagram' ? 'of the log ' : ''}${extent}`);
}

const searchTextOf = ({ state }: Store, pane: LivePane): string =>
  (pane === 'messages' ? state.messages : state.eventLog).search;

function reportNotFound(store: Store, pane: LivePane, direction: Direction, how: string): void {
  const text = `"${searchTextOf(store, pane)}" was not found ${direction === -1 ? 'above' : 'below'}${how}.`;
  store.dispatch({ type: 'say', text, tone: 'warning' });
}

function showFoundEvent(store: Store, event: number, choose: () => void): void {
  store.dispatch({ type: 'key', effect: (state, facts) => goToEvent(state, facts, event) });
  choose();
  const where = `Jumped to a match at event ${formatThousands(event)}`;
  const text = `${where}. Press n for an older match, N for a newer match, or E to return to the newest event.`;
  store.dispatch({ type: 'say', text, tone: 'info' });
}

function planLineSearch(
  store: Store,
  timeline: Timeline,
  pane: LivePane,
  direction: Direction,
): RunSearchPlan<EventLogLine> | null {
  const from = lineSearchStart(store, timeline, pane, direction);
  if (from === null) return null;
  const { state } = store;
  const words = searchTextOf(store, pane).toLowerCase();
  // The filter of the log does not apply to the diagram.
  const { eventLog } = state;
  const matches = eventLogMatcher(pane === 'diagram' ? { ...state, eventLog: { ...eventLog, filter: '' } } : state);
  return {
    readItems: (begin, end) => timeline.linesBetween(begin, end),
    startEvent: from.event,
    hits: (line) => line.id < from.beforeId && matches(line) && lineHasWords(line, words),
    show: ({ event }) => showFoundEvent(store, event, () => scrollPane(store, pane, { by: 'match', direction: -1 })),
  };
}

/**
 * Returns the event at which a search of the whole run starts, after the pane's own lines gave no match. Returns null
 * if nothing is left to search.
 */
function lineSearchStart(
  { state, panes }: Store,
  timeline: Timeline,
  pane: LivePane,
  direction: Direction,
): { readonly event: number; readonly beforeId: number } | null {
  const place = state.atEvent ?? timeline.total;
  const beforeId = Number.POSITIVE_INFINITY;
  if (direction === 1) return place < timeline.total ? { event: place, beforeId } : null;
  if (pane === 'diagram') {
    const [first] = panes.diagram.dropped > 0 ? panes.diagram.window.matchingItems() : [];
    return first !== undefined && first.event > timeline.first ? { event: first.event - 1, beforeId } : null;
  }
  const [first] = panes.eventLogFold.dropped > 0 ? panes.eventLogFold.lines : [];
  // Start searching at the event of the pane's oldest line, not before it. The event may have earlier lines that the
  // pane has dropped.
  return first === undefined ? null : { event: first.event, beforeId: first.id };
}

/**
 * Plans a search through the messages in the order in which they were sent.
 *
 * The search deliberately uses each message's final state: a search for "lost" also finds a message that is shown as in
 * flight and is lost later.
 */
function planMessageSearch(store: Store, timeline: Timeline, direction: Direction): RunSearchPlan<MessageView> | null {
  const { state, facts, panes } = store;
  const isPast = state.atEvent !== null;
  const [first] = panes.messagesFold.messages;
  if (!isPast && (direction === 1 || panes.messagesFold.dropped === 0)) return null;
  updateLogAndMessages(panes, state, facts);
  const from = isPast ? (panes.messages.chosen ?? panes.messages.page(1).items[0]) : first;
  const place = from?.event ?? state.atEvent ?? timeline.total;
  // Whether message `id` lies past the starting message (`from`), in the direction of the search.
  const isBeyond = (id: number): boolean => {
    if (from === undefined) return true;
    if (direction === 1) return id > from.id;
    // A backward search normally skips its starting message. Include that message if the screen shows the past and
    // nothing is selected. The search then starts at the last visible message, which may be a match.
    return id < from.id || (isPast && panes.messages.chosen === null && id === from.id);
  };
  const words = searchTextOf(store, 'messages').toLowerCase();
  const matches = messageMatcher(state, facts);
  return {
    readItems: (begin, end) => timeline.messagesBetween(begin, end),
    startEvent: direction === 1 ? place - 1 : place,
    hits: (message) => isBeyond(message.id) && matches(message) && messageHasWords(message, words, facts),
    show: ({ id, stateEvent }) => {
      if (!selectFoundMessage(store, id, words))
        showFoundEvent(store, stateEvent, () => selectFoundMessage(store, id, words));
    },
  };
}

/**
 * Selects message `id` in the message pane, if the pane lists the message and its text contains `words`. Returns false
 * otherwise. A message's text changes during the run, for example from "in flight" to "lost".
 */
function selectFoundMessage(store: Store, id: number, words: string): boolean {
  const { state, facts, panes } = store;
  updateLogAndMessages(panes, state, facts);
  const isIt = (message: MessageView): boolean => message.id === id && messageHasWords(message, words, facts);
  const isFound = panes.messages.findNext(isIt, -1) || panes.messages.findNext(isIt, 1);
  if (isFound) store.dispatch({ type: 'followed', pane: 'messages', follow: false });
  return isFound;
}

// Searches and exports of a long run work in the background. The footer shows their progress, and Esc cancels them.

const progressIntervalMs = 200;
/** No id is used twice: a search that was cancelled may not have noticed it when the next one starts. */
let searchCount = 0;

/**
 * Shows the progress of a search in the footer. The returned `end()` hides the progress, and returns false if the user
 * has cancelled the search.
 */
export function startBackgroundSearch(store: Store, timeline: Timeline, text: string): RunSearch & { end(): boolean } {
  const id = ++searchCount;
  const begunAtMs = performance.now();
  let toldAtMs = begunAtMs;
  store.dispatch({ type: 'looking', backgroundSearch: { id, text, progress: 0 } });
  const isWanted = (): boolean => store.state.backgroundSearch?.id === id;
  return {
    timeline,
    isWanted,
    onProgress(progress) {
      if (performance.now() < toldAtMs + progressIntervalMs) return;
      toldAtMs = performance.now();
      if (isWanted()) store.dispatch({ type: 'looking', backgroundSearch: { id, text, progress } });
    },
    end() {
      const wasWanted = isWanted();
      if (wasWanted) store.dispatch({ type: 'looking', backgroundSearch: null });
      return wasWanted;
    },
  };
}
