/**
 * The turning points of a run: a value is chosen, another node becomes the leader, or a node starts or ends. A value is
 * chosen once a quorum has accepted it, even if no node knows this yet. Turning points are computed from the trace with
 * bounded memory.
 */
import { type Decree, decreeNumber, type NodeId, type Proposal } from '../../paxos/ballot.js';
import { singleDecreeQuorums } from '../../paxos/configuration.js';
import type { Preset } from '../../schema/preset.js';
import type { ProcessEvent, ProcessRecord, StepRecord, TraceRecord } from '../../schema/trace.js';
import { haveSameItems } from '../../collections/same-items.js';
import { keepNewest } from '../../collections/update.js';
import { lacksRule } from '../cluster/lacks-rule.js';
import { forkInto } from './fork.js';
import { MemberLists } from './member-lists.js';
import { StartDisks } from './start-disks.js';
import { votersAmong, withVote, type ProposalVotes } from './decree-history.js';
import { type CastVote, CastVotes, recoveredVotesOf } from './cast-votes.js';
import { readEffect, recoveredSlotVotes, type StepEvent } from './step-events.js';
import { valueCharactersMax } from './slots.js';

/** The state of each node. A node without an entry has not started yet, or does not report. */
export type PresenceByNode = ReadonlyMap<NodeId, 'here' | 'gone' | 'paused'>;

/** The same `voters` have chosen values in `count` consecutive slots. `decree` and `proposal` are those of the first. */
export type ChosenValue = {
  readonly type: 'chosen';
  readonly decree: Decree;
  readonly count: number;
  readonly proposal: Proposal;
  readonly voters: readonly NodeId[];
  /** Set if a single-decree run had opened a second decree by then. */
  readonly isOneOfSeveral?: true;
  /** Set if a broken node of single decrees had decided the value before it was chosen. */
  readonly isDecidedEarly?: true;
};

export type ClusterChange = ChosenValue | { readonly type: 'leads'; readonly node: NodeId };

export type TurningPointEvent =
  | ClusterChange
  /** A node went up, went down or was paused. The event log has the details. */
  | { readonly type: 'presence' };

export type TurningPoint = {
  /** A number that increases by one for each turning point. */
  readonly id: number;
  /** The number of the trace record that caused this change. The first record is 1. */
  readonly event: number;
  readonly atMs: number;
  readonly change: TurningPointEvent;
  readonly presence: PresenceByNode;
};

export type TurningPoints = {
  /** The turning points, the oldest first. */
  readonly turningPoints: readonly TurningPoint[];
  /** Number of old entries that were dropped from `turningPoints`. */
  readonly dropped: number;
  fold(record: TraceRecord): void;
  /** The turning points and the votes as plain data, so that a checkpoint can store them on disk. */
  readonly savedState: SavedTurningPoints;
  /**
   * Returns an independent copy.
   *
   * @param kept An earlier value of `savedState`, to restore in the copy.
   */
  fork(kept?: SavedTurningPoints): TurningPoints;
};

export type SavedTurningPoints = {
  readonly turningPoints: readonly TurningPoint[];
  /** The votes in each decree or slot. Once a slot's value is chosen, its entry is just 'chosen', to save memory. */
  readonly votesByDecree: ReadonlyMap<Decree, readonly ProposalVotes[] | 'chosen'>;
};

/**
 * Maximum number of decrees or slots to track. Decided ones stay tracked, so that a late vote does not report a value
 * as chosen twice.
 */
const trackedDecreesMax = 5_000;

export class TurningPointFold implements TurningPoints {
  readonly turningPoints: TurningPoint[] = [];
  dropped = 0;
  /** characters = charactersOf(turningPoints) */
  private characters = 0;
  private nextId = 0;
  private event = 0;
  private presence: PresenceByNode = new Map();
  private quorum = 1;
  private hasSeveralDecrees = false;
  private leader: NodeId | null = null;
  private memberLists = new MemberLists(false, 0);
  private readonly disks = new StartDisks();
  private lacksRule = false;
  /** The votes in each decree or slot. Once a slot's value is chosen, its entry is just 'chosen', to save memory. */
  private readonly votes = new Map<Decree, readonly ProposalVotes[] | 'chosen'>();
  private readonly castVotes = new CastVotes();
  /** The `decisionKey` of each value that a node of single decrees has decided without a quorum of votes. */
  private readonly earlyDecisions = new Set<string>();

  constructor(private readonly turningPointsMax: number) {}

  get savedState(): SavedTurningPoints {
    return { turningPoints: this.turningPoints, votesByDecree: this.votes };
  }

  fork({ turningPoints, votesByDecree }: SavedTurningPoints = this.savedState): TurningPoints {
    return forkInto(new TurningPointFold(this.turningPointsMax), this, {
      turningPoints: [...turningPoints],
      dropped: this.nextId - turningPoints.length,
      characters: charactersOf(turningPoints),
      votes: new Map(votesByDecree),
    });
  }

  fold(record: TraceRecord): void {
    this.event++;
    if (record.kind === 'process') this.#foldProcess(record);
    else if (record.kind === 'decree') this.hasSeveralDecrees = true;
    else if (record.kind === 'run') this.#startRun(record.preset);
    else if (record.kind === 'step') {
      const { node, input, effects, atMs } = record;
      // The trace may have missed the node's start, but a step proves that the node is running.
      if (!this.presence.has(node)) this.#setPresence(node, 'here', atMs);
      this.disks.fold(record);
      this.memberLists.fold(record);
      const vote = this.castVotes.voteOf(record);
      this.castVotes.fold(record);
      if (vote !== null) this.#foldDecreeVote(node, vote, atMs);
      // A decree that was dropped must not be chosen again.
      for (const stored of recoveredVotesOf(record))
        if (this.votes.size < trackedDecreesMax || this.votes.has(stored.decree))
          this.#foldDecreeVote(node, stored, atMs);
      if (input.type === 'boot')
        for (const stored of recoveredSlotVotes(record, (slot) => this.votes.has(slot)))
          this.#foldSlotVotes(record, stored);
      for (const effect of effects) this.#foldEvent(record, readEffect(effect));
    }
  }

  #startRun(preset: Preset): void {
    this.quorum = singleDecreeQuorums(preset.configuration).phase2;
    this.lacksRule = lacksRule(preset);
    this.memberLists = new MemberLists(this.lacksRule, preset.configuration.log?.window ?? 0);
    this.leader = null;
    this.votes.clear();
  }

  #foldProcess({ subject, event, atMs }: ProcessRecord): void {
    const now = presenceAfter(event.type);
    if (now !== null && this.presence.get(subject) !== now) this.#setPresence(subject, now, atMs);
  }

  #setPresence(node: NodeId, now: 'here' | 'gone' | 'paused', atMs: number): void {
    this.presence = new Map([...this.presence, [node, now]]);
    this.#add({ type: 'presence' }, atMs);
  }

  #foldEvent(record: StepRecord, event: StepEvent): void {
    const { node, atMs } = record;
    if (event.type === 'accepted' && event.decree === null) this.#foldSlotVotes(record, event);
    else if (event.type === 'propose') this.#watchSlot(event.decree);
    else if (event.type === 'learned') this.#foldDecision(event.decree, event.proposal);
    else if (event.type === 'became-leader' && this.leader !== node) {
      this.leader = node;
      this.#add({ type: 'leads', node }, atMs);
    }
  }

  /** A crash may hide even the first vote in a slot, which is usually the leader's own, until a restart shows it. */
  #watchSlot(slot: Decree): void {
    if (!this.memberLists.isEmpty && !this.votes.has(slot)) keepNewest(this.votes.set(slot, []), trackedDecreesMax);
  }

  #foldDecreeVote(node: NodeId, { decree, proposal }: CastVote, atMs: number): void {
    const voters = this.#vote(node, decree, proposal, this.quorum);
    if (voters === null) return;
    let chosen: ChosenValue = { type: 'chosen', decree, count: 1, proposal, voters };
    if (this.hasSeveralDecrees) chosen = { ...chosen, isOneOfSeveral: true };
    if (this.earlyDecisions.delete(decisionKey(decree, proposal))) chosen = { ...chosen, isDecidedEarly: true };
    this.#add(chosen, atMs);
  }

  #foldDecision(decree: Decree, proposal: Proposal): void {
    const votes = this.votes.get(decree) ?? [];
    const isOfSlot = !this.memberLists.isEmpty;
    if (isOfSlot || votes === 'chosen' || hasQuorum(votes, proposal, this.quorum)) return;
    keepNewest(this.earlyDecisions.add(decisionKey(decree, proposal)), trackedDecreesMax);
  }

  #foldSlotVotes(record: StepRecord, event: StepEvent & { type: 'accepted' }): void {
    const { node, atMs } = record;
    const disk = this.disks.diskAt(record);
    const { ballot, first, values } = event;
    const chosen: ChosenValue[] = [];
    for (const [index, value] of values.entries()) {
      const decree = decreeNumber(first + index);
      const quorum = this.#quorumForMember(node, disk, decree);
      const voters = quorum === null ? null : this.#vote(node, decree, { ballot, value }, quorum);
      if (voters === null) continue;
      // A broken run may choose a second value.
      if (!this.lacksRule) this.votes.set(decree, 'chosen');
      const last = chosen.at(-1);
      if (last !== undefined && last.decree + last.count === decree && haveSameItems(last.voters, voters)) {
        chosen[chosen.length - 1] = { ...last, count: last.count + 1 };
      } else {
        chosen.push({ type: 'chosen', decree, count: 1, proposal: { ballot, value }, voters });
      }
    }
    for (const deed of chosen) this.#add(deed, atMs);
  }

  /** Returns the phase-2 quorum size for the slot. Returns null if `node` is not a member in that slot. */
  #quorumForMember(node: NodeId, disk: string | undefined, slot: number): number | null {
    const configuration = this.memberLists.at(slot);
    const isMember = configuration?.members.some((each) => each.node === node && each.disk === disk);
    return configuration !== undefined && isMember ? configuration.quorums.phase2 : null;
  }

  /** Counts a vote. If it gives the value its first quorum, returns the voters of the proposal, else null. */
  #vote(node: NodeId, decree: Decree, proposal: Proposal, quorum: number): readonly NodeId[] | null {
    const known = this.votes.get(decree) ?? [];
    if (known === 'chosen') return null;
    if (hasQuorum(known, proposal, quorum)) return null;
    const votes = withVote(known, node, proposal);
    keepNewest(this.votes.set(decree, votes), trackedDecreesMax);
    const voters = votersAmong(votes, proposal);
    return voters.length >= quorum ? voters : null;
  }

  #add(change: TurningPointEvent, atMs: number): void {
    this.turningPoints.push({ id: this.nextId++, event: this.event, atMs, change, presence: this.presence });
    this.characters += charactersOf(this.turningPoints.slice(-1));
    const { length } = this.turningPoints;
    if (length > this.turningPointsMax * 1.25) this.#dropOldest(length - this.turningPointsMax);
    else if (this.characters > valueCharactersMax) this.#dropOldest(Math.floor(length / 4));
  }

  #dropOldest(count: number): void {
    this.characters -= charactersOf(this.turningPoints.splice(0, count));
    this.dropped += count;
  }
}

/** Whether the proposal's value has a quorum in any ballot. */
const hasQuorum = (votes: readonly ProposalVotes[], { value }: Proposal, quorum: number): boolean =>
  votes.some(({ voters, proposal }) => voters.length >= quorum && proposal.value === value);

const decisionKey = (decree: Decree, { value }: Proposal): string => `${decree} ${value}`;

const charactersOf = (points: readonly TurningPoint[]): number =>
  points.reduce((sum, { change }) => sum + (change.type === 'chosen' ? change.proposal.value.length : 0), 0);

/** Returns the node's state after a process event, or null if the state stays the same. */
function presenceAfter(event: ProcessEvent['type']): 'here' | 'gone' | 'paused' | null {
  switch (event) {
    case 'spawned':
    case 'ready':
    case 'reporting':
    case 'resumed':
      return 'here';
    case 'paused':
      return 'paused';
    case 'exited':
    case 'not-reporting':
      return 'gone';
    default:
      return null;
  }
}
