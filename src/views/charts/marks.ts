/** The names of changes and new leaders, and their places above the axis. */
import { pushAll } from '../../collections/long-lists.js';
import { getOrAdd } from '../../collections/update.js';
import type { Fault } from '../../faults/grammar/fault.js';
import { namedNodesIn, nodesText } from '../../faults/grammar/fault-grammar.js';
import { loadCommandText } from '../../faults/grammar/load-command.js';
import { nodeTableTextOf } from '../../faults/grammar/node-fault-kinds.js';
import { faultCommandText } from '../../faults/grammar/parse-fault.js';
import type { NodeId } from '../../paxos/ballot.js';
import { labelOf, rolesOf } from '../../paxos/configuration.js';
import type { ClusterLayout } from '../../paxos/layout.js';
import { kindOfChange, type RunChange } from './changes.js';
import type { ChangeGroup } from './period-fold.js';
import type { Election } from './series.js';
import type { Tone, Toned } from './toned.js';

export type AxisMark = Toned & {
  /** May be fractional. */
  readonly column: number;
  readonly symbol: string;
  readonly isChange: boolean;
  /** For a narrow place; may be empty. */
  readonly shortText: string;
};

type MarkSources = {
  readonly groups: readonly ChangeGroup[];
  readonly elections: readonly Election[];
  readonly configuration: ClusterLayout;
};

/** From left to right. A column has at most one mark for its changes, and one for its last new leader. */
export function marksOf({ groups, elections, configuration }: MarkSources, columnMs: number): readonly AxisMark[] {
  const changed = new Map<number, { readonly column: number; readonly changes: RunChange[] }>();
  for (const { atMs, changes } of groups) {
    const column = atMs / columnMs;
    pushAll(getOrAdd(changed, Math.floor(column), () => ({ column, changes: [] })).changes, changes);
  }
  const leaders = new Map<number, AxisMark>();
  for (const [index, { node, incarnation, atMs }] of elections.entries()) {
    const before = elections[index - 1];
    if (before?.node === node && before.incarnation === incarnation) continue;
    const column = atMs / columnMs;
    const shortText = labelOf(configuration, node);
    const text = `${shortText} leads`;
    leaders.set(Math.floor(column), { column, symbol: '★', tone: 'plain', isChange: false, text, shortText });
  }
  const changeMarks = [...changed.values()].map(({ column, changes }) => ({
    ...lookOf(changes),
    column,
    isChange: true,
    text: changesText(changes, configuration),
    shortText: shortChangesText(changes, configuration),
  }));
  return [...changeMarks, ...leaders.values()].sort((one, other) => one.column - other.column);
}

/** The gravest of the changes decides. */
export function lookOf(changes: readonly RunChange[]): { readonly symbol: string; readonly tone: Tone } {
  if (changes.some(endsProcess)) return { symbol: '✕', tone: 'bad' };
  if (changes.some((change) => kindOfChange(change) === 'fault')) return { symbol: '╪', tone: 'warn' };
  if (changes.some((change) => kindOfChange(change) === 'repair')) return { symbol: '▴', tone: 'plain' };
  return { symbol: '▸', tone: 'dim' };
}

const endsProcess = (change: RunChange): boolean => change.type === 'down' && change.how !== 'paused';

/** Such as "r1 r2 killed, loss 30%". A fault is named as it is typed, and nodes with one fate are named together. */
export function changesText(changes: readonly RunChange[], configuration: ClusterLayout): string {
  const alike = new Map<string, { readonly change: RunChange; readonly nodes: Set<NodeId> }>();
  for (const change of changes) {
    const key = change.type === 'pace' ? change.type : phraseOf(change, '', configuration);
    const nodes = alike.get(key)?.nodes ?? new Set();
    const node = change.type === 'load' ? change.client : nodeOf(change);
    if (node !== null) nodes.add(node);
    // What happened last is named last. Of several paces, it is the only one that lasts.
    alike.delete(key);
    alike.set(key, { change, nodes });
  }
  return [...alike.values()]
    .map(({ change, nodes }) => {
      const isLoadOfAll = change.type === 'load' && configuration.clients.every((client) => nodes.has(client));
      return phraseOf(change, isLoadOfAll ? '' : nodesName(nodes, configuration), configuration);
    })
    .join(', ');
}

/** All nodes of a role are named by the role. The layout does not list the nodes that users start by hand. */
function nodesName(nodes: ReadonlySet<NodeId>, configuration: ClusterLayout): string {
  const sorted = [...nodes].sort((one, other) => one - other);
  if (sorted.length <= 1) return sorted.map((node) => labelOf(configuration, node)).join('');
  const listed = namedNodesIn(configuration);
  if (listed.every(({ node }) => nodes.has(node))) return 'all nodes';
  const names = [...listed, ...sorted.map((node) => ({ node, label: labelOf(configuration, node), roles: [] }))];
  const byRole = new Map<string | undefined, NodeId[]>();
  for (const node of sorted) getOrAdd(byRole, rolesOf(configuration, node)[0], () => []).push(node);
  return [...byRole.values()].map((each) => nodesText(each, names)).join(' ');
}

/** `who` stands for the change's node. */
function phraseOf(change: RunChange, who: string, configuration: ClusterLayout): string {
  if (change.isLasting !== true) return eventPhrase(change, who, configuration);
  if (change.type === 'down') return `${who} still ${endsProcess(change) ? 'down' : 'paused'}`;
  return `still ${eventPhrase(change, who, configuration)}`;
}

function eventPhrase(change: RunChange, who: string, configuration: ClusterLayout): string {
  const listed = (faults: readonly Fault[]): string =>
    faults.map((each) => faultCommandText(each, namedNodesIn(configuration))).join(', ');
  switch (change.type) {
    case 'down':
    case 'up':
      return `${who} ${change.how}`;
    case 'node-fault':
      if (kindOfChange(change) === 'repair') return `end of ${nodeTableTextOf(change.fault.type)} ${who}`;
      return faultCommandText(change.fault, [{ node: change.fault.node, label: who, roles: [] }]);
    case 'network':
      if (change.all.length === 0) return 'network healed';
      return listed(change.begun) || `end of ${listed(change.ended)}`;
    case 'load':
      return `${change.workload?.type === 'lanes' ? 'load on' : loadCommandText(change.workload)} ${who}`.trim();
    case 'pace':
      return `pace ${change.pace}`;
  }
}

function nodeOf(change: RunChange): NodeId | null {
  if (change.type === 'node-fault') return change.fault.node;
  return 'node' in change ? change.node : null;
}

/** Such as "r0, r1 r2 slow disk". A name stands alone only if the mark's symbol says what became of the node. */
function shortChangesText(changes: readonly RunChange[], configuration: ClusterLayout): string {
  const hasFault = changes.some((change) => kindOfChange(change) === 'fault');
  const nodesByWords = new Map<string, Set<NodeId>>();
  for (const change of changes) {
    const isToldBySymbol = hasFault ? endsProcess(change) : change.type === 'up';
    const nodes = getOrAdd(nodesByWords, isToldBySymbol ? '' : shortWordsOf(change, configuration), () => new Set());
    const node = nodeOf(change);
    if (node !== null) nodes.add(node);
  }
  return [...nodesByWords].map(([words, nodes]) => `${nodesName(nodes, configuration)} ${words}`.trim()).join(', ');
}

function shortWordsOf(change: RunChange, configuration: ClusterLayout): string {
  switch (change.type) {
    case 'down':
    case 'up':
      return change.how;
    case 'node-fault':
      return kindOfChange(change) === 'fault' ? nodeTableTextOf(change.fault.type) : 'healed';
    case 'network':
      return change.all.length === 0 ? 'healed' : phraseOf(change, '', configuration);
    case 'load':
    case 'pace':
      return change.type;
  }
}
