/** Any fixed delay ends in a leader and in answers, in every protocol. */
import { expect, test } from 'vitest';
import { noFault, type FaultRule } from '../../src/faults/settings.js';
import { paces } from '../../src/faults/pace.js';
import { nodeId } from '../../src/paxos/ballot.js';
import type { Effect } from '../../src/paxos/effect.js';
import { createMachine } from '../../src/protocols/machines.js';
import type { Preset } from '../../src/schema/preset.js';
import { parseCluster } from '../../src/sim/scenario/cluster.js';
import { createWorld } from '../../src/sim/world/world.js';
import { isFuzzing, testSeeds } from '../seeds.js';

const seeds = testSeeds(1);
const hopsMax = 100;

const delay = (ms: number): FaultRule => ({ ...noFault, delayMinMs: ms, delayMaxMs: ms });

/** Starts a cluster. `reaches` runs it until the node has an effect of that type, or the time is up. */
function start(cluster: string, rules: readonly FaultRule[], seed: number) {
  const parsed = parseCluster(cluster.split(' '));
  if (!parsed.ok) throw new Error(parsed.reason);
  const preset: Preset = { ...parsed.value.preset, rules };
  const seen = new Set<string>();
  const world = createWorld({
    ...{ preset, seed, createMachine, pace: paces.full, syncMaxMs: 2 },
    onRecord: (record) => {
      if (record.kind === 'step') for (const { type } of record.effects) seen.add(`${record.node} ${type}`);
    },
  });
  const reaches = (node: number | undefined, type: Effect['type'], withinMs: number): boolean =>
    world.runUntil(() => seen.has(`${node} ${type}`), { atMs: world.nowMs() + withinMs, events: 5_000_000 });
  const pass = (ms: number): boolean => reaches(undefined, 'send', ms);
  pass(10);
  return { world, reaches, pass, ...preset.configuration };
}

test.each([2_200, 7_000, ...(isFuzzing ? [30_000] : [])])('a log answers on links that take %i ms', (ms) => {
  for (const seed of seeds) {
    const { world, reaches } = start('replicas=3 clients=1 app=kv', [delay(ms)], seed);
    world.propose(nodeId(3), 'put a 1', null);
    expect(reaches(3, 'respond', hopsMax * ms), `seed ${seed}`).toBe(true);
  }
});

test('a log elects a leader if only the promises are slow, as on slow disks', () => {
  for (const seed of seeds) {
    const { world, reaches } = start(
      'replicas=3 clients=1 app=kv',
      [{ ...delay(8_000), types: ['slot-promise'] }],
      seed,
    );
    world.propose(nodeId(3), 'put a 1', null);
    expect(reaches(3, 'respond', hopsMax * 8_000), `seed ${seed}`).toBe(true);
  }
});

test('a replica fetches a snapshot of many parts on slow links', () => {
  const { world, reaches, pass } = start('replicas=3 clients=1 app=kv snapshot-every=5 batch=1', [], 1);
  pass(1_000);
  world.act({ type: 'kill', node: nodeId(2) });
  for (let key = 0; key < 30; key++) world.propose(nodeId(3), `put k${key} `.padEnd(15_000, 'x'), null);
  pass(2_000);
  world.setFaults(
    [
      { ...delay(3_000), to: nodeId(2) },
      { ...delay(3_000), from: nodeId(2) },
    ],
    [],
  );
  world.act({ type: 'restart', node: nodeId(2), wipe: false });
  expect(reaches(2, 'snapshot', hopsMax * 3_000)).toBe(true);
});

test.each([2_200, ...(isFuzzing ? [7_000, 30_000] : [])])('a broadcast delivers on links that take %i ms', (ms) => {
  for (const seed of seeds) {
    const { world, reaches, clients, learners } = start('broadcast proposers=3', [delay(ms)], seed);
    for (const client of clients) world.propose(client, 'x', null);
    expect(reaches(learners[0], 'chat-log', hopsMax * ms), `seed ${seed}`).toBe(true);
  }
});

test.each([2_200, 30_000])('proposers that start at different times decide on links that take %i ms', (ms) => {
  for (const seed of seeds) {
    const cluster = 'proposers=4 acceptors=3 learners=1 clients=4';
    const { world, reaches, pass, clients, proposers, learners } = start(cluster, [delay(ms)], seed);
    pass(10 * ms);
    for (const [index, client] of clients.entries()) {
      world.propose(client, `v${index}`, proposers[index] ?? null);
      pass(ms / 2);
    }
    expect(reaches(learners[0], 'decide', hopsMax * ms), `seed ${seed}`).toBe(true);
  }
});
