/**
 * Simulates and checks one seed. There are three modes: the preset with its own faults, the preset with random faults,
 * or a random walk, in which each step is chosen at random. The same options give the same trace, and so the same trace
 * hash, on any machine.
 */
import { createEndRecord, type TraceRecord } from '../../schema/trace.js';
import { decisionUnitOf, type PaxosProtocol, paxosProtocolOf } from '../../paxos/configuration.js';
import type { Machine, MachineOptions } from '../../paxos/machine-options.js';
import { createExpectation } from '../../checker/expectation.js';
import { createJudge, type Judge } from '../../checker/judge.js';
import type { ExpectationState, Verdict, Violation } from '../../checker/verdict/verdict.js';
import type { Preset } from '../../schema/preset.js';
import type { LearnerOutputCheck } from '../../views/cluster/course-checks.js';
import { runBroadcastSchedule } from '../schedules/broadcast-schedule.js';
import type { LogFaultProfile } from '../schedules/log/log-faults.js';
import { runLogSchedule } from '../schedules/log/log-schedule.js';
import type { SingleDecreeFaultProfile } from '../schedules/profile.js';
import type { WorldOptions } from '../world/nodes.js';
import { runSingleDecreeSchedule } from '../schedules/decree-schedule.js';
import { type WalkOutcome, runRandomWalk } from '../walk/run-walk.js';
import type { PaceName } from '../../faults/pace.js';
import { createWorld, simulatedPace } from '../world/world.js';
import { hasFailed, type ScheduleOutcome } from '../schedules/rounds.js';
import { toReleasedRecord } from '../../schema/released-names.js';

export type SeedRunOptions = {
  readonly preset: Preset;
  /** An unsigned 32-bit number. */
  readonly seed: number;
  readonly createMachine: (options: MachineOptions) => Machine;
  readonly onRecord: (record: TraceRecord) => void;
  readonly profile?: SingleDecreeFaultProfile;
  readonly logProfile?: LogFaultProfile;
  /** The run lasts at least until this time, even if its outcome is known earlier. Only `runPreset` uses this. */
  readonly untilMs?: number;
};

export type SeedResult = {
  readonly events: number;
  readonly records: number;
  /** Number of decrees, or of slots of a log. */
  readonly decrees: number;
  readonly verdict: Verdict;
  /** Whether the run met its goal. The goal is `preset.expect`; under random faults it is to decide everything. */
  readonly outcome: ExpectationState;
  /** The reason why nothing is decided. Null if something is decided, or if `findsBlockedReason` is false. */
  readonly stuck: string | null;
  /**
   * Results of checking the learners' output (see course-checks.ts). Present only when `runPreset` ran an atomic
   * broadcast.
   */
  readonly checks?: readonly LearnerOutputCheck[];
  /** Hash of the trace; null if `isHashed` is false. */
  readonly hash: string | null;
  /** The steps of a random walk, as text. */
  readonly strokes?: readonly string[];
};

/** Selects the optional parts of the result, which are slow to compute. */
type SeedRunDetails = { readonly isHashed: boolean; readonly findsBlockedReason: boolean };

const allDetails: SeedRunDetails = { isHashed: true, findsBlockedReason: true };

/** Minimum number of events in a random-fault run of single-decree Paxos. */
export const singleDecreeEventsMin = 2_000;
/**
 * A random-fault run of a replicated log continues until it has this many events. That is enough for one period of
 * faults and the recovery. A longer run would mostly add heartbeats.
 */
const logEventsMin = 600;
/**
 * A random-fault run of an atomic broadcast continues until it has this many events. The number is higher than for a
 * replicated log, since the same work takes more events: a multicast is one event per receiver.
 */
const broadcastEventsMin = 3_000;
const eventsMax = 1_000_000;

/** Runs the preset as written, with its fault rules and crashes, until its expectation is met or has failed. */
export function runPreset({ preset, seed, createMachine, onRecord, untilMs = 0 }: SeedRunOptions): SeedResult {
  const expectation = createExpectation();
  let slots = 0;
  // This run has no dashboard, so we use `headlessPace` instead of `preset.pace`.
  const paceName = preset.headlessPace ?? 'full';
  const take = (record: TraceRecord): void => {
    expectation.fold(record);
    slots = Math.max(slots, countAppliedSlots(record));
    onRecord(record);
  };
  const recordConsumer = new TraceJudge(allDetails, take, paceName);
  const pace = simulatedPace(paceName);
  const world = createWorld({ preset, seed, createMachine, pace, onRecord: (record) => recordConsumer.fold(record) });
  const atFullPaceMs = (): number => world.nowMs() / pace.timeScale;
  const isSettled = (): boolean => atFullPaceMs() >= untilMs && expectation.state(atFullPaceMs()).state !== 'open';
  const { withinMs } = preset.expect;
  const limitMs = Math.max(withinMs, untilMs) * pace.timeScale;
  const isEarly = world.runUntil(isSettled, { atMs: limitMs, events: eventsMax });
  const outcome = expectation.state(isEarly ? atFullPaceMs() : withinMs);
  const decided = { decree: world.nodes.currentDecree + 1, slot: slots }[decisionUnitOf(preset.configuration)];
  const trial = recordConsumer.finish(outcome, world.eventCount(), decided);
  const checks = expectation.checks();
  return checks.length === 0 ? trial : { ...trial, checks };
}

/** Returns one more than the highest slot that the step applied, or 0 if it applied none. */
function countAppliedSlots(record: TraceRecord): number {
  let slots = 0;
  if (record.kind === 'step') {
    for (const effect of record.effects) if (effect.type === 'applied') slots = Math.max(slots, effect.decree + 1);
  } else if (record.kind === 'facts') {
    for (const fact of record.facts) if (fact.type === 'applied') slots = Math.max(slots, fact.slot + 1);
  }
  return slots;
}

/**
 * Runs a phase with random faults, then a phase without faults. Safety must always hold, and everything must be decided
 * after the faults.
 */
export function runWithRandomFaults({ onRecord, ...options }: SeedRunOptions, parts = allDetails): SeedResult {
  const recordConsumer = new TraceJudge(parts, onRecord);
  const swarm = scheduleRunners[paxosProtocolOf(options.preset.configuration)];
  const outcome = swarm({ ...options, onRecord: (record) => recordConsumer.fold(record) });
  return recordConsumer.finish(judgeOutcome(outcome), outcome.events, outcome.decrees);
}

type RandomScheduleRunner = (options: SeedRunOptions & Pick<WorldOptions, 'wireFormat'>) => ScheduleOutcome;

const scheduleRunners: { readonly [Name in PaxosProtocol]: RandomScheduleRunner } = {
  decrees: (options) => runSingleDecreeSchedule({ ...options, eventsMin: singleDecreeEventsMin }),
  log: (options) => runLogSchedule({ ...options, eventsMin: logEventsMin }),
  broadcast: (options) => runBroadcastSchedule({ ...options, eventsMin: broadcastEventsMin }),
};

function judgeOutcome(outcome: ScheduleOutcome): ExpectationState {
  const { finishedWork, unfinishedWork, whenText } = outcome;
  if (hasFailed(outcome))
    return { state: 'failed', text: `${unfinishedWork}. The cluster had still not recovered ${whenText}` };
  if (unfinishedWork === null) return { state: 'held', text: `${finishedWork}. The run ended ${whenText}` };
  const text =
    'the cluster did not finish deciding. That is allowed when too few nodes are running, or when no client has a ' +
    'value to propose';
  return { state: 'held', text };
}

/** Runs a random walk and checks all properties. The walk continues after a violation, to show the consequences. */
export function runJudgedWalk({ onRecord, ...options }: SeedRunOptions, parts = allDetails): SeedResult {
  const recordConsumer = new TraceJudge(parts, onRecord);
  const walk = runRandomWalk({
    ...options,
    continuesAfterFinding: true,
    onRecord: (record) => recordConsumer.fold(record),
  });
  const trial = recordConsumer.finish(judgeWalkOutcome(walk), walk.eventCount, walk.slotCount);
  return { ...trial, verdict: walkVerdict(walk, trial.verdict), strokes: walk.stepDescriptions };
}

/**
 * Runs a random walk with a fast, partial check. If this check finds a violation or unfinished work, runs the seed
 * again with the full checker.
 */
export function runQuickWalk(options: Omit<SeedRunOptions, 'onRecord'>): WalkSeedResult {
  const walk = runRandomWalk({ ...options, onRecord: () => {} });
  const { combinations: coverageCounts, finding, pendingWork, eventCount, slotCount: decrees } = walk;
  if (finding !== null || pendingWork !== null)
    return { seedResult: runJudgedWalk({ ...options, onRecord: () => {} }), coverageCounts };
  const verdict = walkVerdict(walk, emptyVerdict);
  const seedResult = {
    events: eventCount,
    records: 0,
    decrees,
    verdict,
    outcome: judgeWalkOutcome(walk),
    stuck: null,
    hash: null,
  };
  return { seedResult, coverageCounts };
}

export type WalkSeedResult = { readonly seedResult: SeedResult; readonly coverageCounts: WalkOutcome['combinations'] };

const emptyVerdict: Verdict = {
  state: 'holds',
  violations: [],
  violationCount: 0,
  unknown: [],
  isOnlyUnwatched: false,
  pending: 0,
  pendingSinceMs: null,
  obstacle: null,
  stuck: null,
  checked: ['agreement'],
  notChecked: [],
};

function judgeWalkOutcome({ stepDescriptions, pendingWork }: WalkOutcome): ExpectationState {
  const after = `after ${stepDescriptions.length} random steps and some time to recover`;
  if (pendingWork !== null) return { state: 'failed', text: `${after}, ${pendingWork}` };
  return { state: 'held', text: `${after}, every node had finished its work` };
}

/**
 * Returns the verdict on a random walk. `finding` comes from the quick checker, and `heard` from the full checker. If
 * both checkers found a violation, the full checker wins. We ignore the full checker for walks that it cannot judge
 * (see `canRunFullChecker`).
 */
function walkVerdict({ finding, canRunFullChecker }: WalkOutcome, heard: Verdict): Verdict {
  if (canRunFullChecker && heard.state === 'violated') return heard;
  if (finding === null) return canRunFullChecker ? heard : emptyVerdict;
  const { record, text, slot } = finding;
  const { node = null, incarnation = 1, sequence = 0, atMs = 0 } = record ?? {};
  const where = slot === null ? text : `in slot ${slot}, ${text}`;
  const at = { node, incarnation, sequence, atMs, text: 'the checker first notices the violation' };
  const begin = { node: null, incarnation: 1, sequence: 0, atMs: 0, text: 'the run begins' };
  const violation: Violation = { property: 'agreement', text: where, evidence: [begin, at] };
  return { ...emptyVerdict, state: 'violated', violations: [violation], violationCount: 1 };
}

/**
 * The mode of a run:
 * - 'plain' runs the preset as written.
 * - 'swarm' adds random faults.
 * - 'strokes' is a random walk: it takes one random step ("stroke") after another.
 */
export type RunMode = 'plain' | 'swarm' | 'strokes';
export const seedRunners: { readonly [way in RunMode]: (options: SeedRunOptions) => SeedResult } = {
  plain: runPreset,
  swarm: runWithRandomFaults,
  strokes: runJudgedWalk,
};

/**
 * Runs a seed again without a checker, and returns the trace hash for a determinism test. Messages are encoded as bytes
 * this time, so an equal hash also shows that the encoding changes nothing.
 */
export function hashRandomRun(options: Omit<SeedRunOptions, 'onRecord'>): string {
  const hash = createTraceHash();
  const onRecord = (record: TraceRecord): void => hash.fold(record);
  scheduleRunners[paxosProtocolOf(options.preset.configuration)]({ ...options, wireFormat: 'bytes', onRecord });
  return hash.digest();
}

/**
 * Checks and hashes the records of a run. Also appends the end record that a recording needs; that record is not
 * hashed.
 */
class TraceJudge {
  readonly #judge: Judge;
  readonly #hash: TraceHash | null;
  #records = 0;
  #supervisorRecords = 0;
  #last: TraceRecord | null = null;

  constructor(
    { isHashed, findsBlockedReason }: SeedRunDetails,
    private readonly onRecord: (record: TraceRecord) => void,
    private readonly pace: PaceName = 'full',
  ) {
    this.#judge = createJudge(findsBlockedReason);
    this.#hash = isHashed ? createTraceHash() : null;
  }

  /**
   * Hashes, checks and forwards a record. A run without a dashboard ignores `preset.pace`, so we put the real pace into
   * the `run` record.
   */
  fold(record: TraceRecord): void {
    this.#hash?.fold(record);
    this.#pass(record.kind === 'run' ? { ...record, preset: { ...record.preset, pace: this.pace } } : record);
  }

  finish(outcome: ExpectationState, events: number, decrees: number): SeedResult {
    const { stuck } = this.#judge.verdict();
    const hash = this.#hash?.digest() ?? null;
    this.#pass(createEndRecord('the simulation is over', this.#supervisorRecords, this.#last?.atMs ?? 0));
    return { events, records: this.#records, decrees, verdict: this.#judge.verdict(), outcome, stuck, hash };
  }

  #pass(record: TraceRecord): void {
    this.#records++;
    if (record.node === null) this.#supervisorRecords++;
    this.#last = record;
    this.#judge.fold(record);
    this.onRecord(record);
  }
}

// Hashes a whole trace to 64 bits, to compare two runs of a seed. Only integer arithmetic is used.

type TraceHash = {
  fold(record: TraceRecord): void;
  /** Returns 16 hexadecimal digits. */
  digest(): string;
};

const hashPrimes = [0x01000193, 0x85ebca6b] as const;
/** A tag that is hashed before each value, so that 1, "1", [1] and { 1: ... } have different hashes. */
const typeTags = { null: 1, false: 2, true: 3, integer: 4, fraction: 5, text: 6, list: 7, object: 8, end: 9 } as const;

/**
 * Hashes a trace to 64 bits, using two 32-bit FNV-1a hashes with different constants. Each record is hashed as it would
 * appear in a recording, but without its field names. The names follow from the record's type, and hashing them would
 * take a quarter of the simulation's time.
 */
function createTraceHash(): TraceHash {
  const hash = new TwoLaneHash();
  return { fold: (record) => hash.addValue(toReleasedRecord(withoutBuildId(record))), digest: () => hash.digest() };
}

/** Removes the build id (`core`), so that the trace hash of a run is the same in every build of the program. */
function withoutBuildId(record: TraceRecord): TraceRecord {
  if (record.kind !== 'run') return record;
  const { core: _core, ...rest } = record;
  return rest;
}

class TwoLaneHash {
  #first = 0x811c9dc5 | 0;
  #second = 0x9e3779b9 | 0;

  digest(): string {
    return hexOfLane(this.#first) + hexOfLane(this.#second);
  }

  addValue(value: unknown): void {
    if (typeof value === 'string') this.#text(value);
    else if (typeof value === 'number') this.#number(value);
    else if (typeof value === 'boolean') this.#word(value ? typeTags.true : typeTags.false);
    else if (value === null) this.#word(typeTags.null);
    else if (Array.isArray(value)) this.#list(value);
    else if (typeof value === 'object') this.#object(value);
  }

  #object(object: object): void {
    this.#word(typeTags.object);
    for (const name in object) this.addValue(object[name as keyof typeof object]);
    this.#word(typeTags.end);
  }

  #list(list: readonly unknown[]): void {
    this.#word(typeTags.list);
    this.#word(list.length);
    for (const item of list) this.addValue(item);
  }

  #number(number: number): void {
    const whole = Math.floor(number);
    const isInteger = whole === number;
    this.#word(isInteger ? typeTags.integer : typeTags.fraction);
    this.#word(whole);
    if (whole !== (whole | 0)) this.#word(Math.floor(whole / 2 ** 32));
    if (!isInteger) this.#word(Math.floor((number - whole) * 2 ** 32));
  }

  #text(text: string): void {
    this.#word(typeTags.text + (text.length << 4));
    let first = this.#first;
    let second = this.#second;
    for (let place = 0; place < text.length; place++) {
      const code = text.charCodeAt(place);
      first = Math.imul(first ^ code, hashPrimes[0]);
      second = Math.imul((second ^ (first >>> 15)) + code, hashPrimes[1]);
    }
    this.#first = first;
    this.#second = second;
  }

  #word(word: number): void {
    this.#first = Math.imul(this.#first ^ word, hashPrimes[0]);
    this.#second = Math.imul((this.#second ^ (this.#first >>> 15)) + word, hashPrimes[1]);
  }
}

const hexOfLane = (lane: number): string => (lane >>> 0).toString(16).padStart(8, '0');
