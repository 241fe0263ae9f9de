/** The verdict of a run, as lines of text and as an exit code. */
import { isAsExpected } from '../../checker/expectation.js';
import { assumedLines, unclaimedFaults, type Verdict, type Violation } from '../../checker/verdict/verdict.js';
import type { LearnerOutputCheck } from '../../views/cluster/course-checks.js';
import { printable } from '../../views/words/printable.js';
import { formatQuantity } from '../../views/words/words.js';
import { exitCodes } from '../basics/exit-codes.js';
import type { RunOptions } from '../basics/run-options.js';
import type { RunResult } from './watch.js';

export function exitCodeOf(verdict: Verdict, { expectation, isSavedEarly }: RunResult): number {
  if (verdict.state === 'violated' || isSavedEarly === true) return exitCodeOfVerdict(verdict);
  if (expectation.state === 'unknown') return exitCodes.verdictUnknown;
  if (expectation.state !== 'held') return exitCodes.notInTime;
  return exitCodeOfVerdict(verdict);
}

export function exitCodeOfVerdict({ state, isCheckSwitchedOff }: Verdict): number {
  if (state === 'violated') return exitCodes.propertyViolated;
  return state === 'holds' || isCheckSwitchedOff === true ? exitCodes.success : exitCodes.verdictUnknown;
}

/** Prints whether the run had its expected outcome. This is an early notice; `printResult` repeats it at the end. */
export function printExpectation(result: RunResult): void {
  process.stdout.write(`${printable(expectationText(result))}\n`);
}

/** `caveat` is the rest of the sentence that reports a violation. */
type FinalResult = RunResult & { readonly caveat?: string };

/** Prints the final verdict. It is the last output, so `tail` shows it. */
export function printResult(verdict: Verdict, result: FinalResult, seedText: string, options: RunOptions): void {
  const { notChecked, progress = { state: 'holds' } } = verdict;
  const checked = verdict.checked.filter((name) => name !== 'progress' || progress.state === 'holds');
  const safety = {
    holds: 'safety holds: no property was violated',
    violated: violatedText(verdict.violations, verdict.violationCount) + (result.caveat ?? ''),
    unknown: `safety ${verdict.isCheckSwitchedOff === true ? 'was not checked' : 'is unknown'}: ${verdict.unknown[0]}`,
  }[verdict.state];
  const unchecked =
    notChecked.length === 0 || checked.length === 0
      ? []
      : [`not checked: ${notChecked.join(', ')} (${notCheckedReason(notChecked)})`];
  // A violation, or whatever blocks progress, is a likelier cause than the time limit or a warning.
  const hasCause = verdict.state === 'violated' || progress.state === 'blocked';
  const hasNoReason = result.stuck === null || (hasCause && result.isGuess === true);
  const reason = hasNoReason ? [] : [`why: ${result.stuck}`];
  printLines(
    [
      ...unclaimedFaults(verdict),
      ...violationLines(verdict),
      ...(verdict.state === 'holds' ? [`checked: ${checked.join(', ')}`] : []),
      ...assumedLines(verdict),
      safety,
      ...(progress.state === 'holds' || verdict.state !== 'holds'
        ? []
        : [`progress is ${progress.state}: ${progress.text}`]),
      ...unchecked,
      ...(verdict.limits ?? []),
      ...(result.checks ?? []).map((check) => courseCheckText(check, result)),
      // After a violation, do not print "the outcome is as expected". It would read like a success.
      verdict.state === 'violated' && isAsExpected(result.expectation)
        ? result.expectation.text
        : expectationText(result),
      ...reason,
      `seed ${seedText}`,
    ],
    options,
  );
}

export const violationLines = ({ violations }: Verdict): readonly string[] =>
  violations.flatMap(({ property, text, evidence }) => [
    `VIOLATED ${property}: ${text}`,
    ...evidence.map(({ atMs, text: shown }) => `  ${(atMs / 1000).toFixed(3)} s: ${shown}`),
  ]);

/** Whether any of the violations concerns safety. `progress` is the only property that does not. */
export const isSafetyViolated = (violations: readonly Violation[]): boolean =>
  violations.some(({ property }) => property !== 'progress');

/** Summarizes the violations in one line. Says "safety is VIOLATED" unless the cluster merely got stuck. */
export const violatedText = (violations: readonly Violation[], violationCount: number): string =>
  isSafetyViolated(violations)
    ? `safety is VIOLATED: ${formatQuantity(violationCount, 'violation')}`
    : 'progress is VIOLATED: the cluster got stuck. No safety violation was found';

/** Formats the seed of a run of real processes, with a note that the same seed gives only a similar run. */
export const liveSeedText = (seed: number): string =>
  `${seed} (--seed ${seed} gives a similar run: same random choices, different timing)`;

export const notCheckedReason = (names: readonly string[]): string =>
  names.every((name) => name === 'bank-total')
    ? 'this property applies only to the app "bank"'
    : 'the recording has too little detail, or the property does not apply to this run';

/**
 * Formats a check as the course's own script does. That script prints only "OK" or "Failed!", so an unclear result
 * becomes "Failed!", unless the end of the run is unknown.
 */
function courseCheckText({ name, state, text }: LearnerOutputCheck, result: RunResult): string {
  const isEndUnknown = result.expectation.state === 'unknown' || result.isSavedEarly === true;
  if (state === 'open' && isEndUnknown) return `${name}: unknown (${text})`;
  return `${name}: ${state === 'OK' ? 'OK' : 'Failed!'} (${text})`;
}

function expectationText({ expectation, isSavedEarly }: RunResult): string {
  const { state, text } = expectation;
  if (isSavedEarly === true) return `the outcome was still open: ${text}`;
  if (state === 'unknown') return `the final outcome is unknown: ${text}`;
  return `the outcome is ${isAsExpected(expectation) ? 'as expected' : 'not as expected'}: ${text}`;
}

/** Prints lines on stdout, or on stderr if stdout is used for the trace. */
export function printLines(lines: readonly string[], options: RunOptions): void {
  const output = options.json === true ? process.stderr : process.stdout;
  output.write(lines.map((line) => `${printable(line)}\n`).join(''));
}
