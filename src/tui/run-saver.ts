/** Saves parts of the open run: its recording, a figure of the screen, the user's actions, or the log. */
import { maxOf, minOf } from '../collections/long-lists.js';
import type { Session, SessionRequest } from '../schema/session.js';
import type { TraceRecord } from '../schema/trace.js';
import { type SaveRequest, isDiagramShown } from './state/state.js';
import { diagramPageRows } from './panes/diagram-pane.js';
import type { HomeTarget } from './state/menu.js';
import { currentLayout } from './panes/layout.js';
import { updatePanes } from './panes/live-panes.js';
import type { Store } from './store.js';
import type { Timeline } from '../timeline/timeline.js';
import type { NewFile, SavePlace } from '../system/save-place.js';
import { printable } from '../views/words/printable.js';
import { formatThousands } from '../views/words/words.js';
import { readForwards } from './state/whole-run.js';
import { blockOf } from '../views/sentences/repeats.js';
import { eventLogMatcher, createMergedLines } from './panes/event-log-pane.js';
import { plainLogLineText } from './panes/log-line.js';
import { startBackgroundSearch } from './search-and-scroll.js';
import type { Series } from '../views/charts/series.js';
import type { EventLogLine } from '../views/sentences/sentence.js';
import type { PlannedAction } from '../schema/preset.js';
import type { RunningTime } from '../views/trace/running-time.js';
import type { NetworkFaults } from '../faults/grammar/fault.js';

/** A request that this dashboard has sent. `atMs` is when it was sent, on the run's clock. */
export type UserRequest = {
  readonly atMs: number;
  readonly request: SessionRequest | PlannedAction;
  readonly seenNetwork?: NetworkFaults | null;
  /** Set for the stop of a paused node, which resumes it first. */
  readonly wakesNode?: boolean;
  /** How many events the dashboard had received by then. In a pause, many requests have the same time. */
  readonly afterEvent?: number;
};

/** `shellCommand` opens the file, and completes `text`. */
type SaveResult = { readonly isSaved: boolean; readonly text: string; readonly shellCommand?: string };

/** Writes the rest of a file, and closes it. `what` names its content for the user. */
export function finishFile(file: NewFile, text: string, what: string): SaveResult {
  file.append(text);
  const problem = file.close();
  return problem === null
    ? { isSaved: true, text: `Saved ${what} to ${file.location}.` }
    : { isSaved: false, text: `${problem}.` };
}

/** Writes a file. The result says where the file is, or why it could not be written. */
export type RunSaver = (
  wish: SaveRequest,
  run: {
    /** Passes all records of the run to `take`, in order. If `take` returns a promise, the next records wait for it. */
    readonly readAllRecords: (take: (records: readonly TraceRecord[]) => unknown, countMax?: number) => Promise<void>;
    /** The part of the run that this type of file needs (see `recordsToSave`). `readAllRecords` gives the whole run. */
    readonly records: readonly TraceRecord[];
    readonly userRequests: readonly UserRequest[];
    /** On the clock of `userRequests`. */
    readonly savedAtMs?: number;
    /** Converts the times of `userRequests`. Without it, the run has never stood still. */
    readonly runningTime?: RunningTime;
    readonly openedTarget: HomeTarget | null;
    readonly diagramPart: DiagramPart;
    /** The series of the charts, and the moment that the screen shows. */
    readonly charts?: { readonly series: Series; readonly atMs: number };
  },
) => Promise<SaveResult>;

export function recordsToSave(what: SaveRequest['what'], timeline: Timeline, times: TimeRange): readonly TraceRecord[] {
  switch (what) {
    case 'scenario':
      return [...timeline.recordsUntil(timeline.total)];
    case 'recording':
    case 'html':
    case 'preset':
    case 'chart':
    case 'csv':
      return [...timeline.clusterStateRecords()];
    default:
      return [...timeline.recordsAround(times.fromMs, times.toMs)];
  }
}

export type TimeRange = { readonly fromMs: number; readonly toMs: number };

/** The part of a run that a saved diagram shows. */
export type DiagramPart = TimeRange & { readonly extent: 'visible' | 'whole' | 'newest' };

/** A simulation hands over its whole past in one batch. Keys and frames get their turn after this many records. */
export const savedRecordsPerTurn = 2_000;

/**
 * Reads the run's first `total` records, or as many of them as are recorded. We ask the session, because the dashboard
 * drops old records of a live run.
 */
export async function readFirstRecords(
  session: Session,
  total: number,
  take: (records: readonly TraceRecord[]) => unknown,
): Promise<void> {
  let left = total;
  let sinceTurn = 0;
  let taken = Promise.resolve();
  const takeInSlices = async (records: readonly TraceRecord[]): Promise<void> => {
    for (let from = 0; from < records.length; from += savedRecordsPerTurn) {
      const slice = records.slice(from, from + savedRecordsPerTurn);
      sinceTurn += slice.length;
      if (sinceTurn > savedRecordsPerTurn) {
        await new Promise<void>((resolve) => setImmediate(resolve));
        sinceTurn = slice.length;
      }
      await take(slice);
    }
  };
  let unsubscribe = (): void => {};
  await new Promise<void>((resolve) => {
    const listener = (batch: readonly TraceRecord[]): Promise<void> => {
      if (batch[0]?.kind === 'run') left = Math.min(left, batch[0].recordedPart?.records ?? left);
      const records = batch.slice(0, left);
      left -= records.length;
      taken = taken.then(() => takeInSlices(records));
      if (left === 0) resolve();
      return taken;
    };
    unsubscribe = session.subscribe(listener, { isPassive: true, onPastEnded: resolve });
  });
  unsubscribe();
  await taken;
}

/** The screen stands still while a diagram is drawn, so no more events than this are considered. */
const diagramEventsMax = 10_000;

/** The visible rows of an open diagram. Otherwise the whole run or, of a long one, the events around its last decision. */
export function diagramPartOf(store: Store, eventsMax = diagramEventsMax): DiagramPart {
  if (isDiagramShown(store.state)) return { extent: 'visible', ...visibleTimeRange(store) };
  const { events } = store.facts;
  const { total, first, timeMarks } = events;
  if (total <= eventsMax) return { extent: 'whole', fromMs: 0, toMs: events.timeOf(total) };
  const decided = timeMarks.newestDecisionEvent ?? 0;
  // Some events follow, in which the other nodes learn the decision.
  const end = decided < first ? total : Math.min(total, decided + Math.ceil(eventsMax / 10));
  return { extent: 'newest', fromMs: events.timeOf(Math.max(first, end - eventsMax)), toMs: events.timeOf(end) };
}

function visibleTimeRange(store: Store): TimeRange {
  const { state, facts, panes } = store;
  updatePanes(panes, state, facts);
  const layout = currentLayout(state, facts);
  const { items, itemsBelow } = panes.diagram.window.page(
    diagramPageRows(layout.livePanes.rows - 1, panes.diagram.window.chosen !== null),
  );
  const times = [...items, ...itemsBelow].map(({ atMs }) => atMs);
  return times.length === 0 ? { fromMs: 0, toMs: facts.elapsedMs } : { fromMs: minOf(times), toMs: maxOf(times) };
}

/**
 * Saves the event log lines that match the current filter, up to the event on the screen. In a long run the pane keeps
 * only the latest lines, so the older lines are recomputed.
 */
export async function saveEventLog(
  store: Store,
  timeline: Timeline | undefined,
  savePlace: SavePlace,
): Promise<{ readonly isSaved: boolean; readonly text: string }> {
  const { state, facts, panes } = store;
  const preset = (facts.cluster.preset?.name ?? 'run').replace(/[^\w.-]+/g, '-');
  const stamp = new Date().toISOString().replace(/[:.]/g, '-');
  const file = savePlace(`paxos-tui-${preset}-${stamp}.log`);
  const matches = eventLogMatcher(state);
  let count = 0;
  let block = createMergedLines(state);
  const writeBlock = (): boolean => {
    const { items } = block;
    block = createMergedLines(state);
    count += items.length;
    return items.every((line) => file.append(`${printable(plainLogLineText(line, facts))}\n`));
  };
  const add = (lines: readonly EventLogLine[]): boolean =>
    lines.filter(matches).every((line) => {
      const isWritten = blockOf(line.event) === blockOf((block.items[0] ?? line).event) || writeBlock();
      block.add(line);
      return isWritten;
    });
  let isWanted = true;
  if (panes.eventLogFold.dropped > 0 && timeline !== undefined) {
    const look = startBackgroundSearch(store, timeline, `Saving the event log to ${file.location}`);
    const tell = (begin: number, end: number) => timeline.linesBetween(begin, end);
    await readForwards(look, tell, timeline.discarded, state.atEvent ?? timeline.total, add);
    isWanted = look.end();
  } else add(panes.eventLogFold.lines);
  writeBlock();
  const problem = file.close();
  if (problem !== null) return { isSaved: false, text: `The log file ${problem}.` };
  const lines = `${formatThousands(count)} line${count === 1 ? '' : 's'}`;
  return isWanted
    ? { isSaved: true, text: `Saved ${lines} to ${file.location}.` }
    : { isSaved: false, text: `Saved only ${lines} to ${file.location}.` };
}
