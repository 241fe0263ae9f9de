/** What was voted for, chosen and decided in the latest single decrees. Unlike a node's state, it outlasts restarts. */
import { keepNewest } from '../../collections/update.js';
import { compareBallots, type Decree, type NodeId, type Proposal } from '../../paxos/ballot.js';
import { singleDecreeQuorums } from '../../paxos/configuration.js';
import type { ClusterLayout } from '../../paxos/layout.js';
import type { StepRecord } from '../../schema/trace.js';
import { forkInto } from './fork.js';
import { readEffect } from './step-events.js';

type DecreeSummary = {
  /** The votes of the latest ballots. */
  readonly votes: readonly { readonly proposal: Proposal; readonly voters: readonly NodeId[] }[];
  /** These two have more than one value only if Paxos was broken. */
  readonly chosenValues: readonly string[];
  readonly decidedValues: readonly string[];
};

/** More than the widest screen shows. */
const decreesMax = 32;
const untouched: DecreeSummary = { votes: [], chosenValues: [], decidedValues: [] };
/** A duel may go on for ever. A vote for a ballot that is so many ballots behind is not counted. */
const ballotsMax = 64;

export class DecreeHistory {
  private readonly decrees = new Map<Decree, DecreeSummary>();

  fork(): DecreeHistory {
    return forkInto(new DecreeHistory(), this);
  }

  fold({ node, effects }: StepRecord, layout: ClusterLayout): void {
    for (const effect of effects) {
      const event = readEffect(effect);
      // A vote counts once it is stored. A broken acceptor may only send it.
      const vote = event.type === 'send' ? event.message : event;
      if (vote.type === 'accepted' && 'proposal' in vote) this.#vote(node, vote, singleDecreeQuorums(layout).phase2);
      if (event.type === 'learned') {
        const known = this.summaryOf(event.decree);
        const { value } = event.proposal;
        if (!known.decidedValues.includes(value))
          this.#keep(event.decree, { ...known, decidedValues: [...known.decidedValues, value] });
      }
    }
  }

  #vote(node: NodeId, { decree, proposal }: { decree: Decree; proposal: Proposal }, quorum: number): void {
    const known = this.summaryOf(decree);
    const { ballot, value } = proposal;
    const same = known.votes.find(
      (each) => compareBallots(each.proposal.ballot, ballot) === 0 && each.proposal.value === value,
    );
    if (same?.voters.includes(node) === true) return;
    const voters = [...(same?.voters ?? []), node];
    const votes = [...known.votes.filter((each) => each !== same), { proposal, voters }].slice(-ballotsMax);
    const isNew = voters.length >= quorum && !known.chosenValues.includes(value);
    this.#keep(decree, { ...known, votes, chosenValues: isNew ? [...known.chosenValues, value] : known.chosenValues });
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
