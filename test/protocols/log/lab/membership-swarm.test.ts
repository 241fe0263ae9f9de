/**
 * Members join, leave, crash, pause and are disconnected in an order drawn from a seed, while clients send requests.
 * Then all faults end, and every request must be answered. No disk is lost, since a cluster of this size might not
 * survive that.
 */
// @module-tag slow
import { expect, test } from 'vitest';
import { createJudge } from '../../../../src/checker/judge.js';
import { seededRandom } from '../../../../src/faults/random.js';
import { noFault } from '../../../../src/faults/settings.js';
import { nodeId } from '../../../../src/paxos/ballot.js';
import { isDown } from '../../../../src/sim/world/nodes.js';
import { testSeeds } from '../../../seeds.js';
import { appends as lanesOf, type Cluster, expectAllThere, expectConverged, startCluster } from './log-cluster.js';

/**
 * The default seeds. The last four are regression seeds, which found these bugs:
 * - A leader waited for votes that never came.
 * - A node was a member under two ids, and candidates did not count its promise for both.
 * - A joining node had no timers.
 */
const seeds = testSeeds([0, 1, 54, 198, 238, 295]);
const replicas = [1, 2, 3, 4, 5].map(nodeId);
const turns = 14;
const turnMs = 250;
const appended = 180;

/** Injects one random fault, repair or membership change. */
function disturb(cluster: Cluster, random: ReturnType<typeof seededRandom>): void {
  const { world } = cluster;
  const node = replicas[random.between(0, replicas.length - 1)] ?? nodeId(1);
  switch (random.between(0, 7)) {
    case 0:
    case 1:
      world.act(isDown(world.nodes, node) ? { type: 'restart', node, wipe: false } : { type: 'kill', node });
      break;
    case 2:
      world.act({ type: 'partition', groups: [replicas.filter((one) => one !== node), [node]] });
      break;
    case 3:
      world.act({ type: 'partition', groups: [] });
      break;
    case 4:
      world.propose(nodeId(10), `members add ${node}`, null);
      break;
    case 5:
      world.propose(nodeId(10), `members remove ${node}`, null);
      break;
    case 6:
      world.propose(nodeId(10), `members add ${node} remove ${replicas[random.between(0, 4)]}`, null);
      break;
    default:
      world.act({ type: 'pause', node });
      world.schedule(world.nowMs() + turnMs, () => world.act({ type: 'resume', node }));
  }
}

test.each(seeds)('after random faults and membership changes, logs agree and all is answered (seed %i)', (seed) => {
  const lanes = lanesOf(3, 60);
  const cluster = startCluster({
    lanes: [lanes],
    pauseMs: 30,
    log: { joiners: [nodeId(4), nodeId(5)], snapshotEvery: 10 },
    rules: [{ ...noFault, lossRatio: 0.05, duplicateRatio: 0.05 }],
    seed,
  });
  const { world, opinion } = cluster;
  const random = seededRandom(seed);
  for (let turn = 0; turn < turns; turn++) {
    world.runUntil(() => false, { atMs: world.nowMs() + turnMs, events: 1_000_000 });
    disturb(cluster, random);
  }
  world.setFaults([], []);
  for (const node of replicas) if (isDown(world.nodes, node)) world.act({ type: 'restart', node, wipe: false });
  const appends = (): number => [...opinion.answers.values()].filter(({ operation }) => operation[0] === 'a').length;
  const isAnswered = (): boolean => opinion.answers.size >= appended && appends() === appended;
  world.runUntil(isAnswered, { atMs: world.nowMs() + 60_000, events: 3_000_000 });
  expect(appends()).toBe(appended);
  expectAllThere(cluster, lanes);
  expectConverged(cluster, [1, 2, 3, 4, 5]);
  const judge = createJudge();
  for (const record of cluster.records) judge.fold(record);
  expect(judge.verdict().violations).toEqual([]);
});
