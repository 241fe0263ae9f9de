/** The layout of a user's own protocol: nodes that all run the user's code, and its clients, if it has requests. */
import { type NodeId, nodeId } from '../../paxos/ballot.js';
import type { ClusterLayout, ProtocolLayout } from '../../paxos/layout.js';

/** Recordings keep such a cluster under `guests`, with this word in place of a workload. */
const workload = 'protocol';

export const ownLayout: ProtocolLayout = {
  matches: ({ guests }) => guests?.workload === workload,
  unit: 'slot',
  isHosted: true,
  messagesCarryDiskIds: true,
  rolesOf: ({ clients }, node) => [clients.includes(node) ? 'client' : 'guest'],
  consensusNodes: ({ guests }) => guests?.nodes ?? [],
};

export function ownLayoutOf(nodeCount: number, clients: readonly NodeId[]): ClusterLayout {
  const nodes = Array.from({ length: nodeCount }, (_, id) => nodeId(id));
  return {
    ...{ proposers: [], acceptors: [], learners: [], clients },
    guests: { workload, nodes, services: [] },
    names: [...nodes.map((node) => `n${node}`), ...clients.map((node) => `c${node}`)],
  };
}
