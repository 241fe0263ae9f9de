/** The sentence that says what blocks an atomic broadcast. */
import { expect, test } from 'vitest';
import { BlockedReason } from '../../../../src/checker/blocked/blocked-reason.js';
import type { NodeId } from '../../../../src/paxos/ballot.js';
import { nodeInGroup } from '../../../../src/paxos/settings/groups.js';
import { createMachine } from '../../../../src/protocols/machines.js';
import { createWorld, loopbackPace } from '../../../../src/sim/world/world.js';
import { presetNamed } from '../../../sim/judged.js';

const [a1, a2, a3] = [1, 2, 3].map((id) => nodeInGroup('acceptors', id)) as [NodeId, NodeId, NodeId];
const [p1, p2] = [1, 2].map((id) => nodeInGroup('proposers', id)) as [NodeId, NodeId];

test.each<[name: string, killed: readonly NodeId[], groups: readonly (readonly NodeId[])[], sentence: string]>([
  ['acceptors', [a1, a2], [], 'a1 and a2 are down: 1 of at most 3 acceptors is available, and a quorum needs 2'],
  ['proposers', [p1, p2], [], 'no proposer is available: p1 and p2 are down'],
  [
    'links',
    [],
    [[p1, a1], [p2, a2], [a3]],
    'because of the partition, no proposer can reach a quorum of 2 acceptors: p1 reaches a1, p2 reaches a2',
  ],
])('names the missing %s', async (_name, killed, groups, sentence) => {
  const blockedReason = new BlockedReason();
  const preset = await presetNamed('multicast');
  const onRecord = blockedReason.fold.bind(blockedReason);
  const world = createWorld({ preset, seed: 1, createMachine, pace: loopbackPace, onRecord });
  world.runUntil(() => false, { atMs: 3_000, events: 100_000 });
  for (const node of killed) world.act({ type: 'kill', node });
  if (groups.length > 0) world.setFaults([], groups);
  world.runUntil(() => false, { atMs: 4_000, events: 100_000 });
  expect(blockedReason.reasonText()).toBe(sentence);
});
