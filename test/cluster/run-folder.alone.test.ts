/** Run folders: their permissions, their locks and control files, and the removal of stale ones. */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import {
  findControlFile,
  makeRunFolder,
  inTemporaryFolder,
  planRunFolder,
  type RunFolder,
  runtimeFolderPath,
  removeStaleRunFolders,
  writeControlFile,
} from '../../src/cluster/run/run-folder.js';
import { until } from '../waiting.js';
import { lacks } from '../needs.js';

/** Simulates a container whose user id has no user name. */
vi.mock('node:os', async (original) => ({
  ...(await original<typeof import('node:os')>()),
  userInfo: () => {
    throw new Error('uv_os_get_passwd returned ENOENT');
  },
}));

let temporary: string;

beforeEach(() => {
  temporary = mkdtempSync(join(tmpdir(), 'paxos-tui-test-'));
  vi.stubEnv('TMPDIR', temporary);
});

afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(temporary, { recursive: true, force: true });
});

const open: (() => Promise<void>)[] = [];
afterEach(async () => {
  for (const remove of open.splice(0)) await remove();
});

function createRunFolder(): RunFolder {
  const folder = planRunFolder();
  open.push(makeRunFolder(folder));
  return folder;
}

test('every run has a folder of its own, below one that only this user can enter', async () => {
  const [first, second] = [createRunFolder(), createRunFolder()];
  expect(first.path).not.toBe(second.path);
  expect(statSync(runtimeFolderPath()).mode & 0o777).toBe(0o700);
  await open.shift()?.();
  expect([existsSync(first.path), existsSync(second.path)]).toEqual([false, true]);
});

test('a runtime folder that others can access is restricted to this user', () => {
  mkdirSync(runtimeFolderPath(), { mode: 0o777 });
  planRunFolder();
  expect(statSync(runtimeFolderPath()).mode & 0o777).toBe(0o700);
});

test('a temporary folder that cannot be written is refused, with advice', () => {
  const file = join(temporary, 'file');
  writeFileSync(file, '');
  vi.stubEnv('TMPDIR', file);
  expect(planRunFolder).toThrow(
    `cannot write to the temporary folder ${file}. Set the environment variable TMPDIR to a writable folder`,
  );
});

test('a full temporary folder is named', () => {
  const write = (): never => {
    throw Object.assign(new Error('no space left on device'), { code: 'ENOSPC' });
  };
  expect(() => inTemporaryFolder(write)).toThrow(`the temporary folder ${temporary} is full. Free some space`);
});

test('a runtime folder that is a link is refused', () => {
  mkdirSync(join(temporary, 'elsewhere'));
  symlinkSync(join(temporary, 'elsewhere'), runtimeFolderPath());
  expect(() => planRunFolder()).toThrow(/is a link or a file, but paxos-tui needs a folder/);
});

/** Creates the folder of a run that was killed with no cleanup. Its lock file exists, but no process holds it. */
async function abandoned(): Promise<string> {
  const { path } = planRunFolder();
  mkdirSync(path);
  const lock = join(path, 'alive');
  const holder = spawn(process.execPath, ['-e', `require('net').createServer().listen(${JSON.stringify(lock)})`]);
  await until(() => existsSync(lock), { wanted: lock, seen: () => readdirSync(path) });
  holder.kill('SIGKILL');
  await once(holder, 'exit');
  return path;
}

test('removeStaleRunFolders() removes abandoned run folders and no others', async () => {
  const { path: own } = createRunFolder();
  const left = await abandoned();
  // Folders of runs in another pid namespace or under another kernel. Nothing shows that these runs have ended.
  const elsewhere = own.replace(`run-${process.pid}-`, `run-${spawnSync('true').pid}-`);
  renameSync(own, elsewhere);
  const foreign = join(runtimeFolderPath(), `run-${process.pid}-0badc0de-abcdef`);
  const forgotten = `${foreign.slice(0, -1)}0`;
  const kept = join(runtimeFolderPath(), 'trace-abcdef.ndjson');
  for (const path of [foreign, forgotten, kept]) mkdirSync(path);
  const longAgo = Date.now() / 1000 - 4 * 24 * 3600;
  utimesSync(forgotten, longAgo, longAgo);
  await removeStaleRunFolders();
  const isThere = [elsewhere, foreign, kept, left, forgotten].map((path) => existsSync(path));
  expect(isThere).toEqual([true, true, true, false, false]);
});

test('a run that ends while its folder is examined causes no error', async () => {
  const { path } = planRunFolder();
  mkdirSync(path);
  const removal = removeStaleRunFolders();
  rmSync(path, { recursive: true });
  await expect(removal).resolves.toBeUndefined();
});

test('the folder of a run that is just starting is never removed as stale', async () => {
  const { listen } = Server.prototype;
  const seen: (readonly string[])[] = [];
  // The lock is a socket. Its file exists before the socket listens, and in between the lock would look abandoned.
  vi.spyOn(Server.prototype, 'listen').mockImplementation(function (this: Server, ...words: unknown[]) {
    Reflect.apply(listen, this, words);
    seen.push(readdirSync(join(runtimeFolderPath(), readdirSync(runtimeFolderPath())[0] ?? '')));
    return this;
  });
  const { path } = createRunFolder();
  vi.restoreAllMocks();
  expect(seen).toEqual([['new']]);
  expect(readdirSync(path)).toEqual(['alive']);
  await removeStaleRunFolders();
  expect(existsSync(path)).toBe(true);
});

test.skipIf(lacks('Linux'))('a live run is also found in a folder with a very long path', async () => {
  vi.stubEnv('TMPDIR', join(temporary, 'long'.repeat(30)));
  const control = { url: 'ws://127.0.0.1:4711/?view=x', controlToken: 'secret', pid: process.pid, workingFolder: '/' };
  writeControlFile(createRunFolder(), control);
  expect(await findControlFile(4711)).toEqual(control);
});

test('a control file is found by the port of its run, but only while the run is alive', async () => {
  const control = { url: 'ws://127.0.0.1:4711/?view=x', controlToken: 'secret', pid: process.pid, workingFolder: '/' };
  writeControlFile(createRunFolder(), control);
  const left = { ...planRunFolder(), controlFilePath: join(await abandoned(), 'control.json') };
  writeControlFile(left, { ...control, url: 'ws://127.0.0.1:4712/?view=x' });
  expect(await findControlFile(4711)).toEqual(control);
  expect(await findControlFile(4712)).toBe(null);
  expect(await findControlFile(4713)).toBe(null);
});
