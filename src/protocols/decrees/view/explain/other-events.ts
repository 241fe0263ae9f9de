/** Explains submitted values, timers, decisions, queries, crashes and restarts: all steps except promises and votes. */
import { type Ballot, compareBallots, type NodeId } from '../../../../paxos/ballot.js';
import { isLogTimer, type Timer } from '../../../../paxos/effect.js';
import type { Message, SingleDecreeMessage } from '../../../../paxos/message.js';
import type { ProcessRecord } from '../../../../schema/trace.js';
import { messageNoun } from '../../../../views/words/message-words.js';
import { chosenValuesText, knownDecisionText, type StepToExplain, nodeNames } from './explanation-words.js';
import { createNodeView } from '../../../../views/cluster/node-steps.js';
import type { NodeView } from '../../../../views/trace/node-view.js';
import type { VotingStatus } from './voting-status.js';
import { formatQuantity, formatList, valueWords } from '../../../../views/words/words.js';
import { findSentMessage, hasEffect, receiversOf } from '../../../../views/trace/step.js';
import { hasEvent, readDisk } from '../../../../views/trace/step-events.js';
import type { Naming } from '../../../../views/sentences/sentence.js';
import { applyEvent } from '../node-steps.js';

export function explainSubmit(step: StepToExplain, value: string, proposer: NodeId | null): string[] {
  const { record, statusBefore } = step;
  const self = step.label(record.node);
  const isSelf = receiversOf(step.record, 'request').includes(record.node);
  const to = isSelf || proposer === null ? '' : `, and asks ${step.label(proposer)} to propose that value`;
  const irony =
    statusBefore.chosenProposals.length > 0 && !statusBefore.hasLearned(record.node) && !statusBefore.isChosen(value);
  const late = irony ? ` ${self} does not know that ${chosenValuesText(statusBefore)} already chosen.` : '';
  return [`${self} wants ${valueWords(value)} to be chosen${to}.${late}`];
}

/** Explains what a proposer does when a client asks it to propose `value`. */
export function explainRequest(step: StepToExplain, from: NodeId, value: string): string[] {
  const { record, statusBefore } = step;
  const self = step.label(record.node);
  if (receiversOf(step.record, 'decision').length > 0) {
    return from === record.node
      ? [`${self} already ${knownDecisionText(step, record.node)}: there is nothing left to propose.`]
      : [
          `${self} ${knownDecisionText(step, record.node)}. So ${self} does not propose ${valueWords(value)}, ` +
            `and tells ${step.label(from)} the decision.`,
        ];
  }
  if (statusBefore.hasLearned(record.node)) {
    return [`${self} ${knownDecisionText(step, record.node)}; there is nothing left to propose.`];
  }
  if (statusBefore.clusterView.nodes.get(record.node)?.mustAbstain === true) {
    return [
      `${self} must not propose, because ${self}'s disk was lost. ` +
        `Without the disk, ${self} might reuse an old ballot for a different value.`,
    ];
  }
  if (!hasEvent(step.record, 'began-round')) {
    const own = statusBefore.requestedValues.get(record.node);
    const kept = own === undefined || own === value ? '' : `, and keeps its earlier value ${valueWords(own)}`;
    return [
      `${self} is asked to propose ${valueWords(value)}, but already has a ballot in progress. ` +
        `So ${self} starts no new ballot${kept}.`,
    ];
  }
  return explainNewBallot(step);
}

/** Explains the beginning of phase 1. */
function explainNewBallot(step: StepToExplain): string[] {
  const { record } = step;
  const prepare = findSentMessage(record, 'prepare');
  if (prepare === null) return [];
  const self = step.label(record.node);
  const ballot = step.ballotText(prepare.ballot);
  const asked = receiversOf(step.record, 'prepare');
  const unused = step.statusBefore.isPaxosIntact ? ', which nobody has used yet,' : ',';
  const asking = `${self} picks ballot ${ballot}${unused} and sends a prepare message to`;
  return [`${asking} ${nodeNames(step, asked)} (phase 1). A prepare asks for a promise, but names no value yet.`];
}

export function explainTimer(step: StepToExplain, timer: Timer): string[] {
  const { record } = step;
  const self = step.label(record.node);
  const others = (type: 'prepare' | 'accept' | 'decision' | 'query'): string =>
    nodeNames(step, receiversOf(step.record, type));
  if (record.effects.length === 0) return [`${self}'s timer fires, but ${self} no longer needs this timer.`];
  if (isLogTimer(timer)) return []; // Replicated-log timers never occur in single-decree Paxos.
  switch (timer.type) {
    case 'back-off':
      return [`${self} ${retryText(step)}.`, ...explainNewBallot(step)];
    case 'phase-resend':
      if (timer.repeating === 'decision')
        return [`${others('decision')} may have missed the votes, so ${self} sends the decision.`];
      if (timer.repeating === 'prepare') {
        return [
          `${self} got no answer from ${others('prepare')}, and sends the prepare message again. ` +
            'A duplicate does no harm: the acceptor just answers again.',
        ];
      }
      return [
        `${self} got no answer from ${others('accept')}, and sends the accept message again. ` +
          'A duplicate does no harm: the acceptor just answers again.',
      ];
    case 'decision-resend':
      return [`${self} got no confirmation from ${others('decision')}, and sends the decision again.`];
    case 'learn-query':
      return [`${self} does not know the decision yet, and asks ${others('query')} what was decided.`];
    case 'request-due': {
      const submit = record.effects.find((effect) => effect.type === 'submit');
      if (submit === undefined) return [];
      return [
        `${self} sends a request to propose ${valueWords(submit.value)}.`,
        ...(hasEvent(step.record, 'began-round') ? explainNewBallot(step) : []),
      ];
    }
    case 'request-retry':
      return hasEffect(step.record, 'failover')
        ? [`${self} got no answer to the request, and sends it to another proposer.`]
        : [
            `${self} has not heard of a decision yet, and sends the request again.`,
            ...(hasEvent(step.record, 'began-round') ? explainNewBallot(step) : []),
          ];
    default:
      return []; // The timers of the election are not part of Paxos.
  }
}

function retryText(step: StepToExplain): string {
  const tally = step.statusBefore.progressByProposer.get(step.record.node);
  if (tally === undefined || tally.phase === 'backing off') return 'tries again';
  const left = `gives up ballot ${step.ballotText(tally.ballot)}`;
  return `${left}. This is safe, because acceptors keep any votes that they cast in that ballot`;
}

export function explainDecision(
  step: StepToExplain,
  from: NodeId,
  { proposal }: Extract<SingleDecreeMessage, { type: 'decision' }>,
): string[] {
  const { record, statusBefore } = step;
  const self = step.label(record.node);
  const known = statusBefore.clusterView.nodes.get(record.node)?.decidedProposal?.value;
  if (known !== undefined) {
    const isSound = known === proposal.value && (statusBefore.isPaxosIntact || statusBefore.isChosen(known));
    const belief = isSound ? 'knows this decision' : `believes that ${valueWords(known)} is chosen`;
    return [`${self} already ${belief}, and only sends ${step.label(from)} a confirmation.`];
  }
  const own = statusBefore.requestedValues.get(record.node);
  const phase = statusBefore.progressByProposer.get(record.node)?.phase;
  const isAtIt = own !== undefined && own !== proposal.value && phase !== undefined && phase !== 'chosen';
  const end = isAtIt ? ` So ${self} gives up on the value ${valueWords(own)}.` : '';
  return [`${self} learns from ${step.label(from)} that ${valueWords(proposal.value)} is chosen.${end}`];
}

/**
 * Explains the reply to a query. Learners and proposers reply with the decision, acceptors with the proposal that they
 * accepted.
 */
export function explainQuery(step: StepToExplain, from: NodeId): string[] {
  const self = step.label(step.record.node);
  const who = step.label(from);
  if (receiversOf(step.record, 'decision').length > 0)
    return [`${self} ${knownDecisionText(step, step.record.node)}, and sends that decision to ${who}.`];
  const inquiry = hasEvent(step.record, 'began-round')
    ? [`To find out, ${self} starts a new ballot: the promises will show which values the acceptors voted for.`]
    : [];
  if (receiversOf(step.record, 'accepted').length > 0) {
    return [
      `${who} asks ${self} what was decided. ${self} does not know, and can only report an earlier vote. ` +
        'A vote is not yet a decision.',
      ...inquiry,
    ];
  }
  return [`${who} asks ${self} what was decided. ${self} does not know, and so cannot answer now.`, ...inquiry];
}

/** Explains what the disk still contains after a restart, and what is lost. */
export function explainRestart(step: StepToExplain): string[] {
  const { record } = step;
  const { input } = record;
  if (input.type !== 'boot' || input.incarnation === 1) return [];
  const self = step.label(record.node);
  const before = step.statusBefore.clusterView.nodes.get(record.node);
  if (!input.canVote) {
    if (!before?.roles.some((role) => role === 'acceptor' || role === 'proposer'))
      return [`${self} restarts with an empty disk, and remembers nothing.`];
    return [
      `With an empty disk, ${self} has forgotten all earlier promises and ballots. ` +
        `So ${self} must not vote or propose any more.`,
    ];
  }
  const { decree } = step.statusBefore;
  const disk = createNodeView(record.node, self, []);
  const recovered = readDisk(input.recovered);
  for (const event of recovered) applyEvent(disk, event, decree);
  const kept = durableStateTexts(disk, step);
  if (disk.decidedProposal !== null) kept.push(`the decision for ${valueWords(disk.decidedProposal.value)}`);
  const { promisedBallot = null, acceptedProposal = null } = before ?? {};
  const lost = {
    promisedBallot: isForgotten(promisedBallot, disk.promisedBallot) ? promisedBallot : null,
    acceptedProposal: isForgotten(acceptedProposal?.ballot, disk.acceptedProposal?.ballot) ? acceptedProposal : null,
  };
  const gone = durableStateTexts(lost, step);
  if (gone.length > 0) {
    const forgotten = `${self} has forgotten ${gone.length === 1 ? 'it' : 'both'}`;
    const left = kept.length === 0 ? '' : ` ${self} remembers only ${formatList(kept)}.`;
    return [
      `${self} restarts. The disk lacks ${formatList(gone)}, so ${forgotten}.${left}`,
      `That is dangerous: Paxos relies on ${self} to remember every promise and vote.`,
    ];
  }
  const what = kept.length === 0 ? 'holds no promise and no vote' : `still holds ${formatList(kept)}`;
  const finds = `${self} restarts. The disk ${what}.`;
  const used = recovered.findLast((event) => event.type === 'began-round');
  // A node that knows the decision starts no new ballot.
  if (used === undefined || disk.decidedProposal !== null) return [finds];
  const ballot = step.ballotText({ round: used.round, node: record.node });
  const last = `${self}'s last ballot (${ballot})`;
  const next = `So ${self} will pick a higher ballot next time.`;
  return kept.length === 0
    ? [`${self} restarts. The disk holds ${last}, but no promise or vote.`, next]
    : [finds, `The disk also holds ${last}. ${next}`];
}

/** The disk may be ahead of the trace, if the node crashed right after a write. Then nothing is forgotten. */
const isForgotten = (before?: Ballot | null, onDisk?: Ballot | null): boolean =>
  before != null && (onDisk == null || compareBallots(onDisk, before) < 0);

function durableStateTexts(
  { promisedBallot, acceptedProposal }: Pick<NodeView, 'promisedBallot' | 'acceptedProposal'>,
  { ballotText }: Naming,
): string[] {
  return [
    ...(promisedBallot === null ? [] : [`the promise for ballot ${ballotText(promisedBallot)}`]),
    ...(acceptedProposal === null
      ? []
      : [`the vote for ${valueWords(acceptedProposal.value)} in ballot ${ballotText(acceptedProposal.ballot)}`]),
  ];
}

export function explainProcessEvent(
  { subject, event }: ProcessRecord,
  statusBefore: VotingStatus,
  naming: Naming,
): string[] {
  const self = naming.label(subject);
  switch (event.type) {
    case 'exited': {
      const tally = statusBefore.progressByProposer.get(subject);
      const lost =
        tally === undefined || tally.promisedBy.length === 0
          ? ''
          : `, including the answers received for ballot ${naming.ballotText(tally.ballot)}`;
      return [`${self} crashes and loses everything that is not on disk${lost}.`];
    }
    case 'paused':
      return [`${self} is paused: messages to ${self} wait in a queue until ${self} resumes.`];
    case 'resumed':
      return [`${self} resumes, and first reads the messages that arrived during the pause.`];
    default:
      return [];
  }
}

/** A message that the user delivered, dropped, duplicated or held in the playground. */
export type ManuallyMovedMessage = { readonly from: NodeId; readonly to: NodeId; readonly message: Message };

/** Explains what the loss of these messages means. Returns one explanation for each message type. */
export function explainLostMessages(lost: readonly ManuallyMovedMessage[], naming: Naming): string[] {
  return [...new Set(lost.map(({ message }) => message.type))].map((type) => {
    const copies = lost.filter(({ message }) => message.type === type);
    const from = nodeNames(naming, new Set(copies.map((copy) => copy.from)));
    const to = nodeNames(naming, new Set(copies.map((copy) => copy.to)));
    // For a single prepare or accept, explain only the consequence. The `drop` command has already reported the loss.
    if (copies.length === 1 && (type === 'prepare' || type === 'accept')) {
      const answer = type === 'prepare' ? 'promise' : 'vote in';
      if (from === to)
        return `${from}'s own copy of the ${messageNoun(type)} is lost, so ${from} cannot ${answer} the ballot yet.`;
      return `${to} never gets ${from}'s ${messageNoun(type)}, and so cannot answer it.`;
    }
    if (new Set(copies.map((copy) => copy.from)).size > 1) {
      const messages = formatQuantity(copies.length, messageNoun(type));
      const receivers = type === 'prepare' || type === 'accept' ? 'their receivers' : to;
      return `The network loses ${messages}. ${lossConsequence(type, from, receivers)}.`;
    }
    const [noun, verb] =
      copies.length === 1
        ? [`The ${messageNoun(type)}`, 'is']
        : [formatQuantity(copies.length, messageNoun(type)), 'are'];
    return `${noun} from ${from} ${verb} lost on the way to ${to}. ${lossConsequence(type, from, to)}.`;
  });
}

function lossConsequence(type: string, from: string, to: string): string {
  switch (type) {
    case 'prepare':
    case 'accept':
      return `So ${to} cannot answer`;
    case 'promise':
      return `Even so, ${from} must keep the promise and reject lower ballots`;
    case 'accepted':
      return 'A vote still counts even if nobody hears of it';
    case 'rejected':
      return `So ${to} will not hear of the higher ballot, and will try again later`;
    case 'decision':
      return `That undoes no decision, and ${to} can ask for it later`;
    case 'query':
      return `${from} will ask for the decision again later`;
    default:
      return 'A sender that is still running will try again if it needs an answer';
  }
}
