/** How long a client waits for a new leader, in virtual time, and which faults must not replace a leader. */
import { expect, test } from 'vitest';
import { type FaultRule, noFault } from '../../../../src/faults/settings.js';
import { type NodeId, nodeId } from '../../../../src/paxos/ballot.js';
import type { CreateMachine } from '../../../../src/paxos/machine-options.js';
import { createEarlierMachine } from './earlier-timing.js';
import { createMachine } from '../../../../src/protocols/machines.js';
import { hasEffect } from '../../../../src/views/trace/step.js';
import { isFuzzing, testSeeds } from '../../../seeds.js';
import { appends, type Cluster, runToAnswers, startCluster } from './log-cluster.js';

const seeds = testSeeds(15);
const client = nodeId(10);

const leadersOf = ({ records }: Cluster): readonly NodeId[] =>
  records.flatMap((record) => (record.kind === 'step' && hasEffect(record, 'adopted') ? [record.node] : []));

function runFor({ world }: Cluster, ms: number): void {
  let isOver = false;
  world.schedule(world.nowMs() + ms, () => {
    isOver = true;
  });
  while (!isOver) world.advance();
}

/** Returns a cluster that has just answered a write, and its leader. */
function serving(seed: number, machines: CreateMachine = createMachine): Cluster & { readonly leader: NodeId } {
  const cluster = startCluster({ lanes: [[['put a 1']]], afterMs: 500 + 13 * (seed % 200), seed, machines });
  runToAnswers(cluster, 1);
  return { ...cluster, leader: leadersOf(cluster)[0] ?? client };
}

/** Returns the times from the kill of the leader to the next answer, in ascending order. */
function failoversMs(idleMs: number, machines: CreateMachine): readonly number[] {
  const times = seeds.map((seed) => {
    const cluster = serving(seed, machines);
    const { world, leader } = cluster;
    runFor(cluster, idleMs);
    const killedAtMs = world.nowMs();
    world.act({ type: 'kill', node: leader });
    world.propose(client, 'put a 2', null);
    runToAnswers(cluster, 2);
    return world.nowMs() - killedAtMs;
  });
  return times.sort((a, b) => a - b);
}

test.each([0, 300])(
  'a leader that is killed %i ms after a write is replaced within one timeout',
  { tags: 'slow' },
  (idleMs) => {
    const times = failoversMs(idleMs, createMachine);
    if (!isFuzzing) expect(times[times.length >> 1]).toBeLessThanOrEqual(700);
    expect(times.at(-1)).toBeLessThanOrEqual(850);
  },
);

test('a command that the new leader adopts is answered in time, and seldom gets a second slot', () => {
  const slotCounts = seeds.map((seed) => {
    const cluster = serving(seed);
    const { world, leader, records } = cluster;
    const slots = () =>
      records
        .flatMap((record) => (record.kind === 'step' ? record.effects : []))
        .flatMap((effect) => (effect.type === 'propose' && effect.proposal.value.includes('a 2') ? effect.decree : []));
    world.propose(client, 'put a 2', null);
    while (slots().length === 0) world.advance();
    const killedAtMs = world.nowMs();
    world.act({ type: 'kill', node: leader });
    runToAnswers(cluster, 2);
    expect(world.nowMs() - killedAtMs, `seed ${seed}`).toBeLessThanOrEqual(850);
    runFor(cluster, 100);
    return new Set(slots()).size;
  });
  // The client's own timer may still resend the command while its slot is open.
  if (!isFuzzing) expect(slotCounts.filter((count) => count > 1).length).toBeLessThan(seeds.length / 5);
});

test.skipIf(isFuzzing)('replicas for which any accept defers the election take two timeouts', () => {
  expect(failoversMs(0, createEarlierMachine).at(-1)).toBeGreaterThan(1200);
});

test('a leader that is frozen for 249 ms stays in office', () => {
  for (const seed of seeds) {
    const cluster = serving(seed);
    const { world, leader } = cluster;
    world.act({ type: 'pause', node: leader });
    runFor(cluster, 249);
    world.act({ type: 'resume', node: leader });
    runFor(cluster, 800);
    expect(leadersOf(cluster), `seed ${seed}`).toEqual([leader]);
  }
});

test.each<[string, Partial<FaultRule>]>([
  ['four of five votes are lost', { types: ['slot-accepted'], lossRatio: 0.8 }],
  ['votes take two seconds', { types: ['slot-accepted'], delayMinMs: 2000, delayMaxMs: 2000 }],
])('a leader stays in office if %s', (_, rule) => {
  const cluster = startCluster({ lanes: [appends(1, 8)], rules: [{ ...noFault, ...rule }] });
  runToAnswers(cluster, 8);
  expect(leadersOf(cluster)).toHaveLength(1);
});

test('a leader stays in office if a round trip takes longer than it waits for votes', () => {
  const cluster = serving(1);
  for (let delayMs = 50; delayMs <= 2500; delayMs += 50) {
    cluster.world.setRules([{ ...noFault, delayMinMs: delayMs, delayMaxMs: delayMs }]);
    runFor(cluster, 300);
  }
  cluster.world.propose(client, 'put a 2', null);
  runToAnswers(cluster, 2);
  expect(leadersOf(cluster)).toHaveLength(1);
});

test('leaders learn to wait for votes that are much slower than heartbeats', () => {
  const rules: FaultRule[] = [{ ...noFault, types: ['slot-accepted'], delayMinMs: 5000, delayMaxMs: 5000 }];
  const cluster = startCluster({ lanes: [appends(1, 2)], rules });
  runToAnswers(cluster, 2);
  expect(leadersOf(cluster).length).toBeLessThanOrEqual(4);
});

test.each<[string, Partial<FaultRule>]>([
  ['the votes for it', { to: nodeId(1), types: ['slot-accepted'] }],
  ['its accepts', { from: nodeId(1), types: ['slot-accept'] }],
])('a leader gives way if %s are lost', (_, rule) => {
  const cluster = startCluster({ lanes: [appends(1, 1)], rules: [{ ...noFault, ...rule, lossRatio: 1 }] });
  runToAnswers(cluster, 1, 6000);
  expect(leadersOf(cluster)).toEqual([1, expect.toBeOneOf([2, 3])]);
});

test.each([380, 450])('with a delay of %i ms, a leader without votes is not elected again and again', (delayMs) => {
  const rules: FaultRule[] = [
    { ...noFault, delayMinMs: delayMs, delayMaxMs: delayMs },
    { ...noFault, to: nodeId(1), types: ['slot-accepted'], lossRatio: 1 },
  ];
  for (const seed of seeds.slice(0, 3)) {
    const cluster = serving(seed);
    cluster.world.setRules(rules);
    cluster.world.propose(client, 'put a 2', null);
    runToAnswers(cluster, 2);
    expect(leadersOf(cluster).length, `seed ${seed}`).toBeLessThanOrEqual(6);
  }
});
