/** The terms of the notation that all protocols share, and what each protocol adds to them. */
import type { BallotFormatter, Decree, NodeId, Proposal } from '../../../paxos/ballot.js';
import type { Effect, PersistRecord } from '../../../paxos/effect.js';
import type { Message } from '../../../paxos/message.js';
import { messageTraits } from '../../../schema/wire/messages.js';

export type NodeLabel = (node: NodeId) => string;

/** Where a protocol's notation differs from the common one. A function returns null to use the common notation. */
export type ProtocolNotation = {
  record(record: PersistRecord, ballotText: BallotFormatter): string | null;
  effect(effect: Effect, ballotText: BallotFormatter): string | null;
  /** The types of effects that are printed even if the scenario command begins with the word `quietly`. */
  readonly milestoneTypes: ReadonlySet<Effect['type']>;
  /** Appended to the "starts with ..." line of a node that may not vote. */
  readonly notMemberText: string;
  /** The request to propose a value. */
  request(value: string): string;
  preemptedIn(decree: Decree): string;
};

export const nothingLine = '(nothing)';
export const lostDiskTerm = ' (it has lost its original disk)';

/** The name that commands use for a type of message: "prepare", not `slot-prepare`. */
export const messageTerm = (type: Message['type']): string => messageTraits(type).shownAs ?? type;

export const proposalTerm = ({ ballot, value }: Proposal, ballotText: BallotFormatter): string =>
  `${ballotText(ballot)} = ${value}`;

export const quorumTerm = ({ ballot }: Proposal, ballotText: BallotFormatter): string =>
  `has votes from a quorum in ballot ${ballotText(ballot)}`;

/** Returns " in decree N", or nothing for the first decree, so that the output of one-decree scenarios stays short. */
export const decreeTerm = (decree: Decree | null): string =>
  decree === null || decree === 0 ? '' : ` in decree ${decree}`;

export const hashTerm = (hash: number): string => hash.toString(16).padStart(8, '0');
