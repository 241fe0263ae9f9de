/** Keeps the rows of the open diagram, with their filter and the cursor. Formats the rows as lines. */
import { textMatcher } from '../../views/words/text-filter.js';
import type { ClusterLayout } from '../../paxos/layout.js';
import {
  decreeOfRow,
  diagramNamesOf,
  isRowAboutNode,
  rowFilterOf,
  rowSentence,
  rowHasWords,
  actingNodeNames,
  shortRowSentence,
} from '../../views/diagram/row-text.js';
import {
  type DiagramRow,
  DiagramRows,
  coversEvent,
  visibleMessages,
  isShownAtLevel,
  type RowSources,
} from '../../views/diagram/rows.js';
import { type Direction, ListWindow } from '../state/list-window.js';
import { nodesOf, type RunFacts } from '../state/facts.js';
import { filterOf, type State, isDiagramShown } from '../state/state.js';
import { diagramEvidence, shownEvidence } from '../state/guide.js';
import type { EvidenceEvents } from '../../timeline/timeline.js';
import { waitingNodes } from '../../views/cluster/waits.js';
import type { Decree, NodeId } from '../../paxos/ballot.js';
import {
  createDiagramColumns,
  diagramCharacters,
  type DiagramColumns,
  drawDiagramRow,
} from '../../views/diagram/drawing.js';
import { alignLeft, alignRight, truncate, widthOf, wrapText } from '../terminal/width.js';
import type { DiagramNames } from '../../views/diagram/diagram-words.js';

const diagramRowsMax = 5_000;
/**
 * Maximum number of new events that one repaint turns into diagram rows. If more have arrived, the older ones are
 * skipped.
 */
const eventsPerPaintMax = 100;
const skippedPaintsMax = 6;
/**
 * When the diagram opens on a long run, it builds rows for only this many of the newest events. Older events are added
 * when the user scrolls back, or if there are too few rows.
 */
const initialEventCount = 1_000;
const initialDiagramRowsMin = 100;
/** During a flood of events, the diagram skips some. It fills in the gaps after this many frames without a flood. */
const calmPaintsBeforeCatchUp = 12;

/**
 * Whether the diagram's previous frame can be reused. A user action or the once-a-second clock tick forces a repaint.
 */
const isScreenUnchanged = (one: State, other: State | null): boolean =>
  one.nowMs === other?.nowMs &&
  one.diagram === other.diagram &&
  one.evidence === other.evidence &&
  one.eventLog === other.eventLog &&
  one.overlay === other.overlay &&
  one.selected === other.selected &&
  one.view === other.view &&
  one.columns === other.columns &&
  one.rows === other.rows;

export class DiagramView {
  window = new ListWindow<DiagramRow>();
  readonly #sources: RowSources;
  #rows: DiagramRows | null = null;
  #isWhole = false;
  /**
   * Number of repaints skipped in a row. During a flood of events, the diagram would change faster than anyone can
   * read, so most frames reuse the previous rows.
   */
  #skippedPaints = 0;
  #isFlood = false;
  #calmPaints = 0;
  /**
   * What `#isQuiet` saw at the last clock tick. `newest` is a number that grows whenever a log line or message arrives.
   */
  #tick = { atMs: 0, newest: 0 };
  #state: State | null = null;
  /** The rows that were painted last. */
  paintedRows: readonly string[] = [];
  cachedLayout: { readonly key: string; readonly configuration: ClusterLayout; readonly layout: DiagramLayout } | null =
    null;
  #cachedNames: { readonly configuration: ClusterLayout; readonly diagramNames: DiagramNames } | null = null;

  constructor(sources: RowSources) {
    this.#sources = sources;
  }

  get reusesLastPaint(): boolean {
    return this.#skippedPaints > 0;
  }

  /** The number of events at the start of the run whose rows are gone. */
  get droppedEventCount(): number {
    return Math.max(0, (this.#rows?.firstEvent ?? 0) - 1);
  }

  /** Makes rows from new events. Does nothing while the diagram is closed, unless it stands under the picture. */
  update(state: State, facts: RunFacts, isUnderPicture = false): void {
    this.#skippedPaints =
      this.#isFlood && this.#skippedPaints < skippedPaintsMax && isScreenUnchanged(state, this.#state)
        ? this.#skippedPaints + 1
        : 0;
    if (this.reusesLastPaint) return;
    this.#state = state;
    const configuration = facts.cluster.preset?.configuration;
    if (!(isDiagramShown(state) || isUnderPicture) || configuration === undefined) {
      if (this.#rows !== null) this.window = new ListWindow();
      this.#rows = null;
      this.#isFlood = false;
      return;
    }
    const { level, onlySelectedNode } = state.eventLog;
    const filter = filterOf(state, 'eventLog');
    const { selected } = state;
    const isWhole = level === 'debug';
    const wanted = onlySelectedNode ? selected : null;
    const needsAll =
      isDiagramShown(state) && (!state.diagram.follow || wanted !== null || filter !== '' || facts.kind === 'recorded');
    const isCalm = this.#isQuiet(state) || this.#calmPaints >= calmPaintsBeforeCatchUp;
    const stoodAt = this.window.pointed;
    const diagramNames = this.diagramNamesFor(configuration);
    const holds = rowFilterOf(
      filter,
      nodesOf(facts).map(({ label }) => label),
      diagramNames,
    );
    // In the playground, hide rows that have no text. Such rows come from setup commands.
    const isPlayground = state.screen === 'play';
    const evidence = diagramEvidence(state);
    const { firstEvent = 0 } = state.guide ?? {};
    // Until more has happened, the start of the nodes is all that there is to show.
    const hiddenUpTo = state.atEvent !== null && state.atEvent <= firstEvent ? 0 : firstEvent;
    const key = `${level} ${onlySelectedNode ? selected : ''} ${filter} ${state.evidence?.index}`;
    const matches = (row: DiagramRow): boolean => {
      if (evidence !== undefined)
        return (
          row.nodes.length > 0 && [...evidence.proof, ...evidence.senders].some((event) => coversEvent(row, event))
        );
      if (shownEvidence(state)?.proof.some((event) => coversEvent(row, event)) === true) return true;
      if (row.event <= hiddenUpTo && row.turningPoint === null) return false;
      if (!isShownAtLevel(row, level) || (isPlayground && rowSentence(row, diagramNames) === '')) return false;
      if (wanted === null && filter === '') return true;
      const drawn = { ...row, messages: visibleMessages(row, isWhole) };
      return (wanted === null || isRowAboutNode(drawn, wanted)) && holds(drawn);
    };
    const take = (rows: DiagramRows, eventsMax: number): boolean => {
      const isFlood = rows.addNewRows(this.#sources, eventsMax);
      this.window.update(rows.rows, key, matches);
      return isFlood;
    };
    const hasGaps = this.#rows?.hasSkippedEvents === true;
    if (this.#rows !== null && isWhole === this.#isWhole && !(hasGaps && (needsAll || isCalm))) {
      this.#isFlood = take(this.#rows, needsAll ? Number.POSITIVE_INFINITY : eventsPerPaintMax);
      this.#calmPaints = this.#isFlood ? 0 : this.#calmPaints + 1;
      return;
    }
    this.#calmPaints = 0;
    this.#isWhole = isWhole;
    this.#isFlood = false;
    const steps = needsAll || hasGaps ? [] : [initialEventCount, 8 * initialEventCount];
    for (const eventsMax of [...steps, Number.POSITIVE_INFINITY]) {
      this.#rows = new DiagramRows(diagramRowsMax, isWhole);
      this.window = new ListWindow();
      if (!take(this.#rows, eventsMax) || this.window.page(1).matchCount >= initialDiagramRowsMin) break;
    }
    // The rows were rebuilt, so move the cursor back to the event that it was on.
    if (!state.diagram.follow && stoodAt !== null) {
      this.window.findNext(({ event }) => event <= stoodAt.event, -1);
    }
  }

  /** Whether the event log and the message list are both unchanged since the previous clock tick. */
  #isQuiet({ nowMs }: State): boolean {
    // Check only once per tick. Further calls in the same tick return false.
    if (nowMs === this.#tick.atMs) return false;
    const { log, messages } = this.#sources;
    const newest = (log.lines.at(-1)?.id ?? 0) + (messages.messages.at(-1)?.id ?? 0);
    const isQuiet = newest === this.#tick.newest;
    this.#tick = { atMs: nowMs, newest };
    return isQuiet;
  }

  /** Moves the cursor to the next row that contains these words. Returns false if there is no such row. */
  findNextRow(search: string, direction: Direction): boolean {
    const speech = this.#cachedNames?.diagramNames;
    if (speech === undefined) return false;
    const hasWords = (row: DiagramRow, words: string): boolean => rowHasWords(row, words, speech);
    return this.window.findNext(textMatcher(search, hasWords), direction);
  }

  decreeOf(row: DiagramRow, { eventLog: { filter, search } }: State): Decree | null {
    return (
      this.#cachedNames &&
      decreeOfRow(row, this.#cachedNames.diagramNames, (this.window.chosen !== null && search) || filter)
    );
  }

  diagramNamesFor(configuration: ClusterLayout): DiagramNames {
    if (this.#cachedNames?.configuration !== configuration) {
      this.#cachedNames = { configuration, diagramNames: diagramNamesOf(configuration) };
    }
    return this.#cachedNames.diagramNames;
  }
}

// Formats rows as lines of one width: time, lifelines and sentence. The pane paints these lines, and `export` writes
// them.

export type DiagramLayout = DiagramColumns & {
  readonly diagramNames: DiagramNames;
  readonly width: number;
  /** Writes a time of the trace; null hides the times. */
  readonly timeText: ((atMs: number) => string) | null;
  /** Whether long sentences are wrapped beside the lifelines. Otherwise they are cut. */
  readonly wrap: boolean;
  /** Whether acknowledgements and heartbeats are drawn. */
  readonly showRoutineMessages: boolean;
};

export type DiagramLine = {
  /** The time and a space; empty if times are hidden. */
  readonly time: string;
  readonly lifelines: string;
  /** The label of the acting node; empty in the continuation of a wrapped line. */
  readonly actorText: string;
  readonly text: string;
  /** Whether the line crosses all lifelines. */
  readonly isSeparator: boolean;
};

const timeColumnWidth = 9;
/**
 * Maximum fraction of the diagram's width for the lifelines (the nodes' vertical lines).
 * - `folded`: the default. Several nodes may share a column.
 * - `open`: the user has asked for one column per node.
 */
const lifelinesWidthRatioMax = { folded: 0.55, open: 0.75 } as const;
/**
 * Preferred fraction of the diagram's width for the lifelines. The sentences beside the lifelines get the remaining
 * width.
 */
const lifelinesWidthRatioWanted = 0.42;

export function diagramLayoutOf(
  options: Omit<DiagramLayout, 'columns' | 'columnWidth' | 'lifelineOffsets'> & {
    readonly configuration: ClusterLayout;
    readonly otherNodes: readonly NodeId[];
    readonly shownNodes: ReadonlySet<NodeId> | null;
    readonly showsAllColumns: boolean;
  },
): DiagramLayout {
  const { configuration, otherNodes: unconfiguredNodes, shownNodes, showsAllColumns: isUnfolded, ...layout } = options;
  const left = layout.width - (layout.timeText === null ? 0 : timeColumnWidth);
  const widthMax = Math.floor(left * (isUnfolded ? lifelinesWidthRatioMax.open : lifelinesWidthRatioMax.folded));
  const preferredWidth = Math.floor(left * lifelinesWidthRatioWanted);
  return {
    ...layout,
    ...createDiagramColumns({ configuration, unconfiguredNodes, shownNodes, isUnfolded, widthMax, preferredWidth }),
  };
}

export function columnNamesLine({ columns, columnWidth, timeText }: DiagramLayout): string {
  const names = columns.map(({ label }) => alignLeft(truncate(label, columnWidth - 1), columnWidth)).join('');
  return `${timeText === null ? '' : alignLeft('    time', timeColumnWidth)}${names}`;
}

export function diagramRowLines(row: DiagramRow, layout: DiagramLayout): readonly DiagramLine[] {
  const { diagramNames, width, timeText, wrap } = layout;
  const time = timeText === null ? '' : `${alignRight(timeText(row.atMs), timeColumnWidth - 1)} `;
  const blank = ' '.repeat(time.length);
  const sentence = shortRowSentence(row, diagramNames);
  if (row.nodes.length === 0) return separatorLines(sentence, row.turningPoint !== null, time, width, wrap);
  const lifelines = `${drawDiagramRow(row, visibleMessages(row, layout.showRoutineMessages), layout)} `;
  const room = Math.max(1, width - time.length - lifelines.length);
  const actors = actingNodeNames(row, diagramNames);
  const whole = `${actors} ${sentence}`;
  const [first = '', ...rest] = wrap ? wrapText(whole, room) : [truncate(whole, room)];
  const isNamed = first.startsWith(`${actors} `);
  const below = rest.length === 0 ? '' : `${drawDiagramRow({ ...row, nodes: [] }, [], layout)} `;
  return [
    {
      time,
      lifelines,
      actorText: isNamed ? actors : '',
      text: isNamed ? first.slice(actors.length) : first,
      isSeparator: false,
    },
    ...rest.map((text) => ({ time: blank, lifelines: below, actorText: '', text, isSeparator: false })),
  ];
}

/**
 * Formats a diagram row while the diagram shows the evidence for a violation. Uninvolved nodes are left out. If the
 * checker cites the row's event, a line starting with "!!" follows and explains what the row proves.
 */
export function evidenceRowLines(row: DiagramRow, layout: DiagramLayout, evidence: EvidenceEvents): DiagramLine[] {
  const isShown = (node: NodeId): boolean => evidence.nodes.includes(node);
  // Hide the messages from or to uninvolved nodes. A row without log lines could then be empty, so that row keeps its
  // messages to uninvolved nodes.
  const messages = row.messages.filter(({ key, to }) => isShown(key.from) && (isShown(to) || row.lines.length === 0));
  const lifelines = `${drawDiagramRow({ ...row, nodes: [] }, [], layout)} `;
  const time = layout.timeText === null ? '' : ' '.repeat(timeColumnWidth);
  const room = Math.max(1, layout.width - time.length - lifelines.length - 3);
  const marks = evidence.texts
    .filter((_, index) => coversEvent(row, evidence.proof[index] ?? 0))
    .flatMap((text) => wrapText(text, room))
    .map((text) => ({ time, lifelines, actorText: '', text: `!! ${text}`, isSeparator: false }));
  return [...diagramRowLines({ ...row, nodes: row.nodes.filter(isShown), messages }, layout), ...marks];
}

/**
 * Returns the bottom lines of a live diagram, which say which nodes are waiting and for how long. Returns no lines if
 * no node is waiting.
 */
export function waitingLines(newest: DiagramRow, layout: DiagramLayout, facts: RunFacts): readonly DiagramLine[] {
  const waits = [...waitingNodes(facts)];
  const lifelines = drawDiagramRow({ ...newest, nodes: [] }, [], layout);
  const marked = [...lifelines];
  for (const node of waits.flatMap(([, { nodes }]) => nodes)) {
    const offset = layout.lifelineOffsets.get(node);
    if (offset !== undefined) marked[offset] = diagramCharacters.waiting;
  }
  const texts = waits.map(
    ([wait, { nodes, isPredicate }]) =>
      `${actingNodeNames({ ...newest, nodes }, layout.diagramNames, isPredicate)} ${wait}`,
  );
  const time = layout.timeText === null ? '' : ' '.repeat(timeColumnWidth);
  const room = layout.width - time.length - lifelines.length - 1;
  const [first = '', ...rest] = layout.wrap ? wrapText(texts.join('; '), room) : [truncate(texts.join('; '), room)];
  const line = { time, actorText: '', isSeparator: false };
  return [
    ...(waits.length === 0 ? [] : [{ ...line, lifelines: `${marked.join('')} `, text: first }]),
    ...(rest.length === 0 ? [] : [{ ...line, lifelines: `${lifelines} `, text: truncate(rest.join(' '), room) }]),
  ];
}

/**
 * Draws a horizontal line across the diagram, labelled with `sentence`. The line is double if `isTurn` is set, which
 * marks a major event such as a chosen value.
 */
function separatorLines(
  sentence: string,
  isTurn: boolean,
  time: string,
  width: number,
  wrap: boolean,
): readonly DiagramLine[] {
  const sign = isTurn ? '═' : diagramCharacters.line;
  const room = Math.max(1, width - time.length - 5);
  const pieces = wrap ? wrapText(sentence, room) : [truncate(sentence, room)];
  return pieces.map((piece, index) => {
    const text = `${sign.repeat(3)} ${piece} `;
    const rest = sign.repeat(Math.max(0, width - time.length - widthOf(text)));
    return {
      time: index === 0 ? time : ' '.repeat(time.length),
      lifelines: '',
      actorText: '',
      text: text + rest,
      isSeparator: true,
    };
  });
}

export const plainDiagramLine = ({ time, lifelines, actorText, text }: DiagramLine): string =>
  `${time}${lifelines}${actorText}${text}`.trimEnd();
