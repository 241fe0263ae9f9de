/**
 * paxos-tui sim ./my-protocol.js: simulates a user-written protocol with one seed or many, and shrinks a run that
 * violates a property.
 */
import type { FaultRule } from '../../faults/settings.js';
import { noFault } from '../../faults/settings.js';
import { nodeId } from '../../paxos/ballot.js';
import { presetFaultOf } from '../../preset/shapes/preset-faults.js';
import { recordingLine } from '../../schema/released-names.js';
import { loadUserModule } from '../../schema/system/user-module.js';
import { protocolProblem, type UserProtocol } from '../../sim/protocol/protocol-machine.js';
import {
  drawProtocolFaults,
  noFaults,
  type ProtocolFaults,
  type ProtocolRun,
  runProtocol,
  shrinkFaults,
} from '../../sim/protocol/run-protocol.js';
import { formatRatio } from '../../views/faults/fault-grammar.js';
import { shellQuoted, formatQuantity, formatThousands } from '../../views/words/words.js';
import { createProgressLine } from '../output/progress-line.js';
import { exitCodeWithRecording, writeRecording } from '../output/record-file.js';
import { defaultSeed, type RunOptions, type SimOptions } from '../basics/run-options.js';
import { exitCodeOf, printResult } from '../output/verdict-lines.js';
import { exitWithUsageError } from '../basics/say.js';
import { createTrafficFormatter } from './traffic-lines.js';

type ProtocolOptions = RunOptions & SimOptions;

export const isProtocolFile = (name: string): boolean => /\.[cm]?[jt]s$/.test(name);

/** Simulates the protocol. Resolves to the exit code. */
export async function simulateProtocolFile(file: string, options: ProtocolOptions): Promise<number> {
  let protocol: UserProtocol;
  try {
    protocol = loadUserModule(file) as UserProtocol;
  } catch (error) {
    return exitWithUsageError(`${file}: ${error instanceof Error ? error.message : String(error)}`);
  }
  const problem = protocolProblem(protocol);
  if (problem !== null) return exitWithUsageError(`${file}: ${problem}`);
  const { seeds, swarm, json } = options;
  const seed = Number(options.seed ?? defaultSeed);
  const { first, last } = seeds ?? { first: seed, last: seed };
  const isRandom = seeds !== undefined || swarm === true;
  const progress = createProgressLine(process.stderr, () => performance.now(), 10_000);
  for (let tried = first; tried <= last; tried++) {
    progress.show(() => `${formatThousands(tried - first)} of ${formatThousands(last - first + 1)} seeds`);
    const faults = isRandom ? drawProtocolFaults(protocol, tried) : noFaults;
    const run = runProtocol(protocol, file, tried, faults);
    const isBroken = run.verdict.state === 'violated' || run.outcome.state === 'failed';
    if (!isBroken && first !== last) continue;
    progress.clear();
    const shown = run.verdict.state === 'violated' ? shrinkFaults(protocol, file, tried, faults) : { faults, run };
    return reportRun(file, tried, isRandom, shown.run, shown.faults, options);
  }
  progress.clear();
  const text = `${file}: no property was violated in ${formatQuantity(last - first + 1, 'run')} with random faults`;
  process.stdout.write(json === true ? `${JSON.stringify({ file, first, last, state: 'holds' })}\n` : `${text}\n`);
  return 0;
}

/** With --seeds, we print only this many lines from the end of a failing run. */
const latestLinesMax = 40;

function reportRun(
  file: string,
  seed: number,
  isRandom: boolean,
  { records, verdict, outcome }: ProtocolRun,
  faults: ProtocolFaults,
  options: ProtocolOptions,
): number {
  const traffic = createTrafficFormatter();
  const lines =
    options.json === true ? records.map(recordingLine) : records.flatMap((record) => traffic.formatRecord(record));
  const shown = options.seeds === undefined ? lines : lines.slice(-latestLinesMax);
  process.stdout.write(shown.map((line) => `${line}\n`).join(''));
  const recordingProblem = options.record === undefined ? null : writeRecording(options.record, records);
  const command = `paxos-tui sim ${shellQuoted([file])} --seed ${seed}${isRandom ? ' --swarm' : ''}`;
  const result = { expectation: outcome, stuck: null };
  printResult(verdict, result, `${seed} (repeat with: ${command})`, options);
  if (options.json !== true) {
    const needed = faultLines(faults).map((line) => `  ${line}\n`);
    if (needed.length > 0) process.stdout.write(`with these faults:\n${needed.join('')}`);
    if (options.record === undefined)
      process.stdout.write(`to watch this run: ${command} --record run.ndjson; paxos-tui replay run.ndjson\n`);
  }
  return exitCodeWithRecording(recordingProblem, exitCodeOf(verdict, result));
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
