/**
 * Divides a run into periods, and counts the answers, waits and pauses in the time of each. The rules are in
 * docs/screen-reference.md.
 *
 * Events must come in the order of time, but those of one moment may come in any order. An event that is late all the
 * same is counted in the period of its time, and revises no pause and no period's beginning.
 */
import { firstPlace } from '../../collections/binary-search.js';
import { type ChangeKind, faultsLeftBy, kindOfChange, type RunChange, sameGroupMs } from './changes.js';
import { Period } from './period.js';
import type { ChartEvent, ReportSpan } from './recent-events.js';

/** Changes that share a mark, and after the start a period. */
export type ChangeGroup = { readonly atMs: number; readonly kind: ChangeKind; readonly changes: readonly RunChange[] };

/** `loadSize` holds from the change on. */
type TimedChange = { readonly atMs: number; readonly change: RunChange; readonly loadSize: number | null };

export const periodsMax = 200;
export const marksMax = 1_000;

export class PeriodFold {
  /** The oldest first. */
  periods = [new Period(0, 'start', [])];
  droppedPeriods = 0;
  /** This list and the next are replaced and never changed. */
  groups: readonly ChangeGroup[] = [];
  /** The changes that no event has reached yet, by time. */
  private upcoming: readonly TimedChange[] = [];
  /** The start includes this moment. */
  private firstAnswerAtMs = Number.POSITIVE_INFINITY;
  /** The moment of the newest event of a request or change, and how many answers it has had. */
  private nowMs = 0;
  private answeredNow = 0;
  private waiting = 0;
  /** Since when requests have waited without an answer, as it stood just before `nowMs`. */
  private pauseFromMs: number | null = null;
  /** The periods that no fork shares. Only these are changed in place. */
  private ownPeriods = new Set<Period>();

  constructor(private readonly keepsAllPeriods = false) {}

  fork(): PeriodFold {
    this.ownPeriods.clear();
    return Object.assign(new PeriodFold(), this, { periods: [...this.periods], ownPeriods: new Set() });
  }

  startWithLoad(size: number | null): void {
    const start = this.#changeable(0);
    if (start !== null) start.lastLoadSize = size;
  }

  /** A change may be announced at any time before the events that follow it. */
  expect(timed: TimedChange): void {
    const place = firstPlace(this.upcoming, (each) => each.atMs > timed.atMs);
    this.upcoming = this.upcoming.toSpliced(place, 0, timed);
  }

  add(event: ChartEvent): void {
    const { type, atMs, count, report } = event;
    this.#applyChangesUntil(atMs);
    if (type === 'asked' || type === 'answered' || type === 'given-up') {
      this.#advance(atMs);
      if (type === 'given-up' && this.waiting > 0) this.#noteSeenWaiting();
      this.waiting += type === 'asked' ? count : -count;
      if (type === 'answered') this.#answer(atMs, count);
    }
    if (report === undefined) this.#count(event, this.#indexAt(atMs));
    else this.#countReported(event, report);
  }

  /** Returns a copy in which the run has gone on until `endMs` without another event. */
  until(endMs: number): PeriodFold {
    const fork = this.fork();
    fork.#applyChangesUntil(endMs);
    fork.#advance(endMs);
    fork.#closeMoment();
    const last = fork.#changeable(fork.periods.length - 1);
    if (last !== null) last.isPauseGrowing = fork.#pauseMsIn(last) === last.longestPauseMs;
    return fork;
  }

  #count({ type, fromMs, atMs, count, report }: ChartEvent, index: number): void {
    const period = this.#changeable(index);
    if (period === null || type === 'asked' || type === 'given-up' || type === 'unreported') return;
    if (type === 'waited') period.addWait(atMs - fromMs, count);
    else period[type] += count;
    if (type !== 'answered' || report === undefined) return;
    // A request may begin and end between two reports.
    period.noteBusy(fromMs, atMs);
    period.addReport(report.node, count);
  }

  /**
   * A report counts in the period that holds all its time. One that spans several counts in none, since it does not say
   * on which side of a change an answer came. The time that a client could not report is left out likewise.
   */
  #countReported(event: ChartEvent, { node, fromMs }: ReportSpan): void {
    const { type, atMs, count } = event;
    const first = firstPlace(this.periods, (each) => each.fromMs > fromMs) - 1;
    const last = firstPlace(this.periods, (each) => each.fromMs >= atMs) - 1;
    if (first >= last && type !== 'unreported') {
      this.#count(event, fromMs < atMs ? last : this.#indexAt(atMs));
      return;
    }
    if (type === 'waited' || type === 'asked' || type === 'given-up') return;
    for (let index = first; index <= last; index++) {
      const period = this.#changeable(index);
      if (period === null) continue;
      const toMs = Math.min(atMs, this.periods[index + 1]?.fromMs ?? atMs);
      const leftOutMs = toMs - Math.max(fromMs, period.fromMs);
      if (type !== 'unreported') period.leftOut[type] += (count * leftOutMs) / (atMs - fromMs);
      if (type === 'lost' || type === 'arrived') continue;
      period.noteBusy(fromMs, toMs);
      period.leaveOut(node, fromMs, toMs);
    }
  }

  #answer(atMs: number, count: number): void {
    if (atMs === this.nowMs) this.answeredNow += count;
    if (this.firstAnswerAtMs === Number.POSITIVE_INFINITY) {
      this.firstAnswerAtMs = this.nowMs;
      const faults = faultsLeftBy(this.periods[0]?.changes ?? []);
      this.#begin(new Period(this.nowMs, faults.length > 0 ? 'fault' : 'calm', faults));
    }
  }

  #advance(toMs: number): void {
    if (toMs <= this.nowMs) return;
    this.#closeMoment();
    const fromMs = this.nowMs;
    this.nowMs = toMs;
    this.answeredNow = 0;
    const period = this.waiting > 0 ? this.#changeable(this.periods.length - 1) : null;
    if (period === null) return;
    period.noteBusy(fromMs, toMs);
    period.longestPauseMs = Math.max(period.longestPauseMs ?? 0, this.#pauseMsIn(period));
  }

  /** Only the sum of a moment's events counts. So a pause goes on if a client gives up and asks again at once. */
  #closeMoment(): void {
    if (this.waiting <= 0) this.pauseFromMs = null;
    else if (this.answeredNow > 0 || this.pauseFromMs === null) this.pauseFromMs = this.nowMs;
    if (this.waiting > 0) this.#noteSeenWaiting();
  }

  /** The moment of a change is the end of one period, and the beginning of the next. */
  #noteSeenWaiting(): void {
    for (let index = this.periods.length - 1; index >= 0; index--) {
      const period = this.#changeable(index);
      period?.noteSeenWaiting(this.nowMs);
      if (period?.fromMs !== this.nowMs) return;
    }
  }

  /** The part of the present pause that lies in the newest period. */
  #pauseMsIn(newest: Period): number {
    return this.pauseFromMs === null ? 0 : this.nowMs - Math.max(this.pauseFromMs, newest.fromMs);
  }

  /** Negative if the period has been dropped. */
  #indexAt(atMs: number): number {
    if (atMs <= this.firstAnswerAtMs) return -this.droppedPeriods;
    const { periods } = this;
    if (atMs >= (periods.at(-1)?.fromMs ?? 0)) return periods.length - 1;
    return firstPlace(periods, ({ fromMs }) => fromMs > atMs) - 1;
  }

  #changeable(index: number): Period | null {
    const period = this.periods[index];
    if (period === undefined || this.ownPeriods.has(period)) return period ?? null;
    const copy = period.fork();
    this.periods[index] = copy;
    this.ownPeriods.add(copy);
    return copy;
  }

  #applyChangesUntil(toMs: number): void {
    for (let next = this.upcoming[0]; next !== undefined && next.atMs <= toMs; next = this.upcoming[0]) {
      this.upcoming = this.upcoming.slice(1);
      this.#advance(next.atMs);
      this.#apply(next);
    }
  }

  #apply({ change, loadSize }: TimedChange): void {
    const { nowMs, firstAnswerAtMs } = this;
    const kind = kindOfChange(change);
    const isStart = nowMs <= firstAnswerAtMs;
    const group = this.groups.at(-1);
    const isQueued = change.type === 'up' && change.isQueued === true;
    const isOpen = group?.kind === kind && (isStart || group.atMs > firstAnswerAtMs);
    const joins = isOpen && (isQueued || nowMs - group.atMs <= sameGroupMs);
    if (joins) this.groups = this.groups.with(-1, { ...group, changes: [...group.changes, change] });
    else this.groups = [...this.groups.slice(1 - marksMax), { atMs: nowMs, kind, changes: [change] }];
    if (!joins && !isStart) this.#begin(new Period(nowMs, kind, []));
    const period = this.#changeable(isStart ? 0 : this.periods.length - 1);
    if (period === null) return;
    period.changes = [...period.changes.slice(1 - marksMax), change];
    period.lastLoadSize = loadSize;
  }

  #begin(period: Period): void {
    period.lastLoadSize = this.periods.at(-1)?.lastLoadSize ?? null;
    this.periods.push(period);
    if (this.keepsAllPeriods || this.periods.length <= periodsMax) return;
    for (const dropped of this.periods.splice(0, 1)) this.ownPeriods.delete(dropped);
    this.droppedPeriods++;
  }
}
