/** Starts a small process that restores the terminal if this process is killed. */
import { type OrphanGuard, startOrphanGuard } from '../../cluster/guard.js';
import { runtimeFolderPath } from '../../cluster/run-folder.js';
import type { Installation } from '../basics/installation.js';

/** Starts the guard. Call it before the terminal is changed. */
export function guardTerminal({ guardPath }: Installation): OrphanGuard {
  // We do not warn if the guard process exits early, since its only job is to restore the terminal.
  const onUnexpectedExit = () => undefined;
  return startOrphanGuard({
    guardPath,
    runtimeFolder: runtimeFolderPath(),
    runFolder: null,
    attachTerminal: true,
    onUnexpectedExit,
  });
}
