/** Replicated logs after faults. Every client is answered, or the program reports the missing node or disk. */
// @module-tag slow
import { expect, test } from 'vitest';
import { seededRandom } from '../../../../src/faults/random.js';
import type { NodeId } from '../../../../src/paxos/ballot.js';
import { logSettingsOf } from '../../../../src/paxos/layout.js';
import type { Preset } from '../../../../src/schema/preset.js';
import { LogProgress } from '../../../../src/protocols/log/lab/schedule/progress.js';
import { isUp } from '../../../../src/sim/world/nodes.js';
import { parseCluster } from '../../../../src/sim/scenario/cluster.js';
import { pick } from '../../../../src/sim/schedules/faults.js';
import { type Ending, goOnWithWhatIsMissing } from '../../../sim/blocked-after-faults.js';
import { isFuzzing, testSeeds } from '../../../seeds.js';

const seedsMax = 30;
/**
 * Seeds that the quick run includes too. In both, the network separates the leader from a member that a membership
 * change needs. The change is incomplete in seed 859, and delayed in seed 1409.
 */
const regressionSeeds = [859, 1409];

function drawCluster(seed: number): Preset {
  const random = seededRandom(seed);
  const [replicas, joiners] = [random.between(2, 5), random.between(0, 1)];
  const [clients, snapshotEvery] = [random.between(1, 2), pick(random, [1, 3, 100])];
  const words = ['app=kv', `replicas=${replicas}`, `clients=${clients}`, `snapshot-every=${snapshotEvery}`];
  const parsed = parseCluster(joiners === 0 ? words : [...words, `joiners=${joiners}`]);
  if (!parsed.ok) throw new Error(parsed.reason);
  return parsed.value.preset;
}

function endingOf(seed: number): Ending {
  const preset = drawCluster(seed);
  const { clients } = preset.configuration;
  const { members, joiners } = logSettingsOf(preset.configuration);
  const progress = new LogProgress(preset.clients);
  return goOnWithWhatIsMissing({
    preset,
    seed,
    fold: (record) => progress.fold(record),
    ask(world, random) {
      const changes = [`members remove ${members.at(-1)}`, ...joiners.map((node) => `members add ${node}`)];
      const operations = ['put a 1', 'get a', 'put b 2', pick(random, changes)];
      const isUpNow = (node: NodeId): boolean => isUp(world.nodes, node);
      for (const client of clients.filter(isUpNow)) world.propose(client, pick(random, operations), null);
    },
    isServed: (world) =>
      clients.every((client) => !isUp(world.nodes, client) || progress.unansweredOperationCount(client) === 0),
  });
}

test('every running client is answered, at the latest once the reported obstacle is removed', () => {
  const endings = testSeeds(seedsMax).map(endingOf);
  const regressions = regressionSeeds.filter((seed) => seed > seedsMax).map(endingOf);
  expect([...endings, ...regressions].filter(({ isServed }) => !isServed)).toEqual([]);
  // Requires some blocked clusters, since otherwise the reports about blockers would go untested.
  if (!isFuzzing) expect(endings.filter(({ told }) => told.length > 0).length).toBeGreaterThan(seedsMax / 10);
});
