/**
 * Draws the space-time diagram: arranges the columns, then draws lifelines and arrows. Normally each node has its own
 * column, but a role with many nodes may get one shared column.
 */
import { maxOf, minOf } from '../../collections/long-lists.js';
import type { NodeId } from '../../paxos/ballot.js';
import { allNodes, labelOf, rolesOf } from '../../paxos/configuration.js';
import type { ClusterLayout, Role } from '../../paxos/layout.js';
import type { MessageView } from '../trace/messages.js';
import type { DiagramRow } from './rows.js';

type DiagramColumn = { readonly nodes: readonly NodeId[]; readonly label: string };

export type DiagramColumns = {
  readonly columns: readonly DiagramColumn[];
  /** Number of characters from one lifeline to the next. */
  readonly columnWidth: number;
  /** The position of each node's lifeline, in characters. */
  readonly lifelineOffsets: ReadonlyMap<NodeId, number>;
};

/**
 * Returns the nodes in the order in which messages travel: clients, proposers, acceptors, learners. In a replicated
 * log, the order is clients, then replicas. A node with several roles is placed by its first role.
 */
export function lifelineOrder(configuration: ClusterLayout): readonly NodeId[] {
  const { clients, proposers, acceptors, learners } = configuration;
  return [...new Set([...clients, ...proposers, ...acceptors, ...learners, ...allNodes(configuration)])];
}

/**
 * Returns the nodes that need a column in the diagram.
 * - `listedNodes`: the nodes in `configuration`. A node with the role 'service' counts only if it appears in `rows`.
 * - `otherNodes`: all other nodes that act in `rows`, such as clients started by hand.
 */
export function nodesInDiagram(
  rows: readonly DiagramRow[],
  configuration: ClusterLayout,
): { readonly listedNodes: readonly NodeId[]; readonly otherNodes: readonly NodeId[] } {
  const active = new Set(rows.flatMap(({ nodes, messages }) => [...nodes, ...messages.map(({ to }) => to)]));
  const listedNodes = lifelineOrder(configuration).filter(
    (node) => active.has(node) || !rolesOf(configuration, node).includes('service'),
  );
  const acting = new Set(rows.flatMap(({ nodes }) => nodes));
  return { listedNodes, otherNodes: [...acting].filter((node) => !listedNodes.includes(node)) };
}

/** A role with more nodes than this may be folded into one shared column. */
const separateColumnsMax = 3;
/**
 * Roles whose nodes normally share a column if there are many. Acceptors and replicas share one only as a last resort.
 */
const foldableRoles: readonly Role[] = ['client', 'learner'];
/**
 * If the diagram is too wide, all nodes of a role can share one column. We try these sets of roles in order, until the
 * diagram fits.
 */
const foldableRoleSets: readonly (readonly Role[])[] = [[], ['client'], ['learner'], foldableRoles];
const columnWidthMin = 4;
const columnWidthMax = 8;

/**
 * Lays out the diagram's columns within a total width of `widthMax`. If space is short, all nodes of a role share a
 * column. `unconfiguredNodes` are clients that were started by hand, and so are missing from `configuration`.
 */
export function createDiagramColumns(options: {
  readonly configuration: ClusterLayout;
  readonly unconfiguredNodes: readonly NodeId[];
  /** The nodes to show; null shows all. */
  readonly shownNodes: ReadonlySet<NodeId> | null;
  readonly isUnfolded: boolean;
  readonly widthMax: number;
  /** The preferred total width of the columns. The rest of the line holds the row's description. */
  readonly preferredWidth?: number;
}): DiagramColumns {
  const { configuration, unconfiguredNodes, shownNodes, isUnfolded, widthMax, preferredWidth = widthMax } = options;
  const all = [...new Set([...lifelineOrder(configuration), ...unconfiguredNodes])];
  const nodes = shownNodes === null ? all : all.filter((node) => shownNodes.has(node));
  const fitting = (columns: readonly DiagramColumn[]): boolean => columns.length * columnWidthMin <= widthMax;
  const ways = isUnfolded
    ? foldableRoleSets.map((roles) => groupByRole(nodes, configuration, roles, separateColumnsMax))
    : [foldedColumns(nodes, configuration)];
  const columns = ways.find(fitting) ?? groupByRole(nodes, configuration, null, 1);
  const columnWidth = columnWidthFor(columns.length, preferredWidth);
  const places = columns.flatMap(({ nodes: own }, index) => own.map((node) => [node, index * columnWidth] as const));
  return { columns, columnWidth, lifelineOffsets: new Map(places) };
}

/**
 * Returns one column per node. But if there are more than `separateColumnsMax` clients, all clients share one column.
 * The same goes for learners.
 */
export const foldedColumns = (nodes: readonly NodeId[], configuration: ClusterLayout): readonly DiagramColumn[] =>
  groupByRole(nodes, configuration, foldableRoles, separateColumnsMax);

const columnWidthFor = (columns: number, room: number): number =>
  Math.max(columnWidthMin, Math.min(columnWidthMax, Math.floor(room / Math.max(1, columns))));

/**
 * Returns the diagram's columns, normally one per node. A role with more than `most` nodes gets one shared column.
 *
 * @param roles The roles that may get a shared column. Null allows every role.
 */
function groupByRole(
  nodes: readonly NodeId[],
  configuration: ClusterLayout,
  roles: readonly Role[] | null,
  most: number,
): readonly DiagramColumn[] {
  const columns: DiagramColumn[] = [];
  const done = new Set<NodeId>();
  for (const node of nodes) {
    if (done.has(node)) continue;
    const [role] = rolesOf(configuration, node);
    const alike = nodes.filter((other) => rolesOf(configuration, other)[0] === role);
    const isFolded = alike.length > most && role !== undefined && (roles === null || roles.includes(role));
    const column = isFolded ? alike : [node];
    for (const each of column) done.add(each);
    columns.push({ nodes: column, label: isFolded ? `${role.charAt(0)}..` : labelOf(configuration, node) });
  }
  return columns;
}

// Drawing of the vertical lifelines (one for each node) and of the arrows between them.

/** The characters that draw the diagram. Each is one terminal cell wide. */
export const diagramCharacters = {
  event: '●',
  /** A node that waits for one of its timers. */
  waiting: '○',
  right: '►',
  left: '◄',
  /** A message that is in flight, or whose fate is unknown. */
  inFlightRight: '▷',
  inFlightLeft: '◁',
  lost: '✕',
  line: '─',
  lifeline: '│',
  crossing: '┼',
  gone: '░',
  paused: '┊',
} as const;

type ArrowEnd = 'arrived' | 'open' | 'lost';

/** Draws the lifelines of a row, and an arrow for each of the given messages. */
export function drawDiagramRow(
  row: DiagramRow,
  messages: readonly MessageView[],
  { columns, columnWidth, lifelineOffsets }: DiagramColumns,
): string {
  const cells = Array<string>(columns.length * columnWidth).fill(' ');
  for (const [index, { nodes }] of columns.entries()) cells[index * columnWidth] = lifelineCharacter(nodes, row);
  const from = lifelineOffsets.get(row.nodes[0] ?? (-1 as NodeId));
  if (from !== undefined) {
    const ends = countArrowEnds(messages, lifelineOffsets);
    drawArrowLine(cells, from, [...ends.keys()], columnWidth);
    for (const [place, counts] of ends) if (place !== from) drawArrowHead(cells, place, from, counts, columnWidth);
    for (const node of row.nodes) cells[lifelineOffsets.get(node) ?? from] = diagramCharacters.event;
    // Messages between nodes in the same column cannot have an arrow. Draw their count next to the sender.
    const own = ends.get(from);
    if (own !== undefined) cells[from + 1] = countCharacter(own.arrived + own.open + own.lost);
  }
  return cells.join('');
}

/**
 * Returns the character that draws a lifeline: running, paused or down. A shared column is drawn as running if any of
 * its nodes is running.
 */
function lifelineCharacter(nodes: readonly NodeId[], { presence }: DiagramRow): string {
  let life: string = ' ';
  for (const node of nodes) {
    const state = presence.get(node);
    if (state === 'here') return diagramCharacters.lifeline;
    if (state === 'paused') life = diagramCharacters.paused;
    else if (state === 'gone' && life === ' ') life = diagramCharacters.gone;
  }
  return life;
}

type CountByArrowEnd = { readonly [end in ArrowEnd]: number };

function countArrowEnds(
  messages: readonly MessageView[],
  places: ReadonlyMap<NodeId, number>,
): ReadonlyMap<number, CountByArrowEnd> {
  const ends = new Map<number, CountByArrowEnd>();
  for (const message of messages) {
    const place = places.get(message.to);
    if (place === undefined) continue;
    const counts = ends.get(place) ?? { arrived: 0, open: 0, lost: 0 };
    const end = arrowEndOf(message);
    ends.set(place, { ...counts, [end]: counts[end] + 1 });
  }
  return ends;
}

function arrowEndOf({ state, endedAtMs }: MessageView): ArrowEnd {
  if (state === 'lost' || state === 'refused' || state === 'no receiver') return 'lost';
  return state === 'delivered' || state === 'late' || endedAtMs !== null ? 'arrived' : 'open';
}

function drawArrowLine(cells: string[], from: number, places: readonly number[], step: number): void {
  const start = minOf(places, from);
  const end = maxOf(places, from);
  for (let at = start + 1; at < end; at++)
    cells[at] = at % step === 0 ? diagramCharacters.crossing : diagramCharacters.line;
}

/**
 * Draws up to three arrowheads at the receiver: for arrived, in-flight and lost messages. Several messages of one kind
 * share an arrowhead, with their count beside it.
 */
function drawArrowHead(cells: string[], place: number, from: number, counts: CountByArrowEnd, step: number): void {
  const toRight = place > from;
  const heads: readonly (readonly [string, number])[] = [
    [toRight ? diagramCharacters.right : diagramCharacters.left, counts.arrived],
    [toRight ? diagramCharacters.inFlightRight : diagramCharacters.inFlightLeft, counts.open],
    [diagramCharacters.lost, counts.lost],
  ];
  const pieces = heads.filter(([, count]) => count > 0);
  let text = pieces.flatMap(([sign, count]) => (count > 1 ? [sign, countCharacter(count)] : [sign]));
  if (text.length > step) text = pieces.map(([sign]) => sign);
  for (const [index, character] of text.entries()) cells[toRight ? place - index : place + index] = character;
}

/** Returns a count as one character: a digit, or "+" above nine. */
const countCharacter = (count: number): string => (count > 9 ? '+' : String(count));
