/** Makes a failing run small enough to follow: by fewer faults, or by fewer steps. */
import { pushAll } from '../../../collections/long-lists.js';
import { getOrAdd } from '../../../collections/update.js';
import type { NodeId } from '../../../paxos/ballot.js';
import { shorterLists } from '../../../sim/shrink/shorter-lists.js';
import { hasEffect } from '../../../views/trace/step.js';
import { ManualStage } from './manual-stage.js';
import { type Move, movesOf, playMoves } from './moves.js';
import { noFaults, withOneFaultLess } from './protocol-faults.js';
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

/**
 * Removes one fault after the other while the failure stays. If the failure does not even repeat, returns the
 * given run with a warning.
 */
export function shrinkFaults(setup: ProtocolSetup, failing: ProtocolRun): ProtocolRun {
  if (!isAlike(setup, failing, runProtocol(setup, failing.faults)))
    return { ...failing, warnings: [...failing.warnings, notRepeatedWarning] };
  let run = failing;
  for (let isSmaller = true; isSmaller; ) {
    isSmaller = false;
    for (const fewer of withOneFaultLess(run.faults)) {
      const tried = runProtocol(setup, fewer);
      if (!isAlike(setup, failing, tried)) continue;
      [run, isSmaller] = [tried, true];
      break;
    }
  }
  return run;
}

/** Bounds the work of shrinking to some seconds. */
const eventsSpentMax = 600_000;
/** The cost of starting a run, in events. */
const eventsPerStart = 20;
/** For a list of this length, it is cheap to try every pair of moves. */
const pairedMovesMax = 60;
const windowLengthMax = 6;

/**
 * Plays the steps of the run again by hand, and leaves out all that the violation does not need. Returns null if the
 * violation does not happen that way, because it depends on timing or on a lost disk.
 */
export function shrinkSteps(setup: ProtocolSetup, violating: ProtocolRun): ProtocolRun | null {
  // A stall shows only in the calm after the faults, which is played anew each time.
  const isStall = (violating.verdict.violations[0]?.property ?? 'progress') === 'progress';
  const best: { run: ProtocolRun | null; moves: readonly Move[] } = { run: null, moves: [] };
  let eventsSpent = 0;
  // In a calm that keeps its order, the steps have to bring about the stall. Otherwise chance may do it, out of sight.
  let keepsOrder = true;
  const keepsViolation = (moves: readonly Move[]): boolean => {
    if (eventsSpent > eventsSpentMax) return false;
    const played: Move[] = [];
    function* direct(stage: ManualStage): Generator<void, void> {
      yield* playMoves(stage, moves, played);
      if (isStall && played.length > 0) recordEndOfFaults(stage);
    }
    const run = runOnStage(setup, (options) => new ManualStage(options, direct, isStall, { keepsOrder }), {
      ...noFaults,
      clientWaits: violating.faults.clientWaits ?? [],
    });
    eventsSpent += eventsPerStart + run.events;
    if (!isAlike(setup, violating, run)) return false;
    // The steps themselves show when the clients ask.
    [best.run, best.moves] = [{ ...run, faults: noFaults }, played];
    return true;
  };
  const withoutWaiting = (moves: readonly Move[]): readonly Move[] => moves.map((move) => ({ ...move, atMs: 0 }));
  const { history, records, lastFaultMs } = violating;
  const all = movesOf(history, records);
  // A stall may also need the very order that the calm had, up to the last change of a state.
  const changedMs = records.findLast((record) => record.kind === 'step' && hasEffect(record, 'state'))?.atMs ?? 0;
  const isKeptUntil = (endMs: number): boolean => {
    const moves = all.filter(({ atMs }) => atMs <= endMs);
    return keepsViolation(withoutWaiting(moves)) || keepsViolation(moves);
  };
  const endsMs = isStall ? [lastFaultMs, Math.max(lastFaultMs, changedMs)] : [Number.POSITIVE_INFINITY];
  keepsOrder = [...new Set(endsMs)].some(isKeptUntil);
  if (!keepsOrder && !(isStall && isKeptUntil(lastFaultMs))) return null;
  for (let isShorter = true; isShorter; ) {
    const lists = shorterLists(best.moves);
    for (let next = lists.next(); next.done !== true; )
      next = lists.next(keepsViolation(next.value) ? best.moves : null);
    isShorter = false;
    for (const fewer of withoutRelatedMoves(best.moves)) {
      isShorter = keepsViolation(fewer);
      if (isShorter) break;
    }
  }
  if (best.moves.some(({ atMs }) => atMs > 0)) keepsViolation(withoutWaiting(best.moves));
  return best.run;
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
