/** Creates stray datagrams: late arrivals from an earlier broadcast on the same multicast groups. */
import { hashNumbers, seededRandom } from '../../../../src/faults/random.js';
import type { NodeId } from '../../../../src/paxos/ballot.js';
import type { Input } from '../../../../src/paxos/effect.js';
import { submitInput } from '../../../../src/sim/world/nodes.js';
import { type Cluster, learner, proposer, runFor, runToLearned, startCluster } from './broadcast-cluster.js';

type Stray = { readonly to: NodeId; readonly input: Input & { type: 'message' } };

/**
 * Runs another cluster through one leader change, and returns all messages that its nodes received. Submissions are
 * left out: they name no particular cluster, so they would be valid in any.
 */
export function straysOf(seed: number): readonly Stray[] {
  const cluster = startCluster({ seed: seed + 1_000, count: 40, log: { window: 4 } });
  runFor(cluster, 450);
  cluster.world.act({ type: 'kill', node: proposer(1) });
  runToLearned(cluster, [learner(1)]);
  return cluster.records.flatMap((record) => {
    if (record.kind !== 'step' || record.input.type !== 'message') return [];
    return record.input.message.type === 'submit' ? [] : [{ to: record.node, input: record.input }];
  });
}

const straysMax = 1_500;

/** Delivers a random sample of the messages, in random order, during the first 1.5 seconds. */
export function strays({ world }: Cluster, all: readonly Stray[], seed: number): void {
  const random = seededRandom(hashNumbers(seed, 0x07e1));
  for (let index = 0; index < straysMax; index++) {
    const stray = all[random.between(0, all.length - 1)];
    if (stray === undefined) throw new RangeError('no datagram of the earlier run');
    world.schedule(random.between(0, 1_500), () => submitInput(world.nodes, stray.to, stray.input));
  }
}
