/** Notices a protocol that floods the network, before the flood has filled the memory or the disk. */
import type { StepRecord } from '../../../schema/trace.js';
import { formatThousands } from '../../../views/words/words.js';

/** A step that floods sets off many more, so the limit is reached soon even on a slow computer or in slow motion. */
const scheduledMax = 100_000;
const windowSeconds = 5;

export const floodText =
  `the nodes sent or set over ${formatThousands(scheduledMax)} messages and timers within ${windowSeconds} s. ` +
  'Use fewer nodes, or let them send less';

export class FloodGauge {
  /** The messages and timers of each recent second of the trace. */
  readonly #counts = new Map<number, number>();

  /** Returns whether the limit is passed. */
  add({ effects, atMs }: StepRecord): boolean {
    const second = Math.floor(atMs / 1000);
    let count = this.#counts.get(second) ?? 0;
    for (const effect of effects) {
      if (effect.type === 'send') count += effect.to.length;
      if (effect.type === 'set-timer') count++;
    }
    this.#counts.set(second, count);
    let total = 0;
    for (const [each, counted] of this.#counts) {
      if (each <= second - windowSeconds) this.#counts.delete(each);
      else if (each <= second) total += counted;
    }
    return total > scheduledMax;
  }
}
