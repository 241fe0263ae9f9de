/**
 * Converts the times of a trace to running time, in which pauses do not count (faults/running-clock.ts). Whatever
 * measures a wait, a latency or a time limit uses it. The order of events is judged by the times of the trace.
 */
import { firstPlace } from '../../collections/binary-search.js';
import { type RunningClock, runningMsAt } from '../../faults/running-clock.js';
import type { TraceRecord } from '../../schema/trace.js';

/** Each step of a paused cluster is a change, and the screen converts the times of old lines too. */
const changesMax = 20_000;

const timestampResolutionMs = 0.001;

export class RunningTime {
  /** The changes of the clock, the oldest first. The list is replaced and never changed, so that forks share it. */
  #changes: readonly RunningClock[] = [];

  fork(): RunningTime {
    const fork = new RunningTime();
    fork.#changes = this.#changes;
    return fork;
  }

  /** Takes the next record, and returns it with its running time as `atMs`. Before the first pause, it is unchanged. */
  retime<Record extends TraceRecord>(record: Record): Record {
    const next: TraceRecord = record;
    if (next.kind === 'pause' && next.runningMs !== null) {
      const clock = { isPaused: next.change !== 'resumed', sinceMs: next.atMs, runningMs: next.runningMs };
      this.#changes = [...this.#changes.slice(1 - changesMax), clock];
    }
    return this.#changes.length === 0 ? record : { ...record, atMs: this.msAt(record.atMs) };
  }

  /** Returns the running time at the moment `atMs` of the trace. */
  msAt(atMs: number): number {
    const changes = this.#changes;
    const [oldest] = changes;
    if (oldest === undefined) return atMs;
    const clock = changes[firstPlace(changes, ({ sinceMs }) => sinceMs > atMs) - 1];
    return clock === undefined ? Math.min(atMs, oldest.runningMs) : runningMsAt(clock, atMs);
  }

  /** The inverse of `msAt`: the last moment of the trace at which the running time is at most `runningMs`. */
  lastMomentAt(runningMs: number): number {
    const place = firstPlace(this.#changes, (change) => change.runningMs > runningMs);
    const [clock, next] = [this.#changes[place - 1], this.#changes[place]];
    if (clock === undefined) return runningMs;
    if (!clock.isPaused) return clock.sinceMs + runningMs - clock.runningMs;
    return next === undefined ? Number.POSITIVE_INFINITY : next.sinceMs - timestampResolutionMs;
  }
}
