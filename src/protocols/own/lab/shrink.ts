/** Makes a failing run small enough to follow: by fewer faults, or by fewer steps. */
import { pushAll } from '../../../collections/long-lists.js';
import { getOrAdd } from '../../../collections/update.js';
import type { NodeId } from '../../../paxos/ballot.js';
import { shorterLists } from '../../../sim/shrink/shorter-lists.js';
import { hasEffect } from '../../../views/trace/step.js';
import { ManualStage } from './manual-stage.js';
import { type Move, movesOf, playMoves } from './moves.js';
import { faultCountOf, noFaults, type ProtocolFaults, withOneFaultLess } from './protocol-faults.js';
import { isSameViolation, type ProtocolRun, type ProtocolSetup, runOnStage, runProtocol } from './run-protocol.js';

export const notRepeatedWarning =
  'the failure did not happen again with the same seed, so the protocol is not deterministic. ' +
  'Keep all state in the nodes, and use host.random() and host.now() for randomness and time';

/** Runs without a violation are alike if both leave work undone, and no more stands in the way of the other. */
function isAlike({ protocol }: ProtocolSetup, one: ProtocolRun, other: ProtocolRun): boolean {
  const [a, b] = [one, other].map(({ verdict }) => verdict.violations[0]);
  if (a === undefined)
    return b === undefined && other.outcome.state === 'failed' && other.obstacles.length <= one.obstacles.length;
  return b !== undefined && isSameViolation(protocol, a, b);
}

/** Bounds the work of shrinking one failure to about ten seconds. */
export const shrinkEventsMax = 250_000;
/** The cost of starting a run, in events. */
const eventsPerStart = 20;
/** Attempts to shrink a longer run than this skip the states, and the last one that fails is then run once more. */
const recordedEventsMax = 300;
/** For a list of this length, it is cheap to try every pair of moves. */
const pairedMovesMax = 60;
const windowLengthMax = 6;

/** How far the shrinking of one failure has come. Its caller may read it, and stop it, between two attempts. */
export class ShrinkProgress {
  eventsSpent = 0;
  /** The size of the shortest failing run so far. */
  shortest: { readonly count: number; readonly unit: 'fault' | 'step' } | null = null;
  isStopped = false;
  /** Whether an attempt was left out, because of the budget or a stop. */
  isCutShort = false;

  mayGoOn(): boolean {
    this.isCutShort ||= this.isStopped || this.eventsSpent > shrinkEventsMax;
    return !this.isCutShort;
  }

  count({ events }: ProtocolRun): void {
    this.eventsSpent += eventsPerStart + events;
  }
}

/** Yields after each attempt. */
export type Attempts<Result> = Generator<void, Result, void>;

export function finishShrinking<Result>(shrinking: Attempts<Result>): Result {
  let next = shrinking.next();
  while (next.done !== true) next = shrinking.next();
  return next.value;
}

const attemptSetup = (setup: ProtocolSetup, { events }: ProtocolRun): ProtocolSetup => ({
  ...setup,
  skipsStates: events > recordedEventsMax,
});

/**
 * Removes one fault after the other while the failure stays. If the failure does not even repeat, returns the
 * given run with a warning.
 */
export function* shrinkFaults(
  setup: ProtocolSetup,
  failing: ProtocolRun,
  progress: ShrinkProgress,
): Attempts<ProtocolRun> {
  const unrepeated = { ...failing, warnings: [...failing.warnings, notRepeatedWarning] };
  const quick = attemptSetup(setup, failing);
  let run = failing;
  function* keepsFailure(faults: ProtocolFaults): Attempts<boolean> {
    const tried = runProtocol(quick, faults);
    progress.count(tried);
    const isKept = isAlike(setup, failing, tried);
    if (isKept) run = tried;
    progress.shortest = { count: faultCountOf(run.faults), unit: 'fault' };
    yield;
    return isKept;
  }
  if (!progress.mayGoOn()) return failing;
  if (!(yield* keepsFailure(failing.faults))) return unrepeated;
  for (let isSmaller = true; isSmaller;) {
    isSmaller = false;
    for (const fewer of withOneFaultLess(run.faults)) {
      isSmaller = progress.mayGoOn() && (yield* keepsFailure(fewer));
      if (isSmaller) break;
    }
  }
  if (run.faults === failing.faults) return failing;
  const whole = quick.skipsStates ? runProtocol(setup, run.faults) : run;
  return isAlike(setup, failing, whole) ? whole : unrepeated;
}

/**
 * Plays the steps of the run again by hand, and leaves out all that the violation does not need. Returns null if the
 * violation does not happen that way, because it depends on timing or on a lost disk.
 */
export function* shrinkSteps(
  setup: ProtocolSetup,
  violating: ProtocolRun,
  progress: ShrinkProgress,
): Attempts<ProtocolRun | null> {
  // A stall shows only in the calm after the faults, which is played anew each time.
  const isStall = (violating.verdict.violations[0]?.property ?? 'progress') === 'progress';
  // In a calm that keeps its order, the steps have to bring about the stall. Otherwise chance may do it, out of sight.
  let keepsOrder = true;
  const play = (how: ProtocolSetup, moves: readonly Move[]): { run: ProtocolRun; moves: readonly Move[] } => {
    const played: Move[] = [];
    function* direct(stage: ManualStage): Generator<void, void> {
      // A run may be begun twice.
      played.length = 0;
      yield* playMoves(stage, moves, played);
      if (isStall && played.length > 0) recordEndOfFaults(stage);
    }
    const run = runOnStage(how, (options) => new ManualStage(options, direct, isStall, { keepsOrder }), {
      ...noFaults,
      clientWaits: violating.faults.clientWaits ?? [],
    });
    return { run, moves: played };
  };
  /** `asked` gives `run` again, whose own moves are `moves`. */
  let best = { run: violating, moves: [] as readonly Move[], asked: [] as readonly Move[], lacksStates: false };
  function* keepsViolation(asked: readonly Move[]): Attempts<boolean> {
    if (!progress.mayGoOn()) return false;
    const how = attemptSetup(setup, best.run);
    const tried = play(how, asked);
    progress.count(tried.run);
    const isKept = isAlike(setup, violating, tried.run);
    if (isKept) {
      best = { ...tried, asked, lacksStates: how.skipsStates === true };
      progress.shortest = { count: tried.moves.length, unit: 'step' };
    }
    yield;
    return isKept;
  }
  const withoutWaiting = (moves: readonly Move[]): readonly Move[] => moves.map((move) => ({ ...move, atMs: 0 }));
  const { history, records, lastFaultMs } = violating;
  const all = movesOf(history, records);
  // A stall may also need the very order that the calm had, up to the last change of a state.
  const changedMs = records.findLast((record) => record.kind === 'step' && hasEffect(record, 'state'))?.atMs ?? 0;
  function* isKeptUntil(endMs: number): Attempts<boolean> {
    const moves = all.filter(({ atMs }) => atMs <= endMs);
    return (yield* keepsViolation(withoutWaiting(moves))) || (yield* keepsViolation(moves));
  }
  keepsOrder =
    (yield* isKeptUntil(isStall ? lastFaultMs : Number.POSITIVE_INFINITY)) ||
    (isStall && changedMs > lastFaultMs && (yield* isKeptUntil(changedMs)));
  if (!keepsOrder && !(isStall && (yield* isKeptUntil(lastFaultMs)))) return null;
  for (let isShorter = true; isShorter;) {
    const lists = shorterLists(best.moves);
    for (let next = lists.next(); next.done !== true && progress.mayGoOn();)
      next = lists.next((yield* keepsViolation(next.value)) ? best.moves : null);
    isShorter = false;
    for (const fewer of withoutRelatedMoves(best.moves)) {
      isShorter = yield* keepsViolation(fewer);
      if (isShorter || progress.isCutShort) break;
    }
  }
  if (best.moves.some(({ atMs }) => atMs > 0)) yield* keepsViolation(withoutWaiting(best.moves));
  const run = best.lacksStates ? play(setup, best.asked).run : best.run;
  // The steps themselves show when the clients ask.
  return isAlike(setup, violating, run) ? { ...run, faults: noFaults } : null;
}

/** Gives the nodes the random numbers of this run, which came from a recording and not from the seed. */
export function withRandomsOf({ history }: ProtocolRun, setup: ProtocolSetup): ProtocolSetup {
  const drawnByStart = new Map<NodeId, number[][]>();
  for (const { node, input, effects } of history.filter((happening) => happening.kind === 'step')) {
    const starts = getOrAdd(drawnByStart, node, () => []);
    if (input.type === 'boot') starts.push([]);
    for (const effect of effects) if (effect.type === 'read') pushAll(starts.at(-1) ?? [], effect.randoms);
  }
  return {
    ...setup,
    hostOf(node, start, { now, random }) {
      const drawn = drawnByStart.get(node)?.[start - 1]?.values();
      return { now, random: () => drawn?.next().value ?? random() };
    },
  };
}

/** Tells those who read the recording where its steps end. */
function recordEndOfFaults(stage: ManualStage): void {
  stage.waitUntil(stage.nowMs() + 1);
  const settings = { seed: stage.options.seed, rules: [], groups: [] };
  stage.nodes.trace.writeSupervisorRecord({ kind: 'faults', settings });
}

/** Yields lists that lack several moves at once, since moves often make sense only together. */
function* withoutRelatedMoves(moves: readonly Move[]): Generator<readonly Move[]> {
  for (const { id } of moves) {
    const consequences = new Set([id]);
    for (const move of moves) if (move.type === 'message' && consequences.has(move.sentBy)) consequences.add(move.id);
    if (consequences.size > 1) yield moves.filter((move) => !consequences.has(move.id));
  }
  for (let length = windowLengthMax; length > 1; length--)
    for (let start = 0; start + length <= moves.length; start++) yield moves.toSpliced(start, length);
  if (moves.length > pairedMovesMax) return;
  for (let first = 0; first < moves.length; first++)
    for (let second = first + 2; second < moves.length; second++) yield moves.toSpliced(second, 1).toSpliced(first, 1);
}
