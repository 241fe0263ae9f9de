/** Loads a user's own module: a state machine or a protocol that is named on the command line. */
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { createRequire } from 'node:module';
import { readFileSync, statSync } from 'node:fs';
import { basename, resolve } from 'node:path';
import { registerCustomApp, stateMachineProblem, type UserStateMachine } from '../protocols/log/core/apps/custom.js';
import { errorMessageOf, placeOfError } from '../paxos/user-error.js';
import { fileBytesMax, tooLargeText } from './user-file.js';

/**
 * Returns the module's default export, or all exports if it has none. Throws an Error with a one-sentence message if
 * the module cannot be loaded.
 */
export function loadUserModule(file: string): unknown {
  const path = resolve(file);
  const stats = statSync(path, { throwIfNoEntry: false });
  if (stats === undefined) throw new Error('there is no such file');
  if (!stats.isFile() && !stats.isDirectory()) throw new Error('is not a file');
  if (stats.size > fileBytesMax.module) throw new Error(tooLargeText(stats.size, fileBytesMax.module));
  if (/\.[cm]?ts$/.test(path) && !('typescript' in process.features && process.features.typescript))
    throw new Error(
      `Node.js ${process.versions.node} cannot run TypeScript. Use Node.js 22.18 or later, or compile to JavaScript`,
    );
  try {
    const exported: unknown = createRequire(path)(path);
    return (exported as { readonly default?: unknown }).default ?? exported;
  } catch (error) {
    const [reason = ''] = errorMessageOf(error).split('\n');
    const thrownAt = placeOfError(error);
    const isInFile = thrownAt?.startsWith(`${basename(path)}:`) === true;
    const place = isInFile ? thrownAt : error instanceof SyntaxError ? placeOfSyntaxError(path) : null;
    throw new Error(place === null ? reason : `${reason} (at ${place})`, { cause: error });
  }
}

/** The error of a module that does not parse has no line. Node.js tells it only on standard error. */
function placeOfSyntaxError(path: string): string | null {
  const { stderr } = spawnSync(process.execPath, ['--check', path], { encoding: 'utf8', timeout: 10_000 });
  const [, file, line] = /([^/\\\n]+):(\d+)$/m.exec(stderr ?? '') ?? [];
  return file === basename(path) ? `${file}:${line}` : null;
}

/**
 * Loads a user's state machine from the file, and registers it under the app name `custom`. Throws an error with a
 * one-sentence message on failure.
 */
export function loadStateMachine(file: string): void {
  const stateMachine = loadUserModule(file);
  const problem = stateMachineProblem(stateMachine);
  if (problem !== null) throw new Error(problem);
  registerCustomApp({ stateMachine: stateMachine as UserStateMachine, file: resolve(file) });
}

export const userFileDigest = (file: string): string => createHash('sha256').update(readFileSync(file)).digest('hex');
