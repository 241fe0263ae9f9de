/** Checks whether processes have exited. */
import { existsSync, readFileSync } from 'node:fs';
import { until } from '../waiting.js';

/** A zombie counts as exited, since it no longer runs. Once its parent is dead, reaping it is not our job. */
export function isGone(pid: number): boolean {
  try {
    process.kill(pid, 0);
  } catch {
    return true;
  }
  try {
    return / Z /.test(readFileSync(`/proc/${pid}/stat`, 'utf8'));
  } catch {
    return process.platform === 'linux'; // On Linux, the process has just exited. Elsewhere /proc does not exist.
  }
}

/** Resolves once the processes have exited, and the folders are removed. */
export function untilGone(pids: readonly number[], ...folders: readonly string[]): Promise<void> {
  const left = () => [...pids.filter((pid) => !isGone(pid)), ...folders.filter((folder) => existsSync(folder))];
  return until(() => left().length === 0, { wanted: 'processes and folders to go', seen: left });
}
