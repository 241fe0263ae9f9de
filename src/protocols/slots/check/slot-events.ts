/**
 * Collects the promises, proposals and votes of each slot, so that a certificate can explain why its value was chosen.
 * One promise covers many slots, so promises are stored by ballot and looked up for each proposal.
 */
import {
  type Ballot,
  type Decree,
  type NodeId,
  type Proposal,
  compareBallots,
  decreeNumber,
  formatBallot,
} from '../../../paxos/ballot.js';
import type { Input } from '../../../paxos/effect.js';
import type { Message } from '../../../paxos/message.js';
import { commandsOf } from '../../../paxos/encoding/command.js';
import { type MemberConfiguration, nodeOfMemberId } from '../../../paxos/members.js';
import type { LogSettings } from '../../../paxos/settings/log-settings.js';
import { logSettingsOf } from '../../../paxos/layout.js';
import type { Preset } from '../../../schema/preset.js';
import type { NodeRecord, StepRecord } from '../../../schema/trace.js';
import {
  type DecreeEvents,
  HighestPromises,
  type LatestDecrees,
  type ReceivedPromise,
  type Vote,
  type VoterSet,
  type BatchedCall,
  type ClientCall,
} from '../../../checker/certificate/decree-events.js';
import type { DiscountReason } from '../../../checker/verdict/counting.js';
import { digestOfText } from '../../../paxos/encoding/digest.js';
import { outsiderReason } from './acceptors.js';
import { diskContentOf } from './recovery.js';
import { askedValue } from './step-reader.js';
import { getOrAdd, keepNewest } from '../../../collections/update.js';
import { lacksRule } from '../../../views/cluster/lacks-rule.js';
import { MemberLists } from '../../../views/trace/member-lists.js';
import { StartDisks } from '../../../views/trace/start-disks.js';
import { readEffect, type StepEvent } from '../../../views/trace/step-events.js';

type PromiseReport = {
  readonly acceptor: NodeId;
  readonly disk: string | undefined;
  readonly isForTwin: boolean;
  /** The numbers of the parts that have not arrived. */
  readonly missingParts: Set<number>;
  readonly stateVersion: number;
  /** First slot that the promise covers. */
  readonly firstSlot: number;
  readonly proposalsBySlot: Map<number, Proposal>;
};

type VoteMessage = Message & { type: 'slot-accepted' | 'broadcast-accepted' };

const ballotsMax = 32;
const callsMax = 20_000;

export class SlotEventsFold {
  readonly #log: LogSettings;
  readonly #memberLists: MemberLists;
  /** Promises, keyed by the ballot and its proposer's incarnation, and then by the acceptor and its disk. */
  readonly #promises = new Map<string, Map<string, PromiseReport>>();
  readonly #disks = new StartDisks();
  readonly #disksOfVotes = new WeakMap<Vote, string | undefined>();
  readonly #highestPromises = new HighestPromises();
  /** By session and number. A broken client may use both again, for another operation. */
  readonly #calls = new Map<string, readonly ClientCall[]>();

  constructor(
    private readonly latest: LatestDecrees,
    preset: Preset,
  ) {
    this.#log = logSettingsOf(preset.configuration);
    this.#memberLists = new MemberLists(lacksRule(preset), this.#log.window);
  }

  /** Returns the members that vote on the slot, with their quorums. Of several lists, that which lacks the fewest votes. */
  votersOf(slot: Decree, votes: readonly Vote[]): VoterSet {
    const lackOf = ({ members, quorums }: MemberConfiguration): number =>
      quorums.phase2 - members.filter(({ node }) => votes.some(({ acceptor }) => acceptor === node)).length;
    const [configuration] = this.#memberLists.allAt(slot).toSorted((one, other) => lackOf(one) - lackOf(other));
    if (configuration === undefined) return { acceptors: this.#log.members, quorum: this.#log.quorums };
    return { acceptors: configuration.members.map(({ node }) => node), quorum: configuration.quorums };
  }

  /** The members of a slot may become known only after its votes. */
  lateDiscountOf(vote: Vote, slot: Decree): DiscountReason | undefined {
    return this.#outsiderReason(vote.acceptor, this.#disksOfVotes.get(vote), slot);
  }

  /** Returns undefined for a member, and also if the records do not show the slot's members. */
  #outsiderReason(node: NodeId, disk: string | undefined, slot: number): DiscountReason | undefined {
    const lists = this.#memberLists.allAt(slot);
    const isMemberIn = (list: MemberConfiguration): boolean => outsiderReason(list, { node, disk }) === undefined;
    const [configuration] = lists;
    if (configuration === undefined || lists.some(isMemberIn)) return undefined;
    const reason = outsiderReason(configuration, { node, disk });
    // All lists of a broadcast begin at slot 0, so the last may be a second cluster's, which names other disks.
    const namesDisk = (list: MemberConfiguration): boolean => list.from === configuration.from && isMemberIn(list);
    return reason === 'lost-disk' && this.#memberLists.all.some(namesDisk) ? undefined : reason;
  }

  promisesIn(): HighestPromises {
    return this.#highestPromises;
  }

  /** Pairs each operation in the batch with the client's request. `call` is null if the trace lacks the request. */
  callsOf(batch: string): readonly BatchedCall[] {
    return (commandsOf(batch) ?? []).map(({ session, sequence, operation }) => {
      const calls = this.#calls.get(`${session}.${sequence}`) ?? [];
      // A leader rewrites a change of members, so its text matches no call.
      return { operation, call: calls.findLast((call) => call.operation === operation) ?? calls.at(-1) ?? null };
    });
  }

  observeRecord(record: NodeRecord, senderLost: boolean): void {
    if (record.kind !== 'step') return;
    const { input } = record;
    this.#disks.fold(record);
    this.#memberLists.fold(record);
    if (input.type === 'boot') this.#boot(record, input);
    if (input.type === 'message') this.#message(record, input, senderLost);
    for (const effect of record.effects) this.#event(record, readEffect(effect));
  }

  #boot({ node, atMs }: StepRecord, { recovered, disk }: Input & { type: 'boot' }): void {
    const held = diskContentOf(recovered);
    for (const [slot, proposal] of held.accepted) {
      const vote = { acceptor: node, atMs, promised: null, heardBy: null, isRecovered: true } as const;
      this.#disksOfVotes.set(vote, disk);
      this.latest.getOrAdd(decreeNumber(slot))?.recordVote(proposal, vote);
    }
    for (const [slot, proposal] of held.accepted) {
      // The disk holds a decision beside the vote if another value has won.
      if (slot < held.decidedBelow && (held.decided.get(slot) ?? proposal.value) === proposal.value)
        this.latest.getOrAdd(decreeNumber(slot))?.recordLearnedDecision({ node, proposal, how: 'recovered', atMs });
    }
    this.#highestPromises.restart(node);
    if (held.promised !== null) this.#highestPromises.record(node, held.promised);
  }

  #message(record: StepRecord, input: Input & { type: 'message' }, senderLost: boolean): void {
    const { from, message } = input;
    if (message.type === 'slot-promise' && nodeOfMemberId(message.ballot.node) === record.node)
      this.#promisePart(record, input, message);
    if (message.type !== 'slot-accepted' && message.type !== 'broadcast-accepted') return;
    for (const [slot, digest] of votedSlots(message)) {
      const events = this.latest.getOrAdd(slot);
      if (events === null) continue;
      events.votesReceivedBy(record, message.ballot).add(from);
      const proposal = senderLost ? proposalAt(events, message.ballot, digest) : null;
      if (proposal !== null)
        events.recordVote(proposal, { acceptor: from, atMs: record.atMs, promised: null, heardBy: record.node });
    }
  }

  #promisePart(
    record: StepRecord,
    { from, disk: senderDisk }: Input & { type: 'message' },
    message: Message & { type: 'slot-promise' },
  ): void {
    const { ballot, stateVersion, part, parts, pvalues } = message;
    const ofBallot = getOrAdd(this.#promises, promisesKey(ballot, record), () => new Map<string, PromiseReport>());
    keepNewest(this.#promises, ballotsMax);
    const firstSlot = Math.max(message.from, message.compactedBelow);
    const ownDisk = this.#disks.diskAt(record);
    // A message that a node sends to itself names no disk.
    const disk = senderDisk ?? (from === record.node ? ownDisk : undefined);
    const key = `${from} ${disk}`;
    let known = ofBallot.get(key);
    if (known?.missingParts.size === 0) return;
    if (known?.stateVersion !== stateVersion || known.firstSlot !== firstSlot) {
      const missingParts = new Set(Array.from({ length: parts }, (_, index) => index));
      const isForTwin = message.to !== undefined && ownDisk !== undefined && message.to !== ownDisk;
      known = { acceptor: from, disk, isForTwin, missingParts, stateVersion, firstSlot, proposalsBySlot: new Map() };
      ofBallot.set(key, known);
    }
    known.missingParts.delete(part);
    for (const { slot, proposal } of pvalues) known.proposalsBySlot.set(slot, proposal);
  }

  #event(record: StepRecord, event: StepEvent): void {
    const { node, atMs } = record;
    switch (event.type) {
      case 'promised':
        this.#highestPromises.record(node, event.ballot);
        break;
      case 'accepted': {
        const { ballot, first, values } = event;
        const vote = { acceptor: node, atMs, ...this.#highestPromises.beforeVoteOf(node), heardBy: null };
        this.#disksOfVotes.set(vote, this.#disks.diskAt(record));
        for (const [index, value] of values.entries())
          this.latest.getOrAdd(decreeNumber(first + index))?.recordVote({ ballot, value }, vote);
        this.#highestPromises.record(node, ballot);
        break;
      }
      case 'propose':
        this.#propose(record, event);
        break;
      case 'send': {
        const { message } = event;
        if (message.type === 'slot-accepted' || message.type === 'broadcast-accepted') this.#sentVote(record, message);
        // A broken leader may send another value when it resends a proposal.
        if (message.type !== 'slot-accept') break;
        for (const [index, value] of message.values.entries()) {
          const decree = decreeNumber(message.first + index);
          const proposal = { ballot: message.ballot, value };
          if (this.latest.eventsOf(decree)?.earlierValueOf(proposal) != null)
            this.#propose(record, { type: 'propose', decree, proposal, adoptedFrom: null });
        }
        break;
      }
      case 'learned':
        this.latest.recordLearned(event, record);
        break;
      case 'invoke': {
        const key = `${event.session}.${event.sequence}`;
        this.#calls.set(key, [...(this.#calls.get(key) ?? []), { client: node, operation: event.operation, atMs }]);
        keepNewest(this.#calls, callsMax);
        break;
      }
    }
  }

  /** A vote that was sent counts even if it was not stored, unless it is below the acceptor's promise. */
  #sentVote(record: StepRecord, message: VoteMessage): void {
    const { node, atMs } = record;
    const { ballot } = message;
    const before = this.#highestPromises.beforeVoteOf(node);
    const isFeigned = before.promised !== null && compareBallots(ballot, before.promised) < 0;
    const vote: Vote = {
      acceptor: node,
      atMs,
      ...before,
      heardBy: null,
      ...(isFeigned && { discountReason: 'refused' }),
    };
    this.#disksOfVotes.set(vote, this.#disks.diskAt(record));
    for (const [slot, digest] of votedSlots(message)) {
      const events = this.latest.eventsOf(slot);
      const value = digest === undefined ? askedValue(record, ballot, slot) : undefined;
      const proposal = value === undefined ? events && proposalAt(events, ballot, digest) : { ballot, value };
      if (proposal !== null) events?.recordVote(proposal, vote);
    }
    this.#highestPromises.record(node, ballot);
  }

  #propose(record: StepRecord, { decree, proposal, adoptedFrom }: StepEvent & { type: 'propose' }): void {
    const events = this.latest.getOrAdd(decree);
    if (events === null) return;
    const promises = [...(this.#promises.get(promisesKey(proposal.ballot, record))?.values() ?? [])]
      .filter(({ firstSlot }) => firstSlot <= decree)
      .map(({ acceptor, disk, isForTwin, missingParts, proposalsBySlot }): ReceivedPromise => {
        const promise = { acceptor, report: proposalsBySlot.get(decree) ?? null };
        const discountReason = missingParts.size > 0 ? 'incomplete' : this.#outsiderReason(acceptor, disk, decree);
        if (discountReason !== undefined) return { ...promise, discountReason };
        if (isForTwin) return { ...promise, isForTwin };
        return events.withFlaws(promise, proposal.ballot, (vote) => this.#disksOfVotes.get(vote) === disk);
      });
    events.proposal(proposal).phaseTwoStart ??= { atMs: record.atMs, adoptedFrom, promises };
  }
}

const promisesKey = (ballot: Ballot, { incarnation }: StepRecord): string => `${formatBallot(ballot)} ${incarnation}`;

/** The slots of a vote, each with the digest of its value if the vote has one. */
function votedSlots(message: VoteMessage): readonly (readonly [Decree, number | undefined])[] {
  const digests = message.type === 'slot-accepted' ? new Array<undefined>(message.count) : message.digests;
  return Array.from(digests, (digest: number | undefined, index) => [decreeNumber(message.first + index), digest]);
}

/** A vote in a log names no value, so it tells nothing in a ballot that has several. */
function proposalAt({ proposals }: DecreeEvents, ballot: Ballot, digest: number | undefined): Proposal | null {
  const fitting = [...proposals.values()]
    .map(({ proposal }) => proposal)
    .filter((each) => compareBallots(each.ballot, ballot) === 0)
    .filter(({ value }) => digest === undefined || digest === digestOfText(value));
  return fitting.length === 1 ? (fitting[0] ?? null) : null;
}
