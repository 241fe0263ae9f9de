/** `paxos-tui explore FILE`: what it prints, how it ends, and that its finds can be taken again. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, expect, test } from 'vitest';
import { run } from '../../../cli/program.js';
import { openProgram } from '../../../terminal/terminal.js';
import { isLong } from '../../../seeds.js';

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
  const { code, stdout } = await run('explore', twoPhase, '--crash', '0');
  expect(code).toBe(0);
  expect(stdout).toContain('\ncomplete for 1 timeout of "go" and no crash: 7 states\n');
  expect(stdout).toContain(
    '\nsearch complete: checked 288 states; raising the bounds that you did not set adds no state\n',
  );
  expect(stdout).toMatch(/^left out: progress, clocks, other random numbers\n[\s\S]*variables of the module$/m);
});

test('given bounds are not raised, and --json prints one object', async () => {
  const { code, stdout } = await run('explore', endless, '--timers', '2', '--crash', '0', '--json');
  expect(code).toBe(0);
  expect(JSON.parse(stdout)).toMatchObject({ end: 'complete', complete: [{ crashes: 0, timeouts: 2, states: 10 }] });
});

test.each([
  ['--states-max', '100', 'reached the --states-max limit after '],
  ['--time-limit', '0.5', 'reached the time limit of 0.5 s after '],
])('%s ends the search with exit code 4', async (option, value, text) => {
  const { code, stdout } = await run('explore', endless, '--crash', '0', option, value);
  expect(code).toBe(4);
  expect(stdout).toContain(`\nthe search is unfinished: it ${text}`);
  if (option === '--states-max') expect(stdout).toMatch(/most distinct values:\n +\d+ {2}ticks in n\d\n/);
});

test('a terminal shows the progress, and ctrl-c tells what was shown', async () => {
  const terminal = openProgram(['explore', endless, '--crash', '0'], { columns: 100, rows: 30 });
  await terminal.until(/\d+ of 60 s, [\d,]{3,} states, \d+ MB; at /);
  terminal.press('\u0003');
  expect(await terminal.exited).toBe(130);
  expect(terminal.screen().join('\n')).toMatch(
    /^the search is unfinished: it was interrupted .*\ncomplete, without a violation, for all runs/m,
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
  const found = await run('explore', file, '--crash', '1', '--out', recording);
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
  const { code, stdout } = await run(
    'explore',
    fileOf('unknown.mjs', `export const nodes = 1;\n${text}`),
    '--timers',
    '0',
  );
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
  const { code, stdout } = await run('explore', file, '--timers', '0');
  expect(code).toBe(0);
  expect(stdout).not.toContain('noise');
});

async function explored(file: string, ...words: string[]) {
  const { stdout } = await run('explore', file, '--json', '--out', path.join(folder, 'found.ndjson'), ...words);
  return JSON.parse(stdout);
}

test.each(['Methods', 'Table', 'Callback', 'Events', 'Facade'])('the style %s changes no result', async (style) => {
  const styles = JSON.stringify(new URL('election-styles.mjs', import.meta.url));
  const resultOf = (isBuggy: boolean) => {
    const text = `import { electionOf } from ${styles}; export default electionOf('${style}', ${isBuggy});`;
    return explored(fileOf('style.mjs', text), '--crash', '1');
  };
  expect(await resultOf(false)).toMatchObject({ end: 'complete', states: 221, randomSearch: null });
  expect(await resultOf(true)).toMatchObject({ violation: { findings: [{ property: 'agreement' }] } });
});

test('an arrow function of another instance is seen, also in a file that CommonJS requires', async () => {
  writeFileSync(path.join(folder, 'counter.cjs'), 'module.exports = class { count = 0; next = () => ++this.count; };');
  writeFileSync(
    path.join(folder, 'moved.cjs'),
    `const Counter = require('./counter.cjs');
    class Node extends Counter {
      next = new Counter().next;
      start = () => [{ send: 0, to: 0 }];
      message = () => [{ decide: this.next() === 20 }];
    }
    module.exports = { paxosTuiFormat: 2, nodes: 1, create: () => new Node() };`,
  );
  expect(await explored(path.join(folder, 'moved.cjs'), '--crash', '0')).toMatchObject({ end: 'violated' });
});

test('an invariant without a result is left out', async () => {
  const file = fileOf(
    'mute.mjs',
    `export const nodes = 1, create = () => ({ start: () => [{ decide: 1 }] });
    export const invariants = { mute(all) { all.forEach(() => { return false; }); } };`,
  );
  const { checked, leftOut } = await explored(file, '--crash', '0');
  expect(checked).toEqual(['agreement']);
  expect(leftOut).toContain('the invariant "mute", which does not return true or false');
});

test.each([
  ['check(all.length < 9);', [0, 0], ['invariants']],
  ['check(all.length > 9);', [1, 1], ['invariants']],
  ['all.length > 9;', [4, 4], []],
])('the only invariant is { %s }: explore and sim exit with %j, and warn alike', async (body, codes, checked) => {
  const file = fileOf(
    'helper.mjs',
    `import check from 'node:assert';
    export const nodes = 1, create = () => ({}), invariants = { few: (all) => { ${body} } };`,
  );
  const found = await run('explore', file, '--crash', '0', '--json', '--out', path.join(folder, 'found.ndjson'));
  expect(JSON.parse(found.stdout).checked).toEqual(checked);
  for (const [index, each] of [found, await run('sim', file)].entries())
    expect([each.code, each.stderr.includes('lack a "return"')]).toEqual([codes[index], checked.length === 0]);
});

test('without bounds, a random search comes first, and its find can be repeated', async () => {
  const file = fileOf(
    'untried.mjs',
    `export const nodes = 2;
    export const create = (id, all, disk, host) => ({
      start: () => [{ decide: Math.floor(host.random() * 5) === 1 }],
    });`,
  );
  const { code, stdout } = await run('explore', file, '--out', path.join(folder, 'found.ndjson'));
  expect(code).toBe(1);
  expect(stdout).toMatch(
    /random search .* 1,000 seeds or 20 s\nfound a violation at random, .* a shorter run may exist/,
  );
  const [, words = ''] = /repeat with: .* (--seed .*) --shrink\)/.exec(stdout) ?? [];
  expect((await run('sim', file, ...words.split(' '))).code).toBe(1);
});

test('a stall in the random search is no violation', async () => {
  const text = 'export const nodes = 1, goal = () => false, create = () => ({ start: () => [{ decide: 1 }] });';
  expect(await explored(fileOf('stall.mjs', text), '--time-limit', '9')).toMatchObject({
    end: 'complete',
    randomSearch: { failedSeed: null },
  });
});

test.each([
  ['[0, 0]', 'Math.max(term, this.term)', [], 'unknown'],
  ['[0, 0]', 'Math.max(term, this.term)', ['--crash', '1'], 'unknown'],
  ['globalThis.terms ??= [0, 0]', 'Math.max(term, this.term)', [], 'unknown'],
  ['[0, 0]', 'this.term === 0 ? term : 0', [], 'violated'],
])('an invariant remembers in %s, and a term becomes %s, with %j: %s', async (memory, next, words, end) => {
  const file = fileOf(
    'remembers.mjs',
    `export const nodes = 2, create = (id, all, disk) => ({
      id, term: disk ?? 0,
      start: () => (id === 0 ? [1, 2, 3, 4].map((send) => ({ send, to: 1 })) : []),
      message(from, term) { return [{ save: (this.term = ${next}) }]; },
    });
    const last = ${memory};
    export const invariants = { rises: (all) => all.every(({ id, term }) => last[id] <= (last[id] = term)) };`,
  );
  const result = await explored(file, ...words);
  expect(result.end).toBe(end);
  if (end === 'violated') expect((await run('sim', file, '--steps', result.violation.recording)).code).toBe(1);
});

test.runIf(isLong)('two ballots of the Paxos example are complete', async () => {
  const result = await explored('examples/paxos.mjs', '--timers', '2', '--crash', '0', '--time-limit', '600');
  expect(result).toMatchObject({ end: 'complete', states: 448_057 });
});
