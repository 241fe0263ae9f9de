/** Settings of a replicated log, taken from the preset: the initial members, the app, and limits. */
import type { NodeId, Slot } from '../ballot.js';
import type { QuorumSizes } from '../quorum.js';
import type { AppName } from './app.js';

export type LogSettings = {
  /** The initial members, in ascending order. The first one (the seed node) bootstraps the cluster. */
  readonly members: readonly NodeId[];
  /**
   * Replicas that start as non-voters, in ascending order. They follow the log, and can vote once a membership change
   * adds them.
   */
  readonly joiners: readonly NodeId[];
  /** Quorum sizes of the first configuration. Every phase-1 quorum intersects every phase-2 quorum. */
  readonly quorums: QuorumSizes;
  readonly app: AppName;
  /**
   * Maximum number of slots in flight. A membership change in slot s takes effect at slot s + `window`, so that it
   * cannot affect a slot that is already in flight.
   */
  readonly window: number;
  /** Maximum number of commands in one slot. */
  readonly batchMax: number;
  /** Number of slots between two snapshots. */
  readonly snapshotEvery: number;
  /** A slot that the first leader leaves empty on purpose, to show how a gap is repaired. */
  readonly skipSlot: Slot | null;
};

export const defaultLogSettings = { window: 32, batchMax: 64, snapshotEvery: 1_000 };

export const replicasOf = ({ members, joiners }: LogSettings): readonly NodeId[] =>
  [...members, ...joiners].sort((a, b) => a - b);

/**
 * Serializes the settings on which all nodes must agree, for use in digests and cluster ids. `log.window` is one of
 * them, because it determines when a membership change takes effect.
 *
 * The text ends in "64;1000", in place of two settings that version 0.1.0 included. The fixed numbers keep us
 * compatible with that version's disks and nodes.
 */
export const logSettingsText = (log: LogSettings): string => `${commonSettingsText(log)};${log.window};64;1000`;

/**
 * Serializes the broadcast settings on which all nodes must agree, for use in digests and cluster ids. The three fixed
 * numbers stand in for settings that version 0.1.0 included, and keep us compatible with that version.
 */
export const broadcastSettingsText = (log: LogSettings): string => `${commonSettingsText(log)};64;256;1000000000`;

const commonSettingsText = ({ members, joiners, quorums, app }: LogSettings): string =>
  `${members.join(',')};${joiners.join(',')};${quorums.phase1}+${quorums.phase2};${app}`;
