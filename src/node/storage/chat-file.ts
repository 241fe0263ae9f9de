/**
 * The chat log of a replica: a text file that the user can read while it grows. After a restart, the replica writes all
 * lines again.
 */
import { readFileSync, ftruncateSync, openSync } from 'node:fs';
import { join } from 'node:path';
import type { NodeId } from '../../paxos/ballot.js';
import { workerExitCodes, WorkerFailure } from '../process/exit-codes.js';
import { makeFolder, writeAll } from '../process/files.js';
import { errorReason } from '../../system/system-reason.js';

export type ChatFile = {
  /** Replaces all lines from line number `from` on with `lines`. */
  write(from: number, lines: readonly string[]): void;
};

/** Opens the chat log. Throws a WorkerFailure if the file cannot be opened, and reports later failures to `fail`. */
export function openChatFile(options: {
  readonly folder: string;
  readonly node: NodeId;
  readonly fail: (failure: WorkerFailure) => void;
}): ChatFile {
  const path = join(options.folder, `learner${options.node}.txt`);
  const failure = (error: unknown): WorkerFailure =>
    new WorkerFailure(workerExitCodes.badDisk, `the chat log ${path} cannot be written: ${errorReason(error)}`);
  let file: number;
  try {
    makeFolder(options.folder);
    file = openSync(path, 'w+');
  } catch (error) {
    throw failure(error);
  }
  let count = 0;
  let bytes = 0;
  return {
    write(from, lines) {
      if (from > count) throw new Error(`${path}: line ${from} after ${count} lines`);
      try {
        if (from < count) {
          bytes = endOffsetOfLines(readFileSync(path), from);
          ftruncateSync(file, bytes);
        }
        bytes += writeAll(file, Buffer.from(lines.map((line) => `${line}\n`).join('')), bytes);
        count = from + lines.length;
      } catch (error) {
        options.fail(failure(error));
      }
    },
  };
}

/** Returns the offset at which the first `lines` lines end. */
function endOffsetOfLines(bytes: Buffer, lines: number): number {
  let end = 0;
  for (let line = 0; line < lines; line++) end = bytes.indexOf(0x0a, end) + 1;
  return end;
}
