/** `paxos-tui explore FILE`: what it prints, how it ends, and that its finds can be taken again. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, expect, test } from 'vitest';
import { run } from '../../../cli/program.js';
import { openProgram } from '../../../terminal/terminal.js';

const folder = mkdtempSync(path.join(tmpdir(), 'paxos-tui-test-'));
afterAll(() => rmSync(folder, { recursive: true }));

function fileOf(name: string, text: string): string {
  const file = path.join(folder, name);
  writeFileSync(file, `export const paxosTuiFormat = 2;\n${text}`);
  return file;
}

const twoPhase = fileURLToPath(new URL('two-phase.mjs', import.meta.url));
const endless = fileOf(
  'endless.mjs',
  `export const nodes = 3;
  const tick = [{ timer: 'tick', afterMs: 10 }];
  export const create = () => ({
    ticks: 0,
    start: () => [{ decide: 1 }, ...tick],
    timer() { this.ticks++; return tick; },
  });`,
);

test('a complete search names its bounds, and what it leaves out', async () => {
  const { code, stdout } = await run('explore', twoPhase);
  expect(code).toBe(0);
  expect(stdout).toContain('\ncomplete for 1 timeout of "go" and no crash: 7 states\n');
  expect(stdout).toContain('\nsearch complete: checked 288 states; raising the bounds adds no state\n');
  expect(stdout).toMatch(/^left out: progress, clocks, other random numbers\n[\s\S]*variables of the module$/m);
});

test('given bounds are not raised, and --json prints one object', async () => {
  const { code, stdout } = await run('explore', endless, '--timers', '2', '--crash', '0', '--json');
  expect(code).toBe(0);
  expect(JSON.parse(stdout)).toMatchObject({ end: 'complete', complete: [{ crashes: 0, timeouts: 2, states: 10 }] });
});

test.each([
  ['--states-max', '100', 'reached the --states-max limit: '],
  ['--time-limit', '0.5', 'reached the time limit of 0.5 s: '],
])('%s ends the search with exit code 4', async (option, value, text) => {
  const { code, stdout } = await run('explore', endless, option, value);
  expect(code).toBe(4);
  expect(stdout).toContain(text);
});

test('a terminal shows the progress, and ctrl-c tells what was shown', async () => {
  const terminal = openProgram(['explore', endless], { columns: 100, rows: 30 });
  await terminal.until(/\d+ of 60 s, [\d,]{3,} states, \d+ MB; at /);
  terminal.press('\u0003');
  expect(await terminal.exited).toBe(130);
  expect(terminal.screen().join('\n')).toMatch(
    /^interrupted: checked .*\ncomplete, without a violation, for all runs/m,
  );
  await terminal.close();
});

test('a find that needs a rare random number and a crash is saved, and can be taken again', async () => {
  const file = fileOf(
    'rare.mjs',
    `export const nodes = 2;
    export const create = (id, all, disk, host) => ({
      start: () => [{ save: 1 }, { decide: disk === 1 && host.random() > 0.94 }],
    });`,
  );
  const recording = path.join(folder, 'rare.ndjson');
  const found = await run('explore', file, '--out', recording);
  expect(found.code).toBe(1);
  expect(found.stdout).toMatch(/^VIOLATED agreement: n\d decided true, and n0 decided false$/m);
  expect(found.stdout).toContain(`--steps ${recording}\n`);
  expect((await run('sim', file, '--steps', recording)).code).toBe(1);
});

test.each([
  ['calls Math.random()', 'export const create = () => ({ start: () => [{ decide: Math.random() < 2 }] });'],
  ['nothing was checked', 'export const create = () => ({});'],
  ['set a timer of its own', 'export const create = () => ({ start() { setTimeout(() => {}, 1); } });'],
  [
    'reacts in two ways to the same inputs',
    `let votes;
    export function create() {
      votes = 0;
      return {
        start: () => [{ send: 0, to: 0 }, { decide: 1 }],
        message: () => (++votes === 3 ? [{ decide: 2 }] : []),
      };
    }`,
  ],
])('the result is unknown: %s', async (reason, text) => {
  const { code, stdout } = await run('explore', fileOf('unknown.mjs', `export const nodes = 1;\n${text}`));
  expect(code).toBe(4);
  expect(stdout).toMatch(/^safety is unknown: /m);
  expect(stdout).toContain(reason);
});

test('a node may build on classes of Node.js, hold a Date, and print', async () => {
  const file = fileOf(
    'emitter.mjs',
    `import { EventEmitter } from 'node:events';
    class Node extends EventEmitter {
      log = console.log;
      epoch = new Date(0);
      start = () => [{ decide: this.log('noise') ?? 1 }];
    }
    export const nodes = 2, create = () => new Node();`,
  );
  const { code, stdout } = await run('explore', file);
  expect(code).toBe(0);
  expect(stdout).not.toContain('noise');
});
