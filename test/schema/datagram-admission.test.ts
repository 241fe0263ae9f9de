/** Which datagrams a node admits, judged by their header, and the reason that it gives for a refusal. */
import { describe, expect, test } from 'vitest';
import { nodeId } from '../../src/paxos/ballot.js';
import { nodeIdForGroup, nodeInGroup } from '../../src/paxos/settings/groups.js';
import { messageTypes, messageTraits } from '../../src/schema/wire/messages.js';
import { type DatagramHeader, datagramRefusalReason, unknownDiskId } from '../../src/schema/wire/datagram.js';
import type { PeerAddress } from '../../src/schema/control.js';

const ours = 'aaaaaaaaaaaaaaaa';
const seatDisk = 'bbbbbbbbbbbbbbbb';
const newDisk = 'cccccccccccccccc';
const me = { node: nodeId(2), disk: ours, cluster: '1111111111111111', configurationDigest: 99 };
/** Node 1 runs on a disk that is not the original one. */
const peers = new Map<ReturnType<typeof nodeId>, PeerAddress>([
  [nodeId(1), { node: nodeId(1), port: 10_001, disk: newDisk, seatDisk }],
  [nodeId(2), { node: nodeId(2), port: 10_002, disk: ours, seatDisk: ours }],
]);
const plain: DatagramHeader = {
  cluster: me.cluster,
  configurationDigest: me.configurationDigest,
  from: nodeId(1),
  incarnation: 1,
  disk: seatDisk,
  to: me.node,
  toDisk: ours,
  step: 1,
  part: 0,
  type: 'promise',
};

describe('admission', () => {
  test('a datagram for this node from the sender’s original disk is admitted', () => {
    expect(datagramRefusalReason(plain, me, peers)).toBeNull();
  });

  test('a sender that does not know our disk yet is admitted', () => {
    expect(datagramRefusalReason({ ...plain, toDisk: unknownDiskId }, me, peers)).toBeNull();
  });

  test.each([
    ['another cluster', { cluster: '2222222222222222' }, 'other cluster'],
    ['another configuration', { configurationDigest: 98 }, 'other configuration'],
    ['an unknown sender', { from: nodeId(9) }, 'unknown sender'],
    ['a datagram for another disk of this node', { toDisk: newDisk }, 'not for this disk'],
    ['a datagram for another node', { to: nodeId(1) }, 'not for this disk'],
    ['a datagram for another node with an unknown disk', { to: nodeId(1), toDisk: unknownDiskId }, 'not for this disk'],
    ['a vote from a node that has lost its original disk', { disk: newDisk }, 'not the disk of that seat'],
  ] as const)('%s is refused', (_name, change, reason) => {
    expect(datagramRefusalReason({ ...plain, ...change }, me, peers)).toBe(reason);
  });

  test.each(messageTypes)('a %s from a replaced disk is refused only if it counts as a vote', (type) => {
    const refusal = datagramRefusalReason({ ...plain, type, disk: newDisk }, me, peers);
    expect(refusal).toBe(messageTraits(type).countsAsVote ? 'not the disk of that seat' : null);
  });

  describe('of a datagram to the group of this node', () => {
    const inGroup = { ...me, node: nodeInGroup('acceptors', 2), group: nodeIdForGroup('acceptors') };
    const cast: DatagramHeader = {
      ...plain,
      from: nodeInGroup('proposers', 1),
      to: nodeIdForGroup('acceptors'),
      toDisk: unknownDiskId,
    };

    test.each([
      ['from a node that is not a known peer', {}, null],
      ['from a node id without a role', { from: nodeId(80) }, 'unknown sender'],
      ['from the id of a whole group', { from: nodeIdForGroup('clients') }, 'unknown sender'],
      ['to another group', { to: nodeIdForGroup('learners') }, 'unknown sender'],
      ['from another cluster', { cluster: '2222222222222222' }, 'other cluster'],
      ['with another configuration', { configurationDigest: 98 }, 'other configuration'],
    ] as const)('%s: %j', (_name, change, reason) => {
      expect(datagramRefusalReason({ ...cast, ...change }, inGroup, new Map())).toBe(reason);
    });
  });

  test('if several checks fail, the reason of the first check is returned', () => {
    const wrong: DatagramHeader = {
      ...plain,
      cluster: '0',
      configurationDigest: 0,
      from: nodeId(9),
      to: nodeId(5),
      disk: newDisk,
    };
    const steps = [
      { cluster: me.cluster },
      { configurationDigest: me.configurationDigest },
      { from: nodeId(1) },
      { to: me.node },
      { disk: seatDisk },
    ];
    const reasons = [datagramRefusalReason(wrong, me, peers)];
    let header = wrong;
    for (const step of steps) {
      header = { ...header, ...step };
      reasons.push(datagramRefusalReason(header, me, peers));
    }
    expect(reasons).toEqual([
      'other cluster',
      'other configuration',
      'unknown sender',
      'not for this disk',
      'not the disk of that seat',
      null,
    ]);
  });
});
