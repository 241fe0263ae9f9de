/** What one node has counted, proposed, voted for and learned lately. A restart leaves only what is on its disk. */
import { type Ballot, compareBallots, type Decree, type NodeId, type Proposal } from '../../paxos/ballot.js';
import { hasOnlyWritten } from '../../paxos/cut-step.js';
import { digestOfText } from '../../paxos/encoding/digest.js';
import type { Message } from '../../paxos/message.js';
import type { ProtocolEventsRecord, StepRecord } from '../../schema/trace.js';
import { forkInto } from './fork.js';
import { hasEffect } from './step.js';
import { readDisk, readEffect, readFact, type ReportedEvent } from './step-events.js';
import type { Bytes } from '../../paxos/encoding/value-bytes.js';

/** The acceptors from which a node has an answer, for the highest ballot in its newest decree or slot. */
export type Tally = { readonly decree: number; readonly ballot: Ballot; readonly from: readonly NodeId[] };

/** A node's entry for one slot. `value` is null if the trace has only a digest; `ballot` is that of a vote. */
type LogEntry = { readonly slot: number; readonly value: string | null } & (
  | { readonly isDecided: true }
  | { readonly isDecided: false; readonly ballot: Ballot }
);

/** More slots and lines than the widest screen shows. */
export const recentEntriesMax = 64;

export class NodeProgress {
  promises: Tally | null = null;
  votes: Tally | null = null;
  /** What the node last proposed. */
  offer: (Proposal & { readonly decree: Decree }) | null = null;
  /** The slots of the newest accept that the node has received. A learner of a broadcast gets its values so. */
  heardOffer: { readonly first: number; readonly count: number; readonly ballot: Ballot } | null = null;
  /** In the newest single decree: the first value that a client asked of the proposer, and its newest proposal. */
  proposing: { readonly decree: Decree; readonly own: string | null; readonly proposal: Proposal | null } | null = null;
  /** When a client last began an operation, and so stopped showing its previous answer. */
  invokedAtMs = 0;
  /** Number of lines that a learner has printed. */
  lineCount = 0;
  /** The next two lists are rings: number n is kept at index n modulo `recentEntriesMax`. */
  private entries: (LogEntry | undefined)[] = [];
  private lines: ({ readonly index: number; readonly text: string } | undefined)[] = [];

  fork(): NodeProgress {
    return forkInto(new NodeProgress(), this);
  }

  entryAt(slot: number): LogEntry | null {
    const entry = this.entries[slot % recentEntriesMax];
    return entry?.slot === slot ? entry : null;
  }

  lineAt(index: number): Bytes | null {
    const line = this.lines[index % recentEntriesMax];
    return line?.index === index ? line.text : null;
  }

  fold(record: StepRecord | ProtocolEventsRecord): void {
    if (record.kind === 'facts') {
      for (const fact of record.facts) this.#foldEvent(readFact(fact), record.atMs);
      return;
    }
    const { input, effects, atMs } = record;
    if (input.type === 'boot') {
      Object.assign(this, new NodeProgress());
      for (const event of readDisk(input.recovered)) this.#foldEvent(event, atMs);
    }
    // A full quorum would claim a decision that a crash has cut off. A request claims nothing.
    if (
      input.type === 'message' &&
      !hasEffect(record, 'ignored') &&
      (input.message.type === 'request' || !hasOnlyWritten(record))
    )
      this.#count(input.message, input.from);
    for (const effect of effects) this.#foldEvent(readEffect(effect), atMs);
  }

  #count(message: Message, from: NodeId): void {
    switch (message.type) {
      case 'request':
        this.#propose(message.decree, message.value, null);
        break;
      case 'promise':
        this.promises = withAnswer(this.promises, message.decree, message.ballot, from);
        break;
      case 'slot-promise':
        if (message.part === message.parts - 1) this.promises = withAnswer(this.promises, 0, message.ballot, from);
        break;
      case 'accepted':
        this.votes = withAnswer(this.votes, message.decree, message.proposal.ballot, from);
        break;
      case 'slot-accept':
        this.heardOffer = { first: message.first, count: message.values.length, ballot: message.ballot };
        break;
      case 'slot-accepted':
        this.votes = withAnswer(this.votes, message.first + message.count - 1, message.ballot, from);
        break;
      case 'broadcast-accepted':
        this.votes = withAnswer(this.votes, message.first + message.digests.length - 1, message.ballot, from);
        break;
    }
  }

  #foldEvent(event: ReportedEvent, atMs: number): void {
    switch (event.type) {
      case 'booted':
        Object.assign(this, new NodeProgress());
        break;
      case 'propose':
        this.offer = { ...event.proposal, decree: event.decree };
        this.#propose(event.decree, null, event.proposal);
        break;
      case 'send':
        // A broken proposer may send another value when it resends a proposal.
        if (event.message.type === 'accept') this.#propose(event.message.decree, null, event.message.proposal);
        break;
      case 'invoke':
        this.invokedAtMs = atMs;
        break;
      case 'accepted':
        for (const [index, each] of ('values' in event ? event.values : event.digests).entries()) {
          const slot = event.first + index;
          const value = typeof each === 'string' ? each : null;
          if (this.entryAt(slot)?.isDecided !== true)
            this.#put({ slot, value, isDecided: false, ballot: event.ballot });
        }
        break;
      case 'learned':
        this.#put({ slot: event.decree, value: event.proposal.value, isDecided: true });
        break;
      case 'applied': {
        const known = this.entryAt(event.decree);
        if (known?.isDecided === true) break;
        const value = known?.value != null && digestOfText(known.value) === event.digest ? known.value : null;
        this.#put({ slot: event.decree, value, isDecided: true });
        break;
      }
      case 'chat-log':
        for (const [offset, text] of event.lines.entries())
          this.lines[(event.from + offset) % recentEntriesMax] = { index: event.from + offset, text };
        this.lineCount = event.from + event.lines.length;
        break;
    }
  }

  #propose(decree: Decree, own: string | null, proposal: Proposal | null): void {
    if (this.proposing !== null && decree < this.proposing.decree) return;
    const known = this.proposing?.decree === decree ? this.proposing : null;
    this.proposing = { decree, own: known?.own ?? own, proposal: proposal ?? known?.proposal ?? null };
  }

  #put(entry: LogEntry): void {
    const place = entry.slot % recentEntriesMax;
    if ((this.entries[place]?.slot ?? -1) <= entry.slot) this.entries[place] = entry;
  }
}

function withAnswer(tally: Tally | null, decree: number, ballot: Ballot, from: NodeId): Tally {
  const order = tally === null ? 1 : decree - tally.decree || compareBallots(ballot, tally.ballot);
  if (tally === null || order > 0) return { decree, ballot, from: [from] };
  return order < 0 || tally.from.includes(from) ? tally : { decree, ballot, from: [...tally.from, from] };
}
