/**
 * Elections in which one node receives nothing but still sends, and others are down from the beginning. The remaining
 * nodes must soon get a START message. Further tests cover long delays between the nodes.
 */
import { expect, test } from 'vitest';
import { seededRandom } from '../../../../src/faults/random.js';
import { noFault } from '../../../../src/faults/settings.js';
import { consensusNodes } from '../../../../src/paxos/configuration.js';
import { layoutWithSeparateRoles } from '../../../../src/protocols/decrees/lab/scenario/cluster.js';
import { createMachine } from '../../../../src/protocols/machines.js';
import { clusterPreset } from '../../../../src/sim/scenario/cluster.js';
import { pick } from '../../../../src/sim/schedules/faults.js';
import { createWorld, loopbackPace } from '../../../../src/sim/world/world.js';
import { testSeeds } from '../../../seeds.js';

/** Time limit of an election, in virtual time. Skipping a silent neighbour takes half a second or more. */
const patienceMs = 6_000;

test('a ring election finishes although one node receives no messages', () => {
  const late: string[] = [];
  for (const seed of testSeeds(30)) {
    const random = seededRandom(seed);
    const seats = { proposers: 2, acceptors: pick(random, [3, 5]), learners: pick(random, [2, 8]), clients: 1 };
    const preset = clusterPreset(layoutWithSeparateRoles(seats), 'disk', [], []);
    const nodes = consensusNodes(preset.configuration).toReversed();
    // The highest node would win the election, so it is the likeliest to be made deaf. Up to two others crash, highest
    // first.
    const deaf = pick(random, [nodes[0] ?? pick(random, nodes), pick(random, nodes)]);
    const dead = nodes.filter((node) => node !== deaf).slice(0, random.between(0, 2));
    const crashes = dead.map((node) => ({ node, point: 'before-persist', on: 'token', nth: 1 }) as const);
    const rules = [{ ...noFault, to: deaf, lossRatio: 1 }];
    let hasStarted = false;
    const world = createWorld({
      preset: { ...preset, rules, crashes },
      seed,
      createMachine,
      pace: loopbackPace,
      onRecord: (record) => {
        hasStarted ||= record.kind === 'step' && record.effects.some(({ type }) => type === 'started');
      },
    });
    world.runUntil(() => hasStarted, { atMs: patienceMs, events: 100_000 });
    if (!hasStarted) late.push(`seed ${seed}: ${deaf} of ${nodes.length} is deaf, ${dead.join(' and ')} dead`);
  }
  expect(late).toEqual([]);
});

test('a ring election finishes although its token takes long to go round', () => {
  const late: string[] = [];
  for (const seed of testSeeds(12)) {
    const delayMs = pick(seededRandom(seed), [300, 500, 800]);
    const preset = clusterPreset(
      layoutWithSeparateRoles({ proposers: 3, acceptors: 5, learners: 5, clients: 1 }),
      'disk',
      [],
      [],
    );
    const rules = [{ ...noFault, delayMinMs: delayMs, delayMaxMs: delayMs }];
    let hasStarted = false;
    const world = createWorld({
      preset: { ...preset, rules },
      seed,
      createMachine,
      pace: loopbackPace,
      onRecord: (record) => {
        hasStarted ||= record.kind === 'step' && record.effects.some(({ type }) => type === 'started');
      },
    });
    // One way round the ring takes up to 10.4 s, and some elections need as long as three.
    world.runUntil(() => hasStarted, { atMs: 60_000, events: 100_000 });
    if (!hasStarted) late.push(`seed ${seed}: ${delayMs} ms`);
  }
  expect(late).toEqual([]);
});
