/** The figures of one row of the table. All times are running time. */
import { isEqual } from '../../faults/grammar/fault.js';
import { activityCountsIntervalMs } from '../../schema/trace-level.js';
import { WaitCounts } from '../requests/wait-counts.js';
import type { ChangeKind, RunChange } from './changes.js';

/** Fewer answers say how long each took, and not how many the cluster can give. */
const answersForRateMin = 10;

/** A shorter period has only the answers that were under way when it began, and they come in one burst. */
const waitsForRateMin = 2;
/** Bounds on that time. A backlog that takes seconds to clear does show what the cluster can give. */
const busyForRateMs = { min: 10, max: 2_000 };

/** A node with news reports when the interval has passed, or a tick later. After a longer gap, it had been idle. */
export const reportSpanMaxMs = 2 * activityCountsIntervalMs;

/** A rate is given only if at most this share of its time is in doubt. */
const doubtfulShareMax = 0.1;

/** A client's answers in the reports that count, and the time of those that do not. */
type ClientReports = { readonly answered: number; readonly leftOutMs: number; readonly leftOutToMs: number };
const noReports: ClientReports = { answered: 0, leftOutMs: 0, leftOutToMs: 0 };

export class Period {
  answered = 0;
  lost = 0;
  arrived = 0;
  waits = new WaitCounts();
  /** Of the waits before they are rounded. */
  waitSumMs = 0;
  /** `Loads.size` after the period's last change. */
  lastLoadSize: number | null = null;
  /** The longest time within the period in which requests waited and no answer came; null if there was none. */
  longestPauseMs: number | null = null;
  /** Whether that pause still lasts. */
  isPauseGrowing = false;
  /** The first and the last moment at which a request waited: fromMs <= busyFromMs <= busyToMs, once one has. */
  busyFromMs = Number.POSITIVE_INFINITY;
  busyToMs = Number.NEGATIVE_INFINITY;
  /** The same, as far as it is certain. With reports of counts, the two above are only outer bounds. */
  seenWaitingFromMs = Number.POSITIVE_INFINITY;
  seenWaitingToMs = Number.NEGATIVE_INFINITY;
  /** The period's share, by time, of the reports that span one of its ends. Only the plots count it. */
  leftOut = { answered: 0, lost: 0, arrived: 0 };
  /** Empty at the trace level `steps`. */
  private clientReports = new Map<number, ClientReports>();

  constructor(
    readonly fromMs: number,
    /** What began the period. The one after the start is a 'fault' if faults are in force, and otherwise 'calm'. */
    readonly kind: ChangeKind | 'start' | 'calm',
    public changes: readonly RunChange[],
  ) {}

  fork(): Period {
    return Object.assign(new Period(this.fromMs, this.kind, []), this, {
      waits: this.waits.fork(),
      leftOut: { ...this.leftOut },
      clientReports: new Map(this.clientReports),
    });
  }

  /** Answers a second, without the idle time at either end; null if no request waited, or few were answered, or briefly. */
  get rate(): number | null {
    if (this.isTooShort || (this.answered > 0 && this.answered < answersForRateMin)) return null;
    const busyMs = this.busyToMs - this.busyFromMs;
    if (busyMs <= 0) return null;
    return this.clientReports.size === 0 ? (1_000 * this.answered) / busyMs : this.#reportedRate(busyMs);
  }

  /** Whether it has enough answers for a rate, but they came in too short a time. */
  get isTooShort(): boolean {
    const { min, max } = busyForRateMs;
    const neededMs = Math.min(max, Math.max(min, waitsForRateMin * (this.meanWaitMs ?? 0)));
    return this.answered >= answersForRateMin && this.busyToMs - this.busyFromMs < neededMs;
  }

  /** Clients report at different moments, so each has its own time. */
  #reportedRate(busyMs: number): number | null {
    const doubtfulMs =
      Math.min(reportSpanMaxMs, this.seenWaitingFromMs - this.busyFromMs) +
      Math.min(reportSpanMaxMs, this.busyToMs - this.seenWaitingToMs);
    if (this.answered > 0 && doubtfulMs > doubtfulShareMax * busyMs) return null;
    let rate = 0;
    for (const { answered, leftOutMs } of this.clientReports.values()) {
      if (busyMs - leftOutMs < 1) return null;
      rate += (1_000 * answered) / (busyMs - leftOutMs);
    }
    return rate;
  }

  get meanWaitMs(): number | null {
    return this.waits.total > 0 ? this.waitSumMs / this.waits.total : null;
  }

  /** Whether there may have been more answers than `answered`. */
  get lacksAnswers(): boolean {
    return [...this.clientReports.values()].some(({ leftOutMs }) => leftOutMs > 0);
  }

  /** Whether one client was told two different loads. */
  get hasMixedLoads(): boolean {
    const loads = this.changes.filter((change) => change.type === 'load');
    const last = new Map(loads.map(({ client, workload }) => [client, workload]));
    return loads.some(({ client, workload }) => !isEqual(workload, last.get(client)));
  }

  addWait(waitMs: number, count: number): void {
    this.waits.add(waitMs, count);
    this.waitSumMs += waitMs * count;
  }

  addReport(client: number, answered: number): void {
    const before = this.clientReports.get(client) ?? noReports;
    this.clientReports.set(client, { ...before, answered: before.answered + answered });
  }

  /** The time before a pause is named twice: at the pause, and by the next report. */
  leaveOut(client: number, fromMs: number, toMs: number): void {
    const { answered, leftOutMs, leftOutToMs } = this.clientReports.get(client) ?? noReports;
    const newMs = toMs - Math.max(fromMs, this.fromMs, leftOutToMs);
    if (newMs > 0) this.clientReports.set(client, { answered, leftOutMs: leftOutMs + newMs, leftOutToMs: toMs });
  }

  noteSeenWaiting(atMs: number): void {
    this.seenWaitingFromMs = Math.min(this.seenWaitingFromMs, atMs);
    this.seenWaitingToMs = atMs;
  }

  noteBusy(fromMs: number, toMs: number): void {
    this.busyFromMs = Math.min(this.busyFromMs, Math.max(this.fromMs, fromMs));
    this.busyToMs = Math.max(this.busyToMs, toMs);
  }
}
