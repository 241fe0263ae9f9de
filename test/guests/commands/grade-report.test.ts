/** The teacher's report on many submissions: on the screen, as a spreadsheet, and as a JUnit report. */
import { expect, test } from 'vitest';
import {
  gradesCsv,
  type Grade,
  isInconclusive,
  gradesJunit,
  type TestResult,
  formatGrades,
} from '../../../src/guests/commands/grade/report.js';

const tests = [
  { name: 'run', about: '' },
  { name: 'loss', about: '' },
];
const passed: TestResult = { state: 'passed', cause: null, reason: '', remarks: [], recording: null, seconds: 1.25 };
const busy: TestResult = { ...passed, state: 'too busy', cause: 'late', reason: 'others kept this machine busy' };
const wrong: TestResult = {
  ...{ ...passed, state: 'wrong', cause: 'once-each', reason: 'l1 printed "<7>" twice', recording: 'my runs/x.ndjson' },
  remarks: [
    { topic: 'flood', text: 'n1 floods the others 7 times' },
    { topic: 'flood', text: 'n2 and n3 flood the others' },
    { topic: 'exit 3', text: 'n2 ended by itself: exit 3' },
    { topic: 'exit 3', text: 'n1 ended by itself: exit 3', isInReason: true },
  ],
};
const gradeOf = (name: string, run: TestResult, loss?: TestResult, problem: string | null = null): Grade => ({
  ...{ name, problem },
  results: new Map([['run', run], ...(loss === undefined ? [] : [['loss', loss] as const])]),
});

const grades = [
  gradeOf('=ann', passed, passed),
  gradeOf('ben', wrong, busy),
  gradeOf('cem', { ...wrong, state: 'not started', reason: 'no such file', recording: null, remarks: [] }),
  { name: 'dan', problem: 'expected a folder', results: new Map() },
];

test('the table shows each result, followed by the failures and by one remark of each kind', () => {
  expect(formatGrades(grades, tests)).toEqual([
    'submission  run       loss      passed',
    '=ann        ok        ok        2 of 2',
    'ben         WRONG     too busy  0 of 2',
    'cem         no start  -         0 of 2',
    'dan         -         -         0 of 2',
    ...['', 'ben', '  test "run": l1 printed "<7>" twice', "    paxos-tui replay 'my runs/x.ndjson'"],
    ...['  test "loss": others kept this machine busy', '  also: n1 floods the others 7 times'],
    ...['', 'cem', '  test "run": no such file'],
    ...['', 'dan', '  expected a folder'],
  ]);
});

test('the CSV escapes names that look like formulas, and quotation marks', () => {
  expect(gradesCsv(grades, tests).split('\r\n')).toEqual([
    'submission,passed,tests,run,loss,notes',
    "'=ann,2,2,passed,passed,",
    'ben,0,2,wrong,too busy,"run: l1 printed ""<7>"" twice; loss: others kept this ' +
      'machine busy; n1 floods the others 7 times"',
    'cem,0,2,not started,not run,run: no such file',
    'dan,0,2,not run,not run,expected a folder',
    '',
  ]);
});

test('the JUnit report shows a test that could not be judged as an error, never as passed', () => {
  const report = gradesJunit(grades, tests);
  expect(report).toContain('<testsuite name="=ann" tests="2" failures="0" errors="0">');
  expect(report).toContain('<testcase classname="=ann" name="run" time="1.3"/>');
  expect(report).toContain('<testsuite name="ben" tests="2" failures="1" errors="1">');
  expect(report).toContain('<failure message="l1 printed &quot;&lt;7&gt;&quot; twice" type="wrong">paxos-tui replay ');
  expect(report).toContain('<testsuite name="cem" tests="2" failures="0" errors="2">');
  expect(report).toContain('<testcase classname="cem" name="loss"><error message="not run"/></testcase>');
  expect(report).toContain('<testcase classname="dan" name="run"><error message="expected a folder"/></testcase>');
});

test.each([
  [true, gradeOf('a', busy, passed)],
  [false, gradeOf('a', busy, wrong)],
  [false, gradeOf('a', busy, busy, 'the grading was broken off')],
])('a grade is inconclusive only if a busy machine is the sole cause of its failures: %s', (isBusyAlone, grade) => {
  expect(isInconclusive(grade)).toBe(isBusyAlone);
});

test('a search that has passed says what it tried, in each report', () => {
  const searched = [gradeOf('ann', passed, { ...passed, reason: 'tried 7 schedules' })];
  expect(formatGrades(searched, tests).slice(1)).toEqual([
    'ann         ok   ok    2 of 2',
    ...['', 'ann', '  test "loss": tried 7 schedules'],
  ]);
  expect(gradesCsv(searched, tests)).toContain('ann,2,2,passed,passed,loss: tried 7 schedules');
  expect(gradesJunit(searched, tests)).toContain('time="1.3"><system-out>tried 7 schedules</system-out></testcase>');
});
