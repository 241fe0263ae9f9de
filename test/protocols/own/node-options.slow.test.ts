/** The threads of a search and the fresh copies work in whatever way the user has started Node.js. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, expect, test } from 'vitest';
import { createTemporaryFolder, mainPath, removeTemporaryFolders, start } from '../../cli/program.js';
import { sharing } from './module-variables.js';

const cwd = createTemporaryFolder();
afterAll(removeTemporaryFolders);

const save = (name: string, text: string): void => writeFileSync(join(cwd, name), text);
const startNode = (words: string) => start([], { shell: `exec "${process.execPath}" ${words}`, cwd });

async function outputOf(words: string): Promise<string> {
  const program = startNode(words);
  await program.exit;
  return program.stdout() + program.stderr();
}

const importing = `import { simulate } from '${new URL('library.cjs', pathToFileURL(mainPath))}';`;
const printing = (path: string): string => `console.log(simulate({ protocol: ${path}, seeds: 1 }).verdict.text);`;
const deciding = (value: string): string =>
  `export const nodes = 2; export const create = (id) => ({ start: () => [{ decide: ${value} }] });`;

save('one.mjs', `${importing} ${printing('process.argv[2]')}`);
save('good.mjs', deciding('1'));
save('first-wins.mjs', sharing['first-wins']);

test('a violation that no copy can confirm comes with the cause', async () => {
  save('moves.cjs', 'process.chdir(__dirname);');
  save('rivals.mjs', deciding('id'));
  const output = await outputOf('--require ./moves.cjs one.mjs ./rivals.mjs');
  expect(output).toContain('agreement: ');
  expect(output).toMatch(/process\.chdir\(\) is not supported.*no violation is confirmed/);
});

test.each(['one.mjs', `"${mainPath}" sim`])(
  'a file that changes the folder is not called missing (%#)',
  async (words) => {
    save('leaves.mjs', `process.chdir('..');\n${deciding('1')}`);
    expect(await outputOf(`${words} ./leaves.mjs`)).toContain('process.chdir() is not supported');
  },
);

test('a copy gets the options that a thread can have', async () => {
  save('defines.cjs', 'globalThis.defined = 1;');
  save('needs.mjs', `defined;\n${sharing['first-wins']}`);
  const options = '--max-old-space-size=900 --require ./defines.cjs';
  expect(await outputOf(`${options} one.mjs ./needs.mjs`)).toContain('reacts in two ways');
});

test("a loader's reading of the clock is not the protocol's", async () => {
  save(
    'loader.cjs',
    "require('node:module').registerHooks({ load: (url, context, next) => (Date.now(), next(url, context)) });",
  );
  expect(await outputOf('--require ./loader.cjs one.mjs ./first-wins.mjs')).toContain('reacts in two ways');
});

test('a protocol that reads the clock while it loads keeps its pass', async () => {
  save('dated.mjs', `Date.now();\n${sharing['first-wins']}`);
  expect(await outputOf('one.mjs ./dated.mjs')).toBe('no property was violated\n');
});

test('a copy gets an environment that the caller has replaced', async () => {
  save('switched.mjs', deciding('process.env.BUG ? id : 1'));
  save('replaces.mjs', `${importing} process.env = { ...process.env, BUG: '1' }; ${printing("'./switched.mjs'")}`);
  expect(await outputOf('replaces.mjs')).toContain('agreement: ');
});

test('the copy of a file with its own test starts no further copy', async () => {
  save(
    'single.mjs',
    `${importing} import { appendFileSync } from 'node:fs'; import { test } from 'node:test';
    ${deciding('id')}
    const depth = Number(process.env.DEPTH ?? 0);
    process.env.DEPTH = depth + 1;
    appendFileSync('depths.txt', String(depth));
    if (depth < 2) test('agrees', () => { ${printing('import.meta.filename')} });`,
  );
  expect((await outputOf('single.mjs')).match(/agreement: /g)).toHaveLength(1);
  expect(readFileSync(join(cwd, 'depths.txt'), 'utf8')).toMatch(/^01+$/);
});

test('a file that simulates itself while it loads is told what to do', async () => {
  save('self.mjs', `${importing} ${deciding('1')} ${printing('import.meta.filename')}`);
  expect(await outputOf('self.mjs')).toContain('move the protocol into a file of its own');
});

test('explore reads a module with a variable that is not initialised yet', async () => {
  save(
    'early.mjs',
    `function make() { return () => late; const late = 1; }
    const read = make();
    export const nodes = 1;
    export const create = () => ({ read, own: make(), start: () => [{ decide: 1 }] });`,
  );
  expect(await outputOf(`"${mainPath}" explore early.mjs --timers 0 --crash 0`)).toContain('search complete');
});

test('a search works under node --watch', async () => {
  const program = startNode(`--watch "${mainPath}" sim good.mjs --seeds 1..2`);
  await program.waitFor(/Waiting for file changes/);
  program.kill('SIGTERM');
  await program.exit;
  expect(program.stdout()).toContain('no property was violated');
});
