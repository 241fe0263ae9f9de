/**
 * Acceptor: answers prepares and accepts (Paxos Made Simple, section 2.2, phases 1b and 2b). It must never forget what
 * it promised or accepted, so it persists both before it answers.
 */
import {
  type Ballot,
  compareBallots,
  type Decree,
  formatBallot,
  type NodeId,
  type Proposal,
} from '../../../paxos/ballot.js';
import { type SingleDecreeRecord, type Effect, persist, send } from '../../../paxos/effect.js';
import type { SingleDecreeMessage } from '../../../paxos/message.js';
import type { Bugs } from '../../../paxos/bugs.js';
import { getOrAdd } from '../../../collections/update.js';
import { ignored } from '../../../paxos/recorded/ignored-reasons.js';

/** The state of an acceptor for one decree. */
type AcceptorMemory = {
  /** The highest promised ballot. It never decreases. */
  promised: Ballot | null;
  /** The accepted proposal. Its ballot is never above `promised`. */
  accepted: Proposal | null;
};

export type Acceptor = {
  readonly learners: readonly NodeId[];
  readonly bugs: Bugs;
  readonly ballotComparator: typeof compareBallots;
  readonly memoryByDecree: Map<Decree, AcceptorMemory>;
};

export function createAcceptor(learners: readonly NodeId[], bugs: Bugs): Acceptor {
  return { learners, bugs, ballotComparator: ballotComparatorFor(bugs), memoryByDecree: new Map() };
}

/** Restores a record from disk. Records arrive in the order in which they were written. */
export function recoverAcceptor(acceptor: Acceptor, record: SingleDecreeRecord): void {
  const memory = memoryOf(acceptor, record.decree);
  if (record.type === 'promised') memory.promised = record.ballot;
  if (record.type !== 'accepted') return;
  memory.promised = record.proposal.ballot;
  memory.accepted = record.proposal;
}

export function stepAcceptor(acceptor: Acceptor, from: NodeId, message: SingleDecreeMessage): Effect[] {
  switch (message.type) {
    case 'prepare':
      return handlePrepare(acceptor, from, message.decree, message.ballot);
    case 'accept':
      return handleAccept(acceptor, from, message.decree, message.proposal);
    case 'query': {
      const accepted = acceptor.memoryByDecree.get(message.decree)?.accepted ?? null;
      if (accepted === null) return [];
      // A query asks for the decision, but an acceptor knows only its own vote. So it replies with that vote.
      return [send([from], { type: 'accepted', decree: message.decree, proposal: accepted })];
    }
    default:
      return []; // Another role of this node handles the message.
  }
}

function handlePrepare(acceptor: Acceptor, from: NodeId, decree: Decree, ballot: Ballot): Effect[] {
  const memory = memoryOf(acceptor, decree);
  const { bugs, ballotComparator } = acceptor;
  const order = memory.promised === null ? 1 : ballotComparator(ballot, memory.promised);
  if (order < 0 && !bugs.has('promises-any-ballot')) return sendRejection(from, decree, ballot, memory);
  const promise = send([from], { type: 'promise', decree, ballot, accepted: proposalForPromise(bugs, memory) });
  if (order === 0) return [promise]; // A repeated prepare: the promise is already on disk.
  memory.promised = ballot;
  if (bugs.has('forgets-promise')) return [promise];
  return [persist({ type: 'promised', decree, ballot }), promise];
}

/** Returns the proposal to report in a promise: the highest-numbered one that this acceptor has accepted. */
function proposalForPromise(bugs: Bugs, { promised, accepted }: AcceptorMemory): Proposal | null {
  if (bugs.has('promise-omits-accepted')) return null;
  if (bugs.has('reports-promised-ballot') && accepted !== null && promised !== null) {
    return { ballot: promised, value: accepted.value };
  }
  return accepted;
}

/**
 * Accepts a proposal unless a higher ballot was promised. Accepting also counts as promising the ballot, so an acceptor
 * that missed the prepare can still accept.
 */
function handleAccept(acceptor: Acceptor, from: NodeId, decree: Decree, proposal: Proposal): Effect[] {
  const memory = memoryOf(acceptor, decree);
  const { bugs, ballotComparator } = acceptor;
  const { ballot } = proposal;
  const vote = send(receiversOfVote(acceptor, from), { type: 'accepted', decree, proposal });
  const isBelow = memory.promised !== null && ballotComparator(ballot, memory.promised) < 0;
  if (isBelow && !bugs.has('accepts-below-promise')) {
    return bugs.has('votes-while-refusing') ? [vote] : sendRejection(from, decree, ballot, memory);
  }
  const { accepted } = memory;
  if (accepted !== null && ballotComparator(accepted.ballot, ballot) === 0) {
    if (accepted.value === proposal.value) return [vote]; // A repeated accept: send the same vote again.
    return [ignored(from, { kind: 'second-value-in-ballot', type: 'accept', ballot: formatBallot(ballot) })];
  }
  if (!bugs.has('accept-keeps-promise')) memory.promised = ballot;
  if (accepted === null || !bugs.has('keeps-first-accepted')) memory.accepted = proposal;
  if (bugs.has('forgets-accepted')) return [persist({ type: 'promised', decree, ballot }), vote];
  return [persist({ type: 'accepted', decree, proposal }), vote];
}

/** Sends a rejection to the proposer. A rejection has its own message type, so it can never be counted as a vote. */
function sendRejection(from: NodeId, decree: Decree, ballot: Ballot, memory: AcceptorMemory): Effect[] {
  if (memory.promised === null)
    throw new Error(
      `cannot reject ballot ${formatBallot(ballot)}: a rejection must name the promised ballot, but there is none`,
    );
  return [send([from], { type: 'rejected', decree, ballot, promised: memory.promised })];
}

function receiversOfVote(acceptor: Acceptor, proposer: NodeId): readonly NodeId[] {
  return [proposer, ...acceptor.learners.filter((learner) => learner !== proposer)];
}

function memoryOf(acceptor: Acceptor, decree: Decree): AcceptorMemory {
  return getOrAdd(acceptor.memoryByDecree, decree, () => ({ promised: null, accepted: null }));
}

function ballotComparatorFor(bugs: Bugs): typeof compareBallots {
  return bugs.has('ballots-without-node') ? (a, b) => a.round - b.round : compareBallots;
}
