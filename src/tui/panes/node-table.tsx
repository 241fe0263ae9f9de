/** The node table. Each node has a row or, where there is no room for rows, a small cell. */
import { maxOf } from '../../collections/long-lists.js';
import { hasClientRow, prefersWholeRow, tableOrder } from '../../views/cluster/node-cells.js';
import { Box, Text } from 'ink';
import { memo } from 'react';
import type { NodeView } from '../../views/trace/node-view.js';
import { printable } from '../../views/words/printable.js';
import type { RunFacts } from '../state/facts.js';
import { frameTop } from '../parts/frame.js';
import { nodePaneTitle } from './node-pane.js';
import { Backdrop, Row } from '../parts/rows.js';
import type { Layout } from './layout.js';
import { protocolScreenOf } from '../../protocols/screens.js';
import type { State } from '../state/state.js';
import { type Glyphs, type Look, looks } from '../terminal/look.js';
import {
  type Column,
  columnsByScreen,
  nameColumn,
  stateCharacter,
  stateColumn,
  stateTitle,
  textColumn,
  worstFaultText,
} from '../parts/column.js';
import { protocolViews } from '../../protocols/views.js';
import { pendingWordOf } from '../state/pending-requests.js';

type Props = {
  readonly state: State;
  readonly facts: RunFacts;
  readonly layout: Layout;
  readonly glyphs: Glyphs;
};

export function NodeTable({ state, facts, layout, glyphs }: Props) {
  const { columns: width, nodeTable } = layout;
  if (nodeTable.rows === 0) return null;
  const { visibleLines, linesAbove, lineCount } = tableLines(state, facts, layout);
  const protocol = protocolScreenOf(facts);
  const rowColumns = protocol
    .columns(width)
    .filter(({ isForClientsOrLearners }) => nodeTable.shape === 'rows' || !isForClientsOrLearners);
  const nodes = tableOrder(facts.cluster.nodes.values());
  const cellWidth = cellWidthOf(layout);
  const nameWidth = maxOf(
    nodes.map(({ label }) => label.length + 1),
    nameWidthMin,
  );
  const titles = (columns: readonly Column[]) =>
    columns.map((column) => (
      <Cell key={column.title} column={column} nameWidth={nameWidth} text={column.title} {...looks.dim} />
    ));
  const title = nodePaneTitle(state, 'table', layout.livePanes.rows === 0);
  const range =
    visibleLines.length < lineCount
      ? `lines ${linesAbove + 1} to ${linesAbove + visibleLines.length} of ${lineCount}`
      : '';
  const legend = nodes.some((node) => stateCharacter(node) === 'E') ? 'E won the startup election' : '';
  const side = title.isFocused ? looks.accent : looks.faint;
  const sides = (
    <Text {...side}>
      {Array<string>(1 + nodeTable.rows)
        .fill('│')
        .join('\n')}
    </Text>
  );
  // The rows begin on the frame's left side, where the pointer stands. So the frame costs the table only one column.
  return (
    <Box flexDirection="column" height={2 + nodeTable.rows}>
      <Row text={frameTop({ ...title, rightText: legend })} />
      <Box position="absolute" marginTop={1} width={width} justifyContent="space-between">
        {sides}
        {sides}
      </Box>
      <Box paddingLeft={marginWidth} width={width - 1}>
        <Box flexGrow={1} flexBasis={0} overflow="hidden">
          {titles(nodeTable.shape === 'all-cells' ? [nodesTitle] : rowColumns)}
        </Box>
        {range !== '' && <Text {...looks.dim}>{` ${range}`}</Text>}
      </Box>
      {visibleLines.map((line, index) => (
        <Box key={line[0]?.node ?? 'titles'}>
          {line.length === 0 &&
            visibleLines[index + 1]?.map(({ node }) => (
              <Box key={node} width={cellWidth} paddingLeft={marginWidth}>
                {titles(cellColumns(cellWidth))}
              </Box>
            ))}
          {line.map((node) => {
            const isWhole = hasOwnLine(node, nodeTable);
            const wholeColumns = hasClientRow(node) ? protocol.clientColumns(width) : rowColumns;
            return (
              <NodeRow
                key={node.node}
                node={node}
                facts={facts}
                columns={withPendingWord(
                  isWhole ? wholeColumns : cellColumns(cellWidth),
                  pendingWordOf(state, facts, node.node),
                )}
                nameWidth={nameWidth}
                width={isWhole ? width - 1 : cellWidth}
                pointer={node.node === state.selected ? glyphs.pointer : ''}
                isInverse={node.node === state.selected && state.view.focus === 'nodes'}
              />
            );
          })}
        </Box>
      ))}
    </Box>
  );
}

function withPendingWord(columns: readonly Column[], word: string | null): readonly Column[] {
  if (word === null) return columns;
  return columns.map((each) =>
    each.title === stateTitle ? { ...each, text: () => word, look: () => looks.warn } : each,
  );
}

/** Width of a row's left margin: the selection pointer, the node's state character and a space. */
const marginWidth = 3;
/** Minimum width of the name column. The column grows for longer names, such as those of clients that users start. */
const nameWidthMin = 5;

const nodesTitle: Column = { title: 'nodes', width: 6, text: () => '', look: () => looks.dim };

const cellWidthOf = ({ columns, nodeTable }: Layout): number => Math.floor((columns - 1) / nodeTable.cellsPerRow);

/**
 * In a large cluster, each node gets a small cell instead of a whole row. The cell has three columns: the node's name,
 * its state or worst fault, and its progress (such as the last applied slot).
 */
const cellColumns = columnsByScreen(
  [0, 36],
  [
    [[5, 5], nameColumn],
    [[9, 17], stateColumn(cellStateText)],
    [
      ['1+', '1+'],
      textColumn('progress', (node, run) => protocolViews[run.cluster.protocol].shortNodeText(node, run), cellTextLook),
    ],
  ],
);

function cellStateText(node: NodeView, facts: RunFacts): string {
  const fault = node.processState === 'up' ? worstFaultText(node, facts) : undefined;
  return fault ?? protocolScreenOf(facts).stateText(node, facts);
}

function cellTextLook({ decidedProposal }: NodeView): Look {
  return decidedProposal === null ? looks.dim : looks.good;
}

type RowProps = {
  readonly node: NodeView;
  readonly facts: RunFacts;
  readonly columns: readonly Column[];
  readonly nameWidth: number;
  readonly width: number;
  /** The pointer that marks the selected node. The pointer is always shown, whichever pane has the focus. */
  readonly pointer: string;
  /** Whether the row is inverted. The row of the selected node is inverted while the table has the focus. */
  readonly isInverse: boolean;
};

function NodeRow({ node, facts, columns, nameWidth, width, pointer, isInverse }: RowProps) {
  const character = stateCharacter(node);
  const spareWidth = columns.reduce((left, column) => left - baseWidthOf(column, nameWidth), width - marginWidth);
  // A dead node is red across its row, also when it is selected.
  const isDead = character === 'x';
  const rowLook = isInverse ? (isDead ? looks.badChip : looks.inverse) : isDead ? looks.bad : null;
  return (
    <Box width={width} overflow="hidden">
      {isInverse && <Backdrop columns={width} {...rowLook} />}
      <Box width={1} flexShrink={0}>
        {pointer !== '' && <Text {...(rowLook ?? looks.bold)}>{pointer}</Text>}
      </Box>
      <Box width={marginWidth - 1} flexShrink={0}>
        <Text {...(rowLook ?? stateCharacterLook(character))}>{character}</Text>
      </Box>
      {columns.map((column) => (
        <Cell
          key={column.title}
          column={column}
          nameWidth={nameWidth}
          text={column.text(node, facts, column.width + (column.grows ? spareWidth : 0))}
          {...(rowLook ?? column.look(node))}
        />
      ))}
    </Box>
  );
}

/** The width of a column before it grows. */
const baseWidthOf = ({ title, width }: Column, nameWidth: number): number =>
  title === nameColumn.title ? nameWidth : width;

type CellProps = Look & { readonly column: Column; readonly nameWidth: number; readonly text: string };

/**
 * A cell of the table. Most cells are unchanged from one frame to the next, so wrapping the component in React's `memo`
 * saves a quarter of Ink's work.
 */
const Cell = memo(function Cell({ column, nameWidth, text, ...look }: CellProps) {
  const width = baseWidthOf(column, nameWidth);
  const size = column.grows ? { flexBasis: width, flexGrow: 1 } : { width, flexShrink: 0 };
  const place = column.alignRight ? { justifyContent: 'flex-end' as const } : { paddingRight: 1 };
  return (
    <Box {...size} {...place}>
      {text !== '' && (
        <Text wrap="truncate" {...look}>
          {printable(text)}
        </Text>
      )}
    </Box>
  );
});

/** The text style for a result of `stateCharacter`, such as `z` (paused). */
function stateCharacterLook(character: string): Look {
  return character === 'z' || character === '?' ? looks.warn : looks.bold;
}

// Scrolling of the node table.

type TableLines = {
  /**
   * The nodes in each visible line of the table. The selected node is always visible. An empty array stands for a line
   * of column titles.
   */
  readonly visibleLines: readonly (readonly NodeView[])[];
  readonly linesAbove: number;
  readonly lineCount: number;
};

function tableLines(state: State, facts: RunFacts, { nodeTable }: Layout): TableLines {
  const nodes = tableOrder(facts.cluster.nodes.values());
  const lines = nodes.filter((node) => hasOwnLine(node, nodeTable)).map((node) => [node]);
  const cells = nodes.filter((node) => !hasOwnLine(node, nodeTable));
  if (nodeTable.shape === 'cells' && lines.length + Math.ceil(cells.length / nodeTable.cellsPerRow) < nodeTable.rows)
    lines.push([]);
  for (let index = 0; index < cells.length; index += nodeTable.cellsPerRow)
    lines.push(cells.slice(index, index + nodeTable.cellsPerRow));
  const selected = lines.findIndex((line) => line.some(({ node }) => node === state.selected));
  const linesAbove = Math.max(0, Math.min(selected - Math.floor(nodeTable.rows / 2), lines.length - nodeTable.rows));
  return { visibleLines: lines.slice(linesAbove, linesAbove + nodeTable.rows), linesAbove, lineCount: lines.length };
}

const hasOwnLine = (node: NodeView, { shape }: Layout['nodeTable']): boolean =>
  shape === 'rows' || (shape === 'cells' && prefersWholeRow(node));

/** Returns the node at a position of the table. Row 0 is the row below the titles. */
export function nodeAt(state: State, facts: RunFacts, layout: Layout, row: number, column: number): NodeView | null {
  const line = tableLines(state, facts, layout).visibleLines[row] ?? [];
  return line[line.length > 1 ? Math.floor(column / cellWidthOf(layout)) : 0] ?? null;
}
