/**
 * Counts the random schedules needed to reveal a bug: once until the bug's listed property is violated, and once until
 * agreement is. A bug that breaks only progress shows as a missing decision.
 */
import { brokenSingleDecreeVersions } from '../../../src/protocols/decrees/lab/broken-versions.js';
import { labOf } from '../../../src/protocols/labs.js';
import { createMachine } from '../../../src/protocols/machines.js';
import type { PropertyName } from '../../../src/checker/verdict/verdict.js';
import type { BrokenVersion } from '../../../src/sim/gallery/gallery.js';
import { runWithRandomFaults, type SeedResult } from '../../../src/sim/seeds/run-seed.js';
import { type ShrinkOutcome, shrinkSeed } from '../../../src/sim/shrink/shrink.js';
import { hardlyShown } from '../../protocols/broadcast/lab/broadcast-swarms.js';
import { shownByHandAlone } from '../../protocols/log/lab/log-swarm-preset.js';
import { exhibitPreset } from './exhibit-preset.js';
import { verdictAlone } from '../judged.js';

/** False for a bug that random schedules hardly ever reveal. */
export const isSearchedFor = ({ name }: BrokenVersion): boolean =>
  !shownByHandAlone.has(name) && !hardlyShown.has(name);

export const isOfDecrees = ({ name }: BrokenVersion): boolean =>
  brokenSingleDecreeVersions.some((each) => each.name === name);

/** Whether the bug is expected to break agreement. Progress bugs do not, nor do most log and broadcast bugs. */
export const breaksAgreement = (brokenVersion: BrokenVersion): boolean =>
  isOfDecrees(brokenVersion) && brokenVersion.breaks !== 'progress';

/**
 * Seeds needed to violate the bug's listed property (`inner`), and seeds needed to violate agreement. A count is null
 * if the seed limit was reached first.
 */
export type Kill = { readonly inner: number | null; readonly agreement: number | null };

/** Runs seeds until all expected violations have occurred, or until `seedsMax` seeds have run. */
export function killOf(brokenVersion: BrokenVersion, firstSeed: number, seedsMax: number): Kill {
  let [inner, agreement]: (number | null)[] = [null, null];
  for (let seeds = 1; seeds <= seedsMax && (inner === null || agreement === null); seeds++) {
    const { verdict, outcome } = runExhibit(brokenVersion, firstSeed + seeds - 1, true);
    const isRed = (name: PropertyName): boolean =>
      (name === 'progress' && outcome.state === 'failed') ||
      verdict.violations.some(({ property }) => property === name);
    if (isRed(brokenVersion.breaks)) inner ??= seeds;
    if (isRed('agreement')) agreement ??= seeds;
    if (inner !== null && !breaksAgreement(brokenVersion)) break;
  }
  return { inner: inner ?? null, agreement: agreement ?? null };
}

/** Runs one seed with the bug's cluster and faults. If `isWrong` is false, the bug is off, for comparison. */
export function runExhibit(brokenVersion: BrokenVersion, seed: number, isWrong: boolean): SeedResult {
  const preset = exhibitPreset(brokenVersion, isWrong ? [brokenVersion.name] : []);
  const schedule = labOf(preset.configuration).scheduleFor?.(brokenVersion.name);
  if (schedule === undefined) throw new Error(`${brokenVersion.name} has no random faults`);
  return runWithRandomFaults({ preset, seed, createMachine, onRecord: () => {}, schedule }, verdictAlone);
}

/** Shrinks the run that `runExhibit` gives for this seed. */
export function shrinkExhibit(brokenVersion: BrokenVersion, seed: number): ShrinkOutcome {
  const preset = exhibitPreset(brokenVersion, [brokenVersion.name]);
  return shrinkSeed({ preset, seed, createMachine }, (options) => runWithRandomFaults(options, verdictAlone));
}
