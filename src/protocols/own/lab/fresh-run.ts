/**
 * Each run may leave traces in the variables of the user's module. So a failure, and its shrunk form, count only as the
 * first run of a freshly loaded file. `copy-work.ts` has the runs that such a copy does.
 */
import type { Verdict } from '../../../checker/verdict/verdict.js';
import type { UserProtocol } from '../core/user-protocol.js';
import type { InCopy } from './copy-work.js';
import { isSameViolation, type ProtocolRun, type ProtocolSetup } from './run-protocol.js';
import { firstDifference, type ProtocolFailure, type ProtocolSeed, type ShrunkRun } from './search.js';

const unrepeatedText =
  'a run failed, but a freshly loaded file did not repeat it. Keep all state in the nodes, not in variables of the ' +
  'module; that includes whatever an invariant remembers';

const notShrunkWarning =
  'the run is not shrunk, since a freshly loaded file did not repeat the shorter one. ' +
  'Look for state in variables of the module, or for Math.random()';

/** Judges the violations of one search anew. */
export class FreshJudge {
  /** A copy takes as long as many runs, so a bug that many seeds find gets only one. */
  readonly #standing: Verdict[] = [];

  constructor(
    private readonly protocol: UserProtocol,
    private readonly inCopy: InCopy,
  ) {}

  /** Returns what takes the place of the failure: a violation, or else unknown. Returns null if it stands as it is. */
  judge(
    how: ProtocolSeed,
    found: ProtocolFailure | undefined,
  ): { readonly failure: ProtocolFailure; readonly run: ProtocolRun } | null {
    if (found?.verdict.state !== 'violated') return null;
    if (this.#standing.some((verdict) => violatesAlike(this.protocol, verdict, found.verdict))) return null;
    const run = this.#freshRun(how, found);
    const { verdict, outcome } = run ?? found;
    if (verdict.state === 'violated') this.#standing.push(verdict);
    return run && { run, failure: { ...found, verdict, outcome, isUnrepeated: verdict.state !== 'violated' } };
  }

  /** Returns null if no copy can tell. With `Math.random()` no run repeats, and yet a violation is real. */
  #freshRun(how: ProtocolSeed, found: ProtocolFailure): ProtocolRun | null {
    const first = this.inCopy('repeatTrial', found, how);
    if (!first.ok) return null;
    const { run } = first;
    if (run.verdict.state === 'violated') return run;
    if (first.hasReadOutside) return null;
    // Randomness may also come unseen, as through a package.
    const second = this.inCopy('repeatTrial', found, how);
    if (!second.ok || firstDifference(run, second.run) !== null) return null;
    return { ...run, verdict: { ...run.verdict, state: 'unknown', unknown: [unrepeatedText] } };
  }
}

/** Returns `shrunk`, or else the whole run with a warning. */
export function confirmShrunk(
  { protocol, seed }: ProtocolSetup,
  run: ProtocolRun,
  shrunk: ShrunkRun | null,
  inCopy: InCopy,
): { readonly run: ProtocolRun; readonly shrunk: ShrunkRun | null } {
  const isUnsafe = (run.verdict.violations[0]?.property ?? 'progress') !== 'progress';
  if (shrunk === null || shrunk.run === run || !isUnsafe) return { run, shrunk };
  const { records, faults, states } = shrunk.run;
  const copy = inCopy('replayShrunk', seed, { records, faults }, shrunk.isByHand);
  if (!copy.ok || copy.hasReadOutside) return { run, shrunk };
  if (!violatesAlike(protocol, run.verdict, copy.run.verdict))
    return { run: { ...run, warnings: [...run.warnings, notShrunkWarning] }, shrunk: null };
  // A failed `assert` quotes its code, which `explore` has changed.
  const isToldAlike = evidenceTextOf(shrunk.run) === evidenceTextOf(copy.run);
  return { run, shrunk: isToldAlike ? shrunk : { ...shrunk, run: { ...copy.run, faults, states } } };
}

const evidenceTextOf = ({ verdict }: ProtocolRun): string =>
  verdict.violations.flatMap(({ evidence }) => evidence.map(({ text }) => text)).join('\n');

export function violatesAlike(protocol: UserProtocol, one: Verdict, other: Verdict): boolean {
  const [a] = one.violations;
  const [b] = other.violations;
  return a !== undefined && b !== undefined && isSameViolation(protocol, a, b);
}
