/** On a narrow link, more load does not mean less throughput. Random loss is not taken for congestion. */
import { expect, test } from 'vitest';
import { hashNumbers, seededRandom } from '../../../../src/faults/random.js';
import { noFault } from '../../../../src/faults/settings.js';
import { nodeId } from '../../../../src/paxos/ballot.js';
import type { CreateMachine } from '../../../../src/paxos/machine-options.js';
import { createFixedTimingMachine } from './fixed-timing.js';
import { createMachine } from '../../../../src/protocols/machines.js';
import { testSeeds } from '../../../seeds.js';
import { startNarrowCluster } from './narrow-link.js';

function shareOf(machines: CreateMachine, megabits: number, queueMs: number, writers: number): number {
  const cluster = startNarrowCluster(machines);
  cluster.narrow(megabits, queueMs);
  cluster.load(writers, 7000);
  return cluster.shareDuring(10_000);
}

test.each([
  [10, 100, 1],
  [10, 100, 64],
  [2, 2000, 16],
])('at %i Mbit/s with a queue of %i ms, %i writers use half of the link', (megabits, queueMs, writers) => {
  expect(shareOf(createMachine, megabits, queueMs, writers)).toBeGreaterThan(0.5);
});

test.each([1, 2, 3])(
  'long values in Chinese use 70 percent of a narrow link, and depose no leader (seed %i)',
  (seed) => {
    const { narrow, shareOfWrites, seen } = startNarrowCluster(createMachine, { seed });
    narrow(2, 2000);
    expect(shareOfWrites(16, '語'.repeat(7000), 20_000)).toBeGreaterThan(0.7);
    expect(seen.leaders).toHaveLength(1);
  },
);

test('without congestion control, resends crowd out the writes', () => {
  expect(shareOf(createFixedTimingMachine, 2, 2000, 16)).toBeLessThan(0.2);
});

test.each([
  ['decisions', 1000],
  ['snapshot', 50],
])('the others serve while a replica catches up by %s', { tags: 'slow' }, (type, snapshotEvery) => {
  const { world, seen, run, load, narrow, shareDuring } = startNarrowCluster(createMachine, { log: { snapshotEvery } });
  const node = nodeId(3);
  world.act({ type: 'kill', node });
  load(1, 7000);
  run(60_000, () => seen.answers > 160);
  world.act({ type: 'start', node });
  narrow(2, 2000);
  load(16, 7000);
  expect(shareDuring(15_000)).toBeGreaterThan(0.3);
  const shares = Array.from({ length: 20 }, () => shareDuring(3000));
  expect(shares).not.toContain(0);
  expect(shares.reduce((sum, share) => sum + share) / shares.length).toBeGreaterThan(0.5);
  expect(seen.applied.get(node)).toBeGreaterThan((seen.applied.get(nodeId(1)) ?? Number.NaN) - 32);
  expect(seen.sent.get(type)).toBeGreaterThan(10);
});

test('a log keeps serving on a random link, under a random load, after a random replica restarts', {
  tags: 'slow',
}, () => {
  for (const seed of testSeeds(3)) {
    const random = seededRandom(hashNumbers(seed, 0x11e4));
    const between = random.between.bind(random);
    const setup = { seed, replicas: 3 + 2 * between(0, 1), clients: between(1, 4) };
    const [megabits, queueMs, writers, bytes] = [
      between(2, 10),
      50 * between(2, 8) ** 2,
      between(4, 64),
      between(1000, 7000),
    ];
    const { world, run, load, narrow, shareDuring } = startNarrowCluster(createMachine, setup);
    narrow(megabits, queueMs);
    load(writers, bytes);
    const node = nodeId(between(1, 3));
    for (const type of ['kill', 'start'] as const) {
      run(between(0, 5000));
      world.act({ type, node });
    }
    expect
      .soft(shareDuring(30_000), JSON.stringify({ ...setup, megabits, queueMs, writers, bytes }))
      .toBeGreaterThan(0.3);
  }
});

test.each([
  [1, 64],
  [100, 64],
  [16, 7000],
])(
  '%i writers of %i bytes are not slowed down if a fifth of all messages is lost',
  { tags: 'slow' },
  (writers, bytes) => {
    const answersOf = (machines: CreateMachine): number => {
      const { seen, load, run } = startNarrowCluster(machines, { rules: [{ ...noFault, lossRatio: 0.2 }] });
      load(writers, bytes);
      run(240_000);
      return seen.answers;
    };
    expect(answersOf(createMachine) / answersOf(createFixedTimingMachine)).toBeGreaterThan(0.9);
  },
);

test.each([
  ['a delay of 100 ms', { delayMinMs: 100, delayMaxMs: 100 }, 8000],
  ['a delay of 15 s', { delayMinMs: 15_000, delayMaxMs: 15_000 }, 600_000],
  ['60 % loss', { lossRatio: 0.6 }, 200_000],
])('the window opens for a burst of long writes under %s', { tags: 'slow' }, (_, fault, withinMs) => {
  const { world, seen, load, run } = startNarrowCluster(createMachine);
  world.setRules([{ ...noFault, ...fault }]);
  load(64, 7000);
  expect(run(withinMs, () => seen.answers > 100)).toBeLessThan(withinMs);
});
