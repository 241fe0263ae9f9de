/** Ballots (Raft: terms), and the ids of nodes and decrees. */

/** Numeric id of a node, from 0, unique in its cluster. Screens show a label instead. */
export type NodeId = number & { readonly __brand: 'NodeId' };

/** Every node id is below this limit, so that two ids, or an id and a round, can be packed into one numeric key. */
export const nodeIdLimit = 0x20_0000;

/** Number of a decree, from 0. A decree is one instance of Paxos, which agrees on one value. */
export type Decree = number & { readonly __brand: 'Decree' };

/**
 * Position in a replicated log (Raft: log index), from 0. Each slot has its own Paxos instance, so `Slot` and `Decree`
 * are the same type.
 */
export type Slot = Decree;

/**
 * A ballot contains the id of its proposer, so that no two proposers use the same ballot (Paxos Made Simple, section
 * 2.2). Ballots are ordered by `round`, then by `node`.
 */
export type Ballot = { readonly round: number; readonly node: NodeId };

/** A proposal in the sense of Paxos Made Simple: a number and a value. */
export type Proposal = { readonly ballot: Ballot; readonly value: string };

/** Three-way comparison: negative if `a` is lower, 0 if they are the same ballot, positive if `a` is higher. */
export function compareBallots(a: Ballot, b: Ballot): number {
  return a.round !== b.round ? a.round - b.round : a.node - b.node;
}

/** Returns the higher ballot. `a` is null if there is no ballot yet. */
export const higherBallot = (a: Ballot | null, b: Ballot): Ballot => (a === null || compareBallots(a, b) < 0 ? b : a);

export const isSameBallot = (a: Ballot | null, b: Ballot | null): boolean =>
  a === null || b === null ? a === b : compareBallots(a, b) === 0;

/** A vote counts for its ballot and its value: a broken proposer may use one ballot for two values. */
export const isSameProposal = (a: Proposal, b: Proposal): boolean =>
  isSameBallot(a.ballot, b.ballot) && a.value === b.value;

export const maxSlot = (a: Slot, b: Slot): Slot => (a > b ? a : b);
export const slotPlus = (slot: Slot, count: number): Slot => (slot + count) as Slot;

/** Formats a ballot as `round.node`, such as 1.2. */
export function formatBallot(ballot: Ballot): string {
  return `${ballot.round}.${ballot.node}`;
}

/** Formats a ballot with the node's label, such as 1.p2. `ballotFormatterOf` creates such a function. */
export type BallotFormatter = (ballot: Ballot) => string;

/** Casts a number to `NodeId` without validating it. Use only for validated numbers, or for literals in tests. */
export const nodeId = (id: number): NodeId => id as NodeId;

/** Casts a number to `Decree` without validating it. */
export const decreeNumber = (decree: number): Decree => decree as Decree;
