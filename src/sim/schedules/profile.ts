/**
 * A fault profile lists the faults and settings from which a randomized test picks. To make an entry twice as likely,
 * list it twice. The default profile is for general use. Each other profile makes one kind of fault common.
 */

import { type FaultRule, noFault } from '../../faults/settings.js';

/** Network faults, and how long they last. */
export type NetworkFaultProfile = {
  /** Maximum number of faults in one phase. Each phase draws a random number up to this limit. */
  readonly faultsMax: number;
  /** Possible lengths of a phase with random faults. */
  readonly faultPhaseDurationsMs: readonly number[];
  /** The longest time that a link stays cut. */
  readonly linkCutMaxMs: number;
  /** The longest time that a node stays down. */
  readonly restartDelayMaxMs: number;
  /** Maximum duration of a partition. */
  readonly partitionMaxMs: number;
  readonly lossRatios: readonly number[];
  readonly duplicateRatios: readonly number[];
  readonly delayMaxMsChoices: readonly number[];
  /** Each run picks one of these as the maximum message delay in the absence of faults. */
  readonly baseDelayMaxMsChoices: readonly number[];
  /** In 1 of n runs, every message is slow, as if the nodes were far apart. 0 means never. */
  readonly runsPerDistantNodes: number;
  /** In 1 of n runs, a last round tests progress on links that take seconds. 0 means never. */
  readonly runsPerSlowLinks: number;
  readonly syncMaxMs: number;
  /** Rules that apply in every phase with random faults, in addition to the random rules. */
  readonly fixedRules: readonly FaultRule[];
};

export const defaultProfile: NetworkFaultProfile = {
  faultsMax: 24,
  faultPhaseDurationsMs: [200, 600, 2000],
  linkCutMaxMs: 800,
  restartDelayMaxMs: 1500,
  partitionMaxMs: 800,
  lossRatios: [0, 0, 0.05, 0.1, 0.2, 0.3],
  duplicateRatios: [0, 0, 0.1, 0.5],
  delayMaxMsChoices: [0, 0, 20, 100, 400],
  baseDelayMaxMsChoices: [2, 10, 40],
  runsPerDistantNodes: 12,
  runsPerSlowLinks: 16,
  syncMaxMs: 6,
  fixedRules: [],
};

export const lossRule = (types: Exclude<FaultRule['types'], null>, lossRatio: number): FaultRule => ({
  ...noFault,
  types,
  lossRatio,
});
