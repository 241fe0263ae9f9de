/** Starts a small process that restores the terminal if this process is killed. */
import { type OrphanGuard, startOrphanGuard } from '../../cluster/guard.js';
import { runtimeFolderPath } from '../../cluster/run-folder.js';
import type { Installation } from '../installation.js';

/** Starts the guard. Call it before the terminal is changed. */
export function guardTerminal({ guardPath }: Installation): OrphanGuard {
  // This clean-up process (guard) only restores the terminal, so its early exit needs no warning; each run has a
  // separate guard that ends the run's processes.
  const onUnexpectedExit = () => undefined;
  return startOrphanGuard({
    guardPath,
    runtimeFolder: runtimeFolderPath(),
    runFolder: null,
    attachTerminal: true,
    onUnexpectedExit,
  });
}
