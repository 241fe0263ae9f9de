/** Finds the words with which the user's shell runs this copy of the program from the working folder. */
import { existsSync, realpathSync } from 'node:fs';
import path from 'node:path';
import { shellQuoted } from '../../views/words/words.js';
import { isInFolder, workingFolder } from '../../system/working-folder.js';

type Launch = {
  /** The real path of dist/main.js. */
  readonly mainPath: string;
  readonly isClone: boolean;
  readonly env: NodeJS.ProcessEnv;
};

/** No absolute path begins with a dot, so in a deleted folder the command gets the whole path. */
export function findOwnCommand({ mainPath, isClone, env }: Launch, folder: string = workingFolder() ?? '.'): string {
  const root = path.join(mainPath, '../..');
  const onPath = (env.PATH ?? '')
    .split(path.delimiter)
    .map((folder) => path.join(folder, 'paxos-tui'))
    .find((file) => existsSync(file));
  // Some package managers install a wrapper script, which cannot be traced to its package.
  if (onPath !== undefined && (!isClone || isInFolder(root, realpathSync(onPath)))) {
    // npm puts node_modules/.bin on our PATH, but the user's shell does not have it.
    return path.basename(path.dirname(onPath)) === '.bin' ? 'npx paxos-tui' : 'paxos-tui';
  }
  // Unlike `npm start`, npx needs no `--`, and prints nothing of its own into a pipe.
  if (isClone && env.npm_command !== undefined && isInFolder(root, folder)) return 'npx paxos-tui';
  const file = isInFolder(folder, mainPath) ? path.relative(folder, mainPath) : mainPath;
  return shellQuoted(['node', file.replaceAll(path.sep, '/')]);
}
