/** paxos-tui sim ./my-protocol.js --steps run.ndjson: takes the steps of a recording again. */
import { exitCodes } from '../../../cli/basics/exit-codes.js';
import { assumedLines, unclaimedFaults } from '../../../checker/verdict/verdict.js';
import { exitCodeWithRecording } from '../../../cli/output/record-file.js';
import { printLines, violationLines } from '../../../cli/output/verdict-lines.js';
import { shellQuoted } from '../../../views/words/words.js';
import { doubtOf, type TakenSteps, takeSteps } from '../lab/take-steps.js';
import type { UserProtocol } from '../core/user-protocol.js';
import type { Schedule } from '../lab/schedule.js';
import { differencesOf } from '../lab/step-difference.js';
import { differenceNames, differenceWords, noDifferenceText, placeOf } from './difference-words.js';
import {
  passCheckOf,
  printSteps,
  resultOf,
  printWarnings,
  type ProtocolJob,
  saveRun,
  setupOf,
  type ShownRun,
  stepsCommandOf,
} from './protocol-report.js';
import { ownCommand } from '../../../system/own-command.js';

/** Returns the exit code. */
export function simulateSteps(job: ProtocolJob, recording: string, schedule: Schedule): number {
  const { seed, configuration } = schedule;
  const taken = takeSteps(setupOf(job, seed), schedule, (run) => passCheckOf(job).judged(run));
  const { run, numbers } = taken;
  const differences = differencesOf(job.protocol, schedule, taken);
  const remarks = new Map(differences.map(({ record, kind }) => [record, differenceNames[kind]]));
  const shown: ShownRun = { seed, mode: 'plain', run, shrunk: null, numbers, remarks };
  printWarnings(job.file, run.warnings);
  const saved = saveRun(job, shown);
  printSteps(job, shown);
  const changes = differences.map((each) => `  ${placeOf(each)}: ${differenceWords(each, configuration)}`);
  printLines(
    [
      ...evidenceLines(taken),
      ...(changes.length === 0 ? [noDifferenceText] : ['compared with the recording:', ...changes]),
      ...taken.notes,
      taken.text,
      searchAdvice(job.file, recording, job.protocol, schedule, taken) ??
        `to watch these steps: ${ownCommand} ${shellQuoted([job.file, '--steps', recording])}`,
    ],
    job.options,
  );
  return exitCodeWithRecording(saved.problem, exitCodeOfSteps(taken));
}

/** What the verdict adds to the ending. */
function evidenceLines({ run, ending }: TakenSteps): readonly string[] {
  if (ending === 'not taken') return [];
  const { verdict, outcome } = run;
  const { stuck } = resultOf(run);
  return [
    ...unclaimedFaults(verdict),
    ...violationLines(verdict),
    ...assumedLines(verdict),
    ...(verdict.limits ?? []),
    ...(verdict.state === 'holds' ? [`at the end: ${outcome.text}`] : []),
    ...(stuck === null ? [] : [`why: ${stuck}`]),
  ];
}

/** Returns the search to run next, or null if this run has a problem to look at first. */
export function searchAdvice(
  file: string,
  recording: string,
  protocol: UserProtocol,
  schedule: Schedule,
  { ending, run }: TakenSteps,
): string | null {
  if (ending === 'still there' || ending === 'another failure' || (ending === 'unknown' && run.isCutOff)) return null;
  return doubtOf(protocol, schedule) === null
    ? `to test the fix further: ${stepsCommandOf(file, recording)} --seeds 1..1000`
    : `to search again: ${ownCommand} ${shellQuoted(['sim', file])} --seeds 1..1000`;
}

/** A failure has the code that it has in a search. */
function exitCodeOfSteps({ ending, run }: TakenSteps): number {
  if (ending === 'gone') return exitCodes.success;
  if (ending === 'not taken' || ending === 'unknown') return exitCodes.verdictUnknown;
  return run.verdict.state === 'violated' ? exitCodes.propertyViolated : exitCodes.notInTime;
}
