/**
 * Limits how many clusters of a bug hunt run at once. Their processes compete for the processors when they start, and a
 * program must not miss the time for `init` because of that.
 */
import { EventEmitter, once } from 'node:events';
import { availableParallelism } from 'node:os';
import { initTimeoutMs } from '../programs/init.js';

/**
 * Number of clusters for each processor. While one cluster waits for its programs, another one can use the processor.
 */
const clustersPerProcessor = 3;
const clustersMax = 8;

export class ClusterLimit {
  #count = 1;
  #runningCount = 0;
  readonly #events = new EventEmitter();

  get count(): number {
    return this.#count;
  }

  /** Allows as many clusters as could start, one after the other, in half the time for `init`. */
  fitTo(firstStartMs: number, processorCount = availableParallelism()): void {
    const fitting = Math.floor(initTimeoutMs / 2 / firstStartMs);
    this.#count = Math.max(1, Math.min(fitting, clustersMax, clustersPerProcessor * processorCount));
  }

  /**
   * Calls `play` once there is room for its cluster. If a start was late while other clusters were allowed, they may be
   * to blame, so the limit is halved.
   */
  async run<Result extends { readonly isLate: boolean }>(play: (isAlone: boolean) => Promise<Result>): Promise<Result> {
    while (this.#runningCount >= this.#count) await once(this.#events, 'ended');
    const count = this.#count;
    this.#runningCount++;
    try {
      const result = await play(count === 1);
      // Clusters that were late together halve the limit only once.
      if (result.isLate && count > 1) this.#count = Math.min(this.#count, Math.floor(count / 2));
      return result;
    } finally {
      this.#runningCount--;
      this.#events.emit('ended');
    }
  }
}
