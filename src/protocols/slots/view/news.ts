/** The news of a log or a broadcast: who wants to lead, who leads, and what happens in which slot. */
import type { Effect } from '../../../paxos/effect.js';
import { nodesOfMemberIds } from '../../../paxos/members.js';
import { isLogMessage, type Message } from '../../../paxos/message.js';
import type { StepRecord } from '../../../schema/trace.js';
import { formatBallotIn, type ShownRun, wordingIn } from '../../../views/cluster/node-cells.js';
import {
  nameOf,
  type NewsWords,
  plainChangeOf,
  plainNews,
  type ProtocolNews,
  receivesText,
  rivalsPhrase,
  sendersOf,
  type Telling,
} from '../../../views/sentences/plain-news.js';
import type { Change } from '../../../views/trace/news.js';
import { readEffect } from '../../../views/trace/step-events.js';
import { briefBatchWords } from '../../../views/words/log-words.js';
import { phrase } from '../../../views/words/phrase.js';
import { plainResult, withMemberNames } from '../../../views/words/recorded-words.js';
import { formatNodes } from '../../../views/words/words.js';
import { arrivalText } from './arrival-phrases.js';
import { lacksRule } from '../../../views/cluster/lacks-rule.js';

/** `noun` is what a batch consists of. A client that gets no results is only acknowledged, which is no news. */
export const slotNews = ({
  noun,
  hasResults,
}: {
  readonly noun: string;
  readonly hasResults: boolean;
}): ProtocolNews => ({
  ...plainNews,
  createReader: () => ({
    changeOfEffect: (effect, record) => (effect.type === 'respond' && !hasResults ? null : changeOf(effect, record)),
  }),
  gistOf: ({ message, sent }, run) => `${gistOf(message, run)} ${sent && gistOf(sent, run)}`,
  valueText: (batch, run) => briefBatchWords(batch, wordingIn(run).textOf, noun),
  resultText: (result) => withMemberNames(plainResult(result)),
  words,
});

function changeOf(effect: Effect, record: StepRecord): Change | null {
  switch (effect.type) {
    case 'send': {
      const { message } = effect;
      if (message.type === 'slot-rejected')
        return { type: 'refuses', ballot: message.ballot, higher: message.promised };
      return message.type === 'pre-vote' ? { type: 'misses-leader' } : null;
    }
    case 'persist': {
      // A leader's promise and vote for its own ballot go without saying.
      if (record.input.type !== 'message' || record.input.from === record.node) return null;
      const event = readEffect(effect);
      if (event.type === 'promised') return { type: 'promises', ballot: event.ballot, vote: null };
      if (event.type !== 'accepted') return null;
      const { ballot, first, values } = event;
      const proposal = { ballot, value: values.at(-1) ?? '' };
      return { type: 'votes', first, decree: first + values.length - 1, proposal };
    }
    case 'propose': {
      const { decree, proposal, adoptedFrom: from } = effect;
      return { type: from === null ? 'proposes' : 'adopts', decree, proposal, from, wish: null };
    }
    case 'scout':
      return { type: 'prepares', ballot: effect.ballot, wish: null, beatenBy: null };
    case 'adopted':
      return { type: 'leads', ballot: effect.ballot, promises: nodesOfMemberIds(effect.promises) };
    case 'read-served':
      return { type: 'serves-read' };
    default:
      return plainChangeOf(effect, record);
  }
}

const inSlot = (slot: number, { namedSlot }: Telling): string => (slot === namedSlot ? '' : ` in slot ${slot}`);

const isBroken = ({ cluster }: ShownRun): boolean => lacksRule(cluster.preset);

const words: NewsWords = {
  ...plainNews.words,
  receives(arrival, telling) {
    const { nodes, namesOf, run } = telling;
    const senders = sendersOf(telling.alike);
    const parties = {
      receivers: nodes,
      senderCount: senders.length,
      names: namesOf(nodes),
      from: namesOf(senders),
      inSlot: (slot: number) => inSlot(slot, telling),
    };
    return [arrivalText(arrival, parties, run) ?? receivesText(arrival.message, telling)];
  },
  // The replica may well have replied, if only that it knows no leader.
  'gives-up': ({ peer, next }, { who, label }) => [
    `${who('gives', 'give')} up on ${label(peer)}${next === null ? '' : `, to try ${label(next)}`}`,
  ],
  'serves-read': (_, { node }) => [`${node} answers a read, which takes no slot`],
  'misses-leader': (_, { who }) => [`${who('hears no leader, and asks', 'hear no leader, and ask')} whether others do`],
  prepares: ({ ballot }, telling) =>
    rivalsPhrase(telling) ?? [`${telling.node} wants to lead, and asks for promises for ${telling.ballotText(ballot)}`],
  promises: ({ ballot }, { who, ballotText, run }) => [
    `${who('promises', 'promise')} ${ballotText(ballot)}${isBroken(run) ? '' : ', the highest ballot so far'}`,
  ],
  leads({ ballot, promises }, { node, label, ballotText, run }) {
    const promised = promises.length === 0 ? '' : `: ${formatNodes(promises, label)} promised it`;
    return [`${node} ${isBroken(run) ? 'starts to lead with' : 'wins ballot'} ${ballotText(ballot)}${promised}`];
  },
  proposes: ({ decree, proposal }, telling) =>
    phrase`${telling.node} proposes ${telling.value(proposal.value)}${inSlot(decree, telling)}`,
  adopts({ decree, proposal, from }, telling) {
    // A narrow row has room for the slot or for the ballot.
    const slot = inSlot(decree, telling);
    const ballot = from === null || slot !== '' ? '' : ` in ${telling.ballotText(from)}`;
    const value = telling.value(proposal.value);
    return isBroken(telling.run)
      ? phrase`${telling.node} takes ${value}${slot} from a vote${ballot}`
      : phrase`${telling.node} must propose ${value}${slot}: it has a vote${ballot}`;
  },
  votes: ({ decree, first = decree, proposal }, telling) =>
    first < decree
      ? [`${telling.who('votes', 'vote')} in slots ${first} to ${decree}`]
      : phrase`${telling.who('votes', 'vote')} for ${telling.value(proposal.value)}${inSlot(decree, telling)}`,
  counts({ decree, proposal }, telling) {
    const { who, value, namedSlot, run } = telling;
    return isBroken(run)
      ? phrase`${who('takes', 'take')} ${value(proposal.value)} as decided${inSlot(decree, telling)}`
      : [`${who('counts', 'count')} a quorum of votes${decree === namedSlot ? '' : ` for slot ${decree}`}`];
  },
  'is-told': ({ decree }, { who, namedSlot }) => [
    `${who('is', 'are')} told ${decree === namedSlot ? 'the decision' : `that slot ${decree} is decided`}`,
  ],
};

/** The parts of a message that a sentence may tell. */
function gistOf(message: Message, run: ShownRun): string {
  const parts = [
    'leader' in message && message.leader,
    'hearsLeader' in message && message.hearsLeader,
    'first' in message && message.type !== 'submit' && message.first,
    'part' in message && message.part,
    'parts' in message && message.parts,
    message.type === 'slot-rejected' && formatBallotIn(run, message.promised),
    isLogMessage(message) && 'ballot' in message && formatBallotIn(run, message.ballot),
  ];
  return [nameOf(message), ...parts].join();
}
