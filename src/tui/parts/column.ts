/** Columns of the node table: their type, the columns that several protocols share, and the texts of the cells. */
import { pushAll } from '../../collections/long-lists.js';
import { hasLostVote, isAlive, isNotResponding, type NodeView } from '../../views/trace/node-view.js';
import { notRespondingWord } from '../../views/words/not-responding.js';
import { currentWaits, waitText } from '../../views/cluster/waits.js';
import type { RunFacts } from '../state/facts.js';
import { type Look, looks } from '../terminal/look.js';
import { linkFaultTexts, nodeTableFaultTexts } from '../state/faults-in-force.js';
import { ballotCell, promisedCell } from '../../views/cluster/node-cells.js';

export type Column = {
  readonly title: string;
  /**
   * Width of the column, including one space of padding. The padding is on the right, or on the left in a right-aligned
   * column.
   */
  readonly width: number;
  /** Whether the column takes the remaining width. */
  readonly grows?: boolean;
  readonly alignRight?: boolean;
  /**
   * Whether this column applies only to clients or learners. A crowded table shows clients and learners as small cells
   * instead of rows, and hides this column.
   */
  readonly isForClientsOrLearners?: boolean;
  /** Returns the text of the cell. `width` is the width of the column. */
  text(node: NodeView, facts: RunFacts, width: number): string;
  look(node: NodeView): Look;
};

type ColumnContent = Omit<Column, 'width' | 'grows'>;

/** A column's width at one screen width. 0 hides the column. '8+' means at least 8, plus any width left over. */
type WidthSpec = number | `${number}+`;

/**
 * Returns a function that selects a table's columns for a screen width. `screens` lists breakpoints, such as [40, 72,
 * 80], and each column lists one width per breakpoint. For example, a screen of width 75 uses the widths listed for 72.
 */
export function columnsByScreen(
  screens: readonly number[],
  columns: readonly (readonly [widths: readonly WidthSpec[], ColumnContent])[],
): (screenColumns: number) => readonly Column[] {
  const sets = screens.map((_, screen) =>
    columns
      .map(([widths, cells]): Column => {
        const width = widths[screen] ?? 0;
        return { ...cells, width: Number.parseInt(`${width}`, 10), grows: typeof width === 'string' };
      })
      .filter(({ width }) => width > 0),
  );
  return (screenColumns) => sets[screens.findLastIndex((least) => screenColumns >= least)] ?? [];
}

type FormatCell = Column['text'];
type CellLook = Column['look'];

export const textColumn = (title: string, text: FormatCell, look: CellLook = () => looks.plain): ColumnContent => ({
  title,
  text,
  look,
});

export const numberColumn = (title: string, text: FormatCell, look?: CellLook): ColumnContent => ({
  ...textColumn(title, text, look),
  alignRight: true,
});

export const nameColumn = textColumn(
  'node',
  ({ label }) => label,
  () => looks.bold,
);
export const pidColumn = textColumn(
  'pid',
  ({ pid }) => String(pid ?? ''),
  () => looks.dim,
);
export const ballotColumn = textColumn(...ballotCell, () => looks.accent);
export const promisedBallotColumn = textColumn(...promisedCell);
export const faultsColumn = textColumn(
  '  faults',
  (node, facts) =>
    faultTexts(node, facts)
      .map((text) => `  ${text}`)
      .join(''),
  () => looks.warn,
);

export const stateTitle = 'state';

/** The column for a node's state, such as "up". If a running node is waiting for something, that is shown instead. */
export const stateColumn = (wordOf: FormatCell): ColumnContent =>
  textColumn(
    stateTitle,
    (node, facts, width) => {
      if (isNotResponding(node)) return notRespondingWord.length < width ? notRespondingWord : 'mute';
      const word = wordOf(node, facts, width);
      const [wait] = word === 'up' ? currentWaits(node, facts) : [];
      return wait === undefined ? word : waitText(wait, width - 1);
    },
    processLook,
  );

/**
 * For narrow screens: one column with a node's state and its worst fault. The word "up" is dropped if the fault needs
 * the room. If `namesFault`, the word says it all.
 */
export const stateAndFaultColumn = (
  wordOf: FormatCell,
  namesFault?: (node: NodeView, facts: RunFacts) => boolean,
): ColumnContent =>
  stateColumn((node, facts, width) => {
    const fault = isAlive(node) ? worstFaultText(node, facts) : undefined;
    const word = wordOf(node, facts, width);
    if (fault === undefined || namesFault?.(node, facts)) return word;
    const both = `${word} ${fault}`;
    return both.length >= width && node.processState === 'up' ? fault : both;
  });

export const leaderLook = ({ isLeader }: NodeView): Look => (isLeader ? looks.leader : looks.plain);

/** The style of the lost-message count: a warning if it is above 0, else dim. */
export const lostMessagesLook = ({ lostMessages }: NodeView): Look => (lostMessages > 0 ? looks.warn : looks.dim);

function processLook(node: NodeView): Look {
  if (isNotResponding(node)) return looks.warn;
  switch (node.processState) {
    case 'up':
      return node.mustAbstain || node.lossRatio > 0 || nodeTableFaultTexts(node).length > 0 ? looks.warn : looks.plain;
    case 'paused':
      return looks.warn;
    case 'killed':
    case 'crashed':
      return looks.bad;
    case 'starting':
    case 'later':
    case 'stopped':
    case 'unheard':
      return looks.dim;
  }
}

// The state of a node as text, for users who cannot see colours.

/**
 * A character for the state of the node: `x` dead, `z` paused, `?` starting or not responding, `-` starts later,
 * `L` Paxos leader, `E` winner of the token-ring election that assigns the roles.
 */
export function stateCharacter(node: NodeView): string {
  if (node.processState === 'later') return '-';
  if (!isAlive(node)) return 'x';
  if (node.processState === 'paused') return 'z';
  if (node.processState === 'starting' || isNotResponding(node)) return '?';
  if (!node.isLeader) return ' ';
  return node.replica === null && node.userNode === undefined ? 'E' : 'L';
}

/** A replica, or a node that was started by hand, does not know at its start that it has lost a disk. */
export const isWiped = (node: NodeView, { cluster }: RunFacts): boolean =>
  node.mustAbstain || hasLostVote(node, cluster);

/** The faults of the node, the most serious one first. The list is empty without faults. */
function faultTexts(node: NodeView, facts: RunFacts, namesSide = true): readonly string[] {
  const faults: string[] = [];
  if (node.exitReason !== null) faults.push(node.exitReason);
  if (isWiped(node, facts)) faults.push('wiped: no vote');
  pushAll(faults, [...nodeTableFaultTexts(node), ...linkFaultTexts(node, facts, namesSide)]);
  if (node.refusedDatagrams > 0) faults.push(`${node.refusedDatagrams} refused`);
  return faults;
}

/** The most serious fault of a running process, in one or two words. Undefined if it has no fault. */
export function worstFaultText(node: NodeView, facts: RunFacts, namesSide = true): string | undefined {
  return isWiped(node, facts) ? 'wiped' : faultTexts(node, facts, namesSide).find((text) => text !== node.exitReason);
}
