/** What the views may say of a broken version of Paxos. */
import type { Preset } from '../../schema/preset.js';

/**
 * Whether the cluster runs a deliberately broken Paxos. What its nodes conclude may be false, so a view tells it as
 * theirs, and leaves out reasons such as "a quorum has confirmed ...". No view asks which rule is missing.
 */
export const lacksRule = (preset: Pick<Preset, 'quirks'> | null): boolean => (preset?.quirks?.length ?? 0) > 0;

/** What a node's decision makes of a value or a slot. */
export const decidedWord = (preset: Preset | null): string => (lacksRule(preset) ? 'taken as decided' : 'decided');
