/** What a proposer of single decrees forgets when it starts a higher ballot. */
import { expect, test } from 'vitest';
import { type Ballot, decreeNumber, nodeId } from '../../../../src/paxos/ballot.js';
import type { Effect } from '../../../../src/paxos/effect.js';
import type { Message } from '../../../../src/paxos/message.js';
import { createMachine } from '../../../../src/protocols/machines.js';

const self = nodeId(0);
const rival = nodeId(1);
const client = nodeId(6);
const acceptors = [2, 3, 4].map(nodeId);
const configuration = { proposers: [self, rival], acceptors, learners: [nodeId(5)], clients: [client] };
const decree = decreeNumber(0);
const own = (round: number): Ballot => ({ round, node: self });

test('a late vote for an earlier ballot does not count towards the quorum of the new one', () => {
  const machine = createMachine({ configuration, self, client: null });
  const hear = (from: number, message: Message): readonly Effect[] =>
    machine.step({ type: 'message', from: nodeId(from), message });
  hear(client, { type: 'request', decree, session: 1, sequence: 1, value: 'x' });
  for (const from of [2, 3]) hear(from, { type: 'promise', decree, ballot: own(1), accepted: null });
  machine.step({ type: 'timer', timer: { type: 'back-off', decree, ballot: own(1) } });
  // Acceptor 2 voted for the first ballot, and its vote arrives during phase 1 of the second.
  hear(2, { type: 'accepted', decree, proposal: { ballot: own(1), value: 'x' } });
  for (const from of [3, 4]) hear(from, { type: 'promise', decree, ballot: own(2), accepted: null });
  const proposal = { ballot: own(2), value: 'x' };
  expect(hear(3, { type: 'accepted', decree, proposal })).toEqual([]);
  expect(hear(4, { type: 'accepted', decree, proposal })).toContainEqual({ type: 'chosen', decree, proposal });
});
