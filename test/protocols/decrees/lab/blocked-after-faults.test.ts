/**
 * Single decrees after faults. Every waiting client learns the decision, or the program reports the missing node or
 * disk.
 */
// @module-tag slow
import { expect, test } from 'vitest';
import { seededRandom } from '../../../../src/faults/random.js';
import { type NodeId, nodeId } from '../../../../src/paxos/ballot.js';
import { layoutWithSeparateRoles } from '../../../../src/protocols/decrees/lab/scenario/cluster.js';
import type { Preset } from '../../../../src/schema/preset.js';
import { createDecisionTracker } from '../../../../src/protocols/decrees/lab/schedule.js';
import { isUp } from '../../../../src/sim/world/nodes.js';
import { clusterPreset } from '../../../../src/sim/scenario/cluster.js';
import { type Ending, goOnWithWhatIsMissing } from '../../../sim/blocked-after-faults.js';
import { isFuzzing, testSeeds } from '../../../seeds.js';

const seedsMax = 60;

/** Returns a random cluster, either with one role for each node or with nodes that have several roles. */
function drawCluster(seed: number): Preset {
  const random = seededRandom(seed);
  const [proposers, acceptors] = [random.between(1, 3), random.between(0, 1) === 0 ? 3 : 5];
  const [learners, clients] = [random.between(1, 2), random.between(1, 2)];
  if (random.between(1, 3) > 1) {
    return clusterPreset(layoutWithSeparateRoles({ proposers, acceptors, learners, clients }), 'disk', [], []);
  }
  const first = (count: number): readonly NodeId[] => Array.from({ length: count }, (_, id) => nodeId(id));
  const shared = { proposers: first(proposers), acceptors: first(acceptors) };
  return clusterPreset({ ...shared, learners: first(learners), clients: first(clients) }, 'disk', [], []);
}

function endingOf(seed: number): Ending {
  const preset = drawCluster(seed);
  const { learners, clients } = preset.configuration;
  const decisions = createDecisionTracker();
  return goOnWithWhatIsMissing({
    preset,
    seed,
    fold: (record) => decisions.fold(record),
    ask(world, random) {
      for (const client of clients) {
        if (isUp(world.nodes, client)) world.propose(client, `v${random.between(0, 9)}`, null);
      }
    },
    isServed: (world) =>
      [...learners, ...clients].every(
        (node) => !isUp(world.nodes, node) || decisions.knows(node, world.nodes.currentDecree),
      ),
  });
}

test('running learners and clients learn the decision, at the latest once the reported obstacle is removed', () => {
  const endings = testSeeds(seedsMax).map(endingOf);
  expect(endings.filter(({ isServed }) => !isServed)).toEqual([]);
  // Some clusters must have been blocked, or the reasons would be untested.
  if (!isFuzzing) expect(endings.filter(({ told }) => told.length > 0).length).toBeGreaterThan(seedsMax / 10);
});
