/**
 * The journal is the log of all trace records of a run. Every listener gets the records in the same order. The journal
 * writes them to the trace file (the recording), one per line. Past records are not kept in memory: a late listener
 * reads them from the file.
 */
import { closeSync, ftruncateSync, openSync, readSync, writeSync } from 'node:fs';
import { copyFile, open, rename } from 'node:fs/promises';
import { elapsedSinceMs } from '../../system/machine-clock.js';
import { toCurrentRecord, recordingLine } from '../../schema/released-names.js';
import { type SupervisorRecord, type TraceRecord, traceRecordsMax } from '../../schema/trace.js';
import { writeWholeLines, writeErrorReason } from '../../system/line-file.js';

/** A record without the fields that the journal adds. */
export type JournalEntry = SupervisorRecord extends infer Each
  ? Each extends SupervisorRecord
    ? Omit<Each, 'node' | 'incarnation' | 'sequence' | 'atMs'>
    : never
  : never;

/** A group of records as lines of the trace file. The lines are parsed only on demand. */
export type RecordBatch = { readonly lines: readonly string[]; records(): readonly TraceRecord[] };

/**
 * Receives batches of records. While past records are being replayed, the listener can apply backpressure by returning
 * a promise: the journal awaits the promise before the next batch.
 */
export type BatchListener = (batch: RecordBatch) => unknown;

/**
 * Size limits for the recording. Without them, a cluster left running could fill the disk, or produce a recording too
 * large to open.
 */
const journalLimits = { bytes: 2 ** 30, records: traceRecordsMax };
const chunkBytes = 256 * 1024;
/** On closing, the journal waits for listeners to catch up. It gives up after this long without progress. */
const listenerProgressTimeoutMs = 1_000;

const sizeText = (bytes: number): string => (bytes % 2 ** 30 === 0 ? `${bytes / 2 ** 30} GiB` : `${bytes} bytes`);

export class Journal {
  readonly #listeners = new Set<BatchListener>();
  readonly #catchingUp = new Set<Promise<void>>();
  /** Number of batches of past records delivered so far. `waitForListeners` uses it to detect progress. */
  #deliveredPastBatches = 0;
  readonly #undelivered: RecordBatch[] = [];
  #isDelivering = false;
  #file: number | null;
  #keptPath: string | null = null;
  #problem: string | null = null;
  /**
   * The write error that ended the recording early, as a sentence for the user; null if there was none. Reaching a size
   * limit does not count as an error.
   */
  #endProblem: string | null = null;
  #writtenBytes = 0;
  #writtenRecords = 0;
  #sequence = 0;

  /** `zeroMs` is the machine's clock at the start of the run. */
  constructor(
    private readonly path: string,
    private readonly zeroMs: number,
    private readonly limits = journalLimits,
  ) {
    // This file may later become the saved recording, so give it the usual permissions (0o666 minus the umask). During
    // the run, the private folder protects the file.
    this.#file = openSync(path, 'wx', 0o666);
  }

  /** Adds a record that comes from the main process (the supervisor) rather than from a node. */
  add(entry: JournalEntry, atMs = this.nowMs()): void {
    const record = {
      node: null,
      incarnation: 1,
      sequence: this.#sequence++,
      atMs,
      ...entry,
    } as SupervisorRecord;
    this.addAll([record], [recordingLine(record)]);
  }

  /** The time on the clock of the records. */
  nowMs(): number {
    return elapsedSinceMs(this.zeroMs);
  }

  note(level: 'info' | 'warning', text: string): void {
    this.add({ kind: 'note', level, text });
  }

  /** Adds records that are already serialized. `lines` holds the JSON text of each record. */
  addAll(records: readonly TraceRecord[], lines: readonly string[]): void {
    if (records.length === 0) return;
    this.#write(lines);
    this.#undelivered.push({ lines, records: () => records });
    this.#deliver();
  }

  /**
   * Passes all records to the listener: first the past records, and then each new one. Returns a function that ends the
   * subscription. `onCaughtUp` is called when no past record is left to pass.
   */
  subscribe(listener: BatchListener, onCaughtUp = (): void => {}): () => void {
    const subscription = { isCancelled: false };
    const catchingUp = this.#catchUp(listener, subscription).finally(() => {
      this.#catchingUp.delete(catchingUp);
      onCaughtUp();
    });
    this.#catchingUp.add(catchingUp);
    return () => {
      subscription.isCancelled = true;
      this.#listeners.delete(listener);
    };
  }

  /** Keeps the recording after the run: `close` will copy it to `path` before the run folder is removed. */
  keepRecordingAt(path: string): void {
    this.#keptPath = path;
  }

  /**
   * If an error made the saved recording incomplete, describes the error in one sentence. Null otherwise, or if no
   * recording is saved. Read this after `close`.
   */
  get problem(): string | null {
    return this.#keptPath === null ? null : (this.#problem ?? this.#endProblem);
  }

  /** Resolves when every listener has either caught up with the past records or stalled. */
  async waitForListeners(): Promise<void> {
    for (let taken = -1; taken !== this.#deliveredPastBatches && this.#catchingUp.size > 0; ) {
      taken = this.#deliveredPastBatches;
      await Promise.race([
        Promise.all(this.#catchingUp),
        new Promise((resolve) => setTimeout(resolve, listenerProgressTimeoutMs)),
      ]);
    }
  }

  /** Closes the trace file, and saves a copy if `keepRecordingAt` was called. */
  async close(): Promise<void> {
    this.#closeFile();
    await this.waitForListeners();
    if (this.#keptPath !== null) this.#problem = await this.#keepRecording(this.#keptPath);
  }

  /**
   * Copies the journal's file to `path`. If that fails, for example for lack of space, tries to rename the file. As a
   * last resort, copies as many records as fit.
   */
  async #keepRecording(path: string): Promise<string | null> {
    try {
      await copyFile(this.path, path);
      return null;
    } catch {
      // The copy failed, so we go on to the fallbacks below.
    }
    try {
      await rename(this.path, path);
      return null;
    } catch {
      return writeWholeLines(path, { lines: readFileChunks(this.path), canOverwrite: true, mode: 0o666 });
    }
  }

  #closeFile(): void {
    if (this.#file !== null) closeSync(this.#file);
    this.#file = null;
  }

  /**
   * Delivers the queued batches to the listeners. If a listener adds records during its call, those records join the
   * end of the queue. So all listeners see the same order.
   */
  #deliver(): void {
    if (this.#isDelivering) return;
    this.#isDelivering = true;
    try {
      for (let batch = this.#undelivered.shift(); batch !== undefined; batch = this.#undelivered.shift()) {
        for (const listener of this.#listeners) void listener(batch);
      }
    } finally {
      this.#isDelivering = false;
    }
  }

  /** Appends records synchronously, so that `#catchUp`, which reads the file, never finds a half-written record. */
  #write(lines: readonly string[]): void {
    if (this.#file === null) return;
    const bytes = Buffer.from(`${lines.join('\n')}\n`);
    let reason: string | null = null;
    if (this.#writtenBytes + bytes.length > this.limits.bytes)
      reason = `the recording has reached its size limit of ${sizeText(this.limits.bytes)}`;
    else if (this.#writtenRecords + lines.length > this.limits.records)
      reason = `the recording has reached its limit of ${this.limits.records} records`;
    else {
      try {
        for (let from = 0; from < bytes.length; ) from += writeSync(this.#file, bytes, from);
        this.#writtenBytes += bytes.length;
        this.#writtenRecords += lines.length;
      } catch (error) {
        reason = writeErrorReason(error);
        ftruncateSync(this.#file, this.#writtenBytes); // Remove the incomplete last record.
        this.#endProblem = `the recording is incomplete: ${reason}`;
      }
    }
    if (reason === null) return;
    this.#closeFile();
    this.note('warning', `the run continues but is no longer recorded, because ${reason}`);
  }

  /**
   * Replays the past records from the file, then subscribes the listener to new records. There is no `await` between
   * reaching the end of the file and subscribing, so no record is missed or delivered twice.
   */
  async #catchUp(listener: BatchListener, subscription: { readonly isCancelled: boolean }): Promise<void> {
    const file = await open(this.path, 'r').catch(() => null);
    const chunk = Buffer.alloc(chunkBytes);
    let rest = Buffer.alloc(0);
    let offset = 0;
    while (file !== null && offset < this.#writtenBytes && !subscription.isCancelled) {
      const wanted = Math.min(chunkBytes, this.#writtenBytes - offset);
      const { bytesRead } = await file.read(chunk, 0, wanted, offset);
      if (bytesRead === 0) break; // The file was truncated, and we have reached its new end.
      offset += bytesRead;
      const bytes = Buffer.concat([rest, chunk.subarray(0, bytesRead)]);
      const end = bytes.lastIndexOf(0x0a) + 1;
      rest = bytes.subarray(end);
      if (end === 0 || subscription.isCancelled) continue;
      const lines = bytes.toString('utf8', 0, end - 1).split('\n');
      await listener({ lines, records: () => lines.map((line) => toCurrentRecord(JSON.parse(line))) });
      this.#deliveredPastBatches++;
    }
    if (!subscription.isCancelled) this.#listeners.add(listener);
    await file?.close();
  }
}

function* readFileChunks(path: string): Generator<Buffer> {
  const file = openSync(path, 'r');
  try {
    const chunk = Buffer.alloc(chunkBytes);
    for (let read = readSync(file, chunk); read > 0; read = readSync(file, chunk)) yield chunk.subarray(0, read);
  } finally {
    closeSync(file);
  }
}
