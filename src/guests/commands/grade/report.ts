/** Formats the results of all submissions as a table, as CSV and as a JUnit report. */
import { maxOf } from '../../../collections/long-lists.js';
import { escapeXml } from '../../../recording/diagram/svg-element.js';
import { csvOf } from '../../../views/words/csv.js';
import { printable } from '../../../views/words/printable.js';
import { shellQuoted, formatQuantity } from '../../../views/words/words.js';
import type { Attempt, GradeTest } from './attempt.js';
import { ownCommand } from '../../../system/own-command.js';

export type Grade = {
  readonly name: string;
  /** One sentence that says why the submission could not be tested, or null. */
  readonly problem: string | null;
  /** Results by name of the test. A test that was not run has no result. */
  readonly results: ReadonlyMap<string, TestResult>;
};

export type TestResult = Attempt & { readonly seconds: number };

const resultLabels = {
  passed: 'ok',
  failed: 'FAILED',
  wrong: 'WRONG',
  unknown: 'unknown',
  'not started': 'no start',
  'too busy': 'too busy',
} as const;
const notRunLabel = '-';

const resultLabelOf = (result: TestResult | undefined): string =>
  result === undefined ? notRunLabel : resultLabels[result.state];

export const countPassed = ({ results }: Grade): number =>
  [...results.values()].filter(({ state }) => state === 'passed').length;

/** For a submission that did not pass all tests: whether the other tests merely have no verdict. */
export const isInconclusive = ({ problem, results }: Grade): boolean =>
  problem === null &&
  [...results.values()].every(({ state }) => state !== 'failed' && state !== 'wrong' && state !== 'not started');

/**
 * Formats a table with a row for each submission. Below it are the problems of each submission, with the commands that
 * open the recordings.
 */
export function formatGrades(grades: readonly Grade[], tests: readonly GradeTest[]): readonly string[] {
  const rows = grades.map((grade) => [
    grade.name,
    ...tests.map(({ name }) => resultLabelOf(grade.results.get(name))),
    `${countPassed(grade)} of ${tests.length}`,
  ]);
  const all = [['submission', ...tests.map(({ name }) => name), 'passed'], ...rows];
  const widths = (all[0] ?? []).map((_, column) => maxOf(all.map((row) => row[column]?.length ?? 0)));
  const table = all.map((row) =>
    row
      .map((cell, column) => cell.padEnd(widths[column] ?? 0))
      .join('  ')
      .trimEnd(),
  );
  return [...table, ...grades.flatMap(formatFailures)].map(printable);
}

function formatFailures({ name, problem, results }: Grade): readonly string[] {
  const explained = [...results].filter(([, result]) => needsSentence(result));
  const remarks = distinctRemarks(results);
  if (problem === null && explained.length === 0 && remarks.length === 0) return [];
  return [
    '',
    name,
    ...(problem === null ? [] : [`  ${problem}`]),
    ...explained.flatMap(([test, result]) => [
      `  test "${test}": ${result.reason}`,
      ...replayCommands(result).map((command) => `    ${command}`),
    ]),
    ...remarks.map((remark) => `  also: ${remark}`),
  ];
}

const needsSentence = ({ state, reason }: TestResult): boolean => state !== 'passed' || reason !== '';

/** Returns the commands that show a failure: in the dashboard, and by playing its schedule again. */
const replayCommands = ({ recording, schedule }: TestResult): readonly string[] => [
  ...(recording === null ? [] : [`${ownCommand} replay ${shellQuoted([recording])}`]),
  ...(schedule === undefined ? [] : [schedule.command]),
];

/** Returns one remark of each topic, unless a test's failure reason covers it. */
function distinctRemarks(results: Grade['results']): readonly string[] {
  const remarks = [...results.values()].flatMap((result) => result.remarks);
  return [...Map.groupBy(remarks, ({ topic }) => topic).values()]
    .filter((ofTopic) => ofTopic.every(({ isInReason }) => isInReason !== true))
    .flatMap(([first]) => first?.text ?? []);
}

export function gradesCsv(grades: readonly Grade[], tests: readonly GradeTest[]): string {
  const rows = grades.map((grade) => [
    grade.name,
    String(countPassed(grade)),
    String(tests.length),
    ...tests.map(({ name }) => grade.results.get(name)?.state ?? 'not run'),
    [
      ...(grade.problem === null ? [] : [grade.problem]),
      ...[...grade.results].flatMap(([name, result]) => [
        ...(needsSentence(result) ? [`${name}: ${result.reason}`] : []),
        ...(result.schedule === undefined ? [] : [`the schedule is in ${result.schedule.file}`]),
      ]),
      ...distinctRemarks(grade.results),
    ].join('; '),
  ]);
  const head = ['submission', 'passed', 'tests', ...tests.map(({ name }) => name), 'notes'];
  return csvOf([head, ...rows]);
}

/**
 * Formats a JUnit report with one suite for each submission. A test that was not run is reported as an error, so that
 * it is not overlooked.
 */
export function gradesJunit(grades: readonly Grade[], tests: readonly GradeTest[]): string {
  const suites = grades.map((grade) => {
    const cases = tests.map(({ name }) => junitTestCase(grade, name));
    const count = (tag: string): number => cases.filter((each) => each.includes(`<${tag} `)).length;
    const totals = `tests="${tests.length}" failures="${count('failure')}" errors="${count('error')}"`;
    return [`  <testsuite name="${escapeXml(grade.name)}" ${totals}>`, ...cases, '  </testsuite>'].join('\n');
  });
  const opening = `<testsuites name="paxos-tui grade" tests="${grades.length * tests.length}">`;
  return ['<?xml version="1.0" encoding="UTF-8"?>', opening, ...suites, '</testsuites>', ''].join('\n');
}

function junitTestCase({ name, problem, results }: Grade, test: string): string {
  const result = results.get(test);
  const opening = `    <testcase classname="${escapeXml(name)}" name="${escapeXml(test)}"`;
  if (result === undefined) return `${opening}><error message="${escapeXml(problem ?? 'not run')}"/></testcase>`;
  const timed = `${opening} time="${result.seconds.toFixed(1)}"`;
  if (!needsSentence(result)) return `${timed}/>`;
  if (result.state === 'passed') return `${timed}><system-out>${escapeXml(result.reason)}</system-out></testcase>`;
  const tag = result.state === 'failed' || result.state === 'wrong' ? 'failure' : 'error';
  const commands = replayCommands(result).map(escapeXml).join('\n');
  const failure = `<${tag} message="${escapeXml(result.reason)}" type="${result.state}">${commands}</${tag}>`;
  return `${timed}>${failure}</testcase>`;
}

export function closingText(grades: readonly Grade[], tests: readonly GradeTest[]): string {
  const whole = grades.filter((grade) => countPassed(grade) === tests.length).length;
  return `${whole} of ${formatQuantity(grades.length, 'submission')} passed every test`;
}
