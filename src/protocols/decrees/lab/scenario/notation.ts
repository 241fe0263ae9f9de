/**
 * The notation of single-decree Paxos and its election.
 *
 * Frozen: users' scenario files contain this text, and are compared with it exactly. So it is never reworded, and it
 * keeps its own copy of any wording that the screen has too, since the screen's may change.
 */
import type { BallotFormatter } from '../../../../paxos/ballot.js';
import type { Timer } from '../../../../paxos/effect.js';
import type { Message } from '../../../../paxos/message.js';
import { quorumsIntersect } from '../../../../paxos/quorum.js';
import {
  decreeTerm,
  lostDiskTerm,
  type ProtocolNotation,
  proposalTerm,
} from '../../../../sim/scenario/notation/terms.js';

export const decreeNotation: ProtocolNotation = {
  message: formatDecreeMessage,
  timer: formatDecreeTimer,
  milestoneTypes: new Set(['elected', 'started', 'preempted', 'propose', 'chosen', 'decide', 'ignored'] as const),
  notMemberText: lostDiskTerm,
  request: (value) => `propose ${value}`,
  preemptedIn: decreeTerm,
};

function formatDecreeMessage(message: Message, ballotText: BallotFormatter): string | null {
  if (!('election' in message)) {
    const body = messageBody(message, ballotText);
    return body === null ? null : `${body}${decreeTerm('decree' in message ? message.decree : null)}`;
  }
  const candidate = 'candidate' in message ? ` ${message.candidate}` : '';
  return `${message.type === 'start' ? 'START' : message.type}${candidate} of election ${message.election}`;
}

function messageBody(message: Message, ballotText: BallotFormatter): string | null {
  switch (message.type) {
    case 'request':
      return `request ${message.value}`;
    case 'prepare':
      return `prepare ${ballotText(message.ballot)}`;
    case 'promise':
      return message.accepted === null
        ? `promise ${ballotText(message.ballot)}`
        : `promise ${ballotText(message.ballot)} (accepted ${proposalTerm(message.accepted, ballotText)})`;
    case 'accept':
    case 'accepted':
    case 'decision':
      return `${message.type} ${proposalTerm(message.proposal, ballotText)}`;
    case 'rejected':
      return `rejected ${ballotText(message.ballot)} (promised ${ballotText(message.promised)})`;
    case 'start-query':
    case 'decision-ack':
    case 'query':
      return message.type;
    default:
      return null;
  }
}

function formatDecreeTimer(timer: Timer, ballotText: BallotFormatter): string | null {
  switch (timer.type) {
    case 'token-resend':
      return `token-resend ${timer.candidate} of election ${timer.election}`;
    case 'election-silence':
      return `${timer.type} of election ${timer.election}`;
    case 'announce-resend':
      return `${timer.type} ${timer.saying} of election ${timer.election}`;
    case 'start-query':
      return timer.type;
    case 'phase-resend':
      return `${timer.type} ${ballotText(timer.ballot)} ${timer.repeating}${decreeTerm(timer.decree)}`;
    case 'back-off':
      return `${timer.type} ${ballotText(timer.ballot)}${decreeTerm(timer.decree)}`;
    case 'request-due':
    case 'request-retry':
    case 'decision-resend':
    case 'learn-query':
      return `${timer.type}${decreeTerm(timer.decree)}`;
    default:
      return null;
  }
}

/** The line that `cluster` prints if the size of a quorum is given. */
export const quorumSizeLine = (quorum: number, acceptors: number): string =>
  quorumsIntersect({ phase1: quorum, phase2: quorum }, acceptors)
    ? `${quorum} of the ${acceptors} ${quorum === 1 ? 'is' : 'are'} a quorum, ` +
      `and any two quorums have a member in common`
    : `a quorum needs only ${quorum} of the ${acceptors} votes. That is too few: two quorums with no member in ` +
      'common could choose different values';
