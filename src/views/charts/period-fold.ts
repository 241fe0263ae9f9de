/**
 * Divides a run into periods, and counts the answers, waits and pauses in the time of each. The rules are in
 * docs/dashboard.md. Events must come in the order of time, but those of one moment may come in any order. An event
 * that is late all the same is counted in the period of its time, and revises no pause and no period's beginning.
 */
import { firstPlace } from '../../collections/binary-search.js';
import { type ChangeKind, faultsLeftBy, kindOfChange, type RunChange, sameGroupMs } from './changes.js';
import { Period } from './period.js';
import type { ChartEvent } from './recent-events.js';

/** Changes that share a mark, and after the start a period. */
export type ChangeGroup = { readonly atMs: number; readonly kind: ChangeKind; readonly changes: readonly RunChange[] };

export const periodsMax = 200;
export const marksMax = 1_000;

export class PeriodFold {
  /** The oldest first. */
  periods = [new Period(0, 'start', [])];
  droppedPeriods = 0;
  /** This list and the next are replaced and never changed. */
  groups: readonly ChangeGroup[] = [];
  /** The changes that no event has reached yet, by time. */
  private upcoming: readonly { readonly atMs: number; readonly change: RunChange }[] = [];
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

  /** A change may be announced at any time before the events that follow it. */
  expect(change: RunChange, atMs: number): void {
    const place = firstPlace(this.upcoming, (each) => each.atMs > atMs);
    this.upcoming = this.upcoming.toSpliced(place, 0, { atMs, change });
  }

  add({ type, fromMs, atMs, count }: ChartEvent): void {
    this.#applyChangesUntil(atMs);
    if (type === 'waited') this.#changeable(this.#indexAt(atMs))?.waits.add(atMs - fromMs, count);
    else if (type === 'lost' || type === 'arrived') this.#count(type, atMs, count);
    else {
      this.#advance(atMs);
      this.waiting += type === 'asked' ? count : -count;
      // Below the trace level `steps`, a request may begin and end between two reports.
      if (fromMs < atMs) this.#changeable(this.#indexAt(atMs))?.noteBusy(fromMs, atMs);
      if (type === 'answered') this.#answer(atMs, count);
    }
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

  #count(name: 'answered' | 'lost' | 'arrived', atMs: number, count: number): void {
    const period = this.#changeable(this.#indexAt(atMs));
    if (period !== null) period[name] += count;
  }

  #answer(atMs: number, count: number): void {
    if (atMs === this.nowMs) this.answeredNow += count;
    if (this.firstAnswerAtMs === Number.POSITIVE_INFINITY) {
      this.firstAnswerAtMs = this.nowMs;
      const faults = faultsLeftBy(this.periods[0]?.changes ?? []);
      this.#begin(new Period(this.nowMs, faults.length > 0 ? 'fault' : 'calm', faults));
    }
    this.#count('answered', atMs, count);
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
      this.#apply(next.change);
    }
  }

  #apply(change: RunChange): void {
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
    if (period !== null) period.changes = [...period.changes.slice(1 - marksMax), change];
  }

  #begin(period: Period): void {
    this.periods.push(period);
    if (this.keepsAllPeriods || this.periods.length <= periodsMax) return;
    for (const dropped of this.periods.splice(0, 1)) this.ownPeriods.delete(dropped);
    this.droppedPeriods++;
  }
}
