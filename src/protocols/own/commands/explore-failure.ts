/** Confirms and shrinks what `explore FILE` has found, with freshly loaded copies of the file. */
import type { ProtocolRun } from '../lab/run-protocol.js';
import type { UserProtocol } from '../core/user-protocol.js';
import type { ReplayedFind } from '../lab/explore/replay-find.js';
import { confirmShrunk, violatesAlike, type WithCopies } from '../lab/fresh-run.js';
import { shrinkFailure } from '../lab/search.js';
import type { RunMode } from '../../../sim/seeds/run-seed.js';
import { withFreshCopies } from '../../../system/fresh-copies.js';
import { loadProtocol } from './load-protocol.js';
import { type ProtocolJob, type ShownRun, shownRunOf } from './protocol-report.js';

/** The file has changed during the search, and does not load any more. */
export class Unloadable extends Error {}

/** Returns null if a freshly loaded file does not fail in the same way. */
export function confirmFailure(
  { file, globals }: ProtocolJob,
  mode: RunMode,
  found: ReplayedFind,
): Promise<ShownRun | null> {
  return withFreshCopies(repeatAndShrink(mode, found), globals, async () => {
    const loaded = await loadProtocol(file, file);
    if (!loaded.ok) throw new Unloadable(loaded.reason);
    return loaded.protocol;
  });
}

function* repeatAndShrink(mode: RunMode, found: ReplayedFind): WithCopies<ShownRun | null> {
  const copy = yield;
  if (copy === null) return null;
  const { protocol } = copy;
  const fresh = found.repeat(protocol);
  if (!failsAlike(protocol, found.run, fresh)) return null;
  const setup = { ...found.setup, protocol };
  const { run, shrunk } = yield* confirmShrunk(setup, fresh, shrinkFailure(setup, mode, fresh));
  return shownRunOf(setup.seed, mode, run, shrunk);
}

function failsAlike(protocol: UserProtocol, one: ProtocolRun, other: ProtocolRun): boolean {
  if (other.verdict.leftAssumptions !== undefined) return false;
  if (other.verdict.state === 'violated') return violatesAlike(protocol, one.verdict, other.verdict);
  return one.verdict.state !== 'violated' && (other.isCutOff || other.answers === 'unjudged');
}
