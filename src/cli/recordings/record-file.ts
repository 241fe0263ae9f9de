/**
 * Writes the output files that the command line names, and reads recordings. Paths are checked before a run starts, and
 * incomplete files are reported.
 */
import { accessSync, constants, statSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import { recordingLine } from '../../schema/released-names.js';
import type { TraceRecord } from '../../schema/trace.js';
import { writeWholeLines } from '../../schema/line-file.js';
import { exitCodes } from '../exit-codes.js';
import { errorReason } from '../../schema/system-reason.js';
import { exitWithUsageError, printNotice } from '../say.js';
import { formatThousands } from '../../views/words.js';
import { streamRecording, type RecordingSummary, keepHeapSmall } from '../../recording/read.js';
import { createProgressLine } from '../progress-line.js';

/** Returns why `file` cannot be written, or null. An existing file is accepted, and replaced later. */
export function whyNotWritable(option: string, file: string | undefined): string | null {
  if (file === undefined) return null;
  const folder = path.dirname(path.resolve(file));
  const folderStats = statSync(folder, { throwIfNoEntry: false });
  if (folderStats?.isDirectory() !== true) return `${option} ${file}: there is no folder ${folder}`;
  const fileStats = statSync(file, { throwIfNoEntry: false });
  if (fileStats !== undefined && !fileStats.isFile()) return `${option} ${file}: this exists, but is not a file`;
  try {
    accessSync(folder, constants.W_OK);
    if (fileStats !== undefined) accessSync(file, constants.W_OK);
  } catch (error) {
    return `${option} ${file}: ${errorReason(error)}`;
  }
  return null;
}

/** Writes the text to the file of `--out`, or to standard output without it. Returns the exit code. */
export async function writeOutput(text: string, out: string | undefined): Promise<number> {
  if (out === undefined) process.stdout.write(text);
  else {
    try {
      await writeFile(out, text);
    } catch (error) {
      return exitWithUsageError(`--out ${out}: cannot be written (${errorReason(error)})`);
    }
  }
  return exitCodes.success;
}

/**
 * Returns the final exit code of a recorded run. If the recording has a `problem`, prints it and returns `badInput`
 * instead of `code`. The exception is `propertyViolated`, which is never replaced.
 */
export function exitCodeWithRecording(problem: string | null, code: number): number {
  if (problem === null) return code;
  printNotice(problem);
  return code === exitCodes.propertyViolated ? code : exitCodes.badInput;
}

/** Writes the records to `file`. Returns why the file is incomplete, or null. */
export function writeRecording(file: string, records: readonly TraceRecord[]): string | null {
  return writeWholeLines(file, { lines: recordingChunks(records), canOverwrite: true, mode: 0o666 });
}

/** Yields the records as lines, a thousand at a time. */
export function* recordingChunks(records: readonly TraceRecord[]): Generator<string> {
  const portion = 1_000;
  for (let from = 0; from < records.length; from += portion) {
    const lines = records.slice(from, from + portion).map((record) => `${recordingLine(record)}\n`);
    yield lines.join('');
  }
}

// Reads a recording record by record and shows its progress.

const plainLineIntervalMs = 10_000;
const progressBarLength = 12;

/**
 * Reads a recording and shows the progress. `onRecord` returns null to continue. To stop, it returns a reason, which
 * the error message puts after the path. Set `isShown` to false if the terminal shows the records instead. After each
 * chunk, reading pauses until the promise of `onChunk` has resolved.
 */
export async function readWithProgress(
  file: string,
  onRecord: (record: TraceRecord) => string | null,
  { isShown = true, onChunk }: { readonly isShown?: boolean; readonly onChunk?: () => Promise<void> } = {},
): Promise<RecordingSummary> {
  keepHeapSmall();
  const progress = createProgressLine(process.stderr, () => performance.now(), plainLineIntervalMs);
  const heard = await streamRecording(file, onRecord, (read, bytes) => {
    if (isShown) progress.show((elapsedMs) => readingProgressText(read, bytes, elapsedMs));
    return onChunk?.();
  });
  if (isShown) progress.clear();
  return heard;
}

/** Returns the text of the line after `elapsedMs`. This is a pure function, so that tests can call it. */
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
