/**
 * Confirms and shrinks what `explore FILE` has found. Each run may leave traces in the variables of the user's module,
 * so a failure counts only if it is the first run of a freshly loaded file.
 */
import { isSameViolation, type ProtocolRun, type ProtocolSetup, runProtocol } from '../lab/run-protocol.js';
import { scheduleOf } from '../lab/schedule.js';
import { takeSteps } from '../lab/take-steps.js';
import type { UserProtocol } from '../core/user-protocol.js';
import type { ReplayedFind } from '../lab/explore/replay-find.js';
import type { RunMode } from '../../../sim/seeds/run-seed.js';
import { loadProtocol } from './load-protocol.js';
import { type ProtocolJob, type ShownRun, shrunkRunOf } from './protocol-report.js';

/** The file has changed during the search, and does not load any more. */
export class Unloadable extends Error {}

type FreshRun = { readonly run: ProtocolRun; readonly protocol: UserProtocol };

/** `globals` are the names that `globalThis` had before the file was first loaded. */
export type ExploreJob = ProtocolJob & { readonly globals: readonly string[] };

const notShrunkWarning =
  'the run is not shrunk, since a freshly loaded file did not repeat the shorter one. ' +
  'Look for state in variables of the module, or for Math.random()';

/** Returns null if a freshly loaded file does not fail in the same way. */
export async function confirmFailure(job: ExploreJob, mode: RunMode, found: ReplayedFind): Promise<ShownRun | null> {
  const fresh = await repeatFreshly(job, found.run, found.repeat);
  if (fresh === null) return null;
  const { run, protocol } = fresh;
  const { seed } = found.setup;
  const shown = shrunkRunOf(job, seed, mode, run, { ...found.setup, protocol });
  if (shown.run === run) return shown;
  const again = await repeatFreshly(job, run, (protocol) => replayShrunk({ ...found.setup, protocol }, shown));
  if (again !== null) return shown;
  return { seed, mode, run: { ...run, warnings: [...run.warnings, notShrunkWarning] }, shrunk: null };
}

function replayShrunk(setup: ProtocolSetup, { run, shrunk }: ShownRun): ProtocolRun {
  const [start] = run.records;
  return shrunk?.isByHand === true && start?.kind === 'run'
    ? takeSteps(setup, scheduleOf(start, run.records)).run
    : runProtocol(setup, run.faults);
}

async function repeatFreshly(
  { file, globals }: ExploreJob,
  failing: ProtocolRun,
  repeat: ReplayedFind['repeat'],
): Promise<FreshRun | null> {
  const added = Object.keys(globalThis)
    .filter((name) => !globals.includes(name))
    .map((name) => [name, Reflect.get(globalThis, name)] as const);
  for (const [name] of added) Reflect.deleteProperty(globalThis, name);
  try {
    const loaded = await loadProtocol(file, file);
    if (!loaded.ok) throw new Unloadable(loaded.reason);
    const { protocol } = loaded;
    const run = repeat(protocol);
    return failsAlike(protocol, failing, run) ? { run, protocol } : null;
  } finally {
    for (const [name, value] of added) Reflect.set(globalThis, name, value);
  }
}

function failsAlike(protocol: UserProtocol, one: ProtocolRun, other: ProtocolRun): boolean {
  const [a, b] = [one, other].map(({ verdict }) => verdict.violations[0]);
  if (other.verdict.leftAssumptions !== undefined) return false;
  if (a === undefined || b === undefined) return a === b && (other.isCutOff || other.answers === 'unjudged');
  return isSameViolation(protocol, a, b);
}
