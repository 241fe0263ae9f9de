/**
 * The search of `sim --seeds`, for the files `rivals.test.ts` of the three protocols. They stay in `npm test` although
 * they take seconds, so that a wrong decision is found before it is committed.
 */
import { expect } from 'vitest';
import type { Decree, NodeId } from '../../src/paxos/ballot.js';
import type { BugName } from '../../src/paxos/bugs.js';
import type { MachineOptions } from '../../src/paxos/machine-options.js';
import { createMachine } from '../../src/protocols/machines.js';
import type { Preset } from '../../src/schema/preset.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import type { RunMode } from '../../src/sim/seeds/run-seed.js';
import { runSeed } from '../../src/sim/seeds/seeds.js';
import { isFuzzing, testSeeds } from '../seeds.js';

export type Search = { readonly preset: Preset; readonly mode: RunMode; readonly seedCount: number };

/** Asserts that every seed is safe and finishes its work, and that at least a quarter of them have rivals. */
export function expectSearchToPass({ preset, mode, seedCount }: Search, bug?: BugName): void {
  const bugs = new Set(bug === undefined ? [] : [bug]);
  const create = (options: MachineOptions) => createMachine({ ...options, bugs });
  let contestedCount = 0;
  for (const seed of bug === undefined ? testSeeds(seedCount) : usualSeeds(seedCount)) {
    const rivalry = watchRivals();
    const { failures } = runSeed({ preset, seed, createMachine: create, onRecord: rivalry.fold }, 'none', mode);
    for (const { trial } of failures) {
      const { state, violations } = trial.verdict;
      const broken = violations.map(({ property }) => property).join(', ');
      expect.fail(`seed ${seed}: ${state} (${broken}); ${trial.outcome.text}`);
    }
    if (rivalry.hasRivals()) contestedCount++;
  }
  if (!isFuzzing) expect(contestedCount, 'seeds with rivals').toBeGreaterThanOrEqual(seedCount / 4);
}

/** A few fresh seeds may miss a bug, so the fuzzer does not replace these. */
const usualSeeds = (count: number): readonly number[] => Array.from({ length: count }, (_, index) => index + 1);

/** Rivals are two nodes that propose in the same decree or slot. */
function watchRivals() {
  const proposers = new Map<Decree, NodeId>();
  let hasRivals = false;
  return {
    hasRivals: (): boolean => hasRivals,
    fold(record: TraceRecord): void {
      if (record.kind !== 'step') return;
      for (const effect of record.effects) {
        if (effect.type !== 'propose') continue;
        hasRivals ||= (proposers.get(effect.decree) ?? record.node) !== record.node;
        proposers.set(effect.decree, record.node);
      }
    },
  };
}
