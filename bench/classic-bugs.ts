/**
 * Counts the seeds with which `hunt` finds each planted bug of Paxos within its default minute:
 * `npm run bench -- classic-bugs [SEEDS] [FILTER]`. FILTER selects the rows that contain it, also among the rare bugs,
 * which are otherwise left out: a miss takes the whole minute. The shrinking is left out too; hunt.ts measures that.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { classicBugs } from '../test/guests/hunt/fixtures/classic-bugs.js';
import { median, print } from './figures.js';

const [, , root = '', seedCount = '5', filter = ''] = process.argv;
if (!/^[1-9]\d*$/.test(seedCount)) {
  process.stderr.write(`bench: expected a number of seeds, as in "classic-bugs 5", found "${seedCount}"\n`);
  process.exit(2);
}

/** `bug` has the program's arguments, separated by spaces. */
type Row = { readonly nodeCount: number; readonly program: string; readonly bug: string };
type Result = { readonly isFound: boolean; readonly seconds: number };

const synodRow = (bug: string): Row => ({ nodeCount: 3, program: 'synod.py', bug });
const usualRows = [
  ...[3, 5].flatMap((nodeCount) =>
    ['student.py', 'student.mjs'].flatMap((program) => classicBugs.map((bug) => ({ nodeCount, program, bug }))),
  ),
  ...['late-promise', 'round-in-memory'].map(synodRow),
];
const rareRows = [
  'one-ballot-field',
  'learn-own-vote',
  'stale-accepted',
  'resend count-twice',
  'learners tally-by-value',
].map(synodRow);

// The command python3 may be a slow wrapper, and starting the processes is most of a schedule's cost.
const python = execFileSync('python3', ['-c', 'import sys; print(sys.executable)'], { encoding: 'utf8' }).trim();

/** Interrupts `hunt` when its progress line first names the violated property, which is when the shrinking begins. */
const interrupter = `process.stderr.isTTY = true;
  let isSent = false;
  process.stderr.write = (text) =>
    (isSent ||= text.includes('agreement') && process.kill(process.pid, 'SIGINT'), true);`;

const folder = mkdtempSync(join(tmpdir(), 'paxos-tui-bench-'));

function hunt({ nodeCount, program, bug }: Row, seed: number): Result {
  const main = ['--import', `data:text/javascript,${encodeURIComponent(interrupter)}`, join(root, 'dist/main.js')];
  const options = [
    '--json',
    '--seed',
    String(seed),
    '--node-count',
    String(nodeCount),
    '--out',
    join(folder, 'found.txt'),
  ];
  const bin = program.endsWith('.py') ? python : process.execPath;
  const words = ['--bin', bin, '--', join(root, 'test/guests/hunt/fixtures', program), ...bug.split(' ')];
  const sinceMs = performance.now();
  const { stdout } = spawnSync(process.execPath, [...main, 'hunt', ...options, ...words], {
    encoding: 'utf8',
    env: { ...process.env, TERM: 'xterm' },
  });
  const { violation } = JSON.parse(stdout) as { violation: { property: string } | null };
  return { isFound: violation?.property === 'agreement', seconds: (performance.now() - sinceMs) / 1_000 };
}

function measure(row: Row): string {
  const results = Array.from({ length: Number(seedCount) }, (_, at) => hunt(row, at + 1));
  const times = results.map(({ isFound, seconds }) => (isFound ? seconds.toFixed(1) : 'missed')).join(', ');
  const middle = median(results.map(({ seconds }) => seconds)).toFixed(1);
  return `${results.filter(({ isFound }) => isFound).length} of ${seedCount}, median ${middle} s (${times})`;
}

try {
  for (const row of filter === '' ? usualRows : [...usualRows, ...rareRows]) {
    const name = `${row.nodeCount} nodes ${row.program} ${row.bug}`;
    if (name.includes(filter)) print(`${name}: ${measure(row)}`);
  }
} finally {
  rmSync(folder, { recursive: true });
}
