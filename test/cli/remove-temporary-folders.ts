/** Removes the programs' temporary folders after each process test file. These files share their loaded modules. */
import { afterAll } from 'vitest';
import { removeTemporaryFolders } from './program.js';

afterAll(removeTemporaryFolders);
