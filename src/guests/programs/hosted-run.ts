/**
 * The parts common to all runs of hosted programs (the user's programs under test): the recording, notes for the user,
 * timers and time limits. Timers are cancelled when the run ends. Time limits are extended while other software keeps
 * the machine busy.
 */
import { randomBytes } from 'node:crypto';
import type { OrphanGuard } from '../../cluster/run/guard.js';
import type { JournalEntry } from '../../cluster/run/journal.js';
import { RecordedRun, type RecordedRunOptions } from '../../cluster/recorded-run.js';
import type { RunFolder } from '../../cluster/run/run-folder.js';
import { Teardown } from '../../cluster/run/teardown.js';
import type { Preset } from '../../schema/preset.js';
import type { ProcessEvent } from '../../schema/trace.js';
import { type BusyTime, createProcessorReader, MachineLoad, type ProcessorTimes } from './machine-load.js';
import type { Program } from './program.js';
import { type NetworkParticipant, JournalBuffer, readyEvent, TraceReporter } from './trace-reports.js';
import type { RecordListener, SubscribeOptions } from '../../schema/session.js';
import type { Backpressure } from '../../cluster/run/backpressure.js';

export type HostedRunOptions = RecordedRunOptions & {
  readonly programVersion: string;
  /** Reads the machine's CPU time counters. Tests replace this function. */
  readonly readProcessorTimes?: () => ProcessorTimes | null;
};

/** How often we check whether a slow program is still starting up. */
const slowStartPollIntervalMs = 1_000;
const slowStartPollsMax = 60;
/**
 * A slow program counts as still starting up while it stays busy. Busy means using a CPU or waiting for one. The
 * program must be busy for this many 10 ms ticks between two checks.
 */
const progressTicksMin = 5;

/**
 * Waits up to `limitMs` for a program's first answer. If all CPUs are busy, we wait longer, but only while the program
 * is using a CPU or waiting for one.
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
  ours: 'your nodes keep all CPUs of this machine busy',
  theirs: 'other software keeps this machine busy',
};
const pollIntervalMs = 50;
const timeLimitExtensionsMax = 4;

export class HostedRun {
  readonly runId = randomBytes(8).toString('hex');
  readonly traceReporter: TraceReporter;
  readonly journalBuffer: JournalBuffer;
  readonly #finished = Promise.withResolvers<number>();
  /**
   * Resolves with the time at which the test ended (see `finish`). The checker ignores later events. In a run without a
   * time limit, this promise never resolves.
   */
  readonly finishedAtMs = this.#finished.promise;
  /** The steps that end the programs. `stop` runs them before the rest of the clean-up. */
  readonly stopping = new Teardown();
  endReason = 'the run was ended';
  isClosed = false;
  readonly #run: RecordedRun;
  readonly #timers = new Set<NodeJS.Timeout>();
  readonly #load: MachineLoad;
  #isShortageReported = false;
  #isSlowStartReported = false;
  #extensions = 0;

  constructor(preset: Preset, options: HostedRunOptions, teardown: Teardown) {
    this.#run = new RecordedRun(options, teardown, 'your programs might be left running');
    this.#load = new MachineLoad(options.readProcessorTimes ?? createProcessorReader(), () => this.readingMs());
    teardown.add(() => this.stopping.run());
    this.guard.addEnvironmentMarker(`${markerEnvironmentVariable}=${this.runId}`);
    this.journalBuffer = new JournalBuffer(this.#run.journal);
    this.traceReporter = new TraceReporter(
      (record) => this.journalBuffer.add(record),
      () => this.nowMs(),
    );
    // This process stamps all records itself.
    const program = options.programVersion;
    this.#run.recordRunStart({ program, cluster: this.runId, preset, url: null, isTimeOrdered: true });
    this.#run.removeStaleFolders();
    this.#watchMachineLoad();
  }

  get folder(): RunFolder {
    return this.#run.folder;
  }

  get guard(): OrphanGuard {
    return this.#run.guard;
  }

  get backpressure(): Backpressure {
    return this.#run.journal.backpressure;
  }

  get ended(): Promise<string> {
    return this.#run.ended;
  }

  /** Returns the milliseconds since the run began. */
  nowMs(): number {
    return this.#run.nowMs();
  }

  /** Returns for how long the programs' output has been read. Only this time counts against a silent program. */
  readingMs(): number {
    return this.nowMs() - this.backpressure.fullMs();
  }

  /** Returns the time on a clock that slows down while the programs have to compete with other software for the CPU. */
  loadAdjustedTimeMs(): number {
    return this.#load.loadAdjustedTimeMs();
  }

  /**
   * Call this when the node `name` did not answer. If all CPUs are busy, it warns the user, at most once per run. If
   * the user's own programs cause the load, `advice` is added to the warning.
   */
  noteProcessorShortage(name: string, advice: string): void {
    const { shortage } = this.#load;
    if (shortage === null || this.#isShortageReported) return;
    this.#isShortageReported = true;
    const why = `perhaps because it hangs, or because ${processorShortageTexts[shortage]}`;
    this.warn('busy-machine', `${name} did not answer a request, ${why}${shortage === 'ours' ? advice : ''}`);
  }

  /** Returns how long other software has kept the machine busy, or null if the system does not report CPU times. */
  busyTime(): BusyTime | null {
    return this.#load.busyTime();
  }

  /**
   * Called when time is up and the run has no result yet. If other software has kept the machine busy, grants more
   * time, up to `timeLimitExtensionsMax` times. Returns true if the run should continue.
   */
  extendTimeLimit(limitMs: number): boolean {
    if ((this.busyTime()?.busyMs ?? 0) === 0 || this.#extensions === timeLimitExtensionsMax) return false;
    this.#extensions++;
    const why = 'the test has not finished in time, perhaps because other software is slowing this machine down';
    this.note('info', `${why}: extending the run by ${limitMs / 1_000} s`);
    return true;
  }

  environmentMarkerOf({ name, incarnation }: NetworkParticipant): string {
    return `${markerEnvironmentVariable}=${this.runId}-${name}-${incarnation}`;
  }

  subscribe(listener: RecordListener, options?: SubscribeOptions): () => void {
    return this.#run.subscribe(listener, options);
  }

  keepTrace(path: string | null): string {
    return this.#run.keepTrace(path);
  }

  recordingProblem(): string | null {
    return this.#run.journal.recording.problem;
  }

  recordingNotice(): string | null {
    return this.#run.journal.recording.notice;
  }

  record(entry: JournalEntry): void {
    this.journalBuffer.flush();
    this.#run.journal.add(entry);
  }

  recordProcessEvent(
    { node: subject, incarnation: subjectIncarnation }: NetworkParticipant,
    event: ProcessEvent,
  ): void {
    this.record({ kind: 'process', subject, subjectIncarnation, event });
  }

  recordReady(participant: NetworkParticipant, port = 0): void {
    this.recordProcessEvent(participant, readyEvent(port));
  }

  note(level: 'info' | 'warning', text: string): void {
    this.record({ kind: 'note', level, text });
  }

  /** Notes a warning that may recur with other details, such as another node. */
  warn(topic: string, text: string): void {
    this.record({ kind: 'note', level: 'warning', text, topic });
  }

  /** Withdraws a warning that has proved wrong. */
  withdrawWarning(warning: string): void {
    this.record({ kind: 'note', level: 'info', text: `no longer true: ${warning}`, withdraws: warning });
  }

  /**
   * Ends the test. From now on, a program's exit is not an error, since the checker ignores later events. `how` is the
   * reason shown to the user, such as 'the time limit is reached'.
   */
  finish(how: string): void {
    const atMs = this.nowMs();
    this.endReason = how;
    this.note('info', `${how}. The test is over`);
    this.#finished.resolve(atMs);
  }

  /** Calls `act` after `ms`. The timer is cancelled when the run ends. */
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

  /** Waits up to `limitMs` for a program's first answer, or longer on a busy machine (see `waitForStart`). */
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
      for (const untilMs = this.loadAdjustedTimeMs() + ms; !isSettled && this.loadAdjustedTimeMs() < untilMs;)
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
    this.backpressure.lift();
    for (const timer of this.#timers) clearTimeout(timer);
  }

  #watchMachineLoad(): void {
    this.schedule(machineLoadIntervalMs, () => {
      this.#load.update();
      this.#watchMachineLoad();
    });
  }

  async stop(): Promise<void> {
    await this.stopping.run();
    await this.#run.journal.waitForListeners();
  }

  async close(): Promise<void> {
    await this.#run.close(() => this.endReason);
  }
}
