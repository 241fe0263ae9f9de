/** The sentences with which a protocol describes the start of a cluster. */
import type { NodeId } from '../../paxos/ballot.js';
import { labelOf } from '../../paxos/configuration.js';
import type { ClusterLayout } from '../../paxos/layout.js';
import type { TraceRecord } from '../../schema/trace.js';
import { formatList, formatQuantity } from '../../views/words/words.js';

/** Example: "2 proposers and 3 acceptors start." */
export function countedStartSentence(roles: { readonly [role: string]: readonly NodeId[] }): string {
  const present = Object.entries(roles).filter(([, nodes]) => nodes.length > 0);
  return `${formatList(present.map(([role, nodes]) => formatQuantity(nodes.length, role)))} start.`;
}

export const rolesStartSentence = ({ proposers, acceptors, learners, clients }: ClusterLayout): string =>
  countedStartSentence({ proposer: proposers, acceptor: acceptors, learner: learners, client: clients });

/** Names the nodes that start, and the replicas that form the cluster. Returns null if no node has started yet. */
export function namedStartSentence(records: readonly TraceRecord[]): string | null {
  const layout = records.find((record) => record.kind === 'run')?.preset.configuration;
  const steps = records.filter((record) => record.kind === 'step');
  const started = steps.filter(({ input }) => input.type === 'boot');
  if (layout === undefined || started.length === 0) return null;
  const names = (nodes: readonly { readonly node: NodeId }[]): string =>
    formatList(nodes.map(({ node }) => labelOf(layout, node)));
  const members = steps.flatMap(({ effects }) => effects).find((effect) => effect.type === 'configured')
    ?.configuration.members;
  const formed = members === undefined ? '' : ` The cluster consists of ${names(members)}.`;
  return `${names(started)} ${started.length === 1 ? 'starts' : 'start'}.${formed}`;
}
