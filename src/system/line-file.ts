/** Writes lines to a file. If the disk becomes full, the file keeps all complete lines that fit. */
import { closeSync, ftruncateSync, openSync, rmSync, writeSync } from 'node:fs';
import { errorReason } from './system-reason.js';
import { relativePathProblem } from './working-folder.js';

type LineFileOptions = {
  /** True to replace an existing file. If false, an existing file makes the write fail. */
  readonly canOverwrite: boolean;
  readonly mode: number;
};

/** `lines` contains all lines of the file, each with its newline. */
export type WriteLinesOptions = LineFileOptions & { readonly lines: Iterable<string | Buffer> };

/** Writes all lines to a file. Returns null on success, or an error message that begins with the path. */
export function writeWholeLines(path: string, { lines, ...options }: WriteLinesOptions): string | null {
  const file = new LineFile(path, options);
  try {
    for (const part of lines) if (!file.append(part)) break;
  } catch (error) {
    file.recordError(error);
  }
  return file.close();
}

export class LineFile {
  #descriptor: number | null = null;
  #bytesWritten = 0;
  /** Length of the file up to the end of its last complete line. */
  #wholeLinesEnd = 0;
  #problem: string | null = null;

  constructor(
    private readonly path: string,
    { canOverwrite, mode }: LineFileOptions,
  ) {
    try {
      this.#descriptor = openSync(path, canOverwrite ? 'w' : 'wx', mode);
    } catch (error) {
      this.#problem = writeErrorReason(error);
    }
  }

  /** Appends text. Returns false if nothing more can be written. */
  append(part: string | Buffer): boolean {
    if (this.#descriptor === null || this.#problem !== null) return false;
    const given = Buffer.from(part);
    const begin = this.#bytesWritten;
    try {
      while (this.#bytesWritten - begin < given.length)
        this.#bytesWritten += writeSync(this.#descriptor, given, this.#bytesWritten - begin);
    } catch (error) {
      this.recordError(error);
    }
    const end = given.subarray(0, this.#bytesWritten - begin).lastIndexOf(0x0a);
    if (end >= 0) this.#wholeLinesEnd = begin + end + 1;
    return this.#problem === null;
  }

  /** Records an error that makes the file incomplete. */
  recordError(error: unknown): void {
    this.#problem ??= writeErrorReason(error);
  }

  /** Closes the file. Returns null if every write succeeded, or an error message that begins with the path. */
  close(): string | null {
    const file = this.#descriptor;
    const problem = this.#problem;
    if (file !== null && problem !== null) ftruncateSync(file, this.#wholeLinesEnd);
    if (file !== null) closeSync(file);
    if (problem === null) return null;
    if (this.#wholeLinesEnd > 0) return `${this.path} was only partly saved: ${problem}`;
    if (file !== null) rmSync(this.path, { force: true });
    return `${this.path} was not saved: ${problem}`;
  }
}

/** Explains why a write failed, in words that tell the user what to do. */
export function writeErrorReason(error: unknown): string {
  const { code, path } = error as NodeJS.ErrnoException;
  const problem = path !== undefined && (code === 'ENOENT' || code === 'EACCES') ? relativePathProblem(path) : null;
  if (problem !== null) return `${problem}; name a file in another folder, with its whole path`;
  if (code === 'EEXIST') return 'the file already exists; choose another name';
  if (code === 'EACCES') return 'you have no write permission';
  if (code === 'ENOSPC') return 'the disk is full';
  if (code === 'EDQUOT') return 'you have used up your disk quota';
  if (code === 'EFBIG') return 'the file has reached the size limit set by "ulimit -f"';
  return errorReason(error);
}
