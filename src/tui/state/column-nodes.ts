/** Whose logs stand side by side. Those that do not fit are divided into pages, and the selected node's page is shown. */
import { getOrAdd } from '../../collections/update.js';
import type { NodeId } from '../../paxos/ballot.js';
import { tableOrder } from '../../views/cluster/node-cells.js';
import { roleHeadings } from '../../views/cluster/role-headings.js';
import { clockColumnWidth } from './clock.js';
import type { RunFacts } from './facts.js';
import { areColumnsShown, type State, withPane } from './state.js';

/** With the line on its left. Three columns fit into 80 cells. */
const columnWidthMin = 23;

/** The nodes that have a column on the screen; null unless the columns are shown. */
export function visibleColumns(state: State): readonly NodeId[] | null {
  if (!areColumnsShown(state)) return null;
  const { nodes } = state.logColumns;
  const fitting = Math.max(1, Math.floor((state.columns - 2 - clockColumnWidth) / columnWidthMin));
  // Even pages have wider columns: 3 + 2, not 4 + 1.
  const count = Math.ceil(nodes.length / Math.ceil(nodes.length / fitting));
  const index = state.selected === null ? 0 : Math.max(0, nodes.indexOf(state.selected));
  const first = index - (index % count);
  return nodes.slice(first, first + count);
}

export function withColumns(state: State, logColumns: State['logColumns']): State {
  const selected = logColumns.nodes.find((node) => node === state.selected) ?? logColumns.nodes[0] ?? null;
  return { ...withPane(state, 'columns'), logColumns, selected, selectedMessageKey: null };
}

/** Opens the selected node's role. If the columns are open, goes on to their next page, and then to the next role. */
export function withNextColumns(state: State, facts: RunFacts): State {
  const last = visibleColumns(state)?.at(-1);
  if (last === undefined) return withRole(state, facts, 0);
  const { nodes, isRole } = state.logColumns;
  const selected = nodes[nodes.indexOf(last) + 1];
  if (selected !== undefined) return { ...state, selected };
  const next = withRole(state, facts, isRole ? 1 : 0);
  return { ...next, selected: next.logColumns.nodes[0] ?? null };
}

/** Gives the selected node a column, however it was selected. A role also gets the nodes that have joined it. */
export function withSelectedColumn(state: State, facts: RunFacts): State {
  if (!areColumnsShown(state) || state.screen !== 'run') return state;
  const { nodes, isRole } = state.logColumns;
  if (state.selected === null) return withColumns(state, state.logColumns);
  if (nodes.includes(state.selected) && (!isRole || state.atEvent !== null)) return state;
  const next = withRole(state, facts, 0);
  return next.logColumns.nodes.join() === nodes.join() ? state : next;
}

/** Shows the role that comes `offset` places after that of the selected node. */
function withRole(state: State, facts: RunFacts, offset: number): State {
  const roles = nodesByRole(facts);
  const index = roles.findIndex((nodes) => nodes.some((node) => node === state.selected));
  const nodes = roles[(Math.max(0, index) + offset) % roles.length];
  return nodes === undefined ? state : withColumns(state, { nodes, isRole: true });
}

/** In the order of the table, but with the clients last. A node with several roles counts under its first. */
function nodesByRole({ cluster }: RunFacts): readonly (readonly NodeId[])[] {
  const nodes = tableOrder(cluster.nodes.values()).toSorted(
    (one, other) => Number(one.roles[0] === 'client') - Number(other.roles[0] === 'client'),
  );
  const headings = roleHeadings(nodes.filter(({ roles }) => roles.includes('guest')));
  const byRole = new Map<string, NodeId[]>();
  for (const node of nodes) {
    const ownRole = headings.find((heading) => heading.nodes.includes(node))?.role ?? '';
    getOrAdd(byRole, `${node.roles[0]} ${ownRole}`, () => []).push(node.node);
  }
  return [...byRole.values()];
}
