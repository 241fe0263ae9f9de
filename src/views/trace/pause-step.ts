/**
 * Moves a standing cluster through one step (steps.ts). The trace shows only afterwards that a step has ended, so this
 * looks at what is due next. Live clusters and simulations both follow it.
 */
import { requestAccepted, requestRejected, type SessionAnswer } from '../../schema/session.js';
import type { Pace } from '../../faults/pace.js';
import type { NodeId } from '../../paxos/ballot.js';
import type { TraceRecord } from '../../schema/trace.js';
import { StepFinder, stepWaitMaxMs } from './steps.js';

/** Without heartbeats, time passes in a few long leaps. So a step still reaches a distant timer. */
const idleTurnsMin = 100;

/** What waits in a cluster. All times are running time. */
export type DueTimes = {
  /** When the next message, timer or planned fault is due. */
  readonly nextAtMs: number | null;
  readonly faultAtMs: number | null;
  /** When each message is due whose arrival is a step. */
  readonly waveAtMs: readonly number[];
};

export class PauseStep {
  readonly #finder: StepFinder;
  /** The messages that waited when the wave began. All others are answers to it. */
  #olderAtMs: readonly number[] = [];
  #nowMs: number;
  #turns = 0;

  constructor(
    private readonly startMs: number,
    private readonly pace: Pace,
    downNodes: Iterable<NodeId>,
    isPaused: boolean,
  ) {
    this.#finder = StepFinder.at(startMs, pace, downNodes, isPaused);
    this.#nowMs = startMs;
  }

  fold(record: TraceRecord): void {
    this.#finder.fold(record, this.#nowMs);
  }

  /**
   * Call it before each move of the clock. Returns the answer to the user if the step is over, and null if the clock is
   * to move to `nextAtMs`.
   */
  answerBefore({ nextAtMs, faultAtMs, waveAtMs }: DueTimes): SessionAnswer | null {
    const { kind, untilMs } = this.#finder;
    if (nextAtMs === null)
      return kind === null
        ? requestRejected('nothing waits: no message is on its way, and no timer is set')
        : requestAccepted;
    if (kind !== 'wave') this.#olderAtMs = waveAtMs;
    const countDue = (times: readonly number[]): number => times.filter((atMs) => atMs === nextAtMs).length;
    const isAnswerDue = countDue(waveAtMs) > countDue(this.#olderAtMs);
    if (kind !== null && (nextAtMs > untilMs || nextAtMs === faultAtMs || isAnswerDue)) return requestAccepted;
    if (kind === 'fault' || kind === 'request') return requestAccepted;
    const idleMs = (this.#nowMs - this.startMs) / this.pace.timeScale;
    if (kind === null && waveAtMs.length === 0 && ++this.#turns > idleTurnsMin && idleMs >= stepWaitMaxMs)
      return requestRejected(
        `nothing waits: only heartbeats and retries passed in ${Math.round(idleMs / 1_000)} s of the nodes' time`,
      );
    this.#nowMs = Math.max(this.#nowMs, nextAtMs);
    return null;
  }
}
