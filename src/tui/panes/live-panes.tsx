/** The log, messages, slots, diagram or charts: under the nodes, or beside a list of them. Painted without React. */
import type { EventLog } from '../../views/sentences/event-log.js';
import type { MessagesView, MessageView } from '../../views/trace/messages.js';
import type { RowSources } from '../../views/diagram/rows.js';
import { paintCharts } from './chart-pane.js';
import { diagramPageRows, paintDiagram } from './diagram-pane.js';
import { DiagramView } from './diagram-view.js';
import type { RunFacts } from '../state/facts.js';
import type { Glyphs } from '../terminal/look.js';
import { closeFrame, type FrameTab } from '../parts/frame.js';
import { protocolScreenOf } from '../../protocols/screens.js';
import { paintNodeList } from './node-list.js';
import { nodeTabs } from './node-pane.js';
import { hasLowerEdge, type Layout, wantsSmallDiagram } from './layout.js';
import {
  eventLogFilterKey,
  createLineCollector,
  eventLogName,
  paintEventLog,
  shownLineMatcher,
} from './event-log-pane.js';
import type { HighlightedEvent, PaneOptions } from '../parts/list-pane.js';
import { messageMatcher, messageFilterKey, paintMessages } from './message-pane.js';
import { areSlotsShown, columnTitleRows, type ListedSlot, paintSlots, updateSlots } from './slot-pane.js';
import {
  areChartsShown,
  isDiagramFocused,
  type LivePane,
  type State,
  isDiagramShown,
  areColumnsShown,
} from '../state/state.js';
import type { OlderItems } from '../state/whole-run.js';
import { ListWindow } from '../state/list-window.js';
import { type OverlaidRows, withOverlay } from '../parts/overlay.js';
import type { PlayMove } from '../picture/play-picture.js';
import { Row } from '../parts/rows.js';
import type { EventLogLine } from '../../views/sentences/sentence.js';
import { shownPane } from '../state/view.js';

/** The data behind the panes, and the scroll position of each pane. */
export type LivePanes = {
  /**
   * The past event that the user is viewing. The event's log lines and messages are highlighted, and are shown
   * regardless of filters.
   */
  highlightedEvent: HighlightedEvent | null;
  /** Old lines and messages that match the filter but are no longer in the panes. A replay of the run finds them. */
  olderLines: OlderItems<EventLogLine> | null;
  olderMessages: OlderItems<MessageView> | null;
  readonly eventLog: ListWindow<EventLogLine>;
  readonly messages: ListWindow<MessageView>;
  readonly slots: ListWindow<ListedSlot>;
  readonly eventLogFold: EventLog;
  readonly messagesFold: MessagesView;
  readonly diagram: DiagramView;
};

export const createLivePanes = (
  logFold: EventLog,
  messagesFold: MessagesView,
  /** The diagram takes its text from `logFold`, unless this has another `log`. */
  diagramSources: Omit<RowSources, 'log' | 'messages'> & Partial<RowSources>,
): LivePanes => ({
  highlightedEvent: null,
  olderLines: null,
  olderMessages: null,
  eventLog: new ListWindow<EventLogLine>(),
  messages: new ListWindow<MessageView>(),
  slots: new ListWindow<ListedSlot>(),
  eventLogFold: logFold,
  messagesFold,
  diagram: new DiagramView({ log: logFold, messages: messagesFold, ...diagramSources }),
});

/** Adds new lines, messages and diagram rows to the panes. */
export function updatePanes(panes: LivePanes, state: State, facts: RunFacts): void {
  panes.diagram.update(state, facts, wantsSmallDiagram(state, facts));
  updateLists(panes, state, facts);
}

/** Updates what has a selection. A diagram that just follows the run has none, and counts its updates as paints. */
export function updateSelections(panes: LivePanes, state: State, facts: RunFacts): void {
  const isFollowing = state.diagram.follow && state.eventLog.filter === '' && panes.highlightedEvent === null;
  (isFollowing ? updateLists : updatePanes)(panes, state, facts);
}

function updateLists(panes: LivePanes, state: State, facts: RunFacts): void {
  if (areSlotsShown(state, facts)) updateSlots(panes.slots, state, facts);
  if (!isDiagramShown(state)) updateLogAndMessages(panes, state, facts);
}

/** Updates log and messages, even if they are hidden. */
export function updateLogAndMessages(panes: LivePanes, state: State, facts: RunFacts): void {
  const { highlightedEvent } = panes;
  const matches = shownLineMatcher(state);
  const key = `${eventLogFilterKey(state)} ${state.eventLog.search} ${highlightedEvent?.event}`;
  panes.eventLog.update(
    panes.eventLogFold.lines,
    key,
    highlightedEvent === null ? matches : (line) => line.id >= highlightedEvent.firstLineId || matches(line),
    panes.olderLines?.items ?? null,
    () => createLineCollector(state, highlightedEvent?.firstLineId),
  );
  panes.messages.update(
    panes.messagesFold.messages,
    messageFilterKey(state),
    messageMatcher(state, facts),
    panes.olderMessages?.items ?? null,
  );
}

export function paintLivePanes(
  panes: LivePanes,
  state: State,
  facts: RunFacts,
  layout: Layout,
  glyphs: Glyphs,
): readonly string[] {
  const { livePanes, columns } = layout;
  const { highlightedEvent } = panes;
  const framed = (
    width: number,
    isFocused: boolean,
    paint: (options: PaneOptions) => readonly string[],
    rows = livePanes.rows,
  ) => {
    const edgeRows = layout.smallDiagramRows > 0 || hasLowerEdge(layout) ? 1 : 0;
    const [top = '', ...lines] = paint({ state, facts, glyphs, width: width - 2, rows: rows - edgeRows });
    return [top, ...closeFrame({ isFocused, width }, lines)].slice(0, rows);
  };
  const diagram = (rows: number): readonly string[] => {
    const tabs = layout.nodePaneRows === 0 ? nodeTabs('diagram') : [{ key: '5', name: 'Diagram', isShown: true }];
    const view = panes.diagram;
    const paint = (pane: PaneOptions) => paintDiagram({ ...pane, tabs, view, highlightedEvent });
    return framed(columns, isDiagramFocused(state), paint, rows);
  };
  if (layout.smallDiagramRows > 0) return diagram(layout.smallDiagramRows);
  if (livePanes.rows === 0) return [];
  if (isDiagramShown(state)) return diagram(livePanes.rows);
  const besideNodes = (pane: readonly string[]): readonly string[] =>
    livePanes.nodeListColumns === 0
      ? pane
      : paintNodeList(state, facts, livePanes.rows).map((row, index) => row + (pane[index] ?? ''));
  if (areChartsShown(state))
    return besideNodes(
      paintCharts(facts, columns - livePanes.nodeListColumns, livePanes.rows, livePanes.nodeListColumns === 0),
    );
  const shown = shownPaneOf(state, facts);
  const hasColumns = areColumnsShown(state);
  const tab = (key: string, name: string, pane: LivePane): FrameTab => ({
    key,
    name,
    isShown: pane === shown && !hasColumns,
  });
  const tabs = [
    tab('2', shown === 'eventLog' ? eventLogName(state, facts) : 'Log', 'eventLog'),
    tab('3', 'Messages', 'messages'),
    ...(protocolScreenOf(facts).unavailableReasons.whyNoSlots === null ? [tab('4', 'Slots', 'slots')] : []),
    ...(hasColumns ? [{ key: 'O', name: 'Columns', isShown: true }] : []),
  ];
  const list = framed(columns - livePanes.nodeListColumns, state.view.focus === 'pane', (pane) => {
    const options = { ...pane, tabs, highlightedEvent };
    const { eventLog, eventLogFold, olderLines, messages, messagesFold, olderMessages } = panes;
    if (shown === 'slots') return paintSlots({ ...options, window: panes.slots });
    return shown === 'messages'
      ? paintMessages({ ...options, window: messages, droppedCount: messagesFold.dropped, olderItems: olderMessages })
      : paintEventLog({ ...options, window: eventLog, droppedCount: eventLogFold.dropped, olderItems: olderLines });
  });
  return besideNodes(list);
}

/** The list that is visible, or that the charts cover. */
export function shownPaneOf(state: State, facts: RunFacts): LivePane {
  const pane = shownPane(state.view);
  switch (pane) {
    case 'charts':
    case 'columns':
      return 'eventLog';
    case 'slots':
      return areSlotsShown(state, facts) ? pane : 'eventLog';
    default:
      return pane;
  }
}

/** Number of lines that PgUp and PgDn scroll in the pane. */
export function panePageRows(layout: Layout, pane: LivePane): number {
  const { livePanes } = layout;
  if (pane === 'diagram') return diagramPageRows(livePanes.rows - 1, true);
  const rows = livePanes.rows - (hasLowerEdge(layout) ? 2 : 1);
  return Math.max(1, rows - (pane === 'slots' ? columnTitleRows(rows) : 0));
}

// The event log, messages, slots and diagram change with every trace record. Ink (React for terminals) is too slow for
// that, so we paint these panes ourselves. Ink 8 takes 3.5 ms of CPU time for a screen of log lines at 120x40.
//
// Ink draws one placeholder row in place of the panes. `ScreenCanvas` replaces the placeholder with our rows. It does
// so after every Ink frame, and whenever new records arrive between frames.

/** The data for painting the rows at one moment. */
type PaintInput = {
  readonly state: State;
  readonly facts: RunFacts;
  readonly panes: LivePanes;
  /** The time of the run that the picture shows. Between two records, it is ahead of `facts.elapsedMs`. */
  readonly momentMs?: number;
  readonly playMove?: PlayMove | null;
};

/** Marks where the painted rows go in Ink's output. It is a Unicode private-use character, which no text contains. */
const paintedRowsPlaceholder = '\ue000';

type PaintRows = (input: PaintInput) => readonly string[];

export class ScreenCanvas {
  #frame: readonly string[] = [];
  #paint: PaintRows = () => [];
  #overlay: OverlaidRows | null = null;

  /** Sets the function that paints the rows, and the page that lies over them. They are used from the next frame on. */
  setPainter(paint: PaintRows, overlay: OverlaidRows | null): void {
    this.#paint = paint;
    this.#overlay = overlay;
  }

  /** Stores the frame that Ink drew last. */
  setInkFrame(frame: readonly string[]): void {
    this.#frame = frame;
  }

  /** Returns all rows of the screen: Ink's last frame, with freshly painted panes inserted. */
  rows(input: PaintInput): readonly string[] {
    const frame = this.#frame;
    // The panes are painted without React. Ink draws a single placeholder row to mark where all their rows belong.
    const at = frame.findIndex((row) => row.startsWith(paintedRowsPlaceholder));
    if (at === -1) return frame;
    const rows = [...frame.slice(0, at), ...this.#paint(input), ...frame.slice(at + 1)];
    return this.#overlay === null ? rows : withOverlay(rows, this.#overlay);
  }
}

type PaintedRowsProps = {
  readonly canvas: ScreenCanvas;
  readonly paint: PaintRows;
  readonly overlay?: OverlaidRows | null;
  /** Whether the rows stay as they are until the next render. */
  readonly isStill?: boolean;
};

/**
 * Shows the rows that `paint` returns. `paint` must return the same number of rows each time, because it is also called
 * between React renders, and only a render can change the layout.
 */
export function PaintedRows({ canvas, paint, overlay = null, isStill = false }: PaintedRowsProps) {
  let rows: readonly string[] | undefined;
  const paintOnce: PaintRows = (input) => {
    rows ??= paint(input);
    return rows;
  };
  canvas.setPainter(isStill ? paintOnce : paint, overlay);
  return <Row text={paintedRowsPlaceholder} />;
}
