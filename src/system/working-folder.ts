/** The working folder, which the user may rename, delete or lock while the program runs. */
import { existsSync, realpathSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { isInBrowser } from './platform.js';

/** What an error in finding or entering the working folder says about it. Null if it says nothing. */
export function folderErrorReason(error: unknown): string | null {
  const { code } = error as NodeJS.ErrnoException;
  if (code === 'ENOENT') return 'the working folder has been deleted';
  return code === 'EACCES' || code === 'EPERM' ? 'the working folder cannot be entered' : null;
}

/** Why the folder cannot be used, or null. After the call, `path.resolve` uses its present path. */
function workingFolderProblem(): string | null {
  try {
    // Node.js remembers the path until the next `chdir`.
    if (realpathSync.native('.') !== process.cwd()) process.chdir('.');
    // Finding "." in a folder takes the same rights as entering it by its path.
    if (!isInBrowser) statSync(`${process.cwd()}${path.sep}.`);
    return null;
  } catch (error) {
    return folderErrorReason(error);
  }
}

/** Its present path, or null if it has been deleted or cannot be entered. `path.resolve` then uses that path too. */
export const workingFolder = (): string | null => (workingFolderProblem() === null ? process.cwd() : null);

/** Where a child process starts. execa needs a folder that exists. */
export const childProcessFolder = (): string => workingFolder() ?? tmpdir();

/** Why a relative path leads nowhere. Null if it may lead to a file, or is a whole path. */
export const relativePathProblem = (file: string): string | null =>
  path.isAbsolute(file) ? null : workingFolderProblem();

export const isInFolder = (folder: string, inner: string): boolean =>
  path.join(inner, path.sep).startsWith(path.join(folder, path.sep));

/** Returns a function that tells where `file` is. If it lies in the working folder, it moves with that. */
export function followFile(file: string): () => string {
  const folder = workingFolder();
  if (folder === null || !isInFolder(folder, file)) return () => file;
  return () => (existsSync(file) ? file : path.join(workingFolder() ?? folder, path.relative(folder, file)));
}

/** Says which of the files that a run has loaded is no longer in its place. Returns null if all are. */
export function goneFileProblem(files: readonly string[]): string | null {
  const gone = files.find((file) => !existsSync(file));
  return gone === undefined ? null : `${gone} has been moved or deleted`;
}
