/** The news of single decrees, in words that say why a proposer may or must propose a value. */
import { compareBallots, type NodeId } from '../../../paxos/ballot.js';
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
import { votersAmong } from '../../../views/trace/decree-history.js';
import { listPhrase, type Phrase, phrase } from '../../../views/words/phrase.js';
import { formatQuantity } from '../../../views/words/words.js';
import { hasRivalReports, shortfallText } from './judgement-words.js';
import { DecreeNewsReader } from './news-reader.js';
import { voteTallyOf } from './vote-tally.js';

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
    proposes: offerPhrase,
    adopts: offerPhrase,
    votes: votesPhrase,
    'feigns-vote': ({ proposal }, { who, value }) =>
      phrase`${who('rejects', 'reject')} ${value(proposal.value)}, but the reply says "accepted"`,
    counts: beliefPhrase,
    'is-told': beliefPhrase,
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
  const { promises } = activity.progressOf(node);
  const votes = voteTallyOf(activity, node);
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
  if (voter === undefined) return [`${promise}, and ${nodes.length === 1 ? 'reports' : 'report'} no vote`];
  const reporter = nodes.length === 1 || voter.node === null ? '' : `${label(voter.node)} `;
  return phrase`${promise}, and ${reporter}reports its vote for ${value(voter.value)}`;
}

function offerPhrase({ proposal, wish, offer }: ChangeOf<'proposes' | 'adopts'>, telling: Telling): Phrase {
  const { node, label, value } = telling;
  const proposes = phrase`${node} proposes ${value(proposal.value)}`;
  switch (offer?.type) {
    case 'free':
      return phrase`${proposes}: no promise has reported a vote`;
    case 'bound': {
      const instead = wish === null || wish === proposal.value ? [] : phrase`, not ${value(wish)}`;
      const vote = hasRivalReports(offer)
        ? phrase`${label(offer.report.from)} reports ${value(proposal.value)} in the highest ballot`
        : phrase`${label(offer.report.from)} has voted for ${value(proposal.value)}`;
      return phrase`${node} must propose ${value(proposal.value)}${instead}: ${vote}`;
    }
    case 'wrong-value': {
      const highest = hasRivalReports(offer) ? ' in the highest ballot' : '';
      const { from, vote } = offer.report;
      return phrase`${proposes}, although ${label(from)} reports ${value(vote.value)}${highest}`;
    }
    case 'torn':
      return phrase`${proposes}: the promises report two values in one ballot`;
    case 'too-few-promises':
      return phrase`${proposes}, ${shortfallText(offer.promisers, offer.needed, 'promise')}`;
    case 'second-value':
      return phrase`${proposes} in the ballot in which it has proposed ${value(offer.first)}`;
    default:
      return proposes;
  }
}

function beliefPhrase({ proposal, belief }: ChangeOf<'counts' | 'is-told'>, { who, value, nodes }: Telling): Phrase {
  const takes = phrase`${who('takes', 'take')} ${value(proposal.value)} as chosen`;
  switch (belief?.type) {
    case 'counted':
      return [`${who('counts', 'count')} a quorum of votes`];
    case 'told':
      return [`${who('is', 'are')} told the decision`];
    case 'too-few-votes': {
      const shortfall = shortfallText(belief.voters, belief.needed, 'vote');
      return phrase`${takes}, ${nodes.length === 1 ? '' : 'each '}${shortfall}`;
    }
    case 'misled':
      return phrase`${takes}, but no quorum has voted for it`;
    default:
      return takes;
  }
}

function votesPhrase({ proposal }: ChangeOf<'votes'>, { run, nodes, who, namesOf, value }: Telling): Phrase {
  const { preset, activity, decree } = run.cluster;
  const vote = phrase`${who('votes', 'vote')} for ${value(proposal.value)}`;
  if (preset === null || activity === null) return vote;
  const { votes, chosenValues } = activity.decrees.summaryOf(decree);
  const voters = votersAmong(votes, proposal);
  const needed = singleDecreeQuorums(preset.configuration).phase2;
  if (chosenValues.length === 0)
    return phrase`${vote}, which has ${voters.length} of the ${needed} votes that it needs`;
  // Beside CHOSEN, a list of voters reads as the quorum.
  const isPartOfQuorum = nodes.length > 1 && nodes.length < needed && voters.length >= needed;
  return isPartOfQuorum ? phrase`${namesOf(voters)} have voted for ${value(proposal.value)}` : vote;
}
