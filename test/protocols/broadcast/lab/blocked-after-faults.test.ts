/**
 * Atomic broadcasts after faults. Every client is answered and all values are learned, or the program reports what
 * blocks the cluster.
 */
// @module-tag slow
import { expect, test } from 'vitest';
import { seededRandom } from '../../../../src/faults/random.js';
import type { NodeId } from '../../../../src/paxos/ballot.js';
import type { Preset } from '../../../../src/schema/preset.js';
import type { TraceRecord } from '../../../../src/schema/trace.js';
import { isUp } from '../../../../src/sim/world/nodes.js';
import { parseCluster } from '../../../../src/sim/scenario/cluster.js';
import { type Ending, goOnWithWhatIsMissing } from '../../../sim/blocked-after-faults.js';
import { isFuzzing, testSeeds } from '../../../seeds.js';

const seedsMax = 10;
/**
 * Seeds that the quick run includes too:
 * - 65: a learner reaches too few acceptors to get the configuration.
 * - 163: a learner reaches no acceptor that knows the decision.
 * - 728: a client hears no proposer, so the proposers take turns as leader. They decide slots, so this is no duel.
 */
const regressionSeeds = [65, 163, 728];

function drawCluster(seed: number): Preset {
  const random = seededRandom(seed);
  const counts = {
    proposers: random.between(1, 3),
    acceptors: random.between(0, 1) === 0 ? 3 : 5,
    learners: random.between(1, 2),
    clients: random.between(1, 2),
  };
  const parsed = parseCluster(['broadcast', ...Object.entries(counts).map(([role, count]) => `${role}=${count}`)]);
  if (!parsed.ok) throw new Error(parsed.reason);
  return parsed.value.preset;
}

/** Tracks the pending operations of clients, and how many slots each learner has applied. */
class Served {
  readonly #open = new Map<string, NodeId>();
  readonly #learned = new Map<NodeId, number>();

  fold(record: TraceRecord): void {
    if (record.kind === 'process' && record.event.type === 'exited') {
      for (const [key, client] of this.#open) if (client === record.subject) this.#open.delete(key);
      this.#learned.delete(record.subject);
    }
    if (record.kind !== 'step') return;
    for (const effect of record.effects) {
      if (effect.type === 'invoke') this.#open.set(`${effect.session}.${effect.sequence}`, record.node);
      else if (effect.type === 'respond') this.#open.delete(`${effect.session}.${effect.sequence}`);
      else if (effect.type === 'applied') this.#learned.set(record.node, effect.decree + 1);
    }
  }

  isFor(nodes: (node: NodeId) => boolean, learners: readonly NodeId[]): boolean {
    const most = Math.max(0, ...this.#learned.values());
    return (
      [...this.#open.values()].every((client) => !nodes(client)) &&
      learners.every((node) => !nodes(node) || (this.#learned.get(node) ?? 0) === most)
    );
  }
}

function endingOf(seed: number): Ending {
  const preset = drawCluster(seed);
  const { learners, clients } = preset.configuration;
  const served = new Served();
  return goOnWithWhatIsMissing({
    preset,
    seed,
    fold: (record) => served.fold(record),
    ask(world, random) {
      for (const client of clients) {
        if (isUp(world.nodes, client)) world.propose(client, `v${random.between(0, 9)}`, null);
      }
    },
    isServed: (world) => served.isFor((node) => isUp(world.nodes, node), learners),
  });
}

test('all submitted values are answered and learned, at the latest once the reported obstacle is removed', () => {
  const endings = testSeeds(seedsMax).map(endingOf);
  const regressions = regressionSeeds.filter((seed) => seed > seedsMax).map(endingOf);
  expect([...endings, ...regressions].filter(({ isServed }) => !isServed)).toEqual([]);
  // Requires some blocked clusters, since otherwise the reports about blockers would go untested.
  if (!isFuzzing) expect(endings.filter(({ told }) => told.length > 0).length).toBeGreaterThan(seedsMax / 10);
});
