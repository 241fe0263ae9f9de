/** Names the messages that a planned crash has kept a step from sending. No other view shows them. */
import type { StepRecord } from '../../schema/trace.js';
import { phrase } from '../words/phrase.js';
import { formatNodes } from '../words/words.js';
import { aboutMessage, messageNounPhrase } from './message-nouns.js';
import { info, type Naming, type Sentence } from './sentence.js';

export function unsentSentences({ node, cutOff = [] }: StepRecord, naming: Naming): readonly Sentence[] {
  return cutOff.flatMap((effect) => {
    if (effect.type !== 'send') return [];
    const { message, group } = effect;
    const others = effect.to.filter((each) => each !== node);
    if (others.length === 0 && group === undefined) return [];
    const receivers = group === undefined ? formatNodes(others, naming.label) : `the ${group}`;
    const sentence = info(phrase`does not get to send its ${messageNounPhrase(message, naming)} to ${receivers}`);
    return aboutMessage(message, sentence);
  });
}
