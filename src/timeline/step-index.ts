/** Where each step of a run begins and ends (views/trace/steps.ts). */
import { firstPlace } from '../collections/binary-search.js';
import type { TraceRecord } from '../schema/trace.js';
import { StepFinder } from '../views/trace/steps.js';

export class StepIndex {
  readonly #finder = new StepFinder();
  /** The first event of each step that matters, and the last event of the step before it. */
  #firsts: number[] = [];
  #previousLasts: number[] = [];
  #total = 0;

  add(record: TraceRecord): void {
    const finder = this.#finder;
    const { first } = finder;
    finder.fold(record);
    this.#total++;
    if (finder.first === first) return;
    this.#firsts.push(finder.first);
    this.#previousLasts.push(finder.previousLast);
  }

  discardUpTo(event: number): void {
    const count = this.#countUpTo(event);
    this.#firsts = this.#firsts.slice(count);
    this.#previousLasts = this.#previousLasts.slice(count);
  }

  /** Returns the end of the step before the one that `event` shows; 0 if there is none. */
  endBefore(event: number): number {
    const index = this.#countUpTo(event) - 1;
    return this.#previousLasts[index] ?? 0;
  }

  /** Returns the next end of a step after `event`. The newest step ends with the newest event. */
  endAfter(event: number): number {
    return this.#previousLasts[firstPlace(this.#previousLasts, (last) => last > event)] ?? this.#total;
  }

  #countUpTo(event: number): number {
    return firstPlace(this.#firsts, (first) => first > event);
  }
}
