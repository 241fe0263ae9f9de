/**
 * The journal: all records of the run, in the order in which every listener gets them. It is also the recording: the
 * trace file in the run folder has one record on each line. Late listeners read past records from the file, so these
 * records are not kept in memory.
 */
import { closeSync, ftruncateSync, openSync, readSync, writeSync } from 'node:fs';
import { copyFile, open, rename } from 'node:fs/promises';
import { elapsedSinceMs } from '../schema/machine-clock.js';
import { toCurrentRecord, recordingLine } from '../schema/released-names.js';
import { type SupervisorRecord, type TraceRecord, traceRecordsMax } from '../schema/trace.js';
import { writeWholeLines, writeErrorReason } from '../schema/line-file.js';

/** A record without the fields that the journal adds. */
export type JournalEntry = SupervisorRecord extends infer Each
  ? Each extends SupervisorRecord
    ? Omit<Each, 'node' | 'incarnation' | 'sequence' | 'atMs'>
    : never
  : never;

/** A group of records as lines of the trace file. The lines are parsed only on demand. */
export type RecordBatch = { readonly lines: readonly string[]; records(): readonly TraceRecord[] };

/**
 * Receives batches of records. While the listener receives past records, it may return a promise. The next batch then
 * waits until this promise resolves.
 */
export type BatchListener = (batch: RecordBatch) => unknown;

/**
 * Limits for the recording. Without them, a forgotten run could fill the disk, or its recording could become too long
 * to open.
 */
const journalLimits = { bytes: 2 ** 30, records: traceRecordsMax };
const chunkBytes = 256 * 1024;
/**
 * When the journal closes, it waits for slow listeners. It stops waiting if no listener has made progress for this
 * long.
 */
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
  /** The reason why the file contains only a part of the run; null if the file is complete. */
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
    // This wide mode is safe, since only this user can read the run folder. It gives a saved copy of the recording the
    // usual permissions, limited only by the umask.
    this.#file = openSync(path, 'wx', 0o666);
  }

  /** Adds a record of the supervisor. */
  add(entry: JournalEntry): void {
    const record = {
      node: null,
      incarnation: 1,
      sequence: this.#sequence++,
      atMs: elapsedSinceMs(this.zeroMs),
      ...entry,
    } as SupervisorRecord;
    this.addAll([record], [recordingLine(record)]);
  }

  note(level: 'info' | 'warning', text: string): void {
    this.add({ kind: 'note', level, text });
  }

  /** Adds records that already exist as text. `lines` contains the text of each record. */
  addAll(records: readonly TraceRecord[], lines: readonly string[]): void {
    if (records.length === 0) return;
    this.#write(lines);
    this.#undelivered.push({ lines, records: () => records });
    this.#deliver();
  }

  /**
   * Passes all records to the listener: first the past records, and then each new one. Returns a function that ends the
   * subscription.
   */
  subscribe(listener: BatchListener): () => void {
    const subscription = { isCancelled: false };
    const catchingUp = this.#catchUp(listener, subscription).finally(() => this.#catchingUp.delete(catchingUp));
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
   * Returns one sentence that says why the kept recording is incomplete, else null. The result is final only after
   * `close`.
   */
  get problem(): string | null {
    return this.#keptPath === null ? null : (this.#problem ?? this.#endProblem);
  }

  /** Resolves when all listeners have read the past records or stopped reading. */
  async waitForListeners(): Promise<void> {
    for (let taken = -1; taken !== this.#deliveredPastBatches && this.#catchingUp.size > 0; ) {
      taken = this.#deliveredPastBatches;
      await Promise.race([
        Promise.all(this.#catchingUp),
        new Promise((resolve) => setTimeout(resolve, listenerProgressTimeoutMs)),
      ]);
    }
  }

  /** Ends the file. */
  async close(): Promise<void> {
    this.#closeFile();
    await this.waitForListeners();
    if (this.#keptPath !== null) this.#problem = await this.#keepRecording(this.#keptPath);
  }

  /**
   * Copies the recording to `path`. If there is no space for a copy, moves the recording, which is possible only on the
   * same disk. If the recording cannot be moved either, copies as many records as fit.
   */
  async #keepRecording(path: string): Promise<string | null> {
    try {
      await copyFile(this.path, path);
      return null;
    } catch {
      // Try moving the recording instead. If all attempts fail, the last one returns the reason.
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
   * Passes waiting records to the listeners. A listener may add new records. These new records are passed on only after
   * all listeners have received the waiting records.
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

  /** Writes records to the file synchronously, so that a late listener always finds complete records. */
  #write(lines: readonly string[]): void {
    if (this.#file === null) return;
    const bytes = Buffer.from(`${lines.join('\n')}\n`);
    let reason: string | null = null;
    if (this.#writtenBytes + bytes.length > this.limits.bytes)
      reason = `it has reached the limit of ${sizeText(this.limits.bytes)}`;
    else if (this.#writtenRecords + lines.length > this.limits.records)
      reason = `it has reached the limit of ${this.limits.records} records`;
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
    this.note('warning', `the recording ends here, since ${reason}; the run goes on`);
  }

  /**
   * Delivers the past records from the file, then subscribes the listener to new records. It subscribes in the same
   * event-loop turn in which it reaches the end of the file, so the listener gets each record exactly once.
   */
  async #catchUp(listener: BatchListener, subscription: { readonly isCancelled: boolean }): Promise<void> {
    const file = await open(this.path, 'r').catch(() => null);
    const chunk = Buffer.alloc(chunkBytes);
    let rest = Buffer.alloc(0);
    let offset = 0;
    while (file !== null && offset < this.#writtenBytes && !subscription.isCancelled) {
      const wanted = Math.min(chunkBytes, this.#writtenBytes - offset);
      const { bytesRead } = await file.read(chunk, 0, wanted, offset);
      if (bytesRead === 0) break; // The file was truncated. All records that are left have been delivered.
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
