/** The playground's screen. It shows nodes, messages and timers, and the move history as text or as a diagram. */
import type { PlayState } from '../../schema/playground.js';
import { formatList, knownByText } from '../../views/words/words.js';
import { paintDiagram } from '../panes/diagram-pane.js';
import type { RunFacts } from '../state/facts.js';
import { type ScreenCanvas, PaintedRows, type LivePanes } from '../panes/live-panes.js';
import { Rows, type Segment, SegmentRow, segmentGapWidth } from '../parts/rows.js';
import { firstVisibleLine } from '../state/list-window.js';
import type { PlayList, PlayView, State } from '../state/state.js';
import { type Glyphs, looks, dim } from '../terminal/look.js';
import { padStyled, widthOf } from '../terminal/width.js';
import {
  playNodeDetailRow,
  playNodeRows,
  playListRows,
  scenarioStepRows,
  playHistoryRows,
  scenarioStepLines,
  isFollowingScenario,
} from './play-rows.js';
import { footerRowsFor } from '../panes/layout.js';

type Props = {
  readonly state: State;
  readonly facts: RunFacts;
  readonly panes: LivePanes;
  readonly canvas: ScreenCanvas;
  readonly glyphs: Glyphs;
};

export function PlayScreen({ state, facts, panes, canvas, glyphs }: Props) {
  const { columns, playView } = state;
  const { playState } = facts;
  if (playView === null || playState === null) return null;
  const layout = currentPlayLayout(state, playView, playState);
  const friends =
    layout.nodeListRows === 0 ? [] : playNodeRows(playState, playView, { rows: layout.nodeListRows, columns }, glyphs);
  const padding = Array.from({ length: layout.nodeListRows - friends.length }, () => '');
  const detail = layout.nodeDetailRows === 0 ? [] : [playNodeDetailRow(playState, playView, columns)];
  const header = <SegmentRow segments={headerSegments(playState, columns)} columns={columns} glyphs={glyphs} />;
  const above = [...friends, ...padding, ...detail];
  const lists = layout.lists.flatMap(({ pane, rows }) =>
    playListRows(playState, playView, { pane, rows, columns: layout.listColumns }, glyphs),
  );
  const rows = layout.historyRows;
  if (state.diagram.isShown) {
    const options = { state, facts, view: panes.diagram, highlightedEvent: null, width: columns, rows, glyphs };
    return (
      <>
        {header}
        <Rows rows={[...above, ...lists]} />
        <PaintedRows canvas={canvas} paint={() => paintDiagram(options)} />
        {layout.nextStepRows > 0 && (
          <Rows rows={scenarioStepRows(playState, playView, { rows: layout.nextStepRows, columns }, glyphs)} />
        )}
      </>
    );
  }
  const story = playHistoryRows(playState, playView, { rows, columns: layout.historyColumns }, glyphs);
  const body = layout.isSideBySide
    ? lists.map((row, place) => `${padStyled(row, layout.listColumns)}${dim(glyphs.verticalLine)}${story[place] ?? ''}`)
    : [...lists, ...story];
  return (
    <>
      {header}
      <Rows rows={[...above, ...body]} />
    </>
  );
}

/**
 * Segments of the header. The verdict and the chosen value are always included. The verdict's explanation is added only
 * if it fits.
 */
function headerSegments(
  { title, scenarioProgress, quorumSize, acceptorCount, verdict, ...played }: PlayState,
  columns: number,
): readonly Segment[] {
  const safety: Segment = {
    holds: { text: ' safe ', look: looks.goodChip },
    violated: { text: ` VIOLATED ${verdict.property} `, look: looks.alarm },
    unknown: { text: ' unknown ', look: looks.warnChip },
    withheld: { text: ' this Paxos has a bug ', look: looks.warnChip },
  }[verdict.state];
  const step: Segment =
    scenarioProgress === null
      ? { text: '', look: looks.dim }
      : { text: `step ${scenarioProgress.playedCount} of ${scenarioProgress.commandCount}`, look: looks.bold };
  const size: Segment = { text: `quorum ${quorumSize} of ${acceptorCount}`, look: looks.dim };
  const evidence: Segment = { text: verdict.state === 'holds' ? '' : verdict.text, look: looks.dim };
  const segments = [{ text: title, look: looks.bold }, safety, chosenValuesSegment(played), step, size];
  const used = segments.reduce((sum, { text }) => sum + (text === '' ? 0 : widthOf(text) + segmentGapWidth), 0);
  const isWhole = used + widthOf(evidence.text) < columns;
  return isWhole ? [...segments, evidence] : segments;
}

/** The chosen value, and how many nodes have learned it. If two values are chosen, both are shown without a count. */
function chosenValuesSegment({ chosenValues, friends }: Pick<PlayState, 'chosenValues' | 'friends'>): Segment {
  const [first] = chosenValues;
  if (first === undefined) return { text: 'nothing is chosen', look: looks.dim };
  if (chosenValues.length > 1)
    return { text: `${formatList(chosenValues.map(({ value }) => value))} are CHOSEN`, look: looks.bad };
  return { text: `${first.value} is CHOSEN (${knownByText(first.learnedBy, friends.length)})`, look: looks.good };
}

// Layout of the playground: the nodes at the top, then the other lists. The move history fills the remaining space.

type PlayLayout = {
  /** Number of rows for the nodes, including the title; 0 hides the list. */
  readonly nodeListRows: number;
  /** Number of rows below the node list. They describe one node, for example who has replied to it. */
  readonly nodeDetailRows: number;
  readonly lists: readonly { readonly pane: PlayList; readonly rows: number }[];
  readonly listColumns: number;
  /** Number of rows for the move history, or for the diagram if that is shown instead. */
  readonly historyRows: number;
  /** Number of rows below the diagram. These rows show the next step, with the scenario's comment on it. */
  readonly nextStepRows: number;
  readonly historyColumns: number;
  /** Whether the move history is beside the lists. */
  readonly isSideBySide: boolean;
};

const sideBySideColumnsMin = 110;

/** Maximum number of rows for a list. While the diagram is open, a list has a title and at most five lines. */
const listRowsMax = (isDrawn: boolean): number => (isDrawn ? 6 : Number.POSITIVE_INFINITY);

/** On screens with fewer rows than this, focusing the diagram hides the list of messages. */
const listsBesideDiagramRowsMin = 36;

export function currentPlayLayout(state: State, playView: PlayView, playState: PlayState): PlayLayout {
  const { columns, rows } = state;
  const isDrawn = state.diagram.isShown;
  const between = rows - 1 - footerRowsFor(state);
  const isRoomy = rows >= 18;
  const nodeListRows = isRoomy ? 1 + Math.min(playState.friends.length, Math.max(3, Math.floor(rows / 4))) : 0;
  const nodeDetailRows = isRoomy ? 1 : 0;
  const left = between - nodeListRows - nodeDetailRows;
  const { focus } = playView;
  const list: PlayList = focus === 'diagram' || (isRoomy && focus === 'friends') ? 'messages' : focus;
  const walks = isFollowingScenario(playView, playState);
  if (columns >= sideBySideColumnsMin && isRoomy && !isDrawn) {
    const timerRows = Math.max(4, Math.floor(left / 3));
    const listColumns = Math.min(64, Math.floor(columns * 0.42));
    return {
      nodeListRows,
      nodeDetailRows,
      lists: [
        { pane: 'messages', rows: left - timerRows },
        { pane: 'timers', rows: timerRows },
      ],
      listColumns,
      historyRows: left,
      nextStepRows: 0,
      historyColumns: columns - listColumns - 1,
      isSideBySide: true,
    };
  }
  const isAlone = isDrawn && focus === 'diagram' && rows < listsBesideDiagramRowsMin;
  const listRows = isAlone ? 0 : Math.max(3, Math.min(listRowsMax(isDrawn), Math.floor(left * (walks ? 0.3 : 0.45))));
  const ahead = isDrawn && walks ? scenarioStepLines(playState, playView, columns - 2).length : 0;
  const nextStepRows = Math.min(ahead, 5, Math.floor((left - listRows) / 5));
  return {
    nodeListRows,
    nodeDetailRows,
    lists: listRows === 0 ? [] : [{ pane: list, rows: listRows }],
    listColumns: columns,
    historyRows: left - listRows - nextStepRows,
    nextStepRows,
    historyColumns: columns,
    isSideBySide: false,
  };
}

// The item at a position of the screen: a line of a list, a row of the diagram, or nothing.

type PlayScreenItem =
  | { readonly list: PlayList; readonly index: number }
  /** The row of the diagram, not counting the title and the column names. */
  | { readonly diagramRow: number };

const headerRows = 1;

export function playItemAt(
  { row, column }: { readonly row: number; readonly column: number },
  state: State,
  playView: PlayView,
  playState: PlayState,
): PlayScreenItem | null {
  const layout = currentPlayLayout(state, playView, playState);
  if (column >= layout.listColumns) return null;
  const lists = [{ pane: 'friends' as const, rows: layout.nodeListRows }, ...layout.lists];
  let top = headerRows;
  for (const { pane, rows: listed } of lists) {
    const line = row - top - 1; // Line 0 is the line below the title.
    if (line >= 0 && line < listed - 1) {
      const count = playState[pane].length;
      const index = firstVisibleLine(count, listed - 1, playView.selected[pane]) + line;
      return index < count ? { list: pane, index } : null;
    }
    top += listed + (pane === 'friends' ? layout.nodeDetailRows : 0);
  }
  const diagramRow = row - top - 2;
  return state.diagram.isShown && diagramRow >= 0 && diagramRow < layout.historyRows - 2 ? { diagramRow } : null;
}
