/**
 * Counts the seeds with which `hunt` finds each classic bug of Paxos within its default minute, beside another build:
 * `npm run bench -- classic-bugs OTHER/dist/main.js [SEEDS] [OTHER_SEEDS] [FILTER]`. A miss takes the whole minute, so
 * the other build may get fewer seeds. The shrinking is left out; hunt.ts measures that.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { classicBugs } from '../test/guests/hunt/fixtures/classic-bugs.js';
import { median, print } from './figures.js';

const [, , root = '', other, seedCount = '5', otherSeedCount = seedCount, filter = ''] = process.argv;
if (other === undefined) {
  process.stderr.write('bench: expected the path of another build, as in "classic-bugs ../old/dist/main.js"\n');
  process.exit(2);
}

// The command python3 may be a slow wrapper, and starting the processes is most of a schedule's cost.
const python = execFileSync('python3', ['-c', 'import sys; print(sys.executable)'], { encoding: 'utf8' }).trim();
const programs = [
  [python, 'student.py'],
  [process.execPath, 'student.mjs'],
] as const;

/** Interrupts `hunt` when its progress line first names the violated property, which is when the shrinking begins. */
const interrupter = `process.stderr.isTTY = true;
  let isSent = false;
  process.stderr.write = (text) =>
    (isSent ||= text.includes('agreement') && process.kill(process.pid, 'SIGINT'), true);`;

const folder = mkdtempSync(join(tmpdir(), 'paxos-tui-bench-'));

type Result = { readonly isFound: boolean; readonly seconds: number };

function hunt(build: string, words: readonly string[], seed: number): Result {
  const preload = ['--import', `data:text/javascript,${encodeURIComponent(interrupter)}`];
  const options = ['--json', '--seed', String(seed), '--out', join(folder, 'found.txt')];
  const sinceMs = performance.now();
  const { stdout } = spawnSync(process.execPath, [...preload, build, 'hunt', ...options, ...words], {
    encoding: 'utf8',
    env: { ...process.env, TERM: 'xterm' },
  });
  const { violation } = JSON.parse(stdout) as { violation: { property: string } | null };
  return { isFound: violation?.property === 'agreement', seconds: (performance.now() - sinceMs) / 1_000 };
}

function measure(build: string, words: readonly string[], count: string): string {
  const results = Array.from({ length: Number(count) }, (_, at) => hunt(build, words, at + 1));
  const times = results.map(({ isFound, seconds }) => (isFound ? seconds.toFixed(1) : 'missed')).join(', ');
  const middle = median(results.map(({ seconds }) => seconds)).toFixed(1);
  return `${results.filter(({ isFound }) => isFound).length} of ${count}, median ${middle} s (${times})`;
}

try {
  for (const nodeCount of ['3', '5']) {
    for (const [bin, program] of programs) {
      for (const bug of classicBugs) {
        const row = `${nodeCount} nodes ${program} ${bug}`;
        if (!row.includes(filter)) continue;
        const file = join(root, 'test/guests/hunt/fixtures', program);
        const words = ['--bin', bin, '--node-count', nodeCount, '--', file, bug];
        const own = measure(join(root, 'dist/main.js'), words, seedCount);
        print(
          `${row}: ${own}${otherSeedCount === '0' ? '' : ` beside ${measure(resolve(other), words, otherSeedCount)}`}`,
        );
      }
    }
  }
} finally {
  rmSync(folder, { recursive: true });
}
