/**
 * The deliberately broken versions of Paxos. Each has a description of its bug, and settings for the random faults that
 * expose the bug.
 */
import {
  type BroadcastBugName,
  broadcastBugNames,
  type SingleDecreeBugName,
  singleDecreeBugNames,
  isBroadcastBug,
  isLogBug,
  type LogBugName,
  logBugNames,
  type BugName,
} from '../../paxos/bugs.js';
import type { Preset } from '../../schema/preset.js';
import {
  broadcastBugDescriptions,
  type BugDescription,
  singleDecreeBugDescriptions,
  logBugDescriptions,
} from './bug-descriptions.js';
import { singleDecreeBugSetupOf, logBugSetupOf } from './bug-setups.js';
import { defaultLogProfile, type LogFaultProfile } from '../../protocols/log/lab/schedule/log-faults.js';
import { defaultProfile, type SingleDecreeFaultProfile } from '../schedules/profile.js';

export type BrokenSingleDecreeVersion = BugDescription & { readonly name: SingleDecreeBugName };
export type BrokenLogVersion = BugDescription & { readonly name: LogBugName };
export type BrokenBroadcastVersion = BugDescription & { readonly name: BroadcastBugName };
export type BrokenVersion = BrokenSingleDecreeVersion | BrokenLogVersion | BrokenBroadcastVersion;

const brokenSingleDecreeVersionOf = (name: SingleDecreeBugName): BrokenSingleDecreeVersion => ({
  name,
  ...singleDecreeBugDescriptions[name],
});
const brokenLogVersionOf = (name: LogBugName): BrokenLogVersion => ({ name, ...logBugDescriptions[name] });

const brokenBroadcastVersionOf = (name: BroadcastBugName): BrokenBroadcastVersion => ({
  name,
  ...broadcastBugDescriptions[name],
});

export function brokenVersionOf(name: BugName): BrokenVersion {
  if (isBroadcastBug(name)) return brokenBroadcastVersionOf(name);
  return isLogBug(name) ? brokenLogVersionOf(name) : brokenSingleDecreeVersionOf(name);
}

export const brokenSingleDecreeVersions: readonly BrokenSingleDecreeVersion[] =
  singleDecreeBugNames.map(brokenSingleDecreeVersionOf);

export const brokenLogVersions: readonly BrokenLogVersion[] = logBugNames.map(brokenLogVersionOf);

export const brokenBroadcastVersions: readonly BrokenBroadcastVersion[] =
  broadcastBugNames.map(brokenBroadcastVersionOf);

export const allBrokenVersions: readonly BrokenVersion[] = [
  ...brokenSingleDecreeVersions,
  ...brokenLogVersions,
  ...brokenBroadcastVersions,
];

/**
 * Returns the settings for random faults that expose the preset's first deliberate bug. Returns the default settings if
 * the preset has no bug, or if the bug is in the atomic broadcast.
 */
export function faultProfilesOf({ quirks }: Pick<Preset, 'quirks'>): {
  readonly profile: SingleDecreeFaultProfile;
  readonly logProfile: LogFaultProfile;
} {
  const [first] = quirks ?? [];
  const plain = { profile: defaultProfile, logProfile: defaultLogProfile };
  if (first === undefined || isBroadcastBug(first)) return plain;
  return isLogBug(first)
    ? { ...plain, logProfile: logBugSetupOf(first).logProfile }
    : { ...plain, profile: singleDecreeBugSetupOf(first).profile };
}

/**
 * Returns the preset with the given bugs switched on in every node. The names of the bugs are appended to its title.
 */
export function withBugs(preset: Preset, quirks: readonly BugName[]): Preset {
  const all = [...new Set([...(preset.quirks ?? []), ...quirks])];
  const untold = all.filter((quirk) => !preset.title.includes(quirk));
  if (all.length === 0) return preset;
  return {
    ...preset,
    title: untold.length === 0 ? preset.title : `${preset.title}, ${bugTitleSuffix(untold)}`,
    quirks: all,
  };
}

/** Example: "with the bug forgets-promise". */
export const bugTitleSuffix = (quirks: readonly BugName[]): string =>
  `with the ${quirks.length === 1 ? 'bug' : 'bugs'} ${quirks.join(' and ')}`;
