/**
 * Random schedules of an atomic broadcast. While values are submitted, there are losses, duplicates, reordering, cuts,
 * partitions, pauses and kills. Some nodes start late, and as many acceptors are wiped as the others can tolerate. Then
 * all faults end, and all values must be learned, unless disks that were lost at the start have split the acceptors.
 */
import { seededRandom, hashNumbers, type Random } from '../../../../src/faults/random.js';
import { noFault, type FaultRule } from '../../../../src/faults/settings.js';
import type { NodeId } from '../../../../src/paxos/ballot.js';
import type { Bugs } from '../../../../src/paxos/bugs.js';
import { isDown } from '../../../../src/sim/world/nodes.js';
import {
  type Cluster,
  acceptor,
  expectDrained,
  learner,
  proposer,
  runFor,
  runToLearned,
  startCluster,
} from './broadcast-cluster.js';

export type Schedule = { readonly cluster: Cluster; readonly healedForMs: number };

const learners = [learner(1), learner(2)];
const proposers = [proposer(1), proposer(2)];
const acceptors = [acceptor(1), acceptor(2), acceptor(3)];

const pick = <Item>(random: Random, items: readonly Item[]): Item => {
  const item = items[random.between(0, items.length - 1)];
  if (item === undefined) throw new RangeError('nothing to pick from');
  return item;
};

function drawRules(random: Random): FaultRule[] {
  return [
    {
      ...noFault,
      lossRatio: pick(random, [0, 0.05, 0.1, 0.2, 0.3]),
      duplicateRatio: pick(random, [0, 0, 0.1, 0.5]),
      delayMaxMs: pick(random, [0, 0, 20, 100]),
      reorderRatio: pick(random, [0, 0, 0.1, 0.3]),
    },
  ];
}

export function runSchedule(seed: number, bugs?: Bugs): Schedule {
  const random = seededRandom(hashNumbers(seed, 0xb0a));
  const storage = pick(random, ['memory', 'disk'] as const);
  const cluster = startCluster({
    seed,
    storage,
    rules: drawRules(random),
    count: random.between(5, 40),
    values: ['one', 'one', ''],
    afterMs: pick(random, [0, 100, 500]),
    log: { batchMax: pick(random, [1, 3, 8]), window: pick(random, [4, 32]) },
    ...(bugs === undefined ? {} : { bugs }),
  });
  const { world } = cluster;
  // Only this acceptor may lose its state. The others form a quorum that keeps everything.
  const frail = pick(random, acceptors);
  const late = [...learners, ...proposers, frail].filter(() => random.between(0, 3) === 0);
  for (const node of late) away(cluster, random, node, 1_500);
  const spellMs = pick(random, [400, 1_000, 2_500]);
  for (let troubles = random.between(0, 16); troubles > 0; troubles--) {
    world.schedule(random.between(0, spellMs), () => trouble(cluster, random, storage, frail));
  }
  runFor(cluster, spellMs);
  world.setFaults([], []);
  for (const node of world.nodes.byProcessKey.keys()) {
    world.act({ type: 'resume', node });
    if (isDown(world.nodes, node)) world.act({ type: 'restart', node, wipe: false });
  }
  if (isSplitAtStart(cluster, frail)) {
    runFor(cluster, 5_000);
    cluster.opinion.judge();
    return { cluster, healedForMs: 0 };
  }
  const healedForMs = runToLearned(cluster, learners);
  expectDrained(cluster);
  return { cluster, healedForMs };
}

/**
 * The limit under "Lost disks while the cluster forms" in the protocol's README: each of the other two acceptors has
 * founded a cluster with another disk of the frail one, and both of these disks are lost.
 */
function isSplitAtStart({ records }: Cluster, frail: NodeId): boolean {
  const partnerDisks = new Map<NodeId, string | null | undefined>();
  for (const record of records) {
    if (record.kind === 'process' && record.subject === frail && record.event.type === 'ready')
      partnerDisks.set(frail, record.event.disk);
    if (record.kind !== 'step' || record.node === frail || !acceptors.includes(record.node)) continue;
    for (const effect of record.effects) {
      if (effect.type !== 'configured') continue;
      const { members } = effect.configuration;
      partnerDisks.set(record.node, members.length === 2 ? members.find(({ node }) => node === frail)?.disk : null);
    }
  }
  return new Set([...partnerDisks.values()].filter((disk) => disk != null)).size === 3;
}

function away({ world }: Cluster, random: Random, node: NodeId, forMs: number): void {
  world.act({ type: 'kill', node });
  world.schedule(world.nowMs() + random.between(1, forMs), () => {
    if (isDown(world.nodes, node)) world.act({ type: 'restart', node, wipe: false });
  });
}

function trouble(cluster: Cluster, random: Random, storage: 'memory' | 'disk', frail: NodeId): void {
  const { world } = cluster;
  const everybody = [...world.nodes.byProcessKey.keys()];
  const mortal = [...learners, ...proposers, ...(storage === 'disk' ? acceptors : [frail])];
  const later = (call: () => void): void => world.schedule(world.nowMs() + random.between(1, 800), call);
  switch (pick(random, ['kill', 'kill', 'wipe', 'pause', 'rules', 'cut', 'partition'] as const)) {
    case 'kill':
      away(cluster, random, pick(random, mortal), 600);
      break;
    case 'wipe':
      world.act({ type: 'restart', node: pick(random, [frail, ...learners, ...proposers]), wipe: true });
      break;
    case 'pause': {
      const node = pick(random, everybody);
      world.act({ type: 'pause', node });
      later(() => world.act({ type: 'resume', node }));
      break;
    }
    case 'rules':
      world.setRules(drawRules(random));
      break;
    case 'cut': {
      const cut = { from: pick(random, everybody), to: pick(random, everybody) };
      world.act({ type: 'cut', ...cut, isCut: true });
      later(() => world.act({ type: 'cut', ...cut, isCut: false }));
      break;
    }
    case 'partition': {
      const left = everybody.filter(() => random.between(0, 1) === 0);
      world.act({ type: 'partition', groups: [left, everybody.filter((node) => !left.includes(node))] });
      later(() => world.act({ type: 'partition', groups: [] }));
      break;
    }
  }
}
