/** The scripts that make a clone ready, around a small project with a stand-in for npm. The gate tries the real ones. */
import {
  cpSync,
  existsSync,
  symlinkSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { execa } from 'execa';
import { afterEach, beforeEach, expect, onTestFinished, test } from 'vitest';
import { mainPath } from './cli/program.js';
import { until } from './waiting.js';

const lock = (version: string): string =>
  JSON.stringify({
    packages: {
      '': {},
      'node_modules/a': { version: '1.0.0' },
      'node_modules/needed-by-a': { version },
      'node_modules/for-another-system': { version: '1.0.0', optional: true },
      'node_modules/vitest': { version: '1.0.0' },
    },
  });
const manifest = (devDependencies: Record<string, string>): string =>
  JSON.stringify({ type: 'module', config: { programPackages: ['a'] }, devDependencies });
const npm = `#!/usr/bin/env node
const fs = process.getBuiltinModule('node:fs');
const read = (file) => JSON.parse(fs.readFileSync(file, 'utf8'));
const packages = {};
fs.rmSync('node_modules', { recursive: true, force: true });
for (const name of [...Object.keys(read('package.json').devDependencies), 'needed-by-a']) {
  const folder = 'node_modules/' + name;
  packages[folder] = read('package-lock.json').packages[folder];
  fs.mkdirSync(folder, { recursive: true });
  fs.writeFileSync(folder + '/package.json', JSON.stringify(packages[folder]));
}
if (process.env.npm_config_omit !== 'optional' || process.argv.includes('--include=optional'))
  fs.mkdirSync('node_modules/binary-of-a');
if (process.env.INTERRUPT === 'install') process.kill(process.pid, 'SIGINT');
fs.writeFileSync('node_modules/.package-lock.json', JSON.stringify({ packages }));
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
  for (const name of ['scripts', 'src/system/node-version.js'])
    cpSync(path.join(import.meta.dirname, '..', name), path.join(clone, name), { recursive: true });
  write('package.json', manifest({ a: '1.0.0', vitest: '1.0.0' }));
  write('.npmrc', '');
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
  ['a deleted package', () => remove('node_modules/a'), ['installing', 'building']],
  ['a deleted package of a package', () => remove('node_modules/needed-by-a'), ['installing', 'building']],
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

test('under npx, the work waits until npm has filled its cache, and needs no script of npm', async () => {
  expect((await run('scripts/prepare.mjs', { npm_command: 'exec', npm_config_local_prefix: clone })).steps).toEqual([]);
  expect(existsSync(path.join(clone, 'dist'))).toBe(false);
  const first = await run('scripts/bin.mjs', { npm_lifecycle_event: 'npx' });
  expect(first).toEqual({ exitCode: 0, stdout: `${clone} run3`, steps: ['installing', 'building'] });
});

test('a start leaves the tools out, a test adds them, and no later start removes them', async () => {
  const hasTool = (): boolean => existsSync(path.join(clone, 'node_modules/vitest'));
  await start();
  expect(hasTool()).toBe(false);
  await run('scripts/ready.mjs');
  expect(hasTool()).toBe(true);
  expect((await start()).steps).toEqual([]);
  write('package-lock.json', lock('1.0.10'));
  expect((await start()).steps).toContain('installing');
  expect(hasTool()).toBe(true);
});

test("a tool that the program's packages bring along does not make a later start install the others", async () => {
  write('package.json', manifest({ a: '1.0.0', 'needed-by-a': '1.0.0', vitest: '1.0.0' }));
  await start();
  write('package-lock.json', lock('1.0.10'));
  expect((await start()).steps).toContain('installing');
  expect(existsSync(path.join(clone, 'node_modules/vitest'))).toBe(false);
});

test("optional packages are installed even if npm's configuration omits them", async () => {
  await start({ npm_config_omit: 'optional' });
  expect(existsSync(path.join(clone, 'node_modules/binary-of-a'))).toBe(true);
});

test("pnpm's packages are kept, unless one has another version than package.json wants", async () => {
  write('node_modules/.modules.yaml', '');
  write('node_modules/a/package.json', '{ "version": "1.0.0" }');
  expect((await start()).steps).toEqual(['building']);
  write('node_modules/a/package.json', '{ "version": "0.9.0" }');
  expect((await start()).steps).toEqual(['installing', 'building']);
});

test('npx builds an edited clone, though it reuses its link and skips prepare', async () => {
  write('build.mjs', build.replace('dist/main.js', 'dist/program.js'));
  write('dist/main.js', readFileSync(mainPath, 'utf8'));
  symlinkSync('../scripts/bin.mjs', path.join(clone, 'bin/paxos-tui'));
  await start();
  const npx = () => run('bin/paxos-tui', { npm_command: 'exec' });
  expect((await npx()).steps).toEqual([]);
  write('src/deep/a.ts', 'x');
  expect(await npx()).toEqual({ exitCode: 0, stdout: `${clone} run3`, steps: ['building'] });
});

test('a package made by any npm command brings no other package along', () => {
  const { config, ...fields } = JSON.parse(readFileSync(path.join(import.meta.dirname, '../package.json'), 'utf8'));
  expect(Object.keys(fields).filter((field) => /dependencies$/i.test(field))).toEqual(['devDependencies']);
  expect(Object.keys(fields.devDependencies)).toEqual(expect.arrayContaining(config.programPackages));
});

test.each([
  ['18.20.4', 'scripts/start.mjs'],
  ['20.19.0', 'scripts/ready.mjs'],
  ['24.11.0', 'scripts/prepare.mjs'],
  ['25.9.0', mainPath],
  ['22.12.0', path.join(mainPath, '../../course/paxos.cjs')],
])('Node %s gets one sentence, before any work', async (version, file) => {
  write('old.cjs', `Object.defineProperty(process.versions, 'node', { value: '${version}' });`);
  const options = { cwd: clone, reject: false, lines: true, env: { npm_command: 'install' } } as const;
  const { exitCode, stderr } = await execa(process.execPath, ['--require', path.join(clone, 'old.cjs'), file], options);
  expect({ exitCode, stderr }).toEqual({ exitCode: 2, stderr: [expect.stringContaining(`found ${version};`)] });
});

test('an old Node cannot import the library, and is told why', async () => {
  const program = "Object.defineProperty(process.versions, 'node', { value: '24.11.0' }); require(process.argv[1]);";
  const library = path.join(mainPath, '../library.cjs');
  const { stderr } = await execa(process.execPath, ['-e', program, library], { reject: false });
  expect(stderr).toContain('Error: paxos-tui: expected Node.js 26 or newer, found 24.11.0;');
});

test('dev builds after each change, and outlives a build that fails', async () => {
  await start();
  symlinkSync(path.join(import.meta.dirname, '../node_modules/execa'), path.join(clone, 'node_modules/execa'));
  write('build.mjs', 'process.exit(1);');
  const dev = execa(process.execPath, ['scripts/dev.mjs'], { cwd: clone, reject: false });
  onTestFinished(() => void dev.kill());
  let said = '';
  dev.stderr.on('data', (text) => {
    said += text;
  });
  const says = (wanted: string) => until(() => said.includes(wanted), { wanted, seen: () => said });
  await says('the build failed');
  // An editor's save: the watcher must not find the file half written.
  write('next.mjs', build);
  renameSync(path.join(clone, 'next.mjs'), path.join(clone, 'build.mjs'));
  await says('built in');
  expect((await start()).steps).toEqual([]);
  dev.kill();
  await dev;
});
