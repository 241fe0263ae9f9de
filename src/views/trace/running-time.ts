/**
 * Converts the times of a trace to running time, in which pauses do not count (faults/running-clock.ts). Whatever
 * measures a wait, a latency or a time limit uses it. The order of events is judged by the times of the trace.
 */
import { firstPlace } from '../../collections/binary-search.js';
import { changesRunningClock, type ClockChangeRecord, type TraceRecord } from '../../schema/trace.js';

/**
 * The screen converts the times of old lines too. Each hold makes two changes, and each step in a pause one, so this
 * covers all the events that a live run keeps, whatever they are.
 */
const changesMax = 200_000;

const timestampResolutionMs = 0.001;

export class RunningTime {
  /** The first `#count` are our changes, the oldest first. The list is only appended to, so that forks share it. */
  #changes: ClockChangeRecord[] = [];
  #count = 0;

  fork(): RunningTime {
    const fork = new RunningTime();
    fork.#changes = this.#changes;
    fork.#count = this.#count;
    return fork;
  }

  /** Takes the next record. */
  fold(record: TraceRecord): void {
    if (!changesRunningClock(record)) return;
    if (this.#count < this.#changes.length || this.#count >= 1.25 * changesMax)
      this.#changes = this.#changes.slice(Math.max(0, this.#count - changesMax), this.#count);
    this.#count = this.#changes.push(record);
  }

  /** Takes the next record, and returns it with its running time as `atMs`. Before the first pause, it is unchanged. */
  retime<Record extends TraceRecord>(record: Record): Record {
    this.fold(record);
    return this.#count === 0 ? record : { ...record, atMs: this.msAt(record.atMs) };
  }

  /** Returns the running time at the moment `atMs` of the trace. */
  msAt(atMs: number): number {
    if (this.#count === 0) return atMs;
    const latest = this.#changes[this.#countBefore((change) => change.atMs > atMs) - 1];
    if (latest === undefined) return Math.min(atMs, this.#changes[0]?.runningMs ?? atMs);
    return latest.change === 'resumed' ? latest.runningMs + (atMs - latest.atMs) : latest.runningMs;
  }

  /** The inverse of `msAt`: the last moment of the trace at which the running time is at most `runningMs`. */
  lastMomentAt(runningMs: number): number {
    const place = this.#countBefore((change) => change.runningMs > runningMs);
    const latest = this.#changes[place - 1];
    if (latest === undefined) return runningMs;
    if (latest.change === 'resumed') return latest.atMs + runningMs - latest.runningMs;
    const next = place < this.#count ? this.#changes[place] : undefined;
    return next === undefined ? Number.POSITIVE_INFINITY : next.atMs - timestampResolutionMs;
  }

  /** When the hold began in which the cluster is now; null if there is none. */
  get heldSinceMs(): number | null {
    const newest = this.#changes[this.#count - 1];
    return newest?.kind === 'hold' && newest.change === 'paused' ? newest.atMs : null;
  }

  /** The moment at which `runningMs` have passed since `fromMs`, or at which a user pauses the cluster before that. */
  momentAfter(fromMs: number, runningMs: number): number {
    const toMs = this.lastMomentAt(this.msAt(fromMs) + runningMs);
    const countAt = (atMs: number): number => this.#countBefore((change) => change.atMs > atMs);
    return this.#changes.slice(countAt(fromMs), countAt(toMs)).find(({ kind }) => kind === 'pause')?.atMs ?? toMs;
  }

  #countBefore(isLater: (change: ClockChangeRecord) => boolean): number {
    const newest = this.#changes[this.#count - 1];
    return newest !== undefined && isLater(newest) ? firstPlace(this.#changes, isLater) : this.#count;
  }
}
