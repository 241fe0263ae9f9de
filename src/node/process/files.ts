/** Folders, files and stderr, as a node needs them. */
import { mkdirSync, writeSync } from 'node:fs';

/**
 * Creates a folder, and fails if its parent is missing. That is deliberate: the run's folder may be deleted while this
 * worker is still starting. A recursive mkdir would create the run's folder again, and nobody would clean it up.
 */
export function makeFolder(path: string): void {
  try {
    mkdirSync(path);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
  }
}

/** Writes all bytes, with several calls if needed. Returns the number of bytes. */
export function writeAll(file: number, bytes: Buffer, position: number): number {
  let written = 0;
  while (written < bytes.length) {
    written += writeSync(file, bytes, written, bytes.length - written, position + written);
  }
  return written;
}

const stderrFileDescriptor = 2;

/** Writes a line at once, so that it is not lost if the process exits next. `process.stderr` may write later. */
export function writeStderr(sentence: string): void {
  try {
    writeSync(stderrFileDescriptor, `${sentence}\n`);
  } catch {
    // The pipe to stderr is closed or full. Losing a diagnostic message is better than failing.
  }
}
