/** Custom state machines in real processes. Running one takes only the option --app. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { run } from '../cli/program.js';

const folder = mkdtempSync(path.join(tmpdir(), 'paxos-tui-test-'));
afterAll(() => rmSync(folder, { recursive: true }));

function writeModule(name: string, text: string): string {
  const file = path.join(folder, name);
  writeFileSync(file, text);
  return file;
}

const counter = writeModule(
  'counter.mjs',
  `export const create = () => ({ count: 0 });
  export const apply = (state, command) => (command === 'add' ? ++state.count : state.count);
  export const commands = ['add', 'get', 'add'];`,
);
const clock = writeModule(
  'clock.cjs',
  `exports.create = () => ({ last: 0 });
  exports.apply = (state) => { state.last = performance.now(); };
  exports.commands = ['touch', 'touch', 'touch'];`,
);

test('replicas run a state machine from --app, and the recording can be checked without it', async () => {
  const recording = path.join(folder, 'run.ndjson');
  const headless = await run('replicas', '--headless', '--app', counter, '--record', recording);
  expect(headless).toMatchObject({ code: 0, stdout: expect.stringContaining('6 operations answered') });
  const without = await run('check', recording);
  expect(without).toMatchObject({ code: 0, stdout: expect.stringMatching(/^unchecked executed-once/m) });
  const withCode = await run('check', recording, '--app', counter);
  expect(withCode).toMatchObject({ code: 0, stdout: expect.stringMatching(/^holds +executed-once/m) });
  expect(withCode.stdout).toMatch(/paxos-tui replayed \S+ recorded steps, and got the same results/);
});

test('a state machine that reads the clock is caught, in real processes and in sim --seeds', async () => {
  const hint = 'The state machine that you supplied is not deterministic';
  const options = ['--app', clock];
  expect(await run('replicas', '--headless', ...options)).toMatchObject({
    code: 1,
    stdout: expect.stringContaining(hint),
  });
  const seeds = await run('sim', 'replicas', '--seeds', '1..9', ...options);
  expect(seeds).toMatchObject({ code: 1, stdout: expect.stringContaining(hint) });
});

test.each([
  ['./none.js', '--app ./none.js: there is no such file'],
  ['counter', '--app counter: expected one of kv, chat, bank, register, or a file such as ./counter.js'],
  [writeModule('empty.mjs', ''), 'expected a state machine with the functions create() and apply(state, command)'],
])('--app %s is refused', async (app, sentence) => {
  const { code, stderr } = await run('replicas', '--headless', '--app', app);
  expect({ code, stderr }).toEqual({ code: 2, stderr: expect.stringContaining(sentence) });
});

/** Unless the count is 1, the sample command passes. */
const loopingAt = (count: number): string =>
  writeModule(
    `loops-${count}.mjs`,
    `await null;
    export const create = () => ({ count: 0 });
    export function apply(state) { if (++state.count === ${count}) for (;;); }
    export const commands = ['add'];`,
  );
const load = ['--set', 'clients=[{load: {operations: 1000, outstanding: 50}}]'];

test.each([
  ['at once', ['sim', 'replicas', '--app', loopingAt(1)]],
  ['in a simulation', ['sim', 'replicas', '--app', loopingAt(500), ...load]],
  ['in a thread of a search', ['sim', 'replicas', '--seeds', '1..1', '--app', loopingAt(2)]],
  ['in a walk', ['sim', 'replicas', '--strokes', '--app', loopingAt(2)]],
  ['in a real replica', ['replicas', '--headless', '--app', loopingAt(500), ...load]],
])('a state machine that never returns is named with its command: %s', async (_, words) => {
  const { code, stderr } = await run(...words);
  expect(stderr).toContain('your apply() function did not return within 3 s (given the command "add")');
  expect(code).toBe(2);
});
