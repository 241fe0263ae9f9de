/** The rate of answers and their waits in the last few seconds. */
import { forkInto } from '../trace/fork.js';
import type { RequestEvent } from './request.js';
import { WaitCounts } from './wait-counts.js';

/** The figures cover the current second of the clock, and so many whole seconds before it. */
const wholeSeconds = 4;
/** The first frame of a run would divide by zero. */
const spanMinMs = 1;

/** The first second that counts at `nowMs`, and the time from its beginning until then. */
export function recentSpanAt(nowMs: number): { readonly firstSecond: number; readonly spanMs: number } {
  const firstSecond = Math.max(0, Math.floor(nowMs / 1_000) - wholeSeconds);
  return { firstSecond, spanMs: Math.max(spanMinMs, nowMs - firstSecond * 1_000) };
}

export type RecentFigures = {
  readonly answersPerSecond: number;
  /** The rate of a single answer says only how long the run has lasted. */
  readonly isOfOneAnswer: boolean;
  /** Null if no wait is known. */
  readonly medianWaitMs: number | null;
  readonly p99WaitMs: number | null;
};

class Second {
  answers = 0;
  readonly waits = new WaitCounts();

  fork(): Second {
    return forkInto(new Second(), this);
  }
}

export class RecentAnswers {
  private readonly seconds = new Map<number, Second>();

  fork(): RecentAnswers {
    return forkInto(new RecentAnswers(), this);
  }

  add(event: RequestEvent): void {
    if (event.type === 'answered') this.#secondAt(event.atMs).answers += event.count;
    if (event.type === 'waited') this.#secondAt(event.atMs).waits.add(event.waitMs, event.count);
  }

  /** `nowMs` is running time. */
  figuresAt(nowMs: number): RecentFigures {
    const { firstSecond, spanMs } = recentSpanAt(nowMs);
    const sum = new Second();
    for (const [second, { answers, waits }] of this.seconds) {
      if (second < firstSecond) continue;
      sum.answers += answers;
      sum.waits.merge(waits);
    }
    return {
      answersPerSecond: (sum.answers * 1_000) / spanMs,
      isOfOneAnswer: sum.answers === 1,
      medianWaitMs: sum.waits.percentileMs(50),
      p99WaitMs: sum.waits.percentileMs(99),
    };
  }

  #secondAt(atMs: number): Second {
    const at = Math.floor(atMs / 1_000);
    const known = this.seconds.get(at);
    if (known !== undefined) return known;
    for (const second of this.seconds.keys()) if (second < at - wholeSeconds) this.seconds.delete(second);
    const fresh = new Second();
    this.seconds.set(at, fresh);
    return fresh;
  }
}
