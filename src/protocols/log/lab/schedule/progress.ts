/**
 * Reads the trace of a simulated replicated log to track its progress: requests and answers, applied slots, and
 * members.
 */
import type { Ballot, NodeId, Slot } from '../../../../paxos/ballot.js';
import type { Effect, Input } from '../../../../paxos/effect.js';
import type { MemberConfiguration } from '../../../../paxos/members.js';
import type { ClientPlan } from '../../../../schema/preset.js';
import type { ActivityCountsRecord, ProtocolEvent, StepRecord, TraceRecord } from '../../../../schema/trace.js';
import { countOperations } from './small-copy.js';

/** A replica has applied all slots below `slot`. `historyHash` is null until the replica reports a hash. */
export type AppliedHistory = { readonly slot: Slot; readonly historyHash: number | null };

type ClientProgress = {
  /** Number of operations in the client's workload. A restarted client begins its workload again. */
  readonly plannedOperations: number;
  /**
   * Operations that the client has sent since its last start and that still await an answer. Each is identified by
   * session and sequence number.
   */
  readonly unansweredOperations: Set<string>;
  startedOperations: number;
  /** Number of extra operations, beyond the workload, that the client has been asked to send but has not sent yet. */
  requestedOperations: number;
  /**
   * The client's latest report of how many operations were sent and answered since the client started. Null before the
   * first report. Clients send no reports at the trace level `steps`, so we then count the operations ourselves.
   */
  latestActivityCounts: ActivityCountsRecord | null;
};

/** The progress of a replica that has not reported anything. */
const nothingApplied: AppliedHistory = { slot: 0 as Slot, historyHash: null };

export class LogProgress {
  readonly #clients = new Map<NodeId, ClientProgress>();
  readonly #applied = new Map<NodeId, AppliedHistory>();
  /** The member configurations, indexed by configuration number. */
  readonly #configurations: MemberConfiguration[] = [];
  /** Nodes that know the member list, according to the trace. A restart removes the node from this set. */
  readonly #nodesKnowingMembers = new Set<NodeId>();
  /** For each node, the ballot of the leader that the node follows. A restart resets the entry. */
  readonly #leaderBallots = new Map<NodeId, Ballot | null>();
  /** The replica that became leader last, or null. */
  leader: NodeId | null = null;
  /** Total number of answered operations, including those before client restarts. */
  answeredOperations = 0;
  /** End of the applied slots: one above the highest slot that any replica applied. */
  appliedSlots = 0;
  /**
   * Membership changes that were requested but not answered yet. A change stays here even if its client stops, since
   * the change may still be decided.
   */
  readonly #changes = new Map<string, string>();
  /** Number of times that a replica became leader. */
  electionCount = 0;
  /** Number of snapshots that were taken or installed. */
  snapshotCount = 0;

  constructor(plans: readonly ClientPlan[]) {
    for (const { node, workload } of plans) {
      const plannedOperations = workload === undefined ? 0 : (countOperations(workload) ?? 0);
      this.#clients.set(node, {
        plannedOperations,
        unansweredOperations: new Set(),
        startedOperations: 0,
        requestedOperations: 0,
        latestActivityCounts: null,
      });
    }
  }

  fold(record: TraceRecord): void {
    if (record.kind === 'facts') for (const fact of record.facts) this.#fact(record.node, fact);
    if (record.kind === 'counts') this.#count(record);
    if (record.kind !== 'step') return;
    this.#input(record);
    for (const effect of record.effects) this.#effect(record.node, effect);
  }

  /** Whether a membership change may be in progress. */
  get isChangingMembers(): boolean {
    return this.#changes.size > 0;
  }

  /** Pending membership changes, as clients requested them. */
  get requestedChanges(): readonly string[] {
    return [...this.#changes.values()];
  }

  /** All known configurations, oldest first. The last one may not be active yet. */
  get configurations(): readonly MemberConfiguration[] {
    return this.#configurations;
  }

  /** Whether the current incarnation of this replica knows the members. */
  knowsMembers(node: NodeId): boolean {
    return this.#nodesKnowingMembers.has(node);
  }

  /** The ballot of the leader that this node follows, or null. */
  leaderBallotAt(node: NodeId): Ballot | null {
    return this.#leaderBallots.get(node) ?? null;
  }

  appliedStateOf(node: NodeId): AppliedHistory {
    return this.#applied.get(node) ?? nothingApplied;
  }

  /** Number of operations that this client has yet to complete, including those that it has not sent yet. */
  unansweredOperationCount(node: NodeId): number {
    const client = this.#clients.get(node);
    if (client === undefined) return 0;
    if (client.latestActivityCounts !== null)
      return (
        Math.max(client.plannedOperations, client.latestActivityCounts.invoked) - client.latestActivityCounts.answered
      );
    return (
      client.plannedOperations +
      client.requestedOperations -
      client.startedOperations +
      client.unansweredOperations.size
    );
  }

  #count(counts: ActivityCountsRecord): void {
    const client = this.#clients.get(counts.node);
    if (client === undefined) return;
    const before =
      client.latestActivityCounts?.incarnation === counts.incarnation ? client.latestActivityCounts.answered : 0;
    this.answeredOperations += counts.answered - before;
    client.latestActivityCounts = counts;
  }

  #fact(node: NodeId, fact: ProtocolEvent): void {
    if (fact.type === 'booted') this.#resetNode(node, fact.applied);
    else if (fact.type === 'applied') this.#apply(node, (fact.slot + 1) as Slot, fact.history);
    else if (fact.type === 'snapshot') this.#apply(node, fact.slot, fact.history);
    else if (fact.type === 'configured') this.#configure(node, fact.configuration);
    else if (fact.type === 'adopted') this.#elect(node);
  }

  #input({ node, input, effects }: StepRecord): void {
    if (input.type === 'boot') this.#boot(node, input);
    const client = this.#clients.get(node);
    const isRefused = effects.some(({ type }) => type === 'ignored');
    if (input.type === 'propose' && client !== undefined && !isRefused) client.requestedOperations++;
  }

  #boot(node: NodeId, { recovered }: Input & { type: 'boot' }): void {
    const snapshot = recovered.findLast((record) => record.type === 'log-snapshot');
    this.#resetNode(node, snapshot?.slot ?? nothingApplied.slot);
    const client = this.#clients.get(node);
    if (client === undefined) return;
    client.unansweredOperations.clear();
    client.startedOperations = 0;
    client.requestedOperations = 0;
  }

  #resetNode(node: NodeId, slot: Slot): void {
    this.#applied.delete(node);
    this.#nodesKnowingMembers.delete(node);
    this.#leaderBallots.delete(node);
    if (slot > 0) this.#applied.set(node, { slot, historyHash: null });
  }

  #configure(node: NodeId, configuration: MemberConfiguration): void {
    this.#nodesKnowingMembers.add(node);
    this.#configurations[configuration.number] ??= configuration;
  }

  #effect(node: NodeId, effect: Effect): void {
    switch (effect.type) {
      case 'applied':
        this.#apply(node, (effect.decree + 1) as Slot, effect.history);
        break;
      case 'snapshot':
        this.snapshotCount++;
        this.#apply(node, effect.decree, effect.history);
        break;
      case 'configured':
        this.#configure(node, effect.configuration);
        break;
      case 'adopted':
        this.#elect(node);
        break;
      case 'leader-changed':
        this.#leaderBallots.set(node, effect.ballot);
        break;
      case 'invoke':
        this.#invoke(node, effect);
        break;
      case 'respond': {
        const key = operationKey(effect);
        if (this.#clients.get(node)?.unansweredOperations.delete(key) === true) this.answeredOperations++;
        this.#changes.delete(key);
        break;
      }
    }
  }

  #elect(node: NodeId): void {
    this.leader = node;
    this.electionCount++;
  }

  #apply(node: NodeId, slot: Slot, historyHash: number): void {
    const before = this.#applied.get(node);
    if (before === undefined || before.slot <= slot) this.#applied.set(node, { slot, historyHash });
    if (slot > this.appliedSlots) this.appliedSlots = slot;
  }

  #invoke(node: NodeId, effect: Effect & { type: 'invoke' }): void {
    const client = this.#clients.get(node);
    const key = operationKey(effect);
    if (client !== undefined && !client.unansweredOperations.has(key)) {
      client.unansweredOperations.add(key);
      client.startedOperations++;
    }
    if (effect.operation.startsWith('members ')) this.#changes.set(key, effect.operation);
  }
}

const operationKey = ({ session, sequence }: { readonly session: number; readonly sequence: number }): string =>
  `${session}.${sequence}`;
