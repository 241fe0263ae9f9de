/** The deliberately broken versions of all protocols, and how a bug is switched on in a preset. */
import type { BugName } from '../../paxos/bugs.js';
import { galleries } from '../../protocols/galleries.js';
import type { Protocol } from '../../protocols/layouts.js';
import { type Preset, withoutNarration } from '../../schema/preset.js';
import type { BrokenVersion } from './gallery.js';

export const allBrokenVersions: readonly BrokenVersion[] = galleries.flatMap(({ versions }) => versions);

export function protocolOfBug(bug: BugName): Protocol {
  const gallery = galleries.find(({ versions }) => versions.some(({ name }) => name === bug));
  if (gallery === undefined) throw new RangeError(`no gallery describes the bug "${bug}"`);
  return gallery.protocol;
}

export function brokenVersionOf(bug: BugName): BrokenVersion {
  const version = allBrokenVersions.find(({ name }) => name === bug);
  if (version === undefined) throw new RangeError(`no gallery describes the bug "${bug}"`);
  return version;
}

/**
 * Returns the preset with the given bugs switched on in every node. The names of the bugs are appended to its title.
 */
export function withBugs(preset: Preset, quirks: readonly BugName[]): Preset {
  const all = [...new Set([...(preset.quirks ?? []), ...quirks])];
  const untold = all.filter((quirk) => !preset.title.includes(quirk));
  if (all.length === 0) return preset;
  return {
    // A preset's captions were written for its own bugs.
    ...(quirks.length === 0 ? preset : withoutNarration(preset)),
    title: untold.length === 0 ? preset.title : `${preset.title}, ${bugTitleSuffix(untold)}`,
    quirks: all,
  };
}

/** Example: "with the bug forgets-promise". */
export const bugTitleSuffix = (quirks: readonly BugName[]): string =>
  `with the ${quirks.length === 1 ? 'bug' : 'bugs'} ${quirks.join(' and ')}`;
