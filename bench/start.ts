/**
 * Measures two start-up times. The first is from a headless command to the decision; its baseline is a Node process
 * that starts one empty Node process per worker of the preset. The second is the time to the first screen; its baseline
 * is starting Node alone in a terminal. Measurements and baselines alternate, so other load affects both equally.
 */
import { spawn } from 'node:child_process';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { median, print } from './figures.js';

// This variable makes Node read certificates, which doubles Node's start-up time. Our workers do not inherit it.
delete process.env.NODE_EXTRA_CA_CERTS;

const root = process.argv[2] ?? '.';
const rounds = 11;
const presets = [
  { name: 'run', workers: 4, aim: 1.4 },
  { name: 'run2', workers: 19, aim: 1.45 },
  { name: 'run3', workers: 9, aim: null },
];

/** Runs Node. Returns the milliseconds until its output matches `mark`, or until it exits if `mark` is null. */
function time(args: readonly string[], mark: RegExp | null): Promise<number> {
  return new Promise((resolve, reject) => {
    const startedAt = performance.now();
    let reachedAt: number | null = null;
    let output = '';
    const child = spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'ignore'] });
    child.stdout.on('data', (chunk) => {
      output += chunk;
      if (mark?.test(output) && reachedAt === null) reachedAt = performance.now();
    });
    child.on('close', (code) => {
      const at = mark === null ? performance.now() : reachedAt;
      if (code !== 0 || at === null) reject(new Error(`${args.join(' ')}: exit code ${code}`));
      else resolve(at - startedAt);
    });
  });
}

const bareProgram = (workers: number): string =>
  `const { spawn } = require('node:child_process');
   for (let i = 0; i < ${workers}; i++) spawn(process.execPath, ['-e', '0'], { stdio: 'ignore' });`;

for (const { name, workers, aim } of presets) {
  const ours: number[] = [];
  const bare: number[] = [];
  for (let round = 0; round < rounds; round++) {
    ours.push(await time([join(root, 'dist', 'main.js'), name, '--headless'], /outcome is as expected/));
    bare.push(await time(['-e', bareProgram(workers)], null));
  }
  const ratio = (median(ours) / median(bare)).toFixed(2);
  print(
    `${name}: decided after ${median(ours).toFixed(0)} ms; ${workers} bare processes ${median(bare).toFixed(0)} ms; ` +
      `ratio ${ratio}${aim === null ? '' : ` (aim ${aim})`}; medians of ${rounds}`,
  );
}

/** Like `time`, but in a terminal of 120x36. */
function timeInTerminal(args: readonly string[], mark: string | null): Promise<number> {
  const pty: typeof import('@lydell/node-pty') = createRequire(join(root, 'package.json'))('@lydell/node-pty');
  return new Promise((resolve) => {
    const startedAt = performance.now();
    const child = pty.spawn(process.execPath, [...args], { cols: 120, rows: 36 });
    let output = '';
    let shownAt: number | null = null;
    child.onData((data) => {
      output += data;
      if (mark === null || shownAt !== null || !output.includes(mark)) return;
      shownAt = performance.now();
      child.write('q');
    });
    child.onExit(() => resolve((shownAt ?? performance.now()) - startedAt));
  });
}

const [screens, starts]: [number[], number[]] = [[], []];
for (let round = 0; round < rounds; round++) {
  screens.push(await timeInTerminal([join(root, 'dist', 'main.js')], 'run2'));
  starts.push(await timeInTerminal(['-e', '0'], null));
}
print(
  `first screen after ${median(screens).toFixed(0)} ms; a bare start of Node ${median(starts).toFixed(0)} ms; ` +
    `ratio ${(median(screens) / median(starts)).toFixed(2)} (aim 4); medians of ${rounds}`,
);
