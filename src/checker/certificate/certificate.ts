/**
 * Builds a certificate for each decided value: an answer to "Why was this chosen?". A certificate shows the ballot, the
 * quorum, and each acceptor's earlier promises. It also traces the value from the client through the ballots that
 * adopted the value.
 *
 * Certificates only describe what happened, so they also work for broken clusters. Trace records may arrive in any
 * order.
 */
import {
  type Ballot,
  type Decree,
  type NodeId,
  type Proposal,
  compareBallots,
  formatBallot,
  higherBallot,
} from '../../paxos/ballot.js';
import { nodeOfMemberId } from '../../paxos/members.js';
import type { TraceRecord } from '../../schema/trace.js';
import { CausalOrder } from '../verdict/causal.js';
import {
  type ClientSubmission,
  type DecreeEvents,
  LatestDecrees,
  type LearnedDecision,
  type ProposalEvents,
  type ReceivedPromise,
  type Vote,
  type VoterSet,
  type BatchedCall,
} from './decree-events.js';
import { protocolChecksOf } from '../../protocols/checkers.js';
import type { CertificateFold } from '../protocol-checks.js';

/** The reason why the value was proposed in a given ballot. */
export type ProposalOrigin = {
  readonly ballot: Ballot;
  /** Time at which phase 2 started. Null if the record of this step is lost. */
  readonly atMs: number | null;
  /** The promises that the proposer had received before phase 2, in order. */
  readonly promises: readonly ReceivedPromise[];
  /** The ballot from which the proposer says that it took the value. Null if it proposed its own, or no record tells. */
  readonly adoptedFrom: Ballot | null;
  /** Set if the ballot had already been used for this other value. */
  readonly earlierValue?: string;
  /** Set if these promises are too few, but records of the proposer are missing. */
  readonly hasGap?: true;
};

export type Knower = LearnedDecision & {
  /** Set if the node counted votes, but had not received a quorum of votes that count. */
  readonly lacksQuorum?: true;
  /** Set instead if the recording shows no such quorum, but lacks records of the node or of its voters. */
  readonly hasGap?: true;
};

export type Certificate = VoterSet & {
  readonly decree: Decree;
  readonly proposal: Proposal;
  /** The votes that count, oldest first. The value was chosen if there are at least `quorum.phase2` of them. */
  readonly votes: readonly Vote[];
  /** The other votes that were sent for the proposal, each with its `discountReason`. Absent if there are none. */
  readonly discountedVotes?: readonly Vote[];
  /** The chosen proposal, then the earlier proposal from which it took its value, and so on. */
  readonly chain: readonly ProposalOrigin[];
  /**
   * The submission of the chosen value, as recorded by the client, or null. If several submissions have this value and
   * the trace does not tell them apart, we take the first.
   */
  readonly submission: ClientSubmission | null;
  /** The client request from which a proposer first got this value. Null if the request is unknown. */
  readonly request: ClientSubmission | null;
  /** Nodes that learned the decision, in the order in which they learned it. */
  readonly knowers: readonly Knower[];
  /** The commands in a slot of a log. */
  readonly commands?: readonly BatchedCall[];
  /** The acceptors that may still vote in this ballot, as they have promised no higher one. Absent once the run is over. */
  readonly unboundAcceptors?: readonly NodeId[];
};

/** The progress of an undecided decree in its highest ballot. */
export type DecreeProgress = VoterSet & {
  readonly ballot: Ballot;
  readonly promises: number;
  /** The proposal of phase 2; null before phase 2. */
  readonly proposal: Proposal | null;
  readonly votes: number;
};

export class DecisionCertifier {
  #latest: LatestDecrees;
  /** Null before the `run` record, and for a protocol whose decisions we cannot explain. */
  #fold: CertificateFold | null = null;
  #isOver = false;
  readonly #nodesWithGap = new Set<NodeId | null>();
  readonly #order = new CausalOrder({
    deliver: (record, senderLost) => this.#fold?.observeRecord(record, senderLost),
    // A certificate shows whatever records exist; reporting the gaps is the checker's job.
    onGap: (node) => this.#nodesWithGap.add(node),
    onMissingCause: () => {},
  });

  /** Old decrees are forgotten, except for `keptDecree`. */
  constructor(private readonly keptDecree: Decree | null) {
    this.#latest = new LatestDecrees(keptDecree);
  }

  fold(record: TraceRecord): void {
    if (record.kind === 'run') {
      const { preset } = record;
      this.#latest = new LatestDecrees(this.keptDecree);
      this.#fold = protocolChecksOf(preset.configuration).certificates?.createFold(this.#latest, preset) ?? null;
    }
    this.#order.fold(record);
    if (record.kind === 'end') this.#order.endTrace();
    this.#isOver ||= record.kind === 'end';
  }

  /** Returns the latest decree with a known decision, or null. With `countsVotes`, a quorum of votes is enough. */
  lastDecided({ countsVotes = false } = {}): Decree | null {
    let last: Decree | null = null;
    for (const events of this.#latest.allEvents()) {
      const isDecided = events.learnedDecisions.length > 0 || (countsVotes && this.#valuesFromVotes(events).length > 0);
      if (isDecided && (last === null || events.decree > last)) last = events.decree;
    }
    return last;
  }

  /** Returns the lowest decree with two decided values, or null. */
  firstConflictingDecree(): Decree | null {
    let lowest: Decree | null = null;
    for (const { decree, learnedDecisions } of this.#latest.allEvents()) {
      const isContested = learnedDecisions.some(
        ({ proposal }) => proposal.value !== learnedDecisions[0]?.proposal.value,
      );
      if (isContested && (lowest === null || decree < lowest)) lowest = decree;
    }
    return lowest;
  }

  /**
   * Returns a certificate for each value that was decided in the decree. A correct run has at most one. A broken run
   * may have several. The values that nodes have learned come first, in the order of learning. Any other values that a
   * quorum has accepted follow.
   */
  certificatesOf(decree: Decree): readonly Certificate[] {
    const events = this.#latest.eventsOf(decree);
    if (events === null || events.learnedDecisions.length === 0) return [];
    const learned = events.learnedDecisions.map(({ proposal }) => proposal.value);
    return [...new Set([...learned, ...this.#valuesFromVotes(events)])].flatMap(
      (value) => this.#certificate(events, value) ?? [],
    );
  }

  /**
   * Explains the values that are chosen but not learned yet. Returns an empty list once any node has learned the
   * decision.
   */
  certificatesFromVotes(decree: Decree): readonly Certificate[] {
    const events = this.#latest.eventsOf(decree);
    if (events === null || events.learnedDecisions.length > 0) return [];
    return this.#valuesFromVotes(events).flatMap((value) => this.#certificate(events, value) ?? []);
  }

  /** Returns the chosen values. */
  #valuesFromVotes(events: DecreeEvents): readonly string[] {
    const chosen = this.#talliesOf(events).filter(({ votes, quorum }) => votes.length >= quorum.phase2);
    return [...new Set(chosen.map(({ proposal }) => proposal.value))];
  }

  #talliesOf(events: DecreeEvents): readonly Tally[] {
    return [...events.proposals.values()].map((each) => this.#judged(events, each));
  }

  progressOf(decree: Decree): DecreeProgress | null {
    const events = this.#latest.eventsOf(decree);
    if (events === null) return null;
    const begun = [...events.ballots.values(), ...[...events.proposals.values()].map(({ proposal }) => proposal)];
    const ballot = begun.map((each) => each.ballot).reduce<Ballot | null>(higherBallot, null);
    if (ballot === null) return null;
    const proposed = [...events.proposals.values()].find((each) => compareBallots(each.proposal.ballot, ballot) === 0);
    const votes = proposed === undefined ? [] : this.#judged(events, proposed).votes;
    return {
      ...this.#votersOf(decree, votes),
      ballot,
      promises: new Set(events.ballots.get(formatBallot(ballot))?.promises.map(({ acceptor }) => acceptor)).size,
      proposal: proposed?.proposal ?? null,
      votes: votes.length,
    };
  }

  #votersOf(decree: Decree, votes: readonly Vote[]): VoterSet {
    if (this.#fold === null)
      throw new Error('cannot read the recording: it does not begin with the line that describes the run');
    return this.#fold.votersOf(decree, votes);
  }

  /** Separates the votes that count from the others. */
  #judged(
    { decree }: DecreeEvents,
    { proposal, votes }: ProposalEvents,
  ): Tally & { readonly discounted: readonly Vote[] } {
    // A missing record may be the one in which the acceptor stored its vote.
    const isCertain = ({ acceptor, discountReason }: Vote): boolean =>
      discountReason !== 'refused' || !this.#nodesWithGap.has(acceptor);
    const judged = votes
      .filter(isCertain)
      .sort(byTime)
      .map((vote): Vote => {
        const discountReason = vote.discountReason ?? this.#fold?.lateDiscountOf?.(vote, decree);
        return discountReason === undefined ? vote : { ...vote, discountReason };
      });
    return {
      ...this.#votersOf(decree, judged),
      proposal,
      votes: judged.filter(({ discountReason }) => discountReason === undefined),
      discounted: judged.filter(({ discountReason }) => discountReason !== undefined),
    };
  }

  /** A vote that the node received may be for another value in the same ballot. Those are left out of `votesFrom`. */
  #judgedKnower(events: DecreeEvents, knower: LearnedDecision, quorum: number): Knower {
    const { votesFrom, proposal } = knower;
    if (votesFrom === undefined) return knower;
    const { votes, discounted } = this.#judged(events, events.proposal(proposal));
    // A missing record may be the one in which the node received a vote.
    if (this.#nodesWithGap.has(knower.node) && votes.length >= quorum) return knower;
    const received = (those: readonly Vote[]) =>
      votesFrom.filter((node) => those.some(({ acceptor }) => acceptor === node));
    if (received(votes).length >= quorum) return knower;
    if ([knower.node, ...votesFrom].some((node) => this.#nodesWithGap.has(node))) return { ...knower, hasGap: true };
    return { ...knower, votesFrom: received([...votes, ...discounted]), lacksQuorum: true };
  }

  #certificate(events: DecreeEvents, value: string): Certificate | null {
    const knowers = events.learnedDecisions.filter(({ proposal }) => proposal.value === value);
    knowers.sort(byTime);
    const chosen = firstWithQuorum(this.#talliesOf(events), value) ?? knowers[0]?.proposal;
    if (chosen === undefined) return null;
    const { acceptors, quorum, votes, discounted } = this.#judged(events, events.proposal(chosen));
    const mayLackPromises = ({ ballot, promises }: ProposalOrigin): boolean =>
      promises.filter(({ discountReason }) => discountReason === undefined).length < quorum.phase1 &&
      this.#nodesWithGap.has(nodeOfMemberId(ballot.node));
    const chain = adoptionChainOf(events, chosen).map(
      (link): ProposalOrigin => (mayLackPromises(link) ? { ...link, hasGap: true } : link),
    );
    const request = requestOf(events, value, chain);
    const commands = this.#fold?.callsOf?.(value);
    const submissions = events.submissions.filter((submission) => submission.value === value).sort(byTime);
    const isUnbound = (acceptor: NodeId): boolean =>
      compareBallots(this.#fold?.promisesIn(events).beforeVoteOf(acceptor).promised ?? chosen.ballot, chosen.ballot) <=
      0;
    return {
      decree: events.decree,
      proposal: chosen,
      quorum,
      acceptors,
      votes,
      ...(discounted.length === 0 ? {} : { discountedVotes: discounted }),
      chain,
      submission: submissions.find(({ client }) => client === request?.client) ?? submissions[0] ?? null,
      request,
      knowers: knowers.map((knower) => this.#judgedKnower(events, knower, quorum.phase2)),
      ...(commands === undefined ? {} : { commands }),
      ...(this.#isOver ? {} : { unboundAcceptors: acceptors.filter(isUnbound) }),
    };
  }
}

type Tally = VoterSet & { readonly proposal: Proposal; readonly votes: readonly Vote[] };

/** Returns the first proposal of this value that had a quorum of votes, or null. */
function firstWithQuorum(tallies: readonly Tally[], value: string): Proposal | null {
  const complete = ({ votes, quorum }: Tally): number =>
    [...votes].sort(byTime)[quorum.phase2 - 1]?.atMs ?? Number.POSITIVE_INFINITY;
  let best: Tally | null = null;
  for (const each of tallies) {
    if (each.proposal.value !== value || each.votes.length < each.quorum.phase2) continue;
    if (best === null || complete(each) < complete(best)) best = each;
  }
  return best?.proposal ?? null;
}

/**
 * Traces the chosen value back through the ballots. The list begins with the chosen proposal. Next comes the proposal
 * from which its proposer adopted the value, and so on. The loop ends, since the ballot decreases at every step.
 */
function adoptionChainOf(events: DecreeEvents, chosen: Proposal): readonly ProposalOrigin[] {
  const links: ProposalOrigin[] = [];
  let ballot: Ballot | null = chosen.ballot;
  while (ballot !== null) {
    const { proposal, phaseTwoStart }: ProposalEvents = events.proposal({ ballot, value: chosen.value });
    const adoptedFrom: Ballot | null = phaseTwoStart?.adoptedFrom ?? null;
    const earlierValue = phaseTwoStart === null ? null : events.earlierValueOf(proposal);
    links.push({
      ballot: proposal.ballot,
      atMs: phaseTwoStart?.atMs ?? null,
      promises: phaseTwoStart?.promises ?? [],
      adoptedFrom,
      ...(earlierValue === null ? {} : { earlierValue }),
    });
    ballot = adoptedFrom !== null && compareBallots(adoptedFrom, ballot) < 0 ? adoptedFrom : null;
  }
  return links;
}

function requestOf(events: DecreeEvents, value: string, chain: readonly ProposalOrigin[]): ClientSubmission | null {
  const proposer = chain.at(-1)?.ballot.node;
  const requests = events.requests.filter((request) => request.value === value);
  // The chain may end early, as with a false report.
  return requests.find((request) => request.proposer === proposer) ?? requests[0] ?? null;
}

const byTime = (a: { readonly atMs: number }, b: { readonly atMs: number }): number => a.atMs - b.atMs;
