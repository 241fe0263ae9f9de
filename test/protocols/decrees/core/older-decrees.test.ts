/**
 * Old decrees that are still undecided after many later ones. No node resumes one unprompted, but a client's request
 * gets it decided.
 */
import { expect, test } from 'vitest';
import { seededRandom } from '../../../../src/faults/random.js';
import { decreeNumber, type NodeId, nodeId } from '../../../../src/paxos/ballot.js';
import type { Input, Timer } from '../../../../src/paxos/effect.js';
import type { Machine } from '../../../../src/paxos/machine-options.js';
import { createMachine } from '../../../../src/protocols/machines.js';
import type { Message } from '../../../../src/paxos/message.js';
import { testSeeds } from '../../../seeds.js';

const proposers = [nodeId(0), nodeId(1)] as const;
const acceptors = [2, 3, 4].map(nodeId);
const learner = nodeId(5);
const client = nodeId(6);
const configuration = { proposers, acceptors, learners: [learner], clients: [client] };
const decree = decreeNumber(0);

type Delivery = { readonly from: NodeId; readonly to: NodeId; readonly message: Message };

/** A manual cluster. Sent messages and timers wait in lists until the test delivers or fires them. */
class Bench {
  readonly #machines = new Map<NodeId, Machine>();
  readonly said: Delivery[] = [];
  readonly timers: { readonly node: NodeId; readonly timer: Timer }[] = [];
  readonly decided = new Set<string>();

  constructor() {
    for (const self of [...proposers, ...acceptors, learner]) {
      this.#machines.set(self, createMachine({ configuration, self, client: null }));
    }
  }

  step(node: NodeId, input: Input): void {
    for (const effect of this.#machines.get(node)?.step(input) ?? []) {
      if (effect.type === 'set-timer') this.timers.push({ node, timer: effect.timer });
      if (effect.type === 'decide' || effect.type === 'chosen') this.decided.add(effect.proposal.value);
      if (effect.type !== 'send') continue;
      for (const to of effect.to) this.said.push({ from: node, to, message: effect.message });
    }
  }

  open(later: number): void {
    for (const node of this.#machines.keys()) this.step(node, { type: 'open-decree', decree: decreeNumber(later) });
  }

  ask(proposer: NodeId): void {
    const message: Message = { type: 'request', decree, session: 1, sequence: 1, value: `of ${proposer}` };
    this.said.push({ from: client, to: proposer, message });
  }

  deliver(at: number): void {
    const [delivery] = this.said.splice(at, 1);
    if (delivery !== undefined) this.step(delivery.to, { type: 'message', ...delivery });
  }

  expire(at: number): void {
    const [due] = this.timers.splice(at, 1);
    if (due !== undefined) this.step(due.node, { type: 'timer', timer: due.timer });
  }
}

/**
 * Runs two competing proposers on a faulty network for a random number of steps. Then opens a much later decree, so
 * that both stop working on decree 0.
 */
function leaveBehind(seed: number): Bench {
  const random = seededRandom(seed);
  const bench = new Bench();
  for (const proposer of proposers) bench.ask(proposer);
  for (let left = random.between(2, 60); left > 0; left--) {
    const { said, timers } = bench;
    const at = random.between(0, Math.max(0, said.length - 1));
    const chance = random.between(1, 10);
    const again = said[at];
    if (chance <= 4) bench.deliver(at);
    else if (chance <= 7) said.splice(at, 1);
    else if (chance === 8 && again !== undefined) said.push(again);
    else bench.expire(random.between(0, Math.max(0, timers.length - 1)));
  }
  bench.open(9);
  bench.said.length = 0;
  while (bench.timers.length > 0) bench.expire(0);
  return bench;
}

test('an old decree that was abandoned at any point is decided once a client requests it', () => {
  let undecided = 0;
  for (const seed of testSeeds(500)) {
    const bench = leaveBehind(seed);
    expect(bench.said, `seed ${seed}: nobody asks, and somebody speaks`).toEqual([]);
    if (bench.decided.size > 0) continue;
    undecided++;
    bench.ask(proposers[seed % 2 === 0 ? 0 : 1]);
    while (bench.said.length + bench.timers.length > 0) {
      while (bench.said.length > 0) bench.deliver(0);
      bench.expire(0);
    }
    expect(bench.decided.size, `seed ${seed}: values decided`).toBe(1);
  }
  expect(undecided).toBeGreaterThan(100);
});

test('a query also resumes an old decree, and repeated queries start no new ballot', () => {
  const bench = new Bench();
  bench.ask(proposers[0]);
  bench.deliver(0);
  bench.said.length = 0;
  bench.open(9);
  bench.expire(0);
  for (let asked = 0; asked < 3; asked++) {
    bench.step(proposers[0], { type: 'message', from: client, message: { type: 'query', decree } });
  }
  expect(bench.said.map(({ message }) => message)).toEqual(
    acceptors.map(() => ({ type: 'prepare', decree, ballot: { round: 1, node: proposers[0] } })),
  );
});

test('after one request for an old decree, the proposer retries a few times and then stops', () => {
  const bench = new Bench();
  bench.open(9);
  bench.ask(proposers[0]);
  bench.deliver(0);
  let expired = 0;
  for (; bench.timers.length > 0 && expired < 100; expired++) bench.expire(0);
  expect(expired).toBe(7);
  expect(bench.said).toHaveLength(7 * acceptors.length);
});
