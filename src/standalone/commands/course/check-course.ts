/** paxos-tui check --course FILE... --proposed FILE...: checks the output files of the course's programs. */
import path from 'node:path';
import { maxOf } from '../../../collections/long-lists.js';
import {
  type CourseCheck,
  hasPassed,
  runCourseChecks,
  parseValueFile,
  type ValueFile,
} from '../../../guests/check/course/checks.js';
import { fileFormatDifferences } from '../../../guests/check/course/misprints.js';
import { exitCodes } from '../../../cli/basics/exit-codes.js';
import { exitWithUsageError } from '../../../cli/basics/say.js';
import { fileBytesMax, readUserBytes } from '../../../system/user-file.js';
import { quoteBytes } from '../../../views/words/byte-words.js';
import { printable } from '../../../views/words/printable.js';
import { formatQuantity } from '../../../views/words/words.js';

export type CheckCourseOptions = {
  readonly course?: readonly string[];
  readonly proposed?: readonly string[];
  readonly acceptors?: { readonly running: number; readonly max: number };
};

/** Checks the files. Resolves to the exit code. */
export async function checkCourse(options: CheckCourseOptions, isJson: boolean): Promise<number> {
  const { course, proposed, acceptors = { running: 3, max: 3 } } = options;
  if (course === undefined)
    return exitWithUsageError('missing --course: give the files that the learners wrote, as in --course learn1 learn2');
  if (proposed === undefined)
    return exitWithUsageError(
      'missing --proposed: give the files with the proposed values, as in --proposed prop1 prop2',
    );
  const duplicate = findDuplicate(course) ?? findDuplicate(proposed);
  if (duplicate !== null)
    return exitWithUsageError(`${duplicate}: this file is listed twice; expected one file for each client or learner`);
  const files: ValueFile[] = [];
  for (const name of [...course, ...proposed]) {
    // Values are compared byte by byte, so the files are not decoded.
    const read = readUserBytes(name, fileBytesMax.courseValues);
    if (!read.ok) return exitWithUsageError(`${name}: ${read.reason}`);
    files.push(parseValueFile(name, read.bytes.toString('latin1')));
  }
  const learnedFiles = files.slice(0, course.length);
  const submitted = files.slice(course.length);
  const checks = runCourseChecks({ learnedFiles, proposedFiles: submitted, acceptors });
  const causes = hasPassed(checks) ? [] : fileFormatDifferences(files);
  const text = isJson
    ? JSON.stringify(courseJsonReport(checks, files, causes))
    : formatCourseChecks(checks, causes).join('\n');
  process.stdout.write(`${text}\n`);
  return hasPassed(checks) ? exitCodes.success : exitCodes.propertyViolated;
}

function findDuplicate(names: readonly string[]): string | null {
  const seen = new Set<string>();
  for (const name of names) {
    const full = path.resolve(name);
    if (seen.has(full)) return name;
    seen.add(full);
  }
  return null;
}

/**
 * Formats the results. `causes` lists format problems that may explain a failed check, such as Windows line endings.
 */
export function formatCourseChecks(checks: readonly CourseCheck[], causes: readonly string[]): readonly string[] {
  const width = maxOf(checks.map(({ name }) => name.length));
  const own = checks.filter(({ number }) => number === null);
  const theirs = checks.filter(({ number }) => number !== null);
  return [
    ...theirs.flatMap((each) => courseCheckLines(each, width)),
    '',
    'extra checks, beyond the three rules of the university assignment:',
    ...own.flatMap((each) => courseCheckLines(each, width)),
    '',
    ...(causes.length === 0 ? [] : ['the checks probably failed because the files differ in format:']),
    ...causes.map((cause) => `           ${cause}`),
    ...(causes.length === 0 ? [] : ['']),
    closingText(checks),
  ].map(printable);
}

function courseCheckLines({ number, name, state, text, findings, findingCount }: CourseCheck, width: number): string[] {
  const title = number === null ? '       ' : `check ${number}`;
  const stateText = state === 'not asked' ? 'skipped' : state;
  const rest = findings.length === 0 ? 0 : findingCount - findings.length;
  return [
    `${title}  ${name.padEnd(width)}  ${stateText.padEnd(9)}  ${text}`,
    ...findings.map((finding) => `           ${finding.text}`),
    ...(rest > 0 ? [`           and ${rest} more`] : []),
  ];
}

function closingText(checks: readonly CourseCheck[]): string {
  const failed = checks.filter(({ state, mustFail }) => state === 'Failed' && !mustFail);
  if (failed.length > 0)
    return `${formatQuantity(failed.length, 'check')} failed: ${failed.map(({ name }) => name).join(', ')}`;
  const must = checks.some(({ state, mustFail }) => state === 'Failed' && mustFail);
  return must ? 'no bug found: values are missing only because the acceptors had no quorum' : 'every check is OK';
}

/** Creates the JSON report. Values go through `quoteBytes`, which escapes the bytes that JSON cannot hold. */
function courseJsonReport(
  checks: readonly CourseCheck[],
  files: readonly ValueFile[],
  causes: readonly string[],
): unknown {
  return {
    state: hasPassed(checks) ? 'OK' : 'Failed',
    ...(causes.length === 0 ? {} : { causes }),
    files: files.map(({ name, values, isTorn }) => ({ name, lines: values.length, isTorn })),
    checks: checks.map(({ findings, ...check }) => ({
      ...check,
      findings: findings.map(({ value, ...finding }) => ({
        ...finding,
        value: value === null ? null : quoteBytes(value),
      })),
    })),
  };
}
