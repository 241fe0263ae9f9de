/** What a step of single-decree Paxos amounts to, by the rules. The narrators word it, and judge nothing themselves. */
import { type Ballot, compareBallots, type NodeId, type Proposal } from '../../paxos/ballot.js';

/** A vote that a promise has reported. */
export type Report = { readonly from: NodeId; readonly vote: Proposal };

/** A broken acceptor may report a higher vote when it repeats its promise, and the proposer heeds that too. */
export const isHigherReport = (vote: Proposal | null, earlier: Proposal | null | undefined): vote is Proposal =>
  vote !== null && (earlier == null || compareBallots(vote.ballot, earlier.ballot) > 0);

/** Keeps the highest report of each acceptor. */
export function withReport(reports: readonly Report[], from: NodeId, vote: Proposal | null): readonly Report[] {
  if (!isHigherReport(vote, reports.find((each) => each.from === from)?.vote)) return reports;
  return [...reports.filter((each) => each.from !== from), { from, vote }];
}

/** The promises that a proposer has received for a ballot. `reports` has the highest ballot first. */
export type ReceivedPromises = { readonly promisers: readonly NodeId[]; readonly reports: readonly Report[] };

/** Whether the promises allow a proposal. `report` has the highest ballot among them. */
export type Offer = Readonly<
  { proposal: Proposal } & ReceivedPromises &
    (
      | { type: 'free' }
      | { type: 'bound'; report: Report }
      | { type: 'wrong-value'; report: Report }
      /** The highest ballot is reported with two values, so no rule says which to take. */
      | { type: 'torn'; report: Report; rival: Report }
      | { type: 'too-few-promises'; needed: number }
      | { type: 'second-value'; first: string }
      /** The trace lacks some of the promises. */
      | { type: 'unconfirmed' }
    )
>;

/** On what ground a node takes a value as chosen. */
export type Belief = Readonly<
  { proposal: Proposal } & (
    | { type: 'counted'; voters: readonly NodeId[] }
    /** `pretenders` have replied "accepted" without voting. */
    | { type: 'too-few-votes'; voters: readonly NodeId[]; pretenders: readonly NodeId[]; needed: number }
    /** Another node has told it. 'misled': that goes back to a mistake, and the value is not chosen. */
    | { type: 'told' | 'misled' }
    /** The trace shows neither a quorum nor a mistake: a record is missing or late, or a message was forged. */
    | { type: 'unconfirmed' }
  )
>;

/** What an acceptor's "promise" or "accepted" is worth. */
export type Reply = Readonly<
  | { type: 'promise' | 'vote' | 'repeat' }
  /** The promise reports a vote that was never cast. `vote` is the acceptor's real one. */
  | { type: 'false-report'; vote: Proposal }
  /** It replies "accepted", but does not vote. */
  | { type: 'false-vote' }
>;

/** A node with several roles can do several of these in one step. */
export type Judgement = {
  /** The ballot for which the node begins to ask for promises. */
  readonly opened: Ballot | null;
  /** Whether the step completes a quorum of promises that report no vote, at a proposer that has no value. */
  readonly isInquiryOver: boolean;
  readonly offer: Offer | null;
  readonly reply: Reply | null;
  readonly belief: Belief | null;
  /** Whether the node announces a decision without having learned one. */
  readonly bluffs: boolean;
};

export const noJudgement: Judgement = {
  opened: null,
  isInquiryOver: false,
  offer: null,
  reply: null,
  belief: null,
  bluffs: false,
};
