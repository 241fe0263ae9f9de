/** A violation comes through the thread that confirms it whole, and a thread that cannot start holds nothing up. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { simulate } from '../../../src/library.js';
import { catchWarnings } from '../../caught-warnings.js';
import { createTemporaryFolder, mainPath, removeTemporaryFolders, start } from '../../cli/program.js';

const cwd = createTemporaryFolder();
afterAll(removeTemporaryFolders);

function saved(name: string, text: string): string {
  writeFileSync(join(cwd, name), text);
  return join(cwd, name);
}

test('explore confirms a violation that lies 1,600 steps deep', async () => {
  const file = saved(
    'deep.mjs',
    `export const nodes = 1;
    export const assumptions = { noLoss: true, noDuplicates: true, orderedLinks: true, nodesDownMax: 0 };
    const ping = [{ send: 'ping', to: 0 }];
    export const create = () => ({ count: 0, start: () => ping, message() { this.count++; return ping; } });
    export const invariants = { small: ([node]) => node.count < 1600 };`,
  );
  const program = start(['explore', file, '--timers', '0', '--crash', '0', '--time-limit', '300']);
  expect(await program.exit).toMatchObject({ code: 1 });
  expect(program.stdout()).toContain('VIOLATED invariants: small');
});

test('simulate gives the states, though the copy has counted otherwise', () => {
  catchWarnings();
  const protocol = saved(
    'counting.mjs',
    `let counter = 0;
    export const nodes = 2;
    export const create = (id) => ({
      got: 0,
      start: () => [{ send: counter++, to: 1 - id }],
      message() { this.got++; this.last = counter++; },
    });
    export const invariants = { once: (nodes) => nodes.every((node) => node.got < 2) };`,
  );
  const { verdict, states } = simulate({ protocol, seeds: '1..20' });
  expect(verdict.holds).toBe(false);
  expect(states).toContainEqual(expect.objectContaining({ got: 2 }));
});

test('explore ends with a sentence if a preloaded file throws in a thread', async () => {
  saved('preload.cjs', 'process.chdir(__dirname);');
  saved('rivals.mjs', 'export const nodes = 2; export const create = (id) => ({ start: () => [{ decide: id }] });');
  const shell = `"${process.execPath}" --require ./preload.cjs "${mainPath}" explore rivals.mjs --timers 0 --crash 0`;
  const program = start([], { shell, cwd });
  expect(await program.exit).toMatchObject({ code: 4 });
  expect(program.stdout()).toContain('process.chdir() is not supported');
});
