/** Confirms what `explore FILE` has found on a fresh copy of the file, and shrinks it. */
import type { Verdict } from '../../../checker/verdict/verdict.js';
import type { Interruption } from '../../../cli/basics/interruption.js';
import type { ProtocolRunMode } from '../../../sim/seeds/run-seed.js';
import type { UserProtocol } from '../core/user-protocol.js';
import type { CopyRun, NoCopy } from '../lab/copy-work.js';
import { violatesAlike } from '../lab/fresh-run.js';
import type { ProtocolRun, ProtocolSetup } from '../lab/run-protocol.js';
import { type Shrink, shrinkFailure } from '../lab/search.js';
import { type ProtocolJob, type ShownRun, shrunkRunOf } from './protocol-report.js';

/** A copy of the file cannot be had, as when it has changed during the search. */
export class Unloadable extends Error {}

type Found = { readonly setup: ProtocolSetup; readonly mode: ProtocolRunMode; readonly verdict: Verdict };

/** `fresh` is the same run in a copy. Returns null if it does not fail in the same way. */
export async function confirmFailure(
  job: ProtocolJob,
  { setup, mode, verdict }: Found,
  fresh: CopyRun | NoCopy,
  interruption: Interruption,
): Promise<ShownRun | null> {
  if (!fresh.ok) throw new Unloadable(fresh.reason);
  const { run } = fresh;
  if (!failsAlike(job.protocol, verdict, run)) return null;
  const shrink: Shrink = (progress) => shrinkFailure(setup, mode, run, progress);
  return shrunkRunOf(job, { seed: setup.seed, mode, run }, shrink, interruption);
}

function failsAlike(protocol: UserProtocol, verdict: Verdict, other: ProtocolRun): boolean {
  if (other.verdict.leftAssumptions !== undefined) return false;
  if (other.verdict.state === 'violated') return violatesAlike(protocol, verdict, other.verdict);
  return verdict.state !== 'violated' && (other.isCutOff || other.answers === 'unjudged');
}
