/** Runs seeds one at a time and adds up their results. Can run a seed twice to check determinism. */
import type { TraceRecord } from '../../schema/trace.js';
import type { SeedRunOptions } from './run-seed.js';
import { hashRandomRun, runJudgedWalk, runWithRandomFaults, type SeedResult } from './run-seed.js';
import { createCoverageCounter } from './coverage-goals.js';

export type SeedFailure = {
  readonly seed: number;
  readonly trial: SeedResult;
  /** The trace hash of a second run of the seed, if it differs from the first. Otherwise null. */
  readonly otherHash: string | null;
};

export type SeedsReport<Failure = SeedFailure> = {
  readonly seeds: number;
  readonly events: number;
  /** The fewest events that any seed produced; null if no seed has run yet. */
  readonly fewestEvents: number | null;
  readonly decrees: number;
  readonly repeated: number;
  /** Failures in ascending order of the seeds. */
  readonly failures: readonly Failure[];
  /**
   * Coverage counts, by name. The names depend on the kind of test:
   * - In `runSeed`, each name is a coverage goal.
   * - In a random walk, each name stands for a type of message that reached a kind of receiver.
   */
  readonly sightings: { readonly [name: string]: number };
  /** Warnings about a user's code, by topic. Of each topic, the first is kept. */
  readonly warnings?: { readonly [topic: string]: string };
};

export const emptyReport: SeedsReport<never> = {
  seeds: 0,
  events: 0,
  fewestEvents: null,
  decrees: 0,
  repeated: 0,
  failures: [],
  sightings: {},
};

/**
 * Runs a seed with random faults. With `isRepeated`, the seed runs twice and the hashes of both traces are compared.
 */
export function runSeed(options: Omit<SeedRunOptions, 'onRecord'>, isRepeated: boolean): SeedsReport {
  const coverageGoals = createCoverageCounter();
  const onRecord = (record: TraceRecord): void => coverageGoals.fold(record);
  const trial = runWithRandomFaults({ ...options, onRecord }, { isHashed: isRepeated });
  return reportOf(options.seed, trial, isRepeated ? hashRandomRun(options) : null, coverageGoals.counts());
}

/** Runs a random walk. With `isRepeated`, the walk runs twice and the hashes of both traces are compared. */
export function runSeedWalk(options: Omit<SeedRunOptions, 'onRecord'>, isRepeated: boolean): SeedsReport {
  const walk = () => runJudgedWalk({ ...options, onRecord: () => {} }, { isHashed: isRepeated });
  const trial = walk();
  return reportOf(options.seed, trial, isRepeated ? walk().hash : null, trial.combinations);
}

/** `secondHash` is null if the seed ran only once. */
function reportOf(
  seed: number,
  trial: SeedResult,
  secondHash: string | null,
  sightings: SeedsReport['sightings'],
): SeedsReport {
  const otherHash = secondHash === trial.hash ? null : secondHash;
  const isFailed = otherHash !== null || trial.verdict.state !== 'holds' || trial.outcome.state === 'failed';
  const { events, decrees } = trial;
  const failures = isFailed ? [{ seed, trial, otherHash }] : [];
  return {
    seeds: 1,
    events,
    fewestEvents: events,
    decrees,
    repeated: secondHash === null ? 0 : 1,
    failures,
    sightings,
  };
}

export function addReports<Failure extends { readonly seed: number }>(
  one: SeedsReport<Failure>,
  other: SeedsReport<Failure>,
): SeedsReport<Failure> {
  const sightings: { [name: string]: number } = { ...one.sightings };
  for (const [name, count] of Object.entries(other.sightings)) sightings[name] = (sightings[name] ?? 0) + count;
  return {
    seeds: one.seeds + other.seeds,
    events: one.events + other.events,
    fewestEvents: minOrNull(one.fewestEvents, other.fewestEvents),
    decrees: one.decrees + other.decrees,
    repeated: one.repeated + other.repeated,
    failures: [...one.failures, ...other.failures].sort((a, b) => a.seed - b.seed),
    sightings,
    ...((one.warnings ?? other.warnings) === undefined ? {} : { warnings: { ...other.warnings, ...one.warnings } }),
  };
}

const minOrNull = (a: number | null, b: number | null): number | null =>
  a === null || b === null ? (a ?? b) : Math.min(a, b);
