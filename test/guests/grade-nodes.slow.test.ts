/** Grading when each submission is a single node program: which files count as programs, and the report. */
import { chmodSync, copyFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, expect, test } from 'vitest';
import { uniqueFileNames, submissionNames } from '../../src/guests/commands/grade/grade.js';
import { firstLineProblem } from '../../src/guests/programs/program-file.js';
import { run } from '../cli/program.js';

const folder = mkdtempSync(path.join(tmpdir(), 'paxos-tui-grade-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** Creates a submission whose node.sh is a copy of fixtures/echo.sh with this file mode. */
function submit(name: string, mode: number): string {
  const place = path.join(folder, name);
  mkdirSync(place);
  copyFileSync(fileURLToPath(new URL('fixtures/echo.sh', import.meta.url)), path.join(place, 'node.sh'));
  chmodSync(path.join(place, 'node.sh'), mode);
  return place;
}

test.concurrent('the program in each folder is graded, and one that cannot start is reported', async () => {
  const [ann, ben, cem] = [submit('ann', 0o755), submit('ben', 0o644), submit('cem', 0o755)];
  writeFileSync(path.join(cem, 'node.sh'), '#!/bin/sh\r\n');
  const csv = path.join(folder, 'grades.csv');
  const words = ['-w', 'echo', '--bin', 'node.sh', '--node-count', '2', '--only', 'calm', '--csv', csv];
  const { code, stdout, stderr } = await run('grade', ann, ben, cem, ...words);
  expect(stdout).toMatch(/^ann +ok +1 of 1$/m);
  // Ben passes without the execute permission, since archives often lose it.
  expect(stdout).toMatch(/^ben +ok +1 of 1$/m);
  expect(stdout).toMatch(/also: node\.sh is not executable, but paxos-tui can still run it\. .*, run: chmod \+x /);
  expect(stdout).toMatch(/^cem +- +0 of 1$/m);
  expect(stderr).toMatch(/cem\/node\.sh: the file has Windows line endings, which break its #! line/);
  expect(readFileSync(csv, 'utf8')).toMatch(/^ann,1,1,passed,/m);
  expect(code).toBe(1);
});

test.concurrent('transactions are judged by the consistency model that the exercise asks for', async () => {
  const program = path.join(folder, 'late.sh');
  const fixture = fileURLToPath(new URL('fixtures/transactions.mjs', import.meta.url));
  writeFileSync(program, `#!/bin/sh\nexec '${process.execPath}' '${fixture}' late\n`, { mode: 0o755 });
  const words = ['-w', 'txn-rw-register', '--node-count', '2', '--only', 'calm'];
  const results = await Promise.all([
    run('grade', program, ...words),
    run('grade', program, ...words, '--consistency-models', 'read-committed'),
  ]);
  expect(results.map(({ stdout }) => /(?:WRONG|ok) +\d of 1/.exec(stdout)?.[0])).toEqual([
    expect.stringMatching(/^WRONG +0 of 1$/),
    expect.stringMatching(/^ok +1 of 1$/),
  ]);
});

test.each([
  ['the part of the path that differs', ['x/ann/node.py', 'x/ben/node.py'], ['ann', 'ben']],
  ['their last part', ['x/ann', './ben/'], ['ann', 'ben']],
  ['the file name if there is only one', ['x/node.py'], ['node.py']],
  [
    'the whole path if that part is ambiguous',
    ['x/ann/node.py', 'y/ann/node.py', 'z/ben/node.py'],
    ['x/ann/node.py', 'y/ann/node.py', 'ben'],
  ],
])('submissions are named by %s', (_name, submissions, names) => {
  expect(submissionNames(submissions)).toEqual(names);
});

test('recordings of two submissions never get the same file name', () => {
  expect(uniqueFileNames(['Ö. Müller', 'Ä. Möller', 'a b', 'a&b'])).toEqual(['Ö.-Müller', 'Ä.-Möller', 'a-b', 'a-b-']);
});

test.each([
  ['#!/usr/bin/env python3\r\nimport sys\r\n', /Windows line endings/],
  ['#!/nowhere/python3 -u\n', /asks for the interpreter \/nowhere\/python3, which does not exist/],
  ['#! /bin/sh -e\n', null],
  ['print("hi")\n', null],
])('the #! line is checked before a program is started: %j', (text, problem) => {
  const file = path.join(folder, 'script');
  writeFileSync(file, text);
  expect(firstLineProblem(file)).toEqual(problem === null ? null : expect.stringMatching(problem));
});
