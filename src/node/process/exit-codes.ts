/** Exit codes of a worker process. The exit codes of planned crashes are in src/schema/control.ts. */

export const workerExitCodes = {
  /** The supervisor has asked the process to stop. After a SIGTERM from outside, it dies of that signal instead. */
  stopped: 0,
  /** The options are missing or invalid. */
  badOptions: 2,
  /** The port is taken, or no port is available. */
  noPort: 3,
  /** The disk is damaged, belongs to another node, or cannot be written. */
  badDisk: 4,
  /** The control link was lost and could not be restored. */
  linkLost: 5,
  /** An invariant is broken: a bug in this program. */
  brokenInvariant: 70,
} as const;

export type DiskRefusal = 'damaged' | 'other version' | 'no disk' | 'other cluster' | 'other node';

export type ExitCode = (typeof workerExitCodes)[keyof typeof workerExitCodes];

/** An expected failure. The command that catches this error prints its message and exits with `code`. */
export class WorkerFailure extends Error {
  /**
   * The reason why a disk could not be opened; null for any other failure. The caller adds advice for the user, which
   * depends on how the node was started.
   */
  readonly diskRefusal: DiskRefusal | null;

  constructor(
    readonly code: ExitCode,
    sentence: string,
    options?: ErrorOptions & { readonly diskRefusal?: DiskRefusal },
  ) {
    super(sentence, options);
    this.diskRefusal = options?.diskRefusal ?? null;
  }
}
