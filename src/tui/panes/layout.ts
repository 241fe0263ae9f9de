/** Decides which view the screen shows, and divides its rows between header, node table, panes and footer. */
import { prefersWholeRow, tableOrder } from '../../views/cluster/node-cells.js';
import type { RunFacts } from '../state/facts.js';
import { paragraphRows } from '../parts/rows.js';
import { extraHeaderRows } from './header.js';
import { protocolScreenOf } from '../protocols/protocols.js';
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
  readonly nodeTable: {
    readonly shape: NodeTableShape;
    /** Height of the table, not counting its title. At 0, the title is hidden too. */
    readonly rows: number;
    /** Number of small node cells that are placed side by side in one row. */
    readonly cellsPerRow: number;
  };
  /**
   * Number of rows for a replicated log's traffic statistics, including the title. It is 0 if there is no traffic or no
   * room.
   */
  readonly statisticsRows: number;
  /** Number of rows for the panes, including their titles, and how the panes share these rows. */
  readonly livePanes: {
    readonly rows: number;
    readonly arrangement: 'beside' | 'stacked' | 'one';
    /** Width of the event log. This is less than the full width only if the message pane is beside the log. */
    readonly eventLogColumns: number;
    /** Height of the event log, including its title. Equals `rows`, unless the message pane is below the log. */
    readonly eventLogRows: number;
  };
};

/** The node table is hidden if it would leave the diagram fewer rows than this. */
const diagramRowsWanted = 28;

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
   * diagram also replaces the node table.
   */
  readonly isDiagramShown: boolean;
}): Layout {
  const { columns, rows, nodeCount, voterCount, footerRows } = options;
  const statisticsRows = rows >= 24 ? options.statisticsRows : rows >= 20 ? Math.min(1, options.statisticsRows) : 0;
  const headerRows = headerRowsFor(rows) + (rows >= 18 ? options.extraHeaderRows : 0);
  const between = rows - headerRows - footerRows - statisticsRows;
  const cellsPerRow = Math.max(1, Math.floor(columns / nodeCellWidthMin));
  const table = nodeTableLayout({
    columns,
    nodeCount,
    voterCount,
    cellsPerRow,
    rowsMax: between - 1 - livePaneRowsWanted(rows),
  });
  // If the table mixes full rows and small cells, the cells need a title row of their own.
  const cellTitleRows = table.shape === 'cells' && nodeCount > voterCount && voterCount > 0 ? 1 : 0;
  const tableRows = Math.max(1, Math.min(table.rows + cellTitleRows, between - 1 - livePaneRowsMin(rows)));
  if (options.isDiagramShown && between - 1 - tableRows < diagramRowsWanted) {
    const room = rows - headerRows - footerRows;
    const alone = { shape: table.shape, rows: 0, cellsPerRow: cellsPerRow };
    return {
      columns,
      rows,
      headerRows,
      nodeTable: alone,
      statisticsRows: 0,
      livePanes: { rows: room, ...arrangeLivePanes(columns, room) },
    };
  }
  const live = between - 1 - tableRows;
  const cellCount = table.shape === 'all-cells' ? nodeCount : nodeCount - voterCount;
  return {
    columns,
    rows,
    headerRows,
    nodeTable: { shape: table.shape, rows: tableRows, cellsPerRow: evenCellsPerRow(cellCount, cellsPerRow) },
    statisticsRows,
    livePanes: { rows: live, ...arrangeLivePanes(columns, live) },
  };
}

function headerRowsFor(rows: number): number {
  if (rows >= 18) return 3;
  return rows >= 14 ? 2 : 1;
}

/** Preferred height of the panes below the node table. */
const livePaneRowsWanted = (rows: number): number => Math.max(livePaneRowsMin(rows), Math.floor(rows / 3));
const livePaneRowsMin = (rows: number): number => (rows >= 20 ? 6 : Math.max(3, Math.floor(rows / 3)));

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

function arrangeLivePanes(
  columns: number,
  rows: number,
): Pick<Layout['livePanes'], 'arrangement' | 'eventLogColumns' | 'eventLogRows'> {
  if (columns >= 100) {
    const messageColumns = Math.min(90, Math.floor(columns * 0.45));
    return { arrangement: 'beside', eventLogColumns: columns - messageColumns - 1, eventLogRows: rows };
  }
  if (rows >= 16) return { arrangement: 'stacked', eventLogColumns: columns, eventLogRows: Math.ceil(rows * 0.6) };
  return { arrangement: 'one', eventLogColumns: columns, eventLogRows: rows };
}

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

/** Number of rows that the footer takes. The other parts of the screen share the remaining rows. */
export function footerRowsFor(state: State): number {
  const { overlay, notice } = state;
  if (overlay?.type === 'question') return paragraphRows(overlay.text, questionSize(state)).length;
  if (overlay?.type !== 'input') return notice === null ? 1 : paragraphRows(notice.text, noticeSize(state)).length;
  const { problem } = overlay;
  return 1 + (problem === null ? hintSize(state).rowsMax : paragraphRows(problem, problemSize(state)).length);
}
