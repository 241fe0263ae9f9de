/** paxos-tui explore ./my-protocol.js: visits every state of a user's protocol, within bounds that rise. */
import { totalmem } from 'node:os';
import { setImmediate as yieldToSignals } from 'node:timers/promises';
import { getHeapStatistics } from 'node:v8';
import { exitCodes } from '../../../cli/basics/exit-codes.js';
import { type Interruption, reportInterruption, watchForInterruption } from '../../../cli/basics/interruption.js';
import { defaultSeed, type RunOptions } from '../../../cli/basics/run-options.js';
import { exitWithUsageError, printNotice } from '../../../cli/basics/say.js';
import { createProgressLine } from '../../../cli/output/progress-line.js';
import { exitCodeWithRecording } from '../../../cli/output/record-file.js';
import { printLines } from '../../../cli/output/verdict-lines.js';
import { errorMessageOf, unfinishedCallText, userCodeLimitMs } from '../../../paxos/user-error.js';
import type { ExploreOptions } from '../../../sim/explore/explorer.js';
import { sharedObjectsOf } from '../../../system/object-state/shared-objects.js';
import { StateWriter } from '../../../system/object-state/state-writer.js';
import { type OutsideReadings, watchOutsideReadings } from '../../../system/outside-readings.js';
import { runUserCode } from '../../../system/user-code.js';
import { whyNotWritable } from '../../../system/writable.js';
import { printable } from '../../../views/words/printable.js';
import { formatCount, formatList, formatMegabytes, formatThousands, shellQuoted } from '../../../views/words/words.js';
import { requestCountOf, requestListsOf } from '../core/client-requests.js';
import { assumptionsOf } from '../core/assumptions.js';
import { modelOf } from '../core/user-model.js';
import { protocolWarnings } from '../core/user-protocol.js';
import type { GivenBounds } from '../lab/explore/file-bounds.js';
import { FileSearch, type SearchEvent } from '../lab/explore/file-search.js';
import { type ReplayedFind, replayFind } from '../lab/explore/replay-find.js';
import { noFaults } from '../lab/protocol-faults.js';
import { assumptionNames } from '../view/own-protocol-words.js';
import {
  boundJson,
  boundText,
  countedBoundText,
  type ExploreEnd,
  type ExploreLimits,
  type ExploreSummary,
  leftOutOf,
  summaryLines,
  timersOrderedText,
  unconfirmedText,
} from './explore-words.js';
import { loadProtocol } from './load-protocol.js';
import { printRun, printWarnings, type ProtocolJob, saveRun, setupOf, shrunkRunOf } from './protocol-report.js';

/** `given` are the bounds of the command line. */
export type FileExploreOptions = RunOptions &
  Pick<ExploreOptions, 'statesMax' | 'out'> & { readonly timeLimit?: number; readonly given: GivenBounds };

export const exploredBytesMax = 2_000_000_000;
const defaultSeconds = 60;
/** Between two slices of work, the search looks for signals and at its limits. */
const sliceMs = 80;
/** After so many lines, a bound gets one only if the search has grown by a quarter. */
const boundLinesMax = 60;

type Ending = { readonly end: ExploreEnd; readonly reason?: string; readonly failure?: ReplayedFind };

/** Resolves to the exit code. */
export async function exploreProtocolFile(file: string, options: FileExploreOptions): Promise<number> {
  const problem = whyNotWritable('--out', options.out) ?? whyNotWritable('--record', options.record);
  if (problem !== null) return exitWithUsageError(problem);
  const readings = watchOutsideReadings();
  try {
    const loaded = await loadProtocol(file, file);
    if (!loaded.ok) return exitWithUsageError(loaded.reason);
    const { protocol } = loaded;
    printWarnings(file, [...loaded.printed, ...loaded.warnings]);
    let writer: StateWriter;
    try {
      writer = new StateWriter(sharedObjectsOf([protocol.create, protocol]));
    } catch (error) {
      const reason = errorMessageOf(error);
      return exitWithUsageError(`"explore" reads your nodes with the inspector of Node.js, which failed: ${reason}`);
    }
    return await new FileExploration({ file, protocol, given: noFaults, options }, options, writer, readings).run();
  } finally {
    readings.close();
  }
}

class FileExploration {
  readonly #search: FileSearch;
  readonly #limits: ExploreLimits;
  readonly #interruption: Interruption = watchForInterruption();
  readonly #progress = createProgressLine(process.stderr, () => performance.now(), Number.POSITIVE_INFINITY);
  readonly #startMs = performance.now();
  readonly #bytesAtStart = process.memoryUsage.rss();
  #boundLines = 0;
  #statesAtBoundLine = 0;
  #hasToldDoubt = false;

  constructor(
    private readonly job: ProtocolJob,
    private readonly options: FileExploreOptions,
    writer: StateWriter,
    readings: OutsideReadings,
  ) {
    const watch = {
      stateOf: writer.write.bind(writer),
      noteStart: writer.noteStart.bind(writer),
      takeReading: () => readings.take(),
    };
    this.#search = new FileSearch(setupOf(job, defaultSeed), watch, options.given);
    // Node.js ends a process whose heap is full, and the system one that takes more than its container has.
    const available = Math.min(totalmem(), process.constrainedMemory() || Infinity);
    const bytes = Math.min(exploredBytesMax, available / 2, getHeapStatistics().heap_size_limit * 0.7);
    this.#limits = { seconds: options.timeLimit ?? defaultSeconds, bytes };
  }

  async run(): Promise<number> {
    const { seconds, bytes } = this.#limits;
    this.#print(
      `exploring ${this.job.file} for up to ${seconds} s, in up to ${formatMegabytes(bytes)}; ctrl-c stops it`,
    );
    let ending: Ending | null = null;
    for (let sliceEndMs = 0; ending === null; ) {
      if (performance.now() >= sliceEndMs) {
        this.#showProgress();
        await yieldToSignals();
        sliceEndMs = performance.now() + sliceMs;
      }
      const limit = this.#reachedLimit();
      ending = limit === null ? await this.#handle(this.#work(sliceEndMs)) : { end: limit };
    }
    this.#progress.clear();
    const signal = this.#interruption.receivedSignal();
    const code = signal === 'SIGPIPE' ? exitCodes.verdictUnknown : this.#report(ending);
    return ending.end === 'stopped' && signal !== null ? reportInterruption(signal) : code;
  }

  #reachedLimit(): ExploreEnd | null {
    if (this.#interruption.receivedSignal() !== null) return 'stopped';
    if (this.#isFull()) return 'full';
    if (performance.now() - this.#startMs >= this.#limits.seconds * 1000) return 'time';
    return process.memoryUsage.rss() >= this.#limits.bytes ? 'memory' : null;
  }

  /** A search with exactly so many states is let finish. */
  #isFull(): boolean {
    return this.#search.states > (this.options.statesMax ?? Infinity);
  }

  /** Searches until something happens, or until the time. What the nodes print is shown only with a failure. */
  #work(untilMs: number): SearchEvent | null {
    let event: SearchEvent | null = null;
    const advance = (): boolean => {
      event = this.#search.advance();
      return event === null && !this.#isFull() && performance.now() < untilMs;
    };
    // One piece of work has many calls, and a large search may stop for seconds to grow a table or collect garbage.
    const limitMs = 2 * userCodeLimitMs + Math.round(process.memoryUsage.rss() / 50_000);
    if (runUserCode(advance, limitMs, () => {}) === 'done') return event;
    return { type: 'unexplorable', reason: this.#standstillText(limitMs) };
  }

  /** Takes the interrupted step of a node once more, alone, to tell an endless loop from many slow steps. */
  #standstillText(limitMs: number): string {
    const { graph, runningCheck } = this.#search;
    const code = graph.runningCode;
    if (code === null && runningCheck !== null) return unfinishedCallText({ what: runningCheck, given: null }, true);
    const repeat = (): boolean => {
      graph.repeatRunningStep();
      return false;
    };
    const end = code === null ? 'done' : runUserCode(repeat, userCodeLimitMs, () => {});
    if (code !== null && end !== 'done') return unfinishedCallText(code, end === 'starved');
    const within = `within ${Math.round(limitMs / 1000)} s`;
    return `the steps from a few states did not end ${within}. Your code is too slow for this search, or it was paused`;
  }

  async #handle(event: SearchEvent | null): Promise<Ending | null> {
    const { doubt } = this.#search.graph;
    if (event?.type === 'unexplorable') return { end: 'unknown', reason: event.reason };
    if (event?.type === 'exhausted') return { end: 'complete' };
    if (doubt !== null && !this.#hasToldDoubt) {
      this.#print(`from here on, the search can only find violations: ${doubt}`);
      this.#hasToldDoubt = true;
    }
    if (event?.type === 'timers-ordered') this.#print(timersOrderedText(event.finding));
    if (event?.type === 'bound') this.#printBound(event);
    if (event?.type !== 'find' || this.#search.confirm(event) === null) return null;
    // The search has left its traces in the variables of the module.
    const { file } = this.job;
    const loaded = await loadProtocol(file, file);
    if (!loaded.ok) return { end: 'unknown', reason: loaded.reason };
    const failure = replayFind(setupOf({ ...this.job, protocol: loaded.protocol }, defaultSeed), event.moves);
    if (failure !== null) return { end: failure.run.verdict.state === 'violated' ? 'violated' : 'unknown', failure };
    const reason = 'a run failed, but not once the file was loaded anew. Keep all state in the nodes';
    return { end: 'unknown', reason: `${reason}, not in variables of the module` };
  }

  #printBound({ bound, states }: SearchEvent & { type: 'bound' }): void {
    const total = this.#search.states;
    if (++this.#boundLines > boundLinesMax && total < this.#statesAtBoundLine * 1.25) return;
    this.#statesAtBoundLine = total;
    const word = this.#search.graph.doubt === null ? 'complete for' : 'nothing found with';
    this.#print(`${word} ${countedBoundText({ ...bound, states: states() })}`);
  }

  #showProgress(): void {
    const { states, presentBound } = this.#search;
    this.#progress.show((elapsedMs) => {
      const time = `${Math.floor(elapsedMs / 1000)} of ${this.#limits.seconds} s`;
      const sizes = `${formatCount(states, 'state')}, ${formatMegabytes(process.memoryUsage.rss())}`;
      return printable(`${time}, ${sizes}; at ${boundText(presentBound)}`);
    });
  }

  #print(line: string): void {
    this.#progress.clear();
    printLines([line], this.options);
  }

  #summaryOf({ end, reason, failure }: Ending): ExploreSummary {
    const { graph, states, checked, unconfirmed } = this.#search;
    const { protocol } = this.job;
    const isVain = end === 'complete' && checked.length === 0;
    const spoiled =
      reason ??
      failure?.run.verdict.unknown[0] ??
      graph.doubt ??
      (isVain && unconfirmed === null ? nothingCheckedText : null);
    const unknown =
      end === 'violated' ? null : (spoiled ?? (unconfirmed === null ? null : unconfirmedText(unconfirmed)));
    return {
      end: end === 'complete' && unknown !== null ? 'unknown' : end,
      states,
      given: this.options.given,
      complete: spoiled === null && end !== 'violated' ? this.#search.largestBounds() : [],
      unknown,
      checked,
      assumptions: assumptionNames(assumptionsOf(protocol)),
      leftOut: leftOutOf({
        hasDrawn: graph.hasDrawn,
        hasInvariants: checked.includes('invariants'),
        lacksModel: requestCountOf(requestListsOf(protocol)) > 0 && modelOf(protocol) === null,
      }),
    };
  }

  /** Prints the result. Returns the exit code. */
  #report(ending: Ending): number {
    const { job, options } = this;
    const summary = this.#summaryOf(ending);
    const { end, states } = summary;
    const [seconds, bytes] = [
      (performance.now() - this.#startMs) / 1000,
      process.memoryUsage.rss() - this.#bytesAtStart,
    ];
    const shown = ending.failure === undefined ? null : this.#shownRunOf(ending.failure);
    const saved = shown === null ? null : saveRun(job, shown);
    printWarnings(job.file, new Set([...protocolWarnings(job.protocol), ...this.#search.graph.warnings]));
    if (options.json === true) {
      const { crashes, timeouts, timeoutsByName } = options.given;
      const { steps, depth, frontier } = this.#search;
      const violation =
        shown && end === 'violated'
          ? {
              findings: shown.run.verdict.violations,
              depth: shown.run.events,
              recording: saved?.file ?? null,
            }
          : null;
      const { complete, unknown, checked, assumptions, leftOut } = summary;
      const bounds = { crashes, timeouts, timeoutsByName: Object.fromEntries(timeoutsByName) };
      const counts = { states, depth, steps, frontier, bytes: Math.max(0, bytes), seconds, cores: 1 };
      const claims = { complete: complete.map(boundJson), checked, assumptions, leftOut, unknown };
      process.stdout.write(`${JSON.stringify({ end, file: job.file, bounds, ...counts, ...claims, violation })}\n`);
    } else if (shown === null) printLines(summaryLines(summary, this.#limits), options);
    else {
      const what = end === 'violated' ? 'a violation' : 'a run that cannot be judged';
      this.#print(`found ${what} after ${formatCount(states, 'state')}`);
      printRun(job, shown, saved?.file ?? null);
    }
    if (shown === null) this.#tellOfIdleOptions(end);
    printNotice(`${formatThousands(this.#search.steps)} steps in ${seconds.toFixed(1)} s, on 1 core`);
    const code =
      end === 'complete'
        ? exitCodes.success
        : end === 'violated'
          ? exitCodes.propertyViolated
          : exitCodes.verdictUnknown;
    return exitCodeWithRecording(saved?.problem ?? null, code);
  }

  #shownRunOf({ run, setup }: ReplayedFind) {
    const { crashes, timeouts, timeoutsByName } = this.options.given;
    const timers = [
      ...(timeouts === null ? [] : [`${timeouts}`]),
      ...[...timeoutsByName].map((bound) => bound.join('=')),
    ];
    const bounds = [
      ...(crashes === null ? [] : ['--crash', `${crashes}`]),
      ...timers.flatMap((each) => ['--timers', each]),
    ];
    const command = `paxos-tui ${shellQuoted(['explore', this.job.file, ...bounds])}`;
    return { ...shrunkRunOf(this.job, defaultSeed, 'strokes', run, setup), command };
  }

  #tellOfIdleOptions(end: ExploreEnd): void {
    const { given, out, record } = this.options;
    const { seenNames, given: possible } = this.#search.bounds;
    if ((given.crashes ?? 0) > (possible.crashes ?? 0))
      printNotice("--crash has no effect: the protocol's assumptions let no node crash");
    const names = formatList([...seenNames].slice(0, 10).map((name) => JSON.stringify(name)));
    for (const name of given.timeoutsByName.keys())
      if (!seenNames.has(name) && end !== 'unknown')
        printNotice(`--timers ${name}=... had no effect: no node set such a timer${names && `, only ${names}`}`);
    for (const file of [out, record]) if (file !== undefined) printNotice(`there is no failing run to save in ${file}`);
  }
}

const nothingCheckedText =
  'nothing was checked: no node decided anything, no model judged an answer, and the protocol exports no invariants';
