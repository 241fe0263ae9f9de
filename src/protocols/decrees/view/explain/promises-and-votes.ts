/** Explains the two phases of Paxos: how proposers and acceptors react to each other's messages. */
import {
  type Ballot,
  compareBallots,
  isSameBallot,
  isSameProposal,
  type NodeId,
  type Proposal,
} from '../../../../paxos/ballot.js';
import type { SingleDecreeMessage } from '../../../../paxos/message.js';
import {
  chosenValuesText,
  knownDecisionText,
  nodeNames,
  type StepToExplain,
  valueWithSubmitter,
} from './explanation-words.js';
import type { BallotProgress } from './voting-status.js';
import type { Offer, Report } from '../../../../views/trace/judgement.js';
import { formatList, formatQuantity, proposalWords, valueWords } from '../../../../views/words/words.js';
import { findSentMessage, hasEffect, receiversOf } from '../../../../views/trace/step.js';
import { hasEvent } from '../../../../views/trace/step-events.js';

type PromiseMessage = Extract<SingleDecreeMessage, { type: 'promise' }>;

export function explainPromise(step: StepToExplain, from: NodeId, { ballot, accepted }: PromiseMessage): string[] {
  const { record, statusBefore } = step;
  const self = step.label(record.node);
  const sender = step.label(from);
  const tally = statusBefore.progressByProposer.get(record.node);
  const bound = `Even so, ${sender} must keep the promise and reject ballots below ${step.ballotText(ballot)}.`;
  if (tally === undefined) return [`${self} has no ballot in progress, and so ignores this promise.`];
  if (!isSameBallot(ballot, tally.ballot)) {
    const now = step.ballotText(tally.ballot);
    return [
      `${sender}'s promise for ballot ${step.ballotText(ballot)} ` +
        `${statusBefore.isPaxosIntact ? 'does' : 'must'} not count: ` +
        `${self} has moved on to ballot ${now}.`,
    ];
  }
  if (tally.phase === 'backing off') {
    return [`${sender}'s promise comes too late: ${self} has given up ballot ${step.ballotText(ballot)}. ${bound}`];
  }
  if (tally.phase !== 'preparing') {
    if (tally.phase === 'over')
      return [`${self} already knows which value is chosen, and ignores ${sender}'s promise. ${bound}`];
    const late = `${sender}'s promise comes too late: ${self} already has a quorum and has proposed a value.`;
    if (accepted === null) return [`${late} ${bound}`];
    const { value } = accepted;
    const ignores = statusBefore.isPaxosIntact ? 'ignores' : 'must ignore';
    const ignored = `The promise reports a vote for ${valueWords(value)}, but ${self} ${ignores} that vote.`;
    const safe =
      ` This is safe. Any two quorums overlap, so ${self} has already heard of any value ` +
      'that was chosen in a lower ballot.';
    return [`${late} ${ignored}${statusBefore.isPaxosIntact ? safe : ''}`];
  }
  if (tally.promisedBy.includes(from)) {
    return [`${self} has counted ${sender}'s promise already: each acceptor counts only once.`];
  }
  if (accepted !== null && hasEffect(step.record, 'preempted')) {
    const vote = `${sender}'s promise reports a vote in the higher ballot ${step.ballotText(accepted.ballot)}`;
    return [`${vote}, so ${self} treats the promise as a rejection.`, explainPreemption(step, tally)];
  }
  const { offer } = step.judgement;
  return offer === null ? explainPromiseCount(step, tally, from, accepted) : explainProposal(step, offer);
}

function explainPromiseCount(
  step: StepToExplain,
  { promisedBy: earlier, proposalsInPromises, ballot }: BallotProgress,
  from: NodeId,
  reported: Proposal | null,
): string[] {
  const { record, statusBefore } = step;
  const promisedBy = [...earlier, from];
  const self = step.label(record.node);
  if (promisedBy.length > statusBefore.quorumSize)
    return [`${self} already has a quorum, and does not need ${step.label(from)}'s promise.`];
  if (promisedBy.length === statusBefore.quorumSize) {
    const why =
      ` ${self} started ballot ${step.ballotText(ballot)} only to find out whether a value is chosen. Nobody in ` +
      'this quorum reports a vote, and any two quorums overlap. So no value has been chosen in a lower ballot.';
    return [`${self} has a quorum of promises, but no value to propose.${statusBefore.isPaxosIntact ? why : ''}`];
  }
  const promises = formatQuantity(promisedBy.length, 'promise');
  const senders = nodeNames(step, promisedBy);
  const count = `${self} now has ${promises} (from ${senders}), and needs ${statusBefore.quorumSize} for a quorum.`;
  if (reported === null) return [count];
  const what = reportText(step, { from, vote: reported });
  if (proposalsInPromises.some(({ vote }) => compareBallots(vote.ballot, reported.ballot) > 0))
    return [count, `${what}, but another promise has reported a vote in a higher ballot.`];
  const unless = 'unless another promise reports a vote in a higher ballot';
  return [count, `${what}. So ${self} must propose ${valueWords(reported.value)}, ${unless}.`];
}

const reportText = ({ label, ballotText }: StepToExplain, { from, vote }: Report): string =>
  `${label(from)} reports a vote for ${proposalWords(vote, ballotText)}`;

function explainProposal(step: StepToExplain, offer: Offer): string[] {
  const { record, statusBefore } = step;
  const {
    promisers: promisedBy,
    reports,
    proposal: { ballot },
  } = offer;
  const self = step.label(record.node);
  if (offer.type === 'unconfirmed') return [`${self} proposes ${proposalWords(offer.proposal, step.ballotText)}.`];
  const noun = promisedBy.length === 1 ? 'a promise' : 'promises';
  const isOwn = promisedBy.length === 1 && promisedBy[0] === record.node;
  const promises = isOwn
    ? `${self}'s own promise is the only one needed`
    : `${noun} from ${nodeNames(step, promisedBy)}`;
  const quorum = `${self} has a quorum: ${promises}.`;
  const own = statusBefore.requestedValues.get(record.node) ?? null;
  if (!('report' in offer)) {
    const free = `${self} is free to propose ${own === null ? 'a value' : valueWords(own)}`;
    if (statusBefore.isPaxosIntact) {
      const none = 'No promise reports a vote, so no value has been chosen in a lower ballot.';
      const picks = own === null ? '' : `, and picks ${valueWords(own)}`;
      const overlap = 'Lower ballots cannot succeed later either, because this quorum now rejects them.';
      return [quorum, `${none} ${overlap} So ${self} may propose any value${picks}.`];
    }
    if (statusBefore.chosenProposals.length === 0) return [quorum, `No promise reports a vote, so ${free}.`];
    const wanted = own === null ? 'any value' : `the value ${valueWords(own)}`;
    const chosen = statusBefore.chosenProposals.length === 1 ? 'the value' : 'the values';
    const isChosenEarlier = statusBefore.chosenProposals.some((choice) => compareBallots(choice.ballot, ballot) < 0);
    const missed = isChosenEarlier
      ? ' In correct Paxos, one of these promises would report the chosen value, because any two quorums overlap.'
      : '';
    return [
      `A quorum has promised: ${nodeNames(step, promisedBy)}.`,
      `No promise reports a vote, so ${self} assumes that it is safe to propose ${wanted}. ` +
        `But ${chosen} ${chosenValuesText(statusBefore)} already chosen.${missed}`,
    ];
  }
  if (offer.type === 'torn') {
    const other = `${step.label(offer.rival.from)} reports a vote for ${valueWords(offer.rival.vote.value)}`;
    return [
      quorum,
      `${reportText(step, offer.report)}, but ${other} in the same ballot.`,
      `${self} cannot tell which value may already be chosen, and proposes ${valueWords(offer.proposal.value)}.`,
    ];
  }
  const proposal = offer.report.vote;
  const several = reports.length > 1 ? 'Only the vote with the highest ballot matters. ' : '';
  const reporters = reports.filter(({ vote }) => isSameProposal(vote, proposal)).map(({ from }) => from);
  const who = `${nodeNames(step, reporters)} ${reporters.length > 1 ? 'report' : 'reports'}`;
  const reported = `${several}${who} a vote for ${proposalWords(proposal, step.ballotText)}.`;
  const may = `This value may already be chosen`;
  const value = valueWithSubmitter(step, proposal.value, record.node);
  const notOwn = own === null || own === proposal.value ? '' : ` instead of ${valueWords(own)}`;
  return [quorum, reported, `${may}, so ${self} must propose ${value}${notOwn}.`];
}

export function explainAccepted(
  step: StepToExplain,
  from: NodeId,
  { proposal }: Extract<SingleDecreeMessage, { type: 'accepted' }>,
): string[] {
  const { record, statusBefore } = step;
  const self = step.label(record.node);
  const sender = step.label(from);
  const heard = statusBefore.votesReceivedBy(record.node, proposal);
  const ballot = step.ballotText(proposal.ballot);
  const told = receiversOf(step.record, 'decision');
  if (statusBefore.hasLearned(record.node)) {
    const hint =
      told.length === 0 ? '' : ` ${nodeNames(step, told)} may have missed the decision, so ${self} passes it on.`;
    return [`${self} already ${knownDecisionText(step, record.node)}.${hint}`];
  }
  if (heard.includes(from)) {
    return [`${self} has counted ${sender}'s vote already: each acceptor counts only once.`];
  }
  const voters = [...heard, from];
  if (step.judgement.belief !== null) {
    const names = nodeNames(step, voters);
    const quorum = `a quorum of votes for ${valueWords(proposal.value)} in ballot ${ballot} (from ${names})`;
    const spread = told.length === 0 ? '' : `, and tells ${nodeNames(step, told)}`;
    const value = valueWords(proposal.value);
    if (statusBefore.isPaxosIntact || statusBefore.isChosen(proposal.value))
      return [`${self} has ${quorum}. Now ${self} KNOWS that ${value} is chosen${spread}.`];
    return [
      `${self} has ${quorum}. So ${self} believes that ${value} is chosen${spread}.`,
      `But at least one of these votes is false: no quorum has really accepted ${value}.`,
    ];
  }
  const votes = `${formatQuantity(voters.length, 'vote')} for ${valueWords(proposal.value)} in ballot ${ballot}`;
  const count = `${self} now has ${votes} (from ${nodeNames(step, voters)})`;
  return [`${count}, and needs ${statusBefore.quorumSize} for a quorum.${explainUnlearnedChoice(step, proposal)}`];
}

/**
 * Returns a sentence saying that a value is already chosen, but that this node does not know yet. Returns an empty
 * string if no value is chosen.
 */
function explainUnlearnedChoice(
  { statusBefore, record, label, ballotText }: StepToExplain,
  proposal: Proposal,
): string {
  if (statusBefore.chosenProposals.length === 0) return '';
  const self = label(record.node);
  if (statusBefore.isChosen(proposal.value))
    return ` In fact, ${valueWords(proposal.value)} is already chosen, but ${self} does not know that yet.`;
  const chosen = `${chosenValuesText(statusBefore)} already chosen`;
  if (!statusBefore.isPaxosIntact) return ` ${self} does not know that ${chosen}.`;
  return (
    ` But ${chosen} in a higher ballot, so ballot ${ballotText(proposal.ballot)} will never get enough votes. ` +
    `${self} does not know that yet.`
  );
}

export function explainRejected(
  step: StepToExplain,
  from: NodeId,
  { ballot, promised }: Extract<SingleDecreeMessage, { type: 'rejected' }>,
): string[] {
  const { record, statusBefore } = step;
  const self = step.label(record.node);
  const sender = step.label(from);
  const tally = statusBefore.progressByProposer.get(record.node);
  const higher = step.ballotText(promised);
  if (tally !== undefined && hasEffect(step.record, 'preempted')) {
    return [
      `${self} hears that ${sender} rejected ballot ${step.ballotText(ballot)}, ` +
        `because ${sender} has promised a higher ballot (${higher}).`,
      explainPreemption(step, tally),
    ];
  }
  const heard = `${self} hears that ${sender} has promised ballot ${higher}, so ${self}'s next ballot will be higher.`;
  const isActive = tally?.phase === 'preparing' || tally?.phase === 'accepting';
  if (!isActive) return [heard];
  const rejected = step.ballotText(ballot);
  const current = step.ballotText(tally.ballot);
  if (isSameBallot(ballot, tally.ballot))
    return [`${self} hears that ${sender} rejected ballot ${rejected}, but ${self} does not give up this ballot.`];
  return [`${sender} rejected only ballot ${rejected}, so ${self} does not give up ballot ${current}.`, heard];
}

/**
 * Explains which of two ballots with the same round wins. The text starts with a space. It is empty if there is no tie.
 */
function sameRoundText(step: StepToExplain, higher: Ballot, lower: Ballot): string {
  if (higher.round !== lower.round || higher.node === lower.node) return '';
  const winner = step.label(higher.node);
  const loser = step.label(lower.node);
  // Within one round, the ballot with the higher node id wins. Mention ids only if the labels show them, as "p1" does.
  // A label like "Amy" does not.
  const isNumbered = winner.slice(1) === String(higher.node);
  const reason = isNumbered ? `${winner} has the higher number` : `${winner} always ranks above ${loser}`;
  return ` Both ballots are in round ${higher.round}, and ${winner} wins the tie because ${reason}.`;
}

function explainPreemption(step: StepToExplain, { ballot, proposal }: BallotProgress): string {
  const self = step.label(step.record.node);
  const name = step.ballotText(ballot);
  const next = 'will try a higher ballot after a random wait';
  const votes = proposal === null ? '' : ` Acceptors keep any votes that they cast in ballot ${name}.`;
  return `${self} gives up ballot ${name}, and ${next}.${votes}`;
}

// Explanations for an acceptor that receives a `prepare` or an `accept`.

export function explainPrepare(
  step: StepToExplain,
  from: NodeId,
  { ballot }: Extract<SingleDecreeMessage, { type: 'prepare' }>,
): string[] {
  const { record, statusBefore } = step;
  const self = step.label(record.node);
  const node = statusBefore.clusterView.nodes.get(record.node);
  const promised = node?.promisedBallot ?? null;
  const accepted = node?.acceptedProposal ?? null;
  const asked = step.ballotText(ballot);
  const rejection = findSentMessage(step.record, 'rejected');
  if (rejection !== null) {
    const why = `${self} has promised the higher ballot ${step.ballotText(rejection.promised)}`;
    return [`${self} rejects ballot ${asked}, because ${why}.${sameRoundText(step, rejection.promised, ballot)}`];
  }
  if (promised !== null && isSameBallot(promised, ballot)) {
    if (accepted !== null && isSameBallot(accepted.ballot, ballot))
      return [
        `${self} has already voted in ballot ${asked}, and a vote implies a promise. ${self} sends that promise.`,
      ];
    return [`${self} has already promised ballot ${asked} and repeats the promise: being asked twice does no harm.`];
  }
  const report = explainProposalInPromise(step, accepted);
  const what = from === record.node ? `ballot ${asked}` : `${step.label(from)}'s ballot ${asked}`;
  if (promised !== null && compareBallots(ballot, promised) < 0) {
    const higher = step.ballotText(promised);
    return [`${self} has already promised the higher ballot ${higher}, but wrongly promises ${what}.`, report];
  }
  if (!hasEvent(step.record, 'promised')) {
    return [`${self} promises ${what}, but does not write the promise to disk: a crash would erase it.`, report];
  }
  const promise = `${self} promises ${what}. From now on, ${self} must reject all lower ballots`;
  if (promised === null || promised.node === ballot.node) return [`${promise}.`, report];
  const earlier = `including ${step.ballotText(promised)}`;
  return [`${promise}, ${earlier}.${sameRoundText(step, ballot, promised)}`, report];
}

/** Explains what the promise reports about earlier votes, and whether the report is true. */
function explainProposalInPromise(step: StepToExplain, accepted: Proposal | null): string {
  const self = step.label(step.record.node);
  if (accepted === null) return `The promise reports that ${self} has accepted nothing so far.`;
  const truth = `${self} has accepted ${valueWords(accepted.value)} in ballot ${step.ballotText(accepted.ballot)}`;
  const told = findSentMessage(step.record, 'promise')?.accepted ?? null;
  if (told === null) return `${truth}, but wrongly leaves this vote out of the promise.`;
  if (told.value === accepted.value && isSameBallot(told.ballot, accepted.ballot))
    return `${truth}, and reports that vote in the promise.`;
  const vote = `a vote for ${valueWords(told.value)} in ballot ${step.ballotText(told.ballot)}`;
  return `The promise falsely reports ${vote}. In fact, ${truth}.`;
}

export function explainAccept(
  step: StepToExplain,
  from: NodeId,
  { proposal }: Extract<SingleDecreeMessage, { type: 'accept' }>,
): string[] {
  const { record, statusBefore } = step;
  const self = step.label(record.node);
  const node = statusBefore.clusterView.nodes.get(record.node);
  const promised = node?.promisedBallot ?? null;
  const accepted = node?.acceptedProposal ?? null;
  const ballot = step.ballotText(proposal.ballot);
  const rejection = findSentMessage(step.record, 'rejected');
  if (rejection !== null) {
    const why = `${self} has promised the higher ballot ${step.ballotText(rejection.promised)}`;
    const tie = sameRoundText(step, rejection.promised, proposal.ballot);
    return [
      `${self} rejects ${step.label(from)}'s proposal of ${valueWords(proposal.value)}, because ${why}.${tie}`,
      `If acceptors broke their promises, two values could be chosen: ${valueWords(proposal.value)} ` +
        `in ballot ${ballot}, and another value in ballot ${step.ballotText(rejection.promised)}.`,
    ];
  }
  const { reply } = step.judgement;
  if (reply?.type === 'repeat') return [`${self} has already accepted this proposal, and sends the same vote again.`];
  const isBelow = promised !== null && compareBallots(proposal.ballot, promised) < 0;
  if (reply?.type === 'false-vote' && isBelow)
    return [
      `${self} has promised ballot ${step.ballotText(promised)}, and so must reject the lower ballot ${ballot}.`,
      `But ${self} sends a vote for ${valueWords(proposal.value)} anyway, without really accepting this value.`,
    ];
  if (!hasEvent(step.record, 'accepted')) {
    const vote = `${valueWords(proposal.value)} in ballot ${ballot}`;
    const what = `${self} accepts ${vote}, but does not write the vote to disk`;
    return [`${what}. After a crash, ${self} would not remember the vote.`, ...explainVoteCount(step, proposal)];
  }
  if (isBelow) {
    const what = `${self} accepts ${valueWords(proposal.value)} in ballot ${ballot}, although ${self} has`;
    const higher = `the higher ballot ${step.ballotText(promised)}`;
    const text =
      accepted !== null && isSameBallot(accepted.ballot, promised)
        ? `${what} voted in ${higher}. After a vote, an acceptor must reject all lower ballots.`
        : `${what} promised ${higher}. This vote breaks that promise.`;
    return [text, ...explainVoteCount(step, proposal)];
  }
  const forgotten = statusBefore.forgottenPromises.get(record.node);
  if (forgotten !== undefined && compareBallots(forgotten, proposal.ballot) >= 0) {
    const lost = `${self} forgot the promise for ballot ${step.ballotText(forgotten)}`;
    const vote = `${valueWords(proposal.value)} in ballot ${ballot}`;
    const text = isSameBallot(forgotten, proposal.ballot)
      ? `${self} accepts ${vote}. The promise that ${self} forgot was for this ballot, and so allows this vote.`
      : `${lost}. So ${self} accepts ${vote}, although that promise forbids votes in lower ballots.`;
    return [text, ...explainVoteCount(step, proposal)];
  }
  const isPromised = promised !== null && compareBallots(promised, proposal.ballot) === 0;
  const how = isPromised
    ? `, because ${self} has promised no higher ballot`
    : ` without having promised this ballot. That is allowed, because ${self} has promised no higher ballot. ` +
      `From now on, ${self} must reject lower ballots`;
  return [
    `${self} accepts ${valueWords(proposal.value)} in ballot ${ballot}${how}.`,
    ...explainVoteCount(step, proposal),
  ];
}

/** Says how many votes the proposal has. No single node knows this number. */
function explainVoteCount(step: StepToExplain, proposal: Proposal): string[] {
  const { statusBefore, record } = step;
  const { quorumSize, isPaxosIntact } = statusBefore;
  const others = statusBefore.chosenProposals.filter((choice) => choice.value !== proposal.value);
  const chosen = statusBefore.chosenProposals.find((choice) => choice.value === proposal.value) ?? null;
  const earlier = statusBefore.votersOf(proposal).filter((voter) => voter !== record.node);
  const voters = [...earlier, record.node];
  const { value } = proposal;
  const ballot = step.ballotText(proposal.ballot);
  if (voters.length > quorumSize) return [`One more vote changes nothing: ${valueWords(value)} is already chosen.`];
  if (voters.length < quorumSize) {
    const count = voters.length === 1 ? 'That is the first vote' : `That makes ${voters.length} votes`;
    const conflict = statusBefore.conflictingVotes(proposal);
    const votes =
      conflict === undefined
        ? count
        : `${nodeNames(step, conflict.voters)} accepted ${valueWords(conflict.proposal.value)} in the same ballot, ` +
          `but a ballot must have only one value. ${count} for ${valueWords(value)}`;
    const [other] = others;
    if (other === undefined || chosen !== null)
      return [`${votes} in ballot ${ballot}. A value needs ${quorumSize} votes to be chosen.`];
    const already = `${valueWords(other.value)} was already chosen in ballot ${step.ballotText(other.ballot)}`;
    if (isPaxosIntact) {
      return [
        `${votes} in ballot ${ballot}, but this ballot will never reach ${quorumSize} votes. ` +
          `${already}. Everybody who voted in that ballot rejects lower ballots.`,
      ];
    }
    return [
      `${votes} in ballot ${ballot}. This is dangerous, because ${already}. ` +
        `With ${quorumSize} votes, ${valueWords(value)} would be chosen too, which Paxos forbids.`,
    ];
  }
  const who = nodeNames(step, voters);
  if (chosen !== null) {
    const again = `${valueWords(value)} was already chosen in ballot ${step.ballotText(chosen.ballot)}`;
    return [
      `A quorum (${who}) has accepted ${valueWords(value)} in ballot ${ballot}. This changes nothing: ` +
        `${again}.${isPaxosIntact ? ' No other value can ever be chosen.' : ''}`,
    ];
  }
  if (others.length > 0) {
    const earlier = formatList(
      others.map((other) => `${valueWords(other.value)} was chosen in ballot ${step.ballotText(other.ballot)}`),
    );
    return [
      `A quorum (${who}) has accepted ${valueWords(value)} in ballot ${ballot}, ` +
        `so ${valueWords(value)} is CHOSEN. But ${earlier}. ` +
        'Agreement is broken: Paxos must choose only one value.',
      ...others.flatMap((other) => explainBrokenPromises(step, other, statusBefore.votersOf(other))),
      ...explainBrokenPromises(step, proposal, voters),
    ];
  }
  const isAlone = voters.length === 1;
  const what = `A quorum (${who}) has accepted ${valueWords(value)}${isAlone ? '' : ' in the same ballot'}`;
  const knowledge = isAlone ? '' : ', although no node knows that yet';
  return [`${what}. From this moment, ${valueWords(value)} is CHOSEN${isPaxosIntact ? ' forever' : ''}${knowledge}.`];
}

/** Names the earlier votes that broke a promise, if the proposal has no quorum without them. */
function explainBrokenPromises(step: StepToExplain, chosen: Proposal, voters: readonly NodeId[]): string[] {
  const { brokenPromises, quorumSize } = step.statusBefore;
  const broken = brokenPromises.filter(({ vote }) => isSameProposal(vote, chosen));
  if (voters.filter((voter) => !broken.some(({ node }) => node === voter)).length >= quorumSize) return [];
  const causes = broken.map(
    ({ node, promised, wasForgotten }) =>
      `${step.label(node)} ${wasForgotten ? 'forgot' : 'broke'} the promise for ballot ${step.ballotText(promised)}`,
  );
  return [`${valueWords(chosen.value)} has a quorum only because ${formatList(causes)}.`];
}
