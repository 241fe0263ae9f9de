/**
 * Collects the steps of each decree in causal order, as input for the certificate that explains why a value was chosen.
 */
import {
  type Ballot,
  type Decree,
  type NodeId,
  type Proposal,
  compareBallots,
  formatBallot,
} from '../../paxos/ballot.js';
import type { QuorumSizes } from '../../paxos/quorum.js';
import type { StepRecord } from '../../schema/trace.js';
import { getOrAdd } from '../../collections/update.js';
import type { DiscountReason } from '../verdict/counting.js';
import { isHigherReport } from '../../views/trace/judgement.js';
import type { StepEvent } from '../../views/trace/step-events.js';

/** The voters of a decree or slot, and the sizes of their quorums. */
export type VoterSet = { readonly acceptors: readonly NodeId[]; readonly quorum: QuorumSizes };

/** A value on its way from a client to a proposer. The same type records both the sending and the arrival. */
export type ClientSubmission = {
  readonly client: NodeId;
  readonly proposer: NodeId;
  readonly value: string;
  readonly atMs: number;
};

/** A command that a client sent. */
export type ClientCall = {
  readonly client: NodeId;
  readonly operation: string;
  readonly atMs: number;
};

/** An operation in a slot of a log. `call` is the client's request, or null if no record shows it. */
export type BatchedCall = { readonly operation: string; readonly call: ClientCall | null };

/** A promise that a proposer received for its ballot. */
export type ReceivedPromise = {
  readonly acceptor: NodeId;
  readonly report: Proposal | null;
  /** Set if the promise does not count. */
  readonly discountReason?: DiscountReason;
  /** Set if the acceptor gave the promise to another process with the proposer's id. */
  readonly isForTwin?: true;
  /** A vote from before the promise that the acceptor had to report, but did not. */
  readonly omittedVote?: Proposal;
  /** Set if no record shows that the reported value was proposed in the reported ballot. */
  readonly isReportUnfounded?: true;
};

export type Vote = {
  readonly acceptor: NodeId;
  readonly atMs: number;
  /**
   * The highest ballot that the acceptor had promised before this vote. Null if there was none, or if the acceptor's
   * own record is lost.
   */
  readonly promised: Ballot | null;
  /** Set if a restart made the acceptor forget its promise before it cast this vote. */
  readonly isPromiseForgotten?: true;
  /** If the acceptor's trace record is lost, we infer the vote from the node that received it. Null otherwise. */
  readonly heardBy: NodeId | null;
  /**
   * Set if the acceptor recovered this vote from its disk at `atMs`. The vote was cast at an unknown time before
   * `atMs`.
   */
  readonly isRecovered?: true;
  /** Set if the vote does not count. */
  readonly discountReason?: DiscountReason;
};

/**
 * Describes how a node learned the decision: it counted the votes, received a message, or found the decision on its
 * disk.
 */
export type LearnedDecision = {
  readonly node: NodeId;
  readonly proposal: Proposal;
  readonly how: 'counted' | 'told' | 'recovered';
  /** For 'counted': the acceptors whose votes in the proposal's ballot the node had received. */
  readonly votesFrom?: readonly NodeId[];
  /** For 'told': set if the message said only that the slot is decided, and the node took the value from its own vote. */
  readonly isFromOwnVote?: true;
  readonly atMs: number;
};

/**
 * The highest promise of each acceptor. If an acceptor loses its promise in a restart, the promise is kept here and
 * marked as forgotten.
 */
export class HighestPromises {
  readonly #promises = new Map<NodeId, Pick<Vote, 'promised' | 'isPromiseForgotten'>>();

  beforeVoteOf(acceptor: NodeId): Pick<Vote, 'promised' | 'isPromiseForgotten'> {
    return this.#promises.get(acceptor) ?? { promised: null };
  }

  record(acceptor: NodeId, ballot: Ballot): void {
    const { promised } = this.beforeVoteOf(acceptor);
    if (promised === null || compareBallots(ballot, promised) >= 0) this.#promises.set(acceptor, { promised: ballot });
  }

  /**
   * Marks a restarted acceptor's promise as forgotten until its disk proves otherwise. If the disk still has the
   * promise, the caller clears the mark by calling `record`.
   */
  restart(acceptor: NodeId): void {
    const { promised } = this.beforeVoteOf(acceptor);
    if (promised !== null) this.#promises.set(acceptor, { promised, isPromiseForgotten: true });
  }
}

type BallotEvents = { readonly ballot: Ballot; promises: ReceivedPromise[] };

type ProposalStart = {
  readonly atMs: number;
  readonly adoptedFrom: Ballot | null;
  readonly promises: readonly ReceivedPromise[];
};

export type ProposalEvents = {
  readonly proposal: Proposal;
  /** Start of phase 2; null if its record is lost. */
  phaseTwoStart: ProposalStart | null;
  /** Votes in causal order, which may differ from the order of time. */
  readonly votes: Vote[];
};

const proposalKey = ({ ballot, value }: Proposal): string => `${formatBallot(ballot)} ${value}`;

/** Number of latest decrees that are remembered. */
const decreesMax = 512;

export class DecreeEvents {
  /** The first submission of each value by each client. */
  readonly submissions: ClientSubmission[] = [];
  /** The requests that proposers received. Only the first one is kept per proposer and value. */
  readonly requests: ClientSubmission[] = [];
  readonly ballots = new Map<string, BallotEvents>();
  readonly proposals = new Map<string, ProposalEvents>();
  readonly promises = new HighestPromises();
  readonly learnedDecisions: LearnedDecision[] = [];
  /** The senders of the votes that a node has received in a ballot. */
  readonly #receivedVotes = new Map<string, Set<NodeId>>();

  constructor(readonly decree: Decree) {}

  ballot(ballot: Ballot): BallotEvents {
    return getOrAdd(this.ballots, formatBallot(ballot), () => ({ ballot, promises: [] }));
  }

  proposal(proposal: Proposal): ProposalEvents {
    return getOrAdd(this.proposals, proposalKey(proposal), () => ({ proposal, phaseTwoStart: null, votes: [] }));
  }

  /** Compares a promise for `ballot` with what was proposed and voted for. `isOfDisk` picks the votes that it covers. */
  withFlaws(promise: ReceivedPromise, ballot: Ballot, isOfDisk = (_vote: Vote): boolean => true): ReceivedPromise {
    const { acceptor, report } = promise;
    const isLower = (other: Ballot | null): boolean => other === null || compareBallots(other, ballot) < 0;
    // Only the record of the vote's own step shows that the promise came later.
    const isEarlier = ({ promised, heardBy, isRecovered, discountReason }: Vote): boolean =>
      isLower(promised) && heardBy === null && isRecovered !== true && discountReason === undefined;
    const [highest = null] = [...this.proposals.values()]
      .filter(({ votes }) => votes.some((vote) => vote.acceptor === acceptor && isEarlier(vote) && isOfDisk(vote)))
      .map(({ proposal }) => proposal)
      .filter((proposal) => isLower(proposal.ballot))
      .sort((a, b) => compareBallots(b.ballot, a.ballot));
    if (isHigherReport(highest, report) && highest.value !== report?.value) return { ...promise, omittedVote: highest };
    const isFounded = report === null || this.proposals.get(proposalKey(report))?.phaseTwoStart != null;
    return isFounded ? promise : { ...promise, isReportUnfounded: true };
  }

  /** Only the votes that have reached the process of this step: a restart forgets them. */
  votesReceivedBy({ node, incarnation }: StepRecord, ballot: Ballot): Set<NodeId> {
    return getOrAdd(this.#receivedVotes, `${node} ${incarnation} ${formatBallot(ballot)}`, () => new Set());
  }

  /** Returns another value that was proposed first in the proposal's ballot, or null. */
  earlierValueOf({ ballot, value }: Proposal): string | null {
    const first = [...this.proposals.values()].find(
      (each) => each.phaseTwoStart !== null && compareBallots(each.proposal.ballot, ballot) === 0,
    );
    return first === undefined || first.proposal.value === value ? null : first.proposal.value;
  }

  /**
   * Records a vote, at most once for each acceptor. If the acceptor's own trace record is lost, we know of the vote
   * only from the nodes that received it. The earliest time of receipt then counts as the time of the vote.
   */
  recordVote(proposal: Proposal, vote: Vote): void {
    const { votes } = this.proposal(proposal);
    const known = votes.findIndex(({ acceptor }) => acceptor === vote.acceptor);
    if (known < 0) votes.push(vote);
    // An acceptor that has feigned a vote may still cast it.
    else if (votes[known]?.discountReason === 'refused' && vote.discountReason === undefined) votes[known] = vote;
    else if (vote.heardBy !== null && vote.atMs < (votes[known]?.atMs ?? 0)) votes[known] = vote;
  }

  /** Records that a node has learned a value. Only the first time counts. */
  recordLearnedDecision(informedNode: LearnedDecision): void {
    const { node, proposal } = informedNode;
    const isKnown = this.learnedDecisions.some((each) => each.node === node && each.proposal.value === proposal.value);
    if (!isKnown) this.learnedDecisions.push(informedNode);
  }

  recordSubmission(submission: ClientSubmission): void {
    const isKnown = this.submissions.some(
      ({ client, value }) => client === submission.client && value === submission.value,
    );
    if (!isKnown) this.submissions.push(submission);
  }

  recordRequest(submission: ClientSubmission): void {
    const isKnown = this.requests.some(
      ({ proposer, value }) => proposer === submission.proposer && value === submission.value,
    );
    if (!isKnown) this.requests.push(submission);
  }
}

/** The events of the latest decrees or slots. */
export class LatestDecrees {
  readonly #eventsByDecree = new Map<Decree, DecreeEvents>();
  #newest = -1;

  /** Old decrees are forgotten, except for `keptDecree`. */
  constructor(private readonly keptDecree: Decree | null) {}

  allEvents(): Iterable<DecreeEvents> {
    return this.#eventsByDecree.values();
  }

  eventsOf(decree: Decree): DecreeEvents | null {
    return this.#eventsByDecree.get(decree) ?? null;
  }

  /** Returns null for an old decree whose events we no longer keep (see `decreesMax`). */
  getOrAdd(decree: Decree): DecreeEvents | null {
    if (decree <= this.#newest - decreesMax && decree !== this.keptDecree) return null;
    if (decree > this.#newest) {
      this.#newest = decree;
      for (const old of this.#eventsByDecree.keys()) {
        if (old <= decree - decreesMax && old !== this.keptDecree) this.#eventsByDecree.delete(old);
      }
    }
    return getOrAdd(this.#eventsByDecree, decree, () => new DecreeEvents(decree));
  }

  recordLearned({ decree, proposal, counted }: StepEvent & { type: 'learned' }, record: StepRecord): void {
    const { node, atMs, input } = record;
    const events = this.getOrAdd(decree);
    if (events === null) return;
    if (counted) {
      const votesFrom = [...events.votesReceivedBy(record, proposal.ballot)];
      events.recordLearnedDecision({ node, proposal, how: 'counted', atMs, votesFrom });
      return;
    }
    const isFromOwnVote = input.type === 'message' && ['heartbeat', 'slot-accept'].includes(input.message.type);
    events.recordLearnedDecision({ node, proposal, how: 'told', atMs, ...(isFromOwnVote ? { isFromOwnVote } : {}) });
  }
}
