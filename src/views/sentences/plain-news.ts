/** The news that any protocol has. A protocol's view adds its own changes, and its own words for them. */
import type { Ballot, NodeId } from '../../paxos/ballot.js';
import type { Effect } from '../../paxos/effect.js';
import type { Message } from '../../paxos/message.js';
import type { StepRecord } from '../../schema/trace.js';
import { type ShownRun, wordingIn } from '../cluster/node-cells.js';
import type { Change, NewsItem, NewsRules } from '../trace/news.js';
import { answerWords, hostedMessageParts } from '../words/json-words.js';
import { shortOperation } from '../words/log-words.js';
import { messageName } from '../words/message-words.js';
import { type Phrase, phrase } from '../words/phrase.js';
import { formatNodes } from '../words/words.js';
import { isAnsweringInput } from '../requests/account.js';
import { shortFaultsSentence } from './process-sentences.js';

export type ProtocolNews = NewsRules & {
  /** Has an entry for each type of change that the reader finds. */
  readonly words: NewsWords;
  /** Arrivals share a sentence only if this text is the same. */
  gistOf(arrival: ChangeOf<'receives'>, run: ShownRun): string;
  /** How a proposed value, a client's operation and its result read. */
  valueText(stored: string, run: ShownRun): string;
  operationText(operation: string, run: ShownRun): string;
  resultText(result: string): string;
};

export type ChangeOf<Type extends Change['type']> = Change & { readonly type: Type };
export type NewsWords = { readonly [Type in Change['type']]?: (change: ChangeOf<Type>, telling: Telling) => Phrase };

/** What a sentence about the newest change of a step can use. */
export type Telling = {
  readonly run: ShownRun;
  readonly news: ProtocolNews;
  /** The slot that the row names before the sentence, which does not repeat it. */
  readonly namedSlot: number | undefined;
  /** All changes of the step, and those that are like the newest. */
  readonly step: readonly NewsItem[];
  readonly alike: readonly NewsItem[];
  /** The nodes of the changes that are alike, and the name of the last. */
  readonly nodes: readonly NodeId[];
  readonly node: string;
  /** These nodes with a verb in their number, as in "a1 and a2 promise". */
  who(one: string, several: string): string;
  namesOf(nodes: readonly NodeId[]): string;
  label(node: NodeId): string;
  ballotText(ballot: Ballot): string;
  value(stored: string): Phrase;
};

export const plainNews: ProtocolNews = {
  createReader: () => ({ changeOfEffect: plainChangeOf }),
  gistOf: ({ message }) => nameOf(message),
  valueText: (stored) => stored,
  operationText: (operation, run) => wordingIn(run).textOf(operation),
  resultText: (result) => result,
  words: {
    starts: () => ['the nodes start'],
    opens: ({ decree }) => [`decree ${decree} begins`],
    receives: ({ message }, telling) => [receivesText(message, telling)],
    resends: ({ message }, { who }) => [
      `${who('times out, and sends', 'time out, and send')} "${nameOf(message)}" again`,
    ],
    asks: ({ operation }, { node, news, run }) =>
      phrase`${node} submits ${[{ value: shortOperation(news.operationText(operation, run)) }]}`,
    'is-answered': ({ result }, { node, news }) =>
      phrase`${node} gets the answer ${[{ value: answerWords(news.resultText(result)) }]}`,
    'gives-up': ({ peer, next }, { who, label, nodes }) => [
      `${who('gets', 'get')} no answer from ${label(peer)}, and ` +
        (next === null ? 'the election goes on without it' : `${nodes.length === 1 ? 'asks' : 'ask'} ${label(next)}`),
    ],
    refuses: ({ ballot, higher }, { who, ballotText }) => [
      `${who('rejects', 'reject')} ${ballotText(ballot)}, having promised ${ballotText(higher)}`,
    ],
    'backs-off': ({ ballot, higher }, { node, ballotText }) => [
      `${node} gives up ballot ${ballotText(ballot)}: ${ballotText(higher)} is higher`,
    ],
    counts: decidesPhrase,
    'is-told': decidesPhrase,
    faults: ({ settings }, { label, run }) => [shortFaultsSentence(settings, label, run.cluster.pace)],
    paused: (_, { who }) => [`${who('is', 'are')} paused`],
    resumed: (_, { who }) => [who('runs again', 'run again')],
    ends: (_, { who }) => [who('goes down', 'go down')],
    restarts: restartsPhrase,
  },
};

export function plainChangeOf(effect: Effect, { input }: StepRecord): Change | null {
  switch (effect.type) {
    case 'decide':
      return { type: effect.counted ? 'counts' : 'is-told', decree: effect.decree, proposal: effect.proposal };
    case 'preempted':
      return { type: 'backs-off', decree: effect.decree, ballot: effect.ballot, higher: effect.by };
    case 'failover':
      return { type: 'gives-up', peer: effect.from, next: effect.to };
    case 'invoke':
      return { type: 'asks', operation: effect.operation };
    case 'respond':
      return isAnsweringInput(input) ? { type: 'is-answered', result: effect.result } : null;
    default:
      return null;
  }
}

export const nameOf = (message: Message): string =>
  message.type === 'json' ? hostedMessageParts(message.body).type || 'a message' : messageName(message.type);

export const sendersOf = (arrivals: readonly NewsItem[]): readonly NodeId[] => [
  ...new Set(arrivals.flatMap(({ change }) => (change.type === 'receives' ? [change.from] : []))),
];

export const receivesText = (message: Message, telling: Telling): string =>
  `${telling.who('receives', 'receive')} "${nameOf(message)}" from ${telling.namesOf(sendersOf(telling.alike))}`;

/** Returns null unless several nodes prepare in the step. */
export function rivalsPhrase({ step, label }: Telling): Phrase | null {
  const rivals = new Set(step.flatMap(({ node }) => node ?? []));
  if (rivals.size < 2) return null;
  const isRetry = step.every(({ change }) => change.type === 'prepares' && change.beatenBy !== null);
  const what = isRetry ? 'try again: higher ballots beat theirs' : 'ask for promises, each for its own ballot';
  return [`${formatNodes(rivals, label)} ${what}`];
}

function decidesPhrase(
  { decree, proposal }: ChangeOf<'counts' | 'is-told'>,
  { who, value, namedSlot }: Telling,
): Phrase {
  const slot = decree === 0 || decree === namedSlot ? '' : ` in slot ${decree}`;
  return phrase`${who('decides', 'decide')} ${value(proposal.value)}${slot}`;
}

function restartsPhrase({ hasDisk, forgotten }: ChangeOf<'restarts'>, { who, value, ballotText }: Telling): Phrase {
  const restarts = `${who('restarts', 'restart')}${hasDisk ? '' : ' with an empty disk'}`;
  if (forgotten === null) return [restarts];
  return 'vote' in forgotten
    ? phrase`${restarts}, and has forgotten its vote for ${value(forgotten.vote.value)}`
    : [`${restarts}, and has forgotten its promise for ${ballotText(forgotten.promise)}`];
}
