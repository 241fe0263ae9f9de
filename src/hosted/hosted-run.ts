/**
 * The common parts of all hosted runs: the recording, notes for the user, timers that end with the run, and time limits
 * that grow while other software keeps the machine busy.
 */
import { randomBytes } from 'node:crypto';
import type { OrphanGuard } from '../cluster/guard.js';
import type { JournalEntry } from '../cluster/journal.js';
import { RecordedRun } from '../cluster/recorded-run.js';
import type { RunFolder } from '../cluster/run-folder.js';
import type { Teardown } from '../cluster/teardown.js';
import type { Preset } from '../schema/preset.js';
import type { ProcessEvent, TraceRecord } from '../schema/trace.js';
import { type BusyTime, createProcessorReader, MachineLoad, type ProcessorTimes } from './machine-load.js';
import type { Program } from './program.js';
import { type NetworkParticipant, TraceReporter } from './trace-reports.js';

export type HostedRunOptions = {
  readonly guardPath: string;
  readonly programVersion: string;
  /** Reads how the processors have spent their time. Tests replace this function. */
  readonly readProcessorTimes?: () => ProcessorTimes | null;
};

/** How often we check whether a slow program is still starting up. */
const slowStartPollIntervalMs = 1_000;
const slowStartPollsMax = 60;
/**
 * A program that uses at least this number of processor ticks in an interval is working. A program that waits for input
 * uses fewer.
 */
const progressTicksMin = 5;

/**
 * Waits for the first answer of a program. On a machine without idle processors the time limit is extended as long as
 * the program is working. `processorTicks` returns the processor time that the program used or waited for.
 */
export async function waitForStart<Answer>(
  limitMs: number,
  {
    waitForAnswer,
    processorTicks,
    isMachineFull,
    onSlow,
  }: {
    readonly waitForAnswer: (ms: number) => Promise<Answer | 'late'>;
    readonly processorTicks: () => number | null;
    readonly isMachineFull: () => boolean;
    readonly onSlow: () => void;
  },
): Promise<Answer | 'late'> {
  let answer = await waitForAnswer(limitMs);
  for (let looks = 0; answer === 'late' && looks < slowStartPollsMax && isMachineFull(); looks++) {
    const before = processorTicks();
    answer = await waitForAnswer(slowStartPollIntervalMs);
    const after = processorTicks();
    if (answer !== 'late') break;
    if (before === null || after === null || after - before < progressTicksMin) break;
    if (looks === 0) onSlow();
  }
  return answer;
}

/** Name of the environment variable that marks hosted programs and all processes that they start. */
const markerEnvironmentVariable = 'PAXOS_TUI_HOSTED';
const machineLoadIntervalMs = 1_000;
const processorShortageTexts = {
  ours: 'a request got no answer, perhaps because your programs keep all CPUs of this machine busy',
  theirs: 'a request got no answer, perhaps because other programs keep this machine busy',
};
const withdrawnWarningPrefix = 'no longer true: ';
export const parseWithdrawnWarning = (note: string): string | null =>
  note.startsWith(withdrawnWarningPrefix) ? note.slice(withdrawnWarningPrefix.length) : null;
const pollIntervalMs = 50;
const timeLimitExtensionsMax = 4;

export class HostedRun {
  readonly runId = randomBytes(8).toString('hex');
  readonly traceReporter: TraceReporter;
  /**
   * Resolves with the time at which the run was finished. The verdict covers only events before this time. Without a
   * time limit, this promise never resolves.
   */
  readonly finishedAtMs: Promise<number>;
  endReason = 'the run was ended';
  isClosed = false;
  readonly #run: RecordedRun;
  readonly #timers = new Set<NodeJS.Timeout>();
  readonly #load: MachineLoad;
  #resolveFinished: (atMs: number) => void = () => {};
  #isShortageReported = false;
  #isSlowStartReported = false;
  #extensions = 0;

  constructor(preset: Preset, options: HostedRunOptions, teardown: Teardown) {
    this.#load = new MachineLoad(options.readProcessorTimes ?? createProcessorReader(), () => performance.now());
    this.#run = new RecordedRun(options.guardPath, teardown, 'hosted programs may keep running');
    this.guard.addEnvironmentMarker(`${markerEnvironmentVariable}=${this.runId}`);
    this.traceReporter = new TraceReporter(this.#run.journal, () => this.nowMs());
    this.finishedAtMs = new Promise((resolve) => {
      this.#resolveFinished = resolve;
    });
    this.#run.recordRunStart({ program: options.programVersion, cluster: this.runId, preset, url: null });
    this.#run.removeStaleFolders();
    this.#watchMachineLoad();
  }

  get folder(): RunFolder {
    return this.#run.folder;
  }

  get guard(): OrphanGuard {
    return this.#run.guard;
  }

  get ended(): Promise<string> {
    return this.#run.ended;
  }

  /** Returns the milliseconds since the run began. */
  nowMs(): number {
    return this.#run.nowMs();
  }

  /** Returns the time on a clock that slows down while the programs have to compete with other software for the CPU. */
  loadAdjustedTimeMs(): number {
    return this.#load.loadAdjustedTimeMs();
  }

  /**
   * Warns that a busy machine may be the reason for an unanswered request. Only the first warning is shown. `advice` is
   * added if the hosted programs themselves use all processors.
   */
  noteProcessorShortage(advice: string): void {
    const { shortage } = this.#load;
    if (shortage === null || this.#isShortageReported) return;
    this.#isShortageReported = true;
    this.note('warning', `${processorShortageTexts[shortage]}${shortage === 'ours' ? advice : ''}`);
  }

  /** Returns how long other software has kept the machine busy. The result is null if the system does not report it. */
  busyTime(): BusyTime | null {
    return this.#load.busyTime();
  }

  /**
   * Extends the time limit if no request was answered yet and other software kept the machine busy, since such a run
   * would prove nothing. Returns whether the run continues.
   */
  extendTimeLimit(limitMs: number): boolean {
    if ((this.busyTime()?.busyMs ?? 0) === 0 || this.#extensions === timeLimitExtensionsMax) return false;
    this.#extensions++;
    const why = 'this run has no result yet, perhaps because other programs keep this machine busy';
    this.note('info', `${why}: extending the run by ${limitMs / 1_000} s`);
    return true;
  }

  environmentMarkerOf({ name, incarnation }: NetworkParticipant): string {
    return `${markerEnvironmentVariable}=${this.runId}-${name}-${incarnation}`;
  }

  subscribe(listener: (records: readonly TraceRecord[]) => void): () => void {
    return this.#run.subscribe(listener);
  }

  keepTrace(path: string | null): string {
    return this.#run.keepTrace(path);
  }

  recordingProblem(): string | null {
    return this.#run.journal.problem;
  }

  record(entry: JournalEntry): void {
    this.traceReporter.flush();
    this.#run.journal.add(entry);
  }

  recordProcessEvent(
    { node: subject, incarnation: subjectIncarnation }: NetworkParticipant,
    event: ProcessEvent,
  ): void {
    this.record({ kind: 'process', subject, subjectIncarnation, event });
  }

  /**
   * Records that a program is ready. The record has a placeholder as the disk id, since the disks of hosted programs
   * cannot be identified.
   */
  recordReady(participant: NetworkParticipant, port = 0): void {
    this.recordProcessEvent(participant, { type: 'ready', port, disk: '0'.repeat(16), canVote: true });
  }

  note(level: 'info' | 'warning', text: string): void {
    this.record({ kind: 'note', level, text });
  }

  /** Withdraws a warning that has proved wrong. */
  withdrawWarning(warning: string): void {
    this.note('info', `${withdrawnWarningPrefix}${warning}`);
  }

  /**
   * Finishes the part of the run that the checker judges. From then on, it is no error if a program exits. `how` says
   * why the run is finished, and is used to begin a sentence.
   */
  finish(how: string): void {
    const atMs = this.nowMs();
    this.endReason = how;
    this.note('info', `${how}. The test is over`);
    this.#resolveFinished(atMs);
  }

  /** Calls `act` after a delay, unless the run ends before. */
  schedule(ms: number, act: () => void): void {
    const timer = setTimeout(() => {
      this.#timers.delete(timer);
      act();
    }, ms);
    this.#timers.add(timer);
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.schedule(ms, resolve));
  }

  async sleepLoadAdjusted(ms: number): Promise<void> {
    const untilMs = this.loadAdjustedTimeMs() + ms;
    for (let leftMs = ms; leftMs > 0; leftMs = untilMs - this.loadAdjustedTimeMs())
      await this.sleep(Math.min(leftMs, pollIntervalMs));
  }

  /**
   * Waits for the first answer of a program. On a busy machine it waits longer than `limitMs`, as `waitForStart`
   * describes.
   */
  waitForFirstAnswer<Answer>(limitMs: number, program: Program, answer: Promise<Answer>): Promise<Answer | 'late'> {
    return waitForStart(limitMs, {
      waitForAnswer: (ms) => this.#withLoadAdjustedTimeout(ms, answer),
      processorTicks: () => program.processorTicks(),
      isMachineFull: () => this.#load.shortage !== null,
      onSlow: () => {
        if (!this.#isSlowStartReported)
          this.note('info', 'this machine is busy: programs that are still starting get more time');
        this.#isSlowStartReported = true;
      },
    });
  }

  async #withLoadAdjustedTimeout<Result>(ms: number, result: Promise<Result>): Promise<Result | 'late'> {
    let isSettled = false;
    const late = async (): Promise<'late'> => {
      for (const untilMs = this.loadAdjustedTimeMs() + ms; !isSettled && this.loadAdjustedTimeMs() < untilMs; )
        await this.sleep(pollIntervalMs);
      return 'late';
    };
    try {
      return await Promise.race([result, late()]);
    } finally {
      isSettled = true;
    }
  }

  /** Stops all timers of the run and sets `isClosed`. This is the first step at the end of a run. */
  stopTimers(): void {
    this.isClosed = true;
    for (const timer of this.#timers) clearTimeout(timer);
  }

  #watchMachineLoad(): void {
    this.schedule(machineLoadIntervalMs, () => {
      this.#load.update();
      this.#watchMachineLoad();
    });
  }

  async close(): Promise<void> {
    await this.#run.close(() => this.endReason);
  }
}
