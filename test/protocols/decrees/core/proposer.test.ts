/** A proposer of single decrees: when it starts a ballot, what it forgets then, and when it stops. */
import { expect, test } from 'vitest';
import { type Ballot, decreeNumber, nodeId } from '../../../../src/paxos/ballot.js';
import type { Effect } from '../../../../src/paxos/effect.js';
import type { Message } from '../../../../src/paxos/message.js';
import { queriesBeforeBallot } from '../../../../src/protocols/decrees/core/timing.js';
import { createMachine } from '../../../../src/protocols/machines.js';

const self = nodeId(0);
const rival = nodeId(1);
const learner = nodeId(5);
const client = nodeId(6);
const acceptors = [2, 3, 4].map(nodeId);
const configuration = { proposers: [self, rival], acceptors, learners: [learner], clients: [client] };
const decree = decreeNumber(0);
const own = (round: number): Ballot => ({ round, node: self });
const request: Message = { type: 'request', decree, session: 1, sequence: 1, value: 'x' };

function createStand() {
  const machine = createMachine({ configuration, self, client: null });
  const hear = (from: number, message: Message): readonly Effect[] =>
    machine.step({ type: 'message', from: nodeId(from), message });
  const backOff = (ballot: Ballot): readonly Effect[] =>
    machine.step({ type: 'timer', timer: { type: 'back-off', decree, ballot } });
  return { hear, backOff };
}

test('a late vote for an earlier ballot does not count towards the quorum of the new one', () => {
  const { hear, backOff } = createStand();
  hear(client, request);
  for (const from of [2, 3]) hear(from, { type: 'promise', decree, ballot: own(1), accepted: null });
  backOff(own(1));
  // Acceptor 2 voted for the first ballot, and its vote arrives during phase 1 of the second.
  hear(2, { type: 'accepted', decree, proposal: { ballot: own(1), value: 'x' } });
  for (const from of [3, 4]) hear(from, { type: 'promise', decree, ballot: own(2), accepted: null });
  const proposal = { ballot: own(2), value: 'x' };
  expect(hear(3, { type: 'accepted', decree, proposal })).toEqual([]);
  expect(hear(4, { type: 'accepted', decree, proposal })).toContainEqual({ type: 'chosen', decree, proposal });
});

test('a proposer that is told the decision starts no further ballot', () => {
  const { hear, backOff } = createStand();
  hear(client, request);
  hear(learner, { type: 'decision', decree, proposal: { ballot: { round: 1, node: rival }, value: 'y' } });
  expect(backOff(own(1))).toEqual([]);
});

test('after a ballot that found no value, the next one needs twice as many new queries', () => {
  const { hear } = createStand();
  const queriesUntilBallot = (): number =>
    Array.from({ length: 20 }).findIndex(() => hear(learner, { type: 'query', decree }).length > 0) + 1;
  expect(queriesUntilBallot()).toBe(queriesBeforeBallot);
  for (const from of [2, 3]) hear(from, { type: 'promise', decree, ballot: own(1), accepted: null });
  expect(queriesUntilBallot()).toBe(2 * queriesBeforeBallot);
});
