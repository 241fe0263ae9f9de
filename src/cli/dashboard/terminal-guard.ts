/** Starts a small process that restores the terminal if this process is killed. */
import { type OrphanGuard, startOrphanGuard } from '../../cluster/guard.js';
import { runtimeFolderPath } from '../../cluster/run-folder.js';
import type { Installation } from '../basics/installation.js';

/** Starts the guard. Call it before the terminal is changed. */
export function guardTerminal({ guardPath }: Installation): OrphanGuard {
  // No warning is needed if this clean-up process exits early, since it only restores the terminal. The nodes of a run
  // have their own clean-up process.
  const onUnexpectedExit = () => undefined;
  return startOrphanGuard({
    guardPath,
    runtimeFolder: runtimeFolderPath(),
    runFolder: null,
    attachTerminal: true,
    onUnexpectedExit,
  });
}
