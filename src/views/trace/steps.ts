/**
 * The steps in which the arrow keys go through a run. A step begins with a record that matters, and housekeeping passes
 * on the way. (A `StepRecord` is less: what one node does with one input.) There are four kinds:
 *
 * - wave: messages arrive or timers fire. It takes in all that happens within half a message's delay, and ends earlier
 *   if an answer to it arrives.
 * - election: the ring election of roles, up to the wave that announces its result.
 * - request: the user proposes, or opens a decree.
 * - fault: nodes start or end, or the network changes.
 *
 * Where the user pauses, the step ends. All times are running time.
 */
import { isBackgroundMessage } from '../../faults/fast-forward.js';
import { type Pace, paces } from '../../faults/pace.js';
import { neverPausedClock, type RunningClock, runningMsAt } from '../../faults/running-clock.js';
import type { NodeId } from '../../paxos/ballot.js';
import type { Effect, Input } from '../../paxos/effect.js';
import { isElectionMessage, type Message, type MessageType } from '../../paxos/message.js';
import { changesRunningClock, type ProcessRecord, type StepRecord, type TraceRecord } from '../../schema/trace.js';
import { messageTraits, messageTypes } from '../../schema/wire/messages.js';
import { forkInto } from './fork.js';
import { readEffect, type StepEvent } from './step-events.js';

type StepKind = 'wave' | 'election' | 'request' | 'fault';

/** Longer than the timeouts of a healthy cluster, in milliseconds at full speed. No step waits longer for anything. */
export const stepWaitMaxMs = 2_000;
/** Even at full pace, the messages of one wave arrive a little apart. */
const waveSpreadMinMs = 5;

/** A query matters only through its answer. */
const queryTypes: readonly MessageType[] = ['query', 'start-query', 'catch-up', 'join', 'bootstrap-probe'];

const housekeepingTypes: ReadonlySet<MessageType> = new Set([
  ...messageTypes.filter((type) => messageTraits(type).isRoutine === true || isBackgroundMessage(type)),
  ...queryTypes,
  'bootstrap-empty',
]);

/** Whether the arrival of such a message is a step. Heartbeats, acknowledgements and queries pass on the way. */
export const isPartOfWave = (type: MessageType): boolean => !housekeepingTypes.has(type);

/** Divides a trace into steps. It keeps only the newest one. Events count the folded records from 1. */
export class StepFinder {
  /** The kind of the newest step; null before the first. */
  kind: StepKind | null = null;
  /** The first event of the newest step that matters, and its last event so far. */
  first = 0;
  last = 0;
  /** The last event of the step before it. */
  previousLast = 0;
  /** The newest step takes in no record that is later than this. */
  untilMs = Number.NEGATIVE_INFINITY;
  private event = 0;
  private pace: Pace = paces.full;
  private clock: RunningClock = neverPausedClock;
  private isPaused = false;
  private networkFaults: string | null = null;
  private readonly downNodes = new Set<NodeId>();
  /** When the newest step began. */
  private sinceMs = 0;
  /** The time of the newest record, the first event at that time, and the first one that matters (0 if none does). */
  private nowMs = 0;
  private firstOfNow = 1;
  private firstMatteringOfNow = 0;
  /** Whether the clock stood at this time before the newest step began. */
  private isNowTaken = false;
  /** Whether the newest step is the user's delivery of a message in a pause. */
  private isByHand = false;
  /** Each node's first record that matters: in the newest wave, and at the time `nowMs`. */
  private readonly actorsOfWave = new Map<NodeId, StepRecord>();
  private readonly actorsOfNow = new Map<NodeId, StepRecord>();

  /** Begins in the middle of a run, where a step has just ended. */
  static at(nowMs: number, pace: Pace, downNodes: Iterable<NodeId>, isPaused: boolean): StepFinder {
    const clock = { isPaused: true, sinceMs: 0, runningMs: nowMs };
    const state = { nowMs, pace, isPaused, isNowTaken: true, networkFaults: '', downNodes: new Set(downNodes) };
    return Object.assign(new StepFinder(), state, isPaused ? { clock } : {});
  }

  fork(): StepFinder {
    return forkInto(new StepFinder(), this);
  }

  /** Takes the next record, and returns whether it matters. If it begins a step, `first` changes. */
  fold(record: TraceRecord, runningMs: number = this.#runningMsOf(record)): boolean {
    this.event++;
    if (runningMs !== this.nowMs) this.#moveTo(runningMs);
    const kind = this.#kindOf(record);
    if (kind !== null) this.#foldMattering(record, kind);
    else if (runningMs <= this.untilMs) this.last = this.event;
    return kind !== null;
  }

  #runningMsOf(record: TraceRecord): number {
    if (changesRunningClock(record))
      this.clock = { isPaused: record.change !== 'resumed', sinceMs: record.atMs, runningMs: record.runningMs };
    return runningMsAt(this.clock, record.atMs);
  }

  #moveTo(runningMs: number): void {
    this.nowMs = runningMs;
    this.firstOfNow = this.event;
    this.isNowTaken = false;
    if (this.firstMatteringOfNow !== 0) this.actorsOfNow.clear();
    this.firstMatteringOfNow = 0;
  }

  #foldMattering(record: TraceRecord, kind: StepKind): void {
    const isOpen = this.nowMs <= this.untilMs;
    if (kind === 'request' || kind === 'fault') {
      // On real processes, the parts of one request or fault are reported a little apart.
      const spreadMs = this.isPaused ? 0 : this.#spreadMs();
      if (this.kind !== kind || this.nowMs - this.sinceMs > spreadMs) this.#begin(record, kind);
      this.untilMs = this.nowMs;
    } else if (isOpen && this.kind === 'election') {
      if (kind === 'wave') this.#open(kind);
    } else if (isOpen && this.kind === 'wave' && isAnswerTo(this.actorsOfWave, record))
      this.#beginWithAnswer(record, kind);
    else if (!isOpen || (this.kind !== 'wave' && !isOwnMessage(record)) || (this.isByHand && isTimer(record)))
      this.#begin(record, kind);
    this.last = this.event;
    this.firstMatteringOfNow ||= this.event;
    if (record.kind !== 'step') return;
    if (!this.actorsOfWave.has(record.node)) this.actorsOfWave.set(record.node, record);
    if (!this.actorsOfNow.has(record.node)) this.actorsOfNow.set(record.node, record);
  }

  /** A paused cluster cannot stop between two things that are due at the same time, so they go to the same step. */
  #beginWithAnswer(record: TraceRecord, kind: StepKind): void {
    // Only the user delivers a message before it is due.
    const { baseDelayMinMs, electionDelayRatio = 1 } = this.pace;
    const delayMinMs = baseDelayMinMs * (isElectionArrival(record) ? electionDelayRatio : 1);
    this.isNowTaken ||= delayMinMs > this.#spreadMs() || isAnswerTo(this.actorsOfNow, record);
    if (this.sinceMs === this.nowMs || this.isNowTaken) {
      this.#begin(record, kind);
      return;
    }
    this.previousLast = this.firstOfNow - 1;
    this.first = this.firstMatteringOfNow || this.event;
    this.#open(kind);
  }

  #begin(record: TraceRecord, kind: StepKind): void {
    this.isNowTaken ||= this.last >= this.firstOfNow;
    this.previousLast = this.last;
    this.first = this.event;
    this.#open(kind);
    this.isByHand = this.isPaused && this.isNowTaken && record.kind === 'step' && isWaveArrival(record);
  }

  #open(kind: StepKind): void {
    this.kind = kind;
    this.isByHand = false;
    this.sinceMs = this.nowMs;
    this.actorsOfWave.clear();
    if (!this.isNowTaken) for (const [node, first] of this.actorsOfNow) this.actorsOfWave.set(node, first);
    // What the user delivers in a pause, while the clock stands, does not reach into the next step.
    const spreadMs = this.isPaused && this.isNowTaken ? 0 : this.#spreadMs();
    this.untilMs = this.nowMs + (kind === 'election' ? stepWaitMaxMs * this.pace.timeScale : spreadMs);
  }

  #spreadMs(): number {
    return Math.max(waveSpreadMinMs, this.pace.baseDelayMaxMs / 2);
  }

  /** Returns null for housekeeping. */
  #kindOf(record: TraceRecord): StepKind | null {
    switch (record.kind) {
      case 'step':
        return this.#kindOfNodeStep(record);
      case 'process':
        return this.#kindOfProcessEvent(record);
      case 'facts':
      case 'finding':
        return 'wave';
      case 'decree':
        return 'request';
      case 'faults': {
        // The first such record is the initial state, and a change of pace repeats the last one.
        const before = this.networkFaults;
        this.networkFaults = JSON.stringify([record.settings.rules, record.settings.groups]);
        return before === null || before === this.networkFaults ? null : 'fault';
      }
      case 'run':
        this.pace = paces[record.preset.pace];
        return null;
      case 'pace':
        this.pace = paces[record.pace];
        this.untilMs = Math.min(this.untilMs, this.nowMs);
        return null;
      case 'pause':
        if (record.change === 'stepped') return null;
        this.isPaused = record.change === 'paused';
        this.untilMs = this.isPaused ? this.nowMs : Number.NEGATIVE_INFINITY;
        return null;
      default:
        return null;
    }
  }

  #kindOfProcessEvent({ subject, event }: ProcessRecord): StepKind | null {
    switch (event.type) {
      case 'spawned':
      case 'ready':
      case 'ending':
        // These announce a step, and so are no part of the one before.
        if (event.type === 'spawned') this.downNodes.delete(subject);
        this.untilMs = Number.NEGATIVE_INFINITY;
        return null;
      case 'exited':
        this.downNodes.add(subject);
        return event.crashPoint === null && event.expected ? 'fault' : 'wave';
      default:
        return 'fault';
    }
  }

  #kindOfNodeStep(record: StepRecord): StepKind | null {
    const { node, input, effects } = record;
    if (input.type === 'boot') return 'fault';
    if (input.type !== 'message' && input.type !== 'timer' && input.type !== 'act') return 'request';
    if (!isWaveArrival(record) && !effects.some((effect) => this.#matters(effect, node))) return null;
    return isOfElection(input) ? 'election' : 'wave';
  }

  #matters(effect: Effect, node: NodeId): boolean {
    const event = readEffect(effect);
    switch (event.type) {
      case 'send':
        return hasNews(event.message) && event.to.some((to) => to !== node && !this.downNodes.has(to));
      case 'snapshot':
        return event.installed;
      default:
        return !housekeepingEvents.has(event.type);
    }
  }
}

const housekeepingEvents: ReadonlySet<StepEvent['type']> = new Set([
  'began-round',
  'saved-decisions',
  'saved-members',
  'saved-snapshot',
  'checkpoint',
  'set-timer',
  'timer-named',
  'timer-cancelled',
  'read',
  'ignored',
  'compacted',
  'blocked',
]);

const hasNews = (message: Message): boolean =>
  isPartOfWave(message.type) && !(message.type === 'decisions' && message.proposals.length === 0);

const isWaveArrival = ({ node, input }: StepRecord): boolean =>
  input.type === 'message' && input.from !== node && hasNews(input.message);

/** Whether the record receives a message that one of these nodes has sent in its record, or since. */
function isAnswerTo(actors: ReadonlyMap<NodeId, StepRecord>, record: TraceRecord): boolean {
  if (record.kind !== 'step' || record.cause === null || !isWaveArrival(record)) return false;
  const first = actors.get(record.cause.from);
  return first?.incarnation === record.cause.incarnation && record.cause.step >= first.sequence;
}

const isTimer = (record: TraceRecord): boolean => record.kind === 'step' && record.input.type === 'timer';

const isElectionArrival = (record: TraceRecord): boolean =>
  record.kind === 'step' && record.input.type === 'message' && isElectionMessage(record.input.message.type);

const isOwnMessage = (record: TraceRecord): boolean =>
  record.kind === 'step' && record.input.type === 'message' && record.input.from === record.node;

const isOfElection = (input: Input): boolean =>
  input.type === 'message'
    ? input.message.type !== 'start' && isElectionMessage(input.message.type)
    : input.type === 'timer' && 'election' in input.timer;
