/** `paxos-tui check --course`: the built program checks the output files of any implementation. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { runHere } from '../../cli/run-here.js';

const folder = mkdtempSync(path.join(tmpdir(), 'paxos-tui-test-'));
afterAll(() => rmSync(folder, { recursive: true }));

function write(name: string, content: string | Uint8Array): string {
  const file = path.join(folder, name);
  writeFileSync(file, content);
  return file;
}

const prop1 = write('prop1', '5\n7\n');
const prop2 = write('prop2', '7');
const learn1 = write('learn1', '7\n5\n7\n');
const learn2 = write('learn2', '7\n5\n7\n');
const swapped = write('swapped', '5\n7\n7\n');
const empty = [write('empty1', ''), write('empty2', '')];

const check = async (...words: readonly string[]) => {
  const { code, stdout, stderr } = await runHere('check', ...words);
  return { code, stdout: stdout.replaceAll(`${folder}/`, ''), stderr: stderr.replaceAll(`${folder}/`, '') };
};

test('the files of a correct run pass, and the report lists each check', async () => {
  expect(await check('--course', learn1, learn2, '--proposed', prop1, prop2)).toEqual({
    code: 0,
    stderr: '',
    stdout: `\
check 1  same-order     OK         the learners' files learn1 and learn2 hold the same 3 lines in the same order
check 2  only-proposed  OK         every learned value was proposed (6 values checked)
check 3  all-learned    OK         learn1 and learn2 hold each of 2 distinct proposed values

extra checks, beyond the three rules of the university assignment:
         as-often       OK         each value was learned exactly as often as it was proposed (3 lines in all)
         whole-lines    OK         every line of learn1 and learn2 is complete (it ends with a line break)

every check is OK
`,
  });
});

test('swapped lines are reported with their numbers and values, and the exit code is 1', async () => {
  const { code, stdout } = await check('--course', learn1, swapped, '--proposed', prop1, prop2);
  expect(code).toBe(1);
  expect(stdout).toMatch(/^check 1 {2}same-order +Failed +learn1 and swapped are not the same$/m);
  expect(stdout).toMatch(/^ {11}line 1: learn1 has "7", swapped has "5"; lines 1 and 2 are swapped$/m);
  expect(stdout).toMatch(/\n\n1 check failed: same-order\n$/);
});

test('if files differ only in their line endings, the report names that as the likely cause', async () => {
  const windows = write('windows', '7\r\n5\r\n7\r\n');
  const { code, stdout } = await check('--course', learn1, windows, '--proposed', prop1, prop2);
  expect(code).toBe(1);
  expect(stdout).toMatch(
    /^the checks probably failed because the files differ in format:\n {11}windows has Windows line endings, /m,
  );
});

test('with one acceptor empty files pass, and full ones do not', async () => {
  const rest = ['--proposed', prop1, prop2, '--acceptors', '1'];
  const nothing = await check('--course', ...empty, ...rest);
  expect(nothing.stdout).toMatch(
    /^check 3 {2}all-learned +Failed +this failure is expected\. With only 1 of 3 .*, so nothing was learned$/m,
  );
  expect(nothing.code).toBe(0);
  const something = await check('--course', learn1, learn2, ...rest);
  expect(something.stdout).toMatch(
    new RegExp(
      '^ {11}learn2, line 1: "7" was learned without a quorum \\(only 1 of 3 acceptors running\\); ' +
        'the file has 2 more values$',
      'm',
    ),
  );
  expect(something.code).toBe(1);
});

test('--json prints the report as JSON', async () => {
  const { code, stdout } = await check('--course', learn1, swapped, '--proposed', prop1, prop2, '--json');
  expect(code).toBe(1);
  const report = JSON.parse(stdout);
  expect(report.state).toBe('Failed');
  expect(report.files[3]).toEqual({ name: 'prop2', lines: 1, isTorn: true });
  expect(report.checks[0]).toMatchObject({ number: 1, name: 'same-order', state: 'Failed', findingCount: 1 });
  expect(report.checks[0].findings[0]).toMatchObject({ file: 'swapped', line: 1, value: '"5"' });
});

test('ten megabytes of binary data are checked to the end', { tags: 'slow' }, async () => {
  const noise = new Uint8Array(10_000_000).map((_, index) => (index * index * 31 + index * 7) % 251);
  noise[noise.length - 1] = 10;
  const [one, other] = [write('noise', noise), write('noise2', noise)];
  expect(await check('--course', one, other, '--proposed', one)).toMatchObject({ code: 0 });
  noise[9_999_990] = 11;
  const spoilt = await check('--course', one, write('noise3', noise), '--proposed', one);
  expect(spoilt.code).toBe(1);
  expect(spoilt.stdout).toMatch(/^check 2 {2}only-proposed +Failed {5}1 learned line was never proposed$/m);
});

describe('check refuses with one sentence', () => {
  test.each([
    [
      [],
      "nothing to check: give a recording file. To check your own Paxos, give the learners' files with --course " +
        "and the clients' files with --proposed",
    ],
    [['--proposed', prop1], 'missing --course: give the files that the learners wrote, as in --course learn1 learn2'],
    [['--course', 'nowhere', '--proposed', prop1], 'nowhere: there is no such file'],
    [['--course', folder, '--proposed', prop1], 'cannot be read (it is a folder)'],
    [
      ['--course', learn1, `${folder}/./learn1`, '--proposed', prop1],
      'learn1: this file is listed twice; expected one file for each client',
    ],
    [
      ['--course', learn1, '--proposed', prop1, '--acceptors', '4'],
      'expected a value such as "2" (2 of 3 acceptors run) or "4/5" (4 of 5 run)',
    ],
  ])('%j', async (words, reason) => {
    const { code, stdout, stderr } = await check(...words);
    expect({ code, stdout }).toEqual({ code: 2, stdout: '' });
    expect(stderr).toContain(reason);
    expect(stderr).toMatch(/^paxos-tui: [^\n]+\n$/);
  });

  test('a recording together with --course', async () => {
    const { code, stderr } = await check('run.ndjson', '--course', learn1, '--proposed', prop1);
    expect({ code, stderr }).toEqual({ code: 2, stderr: 'paxos-tui: give a recording or --course, not both\n' });
  });
});
