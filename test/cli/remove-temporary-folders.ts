/**
 * Removes the programs' temporary folders after each process test file. The hook is in a setup file because test files
 * share loaded modules, so a hook in program.ts would be registered only once.
 */
import { afterAll } from 'vitest';
import { removeTemporaryFolders } from './program.js';

afterAll(removeTemporaryFolders);
