/**
 * Explains steps that break a rule of Paxos: what the rule requires, and what the node did instead. The explanations
 * use only the trace, never the name of an injected bug. Each function returns null for a correct step.
 */
import { type Ballot, isSameBallot, type NodeId, type Proposal } from '../../../../paxos/ballot.js';
import type { Input } from '../../../../paxos/effect.js';
import type { Message } from '../../../../paxos/message.js';
import { chosenValuesText, type StepToExplain, nodeNames } from './explanation-words.js';
import { highestProposalInPromises, type ProposalInPromise } from './voting-status.js';
import { findSentMessage, hasEffect } from '../../../../views/trace/step.js';
import { formatQuantity, valueWords } from '../../../../views/words/words.js';
import { hasEvent, readEffect } from '../../../../views/trace/step-events.js';

/**
 * Explains a step that breaks a rule of Paxos. Call this function first: all other explanations assume that nodes
 * follow the rules.
 */
export function explainWrongStep(step: StepToExplain, input: Input): string[] | null {
  const message = input.type === 'message' ? input.message : null;
  const subject = input.type === 'timer' ? input.timer : message;
  if (subject !== null && 'decree' in subject && subject.decree !== step.statusBefore.decree) return null;
  const from = input.type === 'message' ? input.from : step.record.node;
  return (
    explainUnprovenDecision(step, from, message) ??
    explainWrongProposal(step, from, message) ??
    explainUnsavedBallot(step, input) ??
    explainSecondValue(step, input) ??
    explainFalseQueryReply(step, from, message) ??
    explainFalseDecision(step, from, message)
  );
}

/** Explains a wrong step: the node considers a value chosen, although it lacks a quorum of votes. */
function explainUnprovenDecision(step: StepToExplain, from: NodeId, message: Message | null): string[] | null {
  const { record, statusBefore } = step;
  const learned = record.effects.map(readEffect).filter((event) => event.type === 'learned');
  const belief = learned.find(({ counted, decree }) => counted && decree === statusBefore.decree);
  if (belief === undefined) return null;
  const { ballot, value } = belief.proposal;
  const vote = message?.type === 'accepted' ? message.proposal : null;
  const isVote = vote !== null && isSameBallot(vote.ballot, ballot) && vote.value === value;
  const received = statusBefore.votesReceivedBy(record.node, belief.proposal);
  const voters = [...new Set([...received, ...(isVote ? [from] : [])])];
  if (voters.length >= statusBefore.quorumSize) return null;
  const self = step.label(record.node);
  const what = `${self} concludes too early that ${valueWords(value)} is chosen in ballot ${step.ballotText(ballot)}`;
  const needed = `"accepted" messages from a quorum (${formatQuantity(statusBefore.quorumSize, 'acceptor')})`;
  if (message?.type === 'promise') {
    return [
      `${step.label(from)}'s promise reports a vote for ${valueWords(value)}, ` +
        `so ${self} believes that ${valueWords(value)} is chosen. ` +
        `But a reported vote is no proof: ${self} would need ${needed}.`,
    ];
  }
  const votes = `${formatQuantity(statusBefore.quorumSize, 'vote')} for ${valueWords(value)} in this ballot`;
  const held = voters.length === 0 ? 'none' : `only ${voters.length} (from ${nodeNames(step, voters)})`;
  const miscounted =
    vote === null || vote.value === value
      ? []
      : [`${self} wrongly counts ${step.label(from)}'s vote for ${valueWords(vote.value)}.`];
  return [...miscounted, `${what}. ${self} needs ${votes}, but has ${held}.`];
}

/** Explains a wrong proposal: the node lacks a quorum of promises, or ignores the value that the promises require. */
function explainWrongProposal(step: StepToExplain, from: NodeId, message: Message | null): string[] | null {
  const { record, statusBefore } = step;
  const propose = record.effects.find((effect) => effect.type === 'propose');
  if (propose === undefined || propose.decree !== statusBefore.decree) return null;
  const { proposal } = propose;
  const self = step.label(record.node);
  const ballot = step.ballotText(proposal.ballot);
  const known = statusBefore.progressByProposer.get(record.node);
  const tally = known !== undefined && isSameBallot(known.ballot, proposal.ballot) ? known : null;
  const promise = message?.type === 'promise' && isSameBallot(message.ballot, proposal.ballot) ? message : null;
  const promises = [...new Set([...(tally?.promisedBy ?? []), ...(promise === null ? [] : [from])])];
  if (promises.length < statusBefore.quorumSize) {
    const cause = explainWrongPromise(step, from, message, proposal.ballot);
    const noun = cause.length === 0 ? 'promise' : 'valid promise';
    const held =
      promises.length === 0
        ? `without any ${noun} for this ballot`
        : promises.every((node) => node === record.node)
          ? `with only ${self}'s own promise`
          : `with only ${formatQuantity(promises.length, noun)} (from ${nodeNames(step, promises)})`;
    return [
      ...cause,
      `${cause.length === 0 ? '' : 'So '}${self} proposes ${valueWords(proposal.value)} in ballot ${ballot} ${held}. ` +
        `Paxos requires ${formatQuantity(statusBefore.quorumSize, 'promise')} first.`,
      `Without a quorum of promises, ${self} cannot know whether another value is already chosen.`,
    ];
  }
  const late = promise?.accepted == null ? [] : [{ reporter: from, proposal: promise.accepted }];
  return explainIgnoredPromise(step, proposal, [...(tally?.proposalsInPromises ?? []), ...late]);
}

function explainWrongPromise(step: StepToExplain, from: NodeId, message: Message | null, ballot: Ballot): string[] {
  const self = step.label(step.record.node);
  const sender = step.label(from);
  if (message?.type === 'rejected') return [`${self} wrongly counts ${sender}'s rejection as a promise.`];
  if (message?.type !== 'promise' || isSameBallot(message.ballot, ballot)) return [];
  return [`${self} wrongly counts ${sender}'s promise for a different ballot (${step.ballotText(message.ballot)}).`];
}

function explainIgnoredPromise(
  step: StepToExplain,
  proposal: Proposal,
  reports: readonly ProposalInPromise[],
): string[] | null {
  const highest = highestProposalInPromises(reports);
  if (highest === null || highest.proposal.value === proposal.value) return null;
  const { value, ballot } = highest.proposal;
  const self = step.label(step.record.node);
  const reporter = step.label(highest.reporter);
  const votedIn = step.ballotText(ballot);
  const reported =
    reports.length > 1
      ? `Several promises report a vote. ${reporter}'s vote for ${valueWords(value)} has the highest ballot, ${votedIn}`
      : `${reporter} reports a vote for ${valueWords(value)} in ballot ${votedIn}`;
  return [
    `${self} has a quorum of promises. ${reported}. ` +
      `So ${valueWords(value)} may already be chosen, and ${self} must propose it.`,
    `Instead, ${self} proposes ${valueWords(proposal.value)}.`,
  ];
}

/** Explains that the node begins phase 1 before its ballot is on disk. */
function explainUnsavedBallot(step: StepToExplain, input: Input): string[] | null {
  const isResend = input.type === 'timer' && input.timer.type === 'phase-resend';
  const prepare = findSentMessage(step.record, 'prepare');
  if (prepare === null || isResend || hasEvent(step.record, 'began-round')) return null;
  const self = step.label(step.record.node);
  const ballot = step.ballotText(prepare.ballot);
  return [
    `${self} starts ballot ${ballot} without writing it to disk. ` +
      `After a crash, ${self} might reuse this ballot for a different value.`,
  ];
}

/** Explains that the node proposes a second value in one ballot. */
function explainSecondValue(step: StepToExplain, input: Input): string[] | null {
  const accept = findSentMessage(step.record, 'accept');
  const first = step.statusBefore.progressByProposer.get(step.record.node)?.proposal ?? null;
  if (input.type !== 'timer' || accept === null || first === null || hasEffect(step.record, 'propose')) return null;
  if (!isSameBallot(accept.proposal.ballot, first.ballot) || accept.proposal.value === first.value) return null;
  const ballot = step.ballotText(first.ballot);
  const self = step.label(step.record.node);
  return [
    `${self} resends the accept message, but with ${valueWords(accept.proposal.value)} ` +
      `instead of ${valueWords(first.value)}. ` +
      `Ballot ${ballot} now has two values, which Paxos forbids.`,
  ];
}

/** Explains a wrong step: the node has not learned any decision, but answers a query as if it had. */
function explainFalseQueryReply(step: StepToExplain, from: NodeId, message: Message | null): string[] | null {
  const decision = findSentMessage(step.record, 'decision');
  if (message?.type !== 'query' || decision === null || step.statusBefore.hasLearned(step.record.node)) return null;
  const self = step.label(step.record.node);
  return [
    `${self} does not know the decision, but tells ${step.label(from)} ` +
      `that ${valueWords(decision.proposal.value)} is chosen. ` +
      `${self} treats a single vote as if it were a decision.`,
  ];
}

/** Explains that the node believes a value is decided, although no quorum has accepted it. */
function explainFalseDecision(step: StepToExplain, from: NodeId, message: Message | null): string[] | null {
  const { statusBefore, record } = step;
  if (message?.type !== 'decision' || message.decree !== statusBefore.decree || !hasEffect(step.record, 'decide'))
    return null;
  const { value } = message.proposal;
  if (statusBefore.isChosen(value)) return null;
  const truth = statusBefore.chosenProposals.length === 0 ? 'nothing is' : chosenValuesText(statusBefore);
  return [
    `${step.label(from)} claims that ${valueWords(value)} is chosen, and ${step.label(record.node)} believes it. ` +
      `In fact, ${truth} chosen.`,
  ];
}
