/** The guard script, which cleans up workers, the run folder and the terminal if the main process is killed. */
import { spawn, type ChildProcess } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { type IPty, spawn as spawnTerminal } from '@lydell/node-pty';
import { afterEach, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { createBundler, guardPath } from './bundle.js';
import { presetOf } from './preset-of.js';
import { isGone, untilGone } from './processes.js';
import { until } from '../waiting.js';

/** The JSON line that fixtures/owner.ts prints. */
type Owned = { readonly pids: readonly number[]; readonly runFolder: string };

const bundle = createBundler();
let owner: string;
let worker: string;
let folder: string;
const children: ChildProcess[] = [];
const terminals: IPty[] = [];

beforeAll(async () => {
  owner = await bundle('./fixtures/owner.js');
  worker = await bundle('./fixtures/ignores-sigterm.js');
});

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'paxos-tui-test-'));
});

afterEach(() => {
  for (const child of children.splice(0)) child.kill('SIGKILL');
  for (const terminal of terminals.splice(0)) terminal.kill('SIGKILL');
  rmSync(folder, { recursive: true, force: true });
});

describe('when the main process is killed', () => {
  test('no worker and no folder are left, though one worker is paused', async () => {
    const main = startOwner();
    const { pids, runFolder } = await firstLine(main);
    expect(pids).toHaveLength(6);
    expect(existsSync(runFolder)).toBe(true);
    main.kill('SIGKILL');
    await untilGone(pids, runFolder);
  });

  test.each([
    ['a normal terminal', 'terminal'],
    ['a terminal that was already raw when the guard started', 'raw-terminal'],
  ])('the guard restores the modes of %s', async (_name, mode) => {
    const terminal = await startInTerminal(mode);
    process.kill(terminal.pid, 'SIGKILL');
    await until(() => terminal.screen().includes('COOKED'), { wanted: 'COOKED', seen: terminal.screen });
    await untilGone([], terminal.runFolder);
    for (const sequence of ['\x1b[?2026l', '\x1b[?1000l', '\x1b[?2004l', '\x1b[0m', '\x1b[?25h', '\x1b[?1049l']) {
      expect(terminal.screen()).toContain(sequence);
    }
    await untilGone(terminal.pids);
  });

  test('the guard leaves the terminal alone if exit handlers have already restored it', async () => {
    const terminal = await startInTerminal('terminal');
    process.kill(terminal.pid, 'SIGTERM');
    await untilGone(terminal.pids, terminal.runFolder);
    expect(terminal.screen()).not.toContain('\x1b');
  });
});

describe('the guard alone', () => {
  test('kills the pids that were added, except those that were removed again', async () => {
    const [first, second, third] = [sleeper(), sleeper(), sleeper()];
    const guard = startGuard();
    guard.stdin?.end(`add ${first.pid}\nadd ${second.pid}\nadd ${third.pid}\nremove ${second.pid}\nadd nonsense\n`);
    await exitOf(guard);
    await untilGone([first.pid ?? 0, third.pid ?? 0]);
    expect(isGone(second.pid ?? 0)).toBe(false);
  });

  test('removes the folder of a run and nothing else', async () => {
    const spaced = join(folder, 'run time');
    const run = join(spaced, 'run-1-abcdef');
    const keep = [
      join(spaced, 'trace-abcdef.ndjson'),
      join(spaced, 'other'),
      join(folder, 'run-2-abcdef'),
      join(run, 'run-3'),
    ];
    for (const path of keep) mkdirSync(path, { recursive: true });
    for (const path of [...keep.slice(0, 3), spaced, join(run, 'run-3'), `${run}/../../run-2-abcdef`, '/', '']) {
      const guard = startGuard(spaced);
      guard.stdin?.end(`folder ${path}\n`);
      await exitOf(guard);
      expect(keep.every(existsSync)).toBe(true);
    }
    const guard = startGuard(spaced);
    guard.stdin?.end(`folder ${run}\n`);
    await exitOf(guard);
    expect(existsSync(run)).toBe(false);
    expect(keep.slice(0, 3).every(existsSync)).toBe(true);
  });

  test('kills and removes nothing after it has received "done"', async () => {
    const run = join(folder, 'run-1-abcdef');
    mkdirSync(run);
    const worker = sleeper();
    const guard = startGuard();
    guard.stdin?.end(`add ${worker.pid}\nfolder ${run}\ndone\n`);
    await exitOf(guard);
    expect(existsSync(run)).toBe(true);
    expect(isGone(worker.pid ?? 0)).toBe(false);
  });

  test('survives the signals that a terminal sends to its whole process group', async () => {
    const run = join(folder, 'run-1-abcdef');
    mkdirSync(run);
    const guard = startGuard();
    // Writes more than the pipe can buffer. When the write completes, the guard's shell script is reading, so it has
    // set its signal traps.
    await new Promise((resolve) => guard.stdin?.write(`folder ${run}\n${'x\n'.repeat(150_000)}`, resolve));
    for (const signal of ['SIGINT', 'SIGHUP', 'SIGTERM', 'SIGQUIT'] as const) guard.kill(signal);
    guard.stdin?.end();
    expect(await exitOf(guard)).toBe(0);
    expect(existsSync(run)).toBe(false);
  });
});

/**
 * Starts the owner in its own terminal, in raw mode. After the owner exits, the shell prints COOKED as soon as echo and
 * canonical mode are on again.
 */
async function startInTerminal(mode: string): Promise<Owned & { readonly pid: number; screen(): string }> {
  const presetPath = join(folder, 'preset.json');
  writeFileSync(presetPath, JSON.stringify(presetOf({})));
  const main = `${process.execPath} ${owner} ${presetPath} ${worker} ${guardPath} ${mode}`;
  const untilCooked =
    'until stty -a | grep -q " icanon" && stty -a | grep -q " echo "; do sleep 0.05; done; echo COOKED';
  const terminal = spawnTerminal('/bin/sh', ['-c', `${main}; ${untilCooked}; sleep 60`], { cols: 500, rows: 24 });
  terminals.push(terminal);
  let screen = '';
  await new Promise<void>((resolve) => {
    terminal.onData((data) => {
      screen += data;
      if (screen.includes('}')) resolve();
    });
  });
  const owned = JSON.parse(screen);
  return { ...owned, screen: () => screen.replace(JSON.stringify(owned), '') };
}

function startGuard(runtimeFolder = folder): ChildProcess {
  const guard = spawn('/bin/sh', [guardPath, runtimeFolder], { stdio: ['pipe', 'ignore', 'inherit'] });
  children.push(guard);
  return guard;
}

function startOwner(): ChildProcess {
  const presetPath = join(folder, 'preset.json');
  writeFileSync(presetPath, JSON.stringify(presetOf({ storage: 'disk' })));
  const main = spawn(process.execPath, [owner, presetPath, worker, guardPath], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  children.push(main);
  return main;
}

async function firstLine(child: ChildProcess): Promise<Owned> {
  if (child.stdout === null) throw new Error('its output is not piped');
  for await (const line of createInterface(child.stdout)) return JSON.parse(line);
  throw new Error('it ended without a word');
}

function sleeper(): ChildProcess {
  const child = spawn('sleep', ['60'], { stdio: 'ignore' });
  children.push(child);
  return child;
}

function exitOf(child: ChildProcess): Promise<number | null> {
  if (child.exitCode !== null) return Promise.resolve(child.exitCode);
  return new Promise((resolve) => child.once('exit', resolve));
}
