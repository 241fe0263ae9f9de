/** Which messages `hunt --replay` takes, and what it says and exits with if it finds no violation. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, onTestFinished, test } from 'vitest';
import { run } from '../../cli/program.js';

const counter = fileURLToPath(new URL('fixtures/drifting-counter.mjs', import.meta.url));
const accepts = fileURLToPath(new URL('fixtures/three-accepts.mjs', import.meta.url));

const replay = (steps: readonly string[], ...options: string[]) =>
  replayOn(counter, ['cluster nodes=1 workload=g-counter', ...steps], options);

function replayOn(bin: string, lines: readonly string[], options: readonly string[]) {
  const folder = mkdtempSync(path.join(tmpdir(), 'paxos-tui-hunt-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = path.join(folder, 'schedule.txt');
  writeFileSync(file, lines.join('\n'));
  return run('hunt', '--bin', bin, '--replay', file, ...options);
}

const additions = Array.from({ length: 20 }, (_, at) => `ask c1->n0 {"type":"add","delta":${2 << at}}`);

test('a replay whose check gave up exits with 4', async () => {
  const { code, stdout, stderr } = await replay([...additions, 'read-all'], '--json');
  expect(JSON.parse(stdout)).toMatchObject({ violation: null, unknown: [expect.stringContaining('too many add')] });
  expect(stderr).toMatch(/^paxos-tui: safety is unknown: too many add/);
  expect(code).toBe(4);
});

test('a replay that had nothing to check exits with 0', async () => {
  const { code, stdout } = await replay(additions, '--json');
  expect(JSON.parse(stdout)).toMatchObject({ violation: null, unknown: [expect.stringContaining('nothing to check')] });
  expect(code).toBe(0);
});

test('a client or node that does not exist is named, and its step is skipped', async () => {
  const read = '{"type":"read"}';
  const steps = [`ask c6->n0 ${read}`, `ask c1->n1 ${read}`, 'deliver lin-kv->n7 read_ok'];
  const { code, stderr } = await replay([...steps, 'ask c5->n0 {"type":"add","delta":1}']);
  expect(stderr).toContain(
    'schedule.txt: a step was skipped, since there is no client c6, only c1, c2, c3, c4 and c5\n',
  );
  expect(stderr).toContain('there is no node n1, only n0\n');
  expect(stderr).toContain('there is no node or service n7, ');
  expect(stderr).toMatch(/skipped 3 of 4 saved steps\n$/);
  expect(code).toBe(0);
});

test('a line below an answer that is no step is named', async () => {
  const { code, stderr } = await replay([...additions.slice(0, 1), '----', 'n0 -> c1 add_ok', '- kill n0']);
  expect(stderr.match(/schedule\.txt:.*/g)).toEqual([
    'schedule.txt:5: "- kill n0" is not a valid step, so it was ignored; ' +
      'correct it, or begin it with # to make it a comment',
  ]);
  expect(code).toBe(0);
});

test('a replay that passes with a skipped step does not sound like a fix', async () => {
  const { code, stderr } = await replay([...additions.slice(0, 1), 'restart n0']);
  expect(stderr).toMatch(/skipped 1 of 2 saved steps; .* A program with timers needs several replays/);
  expect(code).toBe(0);
});

test.each([
  [['ballot 10, value 2'], 'ballot 10, value 2', 1, []],
  [['value 2, ballot 10'], 'ballot 10, value 2, tag "\\x7f"', 1, []],
  [['ballot 10, value 2, tag "\\x7f"'], 'ballot 10, value 2, tag "\\x7f"', 1, []],
  [['value 1, ballot 9'], 'ballot 9, value 1', 0, []],
  [[''], 'ballot 9, value 1', 0, []],
  [['ballot 11', 'ballot 12'], 'ballot 9, value 1', 0, ['took another message of the same type in 2 of 3 saved steps']],
])('steps that name the accepts %j first take the one with %s', async (named, taken, exitCode, notices) => {
  const steps = ['ask c1->n0 {"type":"propose","value":1}', ...named.map((words) => `deliver n0->n0 accept ${words}`)];
  const { code, stdout, stderr } = await replayOn(
    accepts,
    ['cluster nodes=1 workload=consensus', ...steps],
    ['--json'],
  );
  expect([code, JSON.parse(stdout).steps[1].command]).toEqual([exitCode, `deliver n0->n0 accept ${taken}`]);
  expect(stderr.match(/took another[^;]*/g) ?? []).toEqual(notices);
});
