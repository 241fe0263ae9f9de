/**
 * Lets the tests import Ink with 256 descriptors. Node.js opens all files of a module graph at once, and Ink's has more
 * than that. The built program is a bundle, and has no such problem.
 */
import { promises, readFileSync } from 'node:fs';

const { readFile } = promises;
const isModule = (path: unknown): path is URL => path instanceof URL && path.pathname.includes('/node_modules/');

Object.assign(promises, {
  readFile: async (...[path, options]: Parameters<typeof readFile>) =>
    isModule(path) && options === undefined ? readFileSync(path) : readFile(path, options),
});
