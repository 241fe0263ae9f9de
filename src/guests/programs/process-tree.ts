/** Finds the child processes of a hosted program. Works only on Linux; elsewhere a program seems to have none. */
import { readdirSync, readFileSync } from 'node:fs';

/** The kernel lists each child under the thread that started it, so all threads must be read. */
export function childrenOf(pid: number, threads: readonly string[] = threadsOf(pid)): readonly number[] {
  return threads.flatMap((thread) => {
    try {
      return readFileSync(`/proc/${pid}/task/${thread}/children`, 'latin1').split(' ').filter(Boolean).map(Number);
    } catch {
      return []; // The thread has just exited. Its children are listed under another thread.
    }
  });
}

/** Returns `pid` and the ids of all its descendants. */
export const processTreeOf = (pid: number): readonly number[] => [pid, ...childrenOf(pid).flatMap(processTreeOf)];

function threadsOf(pid: number): readonly string[] {
  try {
    return readdirSync(`/proc/${pid}/task`);
  } catch {
    return []; // The process has exited, or the system has no /proc.
  }
}
