/** Collects the promises, proposals and votes of each decree, so that a certificate can explain its decision. */
import type { NodeId } from '../../../paxos/ballot.js';
import type { Input } from '../../../paxos/effect.js';
import type { Message } from '../../../paxos/message.js';
import type { NodeRecord, StepRecord } from '../../../schema/trace.js';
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

  #boot(record: StepRecord, { recovered, canVote }: Extract<Input, { type: 'boot' }>): void {
    const { node, atMs } = record;
    for (const { promises } of this.latest.allEvents()) promises.restart(node);
    for (const event of readDisk(recovered)) {
      if (!('decree' in event) || event.decree === null) continue;
      const events = this.latest.getOrAdd(event.decree);
      if (events !== null && canVote) this.#promiseOrVote(events, record, event, true);
      if (event.type === 'saved-decisions')
        events?.recordLearnedDecision({ node, proposal: event.proposal, how: 'recovered', atMs });
    }
  }

  #promiseOrVote(events: DecreeEvents, { node, atMs }: StepRecord, event: StepEvent, isRecovered: boolean): void {
    if (!this.acceptors.has(node)) return;
    if (event.type === 'accepted' && event.decree !== null) {
      const vote = { acceptor: node, atMs, ...events.promises.beforeVoteOf(node), heardBy: null };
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
      const isHeard = ballot.promises.some(({ acceptor }) => acceptor === from);
      if (!isHeard) ballot.promises.push({ acceptor: from, report: message.accepted });
    }
    if (message.type === 'request') {
      events.recordRequest({ client: from, proposer: record.node, value: message.value, atMs: record.atMs });
    }
    if (senderLost) inferLostReport(events, record, from, message, this.acceptors);
  }

  #event(record: StepRecord, event: StepEvent): void {
    const { node, atMs } = record;
    // Record sent promises, too: a broken acceptor may send one that it never wrote to disk.
    if (event.type === 'send' && event.message.type === 'promise' && this.acceptors.has(node))
      this.latest.getOrAdd(event.message.decree)?.promises.record(node, event.message.ballot);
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
      case 'propose': {
        const promises = [...events.ballot(event.proposal.ballot).promises];
        events.proposal(event.proposal).phaseTwoStart ??= { atMs, adoptedFrom: event.adoptedFrom, promises };
        break;
      }
      case 'learned':
        this.latest.recordLearned(event, record);
        break;
    }
  }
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
