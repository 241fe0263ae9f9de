/**
 * Two indexes over the events of a long run. `DecreeIndex` finds the events that explain one decree, so that the whole
 * run need not be replayed. `Milestones` finds the important events, so that users can jump from one to the next.
 */
import type { Decree } from '../paxos/ballot.js';
import type { StepRecord, TraceRecord, ProcessEvent } from '../schema/trace.js';
import { decisionUnitOf } from '../paxos/configuration.js';
import type { DecisionUnit } from '../paxos/layout.js';
import { keepNewest } from '../collections/update.js';
import { readEffect, type StepEvent } from '../views/trace/step-events.js';

/** Number of events between two index entries. */
const defaultIndexSpacing = 8_000;
/** If the user asks "why was this decided?" and names no decree, we search this many of the newest decrees. */
const latestDecreesMax = 512;
/** Maximum number of remembered events that changed the cluster's state. Bounds memory in a run of several days. */
const clusterStateEventsMax = 10_000;

type DecreeIndexEntry = {
  readonly event: number;
  /** The highest decree that had begun by `event`. In a log, the highest proposed slot. */
  readonly highestDecree: number;
  /** The latest event of each process that was running at `event`. */
  readonly lastEventsOfProcesses: readonly number[];
};

export class DecreeIndex {
  #entries: DecreeIndexEntry[] = [{ event: 0, highestDecree: 0, lastEventsOfProcesses: [] }];
  readonly #lastingEvents: number[] = [];
  /** Events at which decrees were opened. */
  #openings: number[] = [];
  /** The last event of each running process. */
  readonly #lastOf = new Map<string, number>();
  #highestDecree = 0;

  constructor(private readonly spacing = defaultIndexSpacing) {}

  add(record: TraceRecord, event: number): void {
    if (record.node !== null) this.#lastOf.set(`${record.node} ${record.incarnation}`, event);
    else if (record.kind === 'process' && record.event.type === 'exited') {
      this.#lastOf.delete(`${record.subject} ${record.subjectIncarnation}`);
    }
    // Holds are too many to keep. The latest one has the running time of what follows.
    if (record.kind === 'hold') this.#lastOf.set('hold', event);
    if (changesClusterState(record)) this.#lastingEvents.push(event);
    if (record.kind === 'decree') this.#openings.push(event);
    this.#highestDecree = Math.max(this.#highestDecree, highestDecreeIn(record));
    if (event % this.spacing === 0)
      this.#entries.push({
        event,
        highestDecree: this.#highestDecree,
        lastEventsOfProcesses: [...this.#lastOf.values()],
      });
  }

  /**
   * Drops the part of the index before `event`. Returns the old events that the caller should still keep, such as node
   * starts.
   */
  discardUpTo(event: number): readonly number[] {
    this.#entries = this.#entries.filter((mark) => mark.event >= event);
    this.#openings = this.#openings.filter((each) => each > event);
    // Drop the oldest events, except the run's header at index 0.
    if (this.#lastingEvents.length > clusterStateEventsMax)
      this.#lastingEvents.splice(1, this.#lastingEvents.length - clusterStateEventsMax);
    return this.#lastingEvents.filter((each) => each <= event);
  }

  /**
   * Returns where to start reading the trace in order to see all of `decree`. The result is an event number.
   *
   * @param decree Pass null for the latest decrees.
   * @param event The last event of interest.
   * @param marksBefore Start earlier by this many index entries. By default, the entries are 8,000 events apart.
   */
  historyStartEvent(decree: Decree | null, event: number, marksBefore: number): number {
    const last = this.indexedEventBefore(event);
    const asked = decree ?? Math.max(0, (this.#entryAt(last)?.highestDecree ?? 0) - latestDecreesMax);
    const opened = this.#entries.find(({ highestDecree }) => highestDecree >= asked)?.event ?? Number.POSITIVE_INFINITY;
    return Math.max(0, Math.min(opened - this.spacing, last) - marksBefore * this.spacing);
  }

  /** Rounds `event` down to the nearest event that the index has an entry for. */
  indexedEventBefore(event: number): number {
    return this.spacing * Math.max(0, Math.floor(event / this.spacing));
  }

  /**
   * Returns the earlier events that a replay needs in order to start at event `begin`:
   * - Events with a lasting effect, such as node starts.
   * - The latest event of each running process.
   *
   * @param begin An event that has an index entry (see `indexedEventBefore`).
   */
  prerequisiteEvents(begin: number): readonly number[] {
    const lasting = this.#lastingEvents.filter((event) => event <= begin);
    return [...new Set([...lasting, ...(this.#entryAt(begin)?.lastEventsOfProcesses ?? [])])].sort((a, b) => a - b);
  }

  /** Returns the event at which the decree in progress at `event` began. The first decree begins at 0. */
  decreeOpeningEvent(event: number): number {
    return this.#openings.findLast((each) => each <= event) ?? 0;
  }

  #entryAt(event: number): DecreeIndexEntry | undefined {
    return this.#entries.find((mark) => mark.event === event);
  }
}

/** Whether the record has a lasting effect, for example on which nodes run, on their disks, or on their promises. */
function changesClusterState(record: TraceRecord): boolean {
  switch (record.kind) {
    case 'run':
    case 'process':
    case 'faults':
    case 'pace':
    case 'clock':
      return true;
    case 'pause':
      return record.change !== 'stepped';
    case 'step':
      return stepChangesClusterState(record);
    default:
      return false;
  }
}

function stepChangesClusterState({ input, effects }: StepRecord): boolean {
  if (input.type === 'boot' || (input.type === 'message' && input.message.type === 'slot-promise')) return true;
  return effects.some((effect) => {
    const event = readEffect(effect);
    return event.type === 'configured' || (event.type === 'promised' && event.decree === null);
  });
}

function highestDecreeIn(record: TraceRecord): number {
  if (record.kind === 'decree') return record.decree;
  if (record.kind !== 'step') return 0;
  let top = 0;
  for (const effect of record.effects) if (effect.type === 'propose') top = Math.max(top, effect.decree);
  return top;
}

// Milestones are the important events that the user can jump between.
//
// - In every run: a process exits or restarts, the fault settings change, or the run ends.
// - In single-decree Paxos: a node becomes leader, a decree begins, phase 2 begins, or a ballot is pre-empted. The
//   first report of each decision and of each election result counts too.
// - In a replicated log: a node campaigns or becomes leader, a ballot is pre-empted, the membership changes, a snapshot
//   is installed, or a value from an earlier ballot is proposed again.
// - In a run that shows no votes, such as that of a user's protocol: the first report of each decision.

export class Milestones {
  /** The number of the newest election for which we have seen a `started` event. We ignore repeats of that event. */
  #started = -1;
  /** The number of the newest known configuration of a replicated log. */
  #configured = -1;
  #decisionUnit: DecisionUnit = 'decree';
  readonly #decided = new Set<Decree>();
  /** Whether a record with fault settings has been seen. The first such record is the initial state, not a change. */
  #hasFaults = false;
  #hasVotes = false;

  /** Returns true if the record is a milestone. It must be called for every record in order. */
  fold(record: TraceRecord): boolean {
    switch (record.kind) {
      case 'run':
        this.#decisionUnit = decisionUnitOf(record.preset.configuration);
        return false;
      case 'step': {
        let isFound = false;
        for (const effect of record.effects) if (this.#isMilestone(readEffect(effect))) isFound = true;
        return isFound;
      }
      case 'process':
        return isProcessMilestone(record.event, record.subjectIncarnation);
      case 'faults': {
        const isChange = this.#hasFaults;
        this.#hasFaults = true;
        return isChange;
      }
      case 'decree':
      case 'end':
        return true;
      default:
        return false;
    }
  }

  #isMilestone(event: StepEvent): boolean {
    switch (event.type) {
      case 'preempted':
      case 'scout':
      case 'became-leader':
        return true;
      case 'propose':
        return event.adoptedFrom !== null || areDecisionsMilestones[this.#decisionUnit];
      case 'snapshot':
        return event.installed;
      case 'configured': {
        const isFirst = event.configuration.number > this.#configured;
        this.#configured = Math.max(this.#configured, event.configuration.number);
        return isFirst;
      }
      case 'started': {
        const isFirst = event.election > this.#started;
        this.#started = Math.max(this.#started, event.election);
        return isFirst;
      }
      case 'accepted':
        this.#hasVotes = true;
        return false;
      case 'learned': {
        if (this.#hasVotes && !areDecisionsMilestones[this.#decisionUnit]) return false;
        const isFirst = !this.#decided.has(event.decree);
        this.#decided.add(event.decree);
        keepNewest(this.#decided, knownDecisionsMax);
        return isFirst;
      }
      default:
        return false;
    }
  }
}

/** Limit for the decisions that are remembered, since a run may last for days. */
const knownDecisionsMax = 10_000;

/** Whether decisions are milestones. In a replicated log they are not, because the log decides slots all the time. */
const areDecisionsMilestones: { readonly [Name in DecisionUnit]: boolean } = { decree: true, slot: false };

function isProcessMilestone(event: ProcessEvent, incarnation: number): boolean {
  if (event.type === 'spawned') return incarnation > 1;
  return event.type !== 'ready' && event.type !== 'ending';
}
