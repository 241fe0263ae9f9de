/** Opens a recording for the dashboard. A short recording is held in memory, and a long one stays in the file. */
import { setTimeout as delay } from 'node:timers/promises';
import type { Session } from '../schema/session.js';
import { lookAt } from '../system/look-at.js';
import { startReadingRecording, type Recording, unreadableRestReason } from './read.js';
import { cutShortReason, recordsPerBatch, endRecordAfter, type OpenedRecording, recordedSession } from './session.js';

/**
 * Maximum size of a recording that is loaded into memory. Parsed records take three to four times their size on disk.
 */
const inMemoryBytesMax = 32 * 1024 * 1024;

/** Opens a recording. Resolves after `waitMs` at the latest. Reading then continues in the background. */
export async function openRecording(
  path: string,
  { waitMs = 300, inMemoryMax = inMemoryBytesMax }: { readonly waitMs?: number; readonly inMemoryMax?: number } = {},
): Promise<OpenedRecording> {
  const size = lookAt(path).stats?.size ?? 0;
  if (size > inMemoryMax) return (await import('./long-recording.js')).openLongRecording(path, waitMs);
  const pushes = new Set<() => void>();
  const reading = startReadingRecording(path, () => {
    for (const push of pushes) push();
  });
  const patience = delay(waitMs, null);
  const early = waitMs === 0 ? null : await Promise.race([reading.finished, patience]);
  if (early !== null) {
    return early.ok ? { ok: true, session: recordedSession(early.records), problem: () => null } : early;
  }
  let result: Recording | null = null;
  void reading.finished.then((read) => {
    result = read;
  });
  const whole = recordedSession([]);
  const session: Session = {
    ...whole,
    readProgress: reading.fractionRead,
    subscribe(listener) {
      let next = 0;
      const push = (): void => {
        const last = reading.records.length;
        for (; next < last; next += recordsPerBatch)
          listener(reading.records.slice(next, Math.min(next + recordsPerBatch, last)));
        next = last;
      };
      pushes.add(push);
      push();
      void reading.finished.then((read) => {
        if (!pushes.has(push)) return;
        push();
        const last = reading.records.at(-1);
        if (last !== undefined && last.kind !== 'end')
          listener([
            endRecordAfter(reading.records, last, read.ok ? cutShortReason : unreadableRestReason(read.reason)),
          ]);
      });
      return () => void pushes.delete(push);
    },
  };
  return { ok: true, session, problem: () => (result === null || result.ok ? null : result.reason) };
}
