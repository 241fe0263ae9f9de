/** Checks whether processes have exited. */
import { readFileSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';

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

/** Resolves once `holds` returns true. It polls, since we get no events from processes that are not our children. */
export async function until(holds: () => boolean): Promise<void> {
  while (!holds()) await delay(10);
}
