/** Starts a small process that restores the terminal if this process is killed. */
import { type OrphanGuard, startOrphanGuard } from '../../cluster/run/guard.js';
import { runtimeFolderPath } from '../../cluster/run/run-folder.js';
import type { Installation } from '../basics/installation.js';

/** Starts the guard. Call it before the terminal is changed. */
export function guardTerminal({ guardPath }: Installation): OrphanGuard {
  // If this guard exits early, the only risk is a terminal that is not restored. That is not worth a warning.
  const onUnexpectedExit = () => undefined;
  return startOrphanGuard({
    guardPath,
    runtimeFolder: runtimeFolderPath(),
    runFolder: null,
    attachTerminal: true,
    onUnexpectedExit,
  });
}
