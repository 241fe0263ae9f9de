/** Says in one sentence what the newest step has changed, and why. */
import { type Ballot, compareBallots, type NodeId } from '../../paxos/ballot.js';
import { singleDecreeQuorums } from '../../paxos/configuration.js';
import { isLogMessage, type Message } from '../../paxos/message.js';
import { protocolLayouts } from '../../protocols/layouts.js';
import { formatBallotIn, type ShownRun, wordingIn } from '../cluster/node-cells.js';
import { labelIn } from '../cluster/outcome.js';
import { type Change, decreeOf, type NewsItem } from '../trace/news.js';
import { answerWords, hostedMessageParts, hostedMessageWords } from '../words/json-words.js';
import { briefBatchWords, shortOperation } from '../words/log-words.js';
import { messageName } from '../words/message-words.js';
import { listPhrase, type Phrase, phrase } from '../words/phrase.js';
import { plainResult, withMemberNames } from '../words/recorded-words.js';
import { formatNodes, formatQuantity } from '../words/words.js';
import { arrivalText } from './arrival-phrases.js';
import { faultsSentence } from './process-sentences.js';

/** The changes that the sentence tells of; empty if nothing has happened, or the trace has no steps. */
export const newestStepOf = ({ cluster }: ShownRun): readonly NewsItem[] =>
  (cluster.activity?.news.items ?? []).filter(
    ({ change }) => cluster.protocol !== 'decrees' || (decreeOf(change) ?? cluster.decree) === cluster.decree,
  );

/** More nodes or values than this are counted. */
const namedMax = 3;
const namedValuesMax = 4;

/** `namedSlot` is the slot that the row names before the sentence, which does not repeat it. */
export function newsPhrase(step: readonly NewsItem[], run: ShownRun, namedSlot?: number): Phrase {
  const last = step.at(-1);
  if (last === undefined) return [];
  const { change } = last;
  const { cluster } = run;
  const label = (node: NodeId | null): string => (node === null ? '' : labelIn(run, node));
  const ballotText = (ballot: Ballot): string => formatBallotIn(run, ballot);
  const alike = step.filter((item) => isAlike(item, last, run));
  const nodes = [...new Set(alike.flatMap(({ node }) => node ?? []))];
  const names = nodes.length > namedMax ? `${nodes.length} nodes` : formatNodes(nodes, label);
  const who = (one: string, several: string): string => `${names} ${nodes.length === 1 ? one : several}`;
  const node = label(last.node);
  const isDecree = cluster.protocol === 'decrees';
  const value = (stored: string): Phrase => [{ value: valueText(stored, run) }];
  const inSlot = (slot: number): string =>
    isDecree || slot === namedSlot || (cluster.logView === null && slot === 0) ? '' : ` in slot ${slot}`;
  switch (change.type) {
    case 'starts':
      return ['the nodes start'];
    case 'wakes':
      return [who('wakes on a timer', 'wake on their timers')];
    case 'elects':
      return ['the nodes elect one of them to hand out the roles'];
    case 'elected':
      return [`${node} has the highest id, so it hands out the roles`];
    case 'opens':
      return [`decree ${change.decree} begins`];
    case 'receives': {
      const senders = new Set(alike.flatMap((item) => (item.change.type === 'receives' ? [item.change.from] : [])));
      const from = senders.size > namedMax ? `${senders.size} nodes` : formatNodes(senders, label);
      const meaning = arrivalText(change, { receivers: nodes, senderCount: senders.size, names, from, inSlot }, run);
      if (meaning !== null) return [meaning];
      const receives = who('receives', 'receive');
      const { count = 0, needed = 0 } = (nodes.length === 1 ? tallyOf(last, run) : null) ?? {};
      if (needed > 0 && count >= needed) return [`${receives} a late "${nameOf(change.message)}"`];
      const lack = needed === 0 ? '' : `, and has ${count} of the ${needed} that it needs`;
      return [`${receives} "${nameOf(change.message)}" from ${from}${lack}`];
    }
    case 'resends':
      return [
        `${who('times', 'time')} out, and ${nodes.length === 1 ? 'sends' : 'send'} "${nameOf(change.message)}" again`,
      ];
    case 'submits': {
      const values = new Set(
        step
          .toSorted((one, other) => (one.node ?? 0) - (other.node ?? 0))
          .flatMap((item) => (item.change.type === 'submits' ? [item.change.value] : [])),
      );
      const earlier = change.clientCount - nodes.length;
      const others = earlier > 0 ? `; ${formatQuantity(earlier, 'other client')} asked before` : '';
      if (nodes.length === 1) return phrase`${node} asks ${label(change.proposer)} for ${value(change.value)}${others}`;
      if (values.size > namedValuesMax)
        return [`${nodes.length} clients want ${values.size} different values${others}`];
      return phrase`${nodes.length} clients want ${listPhrase([...values].map(value))}${others}`;
    }
    case 'asks':
      return phrase`${node} submits ${[{ value: operationText(change.operation, run) }]}`;
    case 'is-answered':
      return phrase`${node} gets the answer ${[{ value: resultText(change.result, run) }]}`;
    case 'serves-read':
      return [`${node} answers a read, which takes no slot`];
    case 'gives-up':
      return [
        `${who('gets', 'get')} no answer from ${label(change.peer)}, and ` +
          (change.next === null
            ? 'the election goes on without it'
            : `${nodes.length === 1 ? 'asks' : 'ask'} ${label(change.next)}`),
      ];
    case 'misses-leader':
      return [`${who('hears', 'hear')} no leader, and ${nodes.length === 1 ? 'asks' : 'ask'} whether others do`];
    case 'prepares': {
      const asks = `asks for promises for ballot ${ballotText(change.ballot)}`;
      const rivals = new Set(step.flatMap((item) => item.node ?? []));
      const isRetry = step.every((item) => item.change.type === 'prepares' && item.change.beatenBy !== null);
      if (rivals.size > 1 && isRetry) return [`${formatNodes(rivals, label)} try again: higher ballots beat theirs`];
      if (rivals.size > 1) return [`${formatNodes(rivals, label)} ask for promises, each for its own ballot`];
      if (!isDecree) return [`${node} wants to lead, and asks for promises for ${ballotText(change.ballot)}`];
      if (change.beatenBy !== null) {
        const higher = ballotText(change.beatenBy);
        const retries = `tries ${ballotText(change.ballot)}: the higher ${higher} beat its last ballot`;
        return change.wish === null
          ? [`${node} ${retries}`]
          : phrase`${node} wants ${value(change.wish)}, and ${retries}`;
      }
      return change.wish === null
        ? [`${node} ${asks}`]
        : phrase`${node} wants ${value(change.wish)}, and first ${asks}`;
    }
    case 'promises': {
      const promise = `${who('promises', 'promise')} ${ballotText(change.ballot)}`;
      const [voter] = alike
        .flatMap((item) =>
          item.change.type === 'promises' && item.change.vote ? [{ ...item.change.vote, ...item }] : [],
        )
        .sort((one, other) => compareBallots(other.ballot, one.ballot));
      if (voter === undefined)
        return [isDecree ? `${promise}, with no vote to report` : `${promise}, the highest ballot so far`];
      const reporter = nodes.length === 1 ? '' : `${label(voter.node)} `;
      return phrase`${promise}, and ${reporter}reports its vote for ${value(voter.value)}`;
    }
    case 'refuses':
      return [`${who('rejects', 'reject')} ${ballotText(change.ballot)}, having promised ${ballotText(change.higher)}`];
    case 'backs-off':
      return [`${node} gives up ballot ${ballotText(change.ballot)}: ${ballotText(change.higher)} is higher`];
    case 'proposes': {
      const proposes = phrase`${node} proposes ${value(change.proposal.value)}`;
      const { report } = change;
      if (!isDecree) return phrase`${proposes}${inSlot(change.decree)}`;
      if (report === null) return phrase`${proposes}: no promise has reported a vote`;
      return phrase`${proposes}, although ${label(report.from)} has voted for ${value(report.vote.value)}`;
    }
    case 'adopts': {
      const { proposal, wish, report, from } = change;
      const adopted = value(proposal.value);
      if (!isDecree) {
        // A narrow row has room for the slot or for the ballot.
        const slot = inSlot(change.decree);
        const ballot = from === null || slot !== '' ? '' : ` in ${ballotText(from)}`;
        return phrase`${node} must propose ${adopted}${slot}: it has a vote${ballot}`;
      }
      const instead = wish === null || wish === proposal.value ? [] : phrase`, not ${value(wish)}`;
      if (report === null) return phrase`${node} adopts ${adopted}${instead}`;
      const vote = phrase`${label(report.from)} has voted for ${value(report.vote.value)}`;
      return report.vote.value === proposal.value
        ? phrase`${node} must propose ${adopted}${instead}: ${vote}`
        : phrase`${node} adopts ${adopted}, although ${vote} in a higher ballot`;
    }
    case 'votes': {
      const rest = isDecree ? missingVotesText(change.proposal.ballot, run) : inSlot(change.decree);
      return phrase`${who('votes', 'vote')} for ${value(change.proposal.value)}${rest}`;
    }
    case 'counts':
    case 'is-told': {
      const decided = phrase`${value(change.proposal.value)}${inSlot(change.decree)}`;
      if (protocolLayouts[cluster.protocol].isHosted === true || cluster.protocol === 'own')
        return phrase`${who('decides', 'decide')} ${decided}`;
      const isNamed = isDecree || change.decree === namedSlot;
      if (change.type === 'counts')
        return [`${who('counts', 'count')} a quorum of votes${isNamed ? '' : ` for slot ${change.decree}`}`];
      return [`${who('is', 'are')} told ${isNamed ? 'the decision' : `that slot ${change.decree} is decided`}`];
    }
    case 'leads': {
      const promised = change.promises.length === 0 ? '' : `: ${formatNodes(change.promises, label)} promised it`;
      return [`${node} wins ballot ${ballotText(change.ballot)}${promised}`];
    }
    case 'faults':
      return [faultsSentence(change.settings, label, cluster.pace)];
    case 'paused':
      return [`${who('is', 'are')} paused`];
    case 'resumed':
      return [who('runs again', 'run again')];
    case 'ends':
      return [who('goes down', 'go down')];
    case 'restarts': {
      const { hasDisk, forgotten } = change;
      const restarts = `${who('restarts', 'restart')}${hasDisk ? '' : ' with an empty disk'}`;
      if (forgotten === null) return [restarts];
      return 'vote' in forgotten
        ? phrase`${restarts}, and has forgotten its vote for ${value(forgotten.vote.value)}`
        : [`${restarts}, and has forgotten its promise for ${ballotText(forgotten.promise)}`];
    }
  }
}

/** Whether two changes of one type can share a sentence. */
function isAlike({ change, node }: NewsItem, last: NewsItem, run: ShownRun): boolean {
  if (change.type === 'restarts' && change.forgotten !== null) return node === last.node;
  return subjectOf(change, run) === subjectOf(last.change, run);
}

function subjectOf(change: Change, run: ShownRun): string {
  if (change.type === 'receives')
    return `${gistOf(change.message, run)} ${isSlotRun(run) && change.sent && gistOf(change.sent, run)}`;
  if (change.type === 'resends') return nameOf(change.message);
  if (change.type === 'gives-up') return `${change.peer} ${change.next}`;
  if (change.type === 'restarts') return `${change.hasDisk} ${change.forgotten === null}`;
  if ('higher' in change) return [change.ballot, change.higher].map((each) => formatBallotIn(run, each)).join();
  if ('ballot' in change) return formatBallotIn(run, change.ballot);
  if (!('proposal' in change)) return '';
  const { decree, proposal } = change;
  return `${decree} ${change.type === 'votes' ? formatBallotIn(run, proposal.ballot) : ''} ${proposal.value}`;
}

/** The parts of a message that a sentence may tell. */
function gistOf(message: Message, run: ShownRun): string {
  const parts = [
    'leader' in message && message.leader,
    'hearsLeader' in message && message.hearsLeader,
    'first' in message && message.type !== 'submit' && message.first,
    'part' in message && message.part,
    isLogMessage(message) && 'ballot' in message && formatBallotIn(run, message.ballot),
  ];
  return [nameOf(message), ...parts].join();
}

const nameOf = (message: Message): string =>
  message.type === 'json' ? hostedMessageParts(message.body).type || 'a message' : messageName(message.type);

/** How many such promises or votes for a single decree their receiver has, and how many it needs. */
function tallyOf({ node, change }: NewsItem, { cluster }: ShownRun): { count: number; needed: number } | null {
  const { activity, preset } = cluster;
  if (change.type !== 'receives' || node === null || activity === null || preset === null) return null;
  const { message } = change;
  if (message.type !== 'promise' && message.type !== 'accepted') return null;
  const { promises, votes } = activity.progressOf(node);
  const { phase1, phase2 } = singleDecreeQuorums(preset.configuration);
  const [tally, needed] = message.type === 'promise' ? [promises, phase1] : [votes, phase2];
  const ballot = message.type === 'promise' ? message.ballot : message.proposal.ballot;
  if (tally === null || compareBallots(tally.ballot, ballot) !== 0) return null;
  return { count: tally.from.length, needed };
}

function missingVotesText(ballot: Ballot, { cluster }: ShownRun): string {
  if (cluster.preset === null || cluster.activity === null) return '';
  const { votes, chosenValues } = cluster.activity.decrees.summaryOf(cluster.decree);
  const count = votes.find(({ proposal }) => compareBallots(proposal.ballot, ballot) === 0)?.voters.length ?? 0;
  const needed = singleDecreeQuorums(cluster.preset.configuration).phase2;
  return chosenValues.length > 0 ? '' : `, which has ${count} of the ${needed} votes that it needs`;
}

const valueText = (stored: string, run: ShownRun): string =>
  run.cluster.logView === null
    ? stored
    : briefBatchWords(stored, wordingIn(run).textOf, run.cluster.learnedValues === null ? 'command' : 'value');

const isSlotRun = ({ cluster }: ShownRun): boolean => cluster.logView !== null;

const isHostedRun = ({ cluster }: ShownRun): boolean => cluster.protocol === 'guests';

const operationText = (operation: string, run: ShownRun): string =>
  shortOperation(isHostedRun(run) ? hostedMessageWords(operation) : wordingIn(run).textOf(operation));

const resultText = (result: string, run: ShownRun): string =>
  answerWords(
    run.cluster.logView !== null
      ? withMemberNames(plainResult(result))
      : isHostedRun(run)
        ? hostedMessageWords(result)
        : result,
  );
