/** Describes errors of the operating system in words, such as "permission denied" for EACCES. */
import { getSystemErrorMap } from 'node:util';
import { folderErrorReason } from './working-folder.js';

/**
 * Describes a system error, such as "permission denied", without naming the file or address. Use it if your own message
 * already names the file or address. For other errors, returns `error.message`.
 */
export function errorReason(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  const { code, errno } = error as NodeJS.ErrnoException;
  if (isWorkingFolderError(error)) return `${folderErrorReason(error)}; change to another one with cd`;
  if (code === 'EISDIR') return 'it is a folder'; // Clearer than "illegal operation on a directory".
  const words = errno === undefined ? undefined : getSystemErrorMap().get(errno)?.[1];
  return words ?? error.message;
}

/** Like `errorReason`, but appends the file or address in parentheses. */
export function errorReasonWithPath(error: unknown): string {
  const { errno, path, address, port } = error as NodeJS.ErrnoException & { address?: string; port?: number };
  const place = path ?? (port === undefined ? address : `${address}:${port}`);
  return errno === undefined || place === undefined ? errorReason(error) : `${errorReason(error)} (${place})`;
}

/** Whether Node.js was asked for the path of the working folder, which has been deleted or cannot be entered. */
export const isWorkingFolderError = (error: unknown): boolean =>
  (Object(error) as NodeJS.ErrnoException).syscall === 'uv_cwd' && folderErrorReason(error) !== null;

/** Describes why the system started no process, and what to do if one of its limits is the cause. */
export function startFailureReason(error: unknown): string {
  const { code } = Object(error) as NodeJS.ErrnoException;
  if (code === 'EMFILE') return `${errorReason(error)}; raise the limit that "ulimit -n" shows`;
  if (code === 'EAGAIN') return `${errorReason(error)}; end other programs, or raise the limit that "ulimit -u" shows`;
  return errorReason(error);
}

/** The system started no process. `failure` is its error or its reason, which comes later (see start-process.ts). */
export class StartError extends Error {
  constructor(
    message: string,
    readonly failure: Promise<unknown>,
  ) {
    super(message);
  }
}

/** Like `errorReasonWithPath`, but waits for the system's reason if the error is a `StartError`. */
export const awaitErrorReason = async (error: unknown): Promise<string> =>
  error instanceof StartError
    ? `${error.message}: ${startFailureReason(await error.failure)}`
    : errorReasonWithPath(error);
