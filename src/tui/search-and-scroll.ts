/** Scrolls and searches in the panes that are painted outside React. */
import { showDetails } from './keys/list-keys.js';
import { goToEvent } from './keys/time-keys.js';
import { continuePlay } from './keys/play-keys.js';
import { currentLayout } from './panes/layout.js';
import { diagramPageRows } from './panes/diagram-pane.js';
import { playLayoutOf } from './screens/play-layout.js';
import { panePageRows, updateLogAndMessages, updatePanes } from './panes/live-panes.js';
import { textMatcher } from '../views/words/text-filter.js';
import { LogMatches } from './state/log-matches.js';
import { lineHasWords } from '../views/sentences/line-filter.js';
import { eventLogFilterKey, eventLogMatcher, mergesRepeats } from './panes/event-log-pane.js';
import { messageHasWords, messageMatcher } from './panes/message-pane.js';
import { columnHeadRows } from './panes/log-columns.js';
import { slotHasWords } from './panes/slot-pane.js';
import { type LivePane, type Scroll, areColumnsShown } from './state/state.js';
import type { Store } from './store.js';
import { formatThousands } from '../views/words/words.js';
import type { MessageView } from '../views/trace/messages.js';
import type { Direction } from './state/list-window.js';
import type { Timeline } from '../timeline/timeline.js';
import { findFirstAfter, findLastBefore, type ReadItems, type RunSearch } from './state/whole-run.js';
import type { EventLogLine } from '../views/sentences/sentence.js';
import { visibleColumns } from './state/column-nodes.js';

/** Number of rows that PgUp and PgDn scroll in the pane. The playground has its own layout, with a shorter diagram. */
function scrollPageRows({ state, facts }: Store, pane: LivePane): number {
  const { playView } = state;
  const headRows = areColumnsShown(state) ? columnHeadRows : 0;
  if (playView === null || facts.playState === null)
    return Math.max(1, panePageRows(currentLayout(state, facts), pane) - headRows);
  return diagramPageRows(playLayoutOf({ state, playView, playState: facts.playState }, facts).diagramRows - 1, true);
}

/**
 * Scrolls a pane or searches in it. A search returns false if the caller should search the whole run instead:
 * - The pane has no match, or it is the log, whose matches are counted in the whole run.
 * - The search is in the message pane, and the screen shows the past (see `findMatchInPane`).
 */
export function scrollPane(store: Store, pane: LivePane, scroll: Scroll): boolean {
  const { panes, state, facts } = store;
  // Scrolling needs the diagram's older rows. Pass `follow: false` to make the diagram build them.
  const isDiagram = pane === 'diagram';
  updatePanes(panes, isDiagram ? { ...state, diagram: { ...state.diagram, follow: false } } : state, facts);
  const rows = scrollPageRows(store, pane);
  const window = isDiagram ? panes.diagram.window : panes[pane];
  const pageItems = rows * (visibleColumns(state)?.length ?? 1);
  const clicked = scroll.by === 'row' ? window.paintedIndexAt(scroll.row, scroll.column ?? 0) : -1;
  // The first click selects an item, and a second one opens it.
  if (window.paintedItems[clicked] === window.chosen) {
    store.dispatch({ type: 'key', effect: state.screen === 'play' ? continuePlay : showDetails });
    return true;
  }
  const wasAtEnd = window.isAtEnd;
  if (scroll.by === 'match') {
    if (!findMatchInPane(store, pane, scroll.direction)) return false;
  } else if (scroll.by === 'here') window.moveCursor(0, pageItems);
  else if (scroll.by === 'rows') window.scroll(scroll.rows, rows);
  else if (scroll.by === 'row') window.moveCursorToRow(clicked, rows);
  else if (scroll.by === 'id') window.moveCursorToId(scroll.id, rows);
  else if (scroll.by === 'end' && scroll.direction === 1) window.follow();
  else if (scroll.by === 'end') window.moveCursorToStart(pageItems);
  else if (scroll.by === 'page' && !isDiagram) window.turnPage(scroll.direction, rows);
  // The other keys move the cursor, and the page scrolls to follow.
  else window.moveCursor(scroll.direction * (scroll.by === 'line' ? 1 : rows), pageItems);
  // Down stops on the last item first, so that it can be selected. An open page needs its item.
  if (isDownward(scroll) && (scroll.by === 'line' ? wasAtEnd : window.isAtEnd) && state.overlay === null)
    window.follow();
  store.dispatch({ type: 'followed', pane, follow: window.follows });
  return true;
}

const isDownward = (scroll: Scroll): boolean =>
  scroll.by === 'rows' ? scroll.rows > 0 : (scroll.by === 'line' || scroll.by === 'page') && scroll.direction === 1;

/** Moves the cursor of the pane to the next item that contains the searched text. Returns false if there is none. */
function findMatchInPane(store: Store, pane: LivePane, direction: Direction): boolean {
  const { panes, state, facts } = store;
  const search = searchTextOf(store, pane);
  switch (pane) {
    case 'diagram':
      return panes.diagram.findNextRow(search, direction);
    case 'messages':
      // While the screen shows the past, return false, so that the whole run is searched instead. A search for "lost"
      // in the pane would miss a message that is shown as "in flight" and is lost later.
      return state.atEvent === null && panes.messages.findNext(messageSearchOf(store), direction);
    case 'slots':
      return panes.slots.findNext(
        textMatcher(search, ({ id }, words) => slotHasWords(id, words, facts)),
        direction,
      );
    case 'eventLog':
      return false;
  }
}

const messageSearchOf = ({ state, facts }: Store): ((message: MessageView) => boolean) =>
  textMatcher(state.messages.search, (message, words) => messageHasWords(message, words, facts));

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
    reportNotFound(
      store,
      pane,
      direction,
      store.facts.slots.droppedSlots > 0 ? '. Older slots are no longer kept' : '',
    );
  else if (pane === 'messages')
    await runSearch(store, timeline, pane, direction, planMessageSearch(store, timeline, direction));
  else if (pane === 'eventLog') await searchLog(store, timeline, direction);
  else await runSearch(store, timeline, pane, direction, planDiagramSearch(store, timeline, direction));
}

/** Each run keeps the matches of its last search, so that the next key need not replay the run. */
const logMatchesByRun = new WeakMap<Timeline, LogMatches>();

function logMatchesOf({ state }: Store, timeline: Timeline): LogMatches {
  const key = `${eventLogFilterKey(state)}\n${state.eventLog.search}`;
  const known = logMatchesByRun.get(timeline);
  if (known?.key === key) return known;
  const isInLog = eventLogMatcher(state);
  const isFound = textMatcher(state.eventLog.search, lineHasWords);
  const matches = new LogMatches(key, (line) => isInLog(line) && isFound(line), mergesRepeats(state));
  logMatchesByRun.set(timeline, matches);
  return matches;
}

/** Selects the next match of the whole run. After the last one comes the first. */
async function searchLog(store: Store, timeline: Timeline, direction: Direction): Promise<void> {
  const { search } = store.state.eventLog;
  const matches = logMatchesOf(store, timeline);
  if (matches.needsReplay(timeline)) {
    const looking = startBackgroundSearch(store, timeline, `Searching for "${search}"`);
    await matches.replay(timeline, looking);
    if (!looking.end()) return;
  }
  matches.readNewest(timeline);
  updateLogAndMessages(store.panes, store.state, store.facts);
  const window = store.panes.eventLog;
  // Without a cursor, a search upwards includes the page's last line.
  const next = matches.after(window.chosen?.id ?? (window.page(1).items[0]?.id ?? -1) + 0.5, direction);
  const gone =
    timeline.discarded === 0 ? '' : ` The first ${formatThousands(timeline.discarded)} events are no longer kept.`;
  if (next === null) {
    const text = `"${search}" was not found${amongText(store, 'eventLog')}.${gone}`;
    store.dispatch({ type: 'say', text, tone: 'warning' });
    return;
  }
  const rows = scrollPageRows(store, 'eventLog');
  const isListed = window.centreOn(next.id, rows);
  if (!isListed) {
    store.dispatch({ type: 'key', effect: (state, facts) => goToEvent(state, facts, next.event) });
    updateLogAndMessages(store.panes, store.state, store.facts);
    store.panes.eventLog.centreOn(next.id, rows);
  }
  store.dispatch({ type: 'followed', pane: 'eventLog', follow: false });
  const place = `${formatThousands(next.number)} of ${formatThousands(next.count)}`;
  const wrapped = next.hasWrapped ? ` The search went on from the ${direction === 1 ? 'start' : 'end'}.` : '';
  const jumped = isListed ? '' : ' Press E to return to the newest event.';
  store.dispatch({ type: 'say', text: `"${search}": match ${place}.${wrapped}${jumped}`, tone: 'info' });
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

/** A search skips what a filter, the log level or the choice of nodes hides. */
function amongText({ state }: Store, pane: LivePane): string {
  const { level, onlySelectedNode } = state.eventLog;
  const hasFilter = state[pane === 'messages' ? pane : 'eventLog'].filter !== '';
  if (hasFilter || onlySelectedNode || areColumnsShown(state)) return ' in what passes the filter';
  return level === 'debug' || pane === 'slots' ? '' : ` at the log level ${level}`;
}

function reportNotFound(store: Store, pane: LivePane, direction: Direction, how: string): void {
  const where = `${direction === -1 ? 'above' : 'below'}${amongText(store, pane)}`;
  const text = `"${searchTextOf(store, pane)}" was not found ${where}${how}.`;
  store.dispatch({ type: 'say', text, tone: 'warning' });
}

function showFoundEvent(store: Store, event: number, choose: () => void): void {
  store.dispatch({ type: 'key', effect: (state, facts) => goToEvent(state, facts, event) });
  choose();
  const where = `Jumped to a match at event ${formatThousands(event)}`;
  const text = `${where}. Press n for an older match, N for a newer match, or E to return to the newest event.`;
  store.dispatch({ type: 'say', text, tone: 'info' });
}

/** The diagram keeps only its newest rows, so the lines of the log stand in for the others. */
function planDiagramSearch(store: Store, timeline: Timeline, direction: Direction): RunSearchPlan<EventLogLine> | null {
  const startEvent = diagramSearchStart(store, timeline, direction);
  if (startEvent === null) return null;
  const { state } = store;
  const { eventLog } = state;
  // The filter of the log does not apply to the diagram.
  const matches = eventLogMatcher({ ...state, eventLog: { ...eventLog, filter: eventLog.search } });
  return {
    readItems: (begin, end) => timeline.linesBetween(begin, end),
    startEvent,
    hits: (line) => (line.level !== 'debug' || eventLog.level === 'debug') && !line.isResend && matches(line),
    show: ({ event }) =>
      showFoundEvent(store, event, () => scrollPane(store, 'diagram', { by: 'match', direction: -1 })),
  };
}

/** The event at which the search goes on, after the diagram's own rows gave no match; null if nothing is left. */
function diagramSearchStart({ state, panes }: Store, timeline: Timeline, direction: Direction): number | null {
  const place = state.atEvent ?? timeline.total;
  if (direction === 1) return place < timeline.total ? place : null;
  const { droppedEventCount } = panes.diagram;
  return droppedEventCount > 0 ? droppedEventCount : null;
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
  const from = isPast ? (panes.messages.pointed ?? undefined) : first;
  const place = from?.event ?? state.atEvent ?? timeline.total;
  // Whether message `id` lies past the starting message (`from`), in the direction of the search.
  const isBeyond = (id: number): boolean => {
    if (from === undefined) return true;
    if (direction === 1) return id > from.id;
    // A backward search normally skips its starting message. Include that message if the screen shows the past and
    // nothing is selected. The search then starts at the last visible message, which may be a match.
    return id < from.id || (isPast && panes.messages.chosen === null && id === from.id);
  };
  const isFound = messageSearchOf(store);
  const matches = messageMatcher(state, facts);
  return {
    readItems: (begin, end) => timeline.messagesBetween(begin, end),
    startEvent: direction === 1 ? place - 1 : place,
    hits: (message) => isBeyond(message.id) && matches(message) && isFound(message),
    show: ({ id, stateEvent }) => {
      if (!selectFoundMessage(store, id)) showFoundEvent(store, stateEvent, () => selectFoundMessage(store, id));
    },
  };
}

/**
 * Selects message `id` in the message pane, if the pane lists the message and it matches the search. Returns false
 * otherwise. A message's text changes during the run, for example from "in flight" to "lost".
 */
function selectFoundMessage(store: Store, id: number): boolean {
  const { state, facts, panes } = store;
  updateLogAndMessages(panes, state, facts);
  const hasText = messageSearchOf(store);
  const isIt = (message: MessageView): boolean => message.id === id && hasText(message);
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
