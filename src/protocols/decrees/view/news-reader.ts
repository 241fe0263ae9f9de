/** Finds the news in the steps of single decrees, and remembers why each proposer proposes what it does. */
import { type Ballot, compareBallots, type NodeId } from '../../../paxos/ballot.js';
import type { Effect } from '../../../paxos/effect.js';
import type { Message } from '../../../paxos/message.js';
import type { StepRecord } from '../../../schema/trace.js';
import { plainChangeOf } from '../../../views/sentences/plain-news.js';
import { forkInto } from '../../../views/trace/fork.js';
import type { Change, NewsCluster, NewsReader, Report } from '../../../views/trace/news.js';
import { readEffect } from '../../../views/trace/step-events.js';

/** What a proposer of single decrees has been asked for, and what the promises for its ballot have reported. */
type Proposing = {
  readonly decree: number;
  readonly wish: string | null;
  readonly ballot: Ballot | null;
  readonly report: Report | null;
  /** The ballot for which it has given up its newest one. */
  readonly beatenBy: Ballot | null;
};

type ProposerMessage = Extract<Message, { type: 'request' | 'promise' }>;

export class DecreeNewsReader implements NewsReader {
  private readonly proposing = new Map<NodeId, Proposing>();
  /** The clients that have submitted a value for the decree of the newest submission. */
  private submitted: { readonly decree: number; readonly clients: readonly NodeId[] } = { decree: 0, clients: [] };
  /** Under loss, a node that has missed the end of the election goes on with it. That is no news. */
  private isElectionOver = false;

  fork(): DecreeNewsReader {
    return forkInto(new DecreeNewsReader(), this);
  }

  changeOfInput({ node, input }: StepRecord): null {
    if (input.type === 'boot') this.proposing.delete(node);
    if (input.type === 'message' && (input.message.type === 'request' || input.message.type === 'promise'))
      this.#noteForProposer(node, input.from, input.message);
    return null;
  }

  changeOfEffect(effect: Effect, record: StepRecord, cluster: NewsCluster): Change | null {
    const { node } = record;
    // A typed value does not wait for the election, which is no news from then on.
    this.isElectionOver ||= effect.type === 'started' || effect.type === 'submit';
    if (this.isElectionOver && isElectionEffect(effect)) return null;
    switch (effect.type) {
      case 'send':
        return changeOfSend(effect.message, record, cluster);
      case 'persist': {
        const event = readEffect(effect);
        if (event.type !== 'began-round' || event.decree === null) return null;
        const { decree, round } = event;
        const { wish, beatenBy } = this.#proposingOf(node, decree);
        this.#noteBeaten(node, decree, null);
        return { type: 'prepares', decree, ballot: { round, node }, wish, beatenBy };
      }
      case 'propose': {
        const { decree, proposal, adoptedFrom: from } = effect;
        const { wish, ballot, report } = this.#proposingOf(node, decree);
        const isOfBallot = ballot !== null && compareBallots(ballot, proposal.ballot) === 0;
        const type = from === null ? 'proposes' : 'adopts';
        return { type, decree, proposal, from, wish, report: isOfBallot ? report : null };
      }
      case 'chosen':
        return { type: 'counts', decree: effect.decree, proposal: effect.proposal };
      case 'preempted':
        this.#noteBeaten(node, effect.decree, effect.by);
        return plainChangeOf(effect, record);
      case 'submit': {
        const { decree, value, proposer } = effect;
        const others = this.submitted.decree === decree ? this.submitted.clients.filter((each) => each !== node) : [];
        this.submitted = { decree, clients: [...others, node] };
        return { type: 'submits', decree, value, proposer, clientCount: others.length + 1 };
      }
      case 'suspect':
        return { type: 'gives-up', peer: effect.node, next: null };
      case 'elected':
        return { type: 'elected' };
      default:
        return plainChangeOf(effect, record);
    }
  }

  #noteForProposer(node: NodeId, from: NodeId, message: ProposerMessage): void {
    const { decree } = message;
    if (decree < (this.proposing.get(node)?.decree ?? 0)) return;
    const known = this.#proposingOf(node, decree);
    if (message.type === 'request') {
      this.proposing.set(node, { ...known, wish: known.wish ?? message.value });
      return;
    }
    const { ballot, accepted: vote } = message;
    const order = known.ballot === null ? 1 : compareBallots(ballot, known.ballot);
    if (order < 0) return;
    const report = order > 0 ? null : known.report;
    const isHigher = vote !== null && (report === null || compareBallots(vote.ballot, report.vote.ballot) > 0);
    this.proposing.set(node, { ...known, ballot, report: isHigher ? { from, vote } : report });
  }

  #noteBeaten(node: NodeId, decree: number, beatenBy: Ballot | null): void {
    if (decree >= (this.proposing.get(node)?.decree ?? 0))
      this.proposing.set(node, { ...this.#proposingOf(node, decree), beatenBy });
  }

  #proposingOf(node: NodeId, decree: number): Proposing {
    const known = this.proposing.get(node);
    return known?.decree === decree ? known : { decree, wish: null, ballot: null, report: null, beatenBy: null };
  }
}

const isElectionEffect = (effect: Effect): boolean =>
  effect.type === 'elected' || effect.type === 'suspect' || (effect.type === 'send' && effect.message.type === 'token');

/** Votes and promises count when they are sent: a broken acceptor may skip the write. */
function changeOfSend(message: Message, record: StepRecord, { nodes }: NewsCluster): Change | null {
  const isKnown = (ballot: Ballot, known: Ballot | null | undefined): boolean =>
    known != null && compareBallots(ballot, known) === 0;
  switch (message.type) {
    case 'token':
      return { type: 'elects' };
    case 'promise': {
      const { decree, ballot, accepted: vote } = message;
      return isKnown(ballot, nodes.get(record.node)?.promisedBallot)
        ? null
        : { type: 'promises', decree, ballot, vote };
    }
    case 'accepted': {
      const { decree, proposal } = message;
      const isRepeat = isKnown(proposal.ballot, nodes.get(record.node)?.acceptedProposal?.ballot);
      return isRepeat ? null : { type: 'votes', decree, proposal };
    }
    case 'rejected':
      return { type: 'refuses', decree: message.decree, ballot: message.ballot, higher: message.promised };
    default:
      return null;
  }
}
