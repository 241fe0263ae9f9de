/**
 * The bounds that keep the state space finite when the model checker explores single-decree Paxos. Within these bounds,
 * the search is exhaustive.
 */
import { nodeId, type NodeId } from '../../../../paxos/ballot.js';
import type { ClusterLayout } from '../../../../paxos/layout.js';
import { formatList, formatQuantity } from '../../../../views/words/words.js';
import { decreePropertyNames } from '../../check/property-sentences.js';

export type SingleDecreeBounds = {
  readonly proposers: number;
  readonly acceptors: number;
  readonly learners: number;
  /** Highest round of a ballot. A step that would begin a higher round is not taken. */
  readonly rounds: number;
  /**
   * Maximum number of duplicated messages on one path of the search, or 'any' for no limit. To duplicate a message, the
   * search delivers it and leaves a copy in flight.
   */
  readonly duplicates: number | 'any';
  /**
   * Maximum number of crashes on one path of the search, summed over all nodes. A crashed node restarts from its disk
   * at once.
   */
  readonly crashes: number;
  /** Maximum number of times that each retransmission timer may fire. */
  readonly timers: number;
  /**
   * Whether the search has an explicit step that drops a message. Even without that step the search covers message
   * loss, since a message may stay undelivered forever.
   */
  readonly loss: boolean;
};

export const singleDecreeBoundsMax = {
  proposers: 4,
  acceptors: 7,
  learners: 3,
  rounds: 8,
  duplicates: 99,
  crashes: 99,
  timers: 9,
} as const;

const clientValues = ['x', 'y', 'z', 'w'] as const;

/** Returns the value that the client of this proposer submits. */
export function valueOfProposer(proposer: number): string {
  const value = clientValues[proposer];
  if (value === undefined)
    throw new RangeError(`too many proposers: "explore" supports at most ${clientValues.length}`);
  return value;
}

/** Returns the cluster for these bounds, with one client for each proposer. Nodes get the same ids as in a scenario. */
export function clusterLayoutFor({ proposers, acceptors, learners }: SingleDecreeBounds): ClusterLayout {
  let next = 0;
  const seats = (count: number): readonly NodeId[] => Array.from({ length: count }, () => nodeId(next++));
  return {
    proposers: seats(proposers),
    acceptors: seats(acceptors),
    learners: seats(learners),
    clients: seats(proposers),
  };
}

/** Example: "2 proposers, 3 acceptors and 1 learner. No ballot has a round number above 1. ...". */
export function describeSingleDecreeBounds(bounds: SingleDecreeBounds): string {
  const { proposers, acceptors, learners, rounds, duplicates, crashes, timers, loss } = bounds;
  const some = (count: number, noun: string): string => (count === 0 ? `no ${noun}s` : formatQuantity(count, noun));
  const times = timers === 1 ? 'once' : `${timers} times`;
  return [
    formatList([some(proposers, 'proposer'), some(acceptors, 'acceptor'), some(learners, 'learner')]),
    `No ballot has a round above ${rounds}`,
    crashes === 0 ? 'No node crashes' : `Each run has at most ${crashes} ${crashes === 1 ? 'crash' : 'crashes'}`,
    timers === 0 ? 'No message is resent' : `Each resend timer fires at most ${times}`,
    duplicates === 'any'
      ? 'The network may duplicate any number of messages'
      : `The network duplicates ${duplicates === 0 ? '' : 'at most '}${some(duplicates, 'message')}`,
    `Any message may be lost${loss ? ', and each loss is a step of its own' : ''}`,
  ].join('. ');
}

// A state of the whole cluster is a vector of small integers. Most are ids that stand for a larger value, such as one
// node's state or a set of messages. This type says which index holds what.

export type StateLayout = {
  readonly numbersPerState: number;
  /** Number of proposers and learners. Their states come first in the state vector. */
  readonly proposerLearnerCount: number;
  /**
   * The state vector's entry at this index holds the in-flight messages that involve no acceptor. The initial client
   * requests are an example. Messages to or from an acceptor are stored with that acceptor.
   */
  readonly linksIndex: number;
  /**
   * Index of the fault budget in the state vector: how many more crashes and duplicates may occur (`faultBudgetOf`).
   */
  readonly faultBudgetIndex: number;
  /** Index of the first acceptor. The acceptors fill the rest of the vector, with one entry for each. */
  readonly firstAcceptorIndex: number;
};

export function stateLayoutOf({ proposers, learners, acceptors }: SingleDecreeBounds): StateLayout {
  const proposerLearnerCount = proposers + learners;
  return {
    numbersPerState: proposerLearnerCount + 2 + acceptors,
    proposerLearnerCount,
    linksIndex: proposerLearnerCount,
    faultBudgetIndex: proposerLearnerCount + 1,
    firstAcceptorIndex: proposerLearnerCount + 2,
  };
}

const crashBudgetUnit = 128;

export const faultBudgetOf = ({ crashes, duplicates }: SingleDecreeBounds): number =>
  crashes * crashBudgetUnit + (duplicates === 'any' ? 1 : duplicates);

export const spendCrash = (budget: number): number => budget - crashBudgetUnit;

export const hasCrashLeft = (budget: number): boolean => budget >= crashBudgetUnit;

export const hasDuplicateLeft = (budget: number): boolean => budget % crashBudgetUnit > 0;

/** The properties that `explore --only` accepts. */
export const checkedDecreeProperties = decreePropertyNames;
