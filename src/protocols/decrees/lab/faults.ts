/** The random faults of single-decree Paxos. Extra proposals and new decrees are mixed in. */
import { withLossRatio } from '../../../faults/rules.js';
import { noFault } from '../../../faults/settings.js';
import { type Decree, decreeNumber, type NodeId } from '../../../paxos/ballot.js';
import { majorityQuorums } from '../../../paxos/quorum.js';
import {
  cutLinksTemporarily,
  drawPartition,
  type FaultContext,
  partitionTemporarily,
  pauseTemporarily,
  pick,
  scheduleRestart,
  setRules,
} from '../../../sim/schedules/faults.js';
import { defaultProfile, type NetworkFaultProfile } from '../../../sim/schedules/profile.js';
import { hasVotingDisk } from '../../../sim/world/nodes.js';
import type { World } from '../../../sim/world/world.js';

type SingleDecreeFaultName = 'kill' | 'restart' | 'pause' | 'loss' | 'propose' | 'decree' | 'cut' | 'partition';

/** A fault profile for clusters that decide single decrees. */
export type SingleDecreeFaultProfile = NetworkFaultProfile & {
  readonly faults: readonly SingleDecreeFaultName[];
  /** The nodes that the faults hit. Null means all nodes, with a bias towards proposers and acceptors. */
  readonly victims: 'proposers' | 'acceptors' | null;
  /** In 1 of n runs, faults may destroy the quorum for good. */
  readonly runsPerQuorumLoss: number;
  /**
   * One kind of random fault starts a new decree. This fault does nothing once the run has `decreesMax` decrees. The
   * test itself still starts new decrees between rounds of faults.
   */
  readonly decreesMax: number;
  readonly storageChoices: readonly ('memory' | 'disk')[];
};

export const defaultDecreeProfile: SingleDecreeFaultProfile = {
  ...defaultProfile,
  faults: [
    ...(['kill', 'kill', 'restart', 'restart', 'pause', 'pause', 'loss', 'propose', 'decree', 'decree'] as const),
    ...(['cut', 'cut', 'partition'] as const),
  ],
  victims: null,
  runsPerQuorumLoss: 20,
  decreesMax: 8,
  storageChoices: ['memory', 'disk', 'disk', 'disk', 'disk'],
};

export type SingleDecreeFaultContext = FaultContext & {
  readonly profile: SingleDecreeFaultProfile;
  /**
   * Whether the faults in this run may permanently take away the quorum of acceptors. Once the quorum is lost, only
   * safety is checked.
   */
  readonly mayLoseQuorum: boolean;
};

export function injectFault(decreeFaultContext: SingleDecreeFaultContext): void {
  const { world, random, nodes, preset } = decreeFaultContext;
  const { acceptors, proposers } = preset.configuration;
  const { faults, victims } = decreeFaultContext.profile;
  // Half of the time, the victim is picked only among proposers and acceptors. Otherwise a cluster with many learners
  // and clients would rarely see a fault where it matters.
  const anyone = random.between(0, 1) === 0 ? nodes : [...proposers, ...acceptors];
  const node = pick(random, victims === null ? anyone : preset.configuration[victims]);
  switch (pick(random, faults)) {
    case 'kill':
      if (preset.storage === 'disk' || canSpareNode(decreeFaultContext, node)) world.act({ type: 'kill', node });
      scheduleRestart(decreeFaultContext, node);
      break;
    case 'restart':
      restartMaybeWiped(decreeFaultContext, node);
      break;
    case 'pause':
      pauseTemporarily(decreeFaultContext, node, 800);
      break;
    case 'loss':
      setRules(decreeFaultContext, withLossRatio(decreeFaultContext.rules, node, pick(random, [0, 0.5, 1])));
      break;
    case 'cut':
      cutLinksTemporarily(decreeFaultContext, [{ ...noFault, from: node, to: pick(random, nodes), lossRatio: 1 }]);
      break;
    case 'partition':
      partitionTemporarily(decreeFaultContext, drawPartition(random, [...proposers, ...acceptors]));
      break;
    case 'propose':
      proposeRandomValue(decreeFaultContext);
      break;
    case 'decree':
      if (world.nodes.currentDecree + 1 < decreeFaultContext.profile.decreesMax) openNextDecree(world);
      break;
  }
}

export function openNextDecree(world: World): Decree {
  const decree = decreeNumber(world.nodes.currentDecree + 1);
  world.openDecree(decree);
  return decree;
}

function restartMaybeWiped(decreeFaultContext: SingleDecreeFaultContext, node: NodeId): void {
  const { world, random, preset } = decreeFaultContext;
  const wipe = random.between(1, 4) === 1 || preset.storage === 'memory';
  if (!wipe || canSpareNode(decreeFaultContext, node)) world.act({ type: 'restart', node, wipe });
}

function proposeRandomValue({ world, random, preset }: SingleDecreeFaultContext): void {
  const { clients, proposers } = preset.configuration;
  if (clients.length === 0) return;
  const value = `v${random.between(0, 99)}`;
  world.propose(pick(random, clients), value, random.between(0, 1) === 0 ? null : pick(random, proposers));
}

/** Whether a decision is still possible without this node. */
function canSpareNode({ world, preset, mayLoseQuorum }: SingleDecreeFaultContext, node: NodeId): boolean {
  const { acceptors, proposers } = preset.configuration;
  const others = (seats: readonly NodeId[]): number =>
    seats.filter((other) => other !== node && hasVotingDisk(world.nodes, other)).length;
  return mayLoseQuorum || (others(acceptors) >= majorityQuorums(acceptors.length).phase2 && others(proposers) >= 1);
}
