/** Shrinks a failure in front of the user: with a line of progress, and until ctrl-c. */
import { setImmediate as yieldToSignals } from 'node:timers/promises';
import type { Interruption } from '../../../cli/basics/interruption.js';
import { createProgressLine } from '../../../cli/output/progress-line.js';
import { formatQuantity } from '../../../views/words/words.js';
import type { Shrink, ShrunkRun } from '../lab/search.js';
import { shrinkEventsMax, ShrinkProgress } from '../lab/shrink.js';
import { formatShare } from '../../../views/words/percent.js';

/** Why a shorter run may exist; null if every attempt was made. */
export type ShrinkEnd = 'interrupted' | 'budget' | null;

const plainLineIntervalMs = 10_000;

export async function watchShrinking(
  shrink: Shrink | null,
  { receivedSignal }: Interruption,
): Promise<{ readonly smaller: ShrunkRun | null; readonly end: ShrinkEnd }> {
  if (shrink === null) return { smaller: null, end: null };
  const line = createProgressLine(process.stderr, () => performance.now(), plainLineIntervalMs);
  const progress = new ShrinkProgress();
  const shrinking = shrink(progress);
  const isInterrupted = async (): Promise<boolean> => {
    // Signals are read between two turns of the event loop, and the first yield may end within this turn.
    await yieldToSignals();
    await yieldToSignals();
    return receivedSignal() !== null;
  };
  for (;;) {
    progress.isStopped = await isInterrupted();
    const next = shrinking.next();
    if (next.done === true) {
      line.clear();
      if (await isInterrupted()) return { smaller: next.value, end: 'interrupted' };
      return { smaller: next.value, end: progress.isCutShort ? 'budget' : null };
    }
    line.show(() => progressText(progress));
  }
}

function progressText({ shortest, eventsSpent }: ShrinkProgress): string {
  const size = shortest === null ? '' : `${formatQuantity(shortest.count, shortest.unit)} left, `;
  const used = formatShare(Math.min(1, eventsSpent / shrinkEventsMax));
  return `shrinking: ${size}${used} of the budget used; ctrl-c keeps this run`;
}
