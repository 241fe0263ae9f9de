/** The news of single decrees, in words that say why a proposer may or must propose a value. */
import { type Ballot, compareBallots, type NodeId } from '../../../paxos/ballot.js';
import { singleDecreeQuorums } from '../../../paxos/configuration.js';
import type { Message } from '../../../paxos/message.js';
import type { ShownRun } from '../../../views/cluster/node-cells.js';
import {
  type ChangeOf,
  nameOf,
  plainNews,
  type ProtocolNews,
  receivesText,
  rivalsPhrase,
  type Telling,
} from '../../../views/sentences/plain-news.js';
import { listPhrase, type Phrase, phrase } from '../../../views/words/phrase.js';
import { formatQuantity } from '../../../views/words/words.js';
import { DecreeNewsReader } from './news-reader.js';

/** More values than this are counted. */
const namedValuesMax = 4;

export const decreeNews: ProtocolNews = {
  ...plainNews,
  createReader: () => new DecreeNewsReader(),
  isProposalTurn: true,
  isOutdated(change, { decree }) {
    const subject = 'message' in change ? change.message : change;
    return 'decree' in subject && subject.decree < decree;
  },
  words: {
    ...plainNews.words,
    elects: () => ['the nodes elect one of them to hand out the roles'],
    elected: (_, { node }) => [`${node} wins the startup election, so it hands out the roles`],
    receives: receivesPhrase,
    submits: submitsPhrase,
    prepares: (change, telling) => rivalsPhrase(telling) ?? preparesPhrase(change, telling),
    promises: promisesPhrase,
    proposes: proposesPhrase,
    adopts: adoptsPhrase,
    votes: ({ proposal }, { who, value, run }) =>
      phrase`${who('votes', 'vote')} for ${value(proposal.value)}${missingVotesText(proposal.ballot, run)}`,
    counts: (_, { who }) => [`${who('counts', 'count')} a quorum of votes`],
    'is-told': (_, { who }) => [`${who('is', 'are')} told the decision`],
  },
};

function receivesPhrase({ message }: ChangeOf<'receives'>, telling: Telling): Phrase {
  const [receiver, ...others] = telling.nodes;
  const tally = receiver === undefined || others.length > 0 ? null : tallyOf(receiver, message, telling.run);
  if (receiver === undefined || tally === null) return [receivesText(message, telling)];
  if (tally.count < tally.needed)
    return [`${receivesText(message, telling)}, and has ${tally.count} of the ${tally.needed} that it needs`];
  const { ballot = null, ballotPhase } = telling.run.cluster.nodes.get(receiver) ?? {};
  const isOfBallot = message.type === 'promise' && ballot !== null && compareBallots(ballot, message.ballot) === 0;
  return isOfBallot && ballotPhase === 'preparing'
    ? [`${telling.node} has a quorum of promises, but no value to propose`]
    : [`${telling.node} receives a late "${nameOf(message)}"`];
}

/** How many such promises or votes their receiver has, and how many it needs. */
function tallyOf(node: NodeId, message: Message, { cluster }: ShownRun): { count: number; needed: number } | null {
  const { activity, preset } = cluster;
  if (activity === null || preset === null) return null;
  if (message.type !== 'promise' && message.type !== 'accepted') return null;
  const { promises, votes } = activity.progressOf(node);
  const { phase1, phase2 } = singleDecreeQuorums(preset.configuration);
  const [tally, needed] = message.type === 'promise' ? [promises, phase1] : [votes, phase2];
  const ballot = message.type === 'promise' ? message.ballot : message.proposal.ballot;
  if (tally === null || compareBallots(tally.ballot, ballot) !== 0) return null;
  return { count: tally.from.length, needed };
}

function submitsPhrase(change: ChangeOf<'submits'>, { step, nodes, node, label, value }: Telling): Phrase {
  const values = new Set(
    step
      .toSorted((one, other) => (one.node ?? 0) - (other.node ?? 0))
      .flatMap((item) => (item.change.type === 'submits' ? [item.change.value] : [])),
  );
  const earlier = change.clientCount - nodes.length;
  const others = earlier > 0 ? `; ${formatQuantity(earlier, 'other client')} asked before` : '';
  if (nodes.length === 1) return phrase`${node} asks ${label(change.proposer)} for ${value(change.value)}${others}`;
  if (values.size > namedValuesMax) return [`${nodes.length} clients want ${values.size} different values${others}`];
  return phrase`${nodes.length} clients want ${listPhrase([...values].map(value))}${others}`;
}

function preparesPhrase(change: ChangeOf<'prepares'>, { node, ballotText, value }: Telling): Phrase {
  const asks = `asks for promises for ballot ${ballotText(change.ballot)}`;
  if (change.beatenBy !== null) {
    const higher = ballotText(change.beatenBy);
    const retries = `tries ${ballotText(change.ballot)}: the higher ${higher} beat its last ballot`;
    return change.wish === null ? [`${node} ${retries}`] : phrase`${node} wants ${value(change.wish)}, and ${retries}`;
  }
  return change.wish === null ? [`${node} ${asks}`] : phrase`${node} wants ${value(change.wish)}, and first ${asks}`;
}

function promisesPhrase(
  change: ChangeOf<'promises'>,
  { alike, nodes, who, label, ballotText, value }: Telling,
): Phrase {
  const promise = `${who('promises', 'promise')} ${ballotText(change.ballot)}`;
  const [voter] = alike
    .flatMap((item) => (item.change.type === 'promises' && item.change.vote ? [{ ...item.change.vote, ...item }] : []))
    .sort((one, other) => compareBallots(other.ballot, one.ballot));
  if (voter === undefined) return [`${promise}, with no vote to report`];
  const reporter = nodes.length === 1 || voter.node === null ? '' : `${label(voter.node)} `;
  return phrase`${promise}, and ${reporter}reports its vote for ${value(voter.value)}`;
}

function proposesPhrase({ proposal, report }: ChangeOf<'proposes'>, { node, label, value }: Telling): Phrase {
  const proposes = phrase`${node} proposes ${value(proposal.value)}`;
  if (report === null) return phrase`${proposes}: no promise has reported a vote`;
  return phrase`${proposes}, although ${label(report.from)} has voted for ${value(report.vote.value)}`;
}

function adoptsPhrase({ proposal, wish, report }: ChangeOf<'adopts'>, { node, label, value }: Telling): Phrase {
  const adopted = value(proposal.value);
  const instead = wish === null || wish === proposal.value ? [] : phrase`, not ${value(wish)}`;
  if (report === null) return phrase`${node} adopts ${adopted}${instead}`;
  const vote = phrase`${label(report.from)} has voted for ${value(report.vote.value)}`;
  return report.vote.value === proposal.value
    ? phrase`${node} must propose ${adopted}${instead}: ${vote}`
    : phrase`${node} adopts ${adopted}, although ${vote} in a higher ballot`;
}

function missingVotesText(ballot: Ballot, { cluster }: ShownRun): string {
  if (cluster.preset === null || cluster.activity === null) return '';
  const { votes, chosenValues } = cluster.activity.decrees.summaryOf(cluster.decree);
  const count = votes.find(({ proposal }) => compareBallots(proposal.ballot, ballot) === 0)?.voters.length ?? 0;
  const needed = singleDecreeQuorums(cluster.preset.configuration).phase2;
  return chosenValues.length > 0 ? '' : `, which has ${count} of the ${needed} votes that it needs`;
}
