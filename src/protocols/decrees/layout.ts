/** The layout of single-decree Paxos: a list of nodes for each role. A node can be in several lists. */
import { nodesWithRoles, type ProtocolLayout, type Role } from '../../paxos/layout.js';

export const decreesLayout: ProtocolLayout = {
  matches: () => true,
  unit: 'decree',
  needsAcceptors: true,
  rolesOf({ proposers, acceptors, learners, clients }, node) {
    const roles: Role[] = [];
    if (proposers.includes(node)) roles.push('proposer');
    if (acceptors.includes(node)) roles.push('acceptor');
    if (learners.includes(node)) roles.push('learner');
    if (clients.includes(node)) roles.push('client');
    return roles;
  },
  consensusNodes: nodesWithRoles,
  agreedSettings: ({ quorum }) => (quorum === undefined ? null : String(quorum)),
};
