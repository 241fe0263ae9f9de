/** What was voted for, chosen and decided in the latest single decrees. Unlike a node's state, it outlasts restarts. */
import { keepNewest } from '../../collections/update.js';
import { type Decree, isSameProposal, type NodeId, type Proposal } from '../../paxos/ballot.js';
import type { StepRecord } from '../../schema/trace.js';
import { forkInto } from './fork.js';
import { type CastVote, CastVotes, decreesMax, recoveredVotesOf } from './cast-votes.js';
import { readEffect } from './step-events.js';

/** A proposal and the acceptors that voted for it, in the order of their votes. */
export type ProposalVotes = { readonly proposal: Proposal; readonly voters: readonly NodeId[] };

type DecreeSummary = {
  /** The votes of the latest ballots. */
  readonly votes: readonly ProposalVotes[];
  /** These three have more than one value only if Paxos was broken. */
  readonly chosenProposals: readonly Proposal[];
  readonly chosenValues: readonly string[];
  readonly decidedValues: readonly string[];
};

const untouched: DecreeSummary = { votes: [], chosenProposals: [], chosenValues: [], decidedValues: [] };
/** A duel may go on for ever. A vote for a ballot that is so many ballots behind is not counted. */
const ballotsMax = 64;

export const votersAmong = (votes: readonly ProposalVotes[], proposal: Proposal): readonly NodeId[] =>
  votes.find((each) => isSameProposal(each.proposal, proposal))?.voters ?? [];

/** Adds a vote. Returns `votes` itself if it has that vote. */
export function withVote(votes: readonly ProposalVotes[], voter: NodeId, proposal: Proposal): readonly ProposalVotes[] {
  const voters = votersAmong(votes, proposal);
  if (voters.includes(voter)) return votes;
  const others = votes.filter((each) => !isSameProposal(each.proposal, proposal));
  return [...others, { proposal, voters: [...voters, voter] }].slice(-ballotsMax);
}

export class DecreeHistory {
  readonly castVotes = new CastVotes();
  private readonly decrees = new Map<Decree, DecreeSummary>();

  fork(): DecreeHistory {
    return forkInto(new DecreeHistory(), this);
  }

  fold(record: StepRecord, quorum: number): void {
    const { node, effects } = record;
    const vote = this.castVotes.voteOf(record);
    if (vote !== null) this.#vote(node, vote, quorum);
    this.castVotes.fold(record);
    for (const stored of recoveredVotesOf(record))
      if (!this.#isDropped(stored.decree)) this.#vote(node, stored, quorum);
    for (const effect of effects) {
      const event = readEffect(effect);
      if (event.type === 'learned') {
        const known = this.summaryOf(event.decree);
        const { value } = event.proposal;
        if (!known.decidedValues.includes(value))
          this.#keep(event.decree, { ...known, decidedValues: [...known.decidedValues, value] });
      }
    }
  }

  #isDropped(decree: Decree): boolean {
    return this.decrees.size === decreesMax && [...this.decrees.keys()].every((kept) => kept > decree);
  }

  #vote(node: NodeId, { decree, proposal }: CastVote, quorum: number): void {
    const known = this.summaryOf(decree);
    const votes = withVote(known.votes, node, proposal);
    const isNew = votersAmong(votes, proposal).length >= quorum && !known.chosenValues.includes(proposal.value);
    const chosenProposals = isNew ? [...known.chosenProposals, proposal] : known.chosenProposals;
    this.#keep(decree, { ...known, votes, chosenProposals, chosenValues: chosenProposals.map(({ value }) => value) });
  }

  summaryOf(decree: Decree): DecreeSummary {
    return this.decrees.get(decree) ?? untouched;
  }

  /** The decisions of the decrees before this one, the oldest first. */
  decisionsBefore(end: Decree): readonly { readonly decree: Decree; readonly value: string }[] {
    return [...this.decrees]
      .filter(([decree]) => decree < end)
      .sort(([one], [other]) => one - other)
      .flatMap(([decree, { decidedValues }]) => decidedValues.map((value) => ({ decree, value })));
  }

  #keep(decree: Decree, summary: DecreeSummary): void {
    this.decrees.set(decree, summary);
    keepNewest(this.decrees, decreesMax);
  }
}
