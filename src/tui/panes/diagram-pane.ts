/** Paints the space-time diagram: the names of its columns, its rows, and the details of the row at the cursor. */
import type { Role, ClusterLayout } from '../../paxos/layout.js';
import { tableOrder } from '../../views/cluster/node-cells.js';
import type { NodeId } from '../../paxos/ballot.js';
import { diagramCharacters } from '../../views/diagram/drawing.js';
import { actingNodeNames, rowSentence } from '../../views/diagram/row-text.js';
import { type DiagramRow, coversEvent } from '../../views/diagram/rows.js';
import { messageWords } from '../../views/words/message-words.js';
import type { MessageView } from '../../views/trace/messages.js';
import { formatCount, formatList } from '../../views/words/words.js';
import {
  type DiagramLayout,
  diagramLayoutOf,
  type DiagramLine,
  columnNamesLine,
  diagramRowLines,
  evidenceRowLines,
  plainDiagramLine,
  type DiagramView,
  waitingLines,
} from './diagram-view.js';
import { clockCell, runningMsBetween } from '../state/clock.js';
import { decisionUnitIn, isHostedRun, nodesOf, type RunFacts } from '../state/facts.js';
import { accent, bad, bold, dim, good, inverse, type Paint, plainPaint, warn } from '../terminal/look.js';
import {
  emptyListReason,
  type HighlightedEvent,
  listCountText,
  listPaneRows,
  listSettingsOf,
  listTitleParts,
  type ListView,
  noMessagesText,
  type PaneOptions,
  titleRow,
  unrecordedText,
} from '../parts/list-pane.js';
import { isDiagramFocused, type State } from '../state/state.js';
import { diagramEvidence, shownEvidence } from '../state/guide.js';
import { alignLeft, truncate, padStyled, widthOf, wrapText } from '../terminal/width.js';
import type { DiagramNames } from '../../views/diagram/diagram-words.js';
import { formatDuration } from '../../views/words/figures.js';

type DiagramPaneOptions = PaneOptions & {
  readonly view: DiagramView;
  readonly highlightedEvent: HighlightedEvent | null;
};

/** Number of rows above the diagram: the title and the names of the columns. */
const titleRows = 2;

/** Number of rows for the details, including their title. The smallest screens have no details. */
const detailRows = (rows: number): number => (rows >= 36 ? 8 : rows >= 17 ? 5 : rows >= 11 ? 3 : 0);

export const diagramPageRows = (rows: number, isChosen: boolean): number =>
  Math.max(1, rows - titleRows - (isChosen ? detailRows(rows) : 0));

/** Paints the pane as exactly `rows` rows, each exactly `width` columns wide. */
export function paintDiagram(options: DiagramPaneOptions): readonly string[] {
  const { view, rows } = options;
  if (!view.reusesLastPaint || view.paintedRows.length !== rows) view.paintedRows = repaintDiagram(options);
  return view.paintedRows;
}

function repaintDiagram(options: DiagramPaneOptions): readonly string[] {
  const { state, facts, view, highlightedEvent, width, rows, glyphs } = options;
  const configuration = facts.cluster.preset?.configuration;
  const { window } = view;
  const { chosen } = window;
  const room = diagramPageRows(rows, chosen !== null);
  const page = window.page(room);
  const layout = configuration === undefined ? null : cachedDiagramLayout(state, facts, view, configuration, width);
  const evidence = shownEvidence(state);
  // The bottom lines say which nodes are waiting and for how long. They are omitted in the playground, which has no
  // running clock, and while the diagram shows the evidence for a violation.
  const newest = window.follows && state.screen !== 'play' && evidence === undefined ? page.items.at(-1) : undefined;
  const waiting = layout === null || newest === undefined ? [] : waitingLines(newest, layout, facts);
  const drawnRows =
    layout === null
      ? []
      : window.paint(page, Math.max(1, room - waiting.length), (row) => {
          const lines = rowLines(row, layout, state);
          if (chosen === null && evidence?.proof.some((event) => coversEvent(row, event)) === true)
            return lines.map((line) => bad(inverse(alignLeft(plainDiagramLine(line), width))));
          const isMarked =
            chosen === null ? highlightedEvent !== null && coversEvent(row, highlightedEvent.event) : row === chosen;
          return lines.map((line) => paintDiagramLine(line, row, width, isMarked));
        });
  const lines = [
    ...drawnRows,
    ...(newest === undefined
      ? []
      : waiting.map((line) => paintDiagramLine(line, { ...newest, nodes: [], lines: [] }, width, false))),
  ];
  const list: ListView = {
    ...listSettingsOf(state, 'eventLog', facts),
    itemNoun: 'row',
    canSearchOlder: false,
    newerCount: window.follows ? null : window.newer,
    matchCount: page.matchCount,
    droppedCount: view.droppedEventCount,
    olderItems: null,
  };
  const isPlayground = state.screen === 'play';
  const hasHint = !isPlayground && evidence === undefined && window.follows && list.filter + list.search === '';
  const pane = listPaneRows({
    name: 'Diagram',
    tabs: options.tabs,
    isFocused: isDiagramFocused(state),
    parts: listTitleParts(list, {
      followKey: isPlayground ? 'Esc' : 'F',
      hint: hasHint ? `f filter (such as ${filterExample(facts)})` : '',
    }),
    countText: listCountText({ ...list, droppedCount: 0 }, facts),
    headRows: layout === null ? [] : [paintColumnNames(layout, state, list.droppedCount)],
    lines,
    emptyReason: unrecordedText('messages', facts) ?? emptyListReason(list, facts, noMessagesText(list)),
    width,
    rows: titleRows + room,
    glyphs,
  });
  const details = chosen === null || layout === null ? [] : rowDetails(chosen, options, layout.diagramNames);
  return padRows([...pane, ...details], rows, width);
}

function rowLines(row: DiagramRow, layout: DiagramLayout, state: State): readonly DiagramLine[] {
  const evidence = shownEvidence(state);
  if (evidence === undefined || row.nodes.length === 0) return diagramRowLines(row, layout);
  const nodes = diagramEvidence(state)?.nodes ?? [...layout.lifelineOffsets.keys()];
  return evidenceRowLines(row, layout, { ...evidence, nodes });
}

/** The visible page of the diagram as plain text, for the clipboard. */
export function plainDiagramText(state: State, facts: RunFacts, view: DiagramView, rows: number): string {
  const configuration = facts.cluster.preset?.configuration;
  if (configuration === undefined) return '';
  const layout = cachedDiagramLayout(state, facts, view, configuration, state.columns - 2);
  const { items, itemsBelow } = view.window.page(diagramPageRows(rows, view.window.chosen !== null));
  return [
    columnNamesLine(layout).trimEnd(),
    ...[...items, ...itemsBelow].flatMap((row) => rowLines(row, layout, state).map(plainDiagramLine)),
  ].join('\n');
}

/** Returns the layout for these nodes and settings. The layout is cached until a node or setting changes. */
function cachedDiagramLayout(
  state: State,
  { cluster, events }: RunFacts,
  view: DiagramView,
  configuration: ClusterLayout,
  width: number,
): DiagramLayout {
  const { eventLog, diagram, screen } = state;
  const ofEvidence = diagramEvidence(state)?.nodes;
  const shown = ofEvidence ?? tableOrder(cluster.nodes.values()).map(({ node }) => node);
  const key = [
    shown.length,
    ofEvidence,
    diagram.showsAllColumns,
    screen,
    width,
    eventLog.showTimes,
    eventLog.wrap,
    eventLog.level,
  ].join();
  if (view.cachedLayout?.key === key && view.cachedLayout.configuration === configuration)
    return view.cachedLayout.layout;
  const layout = diagramLayoutOf({
    configuration,
    otherNodes: shown,
    shownNodes: new Set(shown),
    showsAllColumns: diagram.showsAllColumns || screen === 'play' || ofEvidence !== undefined,
    diagramNames: view.diagramNamesFor(configuration),
    width,
    // The playground has no running clock.
    timeText: eventLog.showTimes && screen !== 'play' ? (atMs) => clockCell({ events }, atMs) : null,
    wrap: eventLog.wrap,
    showRoutineMessages: eventLog.level === 'debug',
  });
  view.cachedLayout = { key, configuration, layout };
  return layout;
}

const padRows = (lines: readonly string[], rows: number, width: number): string[] => [
  ...lines.slice(0, rows),
  ...Array<string>(Math.max(0, rows - lines.length)).fill(' '.repeat(width)),
];

/**
 * Paints the column headings and highlights the selected node's column. A column for several nodes takes the name of
 * the selected one. The room beside them says which rows are gone.
 */
function paintColumnNames(layout: DiagramLayout, state: State, droppedEventCount: number): string {
  const { columnWidth, columns, width } = layout;
  const { selected } = state;
  const start = columnNamesLine({ ...layout, columns: [] });
  const names = columns.map(({ nodes, label }) => {
    const isSelected = selected !== null && nodes.includes(selected);
    const name = isSelected && nodes.length > 1 ? layout.diagramNames.label(selected) : label;
    const text = truncate(name, columnWidth - 1);
    const paint = nodes.length === 1 ? columnPaint(nodes[0]) : dim;
    return (isSelected ? inverse(text) : paint(text)) + ' '.repeat(columnWidth - text.length);
  });
  const note = droppedEventCount === 0 ? '' : ` first ${formatCount(droppedEventCount, 'event')} dropped`;
  const room = Math.max(0, width - widthOf(start) - columns.length * columnWidth);
  return padStyled(dim(start) + names.join('') + warn(truncate(note, room)), width);
}

const columnPaint = (node: NodeId | undefined): Paint => (node === undefined ? plainPaint : bold);
/** Matches a part of a diagram row that has one colour: a stretch of lifelines, a lost-message mark, or an arrow. */
const lifelinePattern = new RegExp(
  `[${diagramCharacters.lifeline}${diagramCharacters.paused}${diagramCharacters.gone} ` +
    `]+|${diagramCharacters.lost}|[^${diagramCharacters.lifeline}${diagramCharacters.paused}${diagramCharacters.gone}${diagramCharacters.lost} ]+`,
  'g',
);

function paintDiagramLine(line: DiagramLine, row: DiagramRow, width: number, isMarked: boolean): string {
  if (isMarked) return inverse(alignLeft(plainDiagramLine(line), width));
  const { time, lifelines, actorText, text, isSeparator } = line;
  if (isSeparator) {
    const paint = row.turningPoint === null ? dim : row.turningPoint.type === 'chosen' ? good : accent;
    return padStyled(dim(time) + paint(text), width);
  }
  const own = columnPaint(row.nodes[0]);
  const drawn = lifelines.replace(lifelinePattern, (part) => {
    if (part === diagramCharacters.lost) return bad(part);
    return part.includes(diagramCharacters.lifeline) ||
      part.includes(diagramCharacters.gone) ||
      part.includes(diagramCharacters.paused) ||
      part.trim() === ''
      ? dim(part)
      : own(part);
  });
  const isWarning = row.lines.some(({ level }) => level === 'warning' || level === 'error');
  const isQuiet = row.lines.every(({ level }) => level === 'debug');
  const paint = isWarning ? warn : isQuiet ? dim : plainPaint;
  return padStyled(dim(time) + drawn + own(actorText) + paint(text), width);
}

/** Paints the details of the selected row: what happened, why, and whether each message arrived. */
function rowDetails(row: DiagramRow, options: DiagramPaneOptions, diagramNames: DiagramNames): readonly string[] {
  const { facts, width, rows, glyphs } = options;
  const room = detailRows(rows);
  if (room === 0) return [];
  const rightText = `Enter: ${options.state.screen === 'play' ? 'rewind' : 'jump'} to this time, y: explain decision`;
  const name = `Event ${row.event}`;
  const title = titleRow({ name, focused: false, parts: [], rightText, width, glyphs });
  const lesson = facts.selectedRow?.explanation ?? [];
  const isTaught = lesson.length > 0 && row.lines.filter(({ level }) => level !== 'debug').length < 2;
  const own = isTaught ? [] : [`${actingNodeNames(row, diagramNames)} ${rowSentence(row, diagramNames)}.`.trimStart()];
  const sent = sentMessagesText(row.messages, diagramNames, facts);
  const text = wrapText([...own, ...lesson].join(' '), width - 2).slice(0, room - (sent === '' ? 1 : 2));
  const lines = text.map((line) => alignLeft(` ${line}`, width));
  return [title, ...lines, ...(sent === '' ? [] : [accent(alignLeft(` ${sent}`, width))])];
}

/** Lists messages and their receivers, such as "prepare 1.p2 to a3, a4 (lost), a5 after 3 ms". */
function sentMessagesText(messages: readonly MessageView[], diagramNames: DiagramNames, facts: RunFacts): string {
  const byWords = new Map<string, string[]>();
  for (const message of messages) {
    const words = messageWords(message.message, diagramNames);
    const receivers = byWords.get(words) ?? [];
    byWords.set(words, receivers);
    receivers.push(`${diagramNames.label(message.to)}${deliveryText(message, facts)}`);
  }
  return [...byWords].map(([words, receivers]) => `${words} to ${formatList(receivers)}`).join('; ');
}

function deliveryText(message: MessageView, facts: RunFacts): string {
  return ` ${deliveryDelayText(message, facts) ?? `(${messageStateText(message)})`}`;
}

/** Returns a text such as "after 3 ms", or null if the message was not delivered in time. */
export function deliveryDelayText({ state, endedAtMs, sentAtMs }: MessageView, facts: RunFacts): string | null {
  if (endedAtMs === null || (state !== 'delivered' && state !== 'duplicated')) return null;
  const delayMs = runningMsBetween(facts, sentAtMs, endedAtMs);
  return `after ${formatDuration(delayMs)}${state === 'duplicated' ? ', twice' : ''}`;
}

export const messageStateText = ({ state, stateDetail }: MessageView): string =>
  stateDetail === '' ? state : `${state}: ${stateDetail}`;

/** Returns a text with example filters for this run: a node, a ballot and a decree, as in "a3, 1.p0 or decree 0". */
export function filterExample(facts: RunFacts): string {
  const labelWith = (...roles: readonly Role[]): string =>
    nodesOf(facts).find((node) => node.roles.some((role) => roles.includes(role)))?.label ?? 'a node';
  if (isHostedRun(facts)) return `${nodesOf(facts)[0]?.label ?? 'a node'} or a word in a message`;
  return (
    `${labelWith('acceptor', 'replica')}, 1.${labelWith('proposer', 'replica')} ` + `or ${decisionUnitIn(facts)} 0`
  );
}
