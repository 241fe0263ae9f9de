/**
 * The rows of a space-time diagram. A row shows either one step of a node with the messages sent in that step, or a
 * divider for a cluster-wide event. Rows are built from the event log, the messages and the turning points (such as a
 * chosen value or a new leader).
 */
import { pushAll } from '../../collections/long-lists.js';
import type { NodeId } from '../../paxos/ballot.js';
import type { EventLog } from '../sentences/event-log.js';
import { type SentenceLevel, sentenceLevels, type EventLogLine } from '../sentences/sentence.js';
import type { MessagesView, MessageView } from '../trace/messages.js';
import { isRoutineMessage } from '../words/message-words.js';
import type { ClusterChange, PresenceByNode, TurningPoint, TurningPoints } from '../trace/turning-points.js';
import { retainItems } from '../../collections/update.js';
import { firstPlace } from '../../collections/binary-search.js';

export type DiagramRow = {
  /** A number that increases with each row. */
  readonly id: number;
  /** The position of the row's event in the trace, counted from 1. */
  readonly event: number;
  /** The numbers of further events that share this row, because other nodes did the same thing. */
  readonly mergedEvents: readonly number[];
  readonly atMs: number;
  /**
   * The acting nodes; empty for cluster-wide events. Several nodes share a row if they did the same thing and no
   * message passed between them.
   */
  readonly nodes: readonly NodeId[];
  /** The sent messages, one entry per receiver. An entry is updated in place when the message arrives or is lost. */
  readonly messages: readonly MessageView[];
  readonly lines: readonly EventLogLine[];
  readonly turningPoint: ClusterChange | SkippedEvents | null;
  readonly presence: PresenceByNode;
};

/** Events that came too fast to be drawn. */
type SkippedEvents = { readonly type: 'gap'; readonly skippedCount: number };

export type RowSources = {
  readonly log: Pick<EventLog, 'lines' | 'dropped'>;
  readonly messages: Pick<MessagesView, 'messages' | 'dropped'>;
  readonly turningPoints: Pick<TurningPoints, 'turningPoints' | 'dropped'>;
  /** Has the rows that heartbeats have pushed out of `log` and `messages`: see `ShownEvents`. */
  readonly shown?: {
    readonly lines: EventLog['lines'];
    readonly messages: MessagesView['messages'];
    readonly firstEvent: number;
  };
};

type MutableDiagramRow = DiagramRow & {
  readonly mergedEvents: number[];
  readonly nodes: NodeId[];
  readonly messages: MessageView[];
};
type NumberedItem = { readonly event: number };

/**
 * When two nodes do the same thing within `mergeWindowMs`, they share a diagram row. We look at most `searchedRowsMax`
 * rows back for a row to share.
 */
const mergeWindowMs = 100;
const searchedRowsMax = 24;
/** A log line that repeats within this time is hidden, unless that would leave its row without text. */
const repeatWindowMs = 2_000;

export class DiagramRows {
  readonly rows: MutableDiagramRow[] = [];
  /** The rows of earlier events were dropped; 0 if none was. */
  firstEvent = 0;
  #nextId = 0;
  #presence: PresenceByNode = new Map();

  constructor(
    private readonly rowsMax: number,
    /** Whether acknowledgements and heartbeats are drawn, too. */
    private readonly showsRoutine: boolean,
    /** Events that keep a row of their own, above all later events. */
    private readonly pinnedEvents: ReadonlySet<number> = new Set(),
    /** Whether no event moves above a row that the level `info` shows. Each such row then has a state of its own. */
    private readonly keepsOrder = false,
  ) {}

  /**
   * Whether events were skipped because they arrived too fast. To draw them, rebuild the rows with a new `DiagramRows`.
   */
  hasSkippedEvents = false;
  /** The number of the last event that was processed. */
  #event = 0;

  /**
   * Builds rows from the new log lines, messages and turning points (chosen values, new leaders). All three sources
   * must have processed the trace up to the same event. Only the newest `eventsMax` events get rows. Returns true if
   * older events were skipped.
   */
  addNewRows(sources: RowSources, eventsMax = Number.POSITIVE_INFINITY): boolean {
    const { log, messages, turningPoints } = sources;
    const newest = Math.max(
      lastEventOf(log.lines),
      lastEventOf(messages.messages),
      lastEventOf(turningPoints.turningPoints),
    );
    if (newest <= this.#event) return false;
    this.#trim();
    const passed = newest - this.#event - eventsMax;
    const from = this.#event + 1 + Math.max(0, passed);
    const lists = listsFrom(from, this.showsRoutine ? { log, messages } : sources);
    const since = Math.max(lists.firstEvent, firstCompleteEvent(turningPoints.turningPoints, turningPoints));
    if (since > from) this.firstEvent = since;
    const start = Math.max(from, since);
    const lines = new ListReader(lists.lines, start);
    const sent = new ListReader(lists.messages, start);
    const changes = new ListReader(turningPoints.turningPoints, start);
    this.#presence = changes.previousItem?.presence ?? this.#presence;
    if (passed > 0) this.#addSkippedEvents(passed);
    this.#event = newest;
    for (;;) {
      const event = Math.min(lines.nextEvent, sent.nextEvent, changes.nextEvent);
      if (event === Number.POSITIVE_INFINITY) return passed > 0;
      const turned = changes.takeEvent(event);
      this.#presence = turned.at(-1)?.presence ?? this.#presence;
      this.#add(event, lines.takeEvent(event), sent.takeEvent(event), turned);
    }
  }

  /** Hidden rows go first, so that they push out no others. */
  #trim(): void {
    const { rows, rowsMax } = this;
    if (rows.length <= rowsMax * 1.25) return;
    let excess = rows.length - rowsMax;
    if (!this.showsRoutine) retainItems(rows, (row) => isShownAtLevel(row, 'info') || excess-- <= 0);
    const dropped = rows.splice(0, rows.length - rowsMax).at(-1);
    if (dropped !== undefined) this.firstEvent = Math.max(this.firstEvent, dropped.event + 1);
  }

  #addSkippedEvents(skippedCount: number): void {
    this.hasSkippedEvents = true;
    const last = this.rows.at(-1);
    const { event = 0, atMs = 0 } = last ?? {};
    this.#push(this.#dividerRow(event, atMs, { type: 'gap', skippedCount }));
  }

  #add(event: number, lines: readonly EventLogLine[], messages: MessageView[], turns: readonly TurningPoint[]): void {
    const presence = this.#presence;
    if (lines.length + messages.length > 0) {
      const node = messages[0]?.key.from ?? lines[0]?.node ?? null;
      const atMs = lines[0]?.atMs ?? messages[0]?.sentAtMs ?? 0;
      const nodes = node === null ? [] : [node];
      const told = { id: this.#nextId, event, mergedEvents: [], atMs, nodes, messages, turningPoint: null, presence };
      const row: MutableDiagramRow = {
        ...told,
        lines: messages.length === 0 ? lines : this.#withoutRepeatedLines(lines, atMs),
      };
      const alike = this.#findMergeableRow(row);
      if (alike === null) this.#push(row);
      else {
        alike.mergedEvents.push(event);
        pushAll(alike.nodes, nodes);
        pushAll(alike.messages, messages);
      }
    }
    for (const { change, atMs } of turns) {
      if (change.type !== 'presence') this.#push(this.#dividerRow(event, atMs, change));
    }
  }

  /** Creates a divider, a horizontal line across the whole diagram. */
  #dividerRow(event: number, atMs: number, turningPoint: ClusterChange | SkippedEvents): MutableDiagramRow {
    const nothing = { mergedEvents: [], nodes: [], messages: [], lines: [] };
    return { id: this.#nextId, event, atMs, turningPoint, presence: this.#presence, ...nothing };
  }

  #push(row: MutableDiagramRow): void {
    this.#nextId++;
    this.rows.push(row);
  }

  /** Removes lines that a recent row already shows. If no line would remain, all lines are kept. */
  #withoutRepeatedLines(lines: readonly EventLogLine[], atMs: number): readonly EventLogLine[] {
    const news = lines.filter(({ level }) => level !== 'debug');
    if (news.length < 2) return lines;
    const lately = this.rows.slice(-searchedRowsMax).filter((row) => atMs - row.atMs <= repeatWindowMs);
    const isEcho = ({ text }: EventLogLine): boolean =>
      lately.some((row) => row.lines.some((line) => line.text === text));
    const fresh = news.filter((line) => !isEcho(line));
    return fresh.length === 0 ? lines : lines.filter((line) => line.level === 'debug' || fresh.includes(line));
  }

  /**
   * Finds an earlier row in which other nodes did the same thing, so that `row` can be merged into it.
   *
   * Merging moves `row` up, but an effect must stay below its cause. So a row of node A never moves past:
   * - an earlier step of A
   * - a step that sent a message to A, if the message had arrived by the time of `row`
   *
   * Faults keep their order too, since it decides who was up at the same time.
   */
  #findMergeableRow(row: MutableDiagramRow): MutableDiagramRow | null {
    const [node] = row.nodes;
    const text = toldText(row);
    if (node === undefined || text === '' || !this.#isQuiet(row) || this.pinnedEvents.has(row.event)) return null;
    for (let index = this.rows.length - 1; index >= Math.max(0, this.rows.length - searchedRowsMax); index--) {
      const earlier = this.rows[index];
      if (earlier === undefined || row.atMs - earlier.atMs > mergeWindowMs || earlier.nodes.length === 0) return null;
      if (this.pinnedEvents.has(earlier.event)) return null;
      if (earlier.nodes.includes(node) || earlier.messages.some((message) => hasArrivedAt(message, node, row.atMs))) {
        return null;
      }
      if (toldText(earlier) === text && this.#isQuiet(earlier)) return earlier;
      if (isOfFault(row) && isOfFault(earlier)) return null;
      if (this.keepsOrder && isShownAtLevel(earlier, 'info')) return null;
    }
    return null;
  }

  /** Whether the row has no message arrows to draw. */
  #isQuiet({ messages }: DiagramRow): boolean {
    return messages.length === 0 || (!this.showsRoutine && messages.every(({ message }) => isRoutineMessage(message)));
  }
}

const isOfFault = ({ lines }: DiagramRow): boolean => lines.some(({ isFault }) => isFault);

const hasArrivedAt = ({ to, endedAtMs }: MessageView, node: NodeId, atMs: number): boolean =>
  to === node && endedAtMs !== null && endedAtMs <= atMs;

/** The lines that a row's sentence tells: those above debug level, or else all that are more than a send or a save. */
export function toldLines(lines: readonly EventLogLine[]): readonly EventLogLine[] {
  const news = lines.filter(({ level }) => level !== 'debug');
  return news.length > 0 ? news : lines.filter(({ isPlumbing }) => !isPlumbing);
}

const toldText = ({ lines }: DiagramRow): string =>
  toldLines(lines)
    .map(({ text }) => text)
    .join(' ');

/**
 * Returns the first event that has certainly lost none of its log lines or messages. Old items are dropped one by one,
 * so the oldest event in `items` may be incomplete.
 */
const firstCompleteEvent = (items: readonly NumberedItem[], { dropped }: { readonly dropped: number }): number =>
  dropped === 0 ? 0 : (items[0]?.event ?? 0) + 1;

/** The lines and messages from the event `from` on. They are complete from `firstEvent` on. */
function listsFrom(
  from: number,
  { log, messages, shown }: Omit<RowSources, 'turningPoints'>,
): NonNullable<RowSources['shown']> {
  const firstEvent = firstListedEvent({ log, messages });
  const recent = { lines: log.lines, messages: messages.messages, firstEvent };
  if (shown === undefined || firstEvent <= Math.max(from, shown.firstEvent)) return recent;
  const joined = <Item extends NumberedItem>(old: readonly Item[], items: readonly Item[]): readonly Item[] => [
    ...old.filter(({ event }) => event < firstEvent),
    ...items.filter(({ event }) => event >= firstEvent),
  ];
  return { ...shown, lines: joined(shown.lines, recent.lines), messages: joined(shown.messages, recent.messages) };
}

const lastEventOf = (items: readonly NumberedItem[]): number => items.at(-1)?.event ?? 0;

export const firstListedEvent = ({ log, messages }: Pick<RowSources, 'log' | 'messages'>): number =>
  Math.max(firstCompleteEvent(log.lines, log), firstCompleteEvent(messages.messages, messages));

/** Reads a list that grows at its end and drops its oldest items. */
export class ListReader<Item extends NumberedItem> {
  #next: number;

  constructor(
    private readonly items: readonly Item[],
    firstEvent: number,
  ) {
    this.#next = firstPlace(items, ({ event }) => event >= firstEvent);
  }

  get nextEvent(): number {
    return this.items[this.#next]?.event ?? Number.POSITIVE_INFINITY;
  }

  /** The last item that was read or skipped. */
  get previousItem(): Item | undefined {
    return this.items[this.#next - 1];
  }

  takeEvent(event: number): Item[] {
    const start = this.#next;
    while (this.items[this.#next]?.event === event) this.#next++;
    return this.items.slice(start, this.#next);
  }
}

export const coversEvent = (row: DiagramRow, event: number): boolean =>
  row.event === event || row.mergedEvents.includes(event);

/** Returns the messages to draw. Acknowledgements and heartbeats are left out unless `isWhole` is set. */
export const visibleMessages = ({ messages }: DiagramRow, isWhole: boolean): readonly MessageView[] =>
  isWhole ? messages : messages.filter(({ message }) => !isRoutineMessage(message));

/**
 * Whether the diagram shows the row when the log level is `level`.
 * - A row with a log line at `level` or higher is always shown.
 * - `info` and `debug` also show chosen values, new leaders and ordinary messages.
 * - `debug` also shows routine messages, such as heartbeats and acknowledgements.
 */
export function isShownAtLevel(
  { lines, messages, turningPoint }: Pick<DiagramRow, 'lines' | 'messages' | 'turningPoint'>,
  level: SentenceLevel,
): boolean {
  const least = sentenceLevels.indexOf(level);
  if (lines.some((line) => sentenceLevels.indexOf(line.level) >= least)) return true;
  if (level === 'debug') return messages.length > 0 || turningPoint !== null;
  return level === 'info' && (turningPoint !== null || messages.some(({ message }) => !isRoutineMessage(message)));
}
