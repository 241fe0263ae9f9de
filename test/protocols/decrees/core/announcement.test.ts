/** The preset alone defines which nodes are acceptors. A node that announces different acceptors is ignored. */
import { expect, test } from 'vitest';
import { nodeId } from '../../../../src/paxos/ballot.js';
import { createMachine } from '../../../../src/protocols/machines.js';
import type { RoleLists } from '../../../../src/paxos/message.js';

const seats: RoleLists = { proposers: [nodeId(0)], acceptors: [1, 2, 3].map(nodeId), learners: [nodeId(4)] };
const moved: RoleLists = { proposers: [nodeId(0)], acceptors: [1, 2].map(nodeId), learners: [nodeId(3), nodeId(4)] };
const leader = nodeId(4);

function createAcceptor() {
  const configuration = { ...seats, clients: [] };
  const machine = createMachine({ configuration, self: nodeId(1), client: null });
  machine.step({ type: 'boot', incarnation: 1, canVote: true, session: 0, recovered: [] });
  return machine;
}

test.each(['role', 'start'] as const)('a %s message with other lists is refused and not acknowledged', (type) => {
  const message = { type, election: 1, leader, roles: moved };
  expect(createAcceptor().step({ type: 'message', from: leader, message })).toEqual([
    { type: 'ignored', from: leader, reason: expect.stringContaining('not those of this configuration') },
  ]);
});

test('a start message with the configured lists takes effect once, and is acknowledged each time', () => {
  const machine = createAcceptor();
  const start = {
    type: 'message',
    from: leader,
    message: { type: 'start', election: 1, leader, roles: seats },
  } as const;
  const acknowledgement = { type: 'send', to: [leader], message: { type: 'start-ack', election: 1 } };
  expect(machine.step(start)).toEqual([{ type: 'started', election: 1, leader }, acknowledgement]);
  expect(machine.step(start)).toEqual([acknowledgement]);
});
