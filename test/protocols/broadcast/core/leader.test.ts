/** Phases 1 and 2 at a proposer of a broadcast. The test plays the acceptors. */
import { expect, test } from 'vitest';
import { type Ballot, decreeNumber, type NodeId } from '../../../../src/paxos/ballot.js';
import type { Effect } from '../../../../src/paxos/effect.js';
import { formatCommand, noOp } from '../../../../src/paxos/encoding/command.js';
import type { Message, Pvalue } from '../../../../src/paxos/message.js';
import { majorityQuorums } from '../../../../src/paxos/quorum.js';
import { nodeInGroup } from '../../../../src/paxos/settings/groups.js';
import { startCampaign } from '../../../../src/protocols/broadcast/core/leader.js';
import { stepBroadcastNode } from '../../../../src/protocols/broadcast/core/machine.js';
import { createProposer } from '../../../../src/protocols/broadcast/core/proposer.js';

const self = nodeInGroup('proposers', 2);
const a1 = nodeInGroup('acceptors', 1);
const a2 = nodeInGroup('acceptors', 2);
const acceptors = [a1, a2, nodeInGroup('acceptors', 3)];
const quorums = majorityQuorums(3);
const zero = decreeNumber(0);
const own: Ballot = { round: 1, node: self };
const earlier: Ballot = { round: 1, node: nodeInGroup('proposers', 1) };

const commandOf = (sequence: number): string =>
  formatCommand({ session: 7, sequence, acknowledgedUpTo: 0, operation: `v${sequence}` });

/** A report of a vote for the earlier leader. */
const voteIn = (slot: number): Pvalue => ({
  slot: decreeNumber(slot),
  proposal: { ballot: earlier, value: commandOf(slot + 1) },
});

/** Creates a proposer that knows its acceptors, and has sent them its first prepare. */
function createCandidate() {
  const proposer = createProposer({
    self,
    groupMembers: { clients: [], proposers: [], acceptors, learners: [] },
    bugs: new Set(),
    acceptorsMax: 3,
    sizeLimits: { batchLength: 100, messageLength: 100 },
    logSettings: {
      members: acceptors,
      joiners: [],
      quorums,
      app: 'chat',
      window: 8,
      batchMax: 1,
      snapshotEvery: 1e9,
      skipSlot: null,
    },
  });
  const members = acceptors.map((node) => ({ node, seat: node, disk: `disk${node}` }));
  proposer.disk = 'own disk';
  proposer.configuration = { number: 0, from: zero, members, quorums };
  startCampaign(proposer, [], []);
  const hear = (from: NodeId, message: Message): readonly Effect[] =>
    stepBroadcastNode({ role: 'proposer', state: proposer }, { type: 'message', from, disk: `disk${from}`, message });
  const promise = (from: NodeId, pvalues: readonly Pvalue[] = []): readonly Effect[] =>
    hear(from, {
      type: 'slot-promise',
      ballot: own,
      to: proposer.disk,
      from: zero,
      compactedBelow: zero,
      stateVersion: 0,
      part: 0,
      parts: 1,
      pvalues,
    });
  return { proposer, hear, promise };
}

const proposedIn = (effects: readonly Effect[]): readonly string[] =>
  effects.flatMap((effect) => (effect.type === 'propose' ? effect.proposal.value : []));

test.each([
  ['first', 2, 0],
  ['last', 0, 2],
])('a new leader fills the gaps below the highest reported slot, if the %s promise reports it', (_, first, last) => {
  const { promise } = createCandidate();
  promise(a1, [voteIn(first)]);
  expect(proposedIn(promise(a2, [voteIn(last)]))).toEqual([commandOf(1), noOp, commandOf(3)]);
});
