/**
 * The terms of the notation that all protocols share, and what each protocol adds to them.
 *
 * Frozen: users' scenario files contain this text, and are compared with it exactly. So it is never reworded, and it
 * keeps its own copy of any wording that the screen has too, since the screen's may change.
 */
import type { BallotFormatter, Decree, NodeId, Proposal } from '../../../paxos/ballot.js';
import type { Effect, PersistRecord, Timer } from '../../../paxos/effect.js';
import type { Message } from '../../../paxos/message.js';

export type NodeLabel = (node: NodeId) => string;

/** A protocol's part of the notation. A function returns null to use the common notation, or else the bare type. */
export type ProtocolNotation = {
  message(message: Message, ballotText: BallotFormatter): string | null;
  timer(timer: Timer, ballotText: BallotFormatter): string | null;
  record?(record: PersistRecord, ballotText: BallotFormatter): string | null;
  effect?(effect: Effect, label: NodeLabel, ballotText: BallotFormatter): string | null;
  /** The types of effects that are printed even if the scenario command begins with the word `quietly`. */
  readonly milestoneTypes: ReadonlySet<Effect['type']>;
  /** Appended to the "starts with ..." line of a node that may not vote. */
  readonly notMemberText: string;
  /** The request to propose a value. */
  request(value: string): string;
  /** Where a ballot was pre-empted. Absent if a ballot covers all slots. */
  preemptedIn?(decree: Decree): string;
};

/** How the messages, nodes and ballots of one cluster are written. */
export type ClusterNotation = {
  /** Null for a protocol that has no scenarios. */
  readonly notation: ProtocolNotation | null;
  readonly label: NodeLabel;
  readonly ballotText: BallotFormatter;
};

export const nothingLine = '(nothing)';
export const lostDiskTerm = ' (it has lost its original disk)';

export const proposalTerm = ({ ballot, value }: Proposal, ballotText: BallotFormatter): string =>
  `${ballotText(ballot)} = ${value}`;

export const quorumTerm = ({ ballot }: Proposal, ballotText: BallotFormatter): string =>
  `has votes from a quorum in ballot ${ballotText(ballot)}`;

/** Returns " in decree N", or nothing for the first decree, so that the output of one-decree scenarios stays short. */
export const decreeTerm = (decree: Decree | null): string =>
  decree === null || decree === 0 ? '' : ` in decree ${decree}`;

export const hashTerm = (hash: number): string => hash.toString(16).padStart(8, '0');

const operationLengthMax = 40;

/** An operation without its padding, with short disk ids, and cut off if it is still too long. */
export function operationTerm(operation: string): string {
  const bare = operation.replace(/[. ]{4,}$/, '…').replace(/:([0-9a-f]{4})[0-9a-f]{12}\b/g, ':$1…');
  return bare.length <= operationLengthMax ? bare : `${bare.slice(0, operationLengthMax - 1)}…`;
}
