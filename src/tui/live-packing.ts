/** Decides when the dashboard spends CPU to keep a long live run small in memory. */
import { keepHeapCompact } from '../system/heap.js';
import { createPack } from '../system/packed-data.js';
import type { CurrentPack } from '../timeline/past.js';

/**
 * Above this rate, packing and a compact heap would delay the keys: at 10,000 records a second they double the CPU.
 * Replicas under the load of the key b write 400 a second at the pace `fast`.
 */
export const packedRecordsPerSecondMax = 2_000;
const rateWindowMs = 1_000;

/** A run is long from the first call on, since its newest records are never packed. */
export function createLivePacking(
  recordCount: () => number,
  nowMs: () => number = () => performance.now(),
  compactHeap: (isWanted: boolean) => void = keepHeapCompact,
): CurrentPack {
  const pack = createPack();
  let window = { fromMs: nowMs(), fromCount: 0 };
  let isCalm = false;
  return () => {
    const [atMs, count] = [nowMs(), recordCount()];
    if (atMs - window.fromMs >= rateWindowMs) {
      isCalm = ((count - window.fromCount) * 1_000) / (atMs - window.fromMs) <= packedRecordsPerSecondMax;
      window = { fromMs: atMs, fromCount: count };
      compactHeap(isCalm);
    }
    return isCalm ? pack : null;
  };
}
