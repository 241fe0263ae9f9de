/**
 * paxos-tui sim ./my-protocol.js: simulates a user-written protocol with one seed or many, and shrinks a run that
 * violates a property.
 */
import type { FaultRule } from '../../faults/settings.js';
import { noFault } from '../../faults/settings.js';
import { nodeId } from '../../paxos/ballot.js';
import { presetFaultOf } from '../../preset/shapes/preset-faults.js';
import { createOwnTrafficWords } from '../../protocols/own/lab/traffic-words.js';
import { recordingLine } from '../../schema/released-names.js';
import { loadUserModule } from '../../system/user-module.js';
import { watchdog } from '../../system/watchdog.js';
import { drawProtocolFaults, noFaults, type ProtocolFaults } from '../../protocols/own/lab/protocol-faults.js';
import { type ProtocolRun, runProtocol } from '../../protocols/own/lab/run-protocol.js';
import { shrinkFaults } from '../../protocols/own/lab/shrink.js';
import { protocolProblem, type UserProtocol } from '../../protocols/own/core/user-protocol.js';
import { formatRatio } from '../../faults/grammar/fault-grammar.js';
import { shellQuoted, formatQuantity, formatThousands } from '../../views/words/words.js';
import { createProgressLine } from '../output/progress-line.js';
import { exitCodeWithRecording, writeRecording } from '../output/record-file.js';
import { defaultSeed, type RunOptions, type SeedRange, type SimOptions } from '../basics/run-options.js';
import { exitCodeOf, printResult } from '../output/verdict-lines.js';
import type { RunResult } from '../output/watch.js';
import { exitCodes } from '../basics/exit-codes.js';
import { exitWithUsageError, printNotice } from '../basics/say.js';
import { createTrafficFormatter } from './traffic-lines.js';

type ProtocolOptions = RunOptions & SimOptions;
type ProtocolFile = { readonly file: string; readonly protocol: UserProtocol };

/** Simulates the protocol. Returns the exit code. */
export function simulateProtocolFile(file: string, options: ProtocolOptions): number {
  let protocol: UserProtocol;
  try {
    protocol = loadUserModule(file) as UserProtocol;
  } catch (error) {
    return exitWithUsageError(`${file}: ${error instanceof Error ? error.message : String(error)}`);
  }
  const problem = protocolProblem(protocol);
  if (problem !== null) return exitWithUsageError(`${file}: ${problem}`);
  if (options.seeds !== undefined) return sweep({ file, protocol }, options.seeds, options);
  const seed = Number(options.seed ?? defaultSeed);
  const run = runSeed({ file, protocol }, seed, options);
  printWarnings(file, run.warnings);
  return reportRun(file, seed, run, options);
}

function runSeed({ file, protocol }: ProtocolFile, seed: number, options: ProtocolOptions): ProtocolRun {
  const setup = { protocol, name: file, seed, watchdog };
  const run = runProtocol(setup, hasRandomFaults(options) ? drawProtocolFaults(protocol, seed) : noFaults);
  return run.verdict.state === 'violated' ? shrinkFaults(setup, run) : run;
}

const hasRandomFaults = ({ seeds, swarm }: ProtocolOptions): boolean => seeds !== undefined || swarm === true;

function printWarnings(file: string, warnings: Iterable<string>): void {
  for (const warning of warnings) printNotice(`${file}: ${warning}`);
}

/** Runs the seeds until one fails. A run in which nothing is decided does not fail, but is counted. */
function sweep(source: ProtocolFile, { first, last }: SeedRange, options: ProtocolOptions): number {
  const { file } = source;
  const progress = createProgressLine(process.stderr, () => performance.now(), 10_000);
  const warnings = new Set<string>();
  const counts = { runs: 0, undecided: 0, unchecked: 0 };
  let failure: { readonly seed: number; readonly run: ProtocolRun } | null = null;
  for (let seed = first; seed <= last && failure === null; seed++) {
    progress.show(() => `${formatThousands(seed - first)} of ${formatThousands(last - first + 1)} seeds`);
    const run = runSeed(source, seed, options);
    for (const warning of run.warnings) warnings.add(warning);
    counts.runs++;
    if (!run.hasDecision) counts.undecided++;
    if (run.verdict.state === 'unknown') counts.unchecked++;
    if (run.verdict.state === 'violated' || run.outcome.state === 'failed' || run.isCutOff) failure = { seed, run };
  }
  progress.clear();
  printWarnings(file, warnings);
  const isAnyChecked = counts.unchecked < counts.runs;
  if (options.json === true) {
    const state = failure === null ? (isAnyChecked ? 'holds' : 'unknown') : sweepStateOf(failure.run);
    const failed = failure === null ? {} : { failure: failureJson(file, failure.seed, failure.run) };
    process.stdout.write(`${JSON.stringify({ file, first, last, state, ...counts, ...failed })}\n`);
    if (failure !== null) return exitCodeOf(failure.run.verdict, resultOf(failure.run));
  } else if (failure !== null) return reportRun(file, failure.seed, failure.run, options);
  else process.stdout.write(`${file}: ${sweepText(counts)}\n`);
  return isAnyChecked ? exitCodes.success : exitCodes.verdictUnknown;
}

const sweepStateOf = ({ verdict, isCutOff }: ProtocolRun): string =>
  verdict.state === 'violated' || isCutOff ? verdict.state : 'failed';

const failureJson = (file: string, seed: number, { verdict, outcome, faults }: ProtocolRun): object => ({
  seed,
  command: commandOf(file, seed, true),
  violations: verdict.violations,
  unknown: verdict.unknown,
  outcome,
  faults: faultLines(faults),
});

function sweepText({ runs, undecided, unchecked }: Record<'runs' | 'undecided' | 'unchecked', number>): string {
  const all = `${formatQuantity(runs, 'run')} with random faults`;
  if (unchecked === runs)
    return `safety is unknown: no node decided anything in ${all}, and the protocol exports no invariants`;
  const idle = `. In ${formatThousands(undecided)} of them no node decided anything`;
  const meaning = unchecked === 0 ? '' : ', so these checked nothing';
  return `no property was violated in ${all}${undecided === 0 ? '' : `${idle}${meaning}`}`;
}

const commandOf = (file: string, seed: number, isRandom: boolean): string =>
  `paxos-tui sim ${shellQuoted([file])} --seed ${seed}${isRandom ? ' --swarm' : ''}`;

const resultOf = ({ outcome }: ProtocolRun): RunResult => ({
  expectation: outcome.state === 'open' ? { ...outcome, state: 'unknown' } : outcome,
  stuck: null,
});

/** Of a failing run of a sweep, and of a run that was cut off, we print only this many lines from the end. */
const latestLinesMax = 40;

function reportRun(file: string, seed: number, run: ProtocolRun, options: ProtocolOptions): number {
  const { records, verdict, faults } = run;
  const traffic = createTrafficFormatter(createOwnTrafficWords());
  const lines =
    options.json === true ? records.map(recordingLine) : records.flatMap((record) => traffic.formatRecord(record));
  const isWhole = options.json === true || (options.seeds === undefined && !run.isCutOff);
  const leftOut = isWhole ? 0 : Math.max(0, lines.length - latestLinesMax);
  if (leftOut > 0) process.stdout.write(`(${formatThousands(leftOut)} earlier lines are left out)\n`);
  if (lines.length > 0) process.stdout.write(`${lines.slice(leftOut).join('\n')}\n`);
  const recordingProblem = options.record === undefined ? null : writeRecording(options.record, records);
  const command = commandOf(file, seed, hasRandomFaults(options));
  printResult(verdict, resultOf(run), `${seed} (repeat with: ${command})`, options);
  if (options.json !== true) {
    const needed = faultLines(faults).map((line) => `  ${line}\n`);
    if (needed.length > 0) process.stdout.write(`with these faults:\n${needed.join('')}`);
    if (options.record === undefined)
      process.stdout.write(`to watch this run: ${command} --record run.ndjson; paxos-tui replay run.ndjson\n`);
  }
  return exitCodeWithRecording(recordingProblem, exitCodeOf(verdict, resultOf(run)));
}

const faultLines = ({ rules, events }: ProtocolFaults): readonly string[] => [
  ...rules.flatMap(ruleWords),
  ...events.map(({ atMs, action }) => {
    const fault = presetFaultOf(action, (node) => `n${nodeId(node)}`) ?? {};
    return `at ${atMs}ms: ${Object.entries(fault)
      .map(([name, value]) => `${name} ${value}`)
      .join(', ')}`;
  }),
];

const ruleWords = (rule: FaultRule): readonly string[] => [
  ...(rule.lossRatio > 0 ? [`${formatRatio(rule.lossRatio)} of the messages are lost`] : []),
  ...(rule.duplicateRatio > 0 ? [`${formatRatio(rule.duplicateRatio)} of the messages arrive twice`] : []),
  ...(rule.delayMaxMs > 0 ? [`messages are delayed by up to ${rule.delayMaxMs} ms`] : []),
  ...(rule.reorderRatio > 0 ? [`${formatRatio(rule.reorderRatio)} of the messages are overtaken by later ones`] : []),
  ...(rule.burst === noFault.burst ? [] : ['messages may be lost in bursts, several in a row']),
];
