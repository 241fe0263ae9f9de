/** Decides which view the screen shows, and divides its rows between header, nodes, lists and footer. */
import { prefersWholeRow, tableOrder } from '../../views/cluster/node-cells.js';
import type { RunFacts } from '../state/facts.js';
import { paragraphRows } from '../parts/rows.js';
import { type Arrangement, arrange } from '../picture/arrange.js';
import type { Picture } from '../picture/model.js';
import { extraHeaderRows } from './header.js';
import { protocolScreenOf } from '../../protocols/screens.js';
import { widthOf } from '../terminal/width.js';
import { printable } from '../../views/words/printable.js';
import { currentListPage, type State } from '../state/state.js';

export const screenColumnsMin = 40;
export const screenRowsMin = 10;

/**
 * The shape of the node table. A node gets either a full row or a small cell. Several cells fit in one row.
 * - 'rows': every node has a full row.
 * - 'cells': proposers, acceptors, replicas and hosted programs have full rows. All other nodes have cells.
 * - 'all-cells': every node has a cell.
 */
type NodeTableShape = 'rows' | 'cells' | 'all-cells';

export type Layout = {
  readonly columns: number;
  readonly rows: number;
  readonly headerRows: number;
  /** Height of the pane that shows the nodes, including its frame; 0 if it is hidden. */
  readonly nodePaneRows: number;
  /** The places of the picture's cards; null if the pane shows the table. */
  readonly picture: Arrangement | null;
  readonly nodeTable: {
    readonly shape: NodeTableShape;
    /** Height of the table, not counting its frame and the titles of its columns; 0 if it is hidden. */
    readonly rows: number;
    /** Number of small node cells that are placed side by side in one row. */
    readonly cellsPerRow: number;
  };
  /**
   * Number of rows for a replicated log's traffic statistics, including the title. It is 0 if there is no traffic or no
   * room.
   */
  readonly statisticsRows: number;
  readonly livePanes: {
    /** Height of the lists, including their frame; 0 if they are hidden. */
    readonly rows: number;
    readonly arrangement: 'beside' | 'one';
    /** Width of the event log with its frame. This is less than the full width if the messages are beside it. */
    readonly eventLogColumns: number;
  };
};

/** The nodes are hidden if they would leave the diagram fewer rows than this. */
const diagramRowsWanted = 28;
/** A shorter screen shows only the pane that has the focus. */
const twoPanesRowsMin = 16;
const besideColumnsMin = 150;
/** The upper and lower edge of a frame. */
const frameRows = 2;

/** Minimum width of a cell. */
const nodeCellWidthMin = 26;

export function isScreenTooSmall(columns: number, rows: number): boolean {
  return columns < screenColumnsMin || rows < screenRowsMin;
}

/** Divides the screen among its parts. If space is short, the node table packs several nodes into one row. */
export function screenLayoutOf(options: {
  readonly columns: number;
  readonly rows: number;
  readonly nodeCount: number;
  /** Number of proposers, acceptors, replicas and hosted programs. In a crowded table, these nodes get a row first. */
  readonly voterCount: number;
  readonly footerRows: number;
  /** Extra rows that the header needs for a long status sentence. */
  readonly extraHeaderRows: number;
  /** Preferred height of the statistics pane of a replicated log. */
  readonly statisticsRows: number;
  /**
   * Whether the diagram is open. The diagram replaces the event log and the message pane. On a short screen, the
   * diagram also replaces the nodes.
   */
  readonly isDiagramShown: boolean;
  readonly areNodesFocused: boolean;
  /** The picture, if it is wanted. Where it does not fit, the table takes its place. */
  readonly picture: Picture | null;
}): Layout {
  const { columns, rows, footerRows, isDiagramShown } = options;
  const ownHeaderRows = rows >= 14 ? 2 : 1;
  const headerRows = ownHeaderRows + (rows >= 18 ? options.extraHeaderRows : 0);
  const between = rows - headerRows - footerRows;
  const hasTwoPanes = rows >= twoPanesRowsMin;
  // The lists make room for a longer header or footer as long as they can, so that the nodes keep their shape.
  const usualRoom = rows - ownHeaderRows - 1 - livePaneRowsWanted(rows);
  const room = hasTwoPanes ? Math.min(usualRoom, between - livePaneRowsMin) : between;
  const picture = options.picture && arrange(options.picture, columns - 2, room - frameRows);
  const table = tableWithin(picture === null ? room : 0, options);
  const usedRows =
    picture === null ? frameRows + 1 + table.nodeTable.rows + table.statisticsRows : frameRows + picture.height;
  const isHidden = isDiagramShown ? between - usedRows < diagramRowsWanted : !hasTwoPanes && !options.areNodesFocused;
  const nodePaneRows = isHidden ? 0 : hasTwoPanes ? usedRows : between;
  const isBeside = columns >= besideColumnsMin;
  const hasTable = !isHidden && picture === null;
  return {
    columns,
    rows,
    headerRows,
    nodePaneRows,
    picture: isHidden ? null : picture,
    nodeTable: { ...table.nodeTable, rows: hasTable ? nodePaneRows - frameRows - 1 - table.statisticsRows : 0 },
    statisticsRows: hasTable ? table.statisticsRows : 0,
    livePanes: {
      rows: between - nodePaneRows,
      arrangement: isBeside ? 'beside' : 'one',
      eventLogColumns: isBeside ? columns - Math.min(92, Math.floor(columns * 0.47)) : columns,
    },
  };
}

/** Preferred height of the lists below the nodes, with their frame. */
const livePaneRowsWanted = (rows: number): number => (rows < 20 ? 4 : rows < 30 ? 6 : Math.floor(rows / 4));
const livePaneRowsMin = 3;

/** Lays out the table and the statistics in a pane of at most `paneRows` rows. */
function tableWithin(
  paneRows: number,
  options: Parameters<typeof screenLayoutOf>[0],
): Pick<Layout, 'nodeTable' | 'statisticsRows'> {
  const { columns, nodeCount, voterCount } = options;
  const statisticsRows = Math.min(options.statisticsRows, paneRows >= 14 ? Infinity : paneRows >= 10 ? 1 : 0);
  const rowsMax = paneRows - frameRows - 1 - statisticsRows;
  const cellsPerRow = Math.max(1, Math.floor(columns / nodeCellWidthMin));
  const { shape, rows } = nodeTableLayout({ columns, nodeCount, voterCount, cellsPerRow, rowsMax });
  // If the table mixes full rows and small cells, the cells need a title row of their own.
  const cellTitleRows = shape === 'cells' && nodeCount > voterCount && voterCount > 0 ? 1 : 0;
  const cellCount = shape === 'all-cells' ? nodeCount : nodeCount - voterCount;
  return {
    nodeTable: {
      shape,
      rows: Math.max(1, Math.min(rows + cellTitleRows, rowsMax)),
      cellsPerRow: evenCellsPerRow(cellCount, cellsPerRow),
    },
    statisticsRows,
  };
}

/** Chooses the most detailed node table that fits. If no table fits, the least detailed one scrolls. */
function nodeTableLayout(options: {
  readonly columns: number;
  readonly nodeCount: number;
  readonly voterCount: number;
  readonly cellsPerRow: number;
  readonly rowsMax: number;
}): { readonly shape: NodeTableShape; readonly rows: number } {
  const { columns, nodeCount, voterCount, cellsPerRow, rowsMax } = options;
  const cells = voterCount + Math.ceil((nodeCount - voterCount) / cellsPerRow);
  const allCells = Math.ceil(nodeCount / cellsPerRow);
  if (columns < 60) return { shape: 'all-cells', rows: allCells };
  if (nodeCount <= rowsMax) return { shape: 'rows', rows: nodeCount };
  if (cells <= rowsMax || allCells >= cells) return { shape: 'cells', rows: cells };
  return { shape: cells <= rowsMax + 2 ? 'cells' : 'all-cells', rows: cells <= rowsMax + 2 ? cells : allCells };
}

/** Returns how many cells to put in each row. Spreads them evenly to make them wider: 3 + 3, not 5 + 1. */
const evenCellsPerRow = (cellCount: number, cellsPerRowMax: number): number =>
  Math.ceil(cellCount / Math.max(1, Math.ceil(cellCount / cellsPerRowMax))) || cellsPerRowMax;

export function currentLayout(state: State, facts: RunFacts): Layout {
  const nodes = tableOrder(facts.cluster.nodes.values());
  return screenLayoutOf({
    columns: state.columns,
    rows: state.rows,
    nodeCount: nodes.length,
    voterCount: nodes.filter(prefersWholeRow).length,
    footerRows: footerRowsFor(state),
    extraHeaderRows: extraHeaderRows(state, facts),
    isDiagramShown: state.diagram.isShown,
    areNodesFocused: state.focus === 'nodes',
    picture: state.nodeView === 'picture' && nodes.length > 0 ? protocolScreenOf(facts).picture(facts) : null,
    statisticsRows: protocolScreenOf(facts).statisticsRowsWanted,
  });
}

/** The view that fills the screen between header and footer. */
type ActiveView = 'home' | 'run' | 'play' | 'help' | 'page' | 'list';

export function activeViewOf(state: State): ActiveView {
  if (currentListPage(state) !== null) return 'list';
  switch (state.overlay?.type) {
    case undefined:
    case 'question':
    case 'input':
      return state.screen === 'home' || state.screen === 'play' ? state.screen : 'run';
    case 'help':
      return 'help';
    default:
      return 'page';
  }
}

export const yesNoText = ' y/N ';

/**
 * Maximum height of the footer. The limit leaves room for a header, one node and a small pane even on the shortest
 * screen.
 */
const footerRowsMax = ({ rows }: State): number => (rows < 20 ? 4 : 6);

export const questionSize = (state: State) => ({
  columns: state.columns - yesNoText.length - 1,
  rowsMax: footerRowsMax(state),
});
export const noticeSize = (state: State) => ({ columns: state.columns - 1, rowsMax: footerRowsMax(state) });
/** The room for an error message about the typed input. */
export const problemSize = (state: State) => ({ columns: state.columns - 1, rowsMax: footerRowsMax(state) - 1 });
/**
 * The space for the hint below the input line. All `rowsMax` rows are reserved, so that the layout does not jump when
 * the hint changes during typing.
 */
export const hintSize = ({ columns }: State) => ({
  columns: columns - 1,
  rowsMax: columns < 60 ? 3 : columns < 140 ? 2 : 1,
});

/** Whether the footer can begin with the keys that propose, kill, restart and set a loss. */
export const hasRoomForStandingKeys = ({ screen, overlay, guide, evidence, columns }: State): boolean =>
  screen === 'run' && overlay === null && guide === null && evidence === null && columns >= 60;

/** The width of " p propose  X kill  r restart  l loss  ". */
const standingKeysWidth = 39;

/** Where the notice is shown, relative to the keys of the footer. */
export function noticePlaceOf(state: State): 'beside' | 'above' | 'instead' {
  if (!hasRoomForStandingKeys(state)) return 'instead';
  if (widthOf(printable(state.notice?.text ?? '')) <= state.columns - standingKeysWidth) return 'beside';
  return state.rows < 14 ? 'instead' : 'above';
}

/** Number of rows that the footer takes. The other parts of the screen share the remaining rows. */
export function footerRowsFor(state: State): number {
  const { overlay, notice } = state;
  if (overlay?.type === 'question') return paragraphRows(overlay.text, questionSize(state)).length;
  if (overlay?.type !== 'input') {
    if (notice === null) return 1;
    return paragraphRows(notice.text, noticeSize(state)).length + (noticePlaceOf(state) === 'above' ? 1 : 0);
  }
  const { problem } = overlay;
  return 1 + (problem === null ? hintSize(state).rowsMax : paragraphRows(problem, problemSize(state)).length);
}
