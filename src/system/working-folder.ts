/** The working folder, which the user may rename or delete while the program runs. */
import { existsSync, realpathSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';

export const deletedFolderReason = 'the working folder has been deleted';

/** Its present path, or null if it has been deleted. After the call, `path.resolve` uses that path too. */
export function workingFolder(): string | null {
  try {
    // Node.js remembers the path until the next `chdir`.
    if (realpathSync.native('.') !== process.cwd()) process.chdir('.');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return null;
  }
  return process.cwd();
}

/** Where a child process starts. execa needs a folder that exists. */
export const childProcessFolder = (): string => workingFolder() ?? tmpdir();

export const isInDeletedFolder = (file: string): boolean => !path.isAbsolute(file) && workingFolder() === null;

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
