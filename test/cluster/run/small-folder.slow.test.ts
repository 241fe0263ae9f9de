/** Runs whose temporary folder is a small file system of its own. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, onTestFinished, test } from 'vitest';
import { mainPath } from '../../cli/program.js';

const canMount = spawnSync('unshare', ['-Urm', 'mount', '-t', 'tmpfs', 'none', tmpdir()]).status === 0;

test.skipIf(!canMount).each([
  ['memory', 0],
  ['disk', 2],
])('with storage=%s, a run whose recording takes much of the folder exits with %i', async (storage, exitCode) => {
  const folder = mkdtempSync(join(tmpdir(), 'paxos-tui-test-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const env = { TMPDIR: join(folder, 't') };
  mkdirSync(env.TMPDIR);
  const script = 'mount -t tmpfs -o size=64m none "$TMPDIR" && exec "$@"';
  const load = 'clients=[{load: {operations: 800, outstanding: 16, bytes: 1000}}]';
  const words = [
    'replicas',
    '--headless',
    '--set',
    load,
    '--set',
    `storage=${storage}`,
    '--record',
    join(folder, 'run'),
  ];
  const command = ['-Urm', 'sh', '-c', script, 'sh', process.execPath, mainPath, ...words];
  const result = await execa('unshare', command, { env, reject: false, stdout: 'ignore' });
  expect(result.exitCode, result.stderr).toBe(exitCode);
  expect(result.stderr.includes('the nodes need the space')).toBe(storage === 'disk');
});
