/** The random search before an exploration. It has the runs of `sim --seeds`, but looks for safety violations only. */
import type { Verdict } from '../../../../checker/verdict/verdict.js';
import type { ProtocolRunMode } from '../../../../sim/seeds/run-seed.js';
import { noFaults } from '../protocol-faults.js';
import type { ProtocolSetup } from '../run-protocol.js';
import { isFailure, runInMode, searchModes } from '../search.js';

export const randomSeedsMax = 1_000;

export type RunOutline = { readonly verdict: Verdict; readonly isFailed: boolean };

export function outlineOfRun(setup: ProtocolSetup, mode: ProtocolRunMode): RunOutline {
  const run = runInMode(setup, mode, noFaults);
  return { verdict: run.verdict, isFailed: isUnsafe(run.verdict) || isFailure(setup, mode, run) };
}

const isUnsafe = ({ violations }: Verdict): boolean => (violations[0]?.property ?? 'progress') !== 'progress';

export class RandomSearch {
  /** The first run that stalled or could not be judged. */
  otherFailure: { readonly seed: number; readonly mode: ProtocolRunMode } | null = null;
  #runs = 0;

  constructor(private readonly run: (seed: number, mode: ProtocolRunMode) => RunOutline) {}

  /** The number of seeds whose runs are all done. */
  get seeds(): number {
    return Math.floor(this.#runs / searchModes.length);
  }

  /** Does one run, and returns it if it violates safety. */
  advance(): { readonly seed: number; readonly mode: ProtocolRunMode; readonly verdict: Verdict } | null {
    const seed = this.seeds + 1;
    const mode = searchModes[this.#runs++ % searchModes.length] as ProtocolRunMode;
    const { verdict, isFailed } = this.run(seed, mode);
    if (isUnsafe(verdict)) return { seed, mode, verdict };
    if (isFailed) this.otherFailure ??= { seed, mode };
    return null;
  }
}
