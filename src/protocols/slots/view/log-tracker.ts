/**
 * Tracks the votes in a replicated log, so that the event log can say why something happened, such as which votes
 * decided a slot. Also remembers what the event log has already said, to avoid repetition.
 */
import {
  type Ballot,
  compareBallots,
  isSameBallot,
  type NodeId,
  type Proposal,
  type Slot,
  slotPlus,
} from '../../../paxos/ballot.js';
import { configurationKey, type MemberConfiguration } from '../../../paxos/members.js';
import type { LogSettings } from '../../../paxos/settings/log-settings.js';
import type { ClientPlan } from '../../../schema/preset.js';
import type { StepRecord, TraceRecord } from '../../../schema/trace.js';
import { ClientSessions } from '../../../views/trace/slots.js';
import { type Summary, summaryOf } from '../../../views/sentences/value-phrases.js';
import { type DiskEvent, readDisk } from '../../../views/trace/step-events.js';
import { ClientRequests } from './client-requests.js';
import { Leadership } from './leadership.js';
import { Redirects } from './redirects.js';
import { RepeatedCommands } from './repeated-commands.js';
import type { StepJudge } from './step-judge.js';
import { getOrAdd, keepNewest } from '../../../collections/update.js';
import { forkInto } from '../../../views/trace/fork.js';
import { RequestAccount } from '../../../views/requests/account.js';
import type { RequestEvent } from '../../../views/requests/request.js';

/** The votes that a leader has counted for its ballot. */
type LeaderVotes = {
  readonly ballot: Ballot;
  readonly votersBySlot: Map<Slot, readonly NodeId[]>;
  /** The most recently decided slots. Votes that still arrive for them are not counted. */
  readonly decidedSlots: Set<Slot>;
};

/**
 * Maximum number of slots whose votes are tracked. Beyond this limit, the oldest slots are dropped. A leader limits its
 * slots in flight, so only a trace with missing records can reach this maximum.
 */
const slotsWithVotesMax = 20_000;
const decidedSlotsMax = 1_000;
const loggedSentencesMax = 5_000;
/** The nodes handle a slot at about the same time, so a few are enough. */
const summariesMax = 32;

export class LogTracker {
  private sessions = new ClientSessions();
  private readonly votes = new Map<NodeId, LeaderVotes>();
  private readonly leaderships = new Map<NodeId, Leadership>();
  private readonly redirects = new Map<NodeId, Redirects>();
  readonly requests = new ClientRequests();
  private readonly account = new RequestAccount();
  private requestEvents: readonly RequestEvent[] = [];
  private readonly summaries = new Map<Slot, { readonly batch: string; readonly summary: Summary }>();
  /** The ballot in which each acceptor has last voted, and its newest slots in that ballot. */
  private readonly votedBallots = new Map<NodeId, Ballot>();
  private readonly votedSlots = new Map<NodeId, Set<Slot>>();
  private readonly unexecutedSlots = new Map<NodeId, Map<Slot, Proposal>>();
  private readonly mentions = new Map<string, string>();
  repeatedCommands = new RepeatedCommands();
  /** Names the first members of the cluster whose commands these are. */
  private clusterKey = '';
  /** The ballot that has most recently got a quorum of promises. */
  wonBallot: Ballot | null = null;
  /** Each node's latest known membership change. The value is the slot at which the change takes effect. */
  private readonly changeSlots = new Map<NodeId, number>();

  constructor(
    readonly settings: LogSettings,
    /** Null in a correct run. */
    readonly judge: StepJudge | null,
    /** Null in a replicated log. */
    readonly acceptorsMax: number | null,
    readonly plans: readonly ClientPlan[],
  ) {}

  /** Whether values are bytes, as in a broadcast. */
  get isBytes(): boolean {
    return this.acceptorsMax !== null;
  }

  get lacksRule(): boolean {
    return this.judge !== null;
  }

  fork(): LogTracker {
    const fork = forkInto(new LogTracker(this.settings, null, this.acceptorsMax, this.plans), this);
    for (const [node, { ballot, votersBySlot, decidedSlots }] of this.votes)
      fork.votes.set(node, { ballot, votersBySlot: new Map(votersBySlot), decidedSlots: new Set(decidedSlots) });
    return fork;
  }

  /** Takes every record, before the sentences about it are made. */
  foldRequests(record: TraceRecord): void {
    this.requestEvents = this.account.fold(record);
  }

  /** The waits of the proposed operations that the newest step has answered, by their sequence numbers. */
  proposedWaitsMs(): ReadonlyMap<number | undefined, number> {
    const waitsMs = new Map<number | undefined, number>();
    for (const event of this.requestEvents)
      if (event.type === 'waited' && event.request?.isProposed) waitsMs.set(event.sequence, event.waitMs);
    return waitsMs;
  }

  /** Processes a step. Call it before the sentences about the step are made. */
  fold(record: StepRecord): void {
    const { node, input, effects } = record;
    this.sessions.fold(record);
    this.requests.fold(record);
    this.judge?.fold(record);
    if (input.type === 'boot') this.#restart(node, readDisk(input.recovered));
    if (input.type === 'message' && input.message.type === 'slot-accepted') {
      const { ballot, first, count } = input.message;
      for (let slot = first; slot < first + count; slot++) this.#vote(node, ballot, slot as Slot, input.from);
    }
    if (input.type === 'message' && input.message.type === 'broadcast-accepted') {
      const { ballot, first, digests } = input.message;
      for (const index of digests.keys()) this.#vote(node, ballot, (first + index) as Slot, input.from);
    }
    for (const effect of effects) {
      if (effect.type === 'configured') this.#configure(node, effect.configuration);
      else if (effect.type === 'decide') this.repeatedCommands.add(effect.decree, effect.proposal.value);
      else if (effect.type === 'adopted') this.wonBallot = effect.ballot;
    }
  }

  /**
   * Removes the votes for decided slots, and the replies that a leader has checked. Call this after the event log has
   * described the step, since the description needs them.
   */
  forgetCompletedWork(record: StepRecord): void {
    const { node, effects } = record;
    this.leadershipOf(node).fold(record);
    this.redirectsOf(node).fold(record);
    for (const effect of effects) {
      if (effect.type === 'decide') this.#stopCountingVotes(node, effect.decree);
      if (effect.type !== 'snapshot') continue;
      const waiting = this.unexecutedSlotsOf(node);
      for (const slot of waiting.keys()) if (slot < effect.decree) waiting.delete(slot);
    }
  }

  /** What the node had seen before the step that is being described. */
  leadershipOf(node: NodeId): Leadership {
    return getOrAdd(this.leaderships, node, () => new Leadership());
  }

  /** What the client had been told before the step that is being described. */
  redirectsOf(client: NodeId): Redirects {
    return getOrAdd(this.redirects, client, () => new Redirects());
  }

  clientOf(session: number): NodeId | null {
    return this.sessions.clientOf(session);
  }

  /** Returns the nodes whose votes for the slot in this ballot have reached `node`. */
  votersFor(node: NodeId, ballot: Ballot, slot: Slot): readonly NodeId[] {
    const votes = this.votes.get(node);
    if (votes === undefined || compareBallots(votes.ballot, ballot) !== 0) return [];
    return votes.votersBySlot.get(slot) ?? [];
  }

  /** All lines about a slot's batch share one summary, and with it one copy of the batch. */
  summaryAt(slot: Slot, batch: string): Summary {
    const known = this.summaries.get(slot);
    if (known?.batch === batch) return known.summary;
    const summary = summaryOf({ values: batch, isBytes: this.isBytes });
    keepNewest(this.summaries.set(slot, { batch, summary }), summariesMax);
    return summary;
  }

  /** The decisions that a replica has yet to execute. The caller keeps them up to date. */
  unexecutedSlotsOf(node: NodeId): Map<Slot, Proposal> {
    const slots = getOrAdd(this.unexecutedSlots, node, () => new Map());
    keepNewest(slots, slotsWithVotesMax);
    return slots;
  }

  /** Notes a vote of `node`, and returns whether it is new. */
  isFirstVote(node: NodeId, ballot: Ballot, slot: Slot): boolean {
    const slots = getOrAdd(this.votedSlots, node, () => new Set());
    if (!isSameBallot(this.votedBallots.get(node) ?? null, ballot)) slots.clear();
    this.votedBallots.set(node, ballot);
    if (slots.has(slot)) return false;
    keepNewest(slots.add(slot), decidedSlotsMax);
    return true;
  }

  /** Whether `node` knows a membership change that takes effect after `slot`. */
  isBeforeChange(node: NodeId, slot: Slot): boolean {
    return slot < (this.changeSlots.get(node) ?? 0);
  }

  /** Helps the event log to avoid repetition. Returns false if the last call with this `key` had the same `text`. */
  isFirstMention(key: string, text = ''): boolean {
    if (this.mentions.get(key) === text) return false;
    this.mentions.delete(key);
    this.mentions.set(key, text);
    keepNewest(this.mentions, loggedSentencesMax);
    return true;
  }

  /** Forgets `key`, so that `isFirstMention` returns true for it again. Returns whether `key` was known. */
  forgetMention(key: string): boolean {
    return this.mentions.delete(key);
  }

  #configure(node: NodeId, configuration: MemberConfiguration): void {
    this.changeSlots.set(node, configuration.from);
    if (configuration.number > 0 || this.clusterKey === configurationKey(configuration)) return;
    // A second cluster has executed none of the commands of the first.
    this.clusterKey = configurationKey(configuration);
    this.repeatedCommands = new RepeatedCommands();
  }

  #restart(node: NodeId, recovered: readonly DiskEvent[]): void {
    this.votes.delete(node);
    this.leaderships.delete(node);
    this.unexecutedSlots.delete(node);
    this.votedBallots.delete(node);
    const votes = recovered.filter((event) => event.type === 'accepted');
    for (const { ballot, first, values } of votes.sort((one, other) => compareBallots(one.ballot, other.ballot)))
      for (const index of values.keys()) this.isFirstVote(node, ballot, slotPlus(first, index));
    for (const key of this.mentions.keys()) if (key.startsWith(`${node} `)) this.mentions.delete(key);
  }

  #stopCountingVotes(node: NodeId, slot: Slot): void {
    const votes = this.votes.get(node);
    if (votes === undefined) return;
    votes.votersBySlot.delete(slot);
    votes.decidedSlots.add(slot);
    keepNewest(votes.decidedSlots, decidedSlotsMax);
  }

  #vote(node: NodeId, ballot: Ballot, slot: Slot, from: NodeId): void {
    let votes = this.votes.get(node);
    const order = votes === undefined ? 1 : compareBallots(ballot, votes.ballot);
    if (order < 0) return;
    if (votes === undefined || order > 0) {
      votes = { ballot, votersBySlot: new Map(), decidedSlots: new Set() };
      this.votes.set(node, votes);
    }
    if (votes.decidedSlots.has(slot)) return;
    const known = votes.votersBySlot.get(slot) ?? [];
    if (!known.includes(from))
      votes.votersBySlot.set(
        slot,
        [...known, from].sort((a, b) => a - b),
      );
    keepNewest(votes.votersBySlot, slotsWithVotesMax);
  }
}
