/** The layout of a replicated log: replicas, each of which plays all Paxos roles, and clients. */
import { logSettingsOf, type ProtocolLayout } from '../../paxos/layout.js';
import { formatLogBallot } from '../../paxos/members.js';
import { logSettingsText, replicasOf } from '../../paxos/settings/log-settings.js';

export const logLayout: ProtocolLayout = {
  matches: ({ log }) => log !== undefined,
  unit: 'slot',
  messagesCarryDiskIds: true,
  // Any node other than a replica is a client, even a manually started node that the layout does not list.
  rolesOf: (layout, node) => [replicasOf(logSettingsOf(layout)).includes(node) ? 'replica' : 'client'],
  consensusNodes: (layout) => replicasOf(logSettingsOf(layout)),
  formatBallot: formatLogBallot,
  agreedSettings: (layout) => logSettingsText(logSettingsOf(layout)),
};
