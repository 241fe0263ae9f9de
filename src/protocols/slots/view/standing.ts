/** The part that a node of a log or a broadcast plays at the moment, as far as the trace shows it. */
import { canReach } from '../../../faults/rules.js';
import type { NodeId } from '../../../paxos/ballot.js';
import type { Role } from '../../../paxos/layout.js';
import { logViewOf, type ShownRun } from '../../../views/cluster/node-cells.js';
import type { DecidingRun } from '../../../views/cluster/outcome.js';
import {
  currentConfiguration,
  isAlive,
  membershipStatusOf,
  type NodeView,
  slotsBehind,
} from '../../../views/trace/node-view.js';

const nonVoterRoles = { joiner: 'joining', removed: 'removed', wiped: 'non-voter' } as const;

type NonVoterRole = (typeof nonVoterRoles)[keyof typeof nonVoterRoles];

type SlotRole = Role | 'leader' | 'candidate' | 'old leader' | 'follower' | 'standby' | NonVoterRole;

type SlotQuorums = { readonly voters: readonly NodeId[]; readonly phase1: number; readonly phase2: number };

/** The members that vote now, and the quorums of their configuration. */
export function slotQuorums(run: ShownRun): SlotQuorums {
  const log = logViewOf(run);
  const configuration = currentConfiguration(log);
  const { phase1, phase2 } = configuration?.quorums ?? log.settings.quorums;
  return { voters: configuration?.members.map((member) => member.node) ?? log.settings.members, phase1, phase2 };
}

/** The lowest slot that no node has reported as decided. */
export function firstUndecidedSlot({ cluster, slots }: DecidingRun): number {
  let slot: number = slots.firstSlot;
  for (const { replica } of cluster.nodes.values())
    slot = Math.max(slot, (replica?.lastAppliedSlot ?? -1) + 1, replica?.decidedBelow ?? 0);
  while (slots.slotAt(slot)?.decision != null) slot++;
  return slot;
}

/** Whether the network's faults keep a running replica or proposer from every quorum, and from the leader. */
export function isCutOff({ node, roles, processState }: NodeView, run: ShownRun): boolean {
  const { faultSettings: faults, leader } = run.cluster;
  if (faults === null || processState !== 'up' || !(roles.includes('replica') || roles.includes('proposer')))
    return false;
  const talksTo = (other: NodeId): boolean =>
    other === node || (canReach(faults, node, other) && canReach(faults, other, node));
  if (leader !== null && leader !== node && talksTo(leader)) return false;
  const { voters, phase2 } = slotQuorums(run);
  return !voters.every(talksTo) && voters.filter(talksTo).length < phase2;
}

/** Whether the node has led, and has not heard of a leader since. It may have stepped down by itself. */
export const isOldLeader = ({ isLeader, replica }: NodeView): boolean => !isLeader && replica?.hasLed === true;

/** The one word for a node's role, in every view. A dead node neither leads nor follows, so it is only its kind. */
export function slotRoleOf(node: NodeView, run: ShownRun): SlotRole {
  const [kind = 'client'] = node.roles;
  if (kind === 'replica') {
    const membership = membershipStatusOf(node.node, node.replica?.diskId ?? null, logViewOf(run));
    if (membership !== 'member') return nonVoterRoles[membership];
  }
  if ((kind !== 'replica' && kind !== 'proposer') || !isAlive(node)) return kind;
  if (node.isLeader) return 'leader';
  if (node.replica?.state === 'scouting') return 'candidate';
  if (isOldLeader(node)) return 'old leader';
  return kind === 'replica' ? 'follower' : 'standby';
}

/** Whether the replica lacks slots, and is fetching them from a node that answers. */
export const isCatchingUp = (node: NodeView, run: ShownRun): boolean =>
  node.replica?.isCatchingUp === true && slotsBehind(node.replica, logViewOf(run)) > 0 && !isCutOff(node, run);
