/** paxos-tui explore: visits every reachable state within bounds, or finds a shortest run to a violation. */
import { writeFile } from 'node:fs/promises';
import { availableParallelism } from 'node:os';
import { pushAll } from '../../collections/long-lists.js';
import type { PropertyName } from '../../checker/verdict/verdict.js';
import type { Counterexample } from '../../sim/explore/counterexample.js';
import { describeExplorationBounds, type Exploration, findCounterexample } from '../../sim/explore/exploration.js';
import type { ExploreOptions } from '../../sim/explore/explorer.js';
import {
  type SendShardTask,
  type SearchProgress,
  type SearchResult,
  searchStates,
  type ShardResult,
  type ShardTask,
} from '../../sim/explore/search.js';
import { formatCount, formatMegabytes, formatQuantity, formatThousands, shellQuoted } from '../../views/words/words.js';
import { exitCodes } from '../basics/exit-codes.js';
import {
  explorationOf,
  exploreOptionsOf,
  givenBoundsOf,
  missedBugText,
  type TypedExploreOptions,
} from './explore-options.js';
import type { Installation } from '../basics/installation.js';
import { protocolPathOf } from '../basics/load-run.js';
import { reportInterruption, watchForInterruption } from '../basics/interruption.js';
import { parseBugNames, reportBugs } from '../basics/quirk-words.js';
import { whyNotWritable } from '../../system/writable.js';
import { isProtocolFile, type RunOptions } from '../basics/run-options.js';
import { exitWithUsageError, printNotice } from '../basics/say.js';
import { errorReason } from '../../system/system-reason.js';
import { Worker } from 'node:worker_threads';
import type { StartShardMessage } from './explore-core.js';
import { createProgressLine, type ProgressOutput } from '../output/progress-line.js';
import { ownCommand } from '../../system/own-command.js';

/** Runs the exploration. Resolves to the exit code. */
export async function runExploreCommand(
  file: string | undefined,
  typed: RunOptions & TypedExploreOptions,
  installation: Installation,
): Promise<number> {
  if (file === undefined) {
    const options = exploreOptionsOf(typed);
    return typeof options === 'string' ? exitWithUsageError(options) : explorePaxos({ ...options, json: typed.json });
  }
  if (!isProtocolFile(file))
    return exitWithUsageError(
      `${file}: expected a protocol file such as ./my-protocol.mjs; to explore the built-in Paxos, leave it out`,
    );
  const given = givenBoundsOf(typed);
  if (typeof given === 'string') return exitWithUsageError(given);
  const { exploreProtocolFile } = await import('../../protocols/own/commands/explore.js');
  return exploreProtocolFile(protocolPathOf(file, installation), { ...typed, given }, installation.copyPath);
}

async function explorePaxos(options: ExploreOptions & { readonly json: true | undefined }): Promise<number> {
  const { only, out, cores } = options;
  const quirks = parseBugNames(options.quirk === undefined ? [] : [options.quirk]);
  if (typeof quirks === 'string') return exitWithUsageError(quirks);
  const exploration = explorationOf(options, quirks);
  if (typeof exploration === 'string') return exitWithUsageError(exploration);
  const problem = whyNotWritable('--out', out);
  if (problem !== null) return exitWithUsageError(problem);
  const count = cores ?? availableParallelism();
  const interruption = watchForInterruption();
  reportBugs(quirks);
  const coreUrl = new URL('./explore-core.cjs', import.meta.url);
  const progress = createExploreProgress(process.stderr, () => performance.now());
  const startMs = performance.now();
  const pool = startExplorePool(coreUrl, { exploration, count });
  const result = await searchStates({
    shards: pool.shards,
    statesMax: options.statesMax ?? null,
    onProgress: (reached) => progress.show(reached),
    isStopped: () => interruption.receivedSignal() !== null,
  }).finally(() => pool.close());
  progress.clear();
  const seconds = (performance.now() - startMs) / 1000;
  const found = findCounterexample(exploration, result);
  const signal = interruption.receivedSignal();
  if (signal !== 'SIGPIPE') {
    const writtenTo = found === null || out === undefined ? null : await writeScenario(out, found.text);
    if (options.json === true) printExplorationJson(exploration, result, found, seconds, count);
    else printExploration(exploration, result, found, only ?? null, writtenTo);
    const [bug] = quirks;
    if (bug !== undefined && result.end.state === 'complete') printNotice(missedBugText(bug, options));
    const rate = formatThousands(Math.round(result.states / seconds));
    const cost =
      `${rate} states per second on ${formatQuantity(count, 'core')}, ` +
      `${formatMegabytes(result.bytes)} of memory for the states`;
    printNotice(`${formatThousands(result.transitions)} steps in ${seconds.toFixed(1)} s, ${cost}`);
  }
  if (result.end.state === 'stopped' && signal !== null) return reportInterruption(signal);
  return exitCodeOf(result);
}

function exitCodeOf({ end }: SearchResult): number {
  if (end.state === 'violated') return exitCodes.propertyViolated;
  return end.state === 'complete' ? exitCodes.success : exitCodes.verdictUnknown;
}

/**
 * Writes the scenario. Returns the path of the file, or null if the file cannot be written. In that case the caller
 * prints the scenario, so that the result of a long search is not lost.
 */
async function writeScenario(file: string, text: string): Promise<string | null> {
  try {
    await writeFile(file, text);
    return file;
  } catch (error) {
    printNotice(`--out ${file}: cannot be written (${errorReason(error)}); printing the scenario instead`);
    return null;
  }
}

function printExploration(
  exploration: Exploration,
  result: SearchResult,
  found: Counterexample | null,
  only: PropertyName | null,
  writtenTo: string | null,
): void {
  const { states, depth, end } = result;
  const size = formatCount(states, 'state');
  const held = only === null ? 'all properties hold' : `the property "${only}" holds`;
  const checked = `checked ${size}, in runs of up to ${formatQuantity(depth, 'step')}`;
  const lines: string[] = [];
  if (end.state === 'complete') lines.push(`search complete: ${checked}. Within the limits listed below, ${held}`);
  if (end.state === 'stopped') lines.push(`interrupted: ${checked}; no violation so far`);
  if (end.state === 'full') lines.push(`reached the --states-max limit: ${checked}; no violation so far`);
  if (found !== null) pushAll(lines, violationLines(found, size, writtenTo));
  lines.push(`bounds: ${describeExplorationBounds(exploration)}`);
  process.stdout.write(`${lines.join('\n')}\n`);
  if (found !== null && writtenTo === null) process.stdout.write(`\n${found.text}`);
}

function violationLines(
  { findings, depth, verdict }: Counterexample,
  size: string,
  writtenTo: string | null,
): readonly string[] {
  return [
    ...findings.map(({ property, text }) => `the property "${property}" is VIOLATED: ${text}`),
    `the shortest run to this violation has ${formatQuantity(depth, 'step')}; the search checked ${size}`,
    ...(verdict.length === 0 ? [] : ['replaying that run gives this verdict:']),
    ...verdict.map((line) => `  ${line}`),
    ...(writtenTo === null ? [] : [`see that run: ${ownCommand} ${shellQuoted(['scenario', writtenTo])}`]),
  ];
}

function printExplorationJson(
  { bounds }: Exploration,
  { end, states, transitions, depth, frontier, bytes }: SearchResult,
  found: Counterexample | null,
  seconds: number,
  cores: number,
): void {
  const counts = { states, depth, steps: transitions, frontier, bytes, seconds, cores };
  process.stdout.write(`${JSON.stringify({ end: end.state, bounds, ...counts, violation: found })}\n`);
}

// The threads of an exploration. Each thread searches one shard of the states.

type ExplorePool = {
  readonly shards: readonly SendShardTask[];
  close(): Promise<void>;
};

function startExplorePool(coreUrl: URL, beginning: Omit<StartShardMessage, 'type' | 'index'>): ExplorePool {
  const threads = Array.from({ length: beginning.count }, (_, index) => {
    const thread = new Worker(coreUrl);
    const begin: StartShardMessage = { ...beginning, type: 'begin', index };
    thread.postMessage(begin);
    return thread;
  });
  return {
    shards: threads.map(createShardRequest),
    close: async () => {
      await Promise.all(threads.map((thread) => thread.terminate()));
    },
  };
}

/**
 * Returns a function that sends one task at a time to `thread` and resolves to the result. If the thread fails, the
 * pending call and all later calls reject.
 */
function createShardRequest(thread: Worker): SendShardTask {
  let failure: unknown = null;
  let settle: { resolve(answer: ShardResult): void; reject(error: unknown): void } | null = null;
  thread.on('message', (answer: ShardResult) => settle?.resolve(answer));
  thread.on('error', (error) => {
    failure = error;
    settle?.reject(error);
  });
  return (task: ShardTask) =>
    new Promise<ShardResult>((resolve, reject) => {
      if (failure !== null) reject(failure);
      settle = { resolve, reject };
      thread.postMessage(task);
    });
}

// The progress line of an exploration.

type ExploreProgress = {
  show(reached: SearchProgress): void;
  /** Erases the line. */
  clear(): void;
};

const plainLineIntervalMs = 5_000;

function createExploreProgress(output: ProgressOutput, nowMs: () => number): ExploreProgress {
  const line = createProgressLine(output, nowMs, plainLineIntervalMs);
  return {
    show: (reached) => line.show((elapsedMs) => exploreProgressText(reached, elapsedMs)),
    clear: line.clear,
  };
}

/** Returns the progress line at time `elapsedMs`. This is a pure function, so that tests can call it. */
export function exploreProgressText({ states, depth, frontier, bytes }: SearchProgress, elapsedMs: number): string {
  const rate = Math.round((states * 1000) / Math.max(elapsedMs, 1));
  return [
    `${formatThousands(states)} states`,
    `depth ${depth}`,
    `${formatThousands(Math.round(frontier))} to explore`,
    `${formatThousands(rate)} states/s`,
    formatMegabytes(bytes),
  ].join(', ');
}
