/**
 * Simulates and checks one seed. There are three modes: the preset with its own faults, the preset with random faults,
 * or a random walk, in which each step is chosen at random. The same options give the same trace, and so the same trace
 * hash, on any machine.
 */
import { labOf } from '../../protocols/labs.js';
import type { TraceRecord } from '../../schema/trace.js';
import { decisionUnitOf } from '../../paxos/configuration.js';
import type { Machine, MachineOptions } from '../../paxos/machine-options.js';
import { createExpectation, type ExpectationResult } from '../../checker/expectation.js';
import { createJudge, type Judge, type RunEnding } from '../../checker/judge.js';
import type { ExpectationState, Verdict } from '../../checker/verdict/verdict.js';
import type { Preset } from '../../schema/preset.js';
import type { LearnerOutputCheck } from '../../views/cluster/course-checks.js';
import { runRandomWalk } from '../walk/run-walk.js';
import type { PaceName } from '../../faults/pace.js';
import type { WalkOutcome } from '../walk/walk.js';
import { createWorld, simulatedPace } from '../world/world.js';
import { hasFailed, type RandomSchedule, type ScheduleOutcome } from '../schedules/rounds.js';
import { formatThousands } from '../../views/words/words.js';
import { createTraceHash, type TraceHash } from './trace-hash.js';
import { type IdleFault, IdleFaults } from '../../views/trace/idle-faults.js';
import { planEndMsOf, timeLimitMsOf, withLoadEnded } from '../../schema/planned-requests.js';
import { SkippedSlot } from '../../views/plan/skipped-slot.js';

export type SeedRunOptions = {
  readonly preset: Preset;
  /** An unsigned 32-bit number. */
  readonly seed: number;
  readonly createMachine: (options: MachineOptions) => Machine;
  readonly onRecord: (record: TraceRecord) => void;
  /** The random faults. By default, those that the protocol's lab has for the preset's first bug. */
  readonly schedule?: RandomSchedule;
  /** The run lasts at least until this time, even if its outcome is known earlier. Only `runPreset` uses this. */
  readonly untilMs?: number;
  /** The run is cut off after this many events. Only `runPreset` uses this. */
  readonly eventsMax?: number;
};

export type SeedResult = {
  readonly events: number;
  readonly records: number;
  /** Number of decrees, or of slots of a log. */
  readonly decrees: number;
  readonly verdict: Verdict;
  /** Whether the run met its goal. The goal is `preset.expect`; under random faults it is to decide everything. */
  readonly outcome: ExpectationResult;
  /** The reason why nothing is decided. Null if something is decided. */
  readonly stuck: string | null;
  /**
   * Results of checking the learners' output (see course-checks.ts). Present only when `runPreset` ran an atomic
   * broadcast.
   */
  readonly checks?: readonly LearnerOutputCheck[];
  /** Hash of the trace; null if `isHashed` is false. */
  readonly hash: string | null;
  /** The preset's faults that never acted. Absent after a violation. A random run keeps only `skip-slot`. */
  readonly idleFaults?: readonly IdleFault[];
  /** The steps of a random walk, as text. */
  readonly strokes?: readonly string[];
};

/** The hash and the explanation `stuck` are optional, since they are slow to compute. */
export type SeedRunDetails = { readonly isHashed: boolean; readonly isExplained?: boolean };

const allDetails: SeedRunDetails = { isHashed: true };

const presetEventsMax = 1_000_000;

/** Runs the preset as written, with its fault rules and crashes, until its expectation is met or has failed. */
export function runPreset({
  preset: written,
  seed,
  createMachine,
  onRecord,
  untilMs = 0,
  eventsMax = presetEventsMax,
}: SeedRunOptions): SeedResult {
  const preset = withLoadEnded(written);
  const expectation = createExpectation();
  let slots = 0;
  // This run has no dashboard, so we use `headlessPace` instead of `preset.pace`.
  const paceName = preset.headlessPace ?? 'full';
  const idle = new IdleFaults({ pace: paceName });
  const take = (record: TraceRecord): void => {
    expectation.fold(record);
    idle.fold(record);
    slots = Math.max(slots, countAppliedSlots(record));
    onRecord(record);
  };
  const recordConsumer = new TraceJudge(allDetails, take, paceName);
  const pace = simulatedPace(paceName);
  const world = createWorld({ preset, seed, createMachine, pace, onRecord: (record) => recordConsumer.fold(record) });
  const atFullPaceMs = (): number => world.nowMs() / pace.timeScale;
  const earliestEndMs = Math.max(untilMs, planEndMsOf(preset));
  const isSettled = (): boolean =>
    atFullPaceMs() >= earliestEndMs && expectation.state(atFullPaceMs()).state !== 'open';
  const withinMs = timeLimitMsOf(preset);
  const limitMs = Math.max(withinMs, untilMs) * pace.timeScale;
  const isEarly = world.runUntil(isSettled, { atMs: limitMs, events: eventsMax });
  const isCutOff = !isEarly && world.eventCount() >= eventsMax;
  const reached = expectation.state(isEarly || isCutOff ? atFullPaceMs() : withinMs);
  const outcome: ExpectationResult = isCutOff && reached.state === 'open' ? { ...reached, state: 'unknown' } : reached;
  const reason = `the simulation reached its limit of ${formatThousands(eventsMax)} events`;
  const decided = { decree: world.nodes.currentDecree + 1, slot: slots }[decisionUnitOf(preset.configuration)];
  const trial = recordConsumer.finish(
    outcome,
    world.eventCount(),
    decided,
    isCutOff ? { kind: 'cut-off', reason } : over,
  );
  const checks = expectation.checks();
  return {
    ...trial,
    ...(checks.length === 0 ? {} : { checks }),
    ...(trial.verdict.state === 'violated' ? {} : { idleFaults: idle.list(world.nowMs()) }),
  };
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
  const outcome = scheduleOf(options)({ ...options, onRecord: (record) => recordConsumer.fold(record) });
  return recordConsumer.finish(judgeOutcome(outcome), outcome.events, outcome.decrees);
}

function scheduleOf({ preset, schedule }: Pick<SeedRunOptions, 'preset' | 'schedule'>): RandomSchedule {
  const lab = labOf(preset.configuration);
  const found = schedule ?? lab.scheduleFor?.(preset.quirks?.[0] ?? null);
  if (found === undefined) throw new RangeError(`there are no random faults for ${lab.name.withArticle}`);
  return found;
}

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
export function runJudgedWalk({ onRecord, ...options }: SeedRunOptions, parts = allDetails): WalkSeedResult {
  const recordConsumer = new TraceJudge(parts, onRecord);
  const walk = runRandomWalk({ ...options, onRecord: (record) => recordConsumer.fold(record) });
  const trial = recordConsumer.finish(judgeWalkOutcome(walk), walk.eventCount, walk.slotCount);
  return { ...trial, strokes: walk.stepDescriptions, combinations: walk.combinations };
}

type WalkSeedResult = SeedResult & Pick<WalkOutcome, 'combinations'>;

function judgeWalkOutcome({ stepDescriptions, pendingWork }: WalkOutcome): ExpectationState {
  const after = `after ${stepDescriptions.length} random steps and some time to recover`;
  if (pendingWork !== null) return { state: 'failed', text: `${after}, ${pendingWork}` };
  return { state: 'held', text: `${after}, every node had finished its work` };
}

/**
 * The mode of a run:
 * - 'plain' runs the preset as written.
 * - 'swarm' adds random faults.
 * - 'strokes' is a random walk: it takes one random step ("stroke") after another.
 */
export type RunMode = 'plain' | 'swarm' | 'strokes';
/** Only a user's protocol also has 'turns': a walk in which one node acts at a time. */
export type ProtocolRunMode = RunMode | 'turns';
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
  scheduleOf(options)({ ...options, wireFormat: 'bytes', onRecord });
  return hash.digest();
}

const over: RunEnding = { kind: 'over', reason: 'the simulation is over' };

/**
 * Checks and hashes the records of a run. Also appends the end record that a recording needs; that record is not
 * hashed.
 */
class TraceJudge {
  readonly #judge: Judge;
  readonly #hash: TraceHash | null;
  readonly #skippedSlot = new SkippedSlot();
  #records = 0;

  constructor(
    { isHashed, isExplained = true }: SeedRunDetails,
    private readonly onRecord: (record: TraceRecord) => void,
    private readonly pace: PaceName = 'full',
  ) {
    this.#judge = createJudge(isExplained);
    this.#hash = isHashed ? createTraceHash() : null;
  }

  /**
   * Hashes, checks and forwards a record. A run without a dashboard ignores `preset.pace`, so we put the real pace into
   * the `run` record.
   */
  fold(record: TraceRecord): void {
    this.#hash?.fold(record);
    const passed = record.kind === 'run' ? { ...record, preset: { ...record.preset, pace: this.pace } } : record;
    this.#records++;
    this.#judge.fold(passed);
    this.#skippedSlot.fold(passed);
    this.onRecord(passed);
  }

  finish(outcome: ExpectationResult, events: number, decrees: number, ending = over): SeedResult {
    const { stuck } = this.#judge.verdict();
    const { verdict, endRecord } = this.#judge.finish(ending);
    this.onRecord(endRecord);
    const idleFaults = this.#skippedSlot.list();
    const result = {
      events,
      records: this.#records + 1,
      decrees,
      verdict,
      outcome,
      stuck,
      hash: this.#hash?.digest() ?? null,
    };
    return idleFaults === undefined || verdict.state === 'violated' ? result : { ...result, idleFaults };
  }
}
