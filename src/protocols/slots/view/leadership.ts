/**
 * What one node has seen of the leadership. No effect says why a node refuses a pre-vote or steps down, so the log
 * takes the reason from the node's earlier steps.
 */
import { type Ballot, isSameBallot, type NodeId } from '../../../paxos/ballot.js';
import type { Effect } from '../../../paxos/effect.js';
import { type MemberConfiguration, nodeOfMemberId, nodesOfMemberIds } from '../../../paxos/members.js';
import type { Message } from '../../../paxos/message.js';
import type { StepRecord } from '../../../schema/trace.js';
import { forkInto } from '../../../views/trace/fork.js';
import { hasEffect } from '../../../views/trace/step.js';

/** What the leader of a replicated log can lack when it checks its quorum. */
export type Lack =
  | { readonly type: 'replies' | 'promises'; readonly from: readonly NodeId[] }
  | { readonly type: 'snapshot' | 'votes'; readonly slot: number };

export class Leadership {
  /** The leader or candidate that the node counts on, which may be the node itself. */
  leader: NodeId | null = null;
  /** The number of the step that last set `leader`. */
  sinceStep = 0;
  private configurations: readonly MemberConfiguration[] = [];
  /** The node's own newest ballot. All fields below are about it. */
  private ballot: Ballot | null = null;
  private readonly promisers = new Set<NodeId>();
  private readonly answeredNonces = new Map<NodeId, number>();
  /** Who has answered a new heartbeat since the last check of the quorum. */
  private readonly repliers = new Set<NodeId>();
  private decidedBelow = 0;
  private proposedBelow = 0;
  private compactedBelow = 0;

  fork(): Leadership {
    return forkInto(new Leadership(), this);
  }

  fold(record: StepRecord): void {
    const { input, effects, sequence } = record;
    if (input.type === 'message') this.#receive(input.message, input.from);
    // An outdated timer has no effects, and is no check.
    if (input.type === 'timer' && input.timer.type === 'election-timeout' && hasEffect(record, 'set-timer'))
      this.repliers.clear();
    for (const effect of effects) this.#note(effect, sequence);
  }

  /** The members that vote on the slot. By default, it is the first that the newest heartbeat left undecided. */
  configurationAt(slot = this.decidedBelow): MemberConfiguration | undefined {
    return this.configurations.findLast(({ from }) => from <= slot);
  }

  /** Returns null if the steps so far show no lack. */
  lack(): Lack | null {
    const configuration = this.configurationAt();
    if (configuration === undefined) return null;
    const { members, quorums } = configuration;
    const others = members.map(({ node }) => node).filter((node) => node !== this.leader);
    const silent = others.filter((node) => !this.repliers.has(node));
    if (members.length - silent.length < quorums.phase2) return { type: 'replies', from: silent };
    const unpromised = others.filter((node) => !this.promisers.has(node));
    if (members.length - unpromised.length < quorums.phase1) return { type: 'promises', from: unpromised };
    if (this.decidedBelow < this.compactedBelow) return { type: 'snapshot', slot: this.compactedBelow };
    return this.decidedBelow < this.proposedBelow ? { type: 'votes', slot: this.decidedBelow } : null;
  }

  #receive(message: Message, from: NodeId): void {
    if (message.type !== 'slot-promise' && message.type !== 'replica-status') return;
    if (!isSameBallot(this.ballot, message.ballot)) return;
    if (message.type === 'slot-promise') {
      this.promisers.add(from);
      this.compactedBelow = Math.max(this.compactedBelow, message.compactedBelow);
    } else if (message.nonce > (this.answeredNonces.get(from) ?? 0)) {
      this.answeredNonces.set(from, message.nonce);
      this.repliers.add(from);
    }
  }

  #note(effect: Effect, step: number): void {
    switch (effect.type) {
      case 'leader-changed':
        this.leader = effect.ballot && nodeOfMemberId(effect.ballot.node);
        this.sinceStep = step;
        break;
      case 'configured':
        this.configurations = [...this.configurations, effect.configuration];
        break;
      case 'scout':
        this.ballot = effect.ballot;
        this.promisers.clear();
        this.answeredNonces.clear();
        this.proposedBelow = 0;
        this.compactedBelow = 0;
        break;
      case 'adopted':
        // A dashboard that attaches to a leader gets this effect alone.
        this.ballot = effect.ballot;
        this.leader = nodeOfMemberId(effect.ballot.node);
        for (const node of nodesOfMemberIds(effect.promises)) this.promisers.add(node);
        break;
      case 'propose':
        this.proposedBelow = Math.max(this.proposedBelow, effect.decree + 1);
        break;
      case 'send':
        if (effect.message.type === 'heartbeat') this.decidedBelow = effect.message.decided;
        break;
    }
  }
}
