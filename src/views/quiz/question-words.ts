/** Words a situation as a question. Its facts and the texts of its choices never depend on the node's move. */
import { getOrAdd } from '../../collections/update.js';
import type { Random } from '../../faults/random.js';
import {
  type Ballot,
  compareBallots,
  isSameBallot,
  type NodeId,
  type Proposal,
  type Slot,
} from '../../paxos/ballot.js';
import type { BugName } from '../../paxos/bugs.js';
import { decisionUnitOf, labelOf, wordingOf } from '../../paxos/configuration.js';
import { noOp } from '../../paxos/encoding/command.js';
import type { ClusterLayout } from '../../paxos/layout.js';
import type { Pvalue } from '../../paxos/message.js';
import { formatSlots, wholeBatchWords } from '../words/log-words.js';
import { listPhrase, type Phrase, phrase } from '../words/phrase.js';
import { formatList, formatQuantity } from '../words/words.js';
import { type Choice, canBeFailed, type NodeQuestion, type QuestionText, shuffled } from './question.js';
import type { ReportedVote, Situation, SituationOf } from './situation.js';
import type { FoundSituation } from './situation-finder.js';

/** `random` orders the choices. */
export function questionOf(found: FoundSituation, layout: ClusterLayout, random: Random): NodeQuestion {
  const names = new Names(layout);
  const text = textOf(found.situation, names);
  return { ...found, ...text, name: names.node(found.step.node), choices: shuffled(text.choices, random) };
}

export const hasWrongChoice = (situation: Situation, layout: ClusterLayout): boolean =>
  canBeFailed(textOf(situation, new Names(layout)));

function textOf(situation: Situation, names: Names): QuestionText {
  switch (situation.rule) {
    case 'promise':
      return prepareText(situation, names);
    case 'vote':
      return acceptText(situation, names);
    case 'propose':
    case 'fill':
      return quorumText(situation, names);
    case 'learn':
      return voteText(situation, names);
    case 'execute':
      return decisionText(situation, names);
  }
}

const right = (text: Phrase, explanation: Phrase): Choice => ({ text, grade: 'right', explanation });
const allowed = (text: Phrase, explanation: Phrase): Choice => ({ text, grade: 'allowed', explanation });
const wrong = (text: Phrase, bug: BugName, explanation: Phrase): Choice => ({ text, grade: 'wrong', explanation, bug });

const sentences = (first: Phrase, second: Phrase): Phrase => phrase`${first} ${second}`;
const inSlot = (slot: Slot | null): string => (slot === null ? '' : ` for slot ${slot}`);
const refuse: Phrase = ['refuse'];

const promiseFact = (promised: Ballot | null, names: Names): string =>
  promised === null ? 'You have promised nothing.' : `You have promised ${names.ballot(promised)}.`;

function noObstacle(ballot: Ballot, promised: Ballot | null, names: Names): string {
  if (promised === null) return `no promise forbids ${names.ballot(ballot)}`;
  return isSameBallot(ballot, promised)
    ? `${names.ballot(ballot)} is the very ballot that you promised`
    : `${names.ballot(ballot)} is above your promise ${names.ballot(promised)}`;
}

const needlessRefusal = (reason: string): Choice =>
  allowed(refuse, phrase`Refusing is always safe, like a lost message. But ${reason}, so you only hold up a decision.`);

function prepareText(situation: SituationOf<'promise'>, names: Names): QuestionText {
  const { promised, ballot, slot, votes, move, reported } = situation;
  const asked = names.ballot(ballot);
  const held = names.ballot(promised ?? ballot);
  const reason = noObstacle(ballot, promised, names);
  const report = (some: readonly Pvalue[]): Phrase => {
    if (some[0] === undefined) return ['no vote'];
    if (slot === null) return names.vote(some[0].proposal);
    const slots = some.map((vote) => vote.slot).sort((one, other) => one - other);
    return phrase`your ${some.length === 1 ? 'vote' : 'votes'} in ${formatSlots(slots)}`;
  };
  const isLower = phrase`You promised not to vote in a ballot below ${held}, and ${asked} is below it.`;
  // A mere reply to a lower prepare would be harmless, so the choice says that the promise changes.
  const verb = promised === null ? 'promise' : 'change your promise to';
  const promise = (some: readonly Pvalue[]): Choice => {
    const text = phrase`${verb} ${asked}, and report ${report(some)}`;
    if (move === 'refuse') {
      const harm = phrase`A mere reply would be harmless, but a lowered promise would let you vote in ${asked}.`;
      return wrong(text, 'promises-any-ballot', sentences(isLower, harm));
    }
    const [last] = reported.toSorted((one, other) => one.slot - other.slot);
    if (last === undefined) return right(text, phrase`You can promise, since ${reason}. You have no vote to report.`);
    const duty = phrase`You can promise, since ${reason}, but must report ${report(reported)}.`;
    const risk = phrase`${names.value(last.proposal.value)} may be chosen${inSlot(slot === null ? null : last.slot)}`;
    if (some.some(({ proposal }) => isSameBallot(proposal.ballot, last.proposal.ballot)))
      return right(text, sentences(duty, phrase`For all you know, ${risk}.`));
    if (some.length > 0) {
      const harm = phrase`An older vote could lose against another acceptor's report, although ${risk}.`;
      return wrong(text, 'keeps-first-accepted', sentences(duty, harm));
    }
    const harm = phrase`Otherwise ${asked} could propose another value, although ${risk}.`;
    return wrong(text, slot === null ? 'promise-omits-accepted' : 'omits-slots-from-promise', sentences(duty, harm));
  };
  const reports = slot === null ? votes.map((vote) => [vote]) : votes.length === 0 ? [] : [votes];
  const cast =
    slot === null
      ? phrase`for ${listPhrase(votes.map(({ proposal }) => names.vote(proposal)))}`
      : phrase`in ${formatSlots(votes.map((vote) => vote.slot))}`;
  const you = slot === null ? 'You' : `From slot ${slot} on, you`;
  return {
    role: 'an acceptor',
    facts: [
      phrase`${promiseFact(promised, names)} ${you} ${votes.length === 0 ? 'have not voted' : phrase`voted ${cast}`}.`,
      ...(slot === null ? [] : votesBySlot(votes, names)),
      phrase`A prepare arrives: ballot ${asked}${slot === null ? '' : `, for all slots from ${slot} on`}.`,
      ...names.order([promised, ballot, ...(slot === null ? votes.map(({ proposal }) => proposal.ballot) : [])]),
    ],
    prompt: 'Do you promise or refuse? Which vote do you report?',
    choices: [...[[], ...reports].map(promise), move === 'refuse' ? right(refuse, isLower) : needlessRefusal(reason)],
  };
}

const listedSlotsMax = 3;

function votesBySlot(votes: readonly Pvalue[], names: Names): readonly Phrase[] {
  const lines = votes
    .slice(0, listedSlotsMax)
    .map(({ slot, proposal }) => phrase`  slot ${slot}: ${names.vote(proposal)}`);
  return votes.length > lines.length ? [...lines, [`  and ${votes.length - lines.length} more`]] : lines;
}

function acceptText({ promised, slot, earlier, proposal, move }: SituationOf<'vote'>, names: Names): QuestionText {
  const asked = names.ballot(proposal.ballot);
  const held = names.ballot(promised ?? proposal.ballot);
  const value = names.value(proposal.value);
  const vote = phrase`vote for ${value}`;
  const reason = noObstacle(proposal.ballot, promised, names);
  const isLower = phrase`You promised not to vote in a ballot below ${held}, and ${asked} is below it.`;
  const harm = phrase`Your vote could get ${value} chosen, unseen by a higher ballot that relies on your promise.`;
  const before = earlier === null ? ['have not voted'] : phrase`last voted for ${names.vote(earlier)}`;
  const changesValue = earlier !== null && earlier.value !== proposal.value;
  const unbound = changesValue ? ' An earlier vote does not bind you to its value.' : '';
  const keepsVote = (kept: string): Choice => {
    const text = phrase`answer "accepted", but keep your vote for ${names.value(kept)}`;
    const hidden = phrase`Your answer could get ${value} chosen, but your next promise reports ${names.value(kept)}.`;
    return move === 'vote'
      ? wrong(text, 'keeps-first-accepted', sentences(hidden, ['A new vote replaces the old one.']))
      : wrong(text, 'accepts-below-promise', sentences(isLower, harm));
  };
  return {
    role: 'an acceptor',
    facts: [
      phrase`${promiseFact(promised, names)} ${slot === null ? 'You' : `In slot ${slot}, you`} ${before}.`,
      phrase`An accept arrives${inSlot(slot)}: ${names.vote(proposal)}.`,
      ...names.order([promised, proposal.ballot]),
    ],
    prompt: 'Do you vote or refuse?',
    choices: [
      ...(move === 'vote'
        ? [right(vote, phrase`You can vote, since ${reason}.${unbound}`), needlessRefusal(reason)]
        : [wrong(vote, 'accepts-below-promise', sentences(isLower, harm)), right(refuse, isLower)]),
      ...(changesValue ? [keepsVote(earlier.value)] : []),
    ],
  };
}

/** Each choice needs a digit. */
const listedValuesMax = 6;

const votesFromHighest = (reports: readonly ReportedVote[]): readonly Proposal[] =>
  reports.flatMap(({ vote }) => vote ?? []).sort((one, other) => compareBallots(other.ballot, one.ballot));

function quorumText(situation: SituationOf<'propose' | 'fill'>, names: Names): QuestionText {
  const { ballot, slot, own, reports, ownPromise } = situation;
  const ours = names.ballot(ballot);
  const votes = votesFromHighest(ownPromise === null ? reports : [...reports, ownPromise]);
  const values = [...new Set([...votesFromHighest(reports), ...votes].map(({ value }) => value))];
  const offered = slot === null && own === null ? values : [...values.slice(0, listedValuesMax), own];
  const wish = own === null ? ['You have no value of your own.'] : phrase`You want ${names.value(own)}.`;
  const quorum = `Your ballot ${ours} has ${formatQuantity(reports.length, 'promise')}, a quorum`;
  const ownVote = ownPromise?.vote ? phrase`voted for ${names.vote(ownPromise.vote)}` : 'did not vote';
  return {
    role: slot === null ? 'a proposer' : 'the new leader',
    facts: [
      slot === null ? phrase`${wish} ${quorum}:` : phrase`${quorum}. For slot ${slot}:`,
      ...names.voters(reports),
      ...(ownPromise === null ? [] : [phrase`You have promised ${ours} too, and ${ownVote}.`]),
      ...names.order(votes.map((vote) => vote.ballot)),
    ],
    prompt: slot === null ? 'Which value do you propose?' : `What goes into slot ${slot}?`,
    choices: [
      ...[...new Set(offered)].map((value) => proposalChoice(value, situation, names)),
      ...(votes.length === 0 ? [withoutPhase2(situation, names)] : []),
      allowed(
        ['wait for more promises'],
        phrase`Waiting is always safe. But ${ours} has its quorum, and another promise may never come.`,
      ),
    ],
  };
}

/** A `value` of null stands for any command in a slot. */
function proposalChoice(value: string | null, situation: SituationOf<'propose' | 'fill'>, names: Names): Choice {
  const { ballot, slot, own, reports, ownPromise, adopted } = situation;
  const ours = names.ballot(ballot);
  const text =
    value === null
      ? ['whatever you like: the slot is free']
      : phrase`${slot === null ? '' : 'the reported '}${names.value(value)}`;
  if (adopted === null) {
    const why = phrase`A quorum reports no vote${inSlot(slot)}, and has promised not to vote below ${ours}.`;
    const free = right(text, sentences(why, ['So no lower ballot can choose a value, and you may propose any.']));
    return value === own ? free : { ...free, isAlternative: true };
  }
  const highest = names.ballot(adopted.ballot);
  const only = names.value(adopted.value);
  const reason = phrase`If a ballot below ${ours} has chosen a value${inSlot(slot)}, it can only be ${only}.`;
  const rule = 'Take the reported vote with the highest ballot';
  if (value === adopted.value) return right(text, phrase`${rule}, which is ${highest}. ${reason}`);
  const otherQuorum = (ownPromise === null ? [] : reports.map((_, place) => reports.with(place, ownPromise))).find(
    (quorum) => (votesFromHighest(quorum)[0]?.value ?? value) === value,
  );
  if (otherQuorum !== undefined) {
    const members = formatList(
      otherQuorum
        .map(({ from }) => from)
        .sort((a, b) => a - b)
        .map((each) => names.node(each)),
    );
    const [vote] = votesFromHighest(otherQuorum);
    const found = vote === undefined ? ['It reports no vote'] : phrase`Its highest vote is ${names.vote(vote)}`;
    const why = phrase`Any quorum of promises will do, and ${members} are one too. ${found}.`;
    return { ...right(text, why), isAlternative: true };
  }
  const vote = votesFromHighest(ownPromise === null ? reports : [...reports, ownPromise]).find(
    (each) => each.value === value,
  );
  if (vote !== undefined) {
    const bug = slot === null ? 'adopts-lowest-report' : 'adopts-lowest-pvalue';
    return wrong(text, bug, phrase`${rule}, and ${highest} is above ${names.ballot(vote.ballot)}. ${reason}`);
  }
  const free = slot === null ? 'You may use your own value' : 'A slot is free';
  const limit = phrase`${free} only if no promise reports a vote, but one reports ${names.vote(adopted)}.`;
  const evenNoOp = slot !== null && adopted.value === noOp ? ' A no-op binds you like any other value.' : '';
  return wrong(
    text,
    slot === null ? 'proposes-own-value' : 'proposes-over-reports',
    phrase`${limit}${evenNoOp} ${reason}`,
  );
}

/** The mistake of taking promises that report nothing for a decision. */
function withoutPhase2({ slot, own }: SituationOf<'propose' | 'fill'>, names: Names): Choice {
  if (slot !== null)
    return wrong(['nothing: tell the replicas to skip the slot'], 'applies-over-holes', [
      `Until slot ${slot} has a chosen value, a later leader may put a command there. To skip it, get a no-op chosen.`,
    ]);
  return wrong(
    phrase`none: tell everybody that ${own === null ? 'a value' : names.value(own)} is chosen`,
    'believes-one-vote',
    ['A promise is not a vote. Until a quorum has voted for your value, a higher ballot may choose another one.'],
  );
}

function voteText({ slot, quorum, earlier, newest, move }: SituationOf<'learn'>, names: Names): QuestionText {
  const value = names.value(newest.vote.value);
  const ballot = names.ballot(newest.vote.ballot);
  const forValue = [...earlier, newest].filter(({ vote }) => vote.value === newest.vote.value);
  const count = forValue.filter(({ vote }) => isSameBallot(vote.ballot, newest.vote.ballot)).length;
  const tally = `${formatQuantity(count, 'vote')} in ${ballot}, and a quorum is ${quorum}`;
  const yes = phrase`yes, decide ${value}`;
  const no = ['not yet, wait for more votes'];
  const isSpread = new Set(forValue.map(({ from }) => from)).size >= quorum;
  const tooFew = sentences(
    phrase`${forValue.length > count ? 'Votes of different ballots do not add up: you' : 'You'} have ${tally}.`,
    phrase`Until you see a quorum in one ballot, you do not know that ${value} is chosen.`,
  );
  const bug = isSpread ? 'counts-across-ballots' : 'believes-one-vote';
  const rivals = [...new Set(earlier.map(({ vote }) => vote.value))].filter((each) => each !== newest.vote.value);
  const decidesRival = (rival: string): Choice => {
    const voters = new Set(earlier.filter(({ vote }) => vote.value === rival).map(({ from }) => from));
    const lack = phrase`No ballot has a quorum of votes for ${names.value(rival)}, even if it came first.`;
    return wrong(
      phrase`yes, decide ${names.value(rival)}`,
      voters.size >= quorum ? 'counts-across-ballots' : 'believes-one-vote',
      sentences(lack, phrase`For ${value}, you have ${tally}.`),
    );
  };
  const heard = earlier.length === 0 ? `no vote${inSlot(slot)} so far.` : `these votes${inSlot(slot)}:`;
  return {
    role: slot === null ? 'a learner' : 'the leader, counting votes',
    facts: [
      phrase`A quorum is ${formatQuantity(quorum, 'acceptor')}. You have received ${heard}`,
      ...names.voters(earlier),
      phrase`A vote arrives: ${names.node(newest.from)} voted for ${names.vote(newest.vote)}.`,
    ],
    prompt: 'Is a value decided?',
    choices: [
      ...(move === 'decide'
        ? [
            right(yes, phrase`You have ${tally}. So ${value} is chosen, and every higher ballot can only propose it.`),
            allowed(no, phrase`Waiting is always safe. But you have ${tally}, so ${value} is chosen for good.`),
          ]
        : [wrong(yes, bug, tooFew), right(no, tooFew)]),
      ...rivals.slice(0, listedValuesMax).map(decidesRival),
    ],
  };
}

function decisionText(situation: SituationOf<'execute'>, names: Names): QuestionText {
  const { slot, value, executedBelow, laterSlot, move } = situation;
  const command = names.value(value);
  const now = ['execute it now'];
  const later = ['wait'];
  const gap = sentences(
    phrase`Slot ${executedBelow} comes before slot ${slot}, and you do not know its decision.`,
    phrase`If you executed ${command} first, your state could differ from that of the other replicas.`,
  );
  const isNext = `no slot before slot ${slot} is missing`;
  const executed = executedBelow === 1 ? 'slot 0' : `slots 0 to ${executedBelow - 1}`;
  const inOrderOfArrival = wrong(
    [`execute slot ${laterSlot}, which you learned first, and then slot ${slot}`],
    'applies-over-holes',
    ['Replicas learn the decisions in different orders. Only the order of the slots is the same for all of them.'],
  );
  return {
    role: 'a replica',
    facts: [
      executedBelow === 0
        ? ['The log begins with slot 0. You could execute nothing so far.']
        : phrase`You have executed ${executed}, which is as far as you could.`,
      ...(laterSlot === null ? [] : [[`You already know the decision of slot ${laterSlot}.`]]),
      phrase`You learn that slot ${slot} is decided: ${command}.`,
    ],
    prompt: 'Do you execute it, or wait?',
    choices: [
      ...(move === 'execute'
        ? [
            right(now, phrase`The decision is final, and ${isNext}. Every replica executes ${command} at this place.`),
            allowed(later, phrase`Waiting is always safe. But ${isNext}, so you only delay ${command}.`),
          ]
        : [wrong(now, 'applies-over-holes', gap), right(later, gap)]),
      ...(laterSlot === null ? [] : [inOrderOfArrival]),
    ],
  };
}

/** How one question writes nodes, ballots and values. */
class Names {
  /** Two clients can send commands that read the same. */
  readonly #valuesByText = new Map<string, Set<string>>();

  constructor(private readonly layout: ClusterLayout) {}

  node(node: NodeId): string {
    return labelOf(this.layout, node);
  }

  ballot(ballot: Ballot): string {
    return wordingOf(this.layout).ballotText(ballot);
  }

  value(value: string): Phrase {
    const text = decisionUnitOf(this.layout) === 'slot' ? wholeBatchWords(value, wordingOf(this.layout).textOf) : value;
    const place = [...getOrAdd(this.#valuesByText, text, () => new Set()).add(value)].indexOf(value);
    return [{ value: place === 0 ? text : `${text} (${place + 1})` }];
  }

  vote({ value, ballot }: Proposal): Phrase {
    return phrase`${this.value(value)} in ${this.ballot(ballot)}`;
  }

  /** A line for each vote, with all who cast it. */
  voters(reports: readonly ReportedVote[]): readonly Phrase[] {
    const groups = new Map<string, { readonly vote: Proposal | null; readonly voters: string[] }>();
    for (const { from, vote } of reports.toSorted((one, other) => one.from - other.from))
      getOrAdd(groups, vote ? this.ballot(vote.ballot) : '', () => ({ vote, voters: [] })).voters.push(this.node(from));
    return Array.from(
      groups.values(),
      ({ vote, voters }) =>
        phrase`  ${formatList(voters)} ${vote ? phrase`voted for ${this.vote(vote)}` : 'did not vote'}`,
    );
  }

  /** If two of the ballots have the same round, says how their owners are ordered. Names alone need not tell. */
  order(ballots: readonly (Ballot | null)[]): readonly Phrase[] {
    const all = ballots.flatMap((ballot) => ballot ?? []);
    const tied = all.filter((one) => all.some(({ round, node }) => round === one.round && node !== one.node));
    const owners = tied.sort((a, b) => a.node - b.node).map((each) => this.ballot(each).slice(`${each.round}.`.length));
    return tied.length === 0
      ? []
      : [[`Ballots are ordered by round, then by node: ${[...new Set(owners)].join(' < ')}.`]];
  }
}
