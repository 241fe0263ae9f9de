/** paxos-tui replay FILE: opens a recording in the dashboard, or prints it and its verdict. */
import { openRecording } from '../../recording/open.js';
import { isHeadless, reportHeadlessFallback } from '../basics/output-mode.js';
import type { Installation } from '../basics/installation.js';
import type { RunOptions } from '../basics/run-options.js';
import { exitWithUsageError, printNotice } from '../basics/say.js';
import { once } from 'node:events';
import type { ProcessRecord, TraceRecord } from '../../schema/trace.js';
import { reportResult } from '../run/attach.js';
import { watchSession } from '../output/watch.js';
import { readWithProgress } from '../output/read-with-progress.js';

export async function replayRecording(
  file: string,
  options: RunOptions & { readonly evidence?: true },
  installation: Installation,
): Promise<number> {
  if (isHeadless(options)) return printRecording(file, options);
  const opened = await openRecording(file);
  if (!opened.ok) return exitWithUsageError(opened.reason);
  const { showSession } = await import('../dashboard/dashboard.js');
  const code = await showSession(opened.session, options, installation, options.evidence);
  const problem = opened.problem();
  return problem === null ? code : exitWithUsageError(problem);
}

/** Number of records that are printed and checked per batch. In a live run, a worker sends batches of the same size. */
const recordsPerBatch = 500;
/**
 * After a request to stop a node, we buffer records to find out whether the final shutdown has begun. A shutdown never
 * produces this many records. So a full buffer means that the run continues.
 */
const heldRecordsMax = 20_000;
/** Limit on the output that is buffered for a slow consumer. Above it, we pause reading the recording. */
const unwrittenBytesMax = 8 * 1024 * 1024;

/** Prints the log or the trace, one record at a time, and then the verdict. Records are not kept. */
async function printRecording(file: string, options: RunOptions): Promise<number> {
  const teardownDetector = new TeardownDetector();
  const watchContext = { isTeardown: teardownDetector.isTeardown, isCutShort: false, isRecorded: true };
  let tell: (records: readonly TraceRecord[]) => void = () => {};
  const subscribe = (listener: typeof tell) => {
    tell = listener;
    return () => {};
  };
  const watch = watchSession({ subscribe }, options, watchContext, () => {});
  const hear = (record: TraceRecord): null => {
    // Print "no terminal" only after the first valid record. An invalid file should print nothing but its error.
    if (record.kind === 'run') reportHeadlessFallback(options);
    teardownDetector.add(record);
    if (teardownDetector.readyRecords.length >= recordsPerBatch) tell(teardownDetector.takeReady());
    return null;
  };
  const heard = await readWithProgress(file, hear, { isShown: !process.stdout.isTTY, onChunk: waitForDrain });
  if (!heard.ok) return exitWithUsageError(heard.reason);
  const { missingEndRecord } = heard;
  if (missingEndRecord !== null) {
    printNotice(`${file}: the end of the recording is missing`);
    watchContext.isCutShort = true;
    teardownDetector.add(missingEndRecord);
  }
  teardownDetector.finish(watchContext.isCutShort);
  tell(teardownDetector.takeReady());
  watch.flush();
  return reportResult(watch, options);
}

/** Waits for stdout to drain if too much output is buffered. */
async function waitForDrain(): Promise<void> {
  if (process.stdout.writableLength > unwrittenBytesMax) await once(process.stdout, 'drain');
}

/**
 * Finds where the final shutdown begins in a recording. Nodes can also be stopped in mid-run, which looks the same at
 * first. So after each request to stop a node, we buffer the records until we know which case it is.
 */
class TeardownDetector {
  /** Records that are ready to be printed, in order. */
  readyRecords: TraceRecord[] = [];
  #held: TraceRecord[] | null = null;
  #wasEnding = false;
  /**
   * Where the final shutdown may have begun: the sequence number of a request to stop a node. Of several requests in a
   * row, we keep the first.
   */
  #teardownSequence = Number.POSITIVE_INFINITY;
  #isTeardownKnown = false;

  readonly isTeardown = ({ sequence }: ProcessRecord): boolean =>
    this.#isTeardownKnown && sequence >= this.#teardownSequence;

  add(record: TraceRecord): void {
    const isEnding = record.kind === 'process' && record.event.type === 'ending';
    // Nodes are being stopped. Buffer the records until we know whether this is the final shutdown.
    if (isEnding && !this.#wasEnding) {
      this.#release();
      this.#held = [];
      this.#teardownSequence = record.sequence;
    }
    this.#wasEnding = isEnding;
    (this.#held ?? this.readyRecords).push(record);
    if (this.#held !== null && this.#held.length > heldRecordsMax) this.#release();
  }

  finish(isCutShort: boolean): void {
    // The last stop request was the final shutdown if the run ended soon afterwards, while we were still buffering.
    // With a truncated recording, we cannot tell when the run ended.
    this.#isTeardownKnown = !isCutShort && this.#held !== null;
    this.#release();
  }

  takeReady(): readonly TraceRecord[] {
    const { readyRecords } = this;
    this.readyRecords = [];
    return readyRecords;
  }

  #release(): void {
    if (this.#held !== null) this.readyRecords = this.readyRecords.concat(this.#held);
    this.#held = null;
  }
}
