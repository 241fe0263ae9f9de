/** paxos-tui sim ./my-protocol.js: simulates a user's protocol with one seed, or searches many for a bug. */
import { protocolProblem, type UserProtocol } from '../../protocols/own/core/user-protocol.js';
import { noFaults } from '../../protocols/own/lab/protocol-faults.js';
import { runInMode, runOneSeed } from '../../protocols/own/lab/search.js';
import { loadUserModule } from '../../system/user-module.js';
import { defaultSeed, runModeOf } from '../basics/run-options.js';
import { exitWithUsageError, printNotice } from '../basics/say.js';
import { exitCodeWithRecording } from '../output/record-file.js';
import { exitCodeOf } from '../output/verdict-lines.js';
import {
  printRun,
  printWarnings,
  type ProtocolJob,
  resultOf,
  saveRun,
  setupOf,
  type ShownRun,
  shrunkRunOf,
} from './protocol-report.js';

/** Simulates the protocol. Resolves to the exit code. */
export async function simulateProtocolFile(file: string, options: ProtocolJob['options']): Promise<number> {
  let protocol: UserProtocol;
  try {
    protocol = loadUserModule(file) as UserProtocol;
  } catch (error) {
    return exitWithUsageError(`${file}: ${error instanceof Error ? error.message : String(error)}`);
  }
  const problem = protocolProblem(protocol);
  if (problem !== null) return exitWithUsageError(`${file}: ${problem}`);
  const job = { file, protocol, given: noFaults, options };
  if (options.seeds !== undefined) {
    const [{ simulateMany }, { protocolSweep }] = await Promise.all([
      import('./seeds.js'),
      import('./protocol-sweep.js'),
    ]);
    return simulateMany(protocolSweep(job, options.seeds), options.seeds, options);
  }
  const shown = runJob(job);
  printWarnings(file, shown.run.warnings);
  const saved = saveRun(job, shown);
  printRun(job, shown, saved.file);
  if (options.shrink === true && shown.shrunk === null)
    printNotice('no property was violated, so --shrink has no failing run to shorten');
  return exitCodeWithRecording(saved.problem, exitCodeOf(shown.run.verdict, resultOf(shown.run)));
}

function runJob(job: ProtocolJob): ShownRun {
  const [seed, mode] = [Number(job.options.seed ?? defaultSeed), runModeOf(job.options)];
  const setup = setupOf(job, seed);
  if (job.options.shrink === true) return shrunkRunOf(job, seed, mode, runInMode(setup, mode, job.given));
  return { seed, mode, run: runOneSeed(setup, mode, job.given), shrunk: null };
}
