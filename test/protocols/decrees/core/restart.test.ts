/** An acceptor of single decrees that restarts from its disk answers as one that kept running. */
import { expect, test } from 'vitest';
import { seededRandom } from '../../../../src/faults/random.js';
import { decreeNumber, nodeId } from '../../../../src/paxos/ballot.js';
import type { Input, PersistRecord } from '../../../../src/paxos/effect.js';
import type { Machine } from '../../../../src/paxos/machine-options.js';
import type { Message } from '../../../../src/paxos/message.js';
import { createMachine } from '../../../../src/protocols/machines.js';
import { pick } from '../../../../src/sim/schedules/faults.js';
import { testSeeds } from '../../../seeds.js';

const self = nodeId(2);
const proposers = [nodeId(0), nodeId(1)];
const configuration = { proposers, acceptors: [self], learners: [nodeId(3)], clients: [] };

function startAcceptor(recovered: readonly PersistRecord[]): Machine {
  const machine = createMachine({ configuration, self, client: null });
  machine.step({ type: 'boot', incarnation: 1, canVote: true, session: 0, recovered });
  return machine;
}

test('a restart keeps the latest vote, and the promise, also one that only a vote implies', () => {
  for (const seed of testSeeds(50)) {
    const random = seededRandom(seed);
    const running = startAcceptor([]);
    const written: PersistRecord[] = [];
    for (let count = 0; count < 12; count++) {
      const decree = decreeNumber(random.between(0, 1));
      const ballot = { round: random.between(1, 4), node: pick(random, proposers) };
      const message = pick<Message>(random, [
        { type: 'prepare', decree, ballot },
        { type: 'accept', decree, proposal: { ballot, value: pick(random, ['x', 'y']) } },
      ]);
      const input: Input = { type: 'message', from: ballot.node, message };
      const effects = running.step(input);
      expect(startAcceptor(written).step(input), `seed ${seed}`).toEqual(effects);
      for (const effect of effects) if (effect.type === 'persist') written.push(effect.record);
    }
  }
});
