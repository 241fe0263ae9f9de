/** A node's multicast group, and the node's index among the receivers of a multicast datagram. */
import { expect, test } from 'vitest';
import { groupSubscriptionOf } from '../../../src/node/network/group-subscription.js';
import { nodeIdForGroup, type GroupName, nodeInGroup } from '../../../src/paxos/settings/groups.js';
import type { ClusterLayout } from '../../../src/paxos/layout.js';
import { majorityQuorums } from '../../../src/paxos/quorum.js';

const group = { address: '239.0.0.1', port: 5000 };
const nodes = (name: GroupName, count: number) =>
  Array.from({ length: count }, (_, index) => nodeInGroup(name, index + 1));
const configuration: ClusterLayout = {
  clients: nodes('clients', 2),
  proposers: nodes('proposers', 2),
  acceptors: nodes('acceptors', 3),
  learners: nodes('learners', 2),
  log: {
    ...{ members: nodes('acceptors', 3), joiners: [], quorums: majorityQuorums(3), app: 'chat' },
    ...{ window: 8, batchMax: 8, snapshotEvery: 1_000, skipSlot: null },
  },
  multicast: {
    groups: { clients: group, proposers: group, acceptors: group, learners: group },
    interface: '127.0.0.1',
    timeToLive: 0,
    acceptorsMax: 3,
  },
};

test.each([
  ['acceptors', 1, 'proposers', 0],
  ['acceptors', 3, 'proposers', 2],
  // The sender gets no copy, so the receivers after it move down by one index.
  ['acceptors', 3, 'acceptors', 1],
  ['acceptors', 1, 'acceptors', 0],
  // The configuration does not list a third learner.
  ['learners', 3, 'proposers', 0],
] as const)('for %s %i, the copy of a multicast from %s has number %i', (group, id, sender, place) => {
  const heard = groupSubscriptionOf(configuration, nodeInGroup(group, id));
  expect(heard?.groupNodeId).toBe(nodeIdForGroup(group));
  expect(heard?.placeAmongReceiversOf(nodeInGroup(sender, 2))).toBe(place);
});

test('a node has no subscription if nodes send to each other directly', () => {
  const { multicast: _, log: __, ...plain } = configuration;
  expect(groupSubscriptionOf(plain, nodeInGroup('acceptors', 1))).toBeNull();
});
