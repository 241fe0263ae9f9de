/**
 * Finds the votes in the steps of single decrees. A vote is cast once it is stored or sent. But an acceptor that writes
 * nothing, and replies "accepted" below its promise, only repeats an old vote or feigns one.
 */
import { getOrAdd, keepNewest } from '../../collections/update.js';
import { type Ballot, compareBallots, type Decree, type NodeId, type Proposal } from '../../paxos/ballot.js';
import type { StepRecord } from '../../schema/trace.js';
import { forkInto } from './fork.js';
import { readDisk, readEffect } from './step-events.js';
import { hasEffect } from './step.js';

export type CastVote = { readonly decree: Decree; readonly proposal: Proposal };

/** More than the widest screen shows. */
export const decreesMax = 32;

/** The votes on the disk of a node that starts. A killed process may have stored one without reporting it. */
export const recoveredVotesOf = ({ input }: StepRecord): readonly CastVote[] =>
  readDisk(input.type === 'boot' ? input.recovered : []).flatMap((event) =>
    event.type === 'accepted' && event.decree !== null ? event : [],
  );

export class CastVotes {
  /** The highest ballot that each acceptor has promised or voted in, in the latest decrees. */
  private readonly promises = new Map<Decree, Map<NodeId, Ballot>>();

  fork(): CastVotes {
    return forkInto(new CastVotes(), this);
  }

  /** The vote of the next step. It may repeat an earlier one. */
  voteOf(record: StepRecord): CastVote | null {
    for (const effect of record.effects) {
      if (effect.type === 'persist') {
        const event = readEffect(effect);
        if (event.type === 'accepted' && event.decree !== null) return event;
      }
      if (effect.type !== 'send' || effect.message.type !== 'accepted') continue;
      const { decree, proposal } = effect.message;
      const promised = this.promises.get(decree)?.get(record.node);
      const isAllowed = promised !== undefined && compareBallots(proposal.ballot, promised) >= 0;
      return isAllowed || hasEffect(record, 'persist') ? effect.message : null;
    }
    return null;
  }

  fold({ node, input, effects }: StepRecord): void {
    for (const event of input.type === 'boot' ? readDisk(input.recovered) : [])
      if ((event.type === 'promised' || event.type === 'accepted') && event.decree !== null)
        this.#promise(node, event.decree, event.ballot);
    for (const effect of effects) {
      if (effect.type !== 'send') continue;
      const { message } = effect;
      if (message.type === 'promise') this.#promise(node, message.decree, message.ballot);
      if (message.type === 'accepted') this.#promise(node, message.decree, message.proposal.ballot);
    }
  }

  #promise(node: NodeId, decree: Decree, ballot: Ballot): void {
    const promises = getOrAdd(this.promises, decree, () => new Map<NodeId, Ballot>());
    if (compareBallots(ballot, promises.get(node) ?? ballot) >= 0) promises.set(node, ballot);
    keepNewest(this.promises, decreesMax);
  }
}
