/**
 * Plays schedules on clusters of the user's programs, and passes each result to the findings.
 *
 * To save time, the search and the shrinking reuse processes, and give up on wrong final reads early. So they only
 * suspect a failure. It is confirmed by the replay that the user would run.
 */
import { join } from 'node:path';
import { ClusterLimit } from './cluster-limit.js';
import { type HuntStep, isWait, type PlayedCommand, waitStep } from './command.js';
import type { Findings } from './findings.js';
import { HuntedCluster, type HuntedProgram, type ScheduleEnd } from './hunted-cluster.js';
import { hasFailed, type PlayedSchedule } from './played-schedule.js';
import { type Timing, unknownTiming } from './timing.js';

/** A schedule to be played. */
export type Play = {
  readonly isFresh: boolean;
  /** The default is the timing of the search. */
  readonly timing?: Timing;
  readonly perform: (cluster: HuntedCluster) => Promise<readonly PlayedCommand[]>;
  readonly isReplay?: boolean;
};

type StepOptions = {
  /** After the steps, the messages in flight are delivered, oldest first, until the schedule is this long. */
  readonly stepsMax?: number;
  readonly isOver?: () => boolean;
};

const closedText = 'the nodes were not started, because the search for bugs has ended';

export class Player {
  readonly timing: Timing = unknownTiming();
  /** Whether another `init` makes used processes behave like new ones. */
  isReusable = false;
  isClosed = false;
  readonly #program: HuntedProgram;
  readonly #findings: Findings;
  readonly #limit = new ClusterLimit();
  readonly #clusters = new Set<HuntedCluster>();
  /** Clusters that later schedules can reuse. */
  readonly #idle: HuntedCluster[] = [];
  #clusterCount = 0;
  #hasStarted = false;

  constructor(program: HuntedProgram, findings: Findings) {
    this.#program = program;
    this.#findings = findings;
  }

  /** How many schedules can be played at once. */
  get capacity(): number {
    return this.#limit.count;
  }

  async close(): Promise<void> {
    this.isClosed = true;
    await Promise.all([...this.#clusters].map((cluster) => cluster.close()));
  }

  /** Plays a schedule as soon as there is room for its cluster. */
  async playOnce(play: Play): Promise<PlayedSchedule> {
    return await this.#limit.run((isAlone) => this.#playNow(play, isAlone));
  }

  /** Like `playOnce`, but tries again if a node is late, until it has been late twice with no cluster beside it. */
  async play(play: Play): Promise<PlayedSchedule> {
    let result = await this.playOnce(play);
    while (hasFailed(result) && result.isLate && this.#hasStarted) {
      if (result.isAlone && this.#findings.failure?.isLate === true) break;
      const late = result;
      result = await this.playOnce(play);
      this.#findings.clear(late);
      if (hasFailed(result) && result.isLate && late.isAlone) {
        this.#findings.keep(result);
        break;
      }
    }
    return result;
  }

  /** Plays the steps, and stops at the first failed check. Skips impossible ones. */
  async playSteps(steps: readonly HuntStep[], options: StepOptions & Omit<Play, 'perform'>): Promise<PlayedSchedule> {
    const perform = (cluster: HuntedCluster) => performSteps(cluster, steps, { ...options, mayGuess: true });
    return await this.play({ ...options, perform });
  }

  /**
   * Replays a failing schedule, as the user would. A reused process may fail only because it has kept state from an
   * earlier schedule. So if the replay passes, we stop reusing processes.
   */
  async confirm(suspect: PlayedSchedule): Promise<PlayedSchedule> {
    const replay = replayOf(suspect.played);
    const again = await this.play(replay);
    this.#findings.clear(suspect);
    this.timing.longestSettleMs = Math.max(this.timing.longestSettleMs, replay.timing.longestSettleMs);
    // The file will lack a step that was skipped, and also the time that passed while we waited for it.
    if (hasFailed(again)) return again.isReplayed ? again : await this.confirm(again);
    if (!suspect.isFresh && !suspect.isGuess && !suspect.isLate) this.isReusable = false;
    return again;
  }

  async #playNow(play: Play, isAlone: boolean): Promise<PlayedSchedule> {
    const { isFresh, timing = this.timing, perform, isReplay = false } = play;
    if (this.isClosed) return { ...startFailure(closedText, false), played: [], isFresh, isAlone, isReplayed: true };
    const reused = this.isReusable && !isFresh ? this.#idle.pop() : undefined;
    const folder = join(this.#program.folder, String(this.#clusterCount++));
    const cluster = reused ?? new HuntedCluster(this.#program, folder);
    this.#clusters.add(cluster);
    const problem = await cluster.start(timing);
    if (problem !== null && reused !== undefined) {
      // A program need not answer a second `init`. It may still be waiting for a message of the last schedule.
      await this.#discard(cluster);
      return await this.#playNow({ ...play, isFresh: true }, isAlone);
    }
    if (problem === null && !this.#hasStarted) this.#limit.fitTo(cluster.firstStartMs);
    this.#hasStarted ||= problem === null;
    const played = problem === null ? await perform(cluster) : [];
    const end = problem === null ? cluster.finish() : startFailure(problem, cluster.isLate);
    const isReplayed = isReplay && !cluster.hasSkipped;
    const result = { ...end, played, isFresh: reused === undefined, isAlone, isReplayed };
    this.#report(result);
    const isNeeded = this.isReusable && (!isFresh || this.#idle.length === 0);
    if (isNeeded && result.failure?.property !== 'crash' && !cluster.isSpoiled) this.#idle.push(cluster);
    else await this.#discard(cluster);
    return result;
  }

  #report(result: PlayedSchedule): void {
    // After `close`, we have caused the failures ourselves by killing the programs.
    if (this.isClosed) return;
    if (hasFailed(result) && !this.#hasStarted) this.#findings.failFirstStart(result);
    else this.#findings.add(result);
  }

  async #discard(cluster: HuntedCluster): Promise<void> {
    await cluster.close();
    this.#clusters.delete(cluster);
  }
}

/** Plays the commands on new processes, with no guess, and with nothing that earlier schedules have shown. */
export function replayOf(steps: readonly HuntStep[]): Play & { readonly timing: Timing } {
  const commands = steps.map(({ command }) => ({ command }));
  const perform = (cluster: HuntedCluster) => performSteps(cluster, commands, { mayGuess: false });
  return { isFresh: true, isReplay: true, timing: unknownTiming(), perform };
}

async function performSteps(
  cluster: HuntedCluster,
  steps: readonly HuntStep[],
  { mayGuess, stepsMax = 0, isOver = () => false }: StepOptions & { readonly mayGuess: boolean },
): Promise<readonly PlayedCommand[]> {
  const played: PlayedCommand[] = [];
  for (const { command, request } of steps) {
    if (cluster.isOver || isOver()) break;
    const { searchedMs } = cluster;
    const step = await cluster.perform(command, request);
    if (step === null) continue;
    // The step has waited for a timer. A replay learns of slow timers only from a `wait`, and the search waits for a
    // retry only at one.
    const needsWait = cluster.longestPauseMs === 0 || !played.some(isWait);
    if (mayGuess && cluster.searchedMs > searchedMs && needsWait) played.push(waitStep);
    played.push(step);
  }
  while (!cluster.isOver && !isOver() && played.length < stepsMax) {
    const message = cluster.inFlight.find(({ to }) => cluster.isUp(to));
    if (message === undefined) break;
    const { from, to, words } = message;
    const step = await cluster.perform({ type: 'deliver', from, to, words });
    if (step !== null) played.push(step);
  }
  return played;
}

const startFailure = (text: string, isLate: boolean): ScheduleEnd => ({
  failure: { property: 'crash', text, evidence: [] },
  recording: [],
  unjudged: [],
  hasGivenUp: false,
  isGuess: false,
  flood: null,
  inFlightCount: 0,
  isLate,
});
