/**
 * Checks solutions to a university course's atomic broadcast assignment, by comparing the files of proposed and learned
 * values. This file implements the course's own three checks. It adds further checks, since a program can pass those
 * three without implementing consensus.
 */
import { quoteBytes } from '../../../views/words/byte-words.js';
import { formatList, formatQuantity } from '../../../views/words/words.js';

export type CourseFinding = {
  readonly file: string;
  /** Number of the line, from 1. Null if the finding is about the whole file. */
  readonly line: number | null;
  /** The value, with one character for each byte. Null if the finding does not concern a particular value. */
  readonly value: string | null;
  /** Describes the finding to the user, in a sentence without a full stop. */
  readonly text: string;
};

/** Number of findings that are kept. Further ones are only counted. */
const keptFindingsMax = 8;

class Findings {
  readonly firstFindings: CourseFinding[] = [];
  count = 0;

  /** Counts a finding. Only the first few are built and kept, since a file may have a million. */
  add(finding: () => CourseFinding): void {
    this.count++;
    if (this.firstFindings.length < keptFindingsMax) this.firstFindings.push(finding());
  }
}

/** A file with one value on each line. Each byte of a value is one character (U+0000 to U+00FF). */
export type ValueFile = {
  readonly name: string;
  readonly values: readonly string[];
  /** Whether the last line has no newline, so that its value may be cut off. */
  readonly isTorn: boolean;
};

export function parseValueFile(name: string, bytes: string): ValueFile {
  const values = bytes.split('\n');
  const isTorn = values.at(-1) !== '';
  if (!isTorn) values.pop();
  return { name, values, isTorn };
}

type Tally = {
  readonly count: number;
  /** The file and line in which the value occurs first. */
  readonly file: ValueFile;
  readonly line: number;
};

/** Counts each value in all these files together. */
function tallyValues(files: readonly ValueFile[]): ReadonlyMap<string, Tally> {
  const tallies = new Map<string, { count: number; file: ValueFile; line: number }>();
  for (const file of files) {
    let line = 0;
    for (const value of file.values) {
      line++;
      const known = tallies.get(value);
      if (known === undefined) tallies.set(value, { count: 1, file, line });
      else known.count++;
    }
  }
  return tallies;
}

type TallyByValue = ReadonlyMap<string, Tally>;

/** Check 2: finds learned lines that were never proposed. */
function findUnproposedLines(learned: ValueFile, proposed: TallyByValue, findings: Findings): void {
  const { name, values } = learned;
  for (const [index, value] of values.entries()) {
    if (proposed.has(value)) continue;
    findings.add(() => {
      const line = index + 1;
      const text = `${name}, line ${line}: ${quoteBytes(value)} was never proposed${tornLineText(learned, index)}`;
      return { file: name, line, value, text };
    });
  }
}

const tornLineText = ({ isTorn, values }: ValueFile, index: number): string =>
  isTorn && index === values.length - 1 ? '; this line has no line break, so it may be incomplete' : '';

/** Check 3: finds proposed values that were not learned. */
function findMissingValues(
  { name }: ValueFile,
  learned: TallyByValue,
  proposed: TallyByValue,
  findings: Findings,
): void {
  for (const [value, { count, file, line }] of proposed) {
    if (learned.has(value)) continue;
    const where = `${file.name}, line ${line}${count === 1 ? '' : `, proposed ${count} times`}`;
    findings.add(() => ({ file: name, line: null, value, text: `${name} lacks ${quoteBytes(value)} (${where})` }));
  }
}

/** An additional check: a value that was proposed twice must be learned twice. */
function findWrongCounts(learned: ValueFile, counts: TallyByValue, proposed: TallyByValue, findings: Findings): void {
  const { name } = learned;
  const wrong = new Map<string, number>();
  for (const [value, { count }] of counts) {
    const wanted = proposed.get(value)?.count;
    if (wanted !== undefined && wanted !== count) wrong.set(value, wanted);
  }
  if (wrong.size === 0) return;
  const seen = new Map<string, number>();
  for (const [index, value] of learned.values.entries()) {
    const wanted = wrong.get(value);
    if (wanted === undefined) continue;
    const times = (seen.get(value) ?? 0) + 1;
    seen.set(value, times);
    const count = counts.get(value)?.count ?? 0;
    // Report each value at only one line of the learner's output. Suppose that "x" was proposed 3 times:
    // - If the learner printed "x" 5 times, we point to the 4th "x".
    // - If the learner printed "x" 2 times, we point to the last "x".
    if (times !== Math.min(wanted + 1, count)) continue;
    const line = index + 1;
    const than = count > wanted ? 'too often' : 'too rarely';
    findings.add(() => {
      const counted = `learned ${timesText(count)}, proposed ${timesText(wanted)}`;
      return { file: name, line, value, text: `${name}, line ${line}: ${quoteBytes(value)} ${than}: ${counted}` };
    });
  }
}

export function timesText(count: number): string {
  if (count === 1) return 'once';
  return count === 2 ? 'twice' : `${count} times`;
}

/** Check 1: finds the first difference between the files of two learners; null if they are the same. */
export function findOrderDifference(one: ValueFile, other: ValueFile): CourseFinding | null {
  const length = Math.min(one.values.length, other.values.length);
  let index = 0;
  while (index < length && one.values[index] === other.values[index]) index++;
  if (index < length) return differingLineFinding(one, other, index);
  if (one.values.length !== other.values.length) {
    return one.values.length > length ? prefixFinding(other, one) : prefixFinding(one, other);
  }
  if (one.isTorn === other.isTorn) return null;
  const [torn, whole] = one.isTorn ? [one, other] : [other, one];
  const text = `line ${index} ends with a line break in ${whole.name}, but not in ${torn.name}`;
  return { file: torn.name, line: index, value: torn.values.at(-1) ?? null, text };
}

function prefixFinding(short: ValueFile, long: ValueFile): CourseFinding {
  const at = short.values.length;
  const value = long.values[at] ?? '';
  const more = formatQuantity(long.values.length - at, 'more line');
  const text =
    at === 0
      ? `${short.name} is empty, but ${long.name} has ${formatQuantity(long.values.length, 'line')}`
      : `${short.name} ends after line ${at}, but ${long.name} has ${more}, beginning with ${quoteBytes(value)}`;
  return { file: short.name, line: at + 1, value, text };
}

function differingLineFinding(one: ValueFile, other: ValueFile, index: number): CourseFinding {
  const mine = one.values[index] ?? '';
  const theirs = other.values[index] ?? '';
  const line = index + 1;
  const both = `${one.name} has ${quoteBytes(mine)}, ${other.name} has ${quoteBytes(theirs)}`;
  const text = `line ${line}: ${both}; ${describeDifference(one, other, index)}`;
  return { file: other.name, line, value: theirs, text };
}

/** Describes how the two files differ, starting at line `index`. */
function describeDifference(one: ValueFile, other: ValueFile, index: number): string {
  if (isTornLine(other, one, index)) return `line ${index + 1} of ${other.name} is cut short`;
  if (isTornLine(one, other, index)) return `line ${index + 1} of ${one.name} is cut short`;
  const mine = tallyValues([one]);
  const theirs = tallyValues([other]);
  const lacking = missingLines(mine, theirs);
  const surplus = missingLines(theirs, mine);
  if (lacking.count === 0 && surplus.count === 0) return describeOrderDifference(one, other, index);
  const lacks =
    `${other.name} lacks ${formatQuantity(lacking.count, 'line')} of ` + `${one.name}${firstMissingText(lacking, one)}`;
  const has =
    `${other.name} has ${formatQuantity(surplus.count, 'line')} that ${one.name} ` +
    `lacks${firstMissingText(surplus, other)}`;
  if (surplus.count === 0) return lacks;
  return lacking.count === 0 ? has : `${lacks}; ${has}`;
}

const isTornLine = (torn: ValueFile, whole: ValueFile, index: number): boolean =>
  torn.isTorn && index === torn.values.length - 1 && whole.values[index]?.startsWith(torn.values[index] ?? '') === true;

function describeOrderDifference(one: ValueFile, other: ValueFile, first: number): string {
  let count = 0;
  let last = first;
  for (let index = first; index < one.values.length; index++) {
    if (one.values[index] === other.values[index]) continue;
    count++;
    last = index;
  }
  if (count === 2) return `lines ${first + 1} and ${last + 1} are swapped`;
  return (
    `both files have the same values, but in a different order (${count} lines differ; ` +
    `the last difference is in line ${last + 1})`
  );
}

type MissingLines = {
  readonly count: number;
  readonly first: { readonly value: string; readonly line: number } | null;
};

/**
 * Compares the lines of two files. Returns how many lines of `here` are missing in `there`, and the first missing line.
 * Duplicates count: if `here` has a line three times and `there` has it once, two lines are missing.
 */
function missingLines(here: ReadonlyMap<string, Tally>, there: ReadonlyMap<string, Tally>): MissingLines {
  let count = 0;
  let first: MissingLines['first'] = null;
  for (const [value, { count: times, line }] of here) {
    const lacking = times - (there.get(value)?.count ?? 0);
    if (lacking <= 0) continue;
    count += lacking;
    first ??= { value, line };
  }
  return { count, first };
}

const firstMissingText = ({ count, first }: MissingLines, { name }: ValueFile): string =>
  first === null
    ? ''
    : `, ${count === 1 ? '' : 'such as '}${quoteBytes(first.value)} (${name}, first in line ${first.line})`;

export type CourseCheckName =
  'same-order' | 'only-proposed' | 'all-learned' | 'as-often' | 'whole-lines' | 'nothing-learned';

export type CourseCheck = {
  readonly name: CourseCheckName;
  /** The check's number in the course assignment; null for a check that we added. */
  readonly number: 1 | 2 | 3 | null;
  readonly state: 'OK' | 'Failed' | 'not asked';
  /**
   * Whether a failure of this check is the correct outcome. For example, if too few acceptors are running for a quorum,
   * the check that all values were learned must fail.
   */
  readonly mustFail: boolean;
  /** Describes the check's outcome to the user, in a sentence without a full stop. */
  readonly text: string;
  readonly findings: readonly CourseFinding[];
  readonly findingCount: number;
};

export type CourseRun = {
  readonly learnedFiles: readonly ValueFile[];
  readonly proposedFiles: readonly ValueFile[];
  readonly acceptors: { readonly running: number; readonly max: number };
};

/** Returns the checks in the order in which they are shown. */
export function runCourseChecks({ learnedFiles, proposedFiles, acceptors }: CourseRun): readonly CourseCheck[] {
  const { running, max } = acceptors;
  const isDecidable = running > max / 2;
  const files: CheckedFiles = {
    learned: learnedFiles.map((file) => ({ file, counts: tallyValues([file]) })),
    proposed: tallyValues(proposedFiles),
    submittedLineCount: proposedFiles.reduce((sum, { values }) => sum + values.length, 0),
    fileNames: formatList(learnedFiles.map(({ name }) => name)),
    tooFewAcceptorsText: isDecidable ? null : `${running} of ${max} acceptors running`,
  };
  const always = [
    checkSameOrder(files),
    checkOnlyProposed(files),
    checkAllLearned(files),
    checkValueCounts(files),
    checkWholeLines(files),
  ];
  return isDecidable ? always : [...always, checkNothingLearned(files)];
}

/** Whether no check failed. Expected failures (`mustFail`) are ignored. */
export const hasPassed = (checks: readonly CourseCheck[]): boolean =>
  checks.every(({ state, mustFail }) => state !== 'Failed' || mustFail);

type CheckedFiles = {
  readonly learned: readonly { readonly file: ValueFile; readonly counts: TallyByValue }[];
  readonly proposed: TallyByValue;
  readonly submittedLineCount: number;
  readonly fileNames: string;
  /** Describes the lack of a quorum, such as "1 of 3 acceptors running". Null if there was a quorum. */
  readonly tooFewAcceptorsText: string | null;
};

function checkSameOrder({ learned, fileNames }: CheckedFiles): CourseCheck {
  const findings = new Findings();
  const [first, ...others] = learned.map(({ file }) => file);
  if (first === undefined || others.length === 0) {
    return createSkippedCheck(
      'same-order',
      1,
      `there is only one learner (${fileNames}), so there is nothing to compare`,
    );
  }
  for (const other of others) {
    const found = findOrderDifference(first, other);
    if (found !== null) findings.add(() => found);
  }
  const size = first.values.length;
  const same =
    size === 0
      ? `${fileNames} are empty`
      : `the learners' files ${fileNames} hold the same ${formatQuantity(size, 'line')} in the same order`;
  const odd = findings.firstFindings.map(({ file }) => file);
  const different = `${formatList(odd)} ${odd.length === 1 ? 'differs' : 'differ'} from ${first.name}`;
  return createCheck(
    'same-order',
    1,
    findings,
    same,
    others.length === 1 ? `${fileNames} are not the same` : different,
  );
}

function checkOnlyProposed({ learned, proposed }: CheckedFiles): CourseCheck {
  const findings = new Findings();
  for (const { file } of learned) findUnproposedLines(file, proposed, findings);
  const size = learned.reduce((sum, { file }) => sum + file.values.length, 0);
  const good =
    size === 0 ? 'nothing was learned' : `every learned value was proposed (${formatQuantity(size, 'value')} checked)`;
  return createCheck(
    'only-proposed',
    2,
    findings,
    good,
    `${formatQuantity(findings.count, 'learned line')} ${findings.count === 1 ? 'was' : 'were'} never proposed`,
  );
}

function checkAllLearned({ learned, proposed, fileNames, tooFewAcceptorsText }: CheckedFiles): CourseCheck {
  const findings = new Findings();
  const lacking = new Map<string, number>();
  for (const { file, counts } of learned) {
    const before = findings.count;
    findMissingValues(file, counts, proposed, findings);
    if (findings.count > before) lacking.set(file.name, findings.count - before);
  }
  const each = [...lacking].map(([name, count]) => `${name} lacks ${count}`);
  const of = `of ${formatQuantity(proposed.size, 'distinct proposed value')}`;
  const good = `${fileNames} ${learned.length === 1 ? 'holds' : 'hold'} each ${of}`;
  const isNothing = learned.every(({ file }) => file.values.length === 0);
  const bad =
    tooFewAcceptorsText !== null && isNothing
      ? `this failure is expected. With only ${tooFewAcceptorsText}, there is no quorum, so nothing was learned`
      : `${formatList(each)} ${of}`;
  // Without a quorum, nothing can be learned. So we do not list the unlearned values.
  const kept = tooFewAcceptorsText !== null && isNothing ? [] : findings.firstFindings;
  return {
    ...createCheck('all-learned', 3, findings, good, bad),
    findings: kept,
    mustFail: tooFewAcceptorsText !== null,
  };
}

function checkValueCounts({ learned, proposed, submittedLineCount, tooFewAcceptorsText }: CheckedFiles): CourseCheck {
  if (tooFewAcceptorsText !== null)
    return createSkippedCheck(
      'as-often',
      null,
      `counting how often each value was learned needs a quorum, and this run had only ${tooFewAcceptorsText}`,
    );
  const findings = new Findings();
  for (const { file, counts } of learned) findWrongCounts(file, counts, proposed, findings);
  const lines = formatQuantity(submittedLineCount, 'line');
  const good = `each value was learned exactly as often as it was proposed (${lines} in all)`;
  // A value that was never proposed, or never learned, has a wrong count too. So the check `as-often` fails. We do not
  // list these values again, because `checkOnlyProposed` and `checkAllLearned` already list them.
  const hasOthers = learned.some(({ counts }) => !haveSameValues(counts, proposed));
  const rule = 'each value must be learned as often as it was proposed';
  const others = 'some values were learned but never proposed, or proposed but never learned';
  const bad = `${rule}, but the count is wrong in ${formatQuantity(findings.count, 'case')}`;
  const found = createCheck('as-often', null, findings, good, findings.count === 0 ? others : bad);
  return hasOthers && findings.count === 0 ? { ...found, state: 'Failed', text: others } : found;
}

const haveSameValues = (one: TallyByValue, other: TallyByValue): boolean =>
  one.size === other.size && [...one.keys()].every((value) => other.has(value));

function checkWholeLines({ learned, fileNames }: CheckedFiles): CourseCheck {
  const findings = new Findings();
  for (const { file } of learned) {
    if (!file.isTorn) continue;
    const line = file.values.length;
    const value = file.values.at(-1) ?? '';
    const text = `${file.name}, line ${line}: the last line ${quoteBytes(value)} may be cut off (no line break)`;
    findings.add(() => ({ file: file.name, line, value, text }));
  }
  const good = `every line of ${fileNames} is complete (it ends with a line break)`;
  return createCheck(
    'whole-lines',
    null,
    findings,
    good,
    `in ${formatQuantity(findings.count, 'file')}, the last line has no line break`,
  );
}

function checkNothingLearned({ learned, fileNames, tooFewAcceptorsText }: CheckedFiles): CourseCheck {
  const findings = new Findings();
  for (const { file } of learned) {
    const { name, values } = file;
    const [value] = values;
    if (value === undefined) continue;
    const rest = values.length === 1 ? '' : `; the file has ${formatQuantity(values.length - 1, 'more value')}`;
    const how = `without a quorum (only ${tooFewAcceptorsText})`;
    const text = `${name}, line 1: ${quoteBytes(value)} was learned ${how}${rest}`;
    findings.add(() => ({ file: name, line: 1, value, text }));
  }
  const verb = learned.length === 1 ? 'is' : 'are';
  const good = `${fileNames} ${verb} empty. This is correct: with only ${tooFewAcceptorsText}, there is no quorum`;
  return createCheck(
    'nothing-learned',
    null,
    findings,
    good,
    `a learner printed a value, although there was no quorum (only ${tooFewAcceptorsText})`,
  );
}

function createCheck(
  name: CourseCheckName,
  number: CourseCheck['number'],
  findings: Findings,
  good: string,
  bad: string,
): CourseCheck {
  const isGood = findings.count === 0;
  const [state, text] = isGood ? (['OK', good] as const) : (['Failed', bad] as const);
  return { name, number, state, mustFail: false, text, findings: findings.firstFindings, findingCount: findings.count };
}

const createSkippedCheck = (name: CourseCheckName, number: CourseCheck['number'], text: string): CourseCheck => ({
  name,
  number,
  state: 'not asked',
  mustFail: false,
  text,
  findings: [],
  findingCount: 0,
});
