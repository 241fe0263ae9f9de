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

export const replicasOf = ({ members, joiners }: LogSettings): readonly NodeId[] =>
  [...members, ...joiners].sort((a, b) => a - b);

/**
 * Serializes the settings on which all nodes must agree. The text is used in digests and cluster ids. It includes
 * `log.window`, which determines the slot at which a membership change takes effect.
 *
 * Version 0.1.0 ended the text with the batch size and the snapshot interval. Nodes need not agree on either, so we
 * write the fixed values 64 and 1000 in their place. That keeps us compatible with disks and nodes of 0.1.0.
 */
export const logSettingsText = (log: LogSettings): string => `${commonSettingsText(log)};${log.window};64;1000`;

/**
 * Serializes the broadcast settings on which all nodes must agree. The text is used in digests and cluster ids.
 *
 * Version 0.1.0 ended the text with the window, the batch size and the snapshot interval. Nodes need not agree on any
 * of them, so we write three fixed values in their place. That keeps us compatible with 0.1.0.
 */
export const broadcastSettingsText = (log: LogSettings): string => `${commonSettingsText(log)};64;256;1000000000`;

const commonSettingsText = ({ members, joiners, quorums, app }: LogSettings): string =>
  `${members.join(',')};${joiners.join(',')};${quorums.phase1}+${quorums.phase2};${app}`;
