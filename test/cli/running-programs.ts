/**
 * The programs that tests have started, and that have not exited. A setup file reads this list, so this file must
 * import nothing from `src`: no test can mock what a setup file has loaded.
 */
import type { ChildProcess } from 'node:child_process';
import { endOf } from '../waiting.js';

/** Each program has a function that returns its output so far. */
export const running = new Map<ChildProcess, () => string>();

/** Returns the command line and the latest output of each program that has not exited. */
export const runningPrograms = (): string[] =>
  [...running].map(([child, output]) => `still running: ${child.spawnargs.join(' ')}\n${endOf(output())}`);
