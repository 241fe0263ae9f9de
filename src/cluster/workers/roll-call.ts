/**
 * Moves the watermarks of silent workers on. While records wait in the merge, the supervisor calls the roll, and each
 * worker answers after its records. A cluster in which nothing happens is not called.
 */
import type { RecordMerge } from '../run/record-merge.js';

/** What a roll call needs of a worker. `WorkerRecords` implements it. */
type CalledWorker = {
  readonly watermarkMs: number;
  readonly owesAnswer: boolean;
  readonly isAnswerAwaited: boolean;
  call(nowMs: number): void;
  whenAnswered(nowMs: number): Promise<void>;
  callUnlessSending(nowMs: number): void;
  noteSilence(ms: number): void;
};

/** The least time between two calls. Each call wakes every worker, so a large cluster gets fewer. */
const intervalMs = { min: 40, perWorker: 2 };
/**
 * The most time that one round adds to a worker's silence. If rounds are further apart, this process was busy and could
 * not have read an answer.
 */
const roundMaxMs = 150;
/** Workers send a batch every 50 ms, so a record that arrives later than this has waited behind others. */
const backlogMinMs = 100;

export class RollCall {
  readonly workers = new Set<CalledWorker>();
  #roundAtMs = Number.NEGATIVE_INFINITY;
  #timer: NodeJS.Timeout | null = null;

  constructor(
    readonly merge: RecordMerge,
    private readonly nowMs: () => number,
  ) {
    merge.onWaiting = () => this.#planRound();
  }

  /** Resolves when the journal's listeners have all records up to now, except those of a worker that hangs. */
  complete(): Promise<void> {
    const nowMs = this.nowMs();
    for (const worker of this.workers) worker.call(nowMs);
    return new Promise((resolve) => this.merge.inTurn(nowMs, resolve));
  }

  /**
   * Resolves when each worker has read all frames so far, unless it is paused, has ended or hangs. `complete` does not
   * show that, since the records of a worker that has read nothing move its watermark too.
   */
  async whenAnswered(): Promise<void> {
    const nowMs = this.nowMs();
    this.#planRound();
    await Promise.all([...this.workers].map((worker) => worker.whenAnswered(nowMs)));
  }

  /**
   * Starts a roll call at once for the workers that keep a record of the time `atMs` waiting in the merge. Does nothing
   * if the record arrived late: there is a backlog then, and the call would not speed it up.
   */
  hurry(atMs: number): void {
    const nowMs = this.nowMs();
    if (nowMs - atMs > backlogMinMs) return;
    for (const worker of this.workers) if (worker.watermarkMs < atMs) worker.call(nowMs);
  }

  #planRound(): void {
    if (this.#timer !== null) return;
    const dueAtMs = this.#roundAtMs + Math.max(intervalMs.min, intervalMs.perWorker * this.workers.size);
    this.#timer = setTimeout(() => this.#round(), Math.max(0, dueAtMs - this.nowMs()));
  }

  #round(): void {
    this.#timer = null;
    const { newestAtMs } = this.merge;
    const isAnswerAwaited = [...this.workers].some((worker) => worker.isAnswerAwaited);
    if (newestAtMs === null && !isAnswerAwaited) return;
    const nowMs = this.nowMs();
    const passedMs = Math.min(nowMs - this.#roundAtMs, roundMaxMs);
    this.#roundAtMs = nowMs;
    for (const worker of this.workers) {
      if (worker.owesAnswer) worker.noteSilence(passedMs);
      else if (worker.isAnswerAwaited) worker.call(nowMs);
      else if (worker.watermarkMs < (newestAtMs ?? 0)) worker.callUnlessSending(nowMs);
    }
    if (isAnswerAwaited) this.#planRound();
    this.merge.advance();
  }
}
