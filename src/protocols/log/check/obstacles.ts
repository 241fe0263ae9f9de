/** Finds out why a replicated log makes no progress. */
import { maxOf } from '../../../collections/long-lists.js';
import type { FaultSettings } from '../../../faults/settings.js';
import type { NodeId } from '../../../paxos/ballot.js';
import type { Effect } from '../../../paxos/effect.js';
import type { MemberConfiguration } from '../../../paxos/members.js';
import { isMembersOperation } from '../core/membership/membership.js';
import type { StepRecord, TraceRecord } from '../../../schema/trace.js';
import type { ClusterView } from '../../../views/trace/node-view.js';
import type { CutOff, Obstacle } from '../../../checker/verdict/obstacle.js';
import {
  barrierBetween,
  intactAmong,
  labelInView,
  labelsOf,
  unavailableAmong,
} from '../../../checker/blocked/obstacles.js';
import type { ObstacleContext } from '../../../checker/protocol-checks.js';
import { diskLossOf } from '../../../views/cluster/disk-loss.js';
import { forkInto } from '../../../views/trace/fork.js';
import {
  SlotObstacles,
  configurationsInUse,
  statusOf,
  unavailableReason,
  membersReachedBy,
  canReachEachOther,
  hasEnded,
} from '../../slots/check/slot-obstacles.js';

type BlockedEffect = Extract<Effect, { type: 'blocked' }>;

export class LogObstacles {
  /** Replicas that do not know the cluster's members yet, each with the nodes that it waits for. */
  private waitingToBootstrap = new Map<NodeId, readonly NodeId[]>();
  /**
   * The latest membership change that cannot finish yet, because some new members still lack part of the log. Until
   * they have it, the removed members must keep running.
   */
  private incompleteChange: BlockedEffect | null = null;
  /** A membership change that is blocked, because too few members of the new configuration respond. */
  private blockedChange: BlockedEffect | null = null;
  /** The client of each unanswered membership change, by client and sequence number. */
  private changes = new Map<string, NodeId>();
  private slots = new SlotObstacles('applied');

  fork(): LogObstacles {
    return forkInto(new LogObstacles(), this);
  }

  fold(record: TraceRecord): void {
    this.slots.fold(record);
    if (record.kind === 'step') this.#step(record);
    else if (record.kind === 'facts' && record.facts.some(({ type }) => type === 'adopted')) this.#forgetStuckChanges();
    else if (record.kind === 'process' && hasEnded(record)) this.#forgetChangesOf(record.subject);
  }

  #step({ node, input, effects }: StepRecord): void {
    if (input.type === 'boot') this.#forgetChangesOf(node);
    for (const effect of effects) {
      if (effect.type === 'blocked' && effect.leaving !== undefined) this.incompleteChange = effect;
      else if (effect.type === 'blocked' && effect.change !== undefined) this.blockedChange = effect;
      else if (effect.type === 'blocked') this.waitingToBootstrap.set(node, effect.nodes);
      else if (effect.type === 'adopted') this.#forgetStuckChanges();
      else if (effect.type === 'invoke' && isMembersOperation(effect.operation))
        this.changes.set(`${node}.${effect.sequence}`, node);
      else if (effect.type === 'respond' && this.changes.size > 0) this.changes.delete(`${node}.${effect.sequence}`);
    }
  }

  /** Forgets what the old leader reported. If a change is still stuck, the new leader will report that itself. */
  #forgetStuckChanges(): void {
    this.incompleteChange = null;
    this.blockedChange = null;
  }

  #forgetChangesOf(client: NodeId): void {
    for (const [change, its] of this.changes) if (its === client) this.changes.delete(change);
  }

  obstacle(view: ClusterView, context: ObstacleContext): Obstacle | null {
    return this.slots.obstacle(view, () => this.#logObstacle(view, context.clients), context);
  }

  #logObstacle(view: ClusterView, clients: readonly NodeId[]): Obstacle | null {
    const loss = diskLossOf(view);
    if (loss?.outlook === 'no-cluster') return { kind: 'no-cluster', node: loss.nodes[0].label };
    return (
      this.#bootstrap(view) ??
      this.#missingMembers(view) ??
      this.#separation(view, clients) ??
      this.slots.duel(view, clients) ??
      this.slots.missingLeader() ??
      (view.leader === null ? null : (this.#delayedChange(view) ?? this.#unfinishedChange(view)))
    );
  }

  /** Says that the leader is delaying a membership change, and names the unresponsive members that cause the delay. */
  #delayedChange(view: ClusterView): Obstacle | null {
    const { nodes: silent = [], change } = this.blockedChange ?? {};
    if (change === undefined || silent.length === 0 || this.changes.size === 0) return null;
    const labels = silent.map((node) => labelInView(view, node));
    return { kind: 'change-delayed', change, silent: labels, cutOff: cutOffFrom(view, view.leader, silent) };
  }

  /** Says that a membership change cannot finish until more members have the whole log. */
  #unfinishedChange(view: ClusterView): Obstacle | null {
    if (this.incompleteChange === null || this.incompleteChange.nodes.length === 0) return null;
    const names = (which: readonly NodeId[]) => which.map((node) => labelInView(view, node));
    const { leaving = [], nodes } = this.incompleteChange;
    const cutOff = cutOffFrom(view, view.leader, nodes);
    return { kind: 'change-incomplete', leaving: names(leaving), lacking: names(nodes), cutOff };
  }

  /**
   * Returns the first slot that no running replica has applied. We ignore stopped replicas, even if they are further
   * ahead, because a stopped replica cannot pass its decisions on.
   */
  #nextOf({ nodes }: ClusterView): number {
    const living = [...nodes.values()].filter(({ processState, lossRatio }) => processState === 'up' && lossRatio < 1);
    const appliedBelow = living.map(({ replica }) => (replica?.lastAppliedSlot ?? -1) + 1);
    return living.length === 0 ? this.slots.nextSlot : maxOf(appliedBelow);
  }

  /**
   * Names the nodes that a replica is waiting for in order to bootstrap the cluster. Returns null once any replica
   * knows the members.
   */
  #bootstrap(view: ClusterView): Obstacle | null {
    if (this.slots.configurations.length > 0) return null;
    const { nodes } = view;
    const replicas = [...nodes.values()].filter(({ replica }) => replica !== null);
    if (replicas.every(({ replica, processState }) => replica?.diskId === null && processState === 'unheard'))
      return { kind: 'no-replica-reports' };
    const [waits] = [...this.waitingToBootstrap.keys()].sort((a, b) => a - b);
    const others = waits === undefined ? [] : (this.waitingToBootstrap.get(waits) ?? []);
    if (waits === undefined || others.length === 0) return { kind: 'members-unknown' };
    const label = (node: NodeId): string => labelInView(view, node);
    const cutOff = nodes.get(waits)?.processState === 'up' ? cutOffFrom(view, waits, others) : null;
    return { kind: 'bootstrap', node: label(waits), awaited: others.map(label), cutOff };
  }

  /**
   * Says which slot is stuck because too few members are available for a quorum. Returns null if the current
   * configuration and all later ones have a quorum.
   */
  #missingMembers(view: ClusterView): Obstacle | null {
    const next = this.#nextOf(view);
    for (const { from, members, quorums } of this.#configurationsInDoubt(view, next)) {
      const unavailable = unavailableAmong(members.map((member) => statusOf(view, member)));
      const total = members.length;
      const able = total - unavailable.length;
      const answer = able < quorums.phase2 ? 'vote' : 'promise';
      const needed = answer === 'vote' ? quorums.phase2 : quorums.phase1;
      if (able < needed)
        return { kind: 'too-few-members', slot: Math.max(next, from), unavailable, able, total, needed, answer };
    }
    return null;
  }

  /**
   * The configurations in use, except one in which the leader can go on. It has its promises, so it needs only a quorum
   * of votes, which may be smaller. It needs new promises before the first slot of a new configuration.
   */
  #configurationsInDoubt(view: ClusterView, next: number): readonly MemberConfiguration[] {
    const { configurations } = this.slots;
    return configurationsInUse(configurations, next).filter((configuration) => {
      const hasBegun = configuration === configurations[0] || configuration.from < next;
      return !(hasBegun && leaderGetsVotes(view, configuration));
    });
  }

  /** Explains how a partition or broken links separate the members from each other, or clients from the leader. */
  #separation(view: ClusterView, clients: readonly NodeId[]): Obstacle | null {
    const { faultSettings, nodes } = view;
    if (faultSettings === null || faultSettings.rules.length + faultSettings.groups.length === 0) return null;
    const next = this.#nextOf(view);
    const label = (node: NodeId): string => labelInView(view, node);
    for (const { from, members, quorums } of this.#configurationsInDoubt(view, next)) {
      const able = members.filter(({ node, disk }) => unavailableReason(nodes.get(node), disk) === null);
      const needed = Math.max(quorums.phase1, quorums.phase2);
      const reached = able.map(({ node }) => membersReachedBy(faultSettings, node, able));
      if (reached.some((others) => others.length >= needed)) continue;
      const reach = able.map(({ node }, index) => ({
        label: label(node),
        reaches: (reached[index] ?? []).filter((other) => other !== node).map(label),
      }));
      const intact = intactAmong(members.map((member) => statusOf(view, member)));
      const barrier = barrierBetween(faultSettings, intact, intact);
      return { kind: 'members-separated', barrier, slot: Math.max(next, from), reach, total: members.length, needed };
    }
    const { leader } = view;
    if (leader === null || nodes.get(leader)?.processState !== 'up') return null;
    const apart = clients.filter((client) => !this.#isHeard(view, faultSettings, client, leader));
    if (apart.length === 0) return null;
    const barrier = barrierBetween(
      faultSettings,
      [{ node: leader }],
      apart.map((node) => ({ node })),
    );
    return { kind: 'leader-separated', barrier, from: label(leader), nodes: apart.map(label) };
  }

  /** Whether the client and the leader can exchange messages, directly or through a replica that forwards requests. */
  #isHeard({ nodes }: ClusterView, settings: FaultSettings, client: NodeId, leader: NodeId): boolean {
    return [...nodes.values()].some(
      ({ node, replica, processState }) =>
        replica !== null &&
        processState === 'up' &&
        canReachEachOther(settings, client, node) &&
        canReachEachOther(settings, node, leader),
    );
  }
}

function leaderGetsVotes(view: ClusterView, { members, quorums }: MemberConfiguration): boolean {
  const { leader, faultSettings } = view;
  const able = members.filter((member) => statusOf(view, member).why === null);
  if (leader === null || !able.some(({ node }) => node === leader)) return false;
  return (faultSettings === null ? able : membersReachedBy(faultSettings, leader, able)).length >= quorums.phase2;
}

/** Finds the running nodes in `awaited` that the network separates from `from`, which only knows their silence. */
function cutOffFrom(view: ClusterView, from: NodeId | null, awaited: readonly NodeId[]): CutOff | null {
  const { faultSettings } = view;
  if (faultSettings === null || from === null) return null;
  const nodes = awaited
    .filter((node) => view.nodes.get(node)?.processState === 'up' && !canReachEachOther(faultSettings, from, node))
    .map((node) => ({ node, label: labelInView(view, node) }));
  if (nodes.length === 0) return null;
  const barrier = barrierBetween(faultSettings, [{ node: from }], nodes);
  return { barrier, from: labelInView(view, from), nodes: labelsOf(nodes) };
}
