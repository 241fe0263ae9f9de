/** Finds out why a log makes no progress. */
import type { FaultSettings } from '../../../faults/settings.js';
import type { NodeId } from '../../../paxos/ballot.js';
import { type Role, selectByPaxosProtocol } from '../../../paxos/configuration.js';
import type { Effect } from '../../../paxos/effect.js';
import { type MemberConfiguration, nodeOfMemberId } from '../../../paxos/members.js';
import { isMembersOperation } from '../../log/core/membership/membership.js';
import type { ProtocolEventsRecord, ProcessRecord, StepRecord, TraceRecord } from '../../../schema/trace.js';
import type { ClusterView, NodeView } from '../../../views/trace/node-view.js';
import type { CutOff, Obstacle, Stall, Unavailability } from '../../../checker/verdict/obstacle.js';
import {
  allMessagesLost,
  barrierOf,
  canReach,
  duel,
  labelInView,
  labelsOf,
  unavailableAmong,
} from '../../../checker/blocked/obstacles.js';
import type { MulticastSettings } from '../../../paxos/settings/groups.js';
import { forkInto } from '../../../views/trace/fork.js';

/** We report duelling leaders after this many pre-emptions with no slot applied in between. One or two are normal. */
const duelPreemptionsMin = 4;

type BlockedEffect = Extract<Effect, { type: 'blocked' }>;

export class LogBlockedReason {
  /**
   * All known configurations, oldest first. The old ones still matter. Suppose that every replica that applied slot 7
   * is down. A new leader must then run Paxos for slot 7 again, and needs a quorum of the configuration that slot 7
   * had.
   */
  private configurations: readonly MemberConfiguration[] = [];
  /** Replicas that do not know the cluster's members yet, each with the nodes that it waits for. */
  private waitingToBootstrap = new Map<NodeId, readonly NodeId[]>();
  /**
   * The latest membership change that cannot finish yet, because some new members still lack part of the log. Until
   * they have it, the removed members must keep running.
   */
  private incompleteChange: BlockedEffect | null = null;
  /** A membership change that is blocked, because too few members of the new configuration respond. */
  private blockedChange: BlockedEffect | null = null;
  /** The first slot that no replica has applied, according to the records. */
  private nextSlot = 0;
  /** One above the highest slot that any node of an atomic broadcast has decided. */
  private decidedEndSlot = 0;
  private leader: NodeId | null = null;
  private preemptions = 0;
  private ballots = 0;
  private rivals = new Set<NodeId>();
  /** The client of each unanswered membership change, by client and sequence number. */
  private changes = new Map<string, NodeId>();
  private hasLeader = false;
  /** Maps each unanswered request ("client.sequence") to its client. */
  private pendingRequests = new Map<string, NodeId>();
  /**
   * Grows with every answer to a client, and with a request that starts while no other is pending. The inactivity timer
   * restarts whenever this number changes.
   */
  activityCount = 0;

  /** Returns an independent copy. */
  fork(): LogBlockedReason {
    return forkInto(new LogBlockedReason(), this);
  }

  fold(record: TraceRecord, view: ClusterView): void {
    if (record.kind === 'step') this.#step(record, view);
    else if (record.kind === 'facts') this.#facts(record);
    else if (record.kind === 'process' && hasEnded(record)) this.#forget(record.subject);
  }

  /** Returns the reason why the cluster makes no progress, or null. */
  obstacle(view: ClusterView, held: () => Obstacle | null): Obstacle | null {
    return allMessagesLost(view) ?? this.#obstacle(view) ?? (this.#mayAwaitAnswer(view) ? held() : null);
  }

  /** Whether a client might be waiting for an answer. Always true at trace level `counters`, which hides requests. */
  #mayAwaitAnswer = ({ preset }: ClusterView): boolean => this.pendingRequests.size > 0 || preset?.trace === 'counters';

  wait({ nodes }: ClusterView): Pick<Stall, 'waiting' | 'awaited'> | null {
    const all = [...nodes.values()];
    // A node that does not report to us may be down, which would explain the wait. So we report no stall.
    if (all.some(({ processState }) => processState === 'unheard')) return null;
    const clients = new Set(this.pendingRequests.values());
    const waiting = all.filter(({ node, processState }) => clients.has(node) && processState === 'up');
    return waiting.length === 0 ? null : { waiting: labelsOf(waiting), awaited: 'answer' };
  }

  /**
   * Explains how the network keeps a running learner of an atomic broadcast from a slot that another learner has
   * applied. A learner fetches missed decisions from any one acceptor. But it first needs the configuration, and takes
   * that only from a quorum of answers to its own probe.
   */
  laggingLearner(view: ClusterView): Obstacle | null {
    const { faultSettings, nodes, logView, preset } = view;
    const members = this.configurations.at(-1)?.members;
    if (preset?.trace === 'counters') return null;
    if (faultSettings === null || logView === null || members === undefined) return null;
    const able = members.filter((member) => this.#statusOf(view, member).why === null);
    const quorum = logView.settings.quorums.phase2;
    for (const { node, label, roles, processState, replica } of nodes.values()) {
      const slot = (replica?.lastAppliedSlot ?? -1) + 1;
      if (!roles.includes('learner') || processState !== 'up' || slot >= this.nextSlot) continue;
      const reached = membersReachedBy(faultSettings, node, able);
      if (reached.length === able.length) continue;
      const hasDecision = reached.some((acceptor) => (nodes.get(acceptor)?.replica?.decidedBelow ?? 0) > slot);
      const barrier = barrierOf(faultSettings);
      if (!hasDecision) return { kind: 'learner-lacks-decision', barrier, learner: label, slot };
      if (slot > 0 || reached.length >= quorum) continue;
      const reaches = reached.map((acceptor) => labelInView(view, acceptor));
      return { kind: 'learner-lacks-configuration', barrier, learner: label, reaches, needed: quorum };
    }
    return null;
  }

  #obstacle(view: ClusterView): Obstacle | null {
    const { preset } = view;
    // At trace level `counters`, the records do not show what blocks the cluster.
    if (preset === null || preset.trace === 'counters') return null;
    return selectByPaxosProtocol<Obstacle | null>(preset.configuration, {
      decrees: () => null,
      log: () => this.#logObstacle(view),
      broadcast: (_, multicast) => {
        const isHeard = [...view.nodes.values()].some(({ processState }) => processState !== 'unheard');
        if (!isHeard) return { kind: 'no-node-reports' };
        return this.#broadcastObstacle(view, multicast) ?? this.#duel(view) ?? this.#missingLeader();
      },
    });
  }

  #logObstacle(view: ClusterView): Obstacle | null {
    return (
      this.#bootstrap(view) ??
      this.#missingMembers(view) ??
      this.#separation(view) ??
      this.#duel(view) ??
      this.#missingLeader() ??
      this.#delayedChange(view) ??
      this.#unfinishedChange(view)
    );
  }

  /** Says that the leader is delaying a membership change, and names the unresponsive members that cause the delay. */
  #delayedChange(view: ClusterView): Obstacle | null {
    const { nodes: silent = [], change } = this.blockedChange ?? {};
    if (change === undefined || silent.length === 0 || this.changes.size === 0) return null;
    const labels = silent.map((node) => labelInView(view, node));
    return { kind: 'change-delayed', change, silent: labels, cutOff: cutOffFrom(view, this.leader, silent) };
  }

  /** Says that a membership change cannot finish until more members have the whole log. */
  #unfinishedChange(view: ClusterView): Obstacle | null {
    if (this.incompleteChange === null || this.incompleteChange.nodes.length === 0) return null;
    const names = (which: readonly NodeId[]) => which.map((node) => labelInView(view, node));
    const { leaving = [], nodes } = this.incompleteChange;
    const cutOff = cutOffFrom(view, this.leader, nodes);
    return { kind: 'change-incomplete', leaving: names(leaving), lacking: names(nodes), cutOff };
  }

  #step(record: StepRecord, { protocol }: ClusterView): void {
    const { node, input, effects } = record;
    if (input.type === 'boot') this.#forget(node);
    for (const effect of effects) {
      if (effect.type === 'applied') this.#applied(effect.decree);
      else if (effect.type === 'decide' && protocol === 'broadcast') this.#decided(effect.decree);
      else if (effect.type === 'snapshot') this.#applied(effect.decree - 1);
      else if (effect.type === 'configured') this.#configured(effect.configuration);
      else if (effect.type === 'blocked' && effect.leaving !== undefined) this.incompleteChange = effect;
      else if (effect.type === 'blocked' && effect.change !== undefined) this.blockedChange = effect;
      else if (effect.type === 'blocked') this.waitingToBootstrap.set(node, effect.nodes);
      else if (effect.type === 'adopted') this.#adopted(node);
      else if (effect.type === 'scout') this.ballots++;
      else if (effect.type === 'preempted') this.#preempted(node, nodeOfMemberId(effect.by.node));
      else if (effect.type === 'invoke') {
        const key = `${node}.${effect.sequence}`;
        if (this.pendingRequests.size === 0) this.activityCount++;
        this.pendingRequests.set(key, node);
        if (isMembersOperation(effect.operation)) this.changes.set(key, node);
      } else if (effect.type === 'respond') {
        const key = `${node}.${effect.sequence}`;
        this.pendingRequests.delete(key);
        this.changes.delete(key);
        this.activityCount++;
      }
    }
  }

  #facts({ node, facts }: ProtocolEventsRecord): void {
    for (const fact of facts) {
      if (fact.type === 'applied') this.#applied(fact.slot);
      else if (fact.type === 'configured') this.#configured(fact.configuration);
      else if (fact.type === 'adopted') this.#adopted(node);
    }
  }

  /**
   * Records a new leader, and forgets what the old leader reported about stuck membership changes. If a change is still
   * stuck, the new leader will report that itself.
   */
  #adopted(leader: NodeId): void {
    this.hasLeader = true;
    this.leader = leader;
    this.incompleteChange = null;
    this.blockedChange = null;
  }

  #forget(client: NodeId): void {
    for (const [change, its] of this.changes) if (its === client) this.changes.delete(change);
    for (const [request, its] of this.pendingRequests) if (its === client) this.pendingRequests.delete(request);
  }

  #applied(slot: number): void {
    if (slot < this.nextSlot) return;
    this.nextSlot = slot + 1;
    this.hasLeader = true; // An applied slot proves that a leader was elected, even if the trace lacks the election.
    this.#endDuel();
  }

  /**
   * Ends a duel when an atomic broadcast decides a new slot. Only learners apply slots there, and the leaders can make
   * progress while every learner is down or cut off.
   */
  #decided(slot: number): void {
    if (slot < this.decidedEndSlot) return;
    this.decidedEndSlot = slot + 1;
    this.#endDuel();
  }

  #endDuel(): void {
    this.preemptions = 0;
    this.ballots = 0;
    this.rivals.clear();
  }

  #configured(configuration: MemberConfiguration): void {
    if ((this.configurations.at(-1)?.number ?? -1) >= configuration.number) return;
    this.configurations = [...this.configurations, configuration];
  }

  /**
   * Returns the first slot that no running replica has applied. We ignore stopped replicas, even if they are further
   * ahead, because a stopped replica cannot pass its decisions on.
   */
  #nextOf({ nodes }: ClusterView): number {
    const living = [...nodes.values()].filter(({ processState, lossRatio }) => processState === 'up' && lossRatio < 1);
    const appliedBelow = living.map(({ replica }) => (replica?.lastAppliedSlot ?? -1) + 1);
    return living.length === 0 ? this.nextSlot : Math.max(...appliedBelow);
  }

  /** Returns the configurations that are still needed: the one for slot `next`, and all later ones. */
  #configurationsFrom(next: number): readonly MemberConfiguration[] {
    return this.configurations.filter((_, index, all) => (all[index + 1]?.from ?? next + 1) > next);
  }

  #preempted(node: NodeId, by: NodeId): void {
    this.preemptions++;
    this.rivals.add(node);
    this.rivals.add(by);
  }

  /**
   * Names the nodes that a replica is waiting for in order to bootstrap the cluster. Returns null once any replica
   * knows the members.
   */
  #bootstrap(view: ClusterView): Obstacle | null {
    if (this.configurations.length > 0) return null;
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
    for (const { from, members, quorums } of this.#configurationsFrom(next)) {
      const unavailable = unavailableAmong(members.map((member) => this.#statusOf(view, member)));
      const total = members.length;
      const able = total - unavailable.length;
      const answer = able < quorums.phase2 ? 'vote' : 'promise';
      const needed = answer === 'vote' ? quorums.phase2 : quorums.phase1;
      if (able < needed)
        return { kind: 'too-few-members', slot: Math.max(next, from), unavailable, able, total, needed, answer };
    }
    return null;
  }

  #statusOf(view: ClusterView, { node, disk }: { readonly node: NodeId; readonly disk: string | null }) {
    return { node, label: labelInView(view, node), why: this.#unavailableReason(view.nodes.get(node), disk) };
  }

  #unavailableReason(node: NodeView | undefined, disk: string | null): Unavailability | null {
    if (node?.processState === 'later') return 'not-started';
    if (node?.processState === 'unheard') return 'not-reporting';
    if (
      node === undefined ||
      (node.processState !== 'up' && node.processState !== 'starting' && node.processState !== 'paused')
    ) {
      return 'down';
    }
    if (node.processState === 'paused') return 'paused';
    if (node.lossRatio >= 1) return 'cut-off';
    const runsOn = node.replica?.diskId ?? disk;
    return disk !== null && runsOn !== disk ? 'wrong-disk' : null;
  }

  /** Explains how a partition or broken links separate the members from each other, or clients from the leader. */
  #separation(view: ClusterView): Obstacle | null {
    const { faultSettings, nodes } = view;
    if (faultSettings === null || faultSettings.rules.length + faultSettings.groups.length === 0) return null;
    const next = this.#nextOf(view);
    const label = (node: NodeId): string => labelInView(view, node);
    const barrier = barrierOf(faultSettings);
    for (const { from, members, quorums } of this.#configurationsFrom(next)) {
      const able = members.filter(({ node, disk }) => this.#unavailableReason(nodes.get(node), disk) === null);
      const needed = Math.max(quorums.phase1, quorums.phase2);
      const reached = able.map(({ node }) => membersReachedBy(faultSettings, node, able));
      if (reached.some((others) => others.length >= needed)) continue;
      const reach = able.map(({ node }, index) => ({
        label: label(node),
        reaches: (reached[index] ?? []).filter((other) => other !== node).map(label),
      }));
      return { kind: 'members-separated', barrier, slot: Math.max(next, from), reach, total: members.length, needed };
    }
    const leader = this.leader;
    if (leader === null || nodes.get(leader)?.processState !== 'up') return null;
    const apart = [...new Set(this.pendingRequests.values())].filter(
      (client) => !this.#isHeard(view, faultSettings, client, leader),
    );
    if (apart.length === 0) return null;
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

  /**
   * Explains why an atomic broadcast makes no progress: there are too few acceptors for a quorum, there is no proposer,
   * or no proposer reaches a quorum. Acceptors need not reach each other.
   */
  #broadcastObstacle(view: ClusterView, { acceptorsMax }: MulticastSettings): Obstacle | null {
    const { nodes, logView, faultSettings } = view;
    const nodesWithRole = (role: Role) =>
      [...nodes.values()].filter(({ roles }) => roles.includes(role)).map(({ node }) => ({ node, disk: null }));
    const members = this.configurations.at(-1)?.members ?? nodesWithRole('acceptor');
    const acceptors = members.map((member) => this.#statusOf(view, member));
    const proposers = nodesWithRole('proposer').map((proposer) => this.#statusOf(view, proposer));
    const able = acceptors.filter(({ why }) => why === null);
    const quorum = logView?.settings.quorums.phase2 ?? 1;
    if (able.length < quorum) {
      const unavailable = unavailableAmong(acceptors);
      return {
        kind: 'too-few-broadcast-acceptors',
        unavailable,
        able: able.length,
        total: acceptorsMax,
        needed: quorum,
      };
    }
    const ableProposers = proposers.filter(({ why }) => why === null);
    if (ableProposers.length === 0) return { kind: 'no-broadcast-proposer', unavailable: unavailableAmong(proposers) };
    if (faultSettings === null || faultSettings.rules.length + faultSettings.groups.length === 0) return null;
    const reach = ableProposers.map((proposer) => ({
      label: proposer.label,
      reaches: labelsOf(able.filter(({ node }) => canReachEachOther(faultSettings, proposer.node, node))),
    }));
    if (reach.some(({ reaches }) => reaches.length >= quorum)) return null;
    const barrier = barrierOf(faultSettings);
    return { kind: 'broadcast-proposers-separated', barrier, reach, total: acceptorsMax, needed: quorum };
  }

  #duel(view: ClusterView): Obstacle | null {
    if (this.preemptions < duelPreemptionsMin) return null;
    return duel(view, this.nextSlot, this.rivals, this.ballots);
  }

  #missingLeader(): Obstacle | null {
    return this.hasLeader ? null : { kind: 'no-leader' };
  }
}

/** Returns the members that can exchange messages with the node, including the node itself. */
function membersReachedBy(
  settings: FaultSettings,
  node: NodeId,
  able: readonly { readonly node: NodeId }[],
): readonly NodeId[] {
  return able.map((other) => other.node).filter((other) => canReachEachOther(settings, node, other));
}

/** Whether messages arrive in both directions. */
const canReachEachOther = (settings: FaultSettings, one: NodeId, other: NodeId): boolean =>
  one === other || (canReach(settings, one, other) && canReach(settings, other, one));

/** Finds the running nodes in `awaited` that the network separates from `from`, which only knows that they are silent. */
function cutOffFrom(view: ClusterView, from: NodeId | null, awaited: readonly NodeId[]): CutOff | null {
  const { faultSettings } = view;
  if (faultSettings === null || from === null) return null;
  const nodes = awaited
    .filter((node) => view.nodes.get(node)?.processState === 'up' && !canReachEachOther(faultSettings, from, node))
    .map((node) => labelInView(view, node));
  return nodes.length === 0 ? null : { barrier: barrierOf(faultSettings), from: labelInView(view, from), nodes };
}

const hasEnded = ({ event }: ProcessRecord): boolean => event.type === 'exited' || event.type === 'not-reporting';
