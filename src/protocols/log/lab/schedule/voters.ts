/**
 * Works out which replicas of a simulated log may vote, and how many more of them the log can afford to lose. The fault
 * injector uses this to avoid destroying a quorum for good.
 */
import { maxOf, minOf } from '../../../../collections/long-lists.js';
import type { NodeId } from '../../../../paxos/ballot.js';
import type { MemberConfiguration } from '../../../../paxos/members.js';
import { majorityQuorums, type QuorumSizes } from '../../../../paxos/quorum.js';
import { type LogSettings, replicasOf } from '../../../../paxos/settings/log-settings.js';
import { diskOf, hasDisk } from '../../../../sim/world/nodes.js';
import type { World } from '../../../../sim/world/world.js';
import { addDiskIds, configurationAfterChange, type Membership } from '../../core/membership/membership.js';
import type { LogProgress } from './progress.js';

/** Returns the members that still have the disk with which they joined. Only these members can vote. */
export const membersWithOriginalDisk = ({ nodes }: World, { members }: MemberConfiguration): readonly NodeId[] =>
  members.filter(({ node, disk }) => hasDisk(nodes, node, disk)).map(({ node }) => node);

/**
 * Finds a voter that does not follow the latest leader yet, or returns undefined. Only voters for which `remain`
 * returns true are considered.
 */
export function findVoterWithoutLeader(
  world: World,
  progress: LogProgress,
  remain: (node: NodeId) => boolean,
): NodeId | undefined {
  const newest = progress.configurations.at(-1);
  const voters = newest === undefined ? [] : membersWithOriginalDisk(world, newest).filter(remain);
  const rounds = voters.map((node) => progress.leaderBallotAt(node)?.round ?? -1);
  const latest = maxOf(rounds);
  return voters.find((_, place) => rounds[place] !== latest);
}

/**
 * Returns the configurations that are still in use, including the newest.
 *
 * An older configuration stays in use until all current members have applied all of its slots. Members that have lost
 * their disks are ignored.
 */
export function configurationsInUse(world: World, progress: LogProgress): readonly MemberConfiguration[] {
  const { configurations } = progress;
  const newest = configurations.at(-1);
  if (newest === undefined) return [];
  const lowest = minOf(membersWithOriginalDisk(world, newest).map((node) => progress.appliedStateOf(node).slot));
  return configurations.filter((_, place) => (configurations[place + 1]?.from ?? lowest + 1) > lowest);
}

/** Whether the remaining nodes can form both quorums of each configuration. */
export function canFormQuorums(
  world: World,
  configurations: readonly MemberConfiguration[],
  remain: (node: NodeId) => boolean,
): boolean {
  return configurations.every((configuration) => {
    const { phase1, phase2 } = configuration.quorums;
    return membersWithOriginalDisk(world, configuration).filter(remain).length >= Math.max(phase1, phase2);
  });
}

/**
 * Whether the test can wipe this node's disk without stalling the log for good. Always false during a membership change
 * and before the bootstrap.
 */
export function canLoseDisk(world: World, progress: LogProgress, node: NodeId): boolean {
  const serving = configurationsInUse(world, progress);
  if (progress.isChangingMembers || serving.length === 0) return false;
  // The other members must still form quorums after the wipe. We count only members that know the member list. Right
  // after the bootstrap, some members still need the list from another replica. Wiping the last copy of the list would
  // stall the log for good.
  return canFormQuorums(world, serving, (other) => other !== node && progress.knowsMembers(other));
}

export type MemberChange = {
  readonly add: readonly NodeId[];
  readonly remove: readonly NodeId[];
  /** The new quorum sizes. Null if the request does not set them. */
  readonly quorums?: QuorumSizes | null;
};

/** Whether the change leaves enough voting members for a phase-1 quorum and a phase-2 quorum. */
export function canChangeMembers(
  world: World,
  { configurations }: LogProgress,
  { add, remove, quorums }: MemberChange,
): boolean {
  const newest = configurations.at(-1);
  if (newest === undefined) return false;
  const size = newest.members.length - remove.length + add.length;
  if (size === 0) return false;
  // Precedence: the requested quorum sizes, then the old sizes (if the member count is unchanged), then majorities.
  const { phase1, phase2 } = quorums ?? (size === newest.members.length ? newest.quorums : majorityQuorums(size));
  const stand = membersWithOriginalDisk(world, newest).filter((node) => !remove.includes(node)).length + add.length;
  return stand >= Math.max(phase1, phase2);
}

type SimulatedLog = { readonly world: World; readonly progress: LogProgress; readonly logSettings: LogSettings };

/**
 * Returns every configuration that the pending membership changes could still produce. We try all orders of the
 * changes, because a leader may have proposed them in any order before it stopped.
 */
export function possibleConfigurations(
  { world, progress, logSettings }: SimulatedLog,
  requestedChanges: readonly string[] = progress.requestedChanges,
): readonly MemberConfiguration[] {
  const { configurations } = progress;
  const first = configurations[0];
  const newest = configurations.at(-1);
  if (first === undefined || newest === undefined) return [];
  const disks = new Map(replicasOf(logSettings).map((node) => [node, diskOf(world.nodes, node).id]));
  const found: MemberConfiguration[] = [];
  const applyChanges = (from: MemberConfiguration, changes: readonly string[], depth: number): void => {
    const membership: Membership = {
      slotWindow: logSettings.window,
      initialQuorums: first.quorums,
      configurations: [from],
      additionCountByNode: new Map(),
    };
    for (const change of depth === 0 ? [] : changes) {
      const after = configurationAfterChange(membership, addDiskIds(change, disks));
      if (after === null) continue;
      found.push(after);
      applyChanges(
        after,
        changes.filter((other) => other !== change),
        depth - 1,
      );
    }
  };
  applyChanges(newest, requestedChanges, membershipChangesMax);
  return found;
}

const membershipChangesMax = 3;

/** Two changes that each leave a quorum may leave none together. The leader then delays the second for good. */
export function fitsPendingChanges(log: SimulatedLog, change: string): boolean {
  const { requestedChanges } = log.progress;
  if (requestedChanges.length === 0) return true;
  return canFormQuorums(log.world, possibleConfigurations(log, [...requestedChanges, change]), () => true);
}
