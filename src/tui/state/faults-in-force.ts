/**
 * Lists the faults that are currently injected, whichever user or program injected them, and formats them for the
 * screen.
 */
import type { PaceName } from '../../faults/pace.js';
import type { RuleMessageType } from '../../faults/settings.js';
import { nodeFaultNames, type NodeFault, type NodeFaultName } from '../../schema/node-faults.js';
import type { HeldMessageCopy } from '../../views/trace/message-index.js';
import { type NodeView, isAlive } from '../../views/trace/node-view.js';
import {
  type Fault,
  faultsFromRules,
  type NetworkFaults,
  includesLink,
  isLinkCut,
} from '../../faults/grammar/fault.js';
import { type RunFacts, nodesOf } from './facts.js';
import type { NodeId } from '../../paxos/ballot.js';
import { delayTexts, type NamedNodes, nodesText, ratioCommandText } from '../../faults/grammar/fault-grammar.js';
import {
  endsWithProcess,
  inactiveFaultOf,
  type NodeFaultExample,
  nodeFaultText,
  nodeTableTextOf,
  paceNoteOf,
} from '../../faults/grammar/node-fault-kinds.js';
import { ruleTypeName } from '../../views/words/message-words.js';
import { formatList } from '../../views/words/words.js';
import { ruleMessageTypeOf } from '../../views/words/json-words.js';
import type { AffectedLinks, FaultEffect, LinkFault } from '../../faults/link-fault.js';

export const networkFaultSettings = (facts: RunFacts): NetworkFaults =>
  facts.cluster.faultSettings ?? { rules: [], groups: [] };

/** The faults of the network, and those within nodes. `haltedNodes` has the faults of processes. */
export function faultsInForce(facts: RunFacts): readonly Fault[] {
  const nodes = nodesOf(facts);
  return [
    ...listNetworkFaults(networkFaultSettings(facts)),
    ...nodeFaultNames.flatMap((name) =>
      nodes.flatMap((node): Fault[] =>
        nodeFaultsInForce(node).includes(name) ? [{ ...currentNodeFault(name, node), node: node.node }] : [],
      ),
    ),
  ];
}

/** Whether the node's process has ended. A node that starts later, or does not report, is not known to be dead. */
export const isDead = ({ processState }: NodeView): boolean =>
  processState === 'killed' || processState === 'stopped' || processState === 'crashed';

export const isHalted = (node: NodeView): boolean => isDead(node) || node.processState === 'paused';

/** The dead and the paused nodes. The end of a run stops all nodes, which is no fault. */
export const haltedNodes = (facts: RunFacts): readonly NodeView[] =>
  nodesOf(facts).filter(
    (node) => isHalted(node) && (facts.cluster.endReason === null || node.processState !== 'stopped'),
  );

export const isAnyFaultInForce = (facts: RunFacts): boolean =>
  haltedNodes(facts).length + faultsInForce(facts).length + facts.heldMessages.length > 0;

/** Network faults as a list. The list is cached, since each row of the node table needs it in each frame. */
const networkFaultsCache = new WeakMap<NetworkFaults, readonly Fault[]>();

export function listNetworkFaults(network: NetworkFaults): readonly Fault[] {
  const { rules, groups } = network;
  const faults = networkFaultsCache.get(network) ?? [
    ...faultsFromRules(rules),
    ...(groups.length === 0 ? [] : [{ type: 'partition', groups } as const]),
  ];
  networkFaultsCache.set(network, faults);
  return faults;
}

/** Whether the fault explicitly targets this node, alone or together with other nodes. */
export function affectsNode(fault: Fault, { node }: NodeView): boolean {
  switch (fault.type) {
    case 'links': {
      const { affectedLinks } = fault;
      if (affectedLinks.type === 'around') return affectedLinks.nodes.includes(node);
      return (affectedLinks.from?.includes(node) ?? false) || (affectedLinks.to?.includes(node) ?? false);
    }
    case 'partition':
      return fault.groups.some((group) => group.includes(node));
    default:
      return fault.node === node;
  }
}

export function countMessagesHeldBy(fault: LinkFault, held: readonly HeldMessageCopy[]): number {
  const { affectedLinks, types } = fault;
  return held.filter(
    ({ node, key, message }) =>
      includesLink(affectedLinks, key.from, node) &&
      (types === null || (message !== null && types.includes(ruleMessageTypeOf(message)))),
  ).length;
}

/** Texts from which the faults panel builds example commands for one node. */
export type FaultExample = NodeFaultExample & {
  /** A link that the node uses, such as "p0 -> a3". */
  readonly linkText: string;
  /** The arguments of an example `hold` command, such as "promise a3 -> p0". */
  readonly replyText: string;
  readonly partitionSides: string;
};

export const currentNodeFault = (name: NodeFaultName, { nodeFaults }: NodeView): NodeFault =>
  nodeFaults[name] ?? inactiveFaultOf(name);

/** The node's own active faults (not network faults), the most serious one last. */
export const nodeFaultsInForce = (node: NodeView): readonly NodeFaultName[] =>
  nodeFaultNames.filter((name) => node.nodeFaults[name] !== undefined && (isAlive(node) || !endsWithProcess(name)));

/** Texts of the node's own faults for the node table, the most serious one first. */
export const nodeTableFaultTexts = (node: NodeView): readonly string[] =>
  nodeFaultsInForce(node).map(nodeTableTextOf).reverse();

// Describes a fault in plain words: its effect, and the nodes or links that it affects.

/** `command` is the one that causes the fault; empty if there is none. */
export type FaultDescription = { readonly sentence: string; readonly command: string };

export function describeHaltedNode({ label, processState }: NodeView): FaultDescription {
  switch (processState) {
    case 'paused':
      return { sentence: `${label} is paused`, command: `pause ${label}` };
    case 'stopped':
      return { sentence: `${label} is down: it was stopped`, command: `stop ${label}` };
    case 'crashed':
      return { sentence: `${label} is down: it has crashed`, command: `crash ${label}` };
    default:
      return { sentence: `${label} is down: it was killed`, command: `kill ${label}` };
  }
}

export function faultSentence(fault: Fault, names: NamedNodes, pace: PaceName): string {
  switch (fault.type) {
    case 'links':
      return linkSentence(fault, names, pace);
    case 'partition':
      return `partition ${fault.groups.map((group) => nodesText(group, names)).join(' | ')}`;
    default:
      return `${nodesText([fault.node], names)} ${nodeFaultText(fault)}${paceNoteOf(fault, pace)}`;
  }
}

function linkSentence(fault: LinkFault, names: NamedNodes, pace: PaceName): string {
  const { effect, affectedLinks, types } = fault;
  const place = affectedLinksText(affectedLinks, names);
  if (isLinkCut(fault)) return `cut ${place}`;
  const what = `${messageTypesText(types)} ${place}`;
  switch (effect.kind) {
    case 'loss':
      return types === null
        ? `loss ${percentText(effect.ratio)} ${place}`
        : `loss ${percentText(effect.ratio)} of ${what}`;
    case 'burst': {
      const { enterRatio, leaveRatio, lossRatio } = effect.burst;
      const lost = lossRatio === 1 ? what : `${percentText(lossRatio)} of ${what}`;
      return (
        `${lost} are lost in bursts (chance per message: ${percentText(enterRatio)} that a burst starts, ` +
        `${percentText(leaveRatio)} that it ends)`
      );
    }
    case 'delay': {
      const [span, note] = delayTexts(effect.minMs, effect.maxMs, pace);
      return `delay of ${span}${note} ${types === null ? place : `for ${what}`}`;
    }
    case 'duplicate':
      return `${percentText(effect.ratio)} of ${what} arrive twice`;
    case 'reorder':
      return `${percentText(effect.ratio)} of ${what} arrive out of order`;
    case 'hold':
      return `${what} are held`;
  }
}

/** Formats a ratio exactly, with a space as in the header and the event log: "20 %". */
const percentText = (ratio: number): string => ratioCommandText(ratio).replace('%', ' %');

const messageTypesText = (types: readonly RuleMessageType[] | null): string =>
  types === null ? 'messages' : `${formatList(types.map(ruleTypeName))} messages`;

function affectedLinksText(where: AffectedLinks, names: NamedNodes): string {
  if (where.type === 'around') return `from and to ${nodesText(where.nodes, names)}`;
  const { from, to } = where;
  if (from === null && to === null) return 'on all links';
  const end = (nodes: readonly NodeId[]): string => formatList(nodesText(nodes, names).split(' '));
  if (to === null) return `from ${end(from ?? [])}`;
  return from === null ? `to ${end(to)}` : `from ${end(from)} to ${end(to)}`;
}

// Short texts for the network faults of a node, since a row of the node table has room for only two or three words.

const linkEffectTexts: { readonly [kind in Exclude<FaultEffect['kind'], 'loss'>]: string } = {
  burst: 'bursts',
  delay: 'delay',
  duplicate: 'twice',
  reorder: 'reorder',
  hold: 'hold',
};

/**
 * Texts for the network faults that name this node. Cut links and partitions come first. Faults that affect all links
 * are shown in the header instead.
 *
 * @param namesSide False where a wall shows the partition.
 */
export function linkFaultTexts(node: NodeView, facts: RunFacts, namesSide = true): readonly string[] {
  const faults = listNetworkFaults(networkFaultSettings(facts)).filter((fault) => affectsNode(fault, node));
  const cuts: string[] = [];
  const others: string[] = [];
  for (const fault of faults) {
    if (fault.type === 'partition' && namesSide) cuts.push(partitionSideText(fault.groups, node));
    else if (fault.type === 'links' && isLinkCut(fault)) cuts.push(linkFaultText(fault, node, facts));
    else if (fault.type === 'links') others.push(linkFaultText(fault, node, facts));
  }
  return [...cuts, ...new Set(others)];
}

/** One word for the node's links that lose messages; undefined if none does. */
export function lossWord(node: NodeView, facts: RunFacts): 'cut' | 'loss' | undefined {
  const faults = listNetworkFaults(networkFaultSettings(facts)).filter((fault) => affectsNode(fault, node));
  const losses = faults.filter((fault) => fault.type === 'links').filter(({ effect }) => effect.kind === 'loss');
  if (losses.length === 0) return undefined;
  return losses.some(isLinkCut) ? 'cut' : 'loss';
}

const partitionSideText = (groups: readonly (readonly NodeView['node'][])[], { node }: NodeView): string =>
  `side ${groups.findIndex((group) => group.includes(node)) + 1} of ${groups.length}`;

/**
 * Describes a fault as seen from the node: "cut off", "loss 20% to a3", "accept cut from p0". A loss names its limits,
 * since the node's other messages are seen to pass.
 */
function linkFaultText({ effect, affectedLinks, types }: LinkFault, { node }: NodeView, facts: RunFacts): string {
  if (effect.kind !== 'loss') return linkEffectTexts[effect.kind];
  const isCut = effect.ratio === 1;
  const loss = `${typesPrefix(types)}${isCut ? 'cut' : `loss ${ratioCommandText(effect.ratio)}`}`;
  if (affectedLinks.type === 'around') return isCut ? `${loss} off` : loss;
  const { from, to } = affectedLinks;
  const end = (nodes: readonly NodeId[] | null): string => (nodes === null ? 'all' : nodesText(nodes, nodesOf(facts)));
  return from?.includes(node) ? `${loss} to ${end(to)}` : `${loss} from ${end(from)}`;
}

function typesPrefix(types: LinkFault['types']): string {
  if (types === null) return '';
  const names = [...new Set(types.map(ruleTypeName))];
  return names.length === 1 ? `${names[0]} ` : `${names.length} types `;
}
