/** When a run had decisions, new leaders and faults. The memory is fixed: as the run grows, its periods get longer. */
import { isNodeFaultEvent } from '../schema/node-faults.js';
import { isShutdown, type ProcessEvent, type TraceRecord } from '../schema/trace.js';
import { RunningTime } from '../views/trace/running-time.js';
import { type ReportedEvent, readEffect, readFact } from '../views/trace/step-events.js';

/** Where marks meet in one period, the one that comes later in this list is kept. */
const kindsByRank = ['decision', 'leader', 'fault', 'pause', 'halt', 'violation'] as const;

export type TimeMarkKind = (typeof kindsByRank)[number];
export type TimeMark = { readonly kind: TimeMarkKind; readonly atMs: number; readonly event: number };

/** At least half of the periods are in use, which is more than any terminal has columns. */
export const periodsMax = 1_024;

export class TimeMarks {
  /** The marks are in running time, so that a pause of the cluster takes no room. */
  readonly runningTime = new RunningTime();
  /** The time of the newest record. */
  endMs = 0;
  /** Grows whenever the marks change. */
  version = 0;
  /** The event at which the highest slot or decree was first decided; null before any decision. */
  newestDecisionEvent: number | null = null;
  #periodMs = 0.01;
  #byPeriod = new Map<number, TimeMark>();
  #highestDecided = -1;
  /** The first record of fault settings is the initial state, and a change of pace repeats it. */
  #networkFaults: string | null = null;
  #isShuttingDown = false;

  get marks(): Iterable<TimeMark> {
    return this.#byPeriod.values();
  }

  fold(record: TraceRecord, event: number): void {
    this.runningTime.fold(record);
    const atMs = this.runningTime.msAt(record.atMs);
    this.endMs = Math.max(this.endMs, atMs);
    this.#isShuttingDown ||= isShutdown(record);
    if (record.kind === 'step') for (const effect of record.effects) this.#foldEvent(readEffect(effect), atMs, event);
    else if (record.kind === 'facts') for (const fact of record.facts) this.#foldEvent(readFact(fact), atMs, event);
    else if (record.kind === 'process' && isMarked(record.event) && !this.#isShuttingDown)
      this.add({ kind: markKindOf(record.event), atMs, event });
    else if (record.kind === 'faults') {
      const faults = JSON.stringify([record.settings.rules, record.settings.groups]);
      if (faults !== (this.#networkFaults ?? faults)) this.add({ kind: 'fault', atMs, event });
      this.#networkFaults = faults;
    }
  }

  #foldEvent(reported: ReportedEvent, atMs: number, event: number): void {
    if (reported.type === 'became-leader') this.add({ kind: 'leader', atMs, event });
    else if ((reported.type === 'learned' || reported.type === 'applied') && reported.decree > this.#highestDecided) {
      this.#highestDecided = reported.decree;
      this.newestDecisionEvent = event;
      this.add({ kind: 'decision', atMs, event });
    }
  }

  add(mark: TimeMark): void {
    while (mark.atMs >= this.#periodMs * periodsMax) {
      const marks = [...this.marks];
      this.#periodMs *= 2;
      this.#byPeriod = new Map();
      for (const each of marks) this.#keep(each);
    }
    this.#keep(mark);
  }

  #keep(mark: TimeMark): void {
    const period = Math.floor(mark.atMs / this.#periodMs);
    if (!outranks(mark, this.#byPeriod.get(period))) return;
    this.#byPeriod.set(period, mark);
    this.version++;
  }
}

export const outranks = (mark: TimeMark, other: TimeMark | undefined): boolean =>
  other === undefined || kindsByRank.indexOf(mark.kind) > kindsByRank.indexOf(other.kind);

function markKindOf(event: ProcessEvent): TimeMarkKind {
  if (isNodeFaultEvent(event)) return 'fault';
  return event.type === 'paused' ? 'pause' : 'halt';
}

function isMarked(event: ProcessEvent): boolean {
  switch (event.type) {
    case 'spawned':
    case 'ready':
    case 'resumed':
    case 'reporting':
    case 'ending':
      return false;
    case 'not-reporting':
      return event.how === 'lost';
    default:
      return true;
  }
}
