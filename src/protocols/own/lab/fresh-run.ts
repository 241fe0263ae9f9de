/**
 * Each run may leave traces in the variables of the user's module. So a failure, and its shrunk form, count only as the
 * first run of a freshly loaded file. These functions yield to ask for such a copy (`system/fresh-copies.ts`).
 */
import type { Verdict } from '../../../checker/verdict/verdict.js';
import type { UserProtocol } from '../core/user-protocol.js';
import { isSameViolation, type ProtocolRun, type ProtocolSetup, runProtocol } from './run-protocol.js';
import { scheduleOf } from './schedule.js';
import {
  firstDifference,
  type ProtocolFailure,
  type ProtocolSeed,
  runTrial,
  type ShrunkRun,
  type Trial,
} from './search.js';
import { takeSteps } from './take-steps.js';

/** `hasReadOutside` tells whether a run of this copy has read the real clock or real randomness. */
type Copy = Pick<ProtocolSetup, 'protocol' | 'watchdog'> & { hasReadOutside(): boolean };

export type WithCopies<Result> = Generator<void, Result, Copy | null>;

const unrepeatedText =
  'a run failed, but a freshly loaded file did not repeat it. Keep all state in the nodes, not in variables of the ' +
  'module; that includes whatever an invariant remembers';

const notShrunkWarning =
  'the run is not shrunk, since a freshly loaded file did not repeat the shorter one. ' +
  'Look for state in variables of the module, or for Math.random()';

/** Judges the violations of one search anew. */
export class FreshJudge {
  /** Node.js never frees a module, so a bug that many seeds find costs only one copy. */
  readonly #standing: Verdict[] = [];

  /** Returns what takes the place of the failure: a violation, or else unknown. Returns null if it stands as it is. */
  *judge(
    setup: ProtocolSetup,
    how: ProtocolSeed,
    found: ProtocolFailure | undefined,
  ): WithCopies<{ readonly failure: ProtocolFailure; readonly trial: Trial } | null> {
    if (found?.verdict.state !== 'violated') return null;
    if (this.#standing.some((verdict) => violatesAlike(setup.protocol, verdict, found.verdict))) return null;
    const trial = yield* freshTrial((copy) => runTrial({ ...setup, ...copy }, found, how));
    const { verdict, outcome } = trial?.run ?? found;
    if (verdict.state === 'violated') this.#standing.push(verdict);
    return trial && { trial, failure: { ...found, verdict, outcome, isUnrepeated: verdict.state !== 'violated' } };
  }
}

/** Returns null if no copy can tell. With `Math.random()` no run repeats, and yet a violation is real. */
function* freshTrial(runWith: (copy: Copy) => Trial): WithCopies<Trial | null> {
  const copy = yield;
  if (copy === null) return null;
  const trial = runWith(copy);
  if (trial.run.verdict.state === 'violated') return trial;
  if (copy.hasReadOutside()) return null;
  // Randomness may also come unseen, as through a package.
  const second = yield;
  if (second === null || firstDifference(trial.run, runWith(second).run) !== null) return null;
  const verdict: Verdict = { ...trial.run.verdict, state: 'unknown', unknown: [unrepeatedText] };
  return { ...trial, run: { ...trial.run, verdict }, isFailed: true, shrink: null };
}

/** Returns `shrunk`, or else the whole run with a warning. */
export function* confirmShrunk(
  setup: ProtocolSetup,
  run: ProtocolRun,
  shrunk: ShrunkRun | null,
): WithCopies<{ readonly run: ProtocolRun; readonly shrunk: ShrunkRun | null }> {
  const isUnsafe = (run.verdict.violations[0]?.property ?? 'progress') !== 'progress';
  if (shrunk === null || shrunk.run === run || !isUnsafe) return { run, shrunk };
  const copy = yield;
  if (copy === null) return { run, shrunk };
  const { verdict } = replayShrunk({ ...setup, ...copy, skipsStates: true }, shrunk);
  if (violatesAlike(copy.protocol, run.verdict, verdict) || copy.hasReadOutside()) return { run, shrunk };
  return { run: { ...run, warnings: [...run.warnings, notShrunkWarning] }, shrunk: null };
}

function replayShrunk(setup: ProtocolSetup, { run, isByHand }: ShrunkRun): ProtocolRun {
  const [start] = run.records;
  return isByHand && start?.kind === 'run'
    ? takeSteps(setup, scheduleOf(start, run.records)).run
    : runProtocol(setup, run.faults);
}

export function violatesAlike(protocol: UserProtocol, one: Verdict, other: Verdict): boolean {
  const [a] = one.violations;
  const [b] = other.violations;
  return a !== undefined && b !== undefined && isSameViolation(protocol, a, b);
}
