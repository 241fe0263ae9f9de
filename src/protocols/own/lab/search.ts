/** The search for bugs in a user's protocol: which runs a seed stands for, and which of them count as failures. */
import type { TraceRecord } from '../../../schema/trace.js';
import type { RunMode } from '../../../sim/seeds/run-seed.js';
import { requestsOf } from '../core/user-protocol.js';
import { drawProtocolFaults, type ProtocolFaults } from './protocol-faults.js';
import { type ProtocolRun, type ProtocolSetup, runProtocol, walkProtocol } from './run-protocol.js';
import { shrinkFaults, shrinkSteps } from './shrink.js';

/** `given` are the faults that the user asked for. A walk has no clock, and so cannot have them. */
export function runInMode(setup: ProtocolSetup, mode: RunMode, given: ProtocolFaults): ProtocolRun {
  if (mode === 'strokes') return walkProtocol(setup);
  if (mode === 'plain') return runProtocol(setup, given);
  const { rules, events } = drawProtocolFaults(setup.protocol, setup.seed);
  const all = [...given.events, ...events].toSorted((a, b) => a.atMs - b.atMs);
  return runProtocol(setup, { ...given, rules, events: all });
}

/** Like `runInMode`, but a violation keeps only those of its random faults that it needs. */
export function runOneSeed(setup: ProtocolSetup, mode: RunMode, given: ProtocolFaults): ProtocolRun {
  const run = runInMode(setup, mode, given);
  return mode === 'swarm' && run.verdict.state === 'violated' ? shrinkFaults(setup, run) : run;
}

/** Random faults find stalls and mistakes of timing. Walks find the rare orders of events that break safety. */
export const searchModes: readonly RunMode[] = ['swarm', 'strokes'];

/** A run in which nothing is decided does not fail. After a walk, only a goal and requests are owed. */
export function isFailure({ protocol }: ProtocolSetup, mode: RunMode, run: ProtocolRun): boolean {
  if (run.verdict.state === 'violated' || run.isCutOff) return true;
  const isWorkOwed = mode !== 'strokes' || (requestsOf(protocol) !== null && run.obstacles.length === 0);
  return isWorkOwed && run.outcome.state === 'failed';
}

/** `isByHand` means that `run` has only the steps that the violation needs, and that all other messages were lost. */
export type ShrunkRun = { readonly run: ProtocolRun; readonly isByHand: boolean };

/** Returns null unless the run violates a property, or leaves work undone under random faults. */
export function shrinkFailure(setup: ProtocolSetup, mode: RunMode, run: ProtocolRun): ShrunkRun | null {
  const [violation] = run.verdict.violations;
  if (violation === undefined && (mode !== 'swarm' || run.outcome.state !== 'failed')) return null;
  const fewerFaults = mode === 'strokes' ? run : shrinkFaults(setup, run);
  // The faults that stall a cluster tell more than the messages that arrived in spite of them.
  const isStallUnderFaults = mode !== 'strokes' && (violation === undefined || violation.property === 'progress');
  const fewerSteps = isStallUnderFaults ? null : shrinkSteps(setup, fewerFaults);
  return { run: fewerSteps ?? fewerFaults, isByHand: fewerSteps !== null };
}

type SeededRun = { readonly seed: number; readonly run: ProtocolRun };

/** Searches in this thread. Returns the first run that fails, shrunk, or else the first that holds and does its work. */
export function searchSeeds(
  base: ProtocolSetup,
  { first, last }: { readonly first: number; readonly last: number },
  modes: readonly RunMode[],
  given: ProtocolFaults,
  warn: (text: string) => void,
): SeededRun {
  let sample: SeededRun | null = null;
  for (let seed = first; seed <= last; seed++) {
    const setup = { ...base, seed };
    for (const mode of modes) {
      const run = runInMode(setup, mode, given);
      for (const warning of run.warnings) warn(warning);
      if (isFailure(setup, mode, run)) return { seed, run: shrinkFailure(setup, mode, run)?.run ?? run };
      if (sample === null || (!isSuccess(sample.run) && isSuccess(run))) sample = { seed, run };
    }
  }
  if (sample === null) throw new RangeError(`there is no seed from ${first} to ${last}`);
  return sample;
}

const isSuccess = ({ verdict, outcome }: ProtocolRun): boolean => verdict.state === 'holds' && outcome.state === 'held';

/** Returns the first record of `one` that `other` does not have in the same place, or null if the runs are alike. */
export function firstDifference(one: ProtocolRun, other: ProtocolRun): TraceRecord | null {
  return one.records.find((record, index) => JSON.stringify(record) !== JSON.stringify(other.records[index])) ?? null;
}
