/**
 * The one judge of progress, for every protocol and every way of running. docs/checker.md states its rule. A wait is a
 * stall if nothing has moved it forward for its whole limit, although the cluster had what it needs, and no fault lost
 * or held a message between running nodes in that time.
 */
import { isShutdown, type RunStartRecord, type TraceRecord } from '../../schema/trace.js';
import { forkInto } from '../../views/trace/fork.js';
import type { Hindrance } from '../verdict/progress.js';
import { Arrivals } from './arrivals.js';
import { LinkConditions } from './link-conditions.js';
import { NodeConditions } from './node-conditions.js';
import { ProgressClock } from './progress-clock.js';
import type { OpenWait, Unfinished, Work } from './work.js';

/** A wait as the judge sees it. Times are those of its clock. */
export type Standstill = {
  readonly wait: OpenWait;
  /** Whether the protocol has to answer for it: the cluster has what it needs. */
  readonly isOwed: boolean;
  /** Since when the time counts, and when it is up. */
  readonly sinceMs: number;
  readonly dueMs: number;
};

/** Between these looks at the waits, a record costs next to nothing. Every limit is many times as long. */
const lookIntervalMs = 1_000;

/** A waiting node of our protocols asks again within this time. */
const defaultSilenceMaxMs = 3_000;

export class ProgressJudge {
  readonly clock: ProgressClock;
  readonly nodes = new NodeConditions();
  readonly links = new LinkConditions();
  /** The stalls at the latest look. There is a look whenever a limit runs out. */
  stalls: readonly Standstill[] = [];
  work: Work | null = null;
  private nextLookMs = 0;
  private isShuttingDown = false;
  /** Since when each wait that was not owed has been owed again. Infinite while it is not. */
  private owedSinceMs = new Map<string, number>();
  /** Exists only in the second half of a limit. */
  private arrivals: Arrivals | null = null;

  /**
   * @param createWork Returns null for a protocol whose progress is not judged.
   * @param silenceMaxMs See `ProgressClock`. Infinite for a simulation that reports all its faults and never freezes.
   */
  constructor(
    private readonly createWork: (run: RunStartRecord) => Work | null,
    private readonly silenceMaxMs = defaultSilenceMaxMs,
  ) {
    this.clock = new ProgressClock(silenceMaxMs);
  }

  fork(): ProgressJudge {
    return forkInto(new ProgressJudge(this.createWork, this.silenceMaxMs), this);
  }

  fold(record: TraceRecord): void {
    if (record.kind === 'run' && this.work === null) {
      this.work = this.createWork(record);
      this.nodes.begin(record);
    }
    if (this.work === null) return;
    this.isShuttingDown ||= isShutdown(record);
    if (this.isShuttingDown) {
      // The time and the faults stay as they were. The nodes' last steps still count, since reports come late.
      if (record.kind !== 'process') this.work.fold(record, this.clock.nowMs);
      return;
    }
    this.clock.fold(record);
    const { nowMs } = this.clock;
    if (record.kind === 'process') this.nodes.fold(record, nowMs);
    this.links.fold(record, this.nodes, nowMs);
    this.work.fold(record, nowMs);
    this.arrivals?.fold(record);
    if (nowMs >= this.nextLookMs || record.kind === 'process' || record.kind === 'faults') this.#look();
  }

  /** Lets time pass without a record, up to the time `atMs` of the trace. */
  advanceTo(atMs: number): void {
    if (this.isShuttingDown) return;
    this.clock.advanceTo(atMs);
    if (this.clock.nowMs >= this.nextLookMs || this.stalls.length > 0) this.#look();
  }

  get isUndone(): boolean {
    return this.work?.isUndone ?? false;
  }

  /** The nodes that still have something to do. No run is done while there is one. */
  unfinished(): readonly Unfinished[] {
    return (this.work?.unfinished(this) ?? []).filter(({ node }) => !this.nodes.isGone(node));
  }

  standstills(): readonly Standstill[] {
    return (this.work?.waits(this) ?? []).map((wait) => this.#standstillOf(wait));
  }

  /** Finds a client whose request would be a stall, if the answers to other requests did not count as steps forward. */
  passedOver({ wait }: Standstill): Standstill | null {
    if (wait.oldest === undefined) return null;
    const alone = this.#standstillOf({ ...wait, waiting: [wait.oldest.node], sinceMs: wait.oldest.sinceMs });
    return this.isStall(alone) ? alone : null;
  }

  isStall({ isOwed, dueMs }: Standstill): boolean {
    return isOwed && this.clock.nowMs >= dueMs;
  }

  /** Returns the faults that have acted on a wait. If there are any, the wait is blocked. */
  hindrancesOf(standstill: Standstill): readonly Hindrance[] {
    const { wait, isOwed } = standstill;
    const { nodes, links, clock } = this;
    if (this.isStall(standstill)) return [];
    const recent = links.hindrancesSince(Math.max(wait.sinceMs, clock.nowMs - links.stretched(wait.limitMs)));
    const ofProtocol = wait.hindrances ?? [];
    const ofLinks = recent.filter(({ kind }) => !ofProtocol.some((other) => other.kind === kind));
    return [...(isOwed ? [] : nodes.hindrances()), ...ofLinks, ...ofProtocol];
  }

  hindrances(): readonly Hindrance[] {
    return this.standstills().flatMap((standstill) => this.hindrancesOf(standstill));
  }

  #standstillOf(wait: OpenWait): Standstill {
    const { nodes, links } = this;
    const isOwed = wait.isServable && nodes.forgetful === null && nodes.isEveryServerKnown;
    const steadyMs = Math.max(wait.sinceMs, nodes.steadySinceMs(wait.waiting));
    const owedMs = Math.min(this.owedSinceMs.get(wait.id) ?? 0, this.clock.nowMs);
    const sinceMs = isOwed ? Math.max(steadyMs, owedMs, links.disturbedMs) : steadyMs;
    return { wait, isOwed, sinceMs, dueMs: sinceMs + links.stretched(wait.limitMs) };
  }

  #look(): void {
    const { nowMs } = this.clock;
    this.links.settle(nowMs);
    let standstills = this.standstills();
    if (standstills.some((each) => this.isStall(each)) && this.#noteSilentLinks()) standstills = this.standstills();
    this.stalls = standstills.filter((each) => this.isStall(each));
    this.nextLookMs = nowMs + lookIntervalMs;
    let isLate = false;
    for (const { wait, isOwed, sinceMs, dueMs } of standstills) {
      if (!isOwed) this.owedSinceMs.set(wait.id, Number.POSITIVE_INFINITY);
      else if (this.owedSinceMs.get(wait.id) === Number.POSITIVE_INFINITY) this.owedSinceMs.set(wait.id, nowMs);
      if (dueMs > nowMs) this.nextLookMs = Math.min(this.nextLookMs, dueMs);
      isLate ||= isOwed && nowMs >= (sinceMs + dueMs) / 2;
    }
    this.arrivals = isLate && Number.isFinite(this.silenceMaxMs) ? (this.arrivals ?? new Arrivals()) : null;
  }

  #noteSilentLinks(): boolean {
    const { nodes, links, clock } = this;
    const silent = this.arrivals?.silentLinks().filter(({ from, to }) => nodes.runs(from) && nodes.runs(to)) ?? [];
    for (const link of silent) links.noteLoss(link, 'missing', clock.nowMs);
    return silent.length > 0;
  }
}
