/**
 * Times `hunt` beside another build: `npm run bench -- hunt OTHER/dist/main.js [SEEDS] [FILTER]`. For a wrong program
 * it measures the whole command, which finds and shrinks the bug. For a correct one it counts the schedules.
 */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { median, print } from './figures.js';

const [, , root = '', other, seedCount = '3', filter = ''] = process.argv;
if (other === undefined) {
  process.stderr.write('bench: expected the path of another build, as in "hunt ../old/dist/main.js"\n');
  process.exit(2);
}
const builds = [join(root, 'dist/main.js'), resolve(other)];
const searchS = 5;

/** The program, the workload, the faults, and the program's arguments. */
const wrong = [
  'paxos.mjs consensus loss,kill forgets-promise',
  'paxos.mjs consensus loss,kill counts-twice',
  'paxos.mjs consensus loss,kill own-value',
  'paxos.mjs consensus loss,kill old-ballot',
  '../../fixtures/logs.mjs kafka none mixes',
  'leader.mjs consensus loss,kill',
  'raft.mjs lin-kv none 2000 stale-reads',
  'styles.mjs broadcast loss broadcast once',
  'styles.mjs broadcast loss broadcast once-with-heartbeats',
  'styles.mjs broadcast loss broadcast alone',
];
const correct = ['loss', 'loss,kill'].flatMap((faults) => [
  `paxos.mjs consensus ${faults}`,
  `styles.mjs echo ${faults} echo alone`,
  `../../fixtures/logs.mjs kafka ${faults}`,
  `../../fixtures/gossip.mjs g-set ${faults}`,
]);

type Result = { readonly seconds: number; readonly schedules: number; readonly steps: number };

const folder = mkdtempSync(join(tmpdir(), 'paxos-tui-bench-'));

function hunt(build: string, row: string, seed: number, limitS: number): Result {
  const [program = '', workload = '', faults = '', ...rest] = row.split(' ');
  const words = ['--bin', join(root, 'test/guests/hunt/fixtures', program), '-w', workload, '--faults', faults];
  const options = ['--seed', String(seed), '--time-limit', String(limitS), '--out', join(folder, 'found.txt')];
  const sinceMs = performance.now();
  const { stdout } = spawnSync(process.execPath, [build, 'hunt', '--json', ...words, ...options, '--', ...rest], {
    encoding: 'utf8',
    maxBuffer: 2 ** 28,
  });
  const { schedules, steps } = JSON.parse(stdout) as { schedules: number; steps: readonly unknown[] };
  return { seconds: (performance.now() - sinceMs) / 1_000, schedules, steps: steps.length };
}

/** Runs the two builds in turn with each seed. */
function compare(row: string, limitS: number, figureOf: (result: Result) => number, unit: string): void {
  if (!row.includes(filter)) return;
  const pairs = Array.from({ length: Number(seedCount) }, (_, at) =>
    builds.map((build) => hunt(build, row, at + 1, limitS)),
  );
  const [own = [], others = []] = builds.map((_, place) => pairs.flatMap((pair) => pair[place] ?? []));
  const figure = (results: readonly Result[]): number => median(results.map(figureOf));
  const text = (results: readonly Result[]): string =>
    `${figure(results).toFixed(1)} ${unit} (failing steps: ${results.map(({ steps }) => steps).join(', ')})`;
  print(`${row}: ${text(own)} beside ${text(others)}, ratio ${(figure(own) / figure(others)).toFixed(2)}`);
}

try {
  for (const row of wrong) compare(row, 60, ({ seconds }) => seconds, 's');
  for (const row of correct) compare(row, searchS, ({ schedules }) => (1_000 * searchS) / schedules, 'ms a schedule');
} finally {
  rmSync(folder, { recursive: true });
}
