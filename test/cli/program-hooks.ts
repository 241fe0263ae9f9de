/**
 * Hooks around the programs that process tests start. They are in a setup file because test files share loaded modules,
 * so a hook in program.ts would be registered only once.
 */
import { afterAll, afterEach, inject } from 'vitest';
import { removeTemporaryFolders } from './program.js';
import { runningPrograms } from './running-programs.js';

const buildFailure = inject('buildFailure');
if (buildFailure !== null) throw new Error(`these tests run the built program, but its build failed:\n${buildFailure}`);

// A test that times out while it waits for a program's exit shows what that program has printed.
afterEach(({ task }) => {
  const [error] = task.result?.errors ?? [];
  if (error?.message.includes('timed out')) error.message = [error.message, ...runningPrograms()].join('\n');
});
afterAll(removeTemporaryFolders);
