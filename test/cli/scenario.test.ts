/**
 * `paxos-tui scenario`: it replays scenarios, compares the results with those in the file, and updates the file on
 * request.
 */
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, describe, expect, test } from 'vitest';
import { runHere } from './run-here.js';

const folder = mkdtempSync(path.join(tmpdir(), 'paxos-tui-test-'));
afterAll(() => rmSync(folder, { recursive: true }));

const scenariosFolder = fileURLToPath(new URL('../../scenarios', import.meta.url));
const scenario = path.join(scenariosFolder, 'basics/one-value-is-chosen.txt');
const right = readFileSync(scenario, 'utf8');

function file(name: string, text: string): string {
  const written = path.join(folder, name);
  writeFileSync(written, text);
  return written;
}

describe('a scenario', () => {
  test('whose output matches the file is printed with that output', async () => {
    expect(await runHere('scenario', scenario)).toEqual({
      code: 0,
      stdout: right,
      stderr: `paxos-tui: ${scenario}: ran 12 commands; the output was as expected\n`,
    });
  });

  test('whose output differs is shown with file and line, and exits with 1', async () => {
    const wrong = file('wrong.txt', right.replace('a1 -> p0 promise 1.p0', 'a1 -> p0 promise 2.p0'));
    const { code, stdout, stderr } = await runHere('scenario', '--quiet', wrong);
    expect(code).toBe(1);
    expect(stdout).toBe(
      `${wrong}:30: deliver p0->a1 prepare\n` +
        '  a1 receives from p0: prepare 1.p0\n    persists promised 1.p0\n' +
        '-   a1 -> p0 promise 2.p0\n+   a1 -> p0 promise 1.p0\n',
    );
    expect(stderr).toContain('1 of 12 commands gave unexpected output; use --write to save');
  });

  test('is rewritten by --write, and then passes', async () => {
    const wrong = file('rewritten.txt', right.replace('a1 -> p0 promise 1.p0', 'a1 -> p0 promise 2.p0'));
    expect(await runHere('scenario', '--quiet', '--write', wrong)).toMatchObject({
      code: 0,
      stderr: `paxos-tui: ${wrong}: updated, 1 output changed\n`,
    });
    expect(readFileSync(wrong, 'utf8')).toBe(right);
    expect((await runHere('scenario', '--quiet', wrong)).code).toBe(0);
  });

  test.each([
    ['"a b"', true],
    ["'a'", true],
    ['put k "a b"', false],
  ])('keeps the quotes in value=%s, and warns only of those around it', async (value, warns) => {
    const quoted = file('quoted.txt', `cluster acceptors=1 clients=1\nquietly propose c3 value=${value}\n`);
    const { code, stderr } = await runHere('scenario', quoted);
    expect([code, stderr.includes(`${quoted}:2: the quotes are part of the value ${value};`)]).toEqual([0, warns]);
  });

  test.each([
    [
      'acceptors=1',
      'X ballot=5.1',
      '"ballot=5.1" is not an option here, so it is part of the value "X ballot=5.1"; to choose',
    ],
    ['acceptors=1', 'X round=5', null],
    ['acceptors=1', 'X=1', null],
    ['replicas=3', 'put k round=5', '"round=5" is not an option here, so it is part of the value "put k round=5"\n'],
  ])('in a cluster with %s, warns if value=%s has a word like an option', async (nodes, value, warning) => {
    const typed = file('option.txt', `cluster ${nodes} clients=1\npropose c3 value=${value}\n`);
    const [replayed, played] = [await runHere('scenario', typed), await runHere('play', typed, '--print')];
    expect(replayed.code).toBe(0);
    if (warning !== null) expect(replayed.stderr).toContain(`${typed}:2: ${warning}`);
    for (const text of [replayed.stderr, played.stdout + played.stderr])
      expect(text.includes('is not an option')).toBe(warning !== null);
  });

  test('without expected output passes, and --write adds the output', async () => {
    const bare = file('bare.txt', 'cluster acceptors=1 clients=1\npropose c3 value=x\n');
    const played = await runHere('scenario', '--quiet', bare);
    expect(played).toMatchObject({
      code: 0,
      stderr: expect.stringContaining('the file has no expected output for 2 of 2 commands'),
    });
    expect((await runHere('scenario', '--quiet', '--write', bare)).stderr).toMatch(
      /: updated, \d+ outputs added and the line "format 2" added\n$/,
    );
    expect(readFileSync(bare, 'utf8')).toContain('\n----\nc3 is asked to propose x\n');
  });

  test('runs even if an earlier one failed; the most severe exit code is returned', async () => {
    const bad = file('bad.txt', '# A slip.\nclutser acceptors=3\n');
    const { code, stdout, stderr } = await runHere('scenario', bad, path.join(folder, 'none.txt'), scenario);
    expect(code).toBe(2);
    expect(stdout).toBe(`# ${scenario}\n${right}\n`);
    const [first, second, third] = stderr.split('\n');
    expect(first).toContain(`paxos-tui: ${bad}:2: unknown command "clutser"; did you mean cluster?`);
    expect(second).toMatch(/none\.txt: there is no such file$/);
    expect(third).toMatch(/ran 12 commands; the output was as expected$/);
  });

  test('without a command is refused', async () => {
    const empty = file('empty.txt', '# Nothing yet.\n');
    expect(await runHere('scenario', empty)).toMatchObject({ code: 2, stdout: '' });
  });
});

describe('the shipped scenarios', () => {
  const names = readdirSync(scenariosFolder, { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.txt'))
    .map((file) => path.basename(file, '.txt'));

  test('are listed by topic with the rule that each shows, within eighty columns', async () => {
    const { code, stdout, stderr } = await runHere('scenario');
    expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
    const lines = stdout.split('\n');
    expect(lines.filter((line) => line.length > 80)).toEqual([]);
    expect(lines[0]).toBe('basics');
    expect(names.filter((name) => !lines.includes(`  ${name}`))).toEqual([]);
    expect(stdout).toContain('  a-promise-survives-a-crash\n      An acceptor saves each promise to disk before');
  });

  test('are listed as one JSON object per line with --json', async () => {
    const { stdout } = await runHere('scenario', '--json');
    const listed = stdout
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line) as { readonly name: string; readonly topic: string; readonly rule: string });
    expect(listed.map(({ name }) => name).toSorted()).toEqual(names.toSorted());
    expect(listed.find(({ name }) => name === 'one-value-is-chosen')).toMatchObject({ topic: 'basics' });
  });

  test('are run by name, with or without the topic as a prefix', async () => {
    const played = await runHere('scenario', 'one-value-is-chosen');
    expect(played).toMatchObject({
      code: 0,
      stdout: right,
      stderr: 'paxos-tui: one-value-is-chosen: ran 12 commands; the output was as expected\n',
    });
    expect((await runHere('scenario', 'basics/one-value-is-chosen')).stdout).toBe(right);
  });

  test.each([
    ['one-value-is-chose', 'there is no scenario one-value-is-chose; did you mean one-value-is-chosen?'],
    ['x', 'there is no scenario x; run "paxos-tui scenario" for a list'],
    ['./one-value-is-chosen', './one-value-is-chosen: there is no such file'],
  ])('do not include %s, which is refused', async (name, sentence) => {
    expect(await runHere('scenario', name)).toEqual({ code: 2, stdout: '', stderr: `paxos-tui: ${sentence}\n` });
  });

  test('are not rewritten', async () => {
    const { code, stderr } = await runHere('scenario', '--write', 'one-value-is-chosen');
    expect({ code, stderr }).toEqual({
      code: 2,
      stderr: 'paxos-tui: --write needs a file of your own; "one-value-is-chosen" is a built-in scenario\n',
    });
  });
});
