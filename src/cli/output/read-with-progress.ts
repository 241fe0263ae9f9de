/** Reads a recording, one record at a time, and shows the progress. */
import { type RecordingSummary, streamRecording } from '../../recording/read.js';
import { keepHeapSmall } from '../../system/heap.js';
import type { TraceRecord } from '../../schema/trace.js';
import { formatThousands } from '../../views/words/words.js';
import { createProgressLine } from './progress-line.js';

const plainLineIntervalMs = 10_000;
const progressBarLength = 12;

/**
 * Reads a recording and shows a progress line.
 * - `onRecord` returns null to continue, or an error text to stop. The text is reported after the file's path.
 * - `isShown: false` hides the progress line, for callers that print the records to the terminal.
 * - `onChunk` is awaited after each chunk, so it can apply backpressure.
 */
export async function readWithProgress(
  file: string,
  onRecord: (record: TraceRecord) => string | null,
  { isShown = true, onChunk }: { readonly isShown?: boolean; readonly onChunk?: () => Promise<void> } = {},
): Promise<RecordingSummary> {
  keepHeapSmall();
  const progress = createProgressLine(process.stderr, () => performance.now(), plainLineIntervalMs);
  const summary = await streamRecording(file, onRecord, (read, bytes) => {
    if (isShown) progress.show((elapsedMs) => readingProgressText(read, bytes, elapsedMs));
    return onChunk?.();
  });
  if (isShown) progress.clear();
  return summary;
}

/** Returns the progress line at time `elapsedMs`. This is a pure function, so that tests can call it. */
export function readingProgressText(read: number, bytes: number, elapsedMs: number): string {
  const share = bytes === 0 ? 0 : Math.min(read / bytes, 1);
  const filled = Math.floor(progressBarLength * share);
  const seconds = Math.max(elapsedMs, 1) / 1000;
  const megabytes = (size: number): string => formatThousands(Math.round(size / 1_000_000));
  return [
    `[${'#'.repeat(filled)}${'-'.repeat(progressBarLength - filled)}] ` +
      `${megabytes(read)} of ${megabytes(bytes)} MB read`,
    ...(read > 0 && read < bytes ? [`${formatThousands(Math.ceil((seconds * (bytes - read)) / read))} s left`] : []),
  ].join(', ');
}
