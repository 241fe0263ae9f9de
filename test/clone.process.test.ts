/** The scripts that make a clone ready, around a small project with a stand-in for npm. The gate tries the real ones. */
import { cpSync, mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { execa } from 'execa';
import { afterEach, beforeEach, expect, test } from 'vitest';

const lock = (version: string): string =>
  JSON.stringify({ packages: { '': {}, 'node_modules/a': { version }, 'node_modules/b': { optional: true } } });
const npm = `#!/bin/sh
mkdir -p node_modules/a && echo {} >node_modules/a/package.json
test "$INTERRUPT" = install && kill -INT $$
sed 's/,"node_modules.b":{"optional":true}//' package-lock.json >node_modules/.package-lock.json
`;
const build = `import { mkdirSync, writeFileSync } from 'node:fs';
import { beginBuild } from './scripts/clone-state.mjs';
const markBuilt = beginBuild();
mkdirSync('dist', { recursive: true });
writeFileSync('dist/main.js', 'console.log(process.cwd(), ...process.argv.slice(2));');
if (process.env.INTERRUPT === 'build') process.kill(process.pid, 'SIGINT');
if (process.env.EDIT) writeFileSync('src/deep/a.ts', 'edited during the build');
markBuilt();
`;

let clone = '';
function write(name: string, text: string): void {
  mkdirSync(path.dirname(path.join(clone, name)), { recursive: true });
  writeFileSync(path.join(clone, name), text, { mode: 0o755 });
}
const remove = (name: string): void => rmSync(path.join(clone, name), { recursive: true });

async function run(file: string, env: Record<string, string> = {}) {
  const options = { cwd: clone, reject: false, env: { PATH: `${clone}/bin:${process.env.PATH}`, ...env } };
  const { exitCode, stdout, stderr } = await execa(process.execPath, [file, 'run3'], options);
  return { exitCode, stdout, steps: stderr.match(/installing|building/g) ?? [] };
}
const start = (env: Record<string, string> = {}) =>
  run('scripts/start.mjs', { npm_lifecycle_event: 'start', INIT_CWD: `${clone}/src`, ...env });

beforeEach(() => {
  clone = realpathSync(mkdtempSync(path.join(tmpdir(), 'paxos-tui-test-')));
  cpSync(path.join(import.meta.dirname, '../scripts'), path.join(clone, 'scripts'), { recursive: true });
  write('package.json', '{ "type": "module" }');
  write('package-lock.json', lock('1.0.0'));
  write('bin/npm', npm);
  write('build.mjs', build);
  write('src/deep/a.ts', '');
});
afterEach(() => remove('.'));

test("a fresh clone is installed and built, and the program gets the user's folder and words", async () => {
  expect(await start()).toEqual({ exitCode: 0, stdout: `${clone}/src run3`, steps: ['installing', 'building'] });
});

test.each([
  ['nothing', () => {}, []],
  ['an edited source', () => write('src/deep/a.ts', 'x'), ['building']],
  ['a deleted source', () => remove('src/deep/a.ts'), ['building']],
  ['a new preset', () => write('presets/a.yaml', ''), ['building']],
  ['a deleted program', () => remove('dist'), ['building']],
  ['a deleted package', () => remove('node_modules/a'), ['installing']],
  ['another version of a package', () => write('package-lock.json', lock('1.0.10')), ['installing', 'building']],
])('after %s, only what is outdated is done again', async (_, change, steps) => {
  await start();
  change();
  expect((await start()).steps).toEqual(steps);
});

test.each([
  ['install', ['installing', 'building']],
  ['build', ['building']],
])('an interrupted %s is taken again', async (step, steps) => {
  expect(await start({ INTERRUPT: step })).toMatchObject({ exitCode: 130, stdout: '' });
  expect(await start()).toMatchObject({ exitCode: 0, steps });
});

test('a source that is edited during the build is built again', async () => {
  await start({ EDIT: '1' });
  expect((await start()).steps).toEqual(['building']);
});

test('under npx, the work waits until npm has filled its cache, and is done once', async () => {
  const prepare = () => run('scripts/prepare.mjs', { npm_command: 'exec', npm_config_local_prefix: clone });
  expect((await prepare()).steps).toEqual([]);
  const first = await run('dist/main.js', { npm_lifecycle_event: 'npx' });
  expect(first).toEqual({ exitCode: 0, stdout: `${clone} run3`, steps: ['installing', 'building'] });
  await prepare();
  expect(readFileSync(path.join(clone, 'dist/main.js'), 'utf8')).not.toContain('start.mjs');
});
