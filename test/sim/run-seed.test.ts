/**
 * A run of one seed with its verdict. The trace is reproducible, each failure is explained, and broken state machines
 * fail.
 */
// @module-tag slow
import { describe, expect, test } from 'vitest';
import type { Effect } from '../../src/paxos/effect.js';
import type { Machine, MachineOptions } from '../../src/paxos/machine-options.js';
import { singleDecreeEventsMin } from '../../src/protocols/decrees/lab/lab.js';
import { createMachine } from '../../src/protocols/machines.js';
import type { Preset } from '../../src/schema/preset.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import { addReports, emptyReport, runSeed } from '../../src/sim/seeds/seeds.js';
import { hashRandomRun, runJudgedWalk, runPreset, runWithRandomFaults } from '../../src/sim/seeds/run-seed.js';
import { testSeeds } from '../seeds.js';
import { presetChanged, presetNamed } from './judged.js';

const run3 = await presetNamed('run3');
const ignore = (): void => {};

/** A learner that decides on the first vote instead of waiting for a quorum. */
function learnsFromOneVote(options: MachineOptions): Machine {
  const machine = createMachine(options);
  if (!options.configuration.learners.includes(options.self)) return machine;
  return {
    step(input) {
      const effects = machine.step(input);
      if (input.type !== 'message' || input.message.type !== 'accepted') return effects;
      const { decree, proposal } = input.message;
      const tooSoon: Effect = { type: 'decide', decree, proposal, counted: true };
      return effects.some(({ type }) => type === 'decide') ? effects : [tooSoon, ...effects];
    },
  };
}

/** Accepts are never answered, so nothing is ever chosen. */
function neverAccepts(options: MachineOptions): Machine {
  const machine = createMachine(options);
  return {
    step: (input) => (input.type === 'message' && input.message.type === 'accept' ? [] : machine.step(input)),
  };
}

/** Creates nondeterministic machines. They share a counter across runs, so two runs of the same seed differ. */
function createForgetfulMachines(): (options: MachineOptions) => Machine {
  let steps = 0;
  return (options) => {
    const machine = createMachine(options);
    return {
      step(input) {
        const effects = machine.step(input);
        return input.type === 'message' && ++steps % 97 === 0 ? [] : effects;
      },
    };
  };
}

/** A broken node that mutates a message which other nodes also receive. */
function scribbles(options: MachineOptions): Machine {
  const machine = createMachine(options);
  return {
    step(input) {
      const effects = machine.step(input);
      if (input.type === 'message' && input.message.type === 'accept') {
        const { proposal } = input.message;
        Object.assign(proposal, { value: `${proposal.value}!` });
      }
      return effects;
    },
  };
}

describe('a seed', () => {
  test.each([
    ['as the preset has it', runPreset],
    ['under random faults', runWithRandomFaults],
  ])('%s gives the same trace each time, and another seed another one', (_name, run) => {
    const hashOf = (seed: number): string | null => run({ preset: run3, seed, createMachine, onRecord: ignore }).hash;
    const hashes = [1, 2, 3].map(hashOf);
    expect([1, 2, 3].map(hashOf)).toEqual(hashes);
    expect(new Set(hashes).size).toBe(3);
  });

  test('has one hash, however the path of its file is written', () => {
    const hashOf = (name: string) =>
      runPreset({ preset: { ...run3, name }, seed: 1, createMachine, onRecord: ignore }).hash;
    expect(new Set(['a.yaml', './a.yaml', '/home/zoë/a.yaml', '..\\b\\a.yaml'].map(hashOf)).size).toBe(1);
  });

  test('gives the same trace whether or not messages are encoded as bytes', async () => {
    for (const preset of await Promise.all(['run', 'run2', 'run3', 'duel'].map(presetNamed))) {
      for (const seed of testSeeds(2)) {
        const { hash } = runWithRandomFaults({ preset, seed, createMachine, onRecord: ignore });
        expect({ preset: preset.name, seed, hash: hashRandomRun({ preset, seed, createMachine }) }).toEqual({
          preset: preset.name,
          seed,
          hash,
        });
      }
    }
  });

  test('overrides the seed of the preset', () => {
    const other = { ...run3, seed: run3.seed + 1 };
    const { hash } = runWithRandomFaults({ preset: run3, seed: 5, createMachine, onRecord: ignore });
    expect(hashRandomRun({ preset: other, seed: 5, createMachine })).toBe(hash);
  });

  test.each([
    [{}, 'full'],
    [{ headlessPace: 'fast' }, 'fast'],
  ] as const)('with %j records the pace at which it ran: %s', (change, pace) => {
    const records: TraceRecord[] = [];
    const preset = { ...run3, pace: 'slow', ...change } as const;
    runPreset({ preset, seed: 1, createMachine, onRecord: (record) => records.push(record) });
    expect(records[0]).toMatchObject({ kind: 'run', preset: { pace } });
  });

  test.each([
    ['random faults', runWithRandomFaults, 'run3'],
    ['random steps', runJudgedWalk, 'multicast'],
  ])('under %s records the pace "full", whatever the pace of the preset', async (_mode, run, name) => {
    const records: TraceRecord[] = [];
    const preset = { ...(await presetNamed(name)), pace: 'slow' } as const;
    run({ preset, seed: 1, createMachine, onRecord: (record) => records.push(record) });
    expect(records[0]).toMatchObject({ kind: 'run', preset: { pace: 'full' } });
  });

  test.each([
    ['bank', '{ delay: 2s }'],
    ['multicast', '{ delay: 10s }'],
    ['bank', '{ burst: { enter: 2%, leave: 0.1% } }'],
  ])('of %s with the fault %s makes clients wait, but violates no property', async (name, rule) => {
    const preset = await presetChanged(name, [`rules=[${rule}]`, 'expect.within=70s', 'seed=1']);
    expect(runPreset({ preset, seed: 1, createMachine, onRecord: ignore }).verdict.violations).toEqual([]);
  });

  test('ends its trace with an end record, which has the supervisor’s next sequence number', () => {
    const records: TraceRecord[] = [];
    runPreset({ preset: run3, seed: 1, createMachine, onRecord: (record) => records.push(record) });
    const supervisors = records.filter(({ node }) => node === null);
    expect(supervisors.at(-1)?.kind).toBe('end');
    expect(supervisors.map(({ sequence }) => sequence)).toEqual(supervisors.map((_, place) => place));
  });

  test('under random faults runs many decrees, and decides each once its faults have ended', () => {
    const trial = runWithRandomFaults({ preset: run3, seed: 1, createMachine, onRecord: ignore });
    expect(trial.events).toBeGreaterThanOrEqual(singleDecreeEventsMin);
    expect(trial.decrees).toBeGreaterThan(3);
    expect(trial).toMatchObject({ outcome: { state: 'held' }, verdict: { state: 'holds' }, stuck: null });
  });
});

describe('failures of a seed', () => {
  const seeds = Array.from({ length: 12 }, (_, place) => place + 1);

  test('a violated property fails the seed', () => {
    const reports = seeds.map((seed) => runSeed({ preset: run3, seed, createMachine: learnsFromOneVote }, 'none'));
    const { failures } = reports.reduce(addReports, emptyReport);
    const found = failures.flatMap(({ trial }) => trial.verdict.violations.map(({ property }) => property));
    expect(found).toContain('learned-means-chosen');
  });

  test('a decree that should be decided but is not fails the seed', () => {
    const { failures } = runSeed({ preset: run3, seed: 1, createMachine: neverAccepts }, 'none');
    const text = expect.stringMatching(
      /^decree \d+ was not decided\. The cluster had still not recovered [\d,]+ ms after the faults stopped/,
    );
    expect(failures[0]?.trial.outcome).toEqual({ state: 'failed', text });
  });

  test('an undecided decree does not fail the seed if no client has a value', () => {
    const idle: Preset = { ...run3, clients: run3.clients.map((client) => ({ ...client, value: null })) };
    const trials = seeds.map((seed) => runWithRandomFaults({ preset: idle, seed, createMachine, onRecord: ignore }));
    expect(trials.filter(({ outcome, verdict }) => outcome.state !== 'held' || verdict.state !== 'holds')).toEqual([]);
    expect(trials.map(({ stuck }) => stuck)).toContain('no client has a value to submit');
  });

  test('a second run that differs from the first fails the seed', () => {
    const report = runSeed({ preset: run3, seed: 1, createMachine: createForgetfulMachines() }, 'fails');
    expect(report).toMatchObject({ seeds: 1, repeated: 1 });
    expect(report.failures[0]?.otherHash).toMatch(/^[0-9a-f]{16}$/);
    expect(report.failures[0]?.otherHash).not.toBe(report.failures[0]?.trial.hash);
  });

  test('a node that mutates a message which other nodes also receive fails the seed', () => {
    const { failures } = runSeed({ preset: run3, seed: 1, createMachine: scribbles }, 'fails');
    expect(failures[0]?.otherHash).toMatch(/^[0-9a-f]{16}$/);
  });

  test('no seed fails if the protocol code is correct', () => {
    const report = seeds
      .map((seed) => runSeed({ preset: run3, seed, createMachine }, seed < 5 ? 'fails' : 'none'))
      .reduce(addReports);
    expect(report).toMatchObject({ seeds: 12, repeated: 4, failures: [] });
  });
});
