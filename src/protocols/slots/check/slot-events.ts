/**
 * Collects the promises, proposals and votes of each slot, so that a certificate can explain why its value was chosen.
 * One promise covers many slots, so promises are stored by ballot and looked up for each proposal.
 */
import {
  type Ballot,
  type Decree,
  type NodeId,
  type Proposal,
  type Slot,
  compareBallots,
  decreeNumber,
  formatBallot,
} from '../../../paxos/ballot.js';
import type { Input } from '../../../paxos/effect.js';
import type { Message } from '../../../paxos/message.js';
import { commandsOf } from '../../../paxos/encoding/command.js';
import { type MemberConfiguration, nodeOfMemberId } from '../../../paxos/members.js';
import type { LogSettings } from '../../../paxos/settings/log-settings.js';
import type { NodeRecord, StepRecord } from '../../../schema/trace.js';
import {
  type DecreeEvents,
  HighestPromises,
  type LatestDecrees,
  type ReceivedPromise,
  type VoterSet,
  type BatchedCall,
  type ClientCall,
} from '../../../checker/certificate/decree-events.js';
import { diskContentOf } from './recovery.js';
import { getOrAdd, keepNewest } from '../../../collections/update.js';
import { readEffect, type StepEvent } from '../../../views/trace/step-events.js';

type PromiseReport = {
  readonly acceptor: NodeId;
  /** First slot that the promise covers. */
  readonly firstSlot: number;
  readonly proposalsBySlot: Map<number, Proposal>;
};

const ballotsMax = 32;
const callsMax = 20_000;

export class SlotEventsFold {
  readonly #configurations: MemberConfiguration[] = [];
  /** Promises, keyed by ballot and then by acceptor. */
  readonly #promises = new Map<string, Map<NodeId, PromiseReport>>();
  readonly #highestPromises = new HighestPromises();
  readonly #calls = new Map<string, ClientCall>();

  constructor(
    private readonly latest: LatestDecrees,
    private readonly log: LogSettings,
  ) {}

  /** Returns the members that vote on the slot, with their quorums. */
  votersOf(slot: Decree): VoterSet {
    const configuration = this.#configurations.findLast(({ from }) => from <= slot);
    if (configuration === undefined) return { acceptors: this.log.members, quorum: this.log.quorums };
    return { acceptors: configuration.members.map(({ node }) => node), quorum: configuration.quorums };
  }

  promisesIn(): HighestPromises {
    return this.#highestPromises;
  }

  /** Pairs each operation in the batch with the client's request. `call` is null if the trace lacks the request. */
  callsOf(batch: string): readonly BatchedCall[] {
    return (commandsOf(batch) ?? []).map(({ session, sequence, operation }) => {
      return { operation, call: this.#calls.get(`${session}.${sequence}`) ?? null };
    });
  }

  observeRecord(record: NodeRecord, senderLost: boolean): void {
    if (record.kind !== 'step') return;
    const { input } = record;
    if (input.type === 'boot') this.#boot(record, input);
    if (input.type === 'message') this.#message(record, input.from, input.message, senderLost);
    for (const effect of record.effects) this.#event(record, readEffect(effect));
  }

  #boot({ node, atMs }: StepRecord, { recovered }: Input & { type: 'boot' }): void {
    const held = diskContentOf(recovered);
    for (const [slot, proposal] of held.accepted) {
      const vote = { acceptor: node, atMs, promised: null, heardBy: null, isRecovered: true } as const;
      this.latest.getOrAdd(decreeNumber(slot))?.recordVote(proposal, vote);
    }
    for (const [slot, proposal] of held.accepted) {
      if (slot < held.decidedBelow)
        this.latest.getOrAdd(decreeNumber(slot))?.recordLearnedDecision({ node, proposal, how: 'recovered', atMs });
    }
    this.#highestPromises.restart(node);
    if (held.promised !== null) this.#highestPromises.record(node, held.promised);
  }

  #message(record: StepRecord, from: NodeId, message: Message, senderLost: boolean): void {
    if (message.type === 'slot-promise' && nodeOfMemberId(message.ballot.node) === record.node) {
      const key = formatBallot(message.ballot);
      const ofBallot = getOrAdd(this.#promises, key, () => new Map());
      const first = Math.max(message.from, message.compactedBelow);
      const known = ofBallot.get(from) ?? {
        acceptor: from,
        firstSlot: first,
        proposalsBySlot: new Map<number, Proposal>(),
      };
      ofBallot.set(from, known);
      for (const { slot, proposal } of message.pvalues) known.proposalsBySlot.set(slot, proposal);
      keepNewest(this.#promises, ballotsMax);
    }
    if (!senderLost || message.type !== 'slot-accepted') return;
    for (let slot: number = message.first; slot < message.first + message.count; slot++) {
      const events = this.latest.eventsOf(decreeNumber(slot));
      const proposal = events === null ? null : proposalAt(events, message.ballot);
      const vote = { acceptor: from, atMs: record.atMs, promised: null, heardBy: record.node };
      if (proposal !== null) events?.recordVote(proposal, vote);
    }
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
        for (const [index, value] of values.entries())
          this.latest.getOrAdd(decreeNumber(first + index))?.recordVote({ ballot, value }, vote);
        this.#highestPromises.record(node, ballot);
        break;
      }
      case 'propose': {
        const { decree, proposal, adoptedFrom } = event;
        const promises = this.#promisesFor(proposal.ballot, decree);
        const events = this.latest.getOrAdd(decree);
        if (events !== null) events.proposal(proposal).phaseTwoStart ??= { atMs, adoptedFrom, promises };
        break;
      }
      case 'learned':
        this.latest.recordLearned(event, record);
        break;
      case 'configured': {
        const { configuration } = event;
        if (this.#configurations.some(({ number }) => number === configuration.number)) break;
        this.#configurations.push(configuration);
        this.#configurations.sort((a, b) => a.number - b.number);
        break;
      }
      case 'invoke':
        this.#calls.set(`${event.session}.${event.sequence}`, { client: node, operation: event.operation, atMs });
        keepNewest(this.#calls, callsMax);
        break;
    }
  }

  #promisesFor(ballot: Ballot, slot: Slot): readonly ReceivedPromise[] {
    const ofBallot = [...(this.#promises.get(formatBallot(ballot))?.values() ?? [])];
    return ofBallot
      .filter(({ firstSlot }) => firstSlot <= slot)
      .map(({ acceptor, proposalsBySlot }) => ({ acceptor, report: proposalsBySlot.get(slot) ?? null }));
  }
}

function proposalAt({ proposals }: DecreeEvents, ballot: Ballot): Proposal | null {
  for (const { proposal } of proposals.values()) if (compareBallots(proposal.ballot, ballot) === 0) return proposal;
  return null;
}
