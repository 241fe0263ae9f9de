/** Describes errors of the operating system in words, such as "permission denied" for EACCES. */
import { getSystemErrorMap } from 'node:util';
import { deletedFolderReason } from './working-folder.js';

/**
 * Describes a system error, such as "permission denied", without naming the file or address. Use it if your own message
 * already names the file or address. For other errors, returns `error.message`.
 */
export function errorReason(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  const { code, errno } = error as NodeJS.ErrnoException;
  if (isWorkingFolderError(error)) return `${deletedFolderReason}; change to another one with cd`;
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

/** Whether Node.js was asked for the path of the working folder, which has been deleted. */
export function isWorkingFolderError(error: unknown): boolean {
  const { code, syscall } = Object(error) as NodeJS.ErrnoException;
  return code === 'ENOENT' && syscall === 'uv_cwd';
}
