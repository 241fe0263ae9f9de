/**
 * Computes the slots of a replicated log from its trace. For each slot, it tracks the proposals (ballot and acceptors),
 * the decision, and the replicas that executed it. Only the latest slots are kept.
 */
import { type Ballot, compareBallots, decreeNumber, type NodeId, type Slot } from '../../paxos/ballot.js';
import { type MemberConfiguration, nodeOfMemberId } from '../../paxos/members.js';
import { digestOfText } from '../../paxos/encoding/digest.js';
import type { ProtocolEventsRecord, StepRecord, TraceRecord } from '../../schema/trace.js';
import { keepNewest } from '../../collections/update.js';
import { forkInto } from './fork.js';
import { StartDisks } from './start-disks.js';
import { readDisk, readEffect, readFact, recoveredSlotVotes, type ReportedEvent } from './step-events.js';

/** An acceptor with the disk on which it voted. That is undefined if the trace lacks the start of its process. */
export type Voter = { readonly node: NodeId; readonly disk?: string | undefined };

/** A value that was proposed for a slot in one ballot. Only a broken Paxos has two values in one ballot. */
export type SlotProposal = {
  readonly ballot: Ballot;
  /** The text of the batch; null if only its digest was reported. */
  readonly value: string | null;
  readonly digest: number;
  /**
   * The earlier ballot from which the leader adopted this value in phase 1. Null if the leader chose the value freely,
   * or if that ballot is unknown.
   */
  readonly adoptedFrom: Ballot | null;
  /** Acceptors that have persisted the proposal, in the order of their ids. Only those among the members count. */
  readonly voters: readonly Voter[];
};

export type SlotView = {
  readonly slot: Slot;
  /** The last `proposalsMax` proposals for this slot, lowest ballot first. */
  readonly proposals: readonly SlotProposal[];
  /** The decision; null until one is reported. `ballot` is null if the report does not contain it. */
  readonly decision: {
    readonly ballot: Ballot | null;
    readonly value: string | null;
    readonly digest: number;
    readonly atMs: number;
  } | null;
  /** Replicas that have executed the slot, in the order of their ids. */
  readonly appliedBy: readonly NodeId[];
  /** Replicas with a snapshot whose last slot is this one. */
  readonly nodesWithSnapshot: readonly NodeId[];
  /** The configuration that takes effect at this slot; null if there is none. */
  readonly configuration: MemberConfiguration | null;
  readonly firstSeenAtMs: number;
};

export type SlotsView = {
  /** The lowest slot that is kept. Lower slots were dropped or never reported. */
  readonly firstSlot: Slot;
  /** The highest slot with a proposal or decision; null if there is none. */
  readonly lastSlot: Slot | null;
  readonly droppedSlots: number;
  /** Returns the slot, or null if nothing is known about it. An unknown slot below a known one is a hole in the log. */
  slotAt(slot: number): SlotView | null;
  /** Returns the client that opened this session, or null. */
  clientOf(session: number): NodeId | null;
};

export type UpdatableSlotsView = SlotsView & {
  readonly keptSlots: readonly SlotView[];
  fold(record: TraceRecord): void;
  /**
   * Returns an independent copy.
   *
   * @param views The slots to put in the copy. Defaults to the slots of the original.
   */
  fork(views?: readonly SlotView[]): UpdatableSlotsView;
  /** Returns a copy that has dropped all but so many slots. */
  forkNewest(count: number): UpdatableSlotsView;
};

/** Maximum number of proposals kept per slot. Those with the highest ballots are kept. */
const proposalsMax = 4;
/** A list of slots drops its oldest quarter when their values are longer than this together. */
export const valueCharactersMax = 8_000_000;

export function createSlotsView(slotsMax: number): UpdatableSlotsView {
  return new SlotsFold(slotsMax);
}

class SlotsFold implements UpdatableSlotsView {
  /** The recent slots. Entries are replaced and never mutated, so that copies of this view can share them. */
  private slots = new Map<number, SlotView>();
  private sessions = new ClientSessions();
  private readonly disks = new StartDisks();
  private first = 0;
  private last = -1;
  /** characters = the sum of `charactersOf` over `slots` */
  private characters = 0;
  droppedSlots = 0;

  constructor(private readonly slotsMax: number) {}

  get firstSlot(): Slot {
    return decreeNumber(this.first);
  }

  get lastSlot(): Slot | null {
    return this.last < 0 ? null : decreeNumber(this.last);
  }

  slotAt(slot: number): SlotView | null {
    return this.slots.get(slot) ?? null;
  }

  clientOf(session: number): NodeId | null {
    return this.sessions.clientOf(session);
  }

  get keptSlots(): readonly SlotView[] {
    return [...this.slots.values()];
  }

  fork(views: readonly SlotView[] = this.keptSlots): UpdatableSlotsView {
    return forkInto(new SlotsFold(this.slotsMax), this, {
      slots: new Map(views.map((view) => [view.slot, view])),
      characters: views.reduce((sum, view) => sum + charactersOf(view), 0),
    });
  }

  forkNewest(count: number): UpdatableSlotsView {
    const first = Math.max(this.first, this.last - count + 1);
    const kept = this.keptSlots.filter(({ slot }) => slot >= first);
    return Object.assign(this.fork(kept), { first, droppedSlots: this.droppedSlots + this.slots.size - kept.length });
  }

  fold(record: TraceRecord): void {
    if (record.kind === 'step') {
      this.sessions.fold(record);
      this.disks.fold(record);
      if (record.input.type === 'boot') this.#foldDisk(record);
      for (const effect of record.effects) this.#foldEvent(record, readEffect(effect));
    } else if (record.kind === 'facts') {
      this.disks.fold(record);
      for (const fact of record.facts) this.#foldEvent(record, readFact(fact));
    }
  }

  #foldDisk(record: StepRecord): void {
    const isProposed = (slot: Slot): boolean => (this.slots.get(slot)?.proposals.length ?? 0) > 0;
    for (const vote of recoveredSlotVotes(record, isProposed)) this.#foldEvent(record, vote);
  }

  #foldEvent(record: StepRecord | ProtocolEventsRecord, event: ReportedEvent): void {
    const { node, atMs } = record;
    switch (event.type) {
      case 'propose': {
        const { decree, proposal, adoptedFrom } = event;
        const { ballot, value } = proposal;
        this.#propose(decree, { ballot, value, digest: this.#digestOf(decree, value), adoptedFrom }, null, atMs);
        break;
      }
      case 'proposed':
      case 'accepted': {
        if ('proposal' in event) break; // Skip votes of single-decree Paxos.
        const { ballot, first } = event;
        const voter = event.type === 'accepted' ? { node, disk: this.disks.diskAt(record) } : null;
        for (const [index, each] of ('values' in event ? event.values : event.digests).entries()) {
          const value = typeof each === 'string' ? each : null;
          const digest = typeof each === 'string' ? this.#digestOf(first + index, each) : each;
          this.#propose(first + index, { ballot, value, digest, adoptedFrom: null }, voter, atMs);
        }
        break;
      }
      case 'checkpoint':
        for (const each of readDisk(event.records)) this.#foldEvent(record, each);
        break;
      case 'learned':
        if (!event.asProposer)
          this.#decide(event.decree, event.proposal, this.#digestOf(event.decree, event.proposal.value), atMs);
        break;
      case 'applied':
        this.#apply(node, event.decree, event.digest, atMs);
        break;
      case 'snapshot':
        this.#snapshot(node, event.decree, atMs);
        break;
      case 'configured':
        this.#configure(event.configuration, atMs);
        break;
    }
  }

  /** Each vote and decision repeats the value, and comparing it is much faster than hashing it. */
  #digestOf(slot: number, value: string): number {
    return this.slots.get(slot)?.proposals.find((known) => known.value === value)?.digest ?? digestOfText(value);
  }

  #propose(slot: number, told: Omit<SlotProposal, 'voters'>, by: Voter | null, atMs: number): void {
    this.#updateSlot(slot, atMs, (view) => {
      const known = view.proposals.find(
        ({ ballot, digest }) => digest === told.digest && compareBallots(ballot, told.ballot) === 0,
      );
      const proposal: SlotProposal = {
        ballot: told.ballot,
        digest: told.digest,
        value: told.value ?? known?.value ?? null,
        adoptedFrom: told.adoptedFrom ?? known?.adoptedFrom ?? null,
        voters: by === null ? (known?.voters ?? []) : addVoter(known?.voters ?? [], by),
      };
      if (by !== null && proposal.voters === known?.voters) return {}; // A disk repeats the votes that are known.
      // Most slots see one ballot.
      if (view.proposals.every((each) => each === known)) return { proposals: [proposal] };
      const others = view.proposals.filter((each) => each !== known);
      const proposals = [...others, proposal].sort((a, b) => compareBallots(a.ballot, b.ballot)).slice(-proposalsMax);
      return { proposals };
    });
  }

  #decide(
    slot: number,
    { ballot, value }: { readonly ballot: Ballot; readonly value: string },
    digest: number,
    atMs: number,
  ): void {
    this.#updateSlot(slot, atMs, (view) => {
      if (view.decision !== null && view.decision.ballot !== null) return {};
      return { decision: { ballot, value, digest, atMs: view.decision?.atMs ?? atMs } };
    });
  }

  /** Marks the slot as executed by `node`. An executed slot is also decided. */
  #apply(node: NodeId, slot: number, digest: number, atMs: number): void {
    this.#updateSlot(slot, atMs, (view) => {
      const appliedBy = addNode(view.appliedBy, node);
      return { appliedBy, decision: view.decision ?? { ballot: null, value: null, digest, atMs } };
    });
  }

  #snapshot(node: NodeId, slot: number, atMs: number): void {
    if (slot === 0) return;
    // If the trace begins with a snapshot, start the view at the snapshot's last slot. The trace has no decisions for
    // earlier slots, so they would look like holes in the log.
    if (this.last < 0) this.first = Math.max(this.first, slot - 1);
    this.#updateSlot(slot - 1, atMs, (view) => ({ nodesWithSnapshot: addNode(view.nodesWithSnapshot, node) }));
  }

  #configure(configuration: MemberConfiguration, atMs: number): void {
    if (configuration.number === 0) return; // Configuration 0 is the initial one. We show only changes.
    this.#updateSlot(configuration.from, atMs, () => ({ configuration }));
  }

  #updateSlot(slot: number, atMs: number, change: (view: SlotView) => Partial<SlotView>): void {
    if (slot < this.first) return; // The slot is too old to be kept.
    const known = this.slots.get(slot) ?? emptySlotView(decreeNumber(slot), atMs);
    const changed = withChanges(known, change(known));
    this.slots.set(slot, changed);
    this.characters += charactersOf(changed) - charactersOf(known);
    // Only a slot with a proposal or a decision can become the last slot of the log. An entry can exist without either:
    // a membership change creates an entry for the future slot at which it takes effect.
    const isOpen = changed.proposals.length > 0 || changed.decision !== null;
    if (slot > this.last && isOpen) this.last = slot;
    if (this.last - this.first >= this.slotsMax * 1.25) this.#dropBelow(this.last - this.slotsMax + 1);
    else if (this.characters > valueCharactersMax)
      this.#dropBelow(this.first + Math.ceil((this.last - this.first) / 4));
  }

  /** Drops the lowest slots, many at a time. */
  #dropBelow(first: number): void {
    for (const [slot, view] of this.slots) {
      if (slot >= first) continue;
      this.slots.delete(slot);
      this.droppedSlots++;
      this.characters -= charactersOf(view);
    }
    this.first = first;
  }
}

/** The fields are named, since a spread takes several times as long, and this runs for each vote. */
const withChanges = (view: SlotView, changes: Partial<SlotView>): SlotView => ({
  slot: view.slot,
  proposals: changes.proposals ?? view.proposals,
  decision: changes.decision ?? view.decision,
  appliedBy: changes.appliedBy ?? view.appliedBy,
  nodesWithSnapshot: changes.nodesWithSnapshot ?? view.nodesWithSnapshot,
  configuration: changes.configuration ?? view.configuration,
  firstSeenAtMs: view.firstSeenAtMs,
});

const charactersOf = ({ proposals, decision }: SlotView): number =>
  (proposals[0]?.value ?? decision?.value)?.length ?? 0;

const emptySlotView = (slot: Slot, atMs: number): SlotView => ({
  slot,
  proposals: [],
  decision: null,
  appliedBy: [],
  nodesWithSnapshot: [],
  configuration: null,
  firstSeenAtMs: atMs,
});

function addNode(nodes: readonly NodeId[], node: NodeId): readonly NodeId[] {
  return nodes.includes(node) ? nodes : [...nodes, node].sort((a, b) => a - b);
}

function addVoter(voters: readonly Voter[], voter: Voter): readonly Voter[] {
  if (voters.some(({ node, disk }) => node === voter.node && disk === voter.disk)) return voters;
  return [...voters, voter].sort((a, b) => a.node - b.node);
}

/** The nodes that have voted for the proposal, members or not. */
export const acceptedBy = ({ voters }: SlotProposal): readonly NodeId[] => [...new Set(voters.map(({ node }) => node))];

/** Returns the decided proposal of the slot, or else the one with the highest ballot. */
export function currentProposal({ proposals, decision }: SlotView): SlotProposal | null {
  if (decision === null) return proposals.at(-1) ?? null;
  const same = proposals.filter(({ digest }) => digest === decision.digest);
  const found =
    decision.ballot === null
      ? same.at(-1)
      : same.find(({ ballot }) => decision.ballot !== null && compareBallots(ballot, decision.ballot) === 0);
  const { ballot, value, digest } = decision;
  if (found !== undefined) return { ...found, value: found.value ?? value };
  return ballot === null ? null : { ballot, value, digest, adoptedFrom: null, voters: [] };
}

/** The members that have voted. voters.length < needed */
export type VoteShortage = { readonly voters: readonly NodeId[]; readonly needed: number };

/** The members among `voters`. A member is a node with a certain disk. */
export const votingMembers = (voters: readonly Voter[], { members }: MemberConfiguration): readonly NodeId[] =>
  members
    .filter((member) => voters.some(({ node, disk = member.disk }) => node === member.node && disk === member.disk))
    .map(({ node }) => node);

/** Returns null if the members among `voters` are a quorum. */
export function voteShortage(voters: readonly Voter[], configuration: MemberConfiguration): VoteShortage | null {
  const { quorums } = configuration;
  const counted = votingMembers(voters, configuration);
  return counted.length < quorums.phase2 ? { voters: counted, needed: quorums.phase2 } : null;
}

/** Whether the slot may have had proposals that `proposals` no longer lists. */
const mayHaveDroppedProposals = ({ proposals }: SlotView): boolean => proposals.length === proposalsMax;

/**
 * Returns the node that owns the ballot. `ballot.node` is a member id, which changes each time a node is added again:
 * node 3 has the member ids 3, 103, 203 and so on.
 */
export const leaderOfBallot = (ballot: Ballot): NodeId => nodeOfMemberId(ballot.node);

// Finds the client that sent a command, by the command's session number. A client chooses a new session number each
// time it starts.

/** Maximum number of sessions to remember. Each client restart adds a session, so we drop the oldest. */
const sessionsMax = 1_000;

export class ClientSessions {
  private readonly clients = new Map<number, NodeId>();

  fork(): ClientSessions {
    return forkInto(new ClientSessions(), this);
  }

  fold({ node, input, effects }: StepRecord): void {
    if (input.type === 'message') {
      const { message, from } = input;
      if (message.type === 'client-request' || message.type === 'read' || message.type === 'submit')
        this.#recordSession(message.session, from);
    }
    for (const effect of effects) if (effect.type === 'invoke') this.#recordSession(effect.session, node);
  }

  clientOf(session: number): NodeId | null {
    return this.clients.get(session) ?? null;
  }

  #recordSession(session: number, client: NodeId): void {
    if (this.clients.has(session)) return;
    this.clients.set(session, client);
    keepNewest(this.clients, sessionsMax);
  }
}

/** Returns the commands that were decided in the slot, or null if they are unknown. */
export function decidedBatchAt(slots: SlotsView, slot: number): string | null {
  const view = slots.slotAt(slot);
  return view?.decision == null ? null : (currentProposal(view)?.value ?? null);
}

/** What the decided value lacks in its best ballot. Null if there is no decision, or the value may be chosen. */
export function shortageOfDecision(view: SlotView, configuration?: MemberConfiguration): VoteShortage | null {
  const { decision, proposals } = view;
  if (decision === null || configuration === undefined || mayHaveDroppedProposals(view)) return null;
  let best = voteShortage([], configuration);
  for (const { digest, voters } of proposals) {
    if (digest !== decision.digest) continue;
    const shortage = voteShortage(voters, configuration);
    if (shortage === null) return null;
    if (shortage.voters.length > (best?.voters.length ?? 0)) best = shortage;
  }
  return best;
}
