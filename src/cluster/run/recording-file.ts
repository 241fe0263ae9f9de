/** The file in which a live run is recorded, one record per line. It has a limit, which the run may outlive. */
import {
  appendFileSync,
  closeSync,
  copyFileSync,
  ftruncateSync,
  linkSync,
  lstatSync,
  openSync,
  readSync,
  renameSync,
  rmSync,
  writeSync,
} from 'node:fs';
import { copyFile } from 'node:fs/promises';
import { recordingLine } from '../../schema/released-names.js';
import { createCutOffRecord, type RecordedPart, type TraceRecord, traceRecordsMax } from '../../schema/trace.js';
import { freeBytesAt, reservedBytes } from '../../system/free-space.js';
import { writeErrorReason, writeWholeLines } from '../../system/line-file.js';
import { temporaryFolderVariable } from '../../system/platform.js';
import { recordedPartText } from '../../views/words/missed-records.js';
import { formatThousands } from '../../views/words/words.js';
import { RunningTime } from '../../views/trace/running-time.js';

export type RecordingLimits = {
  readonly bytes?: number;
  readonly records?: number;
  /** False if the nodes write no files, so that the recording may take nearly all the free space. */
  readonly leavesRoomForNodes?: boolean;
};

/**
 * Without limits, a cluster left running could fill the disk, or produce a recording too large to open. A recording
 * that has reached a limit still gets an end record, which is why `records` leaves room for one.
 */
const defaultLimits: Required<RecordingLimits> = {
  bytes: 2 ** 30,
  records: traceRecordsMax - 1,
  leavesRoomForNodes: true,
};
export const chunkBytes = 256 * 1024;

/**
 * The recording leaves free space for other files, but at most this multiple of its own size. With the full reserve
 * from the start, nothing would be recorded on a small file system.
 */
const reserveRatio = 7;
const bytesPerRoomCheck = 64 * 1024;
/** The space to leave free if the nodes write no files. Every run still has a few small files beside its recording. */
const smallFilesBytes = 4 * bytesPerRoomCheck;
const moreRoomHint = `(set ${temporaryFolderVariable} to a folder with more space)`;
const reservedText = `the nodes need the space that is left in the temporary folder ${moreRoomHint}`;
const fullText = `the temporary folder is full ${moreRoomHint}`;

const sizeText = (bytes: number): string => (bytes % 2 ** 30 === 0 ? `${bytes / 2 ** 30} GiB` : `${bytes} bytes`);

export class RecordingFile {
  writtenBytes = 0;
  /** Set if the recording has ended before the run, at a limit or a failed write. It says how much was recorded. */
  part: RecordedPart | null = null;
  readonly #limits: Required<RecordingLimits>;
  #file: number | null;
  #writtenRecords = 0;
  #nextRoomCheckBytes = bytesPerRoomCheck;
  #nextSupervisorSequence = 0;
  #lastAtMs = 0;
  readonly #runningTime = new RunningTime();
  #keptPath: string | null = null;
  #problem: string | null = null;

  constructor(
    readonly path: string,
    limits: RecordingLimits = {},
    private readonly freeBytes = freeBytesAt,
  ) {
    this.#limits = { ...defaultLimits, ...limits };
    // This file may later become the saved recording, so give it the usual permissions (0o666 minus the umask). During
    // the run, the private folder protects the file.
    this.#file = openSync(path, 'wx', 0o666);
  }

  /** The error that made the kept recording incomplete, as a sentence. A limit is no error. Read this after `close`. */
  get problem(): string | null {
    return this.#keptPath === null ? null : this.#problem;
  }

  /** If the recording is kept and ended before the run did, a sentence that says where and why. Else null. */
  get notice(): string | null {
    if (this.#keptPath === null || this.part === null) return null;
    return `${this.#keptPath} lacks the rest of the run: ${recordedPartText(this.part)}`;
  }

  /**
   * Appends the records synchronously, so that no reader finds half a record. If they cannot be written, the recording
   * ends, and this one call returns `part`. All other calls return null.
   */
  append(records: readonly TraceRecord[], lines: readonly string[]): RecordedPart | null {
    if (this.#file === null) return null;
    const reason = this.#write(this.#file, lines);
    if (reason !== null) {
      this.#closeFile();
      this.part = { records: this.#writtenRecords, untilMs: this.#runningTime.msAt(this.#lastAtMs), reason };
      return this.part;
    }
    for (const record of records) {
      if (record.node === null) this.#nextSupervisorSequence = record.sequence + 1;
      if (record.atMs > this.#lastAtMs) this.#lastAtMs = record.atMs;
      this.#runningTime.fold(record);
    }
    return null;
  }

  /** Saves the recording at `path` on `close`, or when the process exits before that, as on a second ctrl-c. */
  keepAt(path: string): void {
    if (this.#keptPath === null) process.once('exit', this.#keepAtOnce);
    this.#keptPath = path;
  }

  async close(): Promise<void> {
    this.#closeFile();
    const path = this.#keptPath;
    if (path === null) return;
    if (this.part !== null && this.#problem === null) this.#appendEnd(this.part);
    if (!this.#link(path)) await copyFile(this.path, path).catch(() => this.#salvage(path));
    process.off('exit', this.#keepAtOnce);
  }

  /** Returns why the lines were not written, or null. */
  #write(file: number, lines: readonly string[]): string | null {
    const bytes = Buffer.from(`${lines.join('\n')}\n`);
    if (this.writtenBytes + bytes.length > this.#limits.bytes)
      return `it has reached its limit of ${sizeText(this.#limits.bytes)}`;
    if (this.#writtenRecords + lines.length > this.#limits.records)
      return `it has reached its limit of ${formatThousands(this.#limits.records + 1)} records`;
    if (!this.#hasRoomFor(bytes.length)) return this.#fail(this.#limits.leavesRoomForNodes ? reservedText : fullText);
    try {
      for (let from = 0; from < bytes.length;) from += writeSync(file, bytes, from);
    } catch (error) {
      ftruncateSync(file, this.writtenBytes); // Remove the incomplete last record.
      return this.#fail((error as NodeJS.ErrnoException).code === 'ENOSPC' ? fullText : writeErrorReason(error));
    }
    this.writtenBytes += bytes.length;
    this.#writtenRecords += lines.length;
    return null;
  }

  #hasRoomFor(addedBytes: number): boolean {
    const totalBytes = this.writtenBytes + addedBytes;
    if (totalBytes < this.#nextRoomCheckBytes) return true;
    this.#nextRoomCheckBytes = totalBytes + bytesPerRoomCheck;
    const reserveMaxBytes = this.#limits.leavesRoomForNodes ? reservedBytes : smallFilesBytes;
    return this.freeBytes(this.path) - addedBytes >= Math.min(reserveMaxBytes, reserveRatio * totalBytes);
  }

  #fail(reason: string): string {
    this.#problem = `the recording is incomplete: ${reason}`;
    return reason;
  }

  #closeFile(): void {
    if (this.#file !== null) closeSync(this.#file);
    this.#file = null;
  }

  #appendEnd(part: RecordedPart): void {
    const end = createCutOffRecord(recordedPartText(part), this.#nextSupervisorSequence, this.#lastAtMs);
    try {
      appendFileSync(this.path, `${recordingLine(end)}\n`);
    } catch {
      // Nothing is lost: a recording without an end record also counts as cut off.
    }
  }

  readonly #keepAtOnce = (): void => {
    const path = this.#keptPath;
    if (path === null || this.#link(path)) return;
    try {
      copyFileSync(this.path, path);
    } catch {
      this.#salvage(path);
    }
  };

  /** A hard link takes no time and no space. It fails on another file system, and if `path` is a symbolic link. */
  #link(path: string): boolean {
    try {
      lstatSync(this.path); // Throws if the recording is gone, before we remove the file at `path`.
      if (lstatSync(path, { throwIfNoEntry: false })?.isFile() === true) rmSync(path);
      linkSync(this.path, path);
      return true;
    } catch {
      return false;
    }
  }

  /** After a failed copy, as for lack of space, moves the file. As a last resort, copies as many records as fit. */
  #salvage(path: string): void {
    try {
      renameSync(this.path, path);
    } catch {
      const lines = readFileChunks(this.path);
      this.#problem = writeWholeLines(path, { lines, canOverwrite: true, mode: 0o666 }) ?? this.#problem;
    }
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
