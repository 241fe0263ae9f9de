/** What the views may say of a broken version of Paxos. */
import type { MemberConfiguration } from '../../paxos/members.js';
import type { Preset } from '../../schema/preset.js';

/**
 * Whether the cluster runs a deliberately broken Paxos. What its nodes conclude may be false, so a view tells it as
 * theirs, and leaves out reasons such as "a quorum has confirmed ...". No view asks which rule is missing.
 */
export const lacksRule = (preset: Pick<Preset, 'quirks'> | null): boolean => (preset?.quirks?.length ?? 0) > 0;

/** What a node's decision makes of a value or a slot. */
export const decidedWord = (preset: Preset | null): string => (lacksRule(preset) ? 'taken as decided' : 'decided');

/**
 * Whether a list of members names a disk on which no node of this run has started. A broken node may take such a list
 * from an earlier cluster. It is that node's belief, and says nothing about who may vote.
 */
export const namesForeignDisk = ({ members }: MemberConfiguration, startedDisks: readonly string[]): boolean =>
  members.some(({ disk }) => !startedDisks.includes(disk));

export const withDisk = (disks: readonly string[], disk: string): readonly string[] =>
  disks.includes(disk) ? disks : [...disks, disk];
