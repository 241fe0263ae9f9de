/** How many entries of a preset's plan have come due. */
import { paces } from '../../faults/pace.js';
import type { TimedEvent } from '../../schema/preset.js';
import type { TraceRecord } from '../../schema/trace.js';

export class PlanPlace {
  dueCount = 0;
  #events: readonly TimedEvent[] = [];
  /** Set in a simulation. That writes no note for a plain fault, so there the time tells. */
  #timeScale: number | null = null;

  get isOver(): boolean {
    return this.dueCount === this.#events.length;
  }

  fold(record: TraceRecord): void {
    if (record.kind === 'run') {
      this.#events = record.preset.events;
      this.#timeScale = record.url === null ? paces[record.preset.pace].timeScale : null;
    } else if (record.kind === 'note' && record.plannedEvent !== undefined)
      this.dueCount = Math.min(this.#events.length, Math.max(this.dueCount, record.plannedEvent + 1));
    this.advanceTo(record.atMs);
  }

  /** Takes a time that the run has reached. In a simulation, an entry that changes nothing leaves no record. */
  advanceTo(atMs: number): void {
    if (this.#timeScale === null) return;
    while ((this.#events[this.dueCount]?.atMs ?? Number.POSITIVE_INFINITY) * this.#timeScale <= atMs) this.dueCount++;
  }
}
