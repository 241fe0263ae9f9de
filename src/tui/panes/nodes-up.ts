/** The first row's count of running nodes. It counts those who vote, since with others a minority can look like a quorum. */
import { tableOrder } from '../../views/cluster/node-cells.js';
import {
  type ClusterView,
  currentConfiguration,
  hasLostVote,
  isNotResponding,
  type NodeView,
} from '../../views/trace/node-view.js';
import { formatList, formatQuantity } from '../../views/words/words.js';
import { isDead } from '../state/faults-in-force.js';

type NodesUp = {
  readonly text: string;
  readonly shortText: string;
  readonly areAllUp: boolean;
  /** The dead among those who are not counted; empty if there are none. */
  readonly othersText: string;
};

const namedOthersMax = 2;

export function nodesUp(cluster: ClusterView): NodesUp {
  const nodes = tableOrder(cluster.nodes.values());
  const { noun, voters } = votersAmong(nodes, cluster);
  // A broadcast's quorum is a majority of all acceptors that it may have, started or not.
  const total = cluster.preset?.configuration.multicast?.acceptorsMax ?? voters.length;
  const up = voters.filter((node) => node.processState === 'up' && !isNotResponding(node));
  const count = up.filter((node) => !hasLostVote(node, cluster)).length;
  const verb = count === up.length ? 'up' : 'can vote';
  // A client may stop when its work is done, and the end of a run stops all.
  const isDone = ({ processState, roles }: NodeView): boolean =>
    processState === 'stopped' && (cluster.endReason !== null || roles.includes('client'));
  const dead = nodes.filter((node) => isDead(node) && !isDone(node) && !voters.includes(node));
  const others = dead.length > namedOthersMax ? `${dead.length} others` : formatList(dead.map(({ label }) => label));
  return {
    text: `${count} of ${formatQuantity(total, noun)} ${verb}`,
    shortText: `${count} of ${total} ${verb}`,
    areAllUp: count === total,
    othersText: dead.length === 0 ? '' : `${others} down`,
  };
}

type Voters = { readonly noun: string; readonly voters: readonly NodeView[] };

/** We do not know who votes in a user's protocol or program, so all its nodes count. */
function votersAmong(nodes: readonly NodeView[], { logView }: ClusterView): Voters {
  const acceptors = nodes.filter(({ roles }) => roles.includes('acceptor'));
  if (acceptors.length > 0) return { noun: 'acceptor', voters: acceptors };
  if (logView === null || !nodes.some(({ roles }) => roles.includes('replica')))
    return { noun: 'node', voters: nodes.filter(({ roles }) => roles.some((role) => role !== 'client')) };
  const members = currentConfiguration(logView)?.members.map(({ node }) => node) ?? logView.settings.members;
  return { noun: 'replica', voters: nodes.filter(({ node }) => members.includes(node)) };
}
