/** Writes a learner node's values to standard output, or appends them to a file. */
import type { Writable } from 'node:stream';
import type { Effect } from '../../../paxos/effect.js';
import { closeSync, constants, fstatSync, openSync, readSync } from 'node:fs';
import { writeAll } from '../../../node/process/files.js';
import { errorReason } from '../../../system/system-reason.js';

export type LearnedValuesOutput = {
  /** Writes whole lines. They may be buffered until the end of this turn of the event loop. */
  write(bytes: Buffer): void;
  /**
   * Backpressure: true while output is piling up because the reading program is slow. The node should then pause
   * learning.
   */
  readonly needsDrain: boolean;
  /** Resolves when all output is written, or after a timeout if nobody reads the output. */
  close(): Promise<void>;
};

/** Returns a function that writes the values which a node learns. The values must come in order, without gaps. */
export function createLearnedValueWriter(
  output: Pick<LearnedValuesOutput, 'write'>,
): (effects: readonly Effect[]) => void {
  let count = 0;
  return (effects) => {
    for (const effect of effects) {
      if (effect.type !== 'chat-log' || effect.lines.length === 0) continue;
      if (effect.from !== count)
        throw new Error(
          `values were learned out of order: value ${effect.from + 1} arrived when value ${count + 1} was next`,
        );
      count += effect.lines.length;
      output.write(Buffer.from(`${effect.lines.join('\n')}\n`, 'latin1'));
    }
  };
}

const unwrittenBytesMax = 4 * 1024 * 1024;
const closeTimeoutMs = 400;

export function createStreamOutput(stream: Writable): LearnedValuesOutput {
  let pending: Buffer[] = [];
  const flush = (): void => {
    const bytes = pending.length === 1 ? pending[0] : Buffer.concat(pending);
    pending = [];
    if (bytes !== undefined && bytes.length > 0) stream.write(bytes);
  };
  return {
    write(bytes) {
      if (pending.length === 0) setImmediate(flush);
      pending.push(bytes);
    },
    get needsDrain() {
      return stream.writableLength > unwrittenBytesMax;
    },
    async close() {
      flush();
      if (stream.writableLength === 0) return;
      await new Promise<void>((resolve) => {
        const limit = setTimeout(resolve, closeTimeoutMs);
        stream.write('', () => {
          clearTimeout(limit);
          resolve();
        });
      });
    },
  };
}

export type OpenValuesFileResult =
  { readonly ok: true; readonly output: LearnedValuesOutput } | { readonly ok: false; readonly reason: string };

const newline = 0x0a;
const quoteLengthMax = 40;

/**
 * Opens a learner's --out file.
 *
 * A restarted learner produces its whole output again. Bytes that are already in the file are only compared, and the
 * rest is appended. If the comparison finds a difference, we call `fail` and stop writing.
 */
export function openLearnedValuesFile(path: string, fail: (reason: string) => void): OpenValuesFileResult {
  let file: number;
  let bytesKept: number;
  try {
    file = openSync(path, constants.O_RDWR | constants.O_CREAT, 0o666);
    const stat = fstatSync(file);
    bytesKept = stat.size;
    if (!stat.isFile()) {
      closeSync(file);
      return { ok: false, reason: `--out ${path}: expected a regular file` };
    }
  } catch (error) {
    return { ok: false, reason: `--out ${path}: ${fileErrorText(error)}` };
  }
  let bytesLearned = 0;
  let linesLearned = 0;
  let hasFailed = false;

  const stopWithReason = (reason: string): void => {
    hasFailed = true;
    fail(reason);
  };
  const write = (bytes: Buffer): void => {
    if (hasFailed) return;
    const known = Math.min(bytes.length, Math.max(0, bytesKept - bytesLearned));
    const other = findDifference(file, bytes, known, bytesLearned);
    if (other !== null) {
      stopWithReason(
        `line ${linesLearned + other.line} of ${path} ${other.description}. ` +
          'The file is probably from an earlier run; choose a new file with --out',
      );
      return;
    }
    writeAll(file, bytes.subarray(known), bytesLearned + known);
    bytesLearned += bytes.length;
    linesLearned += countLines(bytes);
  };
  const output: LearnedValuesOutput = {
    write(bytes) {
      try {
        write(bytes);
      } catch (error) {
        stopWithReason(`--out ${path}: ${fileErrorText(error)}`);
      }
    },
    needsDrain: false,
    close: async () => closeSync(file),
  };
  return { ok: true, output };
}

function countLines(bytes: Buffer): number {
  let lines = 0;
  for (let at = bytes.indexOf(newline); at >= 0; at = bytes.indexOf(newline, at + 1)) lines++;
  return lines;
}

/**
 * Compares `learned` with the file's content at `position`. Only the first `known` bytes are compared. Returns the
 * first line that differs, or null.
 */
function findDifference(
  file: number,
  learned: Buffer,
  known: number,
  position: number,
): { readonly line: number; readonly description: string } | null {
  if (known === 0) return null;
  const held = Buffer.alloc(learned.length + quoteLengthMax);
  const read = readSync(file, held, 0, held.length, position);
  if (read >= known && held.subarray(0, known).equals(learned.subarray(0, known))) return null;
  const [theirs, ours] = [held.subarray(0, read), learned].map((bytes) => bytes.toString('latin1').split('\n'));
  const line = ours?.findIndex((text, index) => text !== theirs?.[index]) ?? 0;
  return {
    line: line + 1,
    description: `is ${quoteLine(theirs?.[line])}, but this learner learned ${quoteLine(ours?.[line])}`,
  };
}

const quoteLine = (line: string | undefined): string =>
  line === undefined
    ? 'nothing'
    : JSON.stringify(line.length > quoteLengthMax ? `${line.slice(0, quoteLengthMax - 3)}...` : line);

function fileErrorText(error: unknown): string {
  const { code } = error as NodeJS.ErrnoException;
  if (code === 'ENOENT') return 'the folder does not exist';
  if (code === 'EISDIR') return 'expected a file, found a folder';
  if (code === 'EACCES') return 'no permission to write there';
  return `it cannot be written (${errorReason(error)})`;
}
