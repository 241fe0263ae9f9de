/**
 * Which lists of members may decide a slot. A correct log has one for each slot. A broken log may have two versions of
 * a list, which name other members or begin at different slots. A node that follows either has kept the rules.
 */
import { configurationKey, type MemberConfiguration } from './members.js';

/** The versions of each list, in the order of the lists' numbers. */
export type ListVersions = readonly (readonly MemberConfiguration[])[];

/** Returns `known` itself if it gains nothing. Of two lists that both found a cluster, only the first counts. */
export function withListVersion(known: ListVersions, list: MemberConfiguration): ListVersions {
  const versions = known.find(([first]) => first?.number === list.number);
  if (versions === undefined) return [...known, [list]].sort(([a], [b]) => (a?.number ?? 0) - (b?.number ?? 0));
  if (list.from === 0 || versions.some((each) => configurationKey(each) === configurationKey(list))) return known;
  return known.with(known.indexOf(versions), [...versions, list]);
}

/** The newest first. A list ends where all versions of a later one have begun. */
export function listsOfSlot(known: ListVersions, slot: number): readonly MemberConfiguration[] {
  const lists: MemberConfiguration[] = [];
  for (let index = known.length - 1; index >= 0; index--) {
    const versions = known[index] ?? [];
    for (const list of versions) if (list.from <= slot && !lists.some((each) => isAlike(each, list))) lists.push(list);
    if (versions.every(({ from }) => from <= slot)) break;
  }
  return lists;
}

/** Whether two lists differ at most in the slot at which they begin. */
const isAlike = (one: MemberConfiguration, other: MemberConfiguration): boolean =>
  configurationKey(one) === configurationKey({ ...other, from: one.from });
