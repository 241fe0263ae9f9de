/** A decision is final, even if a broken node announces another one. */
import { expect, test } from 'vitest';
import { decreeNumber, nodeId } from '../../../../src/paxos/ballot.js';
import { ignored } from '../../../../src/paxos/recorded/ignored-reasons.js';
import { createMachine } from '../../../../src/protocols/machines.js';

const [proposer, learner, sender, client] = [nodeId(0), nodeId(2), nodeId(3), nodeId(4)];
const configuration = { proposers: [proposer], acceptors: [nodeId(1)], learners: [learner, sender], clients: [client] };

test.each([
  ['learner', { self: learner, client: null }],
  ['client', { self: client, client: { value: null, proposerIndex: 0, afterMs: 0 } }],
])('a %s keeps its first decision, and reports a different one', (_, node) => {
  const machine = createMachine({ configuration, ...node });
  machine.step({ type: 'boot', incarnation: 1, canVote: true, session: 0, recovered: [] });
  const hear = (round: number, value: string) => {
    const proposal = { ballot: { round, node: proposer }, value };
    return machine
      .step({ type: 'message', from: sender, message: { type: 'decision', decree: decreeNumber(0), proposal } })
      .filter(({ type }) => type === 'decide' || type === 'ignored');
  };
  expect(hear(1, 'x')).toMatchObject([{ type: 'decide', proposal: { value: 'x' } }]);
  expect(hear(2, 'y')).toEqual([ignored(sender, { kind: 'second-decision', known: 'x' })]);
  expect(hear(3, 'x')).toEqual([]);
});
