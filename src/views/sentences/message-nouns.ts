/**
 * Names a message so that its sender can stand before it, and its receivers behind it. Details that the "to" could
 * seem to continue are in parentheses: "a3's vote (for 55 in 1.p0) to l6".
 */
import type { Proposal } from '../../paxos/ballot.js';
import type { Wording } from '../../paxos/configuration.js';
import type { Message } from '../../paxos/message.js';
import { decreeRangeOf } from '../trace/messages.js';
import { hostedMessageNoun } from '../words/json-words.js';
import { slotWords } from '../words/log-words.js';
import { messageName } from '../words/message-words.js';
import { phrase } from '../words/phrase.js';
import { valueWords } from '../words/words.js';
import { bodyPhrase } from './plain-sentences.js';
import { aboutSlotRange, type LogPhrase, type Sentence, type ValueStage } from './sentence.js';
import { named } from './value-phrases.js';

/** For messages whose values the narrator does not name. */
export function messageNounPhrase(message: Message, { ballotText }: Wording): LogPhrase | string {
  const valuePhrase = (value: string, stage: ValueStage): LogPhrase => named(valueWords(value), stage);
  const voteOf = ({ ballot, value }: Proposal): LogPhrase =>
    phrase`${valuePhrase(value, 'voted')} in ${ballotText(ballot)}`;
  switch (message.type) {
    case 'request':
      return phrase`request (${valuePhrase(message.value, 'requested')})`;
    case 'prepare':
    case 'slot-prepare':
    case 'slot-promise':
      return `${messageName(message.type)} ${ballotText(message.ballot)}`;
    case 'promise': {
      const report = message.accepted === null ? '' : phrase` (with its vote for ${voteOf(message.accepted)})`;
      return phrase`promise ${ballotText(message.ballot)}${report}`;
    }
    case 'accept':
      return phrase`accept of ${voteOf(message.proposal)}`;
    case 'accepted':
      return phrase`vote (for ${voteOf(message.proposal)})`;
    case 'rejected':
    case 'slot-rejected':
      return `rejection (of ${ballotText(message.ballot)})`;
    case 'decision':
      return phrase`decision ${valuePhrase(message.proposal.value, 'decided')}`;
    case 'query':
      return 'query (for the decision)';
    case 'token':
      return 'election token';
    case 'role':
      return 'list of roles';
    case 'start':
      return 'start signal';
    case 'slot-accept':
      return `accept for ${slotWords(message.first, message.values.length)}`;
    case 'slot-accepted':
      return `vote (for ${slotWords(message.first, message.count)})`;
    case 'broadcast-accepted':
      return `vote (for ${slotWords(message.first, message.digests.length)})`;
    case 'decisions':
      return message.proposals.length === 0
        ? 'empty list of decisions'
        : `decision (for ${slotWords(message.first, message.proposals.length)})`;
    case 'catch-up':
      return 'catch-up request';
    case 'snapshot':
      return `snapshot (part ${message.part + 1} of ${message.parts})`;
    case 'join':
      return 'join request';
    case 'json':
      return bodyPhrase(message.body, 'requested', hostedMessageNoun(message.body));
    default:
      return messageName(message.type);
  }
}

/** Marks a sentence as being about the decree or the slots of a message. */
export function aboutMessage(message: Message, sentence: Sentence): Sentence {
  const range = decreeRangeOf(message);
  return range === null ? sentence : aboutSlotRange(range.first, range.count, sentence);
}
