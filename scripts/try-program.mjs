/**
 * Tries an installed program on real processes: `node scripts/try-program.mjs FOLDER`, where FOLDER holds its
 * package.json. It needs only Node.js, so it also runs where the test suite cannot: on Windows, and under wine.
 */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as delay } from 'node:timers/promises';

const installed = path.resolve(process.argv[2] ?? '');
const main = path.join(installed, 'dist', 'main.js');
if (!existsSync(main)) {
  process.stderr.write(`try-program: expected the folder of an installed paxos-tui, but there is no ${main}\n`);
  process.exit(2);
}
// The name has what a user's name may have: a space, an ampersand and a letter outside ASCII.
const folder = mkdtempSync(path.join(tmpdir(), 'paxos & Zoë-'));
const limitMs = 180_000;

/**
 * All messages are lost until the faults are over, so no run can reach its goal before them. The node that restarts is
 * needed for a quorum; where it would not be, another one stays down.
 */
const presets = [
  { name: 'run', restarted: 'a1', paused: 'p0' },
  { name: 'run2', restarted: 'a3', paused: 'p0', down: 'a4' },
  { name: 'run3', restarted: 'a1', paused: 'p0', down: 'a2' },
  { name: 'multicast', restarted: 'a1', paused: 'a3', down: 'a2' },
  // A snapshot replaces the file of a disk.
  { name: 'replicas', restarted: 'r0', paused: 'r1', settings: ['log.snapshot-every=2'] },
];

const checks = [
  ...presets.map((preset) => [`${preset.name} survives a kill, a restart, a pause and loss`, () => survives(preset)]),
  ['a killed program leaves no worker and no folder', leavesNothing],
  [
    'a protocol file runs',
    () => prints(0, /^safety holds/m, path.join(installed, 'examples', 'raft.mjs'), '--headless'),
  ],
  ['a simulation runs', () => prints(0, /^safety holds/m, 'sim', 'run3', '--seed', '1')],
  ['a lesson runs', () => prints(0, /^Safety holds/m, 'play', 'case-1', '--print')],
];
if (process.platform === 'win32') {
  for (const words of [['host'], ['hunt'], ['grade'], ['course'], ['multicast', '--headless', '--netem', 'kernel']])
    checks.push([`${words.join(' ')} names WSL`, () => prints(2, /^paxos-tui: .*WSL.*\n$/, ...words)]);
}

for (const [name, check] of checks) {
  try {
    await check();
    process.stdout.write(`ok: ${name}\n`);
  } catch (error) {
    process.stdout.write(`FAILED: ${name}\n${error.message}\n`);
    process.exitCode = 1;
  }
}
rmSync(folder, { recursive: true, force: true, maxRetries: 5 });

function start(...words) {
  const env = { ...process.env, TMPDIR: folder, TEMP: folder, NO_COLOR: '1', FORCE_COLOR: undefined };
  return spawn(process.execPath, [main, ...words], { env, stdio: ['ignore', 'pipe', 'pipe'], timeout: limitMs });
}

async function run(...words) {
  const program = start(...words);
  const output = { stdout: '', stderr: '' };
  for (const name of ['stdout', 'stderr']) {
    program[name].setEncoding('utf8').on('data', (text) => {
      output[name] += text;
    });
  }
  const [code] = await once(program, 'close');
  return { code, ...output };
}

async function prints(wantedCode, pattern, ...words) {
  const { code, stdout, stderr } = await run(...words);
  const text = stdout + stderr;
  assert(code === wantedCode && pattern.test(text), `exit code ${code} after: ${text.slice(-2_000)}`);
}

function settingWords(faults, settings = []) {
  const all = ['loss=100%', 'expect.within=2m', `faults=${JSON.stringify(faults)}`, ...settings];
  return all.flatMap((setting) => ['--set', setting]);
}

async function survives({ name, restarted, paused, down, settings }) {
  const faults = [
    ...(down === undefined ? [] : [{ at: '50ms', kill: down }]),
    { at: '100ms', kill: restarted },
    { at: '200ms', pause: paused },
    { at: '300ms', restart: restarted },
    { at: '800ms', resume: paused },
    { at: '900ms', loss: '5%' },
  ];
  const { code, stdout, stderr } = await run(name, '--json', ...settingWords(faults, settings));
  assert(code === 0, `exit code ${code} after: ${stderr}`);
  const records = stdout.trim().split('\n').map(JSON.parse);
  const hasWorkedAgain = records.some(({ kind, incarnation }) => kind === 'step' && incarnation === 2);
  assert(hasWorkedAgain, `${restarted} took no step after its restart`);
  const crash = records.find(({ event }) => event?.type === 'exited' && !event.expected);
  assert(crash === undefined, `a node crashed: ${JSON.stringify(crash)}`);
  assert.deepEqual(leftovers(records), []);
}

async function leavesNothing() {
  const program = start('run3', '--json', ...settingWords([{ at: '100ms', pause: 'a1' }]));
  const records = [];
  for await (const line of createInterface({ input: program.stdout })) {
    records.push(JSON.parse(line));
    if (records.at(-1).event?.type === 'paused') break;
  }
  const before = leftovers(records);
  program.kill('SIGKILL');
  program.stdout.resume();
  assert(before.length === 10, `expected nine workers and a folder before the kill, found: ${before.join(', ')}`);
  for (const since = Date.now(); leftovers(records).length > 0 && Date.now() - since < limitMs;) await delay(100);
  assert.deepEqual(leftovers(records), []);
}

/** Returns the run folders that exist, and the workers that are alive although no exit is recorded. */
function leftovers(records) {
  const pids = new Map();
  for (const { subject, event } of records) {
    if (event?.type === 'spawned') pids.set(subject, event.pid);
    if (event?.type === 'exited') pids.delete(subject);
  }
  const runtime = path.join(folder, `paxos-tui-${process.geteuid?.() ?? 0}`);
  return [...readdirSync(runtime).filter((name) => name.startsWith('run-')), ...[...pids.values()].filter(isAlive)];
}

function isAlive(pid) {
  try {
    return process.kill(pid, 0);
  } catch {
    return false; // There is no such process, or its id belongs to another user by now.
  }
}
