/**
 * Turns a certificate (the evidence of why a value was chosen) into plain sentences for the terminal and the dashboard.
 */
import { getOrAdd } from '../../collections/update.js';
import { type Ballot, type NodeId, type BallotFormatter, compareBallots } from '../../paxos/ballot.js';
import { ballotFormatterOf, decisionUnitOf, labelOf } from '../../paxos/configuration.js';
import type { ClusterLayout } from '../../paxos/layout.js';
import { formatQuantity, formatList } from '../../views/words/words.js';
import type { Certificate, Knower, ProposalOrigin, DecreeProgress } from './certificate.js';
import type { ClientSubmission, ReceivedPromise, Vote } from './decree-events.js';
import { type Discounted, discountReasonText, discountSentences, isProposalAllowed } from '../verdict/counting.js';
import { compactValue } from '../verdict/remembered-values.js';
import { countingVotesText } from '../verdict/violations.js';
import { protocolChecksOf } from '../../protocols/checkers.js';

type CertificateNames = {
  /** Returns the label for a node id, or for the proposer id in a ballot (see `nodeOf`). */
  readonly nodeLabel: (node: NodeId) => string;
  /** Returns a client's label. */
  readonly clientLabel: (node: NodeId) => string;
  readonly ballotText: BallotFormatter;
  readonly value: (value: string) => string;
  readonly operation: (operation: string) => string;
  readonly time: TimeFormatter;
  readonly isBugHidden: boolean;
};

type CertificateOptions = {
  readonly time?: TimeFormatter;
  /** Set while the user must find the bug. The sentences then do not say which rule an acceptor has broken. */
  readonly isBugHidden?: boolean;
};

type TimeFormatter = (atMs: number) => string;

function certificateNamesOf(
  configuration: ClusterLayout,
  { time = secondsText, isBugHidden = false }: CertificateOptions = {},
): CertificateNames {
  const clientLabel = (node: NodeId): string => labelOf(configuration, node);
  const { certificates } = protocolChecksOf(configuration);
  return {
    nodeLabel: (node) => clientLabel(certificates?.nodeOf?.(node) ?? node),
    clientLabel,
    ballotText: ballotFormatterOf(configuration),
    value: certificates?.valueText ?? compactValue,
    operation: certificates?.operationText ?? compactValue,
    time,
    isBugHidden,
  };
}

/** A part of the certificate: its sentences under a heading. The first part has no heading. */
export type CertificatePart = { readonly heading: string; readonly sentences: readonly string[] };

export function certificateParts(
  certificate: Certificate,
  configuration: ClusterLayout,
  options?: CertificateOptions,
): readonly CertificatePart[] {
  const certificateNames = certificateNamesOf(configuration, options);
  return [
    { heading: '', sentences: [chosenSentence(certificate, certificateNames)] },
    {
      heading: 'Who voted, and what each voter had promised',
      sentences: voteSentences(certificate, certificateNames),
    },
    {
      heading: 'Where the value comes from, ballot by ballot',
      sentences: adoptionSentences(certificate, certificateNames),
    },
    { heading: 'Who has learned the value', sentences: learnedDecisionSentences(certificate, certificateNames) },
  ];
}

/** Returns the certificate as lines, with the sentences indented under their headings. */
export function certificateLines(
  certificate: Certificate,
  configuration: ClusterLayout,
  options?: CertificateOptions,
): readonly string[] {
  return certificateParts(certificate, configuration, options).flatMap(({ heading, sentences }) =>
    heading === '' ? sentences : ['', heading, ...sentences.map((sentence) => `  ${sentence}`)],
  );
}

/** Describes how far an undecided decree has got. */
export function progressSentence(progress: DecreeProgress | null, configuration: ClusterLayout): string {
  // In a log, phase 1 belongs to no single slot, so there may well have been ballots.
  const isSlot = decisionUnitOf(configuration) === 'slot';
  if (progress === null && isSlot) return 'nothing has been proposed for this slot';
  if (progress === null) return 'no proposer has started a ballot';
  const { ballot, promises, proposal, votes, acceptors, quorum } = progress;
  const which = isSlot ? ' with a proposal for this slot' : '';
  const highest = `the highest ballot${which} is ${ballotFormatterOf(configuration)(ballot)}`;
  const of = `of ${formatQuantity(acceptors.length, 'acceptor')}`;
  if (proposal === null) return `${highest}. Its proposer has promises from ${promises} ${of}`;
  const isChosen = votes >= quorum.phase2;
  const unknown = isChosen ? '. That is a quorum, so the value is chosen, but no node knows this yet' : '';
  const value = certificateNamesOf(configuration).value(proposal.value);
  return `${highest}. In this ballot, the value ${value} was accepted by ${votes} ${of}${unknown}`;
}

function chosenSentence(certificate: Certificate, certificateNames: CertificateNames): string {
  const { decree, proposal, quorum, votes, acceptors } = certificate;
  const { ballot } = proposal;
  const value = certificateNames.value(certificate.proposal.value);
  const gloss = certificate.commands === undefined ? ' (one instance of Paxos)' : '';
  const place = `${decreeOrSlotWord(certificate)} ${decree}${gloss}`;
  const last = votes[quorum.phase2 - 1];
  if (last === undefined) return unchosenSentence(certificate, certificateNames);
  // `isRecovered` means that we first saw the vote on the acceptor's disk, at a restart. The vote itself is older than
  // `atMs`, so we say "before".
  const time =
    last.isRecovered === true ? `before ${certificateNames.time(last.atMs)}` : `at ${certificateNames.time(last.atMs)}`;
  const voters = `a quorum (${quorum.phase2} of ${formatQuantity(acceptors.length, 'acceptor')})`;
  const [chosen, them] =
    (certificate.commands?.length ?? 1) > 1 ? ['were chosen together', 'them'] : ['was chosen', 'it'];
  const accepted = `had accepted ${them} in ballot ${certificateNames.ballotText(ballot)}`;
  const subject = certificate.commands === undefined ? `The value ${value}` : value;
  return `${subject} ${chosen} in ${place} ${time}. By then, ${voters} ${accepted}.`;
}

function unchosenSentence(certificate: Certificate, names: CertificateNames): string {
  const { decree, proposal, quorum, votes, acceptors, discountedVotes } = certificate;
  const value = names.value(proposal.value);
  const where = `in ${decreeOrSlotWord(certificate)} ${decree}, in ballot ${names.ballotText(proposal.ballot)}`;
  const claim = `A node treated ${value} as decided ${where}`;
  const needed = `${claim}. A quorum needs ${formatQuantity(quorum.phase2, 'vote')} in that ballot`;
  if (discountedVotes !== undefined) {
    const senders = [...votes, ...discountedVotes].map(({ acceptor }) => acceptor).sort((a, b) => a - b);
    const sent = `${formatList(senders.map(names.nodeLabel))} sent ${senders.length === 1 ? 'one' : 'votes'}`;
    return `${needed}. ${sent}, but ${countingVotesText(votes.length)}.`;
  }
  if (votes.length === 0) return `${needed}, but the recording shows no vote for this value.`;
  return `${needed}, but only ${votes.length} of ${formatQuantity(acceptors.length, 'acceptor')} accepted this value.`;
}

function voteSentences(certificate: Certificate, certificateNames: CertificateNames): readonly string[] {
  const { votes, quorum, proposal, acceptors, discountedVotes = [], unboundAcceptors = [] } = certificate;
  const inBallot = `in ballot ${certificateNames.ballotText(proposal.ballot)}`;
  const sent = [...votes, ...discountedVotes];
  if (sent.length === 0) return [`No acceptor is known to have voted for this value ${inBallot}.`];
  const chosen = `${certificateNames.value(proposal.value)} ${inBallot}`;
  const sentences = votes.map((vote, index) => {
    const late = index >= quorum.phase2 ? ', after the quorum was complete' : '';
    if (vote.isRecovered === true) {
      const who = certificateNames.nodeLabel(vote.acceptor);
      const proof = `The exact time was not recorded: ${who} found this vote on its disk after a restart`;
      return `${who} accepted ${chosen} at some time before ${certificateNames.time(vote.atMs)}. ${proof}.`;
    }
    const when = certificateNames.time(vote.atMs);
    const what = `${certificateNames.nodeLabel(vote.acceptor)} accepted ${chosen} at ${when}${late}`;
    return `${what}. ${earlierPromiseText(vote, proposal.ballot, certificateNames)}.`;
  });
  const discounted = discountedVotes.flatMap(({ acceptor, atMs, isRecovered, discountReason }) => {
    if (discountReason === undefined) return [];
    const who = certificateNames.nodeLabel(acceptor);
    const when = `${isRecovered === true ? 'before' : 'at'} ${certificateNames.time(atMs)}`;
    const why = discountReasonText(discountReason, [who]);
    return [`${who} sent a vote for ${chosen} ${when}. It does not count, because ${why}.`];
  });
  const others = acceptors.filter((acceptor) => !sent.some((vote) => vote.acceptor === acceptor));
  const awaited = others.filter((acceptor) => unboundAcceptors.includes(acceptor));
  const missing = others.filter((acceptor) => !awaited.includes(acceptor));
  const say = (nodes: readonly NodeId[], verb: string): readonly string[] =>
    nodes.length === 0 ? [] : [`${formatList(nodes.map(certificateNames.nodeLabel))} ${verb} the value ${inBallot}.`];
  const notYet = `${awaited.length === 1 ? 'has' : 'have'} not yet accepted`;
  return [...sentences, ...discounted, ...say(awaited, notYet), ...say(missing, 'did not accept')];
}

function earlierPromiseText(
  { acceptor, promised, isPromiseForgotten, heardBy }: Vote,
  ballot: Ballot,
  certificateNames: CertificateNames,
): string {
  if (heardBy !== null)
    return (
      `This vote is known only because ${certificateNames.nodeLabel(heardBy)} received it. ` +
      `The recording does not show what ${certificateNames.nodeLabel(acceptor)} had promised`
    );
  const who = certificateNames.nodeLabel(acceptor);
  if (promised === null) return `${who} had made no promise before, and so was free to vote`;
  const name = certificateNames.ballotText(promised);
  if (compareBallots(promised, ballot) <= 0) return `${who} had promised no higher ballot`;
  if (certificateNames.isBugHidden) return `${who} had promised ballot ${name}`;
  if (isPromiseForgotten === true)
    return `${who} had promised the higher ballot ${name}, but FORGOT that promise in a restart`;
  return `${who} had promised the higher ballot ${name}, so this vote BROKE that promise`;
}

function adoptionSentences(certificate: Certificate, certificateNames: CertificateNames): readonly string[] {
  const { chain, submission, request, commands } = certificate;
  const value = certificateNames.value(certificate.proposal.value);
  const links = chain.map((link, index) => {
    const opening = `Ballot ${certificateNames.ballotText(link.ballot)}${index > 0 ? ' (earlier)' : ''}`;
    const reuse =
      link.earlierValue === undefined
        ? ''
        : ` This ballot had already been used for ${certificateNames.value(link.earlierValue)}, ` +
          'and must have only one value.';
    return `${opening}: ${proposalText(link, certificate, certificateNames)}.${reuse}`;
  });
  if (commands === undefined) return [...links, submissionSentence(value, submission, request, certificateNames)];
  if (commands.length === 0) {
    const first = chain.at(-1);
    const isGap = first?.atMs != null && first.promises.every(({ report }) => report === null);
    const what = isGap ? '. The leader proposed it only to fill this slot' : ', an empty command';
    return [...links, `This value is a no-op${what}.`];
  }
  return [...links, ...commands.map((command) => callSentence(command, certificateNames))];
}

export const decidedText = ({ proposal }: Certificate, configuration: ClusterLayout): string =>
  certificateNamesOf(configuration).value(proposal.value);

const decreeOrSlotWord = ({ commands }: Certificate): string => (commands === undefined ? 'decree' : 'slot');

function callSentence(
  { operation, call }: NonNullable<Certificate['commands']>[number],
  certificateNames: CertificateNames,
): string {
  const what = certificateNames.operation(operation);
  return call === null
    ? `The recording does not show which client submitted ${what}.`
    : `${certificateNames.clientLabel(call.client)} submitted ${what} at ${certificateNames.time(call.atMs)}.`;
}

function submissionSentence(
  value: string,
  submission: ClientSubmission | null,
  request: ClientSubmission | null,
  { nodeLabel, time }: CertificateNames,
): string {
  const client = submission?.client ?? request?.client;
  if (client === undefined) return `The recording does not show which client submitted ${value}.`;
  const when = submission === null ? 'at a time that the recording does not show' : `at ${time(submission.atMs)}`;
  const submitted = `${nodeLabel(client)} submitted ${value} ${when}.`;
  if (request === null) return `${submitted} The recording does not show when it reached the proposer.`;
  if (request.proposer === client) return submitted;
  const whose = request.client === client ? 'This request' : `The request of ${nodeLabel(request.client)}`;
  return `${submitted} ${whose} reached ${nodeLabel(request.proposer)} at ${time(request.atMs)}.`;
}

/** Says which promises the proposer had received, and whether they allowed its proposal. */
function proposalText(
  { ballot, atMs, promises, adoptedFrom, earlierValue, hasGap }: ProposalOrigin,
  { quorum, commands, proposal }: Certificate,
  names: CertificateNames,
): string {
  const value = names.value(proposal.value);
  if (atMs === null) return `the recording shows no proposal of ${value} in this ballot`;
  const proposer = names.nodeLabel(ballot.node);
  const proposed = `${proposer} proposed ${value} at ${names.time(atMs)}`;
  const reports = promises.flatMap(({ report }) => report ?? []);
  if (adoptedFrom !== null && !reports.some((report) => compareBallots(report.ballot, adoptedFrom) === 0)) {
    const source = `and took this value from ballot ${names.ballotText(adoptedFrom)}`;
    return `${proposed}, ${source}. The recording shows no promise that reported a vote in that ballot`;
  }
  const counted = promises.filter(({ discountReason }) => discountReason === undefined).map(({ report }) => report);
  const isShort = counted.length < quorum.phase1;
  if (hasGap === true || (promises.length === 0 && commands !== undefined))
    return `${proposed}; the recording does not show which promises ${proposer} had received`;
  if (promises.length === 0) return `${proposed} without having received any promise for this ballot`;
  const senders = formatList(promises.map(({ acceptor }) => names.nodeLabel(acceptor)));
  const heard = `${promises.length === 1 ? 'a promise' : 'promises'} from ${senders}`;
  const discounted = promises.flatMap(({ acceptor, discountReason: reason }): Discounted[] =>
    reason === undefined ? [] : [{ acceptor, reason }],
  );
  const discounts = discountSentences('promise', discounted, names.nodeLabel);
  const needed = `a quorum needs ${formatQuantity(quorum.phase1, 'promise')}`;
  const tooFew = `That ${discounted.length === 0 ? 'is' : 'leaves'} too few: ${needed}`;
  const flaws = flawSentences(promises, proposer, quorum.phase1, names);
  // No promise allows a second value in a ballot.
  const isReused = earlierValue !== undefined;
  const isFlawed =
    restsOnTwin(promises, quorum.phase1) ||
    promises.some(({ omittedVote, isReportUnfounded }) => omittedVote !== undefined || isReportUnfounded === true);
  if (reports.length === 0) {
    const place = commands === undefined ? '' : ' for this slot';
    const none = `No promise reported a vote${place}`;
    const free = isReused || isFlawed ? none : `${none}, so ${proposer} was free to propose any value`;
    return [`${proposed}, after receiving ${heard}`, ...discounts, isShort ? tooFew : free, ...flaws].join('. ');
  }
  const facts = [
    `${proposer} received ${heard}`,
    `In ${promises.length === 1 ? 'it' : 'these'}, ${promiseReportsText(promises, names)}`,
    ...discounts,
    ...flaws,
  ];
  if (isShort) return [...facts, tooFew, `Yet ${proposed}`].join('. ');
  if (isReused) return [...facts, proposed].join('. ');
  const votes = counted.filter((report) => report !== null);
  const highest = votes.filter((vote) => votes.every((other) => compareBallots(vote.ballot, other.ballot) >= 0));
  const rival = highest.find((vote) => vote.value !== proposal.value);
  const rule = highest.length < votes.length ? ['The vote with the highest ballot wins'] : [];
  const trusting = `Trusting these promises, ${proposed}`;
  if (rival === undefined && votes.length > 0)
    return [...facts, ...(isFlawed ? [trusting] : [...rule, `So ${proposed}`])].join('. ');
  if (rival !== undefined && !isProposalAllowed(counted, proposal.value, quorum.phase1))
    return [
      ...facts,
      ...rule,
      `So ${proposer} had to propose ${names.value(rival.value)}`,
      `Instead, ${proposed}`,
    ].join('. ');
  const choice = highest.some((vote) => vote.value === proposal.value)
    ? 'The highest of these ballots has two values, so the rule cannot tell which one to take'
    : `Any quorum of the promises is enough, and one of them allows ${value}`;
  return [...facts, ...(isFlawed ? [trusting] : [choice, proposed])].join('. ');
}

/** Whether the promises are a quorum only together with those that another process has got. */
function restsOnTwin(promises: readonly ReceivedPromise[], quorum: number): boolean {
  const counted = promises.filter(({ discountReason }) => discountReason === undefined);
  return counted.length >= quorum && counted.filter(({ isForTwin }) => isForTwin !== true).length < quorum;
}

/** Says why promises do not give the proposer the safety that it takes from them. */
function flawSentences(
  promises: readonly ReceivedPromise[],
  proposer: string,
  quorum: number,
  { nodeLabel, value, ballotText, isBugHidden }: CertificateNames,
): readonly string[] {
  if (isBugHidden) return [];
  const omissions = promises.flatMap(({ acceptor, omittedVote: vote }) => {
    if (vote === undefined) return [];
    const voted = `${nodeLabel(acceptor)} had voted for ${value(vote.value)} in ballot ${ballotText(vote.ballot)}`;
    return [`But ${voted}, and its promise LEFT OUT that vote`];
  });
  const givers = promises.filter(({ isForTwin }) => isForTwin).map(({ acceptor }) => nodeLabel(acceptor));
  if (givers.length === 0) return omissions;
  const [promise, it] = givers.length === 1 ? ['its promise', 'it'] : ['their promises', 'them'];
  const given = `But ${formatList(givers)} had given ${promise} to a twin, another process with the id ${proposer}`;
  const counted = restsOnTwin(promises, quorum) ? [`Only by counting ${it} did ${proposer} reach a quorum`] : [];
  return [...omissions, given, ...counted];
}

/**
 * Describes the votes that acceptors reported in their promises, highest ballot first. Example: "a2 reported a vote for
 * x in ballot 1.p0".
 */
function promiseReportsText(promises: readonly ReceivedPromise[], certificateNames: CertificateNames): string {
  const texts = new Map<string, string[]>();
  const reporters = promises.flatMap(({ acceptor, report }) => (report === null ? [] : [{ acceptor, report }]));
  for (const { acceptor, report } of reporters.sort((a, b) => compareBallots(b.report.ballot, a.report.ballot))) {
    const value = certificateNames.value(report.value);
    const text = `a vote for ${value} in ballot ${certificateNames.ballotText(report.ballot)}`;
    texts.set(text, [...(texts.get(text) ?? []), certificateNames.nodeLabel(acceptor)]);
  }
  return formatList([...texts].map(([text, labels]) => `${formatList(labels)} reported ${text}`));
}

/** Says how a node came to take the value as chosen. */
function learningText(knower: Knower, certificate: Certificate, names: CertificateNames): string {
  const { votes, quorum, proposal, knowers } = certificate;
  const { how, isFromOwnVote, lacksQuorum, votesFrom = [] } = knower;
  if (how === 'recovered') return 'found the decision on disk after a restart';
  if (how === 'told') {
    if (votes.length >= quorum.phase2) return 'learned the value from another node';
    if (isFromOwnVote !== true) return 'took the value from another node';
    const each = knowers.some((other) => other !== knower && other.isFromOwnVote === true) ? 'each ' : '';
    return `${each}assumed that its own vote had won when it heard of a decision in this slot`;
  }
  const { ballot } = knower.proposal;
  const where = compareBallots(ballot, proposal.ballot) === 0 ? '' : ` in ballot ${names.ballotText(ballot)}`;
  if (knower.hasGap === true) return `took the value as chosen${where}`;
  if (lacksQuorum !== true) return `learned the value by counting a quorum of votes${where}`;
  const grounds =
    votesFrom.length >= quorum.phase2
      ? `after receiving votes from ${formatList(votesFrom.map(names.nodeLabel))}`
      : 'without having received a quorum of votes for it';
  return `treated the value as chosen${where} ${grounds}`;
}

function learnedDecisionSentences(certificate: Certificate, certificateNames: CertificateNames): readonly string[] {
  const { knowers, votes, quorum, proposal } = certificate;
  if (knowers.length === 0)
    return ['No node has learned the value yet, because nobody has counted a quorum of votes for it.'];
  const { ballotText, nodeLabel, time } = certificateNames;
  const byWay = new Map<string, Knower[]>();
  for (const way of ['counted', 'told', 'recovered'] as const) {
    for (const knower of knowers.filter((each) => each.how === way))
      getOrAdd(byWay, learningText(knower, certificate, certificateNames), () => []).push(knower);
  }
  const learned = [...byWay].flatMap(([words, [first, ...others]]) => {
    if (first === undefined) return [];
    const names = formatList([first, ...others].map(({ node }) => nodeLabel(node)));
    const who = others.length === 0 ? '' : `. ${nodeLabel(first.node)} was the first,`;
    return [`${names} ${words}${who} at ${time(first.atMs)}.`];
  });
  const later = knowers.find(
    (each) => each.how === 'counted' && compareBallots(each.proposal.ballot, proposal.ballot) > 0,
  );
  if (later === undefined || votes.length < quorum.phase2) return learned;
  const { ballot } = later.proposal;
  const again = `${nodeLabel(ballot.node)} had to propose the value again in ballot ${ballotText(ballot)}`;
  return [`${again}, because a later ballot must keep a chosen value.`, ...learned];
}

export const secondsText = (ms: number): string => `${(ms / 1000).toFixed(3)} s`;
