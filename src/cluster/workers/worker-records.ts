/** Takes the records of one worker process into the merge, and notices if the worker hangs or records are missing. */
import type { HubToWorker } from '../../schema/control.js';
import type { NodeRecord } from '../../schema/trace.js';
import { notRespondingAfterMs } from '../../views/words/not-responding.js';
import type { WorkerLink } from '../hub/hub.js';
import type { RecordSource } from '../run/record-merge.js';
import type { RollCall } from './roll-call.js';
import type { MissedRecordsCause } from '../../views/words/missed-records.js';

export type WorkerRecordsOptions = {
  readonly rollCall: RollCall;
  /** How many records the worker has sent, or should have. */
  dueCount(): number;
  /** Is called at most once, when the trace has reached the place of the first missing record. */
  onMissing(cause: MissedRecordsCause): void;
  /** Whether the worker is paused or ending at our request, which explains its silence. */
  mayBeSilent(): boolean;
  /** Is called when the worker stops responding, and when it answers again. */
  onResponding(isResponding: boolean): void;
};

/**
 * If a worker does not answer a roll call for this long, it is *left behind*: the merge stops waiting for it until it
 * sends something again.
 */
export const silenceMaxMs = 1_000;
/**
 * Once a worker is left behind, we measure its silence by counting timer ticks of this length, and not by the clock. So
 * time in which this process was busy or suspended does not count against the worker.
 */
const silenceTickMs = 100;

export class WorkerRecords {
  readonly #source: RecordSource;
  #link: WorkerLink | null = null;
  /** The time of the latest roll call that was sent on the present link; 0 if there was none. */
  #calledAtMs = 0;
  /**
   * The pending calls of `whenAnswered`. They need a real answer; a newer record is not enough. Empty unless the merge
   * waits for this worker.
   */
  readonly #awaitedCalls = new Set<{ readonly atMs: number; resolve(): void }>();
  #silenceMs = 0;
  /**
   * Counts the silence of a worker that was left behind, until it is reported as not responding. It sends no further
   * roll calls.
   */
  #silenceTimer: NodeJS.Timeout | undefined;
  #isNotResponding = false;
  #hasExited = false;
  #wasSpared = false;
  /**
   * `dueCount` as of the previous round, which tells whether records are missing when the worker is left behind. The
   * present count could raise a false alarm: the worker may have just woken up, and sent records that we have not read.
   */
  #earlierDueCount = 0;
  #nextSequence = 0;
  #missesRecords = false;
  /** Whether a link has broken since the latest record. */
  #hasLinkBroken = false;

  constructor(
    private readonly options: WorkerRecordsOptions,
    private readonly send: (frame: HubToWorker) => void,
  ) {
    this.#source = options.rollCall.merge.addSource(() => this.#link?.readOn());
    options.rollCall.workers.add(this);
  }

  get isFull(): boolean {
    return this.#source.isFull;
  }

  get watermarkMs(): number {
    return this.#source.watermarkMs;
  }

  get owesAnswer(): boolean {
    return this.#source.isAwaited && this.#calledAtMs > (this.isAnswerAwaited ? 0 : this.watermarkMs);
  }

  get isAnswerAwaited(): boolean {
    return this.#awaitedCalls.size > 0;
  }

  get isNotResponding(): boolean {
    return this.#isNotResponding;
  }

  get count(): number {
    return this.#nextSequence;
  }

  /** Whether each record that the worker had made by its latest flush has arrived. */
  get isComplete(): boolean {
    return !this.#missesRecords && this.options.dueCount() === this.#nextSequence;
  }

  /** An open call may be lost with the previous link, so it is made again. */
  attachLink(link: WorkerLink): void {
    if (this.#silenceMs >= silenceMaxMs) this.noteSignOfLife();
    this.#link = link;
    this.#calledAtMs = 0;
  }

  /** Records that turn out to be missing next were lost with that link. */
  noteBrokenLink(): void {
    this.#hasLinkBroken = true;
  }

  /** From now on, the merge waits for this worker. Call it before the worker starts its protocol, or is resumed. */
  expect(): void {
    this.#source.isAwaited = true;
    this.#silenceMs = 0;
    clearInterval(this.#silenceTimer);
    this.#wasSpared = false;
  }

  noteSignOfLife(): void {
    this.expect();
    if (!this.#isNotResponding || this.#hasExited) return;
    this.#isNotResponding = false;
    this.options.onResponding(true);
  }

  /** The merge goes on without this worker, which has sent all that it will for now. */
  excuse(dueCount = this.options.dueCount()): void {
    if (dueCount > this.#nextSequence) this.#noteMissing();
    this.#source.isAwaited = false;
    this.#resolveCallsUntil(Number.POSITIVE_INFINITY);
    this.options.rollCall.merge.advance();
  }

  add(records: readonly NodeRecord[], lines: readonly string[]): void {
    this.noteSignOfLife();
    for (const [index, record] of records.entries()) {
      if (record.sequence > this.#nextSequence) this.#noteMissing();
      this.#hasLinkBroken = false;
      this.#nextSequence = record.sequence + 1;
      this.#source.addRecord(record, lines[index] ?? '');
    }
    this.options.rollCall.merge.advance();
  }

  call(nowMs: number): void {
    if (!this.#source.isAwaited) return;
    this.#calledAtMs = nowMs;
    this.send({ type: 'roll-call', atMs: nowMs });
  }

  /** Calls the worker. Resolves when it has answered, or is excused. */
  async whenAnswered(nowMs: number): Promise<void> {
    if (!this.#source.isAwaited) return;
    this.call(nowMs);
    await new Promise<void>((resolve) => this.#awaitedCalls.add({ atMs: nowMs, resolve }));
  }

  /**
   * Sends a roll call, unless the worker has records on their way. These will advance its watermark anyway. A call
   * could even lose them: if the worker dies with the call unread, the kernel resets the connection. But the records
   * may never come, so a worker from which nothing arrives is skipped for only one round.
   */
  callUnlessSending(nowMs: number): void {
    const isSilent = this.#wasSpared && this.#link?.hasWaitingFrames() !== true;
    this.#wasSpared = !isSilent && this.options.dueCount() > this.#nextSequence;
    if (!this.#wasSpared) this.call(nowMs);
  }

  handleAnswer(calledAtMs: number): void {
    this.noteSignOfLife();
    this.#source.watermarkMs = Math.max(this.watermarkMs, calledAtMs);
    this.#resolveCallsUntil(calledAtMs);
    this.options.rollCall.merge.advance();
  }

  /** A worker whose frames wait in the inbox is not silent. */
  noteSilence(ms: number): void {
    if (this.#link?.hasWaitingFrames() === true) return;
    this.#silenceMs += ms;
    if (this.#silenceMs >= silenceMaxMs) this.#leaveBehind();
    this.#earlierDueCount = this.options.dueCount();
  }

  /**
   * Call it when the process has exited. The merge waits until all that the worker sent has been added, so that those
   * records come before newer ones, and then goes on without it.
   */
  async close(): Promise<void> {
    this.#hasExited = true;
    this.expect();
    await this.#link?.closedNormally;
    this.options.rollCall.workers.delete(this);
    this.#source.isClosed = true;
    this.excuse();
  }

  #leaveBehind(): void {
    if (!this.#isNotResponding && !this.#hasExited)
      this.#silenceTimer = setInterval(() => this.#countSilence(), silenceTickMs);
    this.excuse(this.#earlierDueCount);
  }

  #countSilence(): void {
    if (this.#link?.hasWaitingFrames() === true) return;
    this.#silenceMs += silenceTickMs;
    if (this.#silenceMs <= notRespondingAfterMs) return;
    clearInterval(this.#silenceTimer);
    if (this.options.mayBeSilent()) return;
    this.#isNotResponding = true;
    this.options.onResponding(false);
  }

  #resolveCallsUntil(atMs: number): void {
    for (const call of this.#awaitedCalls) {
      if (call.atMs > atMs) return;
      this.#awaitedCalls.delete(call);
      call.resolve();
    }
  }

  #noteMissing(): void {
    const cause = this.#hasLinkBroken ? 'broken link' : 'slow reader';
    if (!this.#missesRecords) this.#source.addCall(this.watermarkMs, () => this.options.onMissing(cause));
    this.#missesRecords = true;
  }
}
