/** Says what a request waits for: how far it has come, and the faults of the nodes and links that it needs. */
import { hasFaults } from '../../views/trace/news.js';
import { getOrAdd } from '../../collections/update.js';
import { type Fault, includesLink } from '../../faults/grammar/fault.js';
import { stepDelayMsOf } from '../../faults/grammar/node-fault-kinds.js';
import { arePartitioned, withLossRatio } from '../../faults/rules.js';
import type { FaultSettings } from '../../faults/settings.js';
import type { NodeId } from '../../paxos/ballot.js';
import { protocolViews } from '../../protocols/views.js';
import { type Need, needOfAll } from '../../views/cluster/awaited.js';
import type { DecidingRun } from '../../views/cluster/outcome.js';
import type { ClientRequest } from '../../views/requests/request.js';
import {
  type ClusterView,
  hasLostVote,
  isNotResponding,
  type NodeView,
  type ProcessState,
} from '../../views/trace/node-view.js';
import { notRespondingWord } from '../../views/words/not-responding.js';
import { formatList } from '../../views/words/words.js';
import { faultSentence, listNetworkFaults } from '../state/faults-in-force.js';
import { isSyncing, type SyncMoment } from './syncing.js';

type Moment = DecidingRun & SyncMoment;

export type WaitCause = {
  /** The same cause in ever fewer words. */
  readonly texts: readonly [string, ...string[]];
  /** False for the wait that every request has. */
  readonly isTrouble: boolean;
};

type Predicate = readonly [ofOne: string, ofSeveral: string];

const down: Predicate = ['is down', 'are down'];
const syncing: Predicate = ['is syncing a slow disk', 'are syncing slow disks'];
const wiped: Predicate = ['has lost its disk', 'have lost their disks'];
const silent: Predicate = [`is ${notRespondingWord}`, `are ${notRespondingWord}`];
const slowDisk: Predicate = ['has a slow disk', 'have slow disks'];
const processPredicates: { readonly [State in Exclude<ProcessState, 'up'>]: Predicate } = {
  killed: down,
  crashed: down,
  stopped: down,
  paused: ['is paused', 'are paused'],
  starting: ['is starting', 'are starting'],
  later: ['has not started', 'have not started'],
  unheard: ['does not report', 'do not report'],
};

/** `request` is null if the trace has only counts. */
export function waitCause(
  request: ClientRequest | null,
  moment: Moment,
  settings: FaultSettings | null = moment.cluster.faultSettings,
): WaitCause {
  const { cluster } = moment;
  const awaited = protocolViews[cluster.protocol].awaited(request, moment);
  const { stage, needs, isFailure = false, remark = '', mayNeedOthers = false } = awaited;
  const nodes = [...cluster.nodes.values()];
  const networkFaults = settings === null ? [] : listNetworkFaults(settings);
  const isHealthy = (node: NodeView, need: Need): boolean =>
    predicateOf(node, moment) === null && !networkFaults.some((fault) => hinders(fault, node.node, need));
  // A fault is no cause as long as enough others are healthy.
  const unmet = needs.filter(
    (need) => nodes.filter((node) => need.nodes.includes(node.node) && isHealthy(node, need)).length < need.count,
  );
  const needed = nodes.filter(({ node }) => unmet.some((need) => need.nodes.includes(node)));
  const linkTexts = networkFaults
    .filter((fault) => unmet.some((need) => need.nodes.some((node) => hinders(fault, node, need))))
    .map((fault) => faultSentence(fault, nodes, cluster.pace));
  const faults = joined([...nodeTexts(needed, moment), ...linkTexts]);
  const gist = joined([stage, faults], isFailure ? ': ' : '; ');
  const shorter = isFailure ? [gist] : [gist, faults];
  return {
    texts: [joined([gist, remark]) || unhinderedText(moment, mayNeedOthers), ...shorter.filter(Boolean)],
    isTrouble: isFailure || faults !== '',
  };
}

/** Whether nothing would be in the requests' way without the loss on all links. */
export function isOnlyLossInTheWay(moment: Moment): boolean {
  const { faultSettings, lossRatio } = moment.cluster;
  if (faultSettings === null || lossRatio === 0) return false;
  return !waitCause(null, moment, { ...faultSettings, rules: withLossRatio(faultSettings.rules, null, 0) }).isTrouble;
}

/** The first row may show a fault that the request can do without. This must not seem to deny it. */
function unhinderedText(moment: Moment, mayNeedOthers: boolean): string {
  const { nodes, faultSettings } = moment.cluster;
  const all = [...nodes.values()];
  const spared = joined(
    nodeTexts(
      all.filter(({ roles }) => !roles.includes('client')),
      moment,
    ),
  );
  if (spared !== '') return `no answer yet; ${spared}${mayNeedOthers ? '' : ', but the others suffice'}`;
  // Counts do not show whether a wiped replica was repaired.
  const hasUnseenLoss = moment.cluster.preset?.trace === 'counters' && all.some((node) => !node.hasOriginalDisk);
  const isWhole = !hasFaults(faultSettings) && nodeTexts(all, moment).length === 0 && !hasUnseenLoss;
  return isWhole ? 'no answer yet; no fault is in its way' : 'no answer yet';
}

/** Names the faults between these nodes and the others, clients aside. */
export function linkFaultsText(ends: readonly NodeView[], { nodes, faultSettings, pace }: ClusterView): string {
  const all = [...nodes.values()];
  const need = needOfAll(all.filter(({ roles }) => !roles.includes('client')).map(({ node }) => node));
  const faults = faultSettings === null ? [] : listNetworkFaults(faultSettings);
  const hindering = faults.filter((fault) => ends.some(({ node }) => hinders(fault, node, need)));
  return joined(hindering.map((fault) => faultSentence(fault, all, pace)));
}

/** Names the nodes that wait for their disks. Empty if none does. */
export function syncingText(moment: SyncMoment): string {
  const nodes = [...moment.cluster.nodes.values()].filter((node) => isSyncing(node, moment));
  return joined(nodeTexts(nodes, moment));
}

const joined = (texts: readonly string[], separator = '; '): string => texts.filter(Boolean).join(separator);

function predicateOf(node: NodeView, moment: SyncMoment): Predicate | null {
  const { processState, nodeFaults } = node;
  // The end of a run stops all nodes, which is no fault.
  if (processState === 'stopped' && moment.cluster.endReason !== null) return null;
  if (processState !== 'up') return processPredicates[processState];
  if (isNotResponding(node)) return silent;
  if (hasLostVote(node, moment.cluster)) return wiped;
  if (isSyncing(node, moment)) return syncing;
  return stepDelayMsOf(nodeFaults) > 0 ? slowDisk : null;
}

/** Whether the fault loses, delays or holds messages between the node and one of its peers. */
function hinders(fault: Fault, node: NodeId, { peers, types }: Need): boolean {
  const others = peers.filter((peer) => peer !== node);
  if (fault.type === 'partition') return others.some((peer) => arePartitioned(fault.groups, node, peer));
  if (fault.type !== 'links' || fault.effect.kind === 'duplicate' || fault.effect.kind === 'reorder') return false;
  if (types !== undefined && fault.types?.some((type) => types.includes(type)) === false) return false;
  const links = fault.affectedLinks;
  return others.some((peer) => includesLink(links, node, peer) || includesLink(links, peer, node));
}

/** Example: "r0 and r1 are down", "r2 is paused". */
function nodeTexts(nodes: readonly NodeView[], moment: SyncMoment): readonly string[] {
  const labels = new Map<Predicate, string[]>();
  for (const node of nodes) {
    const predicate = predicateOf(node, moment);
    if (predicate !== null) getOrAdd(labels, predicate, () => []).push(node.label);
  }
  return [...labels].map(([[one, several], names]) => `${formatList(names)} ${names.length === 1 ? one : several}`);
}
