/** Finds the news in the steps of single decrees, and remembers what each proposer was asked for. */
import { type Ballot, isSameBallot, type NodeId } from '../../../paxos/ballot.js';
import type { Effect } from '../../../paxos/effect.js';
import type { Message } from '../../../paxos/message.js';
import type { StepRecord } from '../../../schema/trace.js';
import { plainChangeOf } from '../../../views/sentences/plain-news.js';
import { forkInto } from '../../../views/trace/fork.js';
import { type Judgement, noJudgement } from '../../../views/trace/judgement.js';
import type { Change, NewsCluster, NewsReader } from '../../../views/trace/news.js';
import { readEffect } from '../../../views/trace/step-events.js';

type Proposing = {
  readonly decree: number;
  /** The first value that a client has asked the proposer for. */
  readonly wish: string | null;
  /** The ballot for which it has given up its newest one. */
  readonly beatenBy: Ballot | null;
};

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
    if (input.type === 'message' && input.message.type === 'request') {
      const { decree, value } = input.message;
      this.#note(node, decree, { wish: this.#proposingOf(node, decree).wish ?? value });
    }
    return null;
  }

  changeOfEffect(effect: Effect, record: StepRecord, cluster: NewsCluster): Change | null {
    const { node } = record;
    // A typed value does not wait for the election, which is no news from then on.
    this.isElectionOver ||= effect.type === 'started' || effect.type === 'submit';
    if (this.isElectionOver && isElectionEffect(effect)) return null;
    const judgement = cluster.activity?.referee?.judgement ?? noJudgement;
    switch (effect.type) {
      case 'send':
        return (
          this.#changeOfProposer(effect.message, node, judgement) ??
          changeOfSend(effect.message, judgement, cluster.nodes.get(node)?.promisedBallot ?? null)
        );
      case 'persist': {
        // A vote is news when it is sent, unless a crash comes first.
        const event = readEffect(effect);
        const isUnsent = record.cutOff !== undefined && event.type === 'accepted' && event.decree !== null;
        return isUnsent ? { type: 'votes', decree: event.decree, proposal: event.proposal } : null;
      }
      case 'chosen':
      case 'decide': {
        const { decree, proposal } = effect;
        const { belief } = judgement;
        const type = effect.type === 'chosen' || effect.counted ? 'counts' : 'is-told';
        return belief && { type, decree, proposal, belief };
      }
      case 'preempted':
        this.#note(node, effect.decree, { beatenBy: effect.by });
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

  #changeOfProposer(message: Message, node: NodeId, { opened, offer }: Judgement): Change | null {
    if (message.type !== 'prepare' && message.type !== 'accept') return null;
    const { decree } = message;
    const { wish, beatenBy } = this.#proposingOf(node, decree);
    if (opened !== null) {
      this.#note(node, decree, { beatenBy: null });
      return { type: 'prepares', decree, ballot: opened, wish, beatenBy };
    }
    if (offer === null) return null;
    const { proposal, reports } = offer;
    const from = reports.find(({ vote }) => vote.value === proposal.value)?.vote.ballot ?? null;
    return { type: from === null ? 'proposes' : 'adopts', decree, proposal, from, wish, offer };
  }

  #note(node: NodeId, decree: number, change: Partial<Proposing>): void {
    if (decree >= (this.proposing.get(node)?.decree ?? 0))
      this.proposing.set(node, { ...this.#proposingOf(node, decree), ...change });
  }

  #proposingOf(node: NodeId, decree: number): Proposing {
    const known = this.proposing.get(node);
    return known?.decree === decree ? known : { decree, wish: null, beatenBy: null };
  }
}

const isElectionEffect = (effect: Effect): boolean =>
  effect.type === 'elected' || effect.type === 'suspect' || (effect.type === 'send' && effect.message.type === 'token');

function changeOfSend(message: Message, { reply }: Judgement, promised: Ballot | null): Change | null {
  switch (message.type) {
    case 'token':
      return { type: 'elects' };
    case 'promise': {
      const { decree, ballot, accepted: vote } = message;
      return isSameBallot(ballot, promised) ? null : { type: 'promises', decree, ballot, vote };
    }
    case 'accepted': {
      const { decree, proposal } = message;
      if (reply?.type === 'false-vote') return { type: 'feigns-vote', decree, proposal };
      return reply?.type === 'vote' ? { type: 'votes', decree, proposal } : null;
    }
    case 'rejected':
      return { type: 'refuses', decree: message.decree, ballot: message.ballot, higher: message.promised };
    default:
      return null;
  }
}
