/** Explains in one sentence why a log makes no progress. */
import type { FaultSettings } from '../../faults/settings.js';
import type { NodeId } from '../../paxos/ballot.js';
import { type Role, selectByPaxosProtocol } from '../../paxos/configuration.js';
import type { Effect } from '../../paxos/effect.js';
import { type MemberConfiguration, nodeOfMemberId } from '../../paxos/members.js';
import { isMembersOperation } from '../../paxos/log/membership/membership.js';
import type { ProtocolEventsRecord, ProcessRecord, StepRecord, TraceRecord } from '../../schema/trace.js';
import type { ClusterView, NodeView } from '../../views/trace/node-view.js';
import { shortOperation } from '../../views/words/log-words.js';
import {
  formatQuantity,
  formatList,
  memberChangeBlockedText,
  memberChangeIncompleteText,
} from '../../views/words/words.js';
import {
  allMessagesLostSentence,
  barrierText,
  canReach,
  duelText,
  labelInView,
  type NodeStatus,
  silentNodesText,
  obstacleWords,
} from './obstacles.js';
import type { MulticastSettings } from '../../paxos/settings/groups.js';
import { forkInto } from '../../views/trace/fork.js';

/** We report duelling leaders after this many pre-emptions with no slot applied in between. One or two are normal. */
const duelPreemptionsMin = 4;

/** Status text for a member that has lost its disk: its current disk id differs from the id in the configuration. */
const wrongDiskText = 'unable to vote (disk lost)';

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
  /** The client of each unanswered membership change, by session and sequence number. */
  private changes = new Map<string, NodeId>();
  private hasLeader = false;
  /** Maps each unanswered request ("session.sequence") to its client. */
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
  reasonText(view: ClusterView, held: () => string | null): string | null {
    return allMessagesLostSentence(view) ?? this.#obstacle(view) ?? (this.#mayAwaitAnswer(view) ? held() : null);
  }

  /** Whether a client might be waiting for an answer. Always true at trace level `counters`, which hides requests. */
  #mayAwaitAnswer = ({ preset }: ClusterView): boolean => this.pendingRequests.size > 0 || preset?.trace === 'counters';

  waitingText({ nodes }: ClusterView): string | null {
    const all = [...nodes.values()];
    // A node that does not report to us may be down, which would explain the wait. So we report no stall.
    if (all.some(({ processState }) => processState === 'unheard')) return null;
    const clients = new Set(this.pendingRequests.values());
    const waiting = all.filter(({ node, processState }) => clients.has(node) && processState === 'up');
    if (waiting.length === 0) return null;
    const labels = formatList(waiting.map(({ label }) => label));
    return `${labels} ${waiting.length === 1 ? 'waits' : 'wait'} for an answer`;
  }

  /**
   * Explains how the network keeps a running learner of an atomic broadcast from a slot that another learner has
   * applied. A learner fetches missed decisions from any one acceptor. But it first needs the configuration, and takes
   * that only from a quorum of answers to its own probe.
   */
  laggingLearnerText(view: ClusterView): string | null {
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
      const stuck = `because of ${barrierText(faultSettings)}, ${label} cannot learn slot ${slot}`;
      if (!hasDecision) return `${stuck}: it reaches no acceptor that knows the decision`;
      if (slot > 0 || reached.length >= quorum) continue;
      const labels = formatList(reached.map((acceptor) => labelInView(view, acceptor)));
      return `${stuck}: it must first get the configuration from ${quorum} acceptors, but reaches only ${labels}`;
    }
    return null;
  }

  #obstacle(view: ClusterView): string | null {
    const { preset } = view;
    // At trace level `counters`, the records do not show what blocks the cluster.
    if (preset === null || preset.trace === 'counters') return null;
    return selectByPaxosProtocol(preset.configuration, {
      decrees: () => null,
      log: () => this.#logObstacle(view),
      broadcast: (_, multicast) => {
        const isHeard = [...view.nodes.values()].some(({ processState }) => processState !== 'unheard');
        if (!isHeard)
          return 'no node has reported to this dashboard yet (nodes that do not run paxos-tui never report)';
        return this.#broadcastObstacle(view, multicast) ?? this.#duelSentence(view) ?? this.#leaderSentence();
      },
    });
  }

  #logObstacle(view: ClusterView): string | null {
    return (
      this.#bootstrapSentence(view) ??
      this.#missingMembersSentence(view) ??
      this.#partitionSentence(view) ??
      this.#duelSentence(view) ??
      this.#leaderSentence() ??
      this.#blockedChangeSentence(view) ??
      this.#incompleteChangeSentence(view)
    );
  }

  /** Says that the leader is delaying a membership change, and names the unresponsive members that cause the delay. */
  #blockedChangeSentence(view: ClusterView): string | null {
    const { nodes: silent = [], change } = this.blockedChange ?? {};
    if (change === undefined || silent.length === 0 || this.changes.size === 0) return null;
    const labels = silent.map((node) => labelInView(view, node));
    return `the leader ${memberChangeBlockedText(shortOperation(change), labels)}${this.#cutOffText(view, silent)}`;
  }

  /** Returns a sentence saying that a membership change cannot finish until more members have the whole log. */
  #incompleteChangeSentence(view: ClusterView): string | null {
    if (this.incompleteChange === null || this.incompleteChange.nodes.length === 0) return null;
    const names = (which: readonly NodeId[]) => which.map((node) => labelInView(view, node));
    const { leaving = [], nodes } = this.incompleteChange;
    return `the leader ${memberChangeIncompleteText(names(leaving), names(nodes))}${this.#cutOffText(view, nodes)}`;
  }

  /**
   * Returns a further sentence that names the running nodes in `awaited` that the network separates from the leader.
   * Returns '' if there are none. The leader itself only knows that these nodes do not answer.
   */
  #cutOffText(view: ClusterView, awaited: readonly NodeId[]): string {
    const { faultSettings, nodes } = view;
    const { leader } = this;
    if (faultSettings === null || leader === null) return '';
    const apart = awaited
      .filter((node) => nodes.get(node)?.processState === 'up' && !canReachEachOther(faultSettings, leader, node))
      .map((node) => labelInView(view, node));
    if (apart.length === 0) return '';
    const cause = barrierText(faultSettings);
    return `. Because of ${cause}, the leader ${labelInView(view, leader)} cannot reach ${formatList(apart)}`;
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
        const key = `${effect.session}.${effect.sequence}`;
        if (this.pendingRequests.size === 0) this.activityCount++;
        this.pendingRequests.set(key, node);
        if (isMembersOperation(effect.operation)) this.changes.set(key, node);
      } else if (effect.type === 'respond') {
        const key = `${effect.session}.${effect.sequence}`;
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
  #bootstrapSentence(view: ClusterView): string | null {
    if (this.configurations.length > 0) return null;
    const { nodes, faultSettings } = view;
    const replicas = [...nodes.values()].filter(({ replica }) => replica !== null);
    if (replicas.every(({ replica, processState }) => replica?.diskId === null && processState === 'unheard'))
      return 'no replica has reported to this dashboard yet';
    const [waits] = [...this.waitingToBootstrap.keys()].sort((a, b) => a - b);
    const others = waits === undefined ? [] : (this.waitingToBootstrap.get(waits) ?? []);
    if (waits === undefined || others.length === 0) return 'no replica knows yet which replicas belong to the cluster';
    const label = (node: NodeId): string => labelInView(view, node);
    const awaited = formatList(others.map(label));
    const sentence = `the cluster cannot start until ${label(waits)} hears from ${awaited}`;
    const isThere = (node: NodeId): boolean => nodes.get(node)?.processState === 'up';
    const apart = others.filter(
      (node) =>
        isThere(node) && isThere(waits) && faultSettings !== null && !canReachEachOther(faultSettings, waits, node),
    );
    if (apart.length === 0 || faultSettings === null) return sentence;
    return `${sentence}, but ${partitionCause(faultSettings)} ${label(waits)} from ${formatList(apart.map(label))}`;
  }

  /**
   * Says which slot is stuck because too few members are available for a quorum. Returns null if the current
   * configuration and all later ones have a quorum.
   */
  #missingMembersSentence(view: ClusterView): string | null {
    const next = this.#nextOf(view);
    for (const configuration of this.#configurationsFrom(next)) {
      const sentence = this.#quorumSentence(view, configuration);
      if (sentence !== null) return `slot ${Math.max(next, configuration.from)} is stuck, because ${sentence}`;
    }
    return null;
  }

  #quorumSentence(view: ClusterView, { members, quorums }: MemberConfiguration): string | null {
    const silent = members.map((member) => this.#statusOf(view, member)).filter(({ why }) => why !== null);
    const able = members.length - silent.length;
    const [answer, needed] = able < quorums.phase2 ? ['vote', quorums.phase2] : ['promise', quorums.phase1];
    if (able >= needed) return null;
    if (silent.some(({ why }) => why === notReportingText)) {
      const heard = `${able} of ${formatQuantity(members.length, 'member')} ${able === 1 ? 'is' : 'are'} reporting`;
      return `${silentNodesText(silent)}: ${heard}, but ${obstacleWords.noQuorum} ${needed}`;
    }
    const share = `${able} of ${formatQuantity(members.length, 'member')}`;
    const left = `${share}, but ${obstacleWords.noQuorum} ${formatQuantity(needed, answer)}`;
    return `${silentNodesText(silent)}. That leaves ${left}${neededNodesText(silent, needed - able)}`;
  }

  #statusOf(view: ClusterView, { node, disk }: { readonly node: NodeId; readonly disk: string | null }) {
    return { node, label: labelInView(view, node), why: this.#unavailableReason(view.nodes.get(node), disk) };
  }

  #unavailableReason(node: NodeView | undefined, disk: string | null): string | null {
    if (node?.processState === 'later') return 'not started yet';
    if (node?.processState === 'unheard') return notReportingText;
    if (
      node === undefined ||
      (node.processState !== 'up' && node.processState !== 'starting' && node.processState !== 'paused')
    ) {
      return 'down';
    }
    if (node.processState === 'paused') return 'paused';
    if (node.lossRatio >= 1) return 'cut off (loss 100 %)';
    const runsOn = node.replica?.diskId ?? disk;
    return disk !== null && runsOn !== disk ? wrongDiskText : null;
  }

  /** Explains how a partition or broken links separate the members from each other, or clients from the leader. */
  #partitionSentence(view: ClusterView): string | null {
    const { faultSettings, nodes } = view;
    if (faultSettings === null || faultSettings.rules.length + faultSettings.groups.length === 0) return null;
    const next = this.#nextOf(view);
    const label = (node: NodeId): string => labelInView(view, node);
    for (const { from, members, quorums } of this.#configurationsFrom(next)) {
      const able = members.filter(({ node, disk }) => this.#unavailableReason(nodes.get(node), disk) === null);
      const needed = Math.max(quorums.phase1, quorums.phase2);
      const reached = able.map(({ node }) => membersReachedBy(faultSettings, node, able));
      if (reached.some((others) => others.length >= needed)) continue;
      const each = able.map(({ node }, index) => {
        const others = (reached[index] ?? []).filter((other) => other !== node).map(label);
        return `${label(node)} reaches ${others.length === 0 ? 'nobody' : formatList(others)}`;
      });
      const slot = Math.max(next, from);
      return (
        `because of ${barrierText(faultSettings)}, no member can gather a quorum for slot ${slot}. ` +
        `A quorum needs ${needed} of the ${members.length} members, but ${each.join('; ')}`
      );
    }
    const leader = this.leader;
    if (leader === null || nodes.get(leader)?.processState !== 'up') return null;
    const apart = [...new Set(this.pendingRequests.values())].filter(
      (client) => !this.#isHeard(view, faultSettings, client, leader),
    );
    if (apart.length === 0) return null;
    return `${partitionCause(faultSettings)} ${formatList(apart.map(label))} from the leader ${label(leader)}`;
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
  #broadcastObstacle(view: ClusterView, { acceptorsMax }: MulticastSettings) {
    const { nodes, logView, faultSettings } = view;
    const nodesWithRole = (role: Role) =>
      [...nodes.values()].filter(({ roles }) => roles.includes(role)).map(({ node }) => ({ node, disk: null }));
    const members = this.configurations.at(-1)?.members ?? nodesWithRole('acceptor');
    const acceptors = members.map((member) => this.#statusOf(view, member));
    const proposers = nodesWithRole('proposer').map((proposer) => this.#statusOf(view, proposer));
    const able = acceptors.filter(({ why }) => why === null);
    const quorum = logView?.settings.quorums.phase2 ?? 1;
    if (able.length < quorum) {
      const most = `${able.length} of at most ${formatQuantity(acceptorsMax, 'acceptor')}`;
      const silent = silentNodesText(acceptors);
      const known = `${most} ${able.length === 1 ? 'is' : 'are'} ${availableText(acceptors)}`;
      return `${silent === '' ? '' : `${silent}: `}${known}, and ${obstacleWords.noQuorum} ${quorum}`;
    }
    const ableProposers = proposers.filter(({ why }) => why === null);
    if (ableProposers.length === 0) return `no proposer is ${availableText(proposers)}: ${silentNodesText(proposers)}`;
    if (faultSettings === null || faultSettings.rules.length + faultSettings.groups.length === 0) return null;
    const reached = ableProposers.map((proposer) => ({
      proposer,
      labels: able
        .filter(({ node }) => canReachEachOther(faultSettings, proposer.node, node))
        .map(({ label }) => label),
    }));
    if (reached.some(({ labels }) => labels.length >= quorum)) return null;
    const each = reached.map(
      ({ proposer, labels }) => `${proposer.label} reaches ${labels.length === 0 ? 'no acceptor' : formatList(labels)}`,
    );
    const cause = barrierText(faultSettings);
    return `because of ${cause}, no proposer can reach a quorum of ${quorum} acceptors: ${each.join(', ')}`;
  }

  #duelSentence(view: ClusterView): string | null {
    if (this.preemptions < duelPreemptionsMin) return null;
    return `slot ${this.nextSlot} is stuck, because ${duelText(view, this.rivals, this.ballots)}`;
  }

  #leaderSentence(): string | null {
    return this.hasLeader ? null : `${obstacleWords.noLeader}, because no ballot has a quorum of promises`;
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

const partitionCause = ({ groups }: FaultSettings): string =>
  groups.length > 0 ? 'the partition separates' : 'cut links separate';

/**
 * Chooses between "2 acceptors are available" and "2 acceptors are reporting". We say "reporting" if some node does not
 * report to the dashboard, since we cannot know whether that node is available.
 */
const availableText = (nodes: readonly NodeStatus[]): string =>
  nodes.some(({ why }) => why === notReportingText) ? 'reporting' : 'available';

/**
 * Returns advice on regaining a quorum after a disk was lost, such as "To continue, bring back r1". If too many disks
 * are lost, the advice is to start a new cluster. Returns '' if no disk is lost. `missing` is the number of additional
 * members that a quorum needs.
 */
function neededNodesText(silent: readonly NodeStatus[], missing: number): string {
  const whole = silent.filter(({ why }) => why !== wrongDiskText).map(({ label }) => label);
  if (whole.length === silent.length) return '';
  if (whole.length < missing) return '. Too many disks are lost, so no quorum can ever form again. Start a new cluster';
  const who = whole.length === missing ? formatList(whole) : `${missing} of ${formatList(whole)}`;
  return `. To continue, bring back ${who}`;
}

const hasEnded = ({ event }: ProcessRecord): boolean => event.type === 'exited' || event.type === 'not-reporting';

/** Describes a node that does not report to this dashboard. The node might still be running. */
const notReportingText = 'not reporting';
