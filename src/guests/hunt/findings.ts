/** What a search has seen so far, and the one outcome that follows from it. */
import { parseBody } from '../check/operation.js';
import { mayBeLeftOver } from '../check/single-answers.js';
import type { Flood } from './cluster-state.js';
import type { Failure } from './hunted-cluster.js';
import {
  compareFailures,
  countKills,
  type FailedSchedule,
  hasFailed,
  type PlayedSchedule,
  rankOf,
} from './played-schedule.js';

/** Why the program cannot be searched. */
export type Refusal =
  /** Two new clusters have decided this value, given as JSON, though they were asked for different ones. */
  | { readonly kind: 'leftovers'; readonly value: string }
  | { readonly kind: 'flood'; readonly flood: Flood }
  /** No request succeeded without faults. The counts are those of the nodes' messages at the end. */
  | { readonly kind: 'no success'; readonly deliveredCount: number; readonly inFlightCount: number };

/** Why a search without a failure does not show that the properties hold. */
export type Doubt =
  | Refusal
  /** A schedule has failed on reused processes or by a guess, and its replay has not finished. */
  | { readonly kind: 'suspicion'; readonly failure: Failure }
  /** A node was late beside other clusters, and its retry has not finished. */
  | { readonly kind: 'late start' }
  /** A check gave up in some schedule, or had nothing to check in all of them. */
  | { readonly kind: 'given up' | 'untested'; readonly reason: string }
  | { readonly kind: 'no schedule' }
  | { readonly kind: 'few schedules'; readonly schedulesMin: number };

/** A schedule violates a property, or has a node that exited or was late. */
export type FailedOutcome = {
  readonly kind: 'failed';
  readonly schedule: FailedSchedule;
  /** The failure that remains if a later check finds leftovers. */
  readonly ownFailure: FailedSchedule | null;
  /** Whether the shrinking has tried to remove each step. */
  readonly isShrunk: boolean;
  /** Whether a kill has outlasted the whole shrinking, and no schedule has failed in the same way without one. */
  readonly needsKill: boolean;
  readonly scheduleCount: number;
};

export type HuntOutcome =
  | FailedOutcome
  | { readonly kind: 'not started'; readonly reason: string; readonly isLate: boolean }
  | { readonly kind: 'unknown'; readonly doubt: Doubt; readonly scheduleCount: number }
  | { readonly kind: 'nothing found'; readonly scheduleCount: number };

export class Findings {
  /** The best failure that is certain. It is replaced only by one of the same or a better rank. */
  #failure: FailedSchedule | null = null;
  /** The best of the certain failures that leftovers cannot explain. */
  #ownFailure: FailedSchedule | null = null;
  #shrunk: FailedSchedule | null = null;
  /** The properties that have certainly failed in a schedule without a kill. */
  readonly #failedWithoutKill = new Set<string>();
  /** The failures that a completed retry may clear. */
  readonly #suspects = new Set<FailedSchedule>();
  #firstStart: FailedSchedule | null = null;
  #refusal: Refusal | null = null;
  #givenUpReason: string | null = null;
  /** Why the schedules so far tested nothing. Null once a schedule has shown that the properties hold. */
  #untestedReason: string | null = null;
  #scheduleCount = 0;

  get failure(): FailedSchedule | null {
    return this.#failure;
  }

  /** Whether further schedules would be of no use. */
  get isRefused(): boolean {
    return this.#refusal !== null || this.#firstStart !== null;
  }

  /** The first that applies wins: a violation, an exit, a late node, a doubt. */
  outcome(schedulesMin: number): HuntOutcome {
    const scheduleCount = this.#scheduleCount;
    const schedule = this.#failure ?? [...this.#suspects].find(({ isLate, isAlone }) => isLate && isAlone);
    if (schedule !== undefined) {
      const isShrunk = schedule === this.#shrunk;
      const needsKill = isShrunk && countKills(schedule) > 0 && !this.#failedWithoutKill.has(schedule.failure.property);
      return { kind: 'failed', schedule, ownFailure: this.#ownFailure, isShrunk, needsKill, scheduleCount };
    }
    const start = this.#firstStart;
    if (start !== null) return { kind: 'not started', reason: start.failure.text, isLate: start.isLate };
    const doubt = this.#refusal ?? this.#doubt(schedulesMin);
    return doubt === null ? { kind: 'nothing found', scheduleCount } : { kind: 'unknown', doubt, scheduleCount };
  }

  #doubt(schedulesMin: number): Doubt | null {
    const suspect = [...this.#suspects].find(({ isLate }) => !isLate);
    if (suspect !== undefined) return { kind: 'suspicion', failure: suspect.failure };
    if (this.#suspects.size > 0) return { kind: 'late start' };
    if (this.#givenUpReason !== null) return { kind: 'given up', reason: this.#givenUpReason };
    if (this.#scheduleCount === 0) return { kind: 'no schedule' };
    if (this.#untestedReason !== null) return { kind: 'untested', reason: this.#untestedReason };
    return this.#scheduleCount < schedulesMin ? { kind: 'few schedules', schedulesMin } : null;
  }

  /** Takes note of a schedule as soon as it has ended, since the search may be stopped at any moment. */
  add(result: PlayedSchedule): void {
    if (result.flood !== null) this.#refusal ??= { kind: 'flood', flood: result.flood };
    if (!hasFailed(result)) return;
    if (result.isFresh && !result.isGuess && !result.isLate) this.keep(result);
    else if (this.#failure === null) this.#suspects.add(result);
  }

  /** Counts a schedule of the search, which has been played to its end. Returns the number so far. */
  count({ unjudged, hasGivenUp }: PlayedSchedule): number {
    if (this.#scheduleCount++ === 0 || this.#untestedReason !== null) this.#untestedReason = unjudged[0] ?? null;
    if (hasGivenUp) this.#givenUpReason ??= unjudged.join('; ');
    return this.#scheduleCount;
  }

  /** Drops a suspect whose retry has finished. A certain failure stays. */
  clear(suspect: PlayedSchedule): void {
    if (hasFailed(suspect)) this.#suspects.delete(suspect);
  }

  /** Takes a failure as certain. */
  keep(failed: FailedSchedule): void {
    if (this.#isLeftOver(failed)) return;
    if (countKills(failed) === 0) this.#failedWithoutKill.add(failed.failure.property);
    const beats = (kept: FailedSchedule | null): boolean => kept === null || compareFailures(failed, kept) < 0;
    if (beats(this.#failure)) this.#failure = failed;
    if (!couldLeftoversExplain(failed) && beats(this.#ownFailure)) this.#ownFailure = failed;
  }

  /** Prefers the result of the shrinking, since a shorter schedule that it has passed over may fail only by luck. */
  keepShrunk(shrunk: FailedSchedule, isComplete: boolean): void {
    if (this.#failure === null || rankOf(shrunk) <= rankOf(this.#failure)) this.#failure = shrunk;
    if (isComplete) this.#shrunk = shrunk;
  }

  /** Notes that the failure does not show in every replay. */
  markUnsteady(): void {
    this.#failure &&= { ...this.#failure, isReplayed: false };
  }

  failFirstStart(start: FailedSchedule): void {
    this.#firstStart = start;
  }

  refuse(refusal: Refusal): void {
    if (this.#refusal === null || refusal.kind === 'leftovers') this.#refusal = refusal;
    if (this.#isLeftOver(this.#failure)) this.#failure = this.#ownFailure;
  }

  #isLeftOver(failed: FailedSchedule | null): boolean {
    return this.#refusal?.kind === 'leftovers' && failed !== null && couldLeftoversExplain(failed);
  }
}

/** To the checker, a value that is left over from another run looks invented. */
function couldLeftoversExplain({ failure, recording }: FailedSchedule): boolean {
  if (failure.property !== 'validity') return false;
  return recording
    .flatMap((record) => (record.kind === 'step' ? record.effects : []))
    .flatMap((effect) => (effect.type === 'respond' ? [parseBody(effect.result)] : []))
    .every(({ type, value }) => type !== 'propose_ok' || mayBeLeftOver(value));
}
