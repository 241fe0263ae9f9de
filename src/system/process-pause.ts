/**
 * Pauses a child process. The child is asked to block its only thread in a read from a pipe, until the parent writes a
 * line. So it stops between two steps, and reads that line before anything else when it goes on. Datagrams wait in the
 * kernel meanwhile, and timers become overdue. SIGSTOP follows, for a child that does not listen. Windows has none.
 *
 * The child says on the same pipe that it blocks, since on its link that may wait behind a backlog of records.
 */
import type { ChildProcess } from 'node:child_process';
import { readSync, writeSync } from 'node:fs';
import type { Duplex } from 'node:stream';
import { isWindows } from './platform.js';

export type ProcessPause = {
  /** The number that the child must pass to `blockUntilResumed` for the present pause, or else for the next. */
  nth(): number;
  enforce(): void;
  resume(line: string): void;
};

/** The child needs a pipe at this place of its `stdio`. */
const pipeDescriptor = 3;

/** `onBlocked` is called when the child blocks for the present pause. */
export function createProcessPause(
  child: Pick<ChildProcess, 'kill' | 'stdio'>,
  onBlocked = (): void => {},
): ProcessPause {
  const pipe = child.stdio[pipeDescriptor] as Duplex;
  pipe.on('error', () => {}); // The child has exited, and its parent learns that in other ways.
  let resumeCount = 0;
  let openLine = '';
  pipe.on('data', (bytes: Buffer) => {
    const lines = (openLine + bytes.toString()).split('\n');
    openLine = lines.pop() ?? '';
    if (lines.includes(String(resumeCount + 1))) onBlocked();
  });
  return {
    nth: () => resumeCount + 1,
    enforce() {
      if (!isWindows) child.kill('SIGSTOP');
    },
    resume(line) {
      resumeCount++;
      pipe.write(`${line}\n`);
      if (!isWindows) child.kill('SIGCONT');
    },
  };
}

let resumesRead = 0;

/**
 * Blocks this process until its parent has resumed it for the `nth` time, and returns that line, which is ASCII.
 * Returns null if that was read before, or if the parent has exited. Resumptions are counted, since one may overtake
 * the request to block, and a request may be lost.
 */
export function blockUntilResumed(nth: number): string | null {
  try {
    writeSync(pipeDescriptor, `${nth}\n`);
  } catch {
    // The parent has exited, which the read shows too.
  }
  const byte = Buffer.alloc(1);
  let line = '';
  while (resumesRead < nth && readByte(byte)) {
    if (byte.toString() !== '\n') line += byte.toString();
    else if (++resumesRead === nth) return line;
    else line = '';
  }
  return null;
}

function readByte(byte: Buffer): boolean {
  try {
    return readSync(pipeDescriptor, byte) > 0;
  } catch (error) {
    // A signal that the process ignores, such as that of ctrl-c, ends no pause. Otherwise the parent has exited.
    return (error as NodeJS.ErrnoException).code === 'EINTR' && readByte(byte);
  }
}
