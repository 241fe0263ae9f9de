/** Collects the promises, proposals and votes of each decree, so that a certificate can explain its decision. */
import { isFeigned } from '../../../checker/verdict/counting.js';
import type { Ballot, NodeId, Proposal } from '../../../paxos/ballot.js';
import type { Input } from '../../../paxos/effect.js';
import type { Message } from '../../../paxos/message.js';
import type { NodeRecord, StepRecord } from '../../../schema/trace.js';
import { isHigherReport } from '../../../views/trace/judgement.js';
import { readDisk, readEffect, type StepEvent } from '../../../views/trace/step-events.js';
import { singleDecreeQuorums } from '../../../paxos/configuration.js';
import type { ClusterLayout } from '../../../paxos/layout.js';
import type {
  DecreeEvents,
  HighestPromises,
  LatestDecrees,
  VoterSet,
} from '../../../checker/certificate/decree-events.js';

export class DecreeEventsFold {
  private readonly acceptors: ReadonlySet<NodeId>;

  constructor(
    private readonly latest: LatestDecrees,
    private readonly layout: ClusterLayout,
  ) {
    this.acceptors = new Set(layout.acceptors);
  }

  votersOf(): VoterSet {
    return { acceptors: this.layout.acceptors, quorum: singleDecreeQuorums(this.layout) };
  }

  promisesIn({ promises }: DecreeEvents): HighestPromises {
    return promises;
  }

  observeRecord(record: NodeRecord, senderLost: boolean): void {
    if (record.kind !== 'step') return;
    if (record.input.type === 'boot') this.#boot(record, record.input);
    if (record.input.type === 'message') this.#message(record, record.input, senderLost);
    for (const effect of record.effects) this.#event(record, readEffect(effect));
  }

  #boot(record: StepRecord, { recovered }: Extract<Input, { type: 'boot' }>): void {
    const { node, atMs } = record;
    for (const { promises, ballots } of this.latest.allEvents()) {
      promises.restart(node);
      // A restarted proposer knows nothing of the promises that it had received.
      for (const each of ballots.values()) if (each.ballot.node === node) each.promises = [];
    }
    for (const event of readDisk(recovered)) {
      if (!('decree' in event) || event.decree === null) continue;
      const events = this.latest.getOrAdd(event.decree);
      if (events !== null) this.#promiseOrVote(events, record, event, true);
      if (event.type === 'saved-decisions')
        events?.recordLearnedDecision({ node, proposal: event.proposal, how: 'recovered', atMs });
    }
  }

  #promiseOrVote(events: DecreeEvents, record: StepRecord, event: StepEvent, isRecovered: boolean): void {
    const { node, atMs } = record;
    if (!this.acceptors.has(node)) return;
    if (event.type === 'accepted' && event.decree !== null) {
      const before = events.promises.beforeVoteOf(node);
      const vote = { acceptor: node, atMs, ...before, heardBy: null };
      events.recordVote(event.proposal, isRecovered ? { ...vote, isRecovered } : vote);
    }
    if (event.type === 'promised' || event.type === 'accepted') events.promises.record(node, event.ballot);
  }

  #message(record: StepRecord, input: Extract<Input, { type: 'message' }>, senderLost: boolean): void {
    const { from, message } = input;
    if (!('decree' in message)) return;
    const events = this.latest.getOrAdd(message.decree);
    if (events === null) return;
    if (message.type === 'promise' && message.ballot.node === record.node) {
      const ballot = events.ballot(message.ballot);
      const index = ballot.promises.findIndex(({ acceptor }) => acceptor === from);
      const promise = { acceptor: from, report: message.accepted };
      if (index < 0) ballot.promises.push(promise);
      else if (isHigherReport(message.accepted, ballot.promises[index]?.report)) ballot.promises[index] = promise;
    }
    if (message.type === 'accepted') events.votesReceivedBy(record, message.proposal.ballot).add(from);
    if (message.type === 'request') {
      events.recordRequest({ client: from, proposer: record.node, value: message.value, atMs: record.atMs });
    }
    if (senderLost) inferLostReport(events, record, from, message, this.acceptors);
  }

  #event(record: StepRecord, event: StepEvent): void {
    const { node, atMs } = record;
    if (event.type === 'send') this.#sent(record, event.message);
    if (!('decree' in event) || event.decree === null) return;
    const events = this.latest.getOrAdd(event.decree);
    if (events === null) return;
    switch (event.type) {
      case 'submit':
        events.recordSubmission({ client: node, proposer: event.proposer, value: event.value, atMs });
        break;
      case 'began-round':
        events.ballot({ round: event.round, node });
        break;
      case 'promised':
      case 'accepted':
        this.#promiseOrVote(events, record, event, false);
        break;
      case 'propose':
        recordProposal(events, event.proposal, { atMs, adoptedFrom: event.adoptedFrom });
        break;
      case 'learned':
        this.latest.recordLearned(event, record);
        break;
    }
  }

  /** A broken node may send a promise or vote that it never stored, or another value when it resends a proposal. */
  #sent({ node, atMs, effects }: StepRecord, message: Message): void {
    const events = 'decree' in message ? this.latest.getOrAdd(message.decree) : null;
    if (events === null) return;
    if (message.type === 'accept' && events.earlierValueOf(message.proposal) !== null)
      recordProposal(events, message.proposal, { atMs, adoptedFrom: null });
    if (!this.acceptors.has(node)) return;
    if (message.type === 'promise') events.promises.record(node, message.ballot);
    // A step stores its vote before it sends it, so a stored vote is already recorded.
    if (message.type !== 'accepted') return;
    const { proposal } = message;
    const vote = { acceptor: node, atMs, ...events.promises.beforeVoteOf(node), heardBy: null };
    const isRefused = isFeigned(proposal.ballot, vote.promised, effects);
    events.recordVote(proposal, isRefused ? { ...vote, discountReason: 'refused' } : vote);
    events.promises.record(node, proposal.ballot);
  }
}

function recordProposal(
  events: DecreeEvents,
  proposal: Proposal,
  start: { atMs: number; adoptedFrom: Ballot | null },
): void {
  const { ballot } = proposal;
  const promises = events.ballot(ballot).promises.map((promise) => events.withFlaws(promise, ballot));
  events.proposal(proposal).phaseTwoStart ??= { ...start, promises };
}

/** Reconstructs a client's request or an acceptor's vote from its message, if the sender's trace record is lost. */
function inferLostReport(
  events: DecreeEvents,
  { node, atMs }: StepRecord,
  from: NodeId,
  message: Message,
  acceptors: ReadonlySet<NodeId>,
): void {
  if (message.type === 'request') events.recordSubmission({ client: from, proposer: node, value: message.value, atMs });
  if (message.type === 'accepted' && acceptors.has(from)) {
    events.recordVote(message.proposal, { acceptor: from, atMs, promised: null, heardBy: node });
  }
}
