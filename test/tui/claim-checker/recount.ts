/**
 * The votes, promises and decisions of a run, as plain lists that are read off its raw records. Of the program, this
 * uses only the names of nodes, ballots and values, and none of its counting.
 */
import type { Ballot, NodeId, Proposal } from '../../../src/paxos/ballot.js';
import { labelOf, wordingOf } from '../../../src/paxos/configuration.js';
import type { Effect, PersistRecord } from '../../../src/paxos/effect.js';
import type { ClusterLayout } from '../../../src/paxos/layout.js';
import type { MemberConfiguration } from '../../../src/paxos/members.js';
import type { Message } from '../../../src/paxos/message.js';
import type { StepRecord, TraceRecord } from '../../../src/schema/trace.js';
import { batchWords, briefBatchWords } from '../../../src/views/words/log-words.js';

/** What a node did about a proposal. A decree counts as a slot. `event` is the number of the record, from 1. */
export type Deed = {
  readonly event: number;
  readonly node: string;
  readonly disk: string;
  readonly incarnation: number;
  readonly slot: number;
  readonly ballot: string;
  /** Orders the ballots. */
  readonly rank: number;
  readonly value: string;
};

/** A promise that `node` has received, or a part of one. The node of each report is the sender. */
export type HeardPromise = Pick<Deed, 'event' | 'node' | 'incarnation' | 'ballot'> & {
  /** Undefined in a log, where a promise is for many slots. */
  readonly slot: number | undefined;
  readonly from: string;
  readonly disk: string;
  readonly part: number;
  readonly parts: number;
  readonly reports: readonly Deed[];
};

/** A reply "accepted" that `node` has received. That of a log does not name its value. */
type HeardVote = Pick<Deed, 'event' | 'node' | 'incarnation' | 'slot' | 'ballot'> & { readonly from: string };

/** As a sentence names them. What it leaves out may be anything. */
export type Subject = {
  readonly node?: string | undefined;
  readonly slot?: number | undefined;
  readonly ballot?: string | undefined;
  readonly value?: string | undefined;
};

type Voter = Pick<Deed, 'node' | 'disk'>;
type Phase = 'phase1' | 'phase2';
export type Tally = { readonly count: number; readonly needed: number };

/** A value's name without its quotes, and up to its first cut. A member is just its number. */
const bare = (name: string): string => name.replace(/"|^a (?=no-op)|:[0-9a-f]{4}…|\br(?=\d)/g, '').replace(/ ?….*/, '');

const isSameVote = (one: Deed, other: Deed): boolean =>
  (['node', 'slot', 'ballot', 'value'] as const).every((key) => one[key] === other[key]);

export class Recount {
  readonly layout: ClusterLayout;
  readonly votes: Deed[] = [];
  readonly proposals: Deed[] = [];
  readonly decisions: Deed[] = [];
  /** The votes that the senders of promises have reported, truly or not. */
  readonly reports: Deed[] = [];
  readonly heardPromises: HeardPromise[] = [];
  readonly heardVotes: HeardVote[] = [];
  /** The newest incarnation of each node. */
  readonly lives = new Map<string, { readonly incarnation: number; readonly disk: string; isRunning: boolean }>();
  /** The nodes that have voted below their promise, sent a vote without storing it, or lost one in a restart. */
  readonly faultyVoters = new Set<string>();
  readonly #storedVotes: Deed[] = [];
  /** Stored or sent. A vote is a promise, too. In a log, a promise is for all slots. */
  readonly #promises: Pick<Deed, 'node' | 'disk' | 'slot' | 'rank'>[] = [];
  readonly #configurations = new Map<string, MemberConfiguration & { readonly dueFrom: number }>();
  /** The first slot that no node has applied. */
  #nextSlot = 0;
  #event = 0;

  /** Takes only the layout from the run's first record. */
  constructor([run]: readonly TraceRecord[]) {
    if (run?.kind !== 'run') throw new Error('expected the start of a run');
    this.layout = run.preset.configuration;
  }

  label = (node: NodeId): string => labelOf(this.layout, node);

  fold(record: TraceRecord): void {
    this.#event++;
    if (record.kind === 'process' && record.event.type === 'exited') {
      const life = this.lives.get(this.label(record.subject));
      if (life !== undefined) life.isRunning = false;
    }
    if (record.kind !== 'step') return;
    const { node, incarnation, input, effects } = record;
    if (input.type === 'boot') {
      this.lives.set(this.label(node), { incarnation, disk: input.disk ?? '', isRunning: true });
      // A crash may have come between a vote's write and the record of its step.
      const disk = input.recovered.flatMap<PersistRecord>((stored) =>
        stored.type === 'checkpoint' ? stored.records : [stored],
      );
      for (const stored of disk) this.#foldStored(stored, record);
      this.#foldKnownSlots(disk, record);
      if (input.canVote) this.#findLostVotes(disk, record);
    }
    this.#foldInput(record);
    // A step writes before it sends.
    for (const effect of effects) if (effect.type === 'persist') this.#foldStored(effect.record, record);
    for (const effect of effects) this.#foldEffect(effect, record);
  }

  /** Grows with each record that adds to the lists. */
  get size(): number {
    const lists = [this.votes, this.proposals, this.decisions, this.heardPromises, this.heardVotes];
    return lists.reduce((sum, { length }) => sum + length, 0);
  }

  /** The deeds that fit the subject, the oldest first. */
  about(deeds: readonly Deed[], { node, slot, ballot, value }: Subject): readonly Deed[] {
    return deeds.filter(
      (deed) =>
        (slot === undefined || deed.slot === slot) &&
        (node === undefined || deed.node === node) &&
        (ballot === undefined || deed.ballot === ballot) &&
        (value === undefined || this.isNamed(deed.value, value)),
    );
  }

  /** A batch is named by its commands, which may be cut short, or by their number. */
  isNamed(stored: string, shown: string): boolean {
    const name = bare(shown);
    if (this.layout.log === undefined) return stored === name;
    const { textOf } = wordingOf(this.layout);
    const counted = ['command', 'value'].map((noun) => briefBatchWords(stored, textOf, noun));
    return [batchWords(stored, textOf), ...counted]
      .map(bare)
      .some((each) => (shown.includes('…') ? each.startsWith(name) : each === name));
  }

  /** The votes for the same value in the same slot and ballot, one for each voter. */
  votesFor({ slot, ballot, value }: Deed): readonly Deed[] {
    return this.votes.filter((vote) => vote.slot === slot && vote.ballot === ballot && vote.value === value);
  }

  isChosen(proposal: Deed): boolean {
    return this.isQuorum(this.votesFor(proposal), 'phase2', proposal.slot);
  }

  isQuorum(voters: readonly Voter[], phase: Phase, slot: number | undefined): boolean {
    return this.tallies(voters, phase, slot).some(({ count, needed }) => count >= needed);
  }

  /** How many of the voters are members, and how many a quorum needs, by each list of members for the slot. */
  tallies(voters: readonly Voter[], phase: Phase, slot: number | undefined): readonly Tally[] {
    const { log, acceptors, quorum = Math.floor(acceptors.length / 2) + 1 } = this.layout;
    if (log === undefined) return [{ count: new Set(voters.map(({ node }) => node)).size, needed: quorum }];
    return this.#configurationsOf(slot).map(({ members, quorums }) => {
      const present = members.filter((member) =>
        voters.some(({ node, disk }) => node === this.label(member.node) && disk === member.disk),
      );
      return { count: present.length, needed: quorums[phase] };
    });
  }

  /** A broken cluster may have several that are in force for one slot. A list that begins early ends no other. */
  #configurationsOf(slot: number | undefined): readonly MemberConfiguration[] {
    const all = [...this.#configurations.values()];
    if (slot === undefined) return all;
    const begun = all.filter(({ from }) => from <= slot);
    return begun.filter(({ from }) => begun.every((other) => other.from <= from || other.dueFrom > slot));
  }

  #foldInput(record: StepRecord): void {
    const { input, incarnation } = record;
    if (input.type !== 'message') return;
    const from = this.label(input.from);
    // What a node sends to itself names no disk.
    const { message, disk = this.lives.get(from)?.disk ?? '' } = input;
    const heard = { event: this.#event, node: this.label(record.node), incarnation, from };
    const reportOf = (slot: number, vote: Proposal): Deed => ({ ...this.#deed(record, slot, vote), node: from });
    const hearPromise = (ballot: Ballot, rest: Pick<HeardPromise, 'slot' | 'part' | 'parts' | 'reports'>) =>
      this.heardPromises.push({ ...heard, ...rest, disk, ballot: this.#ballotText(ballot) });
    const hearVotes = (ballot: Ballot, first: number, count: number): void => {
      for (let slot = first; slot < first + count; slot++)
        this.heardVotes.push({ ...heard, slot, ballot: this.#ballotText(ballot) });
    };
    switch (message.type) {
      case 'promise': {
        const { decree: slot, ballot, accepted } = message;
        hearPromise(ballot, { slot, part: 0, parts: 1, reports: accepted === null ? [] : [reportOf(slot, accepted)] });
        break;
      }
      case 'slot-promise': {
        const { ballot, part, parts, pvalues } = message;
        const reports = pvalues.map(({ slot, proposal }) => reportOf(slot, proposal));
        hearPromise(ballot, { slot: undefined, part, parts, reports });
        break;
      }
      case 'accepted':
        hearVotes(message.proposal.ballot, message.decree, 1);
        break;
      case 'slot-accepted':
        hearVotes(message.ballot, message.first, message.count);
        break;
      case 'broadcast-accepted':
        hearVotes(message.ballot, message.first, message.digests.length);
        break;
    }
  }

  #foldEffect(effect: Effect, record: StepRecord): void {
    if (effect.type === 'propose') this.proposals.push(this.#deed(record, effect.decree, effect.proposal));
    if (effect.type === 'decide' || effect.type === 'chosen')
      this.decisions.push(this.#deed(record, effect.decree, effect.proposal));
    if (effect.type === 'applied') this.#nextSlot = Math.max(this.#nextSlot, effect.decree + 1);
    if (effect.type === 'configured') this.#addConfiguration(effect.configuration);
    if (effect.type === 'send') this.#foldSent(effect.message, record);
  }

  #foldSent(message: Message, record: StepRecord): void {
    const deed = (slot: number, proposal: Proposal): Deed => this.#deed(record, slot, proposal);
    if (message.type === 'promise') this.#addPromise(record, message.decree, message.ballot);
    if (message.type === 'slot-promise') this.#addPromise(record, 0, message.ballot);
    if (message.type === 'accepted') {
      const vote = deed(message.decree, message.proposal);
      if (!this.#storedVotes.some((stored) => isSameVote(stored, vote))) this.faultyVoters.add(vote.node);
      // Below its promise, an acceptor that writes nothing only repeats a vote, or feigns one.
      if (!this.#isBelowPromise(vote) || record.effects.some(({ type }) => type === 'persist')) this.#addVote(vote);
    }
    // These name no value, so a vote of a log counts once it is stored.
    if (message.type === 'slot-accepted' || message.type === 'broadcast-accepted') {
      const count = message.type === 'slot-accepted' ? message.count : message.digests.length;
      for (let slot = message.first; slot < message.first + count; slot++) {
        const { node, ballot } = deed(slot, { ballot: message.ballot, value: '' });
        if (this.about(this.#storedVotes, { node, slot, ballot }).length === 0) this.faultyVoters.add(node);
      }
    }
    if (message.type === 'promise' && message.accepted !== null)
      this.reports.push(deed(message.decree, message.accepted));
    if (message.type === 'slot-promise')
      for (const { slot, proposal } of message.pvalues) this.reports.push(deed(slot, proposal));
    // A broken proposer may change its value when it sends its accept message again.
    if (message.type === 'accept') this.#addProposal(deed(message.decree, message.proposal));
    if (message.type === 'slot-accept')
      for (const [index, value] of message.values.entries())
        this.#addProposal(deed(message.first + index, { ballot: message.ballot, value }));
  }

  #foldStored(stored: PersistRecord, record: StepRecord): void {
    if (stored.type === 'promised') this.#addPromise(record, stored.decree, stored.ballot);
    if (stored.type === 'log-promised') this.#addPromise(record, 0, stored.ballot);
    if (stored.type === 'accepted') this.#storeVote(record, stored.decree, stored.proposal);
    if (stored.type === 'decided' && record.input.type === 'boot')
      this.decisions.push(this.#deed(record, stored.decree, stored.proposal));
    if (stored.type !== 'log-accepted') return;
    const { ballot, first, values } = stored;
    for (const [index, value] of values.entries()) this.#storeVote(record, first + index, { ballot, value });
  }

  /** Below the slot of `log-known`, the disk's decision is that of `log-decided`, or else its latest vote. */
  #foldKnownSlots(disk: readonly PersistRecord[], record: StepRecord): void {
    const [votes, decided] = [new Map<number, Proposal>(), new Map<number, Proposal>()];
    let end = 0;
    for (const stored of disk) {
      if (stored.type === 'log-known') end = stored.decided;
      if (stored.type === 'log-decided')
        for (const [index, proposal] of stored.proposals.entries()) decided.set(stored.first + index, proposal);
      if (stored.type === 'log-accepted')
        for (const [index, value] of stored.values.entries())
          votes.set(stored.first + index, { ballot: stored.ballot, value });
    }
    for (const [slot, proposal] of new Map([...votes, ...decided]))
      if (slot < end) this.decisions.push(this.#deed(record, slot, proposal));
  }

  /** A log has another property for this. */
  #findLostVotes(disk: readonly PersistRecord[], record: StepRecord): void {
    if (this.layout.log !== undefined) return;
    const kept = disk.flatMap((each) =>
      each.type === 'accepted' ? this.#deed(record, each.decree, each.proposal) : [],
    );
    for (const vote of this.about(this.votes, { node: this.label(record.node) }))
      if (!kept.some((each) => isSameVote(each, vote))) this.faultyVoters.add(vote.node);
  }

  #storeVote(record: StepRecord, slot: number, proposal: Proposal): void {
    const vote = this.#deed(record, slot, proposal);
    if (record.input.type !== 'boot' && this.#isBelowPromise(vote)) this.faultyVoters.add(vote.node);
    this.#storedVotes.push(vote);
    this.#addVote(vote);
  }

  #addPromise(record: StepRecord, slot: number, ballot: Ballot): void {
    this.#promises.push(this.#deed(record, slot, { ballot, value: '' }));
  }

  /** An acceptor of single decrees stays the same one with a new disk. One of a log does not. */
  #isBelowPromise({ node, disk, slot, rank }: Deed): boolean {
    return this.#promises.some(
      (each) =>
        each.node === node &&
        each.rank > rank &&
        (this.layout.log === undefined ? each.slot === slot : each.disk === disk),
    );
  }

  /** If a log is founded twice, the first list names its members. A later list is due a window after its command. */
  #addConfiguration(configuration: MemberConfiguration): void {
    const key = JSON.stringify(this.layout.multicast === undefined && configuration.number === 0 ? 0 : configuration);
    const dueFrom = this.#nextSlot + (this.layout.log?.window ?? 0);
    if (!this.#configurations.has(key)) this.#configurations.set(key, { ...configuration, dueFrom });
  }

  #addProposal(proposal: Deed): void {
    const known = this.about(this.proposals, { ...proposal, value: undefined });
    if (!known.some(({ value }) => value === proposal.value)) this.proposals.push(proposal);
  }

  #addVote(vote: Deed): void {
    this.#promises.push(vote);
    if (!this.votesFor(vote).some(({ node, disk }) => node === vote.node && disk === vote.disk)) this.votes.push(vote);
  }

  #deed(record: StepRecord, slot: number, { ballot, value }: Proposal): Deed {
    const node = this.label(record.node);
    return {
      event: this.#event,
      node,
      disk: this.lives.get(node)?.disk ?? '',
      incarnation: record.incarnation,
      slot,
      ballot: this.#ballotText(ballot),
      rank: ballot.round * 1e6 + ballot.node,
      value,
    };
  }

  #ballotText(ballot: Ballot): string {
    return wordingOf(this.layout).ballotText(ballot);
  }
}
