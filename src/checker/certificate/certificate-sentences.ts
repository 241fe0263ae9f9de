/**
 * Turns a certificate (the evidence of why a value was chosen) into plain sentences for the terminal and the dashboard.
 */
import { getOrAdd } from '../../collections/update.js';
import { type Ballot, type NodeId, type BallotFormatter, compareBallots } from '../../paxos/ballot.js';
import { ballotFormatterOf, decisionUnitOf, labelOf } from '../../paxos/configuration.js';
import type { ClusterLayout } from '../../paxos/layout.js';
import { formatQuantity, formatList } from '../../views/words/words.js';
import type { Certificate, ProposalOrigin, DecreeProgress } from './certificate.js';
import type { ClientSubmission, LearnedDecision, ReceivedPromise, Vote } from './decree-events.js';
import { compactValue } from '../verdict/remembered-values.js';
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
};

type TimeFormatter = (atMs: number) => string;

function certificateNamesOf(configuration: ClusterLayout, time: TimeFormatter = secondsText): CertificateNames {
  const clientLabel = (node: NodeId): string => labelOf(configuration, node);
  const { certificates } = protocolChecksOf(configuration);
  return {
    nodeLabel: (node) => clientLabel(certificates?.nodeOf?.(node) ?? node),
    clientLabel,
    ballotText: ballotFormatterOf(configuration),
    value: certificates?.valueText ?? compactValue,
    operation: certificates?.operationText ?? compactValue,
    time,
  };
}

/** A part of the certificate: its sentences under a heading. The first part has no heading. */
export type CertificatePart = { readonly heading: string; readonly sentences: readonly string[] };

export function certificateParts(
  certificate: Certificate,
  configuration: ClusterLayout,
  time?: TimeFormatter,
): readonly CertificatePart[] {
  const certificateNames = certificateNamesOf(configuration, time);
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
  time?: TimeFormatter,
): readonly string[] {
  return certificateParts(certificate, configuration, time).flatMap(({ heading, sentences }) =>
    heading === '' ? sentences : ['', heading, ...sentences.map((sentence) => `  ${sentence}`)],
  );
}

/** Describes how far an undecided decree has got. */
export function progressSentence(progress: DecreeProgress | null, configuration: ClusterLayout): string {
  // In a log, phase 1 belongs to no single slot, so there may well have been ballots.
  if (progress === null && decisionUnitOf(configuration) === 'slot') return 'nothing has been proposed for this slot';
  if (progress === null) return 'no proposer has started a ballot';
  const { ballot, promises, proposal, votes, acceptors, quorum } = progress;
  const highest = `the highest ballot is ${ballotFormatterOf(configuration)(ballot)}`;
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
  if (last === undefined) {
    const some =
      votes.length === 0
        ? 'the recording shows no stored vote for this value'
        : `only ${votes.length} of ${formatQuantity(acceptors.length, 'acceptor')} accepted this value`;
    const where = `in ${decreeOrSlotWord(certificate)} ${decree}, in ballot ${certificateNames.ballotText(ballot)}`;
    const needed = `A quorum needs ${formatQuantity(quorum.phase2, 'vote')}`;
    return `A node treated ${value} as decided ${where}. ${needed} in that ballot, but ${some}.`;
  }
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

function voteSentences(certificate: Certificate, certificateNames: CertificateNames): readonly string[] {
  const { votes, quorum, proposal, acceptors, unboundAcceptors = [] } = certificate;
  const inBallot = `in ballot ${certificateNames.ballotText(proposal.ballot)}`;
  if (votes.length === 0) return ['No acceptor is known to have stored a vote for this value.'];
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
  const others = acceptors.filter((acceptor) => !votes.some((vote) => vote.acceptor === acceptor));
  const awaited = others.filter((acceptor) => unboundAcceptors.includes(acceptor));
  const missing = others.filter((acceptor) => !awaited.includes(acceptor));
  const say = (nodes: readonly NodeId[], verb: string): readonly string[] =>
    nodes.length === 0 ? [] : [`${formatList(nodes.map(certificateNames.nodeLabel))} ${verb} the value ${inBallot}.`];
  const notYet = `${awaited.length === 1 ? 'has' : 'have'} not yet accepted`;
  return [...sentences, ...say(awaited, notYet), ...say(missing, 'did not accept')];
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
  const order = compareBallots(promised, ballot);
  if (order === 0) return `${who} had promised no higher ballot`;
  if (order > 0 && isPromiseForgotten === true)
    return `${who} had promised the higher ballot ${name}, but FORGOT that promise in a restart`;
  if (order > 0) return `${who} had promised the higher ballot ${name}, so this vote BROKE that promise`;
  return `${who} had promised nothing higher (only ballot ${name}), and so was free to vote`;
}

function adoptionSentences(certificate: Certificate, certificateNames: CertificateNames): readonly string[] {
  const { chain, submission, request, commands } = certificate;
  const value = certificateNames.value(certificate.proposal.value);
  const links = chain.map((link, index) => proposalSentence(link, value, index > 0, certificate, certificateNames));
  if (commands === undefined) return [...links, submissionSentence(value, submission, request, certificateNames)];
  if (commands.length === 0)
    return [...links, 'This value is a no-op. The leader proposed it only to fill a gap in the log.'];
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

function proposalSentence(
  { ballot, atMs, promises, adoptedFrom }: ProposalOrigin,
  value: string,
  isEarlier: boolean,
  { quorum, commands }: Certificate,
  certificateNames: CertificateNames,
): string {
  const opening = `Ballot ${certificateNames.ballotText(ballot)}${isEarlier ? ' (earlier)' : ''}:`;
  if (atMs === null) return `${opening} the recording does not show what was proposed in this ballot.`;
  const proposer = certificateNames.nodeLabel(ballot.node);
  const proposed = `${proposer} proposed ${value}`;
  const who = `${proposed} at ${certificateNames.time(atMs)}`;
  const reports = (those: readonly ReceivedPromise[]): string => promiseReportsText(those, certificateNames);
  const heard = formatList(promises.map(({ acceptor }) => certificateNames.nodeLabel(acceptor)));
  if (adoptedFrom === null) {
    const isShort = promises.length < quorum.phase1;
    const silent = promises.every(({ report }) => report === null);
    if (promises.length === 0) {
      return commands === undefined
        ? `${opening} ${who} without having received any promise.`
        : `${opening} at ${certificateNames.time(atMs)}, ${proposed}; ` +
            `the recording does not show which promises ${proposer} had received.`;
    }
    const place = commands === undefined ? '' : ' for this slot';
    const freedom = isShort
      ? `That is too few: a quorum needs ${quorum.phase1} promises`
      : `No promise reported a vote${place}, so ${proposer} was free to propose any value`;
    const free = silent ? `. ${freedom}` : `, although ${reports(promises)}`;
    return `${opening} ${who}, after receiving promises from ${heard}${free}.`;
  }
  const forced = promises.filter(({ report }) => report !== null && compareBallots(report.ballot, adoptedFrom) === 0);
  if (forced.length === 0) {
    const source = `an acceptor reported accepting this value in ballot ${certificateNames.ballotText(adoptedFrom)}`;
    return `${opening} ${who} because ${source}. The recording does not show which acceptor.`;
  }
  const lower = promises.filter(({ report }) => report !== null && compareBallots(report.ballot, adoptedFrom) < 0);
  const received = `${proposer} received promises from ${heard}. In these, ${reports([...forced, ...lower])}`;
  const rule = lower.length === 0 ? '' : '. The vote with the highest ballot wins';
  return `${opening} ${received}${rule}. So ${who}.`;
}

/**
 * Describes the accepted proposals that acceptors reported in their promises. Example: "a2 reported a vote for x in
 * ballot 1.p0".
 */
function promiseReportsText(promises: readonly ReceivedPromise[], certificateNames: CertificateNames): string {
  const texts = new Map<string, string[]>();
  for (const { acceptor, report } of promises) {
    if (report === null) continue;
    const value = certificateNames.value(report.value);
    const text = `a vote for ${value} in ballot ${certificateNames.ballotText(report.ballot)}`;
    texts.set(text, [...(texts.get(text) ?? []), certificateNames.nodeLabel(acceptor)]);
  }
  return formatList([...texts].map(([text, labels]) => `${formatList(labels)} reported ${text}`));
}

function learnedDecisionSentences(
  { knowers, votes, quorum, proposal }: Certificate,
  certificateNames: CertificateNames,
): readonly string[] {
  if (knowers.length === 0)
    return ['No node has learned the value yet, because nobody has counted a quorum of votes for it.'];
  const how = {
    counted:
      votes.length < quorum.phase2
        ? 'treated the value as chosen without a quorum of votes'
        : 'learned the value by counting a quorum of votes',
    told: votes.length < quorum.phase2 ? 'took the value from another node' : 'learned the value from another node',
    recovered: 'found the decision on disk after a restart',
  } as const;
  const { ballotText, nodeLabel, time } = certificateNames;
  const byWay = new Map<string, LearnedDecision[]>();
  for (const way of ['counted', 'told', 'recovered'] as const) {
    for (const knower of knowers.filter((each) => each.how === way)) {
      const { ballot } = knower.proposal;
      const isOther = way === 'counted' && compareBallots(ballot, proposal.ballot) !== 0;
      getOrAdd(byWay, `${how[way]}${isOther ? ` in ballot ${ballotText(ballot)}` : ''}`, () => []).push(knower);
    }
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
