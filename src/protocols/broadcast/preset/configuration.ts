/** Converts the preset of an atomic broadcast to its nodes, settings and client values. */
import { nodeId, type NodeId } from '../../../paxos/ballot.js';
import { type GroupName, idsPerGroup, type MulticastSettings, nodeInGroup } from '../../../paxos/settings/groups.js';
import type { ClusterLayout } from '../../../paxos/layout.js';
import { majorityQuorums } from '../../../paxos/quorum.js';
import { hashNumbers } from '../../../faults/random.js';
import type { ClientPlan } from '../../../schema/preset.js';
import { defaultBroadcastSettings, type MulticastShape } from './shape.js';
import type { Problem } from '../../../preset/shapes/problem.js';

/** Used if the preset gives no multicast addresses. Real addresses are chosen when the cluster starts. */
const placeholderGroupAddress = { address: '0.0.0.0', port: 0 };

/** Number of slots between snapshots. It is so high that snapshots are in effect turned off. */
const snapshotEvery = 1_000_000_000;

/** Returns the nodes and settings of a checked preset. */
export function multicastLayoutOf(shape: MulticastShape): ClusterLayout {
  const { nodes, broadcast, transport } = shape;
  const acceptors = groupNodesOf('acceptors', nodes.acceptors);
  const acceptorsMax = acceptorsMaxOf(shape);
  const multicast: MulticastSettings = {
    groups: transport.groups ?? {
      clients: placeholderGroupAddress,
      proposers: placeholderGroupAddress,
      acceptors: placeholderGroupAddress,
      learners: placeholderGroupAddress,
    },
    interface: transport.interface,
    timeToLive: transport.ttl,
    acceptorsMax,
  };
  return {
    proposers: groupNodesOf('proposers', nodes.proposers),
    acceptors,
    learners: groupNodesOf('learners', nodes.learners),
    clients: groupNodesOf('clients', clientCountOf(shape)),
    log: {
      members: acceptors,
      joiners: [],
      quorums: majorityQuorums(acceptorsMax),
      app: 'chat',
      window: broadcast.window,
      batchMax: broadcast.batch,
      snapshotEvery,
      skipSlot: null,
    },
    multicast,
  };
}

const groupNodesOf = (group: GroupName, count: number): NodeId[] =>
  Array.from({ length: count }, (_, index) => nodeInGroup(group, index + 1));

const acceptorsMaxOf = ({ nodes, broadcast }: MulticastShape): number =>
  broadcast['acceptors-max'] ?? Math.max(defaultBroadcastSettings.acceptorsMax, nodes.acceptors);

const clientCountOf = ({ clients }: MulticastShape): number => clients.reduce((sum, { count }) => sum + count, 0);

export function problemOfMulticast(shape: MulticastShape): Problem | null {
  const clients = clientCountOf(shape);
  if (clients >= idsPerGroup) {
    return { path: ['clients'], text: `expected at most ${idsPerGroup - 1} clients in total, found ${clients}` };
  }
  const { acceptors } = shape.nodes;
  const most = acceptorsMaxOf(shape);
  if (acceptors > most) {
    const text =
      `the preset has ${acceptors} acceptors, but "acceptors-max" allows only ${most}. ` +
      `Set "acceptors-max" to ${acceptors} or more`;
    return { path: ['broadcast', 'acceptors-max'], text };
  }
  return null;
}

/**
 * Returns what each client submits, and when. `nodes` has one entry for each client. Each client gets its own seed, so
 * that the clients do not all submit the same random numbers.
 */
export function multicastClientPlansOf(
  { clients, values }: MulticastShape,
  nodes: readonly NodeId[],
  seed: number,
): readonly ClientPlan[] {
  const each = clients.flatMap((client) => Array.from({ length: client.count }, () => client));
  return each.map((client, index) => {
    const wish = client.values ?? values;
    const given = typeof wish === 'number' ? [] : wish;
    return {
      node: nodes[index] ?? nodeId(0),
      value: null,
      proposerIndex: 0,
      afterMs: client.after,
      values: { given, count: typeof wish === 'number' ? wish : 0, seed: hashNumbers(seed, index) },
    };
  });
}
