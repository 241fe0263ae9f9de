/**
 * Random schedules of an atomic broadcast. All values are learned after the faults, the same seed gives an identical
 * trace, and broken nodes are found.
 */
import { describe, expect, test } from 'vitest';
import type { Machine, MachineOptions } from '../../../../src/paxos/machine-options.js';
import { createMachine } from '../../../../src/protocols/machines.js';
import { runSeed } from '../../../../src/sim/seeds/seeds.js';
import { runPreset, runWithRandomFaults } from '../../../../src/sim/seeds/run-seed.js';
import { presetNamed } from '../../../sim/judged.js';
import { testSeeds } from '../../../seeds.js';

const preset = await presetNamed('multicast');
const seeds = testSeeds(6);

test('with every seed, all values are learned, no property is violated, and a second run is identical', {
  tags: 'slow',
}, () => {
  for (const seed of seeds) {
    const { failures, events } = runSeed({ preset, seed, createMachine }, 'fails');
    expect({ seed, failures }).toEqual({ seed, failures: [] });
    expect(events).toBeGreaterThan(1_000);
  }
});

test('with one of three acceptors, no decision is expected and none is made', async () => {
  const one = await presetNamed('multicast-1-acceptor');
  const { outcome, verdict, decrees } = runWithRandomFaults({
    preset: one,
    seed: 1,
    createMachine,
    onRecord: () => {},
  });
  expect({ outcome, decrees }).toEqual({
    outcome: {
      state: 'held',
      text:
        'the cluster did not finish deciding. That is allowed when too few nodes are running, ' +
        'or when no client has a value to propose',
    },
    decrees: 0,
  });
  expect(verdict.state).toBe('holds');
});

describe('broken learners are caught', () => {
  /** A machine whose learners change what they print. */
  const printing =
    (change: (lines: readonly string[], node: number) => readonly string[]) =>
    (options: MachineOptions): Machine => {
      const machine = createMachine(options);
      return {
        step: (input) =>
          machine
            .step(input)
            .map((effect) =>
              effect.type === 'chat-log' ? { ...effect, lines: change(effect.lines, options.self) } : effect,
            ),
      };
    };
  const outcomeOf = (make: (options: MachineOptions) => Machine) =>
    runPreset({ preset, seed: 1, createMachine: make, onRecord: () => {} });

  test('one learner prints values in reverse order', () => {
    const { outcome, checks } = outcomeOf(printing((lines, node) => (node % 2 === 0 ? lines.toReversed() : lines)));
    expect(outcome.state).toBe('failed');
    expect(checks?.find(({ name }) => name === 'same order')).toMatchObject({ state: 'Failed' });
  });

  test('both learners print values that no client submitted', { tags: 'slow' }, () => {
    const { outcome, checks } = outcomeOf(printing((lines) => lines.map((line) => `${line}!`)));
    expect(outcome.state).toBe('failed');
    expect(checks?.map(({ name, state }) => [name, state])).toEqual([
      ['same order', 'OK'],
      ['only proposed', 'Failed'],
      ['all learned', 'Failed'],
    ]);
  });

  test('both learners omit values', { tags: 'slow' }, () => {
    const { outcome } = outcomeOf(printing((lines) => lines.slice(1)));
    expect(outcome.state).toBe('failed');
  });
});
