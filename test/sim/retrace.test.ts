/**
 * Performs the recorded steps again with the protocol code. The effects are the same, or the first different step is
 * reported.
 */
import { describe, expect, test } from 'vitest';
import type { Machine, MachineOptions } from '../../src/paxos/machine-options.js';
import { createMachine } from '../../src/protocols/machines.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import { retrace } from './retraced.js';
import { runWithRandomFaults } from '../../src/sim/seeds/run-seed.js';
import { testSeeds } from '../seeds.js';
import { presetNamed } from './judged.js';

async function recorded(seed: number, machine: (options: MachineOptions) => Machine): Promise<TraceRecord[]> {
  const records: TraceRecord[] = [];
  const onRecord = (record: TraceRecord): void => {
    records.push(record);
  };
  runWithRandomFaults({ preset: await presetNamed('run2'), seed, createMachine: machine, onRecord });
  return records;
}

/** A broken acceptor that votes without persisting the vote. */
function forgetsToPersistVotes(options: MachineOptions): Machine {
  const machine = createMachine(options);
  return {
    step: (input) =>
      machine.step(input).filter((effect) => effect.type !== 'persist' || effect.record.type !== 'accepted'),
  };
}

describe('a trace', () => {
  test('of the correct code, under random faults, is replayed with the same effects in every step', {
    tags: 'slow',
  }, async () => {
    for (const seed of testSeeds(5)) {
      const records = await recorded(seed, createMachine);
      const steps = records.filter(({ kind }) => kind === 'step').length;
      // A round trip through JSON, as for the records of a recording.
      const read = records.map((record) => JSON.parse(JSON.stringify(record)) as TraceRecord);
      expect(retrace(read, createMachine)).toEqual({ comparedSteps: steps, skippedSteps: 0, difference: null });
    }
  });

  test('of a broken version is reported at the first step whose effects differ', async () => {
    const records = await recorded(1, forgetsToPersistVotes);
    const { difference } = retrace(records, createMachine);
    expect(difference?.record.input).toMatchObject({ type: 'message', message: { type: 'accept' } });
    expect(difference?.effects?.map(({ type }) => type)).toContain('persist');
    expect(difference?.record.effects.map(({ type }) => type)).not.toContain('persist');
  });

  test('with a gap is compared up to it, and again from the next incarnation on', async () => {
    const records = await recorded(2, createMachine);
    const steps = records.filter(({ kind }) => kind === 'step').length;
    const hidden = records.findIndex(({ kind, sequence }) => kind === 'step' && sequence === 3);
    const gappy = records.filter((_, place) => place !== hidden);
    const { node, incarnation } = records[hidden] ?? {};
    const behind = gappy.filter(
      (each, place) =>
        place >= hidden && each.kind === 'step' && each.node === node && each.incarnation === incarnation,
    ).length;
    expect(behind).toBeGreaterThan(0);
    expect(retrace(gappy, createMachine)).toEqual({
      comparedSteps: steps - 1 - behind,
      skippedSteps: behind,
      difference: null,
    });
  });
});
