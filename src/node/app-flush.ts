/**
 * Decides when a node that runs a user's app (`--app`) flushes its trace records, so that the trace lists each send
 * before its receipt. A call into the app may take so long that the supervisor stops waiting for this node's records,
 * and passes on those of other nodes first.
 *
 * A flush at every send would prevent the wrong order, but slow the cluster down. So we flush in only two cases: before
 * a call, if the node has sent messages since the previous call, and at the first send after a call that may have been
 * long.
 */
import type { NodeRecord } from '../schema/trace.js';
import { hasEffect } from '../views/trace/step.js';

/**
 * A call counts as long after this time. It is well below the time for which the supervisor waits for a silent worker.
 */
const absenceMinMs = 200;

export class AppFlush {
  #hasNewSends = false;
  /** When the app was first called since the latest send; null if it was not. */
  #calledAtMs: number | null = null;

  constructor(private readonly flush: () => void) {}

  beforeCall(): void {
    if (this.#hasNewSends) this.flush();
    this.#hasNewSends = false;
    this.#calledAtMs ??= performance.now();
  }

  /** Call it before the messages of the record leave. */
  afterReport(record: NodeRecord): void {
    if (record.kind !== 'step' || !hasEffect(record, 'send')) return;
    // After a long call, the supervisor may have stopped waiting for this node's records. It waits again once it hears
    // from the node, so this record must go out before the step's messages.
    if (this.#calledAtMs !== null && performance.now() - this.#calledAtMs > absenceMinMs) this.flush();
    this.#hasNewSends = true;
    this.#calledAtMs = null;
  }
}
