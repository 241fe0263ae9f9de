/** paxos-tui sim ./my-protocol.js --steps run.ndjson: takes the steps of a recording again. */
import { exitCodes } from '../../../cli/basics/exit-codes.js';
import { exitWithUsageError } from '../../../cli/basics/say.js';
import { exitCodeWithRecording } from '../../../cli/output/record-file.js';
import { printLines } from '../../../cli/output/verdict-lines.js';
import { shellQuoted } from '../../../views/words/words.js';
import { type TakenSteps, takeSteps } from '../lab/take-steps.js';
import { loadSchedule } from './load-steps.js';
import {
  printStepsAndVerdict,
  printWarnings,
  type ProtocolJob,
  saveRun,
  setupOf,
  type ShownRun,
  stepsCommandOf,
} from './protocol-report.js';
import { ownCommand } from '../../../system/own-command.js';

/** Resolves to the exit code. */
export async function simulateSteps(job: ProtocolJob, recording: string): Promise<number> {
  const { file, protocol, options } = job;
  const loaded = await loadSchedule(recording, protocol);
  if (!loaded.ok) return exitWithUsageError(loaded.reason);
  const { seed } = loaded.schedule;
  const taken = takeSteps(setupOf(job, seed), loaded.schedule);
  const { run, numbers } = taken;
  const shown: ShownRun = { seed, mode: 'plain', run, shrunk: null, numbers, command: stepsCommandOf(file, recording) };
  printWarnings(file, run.warnings);
  const saved = saveRun(job, shown);
  printStepsAndVerdict(job, shown);
  const watch = `to watch these steps: ${ownCommand} ${shellQuoted([file, '--steps', recording])}`;
  printLines([...(options.json === true ? [] : [watch]), ...taken.notes, taken.text], options);
  return exitCodeWithRecording(saved.problem, exitCodeOfSteps(taken));
}

/** A failure has the code that it has in a search. */
function exitCodeOfSteps({ ending, run }: TakenSteps): number {
  if (ending === 'gone') return exitCodes.success;
  if (ending === 'not taken' || ending === 'unknown') return exitCodes.verdictUnknown;
  return run.verdict.state === 'violated' ? exitCodes.propertyViolated : exitCodes.notInTime;
}
