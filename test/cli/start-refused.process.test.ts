/** A process that the system does not start is reported with the system's reason, and is no verdict on a program. */
import { chmodSync, cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { execa } from 'execa';
import { afterAll, expect, test } from 'vitest';
import { shellQuoted } from '../../src/views/words/words.js';
import { mainPath, run, start } from './program.js';

const folder = mkdtempSync(path.join(tmpdir(), 'paxos-tui-test-'));
afterAll(() => rmSync(folder, { recursive: true }));

const echo = 'test/guests/fixtures/echo.sh';
const schedule = path.join(folder, 'schedule.txt');
writeFileSync(schedule, 'cluster nodes=30 workload=echo\n');

test.each([
  ['run2', ['--headless']],
  ['host', ['--bin', echo, '-w', 'echo', '--node-count', '30', '--headless']],
  ['hunt', ['--bin', echo, '--replay', schedule]],
])('%s without enough file descriptors says so', async (command, words) => {
  const shell = `ulimit -n 45; exec ${shellQuoted([process.execPath, mainPath, command, ...words])}`;
  const program = start([], { shell });
  const { code } = await program.exit;
  expect(program.stderr()).toContain(': too many open files; raise the limit that "ulimit -n" shows');
  expect(code).toBe(2);
  await program.nothingLeft();
});

test('a search without enough file descriptors says so', async () => {
  const words = [process.execPath, mainPath, 'hunt', '--bin', echo, '-w', 'echo', '--node-count', '3'];
  const program = start([], { shell: `ulimit -n 45; exec ${shellQuoted(words)}` });
  expect((await program.exit).code).toBe(2);
  expect(program.stderr()).toContain('too many open files; raise the limit that "ulimit -n" shows');
  await program.nothingLeft();
});

test('a replay with a program that does not exist violates nothing', async () => {
  const { code, stderr } = await run('hunt', '--bin', 'no-such-program', '--replay', schedule);
  expect(stderr).toBe('paxos-tui: no-such-program cannot be started: there is no such program\n');
  expect(code).toBe(2);
});

/** Runs a shell script in which "$@" is the program. Root may enter any folder, so another user runs a copy of it. */
function runAsUser(script: string, ...programWords: readonly string[]) {
  const user = process.getuid?.() === 0 ? { uid: 65_534, gid: 65_534 } : {};
  const [copy, open] = [path.join(folder, 'copy'), path.join(folder, 'open')];
  for (const name of ['dist', 'presets', 'package.json']) cpSync(name, path.join(copy, name), { recursive: true });
  mkdirSync(open, { recursive: true });
  for (const each of [folder, open]) chmodSync(each, 0o777);
  const words = ['-c', script, 'sh', process.execPath, path.join(copy, 'dist/main.js'), ...programWords];
  const options = { ...user, cwd: open, env: { TMPDIR: open, HOME: open }, all: true, reject: false } as const;
  return execa('sh', words, options);
}

test('nodes start although the working folder cannot be entered', async () => {
  const script = 'mkdir -p trash/lab; cd trash/lab; chmod 0 ..; "$@"; code=$?; chmod 700 "$TMPDIR/trash"; exit $code';
  const { exitCode, all } = await runAsUser(script, 'run', '--headless');
  expect(exitCode, all).toBe(0);
});

test.each([
  ['--bin true --cwd shut', '--cwd shut'],
  ['--bin shut/node', '--bin shut/node'],
  ['--course shut', 'shut'],
])('host %s blames the folder that may not be entered', async (words, place) => {
  const script = 'mkdir -m 0 shut; "$@"; code=$?; rmdir shut; exit $code';
  const { exitCode, all } = await runAsUser(script, 'host', '--headless', ...words.split(' '));
  expect(all).toBe(`paxos-tui: ${place}: permission denied`);
  expect(exitCode).toBe(2);
});

test('grade refuses at its start a folder for recordings that cannot be written', async () => {
  const script = 'mkdir -m 555 kept; "$@"; code=$?; rmdir kept; exit $code';
  const { exitCode, all } = await runAsUser(script, 'grade', '-w', 'echo', 'none.sh', '--recordings', 'kept');
  expect(all).toBe('paxos-tui: --recordings kept: you have no write permission');
  expect(exitCode).toBe(2);
});

test('an argument that the system cannot look at reaches the program unchanged', async () => {
  const word = 'x'.repeat(300);
  const script = `test "$0 $1" = "${word} package.json/x" && exit 7`;
  const { stderr } = await run('host', '--headless', '--bin', 'sh', '--', '-c', script, word, 'package.json/x');
  expect(stderr).toContain('ended with code 7');
});
