/**
 * A call into a user's app may take so long that the trace goes on without its node. The trace must have each send
 * before its receipt all the same, but a flush at every send would slow the cluster down.
 */
import type { NodeRecord } from '../schema/trace.js';
import { hasEffect } from '../views/trace/step.js';

/** Well below the silence after which the supervisor leaves a worker behind. */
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
    // The trace waits for this node again only once it hears from it.
    if (this.#calledAtMs !== null && performance.now() - this.#calledAtMs > absenceMinMs) this.flush();
    this.#hasNewSends = true;
    this.#calledAtMs = null;
  }
}
