/** Explains the steps that the referee has found wrong: what the rule requires, and what the node did instead. */
import { type Ballot, isSameBallot, type NodeId } from '../../../../paxos/ballot.js';
import type { Message } from '../../../../paxos/message.js';
import type { Offer } from '../../../../views/trace/judgement.js';
import { hasEvent } from '../../../../views/trace/step-events.js';
import { findSentMessage } from '../../../../views/trace/step.js';
import { formatQuantity, valueWords } from '../../../../views/words/words.js';
import { chosenValuesText, nodeNames, type StepToExplain } from './explanation-words.js';

/** The step's message, if it has one. */
type Received = { readonly from: NodeId; readonly message: Message | null };

/** Returns null for a correct step. Call this function first: other explanations assume that nodes follow the rules. */
export function explainWrongStep(step: StepToExplain): string[] | null {
  const { node, input } = step.record;
  const received = input.type === 'message' ? input : { from: node, message: null };
  return (
    explainUnprovenDecision(step, received) ??
    explainWrongOffer(step, received) ??
    explainUnsavedBallot(step) ??
    explainBluff(step, received) ??
    explainFalseDecision(step, received)
  );
}

function explainUnprovenDecision(step: StepToExplain, { from, message }: Received): string[] | null {
  const { belief } = step.judgement;
  if (belief?.type !== 'too-few-votes') return null;
  const { proposal, voters, pretenders, needed } = belief;
  const value = valueWords(proposal.value);
  const self = step.label(step.record.node);
  if (message?.type === 'promise') {
    return [
      `${step.label(from)}'s promise reports a vote for ${value}, so ${self} believes that ${value} is chosen. ` +
        `But a reported vote is no proof: ${self} would need "accepted" messages from a quorum ` +
        `(${formatQuantity(needed, 'acceptor')}).`,
    ];
  }
  const causes: string[] = [];
  if (message?.type === 'accepted' && message.proposal.value !== proposal.value)
    causes.push(`${self} wrongly counts ${step.label(from)}'s vote for ${valueWords(message.proposal.value)}.`);
  if (pretenders.length > 0) causes.push(`${nodeNames(step, pretenders)} replied "accepted" without voting.`);
  const held = voters.length === 0 ? 'none' : `only ${voters.length} (from ${nodeNames(step, voters)})`;
  return [
    ...causes,
    `${self} concludes too early that ${value} is chosen in ballot ${step.ballotText(proposal.ballot)}. ` +
      `${self} needs ${formatQuantity(needed, 'vote')} for ${value} in this ballot, but has ${held}.`,
  ];
}

function explainWrongOffer(step: StepToExplain, received: Received): string[] | null {
  const { offer } = step.judgement;
  switch (offer?.type) {
    case 'too-few-promises':
      return explainMissingPromises(step, offer, received);
    case 'wrong-value':
      return explainIgnoredReport(step, offer);
    case 'second-value':
      return [
        `${step.label(step.record.node)} resends the accept message, but with ${valueWords(offer.proposal.value)} ` +
          `instead of ${valueWords(offer.first)}. ` +
          `Ballot ${step.ballotText(offer.proposal.ballot)} now has two values, which Paxos forbids.`,
      ];
    default:
      return null;
  }
}

function explainMissingPromises(
  step: StepToExplain,
  { proposal, promisers, needed }: Offer & { type: 'too-few-promises' },
  received: Received,
): string[] {
  const { node } = step.record;
  const self = step.label(node);
  const cause = explainWrongPromise(step, received, proposal.ballot);
  const noun = cause.length === 0 ? 'promise' : 'valid promise';
  let held = `with only ${formatQuantity(promisers.length, noun)} (from ${nodeNames(step, promisers)})`;
  if (promisers.length === 0) held = `without any ${noun} for this ballot`;
  else if (promisers.every((each) => each === node)) held = `with only ${self}'s own promise`;
  return [
    ...cause,
    `${cause.length === 0 ? '' : 'So '}${self} proposes ${valueWords(proposal.value)} ` +
      `in ballot ${step.ballotText(proposal.ballot)} ${held}. Paxos requires ${formatQuantity(needed, 'promise')} first.`,
    `Without a quorum of promises, ${self} cannot know whether another value is already chosen.`,
  ];
}

function explainWrongPromise(step: StepToExplain, { from, message }: Received, ballot: Ballot): string[] {
  const self = step.label(step.record.node);
  const sender = step.label(from);
  if (message?.type === 'rejected') return [`${self} wrongly counts ${sender}'s rejection as a promise.`];
  if (message?.type !== 'promise' || isSameBallot(message.ballot, ballot)) return [];
  return [`${self} wrongly counts ${sender}'s promise for a different ballot (${step.ballotText(message.ballot)}).`];
}

function explainIgnoredReport(
  step: StepToExplain,
  { proposal, report, reports }: Offer & { type: 'wrong-value' },
): string[] {
  const value = valueWords(report.vote.value);
  const self = step.label(step.record.node);
  const reporter = step.label(report.from);
  const votedIn = step.ballotText(report.vote.ballot);
  const reported =
    reports.length > 1
      ? `Several promises report a vote. ${reporter}'s vote for ${value} has the highest ballot, ${votedIn}`
      : `${reporter} reports a vote for ${value} in ballot ${votedIn}`;
  return [
    `${self} has a quorum of promises. ${reported}. So ${value} may already be chosen, and ${self} must propose it.`,
    `Instead, ${self} proposes ${valueWords(proposal.value)}.`,
  ];
}

function explainUnsavedBallot({ judgement: { opened }, record, label, ballotText }: StepToExplain): string[] | null {
  if (opened === null || hasEvent(record, 'began-round')) return null;
  const self = label(record.node);
  return [
    `${self} starts ballot ${ballotText(opened)} without writing it to disk. ` +
      `After a crash, ${self} might reuse this ballot for a different value.`,
  ];
}

function explainBluff({ judgement, record, label }: StepToExplain, { from }: Received): string[] | null {
  const decision = judgement.bluffs ? findSentMessage(record, 'decision') : null;
  if (decision === null) return null;
  const self = label(record.node);
  return [
    `${self} does not know the decision, but tells ${label(from)} ` +
      `that ${valueWords(decision.proposal.value)} is chosen. ` +
      `${self} treats a single vote as if it were a decision.`,
  ];
}

function explainFalseDecision(step: StepToExplain, { from, message }: Received): string[] | null {
  const { statusBefore, record } = step;
  const { belief } = step.judgement;
  const isForged = belief?.type === 'unconfirmed' && message?.type === 'decision' && !statusBefore.isPaxosIntact;
  if (belief?.type !== 'misled' && !isForged) return null;
  const truth = statusBefore.chosenProposals.length === 0 ? 'nothing is' : chosenValuesText(statusBefore);
  return [
    `${step.label(from)} claims that ${valueWords(belief.proposal.value)} is chosen, and ${step.label(record.node)} ` +
      `believes it. In fact, ${truth} chosen.`,
  ];
}
