/** Words the answer about given votes, in the user's own ballots and values. */
import { minOf } from '../../collections/long-lists.js';
import { type AcceptorStates, acceptorName, typedBallotText, type Vote } from '../../views/words/typed-votes.js';
import { formatList, valueWords } from '../../views/words/words.js';
import {
  acceptorsOf,
  type Blocker,
  highestVoteIn,
  lastBallotOf,
  participantsOf,
  quorumSizeOf,
  quorumsAmong,
  shownBallotsOf,
} from './acceptors.js';
import type { Choice, VoteObstacle, VotesAnswer } from './answer.js';
import type { Attempt } from './attempt.js';
import type { HistoryBallot } from './history-search.js';

type Answer<Type extends VotesAnswer['type']> = Extract<VotesAnswer, { readonly type: Type }>;

export function answerParagraphs(given: AcceptorStates, answer: VotesAnswer): readonly string[] {
  if (answer.type === 'unreachable') return unreachableParagraphs(given, answer);
  return [
    `Paxos can reach this state.${hiddenBallotsText(given, answer)}`,
    choiceText(given, answer.choice),
    nextProposalText(given),
  ];
}

export const acceptorNames = (acceptors: readonly number[]): string => formatList(acceptors.map(acceptorName));

export const voteText = (given: AcceptorStates, { ballot, value }: Vote): string =>
  `(${typedBallotText(given, ballot)},${value})`;

export const votesText = (given: AcceptorStates): string =>
  given.votes.map((vote) => (vote === null ? '-' : voteText(given, vote))).join(' ');

/** The question as it was understood. */
export const questionText = (given: AcceptorStates): string => `Can Paxos reach ${givenText(given)}?`;

export const shortAnswerText = (given: AcceptorStates, { type }: VotesAnswer): string =>
  `Paxos ${type === 'reachable' ? 'can' : 'cannot'} reach ${givenText(given)}`;

function givenText(given: AcceptorStates): string {
  const promises = given.promised?.map((ballot) => (ballot === 0 ? '-' : typedBallotText(given, ballot))).join(' ');
  const condition = promises === undefined ? '' : ` with the promises ${promises}`;
  return `the votes ${votesText(given)}${condition}`;
}

/** Example: "A1, A2 or A4". */
const anyOf = (acceptors: readonly number[]): string =>
  [acceptors.slice(0, -1).map(acceptorName).join(', '), ...acceptors.slice(-1).map(acceptorName)]
    .filter((part) => part !== '')
    .join(' or ');

const countWord = (count: number): string =>
  ['no', 'one', 'two', 'three', 'four', 'five', 'six', 'seven'][count] ?? String(count);

function hiddenBallotsText(
  given: AcceptorStates,
  { history, hiddenBallots, isHiddenBallotForced }: Answer<'reachable'>,
): string {
  const each = hiddenBallots.map(({ ballot, value }) => [typedBallotText(given, ballot), valueWords(value)]);
  const [first] = each;
  if (first === undefined) {
    const votes = hiddenVoteTexts(given, history);
    return votes.length === 0 ? '' : ` The run has votes that were overwritten since: ${formatList(votes)}.`;
  }
  if (each.length === 1)
    return (
      ` It needs a ballot that no acceptor shows any more${isHiddenBallotForced ? ':' : ', such as'} ` +
      `${first.join(', with ')}.`
    );
  const examples = formatList(each.map((words) => words.join(' with ')));
  return ` It needs ${countWord(each.length)} ballots that no acceptor shows any more, such as ${examples}.`;
}

const hiddenVoteTexts = (given: AcceptorStates, history: readonly HistoryBallot[]): readonly string[] =>
  history.flatMap((vote) =>
    vote.voters
      .filter((voter) => lastBallotOf(given, voter) > vote.ballot)
      .map((voter) => `${voteText(given, vote)} of ${acceptorName(voter)}`),
  );

function choiceText(given: AcceptorStates, choice: Choice): string {
  if (choice.type !== 'none') {
    const value = valueWords(choice.value);
    const voters = acceptorNames(choice.voters);
    const ballot = typedBallotText(given, choice.ballot);
    return choice.type === 'chosen'
      ? `${value} is chosen: a quorum (${voters}) has voted for it in ballot ${ballot}.`
      : `In at least one run to this state, ${value} is chosen: a quorum (${voters}) votes for it in ballot ` +
          `${ballot}, and some of these votes are overwritten later. No other value can have been chosen.`;
  }
  const countOf = (value: string): number => given.votes.filter((vote) => vote?.value === value).length;
  const common = shownBallotsOf(given).find(({ value }) => countOf(value) >= quorumSizeOf(given));
  const why =
    common === undefined
      ? `No value has the votes of a quorum (${quorumSizeOf(given)} of ${given.votes.length}).`
      : `${valueWords(common.value)} has ${countWord(countOf(common.value))} votes, but not in one ballot.`;
  return `No value can have been chosen. ${why}`;
}

/** What a proposer with a ballot above all others must propose, for each quorum that it may hear from. */
function nextProposalText(given: AcceptorStates): string {
  const quorums = quorumsAmong(acceptorsOf(given), quorumSizeOf(given));
  const reports = quorums
    .map((quorum) => highestVoteIn(quorum, given.votes))
    .sort((one, other) => (other?.ballot ?? 0) - (one?.ballot ?? 0));
  // Each case has the quorums that report a run of neighbouring ballots with one value.
  const cases: { readonly value: string | null; readonly ballots: number[] }[] = [];
  for (const report of reports) {
    const value = report?.value ?? null;
    if (cases.at(-1)?.value !== value) cases.push({ value, ballots: [] });
    cases.at(-1)?.ballots.push(report?.ballot ?? 0);
  }
  const rest = cases.pop()?.value ?? null;
  if (cases.length === 0)
    return rest === null
      ? 'A new proposer may propose any value.'
      : `A new proposer must propose ${valueWords(rest)}, whichever quorum it hears from.`;
  const conditions = cases.map(({ value, ballots }, place) => {
    const members = anyOf(acceptorsOf(given).filter((acceptor) => ballots.includes(lastBallotOf(given, acceptor))));
    return place === 0
      ? `${valueWords(value ?? '')} if its quorum includes ${members} (${ballots.length} of ${quorums.length} quorums)`
      : `else ${valueWords(value ?? '')} if it includes ${members} (${ballots.length} of ${quorums.length})`;
  });
  return (
    `A new proposer must propose ${conditions.join(', ')}, and ` +
    `${rest === null ? 'may propose any value' : valueWords(rest)} otherwise.`
  );
}

function unreachableParagraphs(
  given: AcceptorStates,
  { vote, obstacle, history }: Answer<'unreachable'>,
): readonly string[] {
  const ballot = typedBallotText(given, vote.ballot);
  const value = valueWords(vote.value);
  const opening = 'Paxos cannot reach this state.';
  const quorumSize = quorumSizeOf(given);
  const rule = `Its proposer needs promises from ${quorumSize} of the ${given.votes.length} acceptors`;
  if (obstacle.type === 'two-values') {
    const votes = obstacle.acceptors.map(
      (each) => `${acceptorName(each)} shows ${valueWords(given.votes[each]?.value ?? '')}`,
    );
    return [
      `${opening} Ballot ${ballot} cannot have two values: ${votes.join(', and ')}.`,
      'A ballot belongs to one proposer, which proposes only one value in it.',
    ];
  }
  if (obstacle.type === 'promise-below-vote') {
    const promised = given.promised?.[obstacle.acceptor] ?? 0;
    const promise = promised === 0 ? 'nothing' : `only ${typedBallotText(given, promised)}`;
    return [
      `${opening} ${acceptorName(obstacle.acceptor)} has voted in ballot ${ballot}, but has promised ${promise}.`,
      `A vote counts as a promise too. If your course keeps the two apart, give ${ballot} as this promise.`,
    ];
  }
  const wanted = obstacle.type === 'too-few-promises' ? 'any value' : value;
  const verdict = `${opening} Ballot ${ballot} cannot have ${wanted}.`;
  if (obstacle.type === 'too-few-promises')
    return [
      verdict,
      `${rule}, but only ${acceptorNames(obstacle.acceptors)} can have promised ${ballot}: the others ` +
        'have a lower promise, or none.',
    ];
  const participants = participantsOf(given, vote.ballot);
  const limit =
    participants.length === given.votes.length
      ? ''
      : ` Only ${acceptorNames(participants)} can have promised ${ballot}.`;
  const hidden = formatList(hiddenVoteTexts(given, history));
  const needs = hidden === '' ? '' : `The lower ballots need votes that were overwritten since, such as ${hidden}. `;
  const why =
    obstacle.type === 'outvoted'
      ? outvotedText(given, vote, obstacle)
      : `The votes that are shown would allow ${value}. ${needs}Then every quorum for ballot ${ballot} includes ` +
        `${blockersText(given, obstacle.attempt.first.blockers)}.`;
  const lead = obstacle.type === 'outvoted' ? needs : '';
  const attempt = obstacle.attempt === null ? [] : [lead + attemptText(given, obstacle.attempt)];
  return [
    verdict,
    `${rule}, and must propose the value of the highest vote that they report.${limit}`,
    why,
    ...attempt,
  ];
}

/** Example: "A2 or A3: A2 reports (1,w) and A3 reports (2,w)". */
function blockersText(given: AcceptorStates, blockers: readonly Blocker[]): string {
  const reports = blockers.map((blocker) => `${acceptorName(blocker.acceptor)} reports ${voteText(given, blocker)}`);
  return `${anyOf(blockers.map(({ acceptor }) => acceptor))}: ${formatList(reports)}`;
}

function outvotedText(
  given: AcceptorStates,
  vote: Vote,
  { blockers, attempt }: Extract<VoteObstacle, { type: 'outvoted' }>,
): string {
  const text = (ballot: number): string => typedBallotText(given, ballot);
  const lowest = minOf(blockers.map(({ ballot }) => ballot));
  const facts =
    `Every quorum includes ${blockersText(given, blockers)}. So another member would have to ` +
    `report ${valueWords(vote.value)} from a ballot above ${text(lowest)}.`;
  if (attempt !== null) return facts;
  if (lowest + 1 === vote.ballot)
    return `${facts} But no ballot lies between ${text(lowest)} and ${text(vote.ballot)}.`;
  const between = shownBallotsOf(given).filter(({ ballot }) => ballot > lowest && ballot < vote.ballot);
  if (between.length < vote.ballot - lowest - 1)
    return `${facts} But each ballot in between has another value, or its quorum would report these votes too.`;
  const each = between.map(({ ballot, value }) => `ballot ${text(ballot)} has ${valueWords(value)}`);
  return `${facts} But ${formatList(each)}, and no other ballot lies in between.`;
}

function attemptText(given: AcceptorStates, { first, added, last }: Attempt): string {
  const wanted = valueWords(first.vote.value);
  const others = 'The search has tried all other runs, and they fail too.';
  const noRoom = `No ballot is left for a higher vote for ${wanted}.`;
  if (added.length === 0) return `${noRoom} ${others}`;
  const votes = formatList(hiddenVoteTexts(given, added));
  return [
    `To report ${wanted}, a member needs a vote that it has overwritten since, such as ${votes}.`,
    `But then ballot ${typedBallotText(given, last.vote.ballot)} cannot have ${valueWords(last.vote.value)}.`,
    `Each of its quorums includes ${blockersText(given, last.blockers)}.`,
    ...(last.vote.value === first.vote.value ? [noRoom] : []),
    others,
  ].join(' ');
}
