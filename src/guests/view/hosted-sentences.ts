/** The event log's sentences about hosted programs (users' own node implementations) and their clients. */
import type { NodeId } from '../../paxos/ballot.js';
import { textOfBytes } from '../../paxos/encoding/value-bytes.js';
import type { Effect, SendEffect } from '../../paxos/effect.js';
import { brokenInvariantPrefix } from '../../paxos/effect.js';
import type { FindingRecord, StepRecord } from '../../schema/trace.js';
import { hostedMessageWords } from './hosted-words.js';
import { decisionWords, findingText, stateWords } from '../../protocols/own/view/own-protocol-words.js';
import { formatFirstValues, formatNodes, formatQuantity } from '../../views/words/words.js';
import { printedLinesSentence } from '../../protocols/broadcast/view/broadcast-sentences.js';
import { debug, info, type Sentence, warning } from '../../views/sentences/sentence.js';

type NodeLabel = (node: NodeId) => string;

export function hostedSentences(record: StepRecord, label: NodeLabel): readonly Sentence[] {
  const received = record.effects.length === 0 ? receivedMessageSentence(record, label) : null;
  return [received, ...record.effects.map((effect) => effectSentence(effect, label))].filter((each) => each !== null);
}

export function findingSentences({ finding, atMs }: FindingRecord): readonly Sentence[] {
  const text = findingText(finding, atMs);
  return text === null ? [] : [(finding.type === 'goal-reached' ? info : warning)(text)];
}

/** Converts "PROBLEM: LINE", as found in older recordings, to "PROBLEM. The line was: LINE". */
const problemAndLine = (text: string): string =>
  text.includes('. The line was: ') ? text : text.replace(': ', '. The line was: ');

function effectSentence(effect: Effect, label: NodeLabel): Sentence | null {
  switch (effect.type) {
    case 'print':
      if (effect.text.startsWith(brokenInvariantPrefix))
        return warning(`breaks a rule: ${effect.text.slice(brokenInvariantPrefix.length)}`);
      return effect.isStray
        ? warning(`prints a line on standard output that is not a valid message: ${problemAndLine(effect.text)}`)
        : info(`| ${effect.text}`);
    case 'send':
      return sentMessageSentence(effect, label);
    case 'decide':
      return info(decisionWords(effect));
    case 'state':
      return debug(`has the state ${stateWords(effect.text)}`);
    case 'warning':
      return warning(effect.text);
    case 'respond':
      return debug(`gets ${hostedMessageWords(effect.result)}`);
    default:
      return null; // The other effects need no sentence of their own.
  }
}

/**
 * Describes one step of a student's program: the values that it was given, the lines that it printed, and the messages
 * that it received or sent.
 */
export function studentProgramSentences(record: StepRecord, label: NodeLabel): readonly Sentence[] {
  const values = record.effects.flatMap((effect) => (effect.type === 'invoke' ? [textOfBytes(effect.operation)] : []));
  const given =
    values.length === 0
      ? null
      : info(`is given ${formatQuantity(values.length, 'value')}: ${formatFirstValues(values)}`);
  const printed = record.effects.flatMap((effect) => (effect.type === 'print' ? [info(`| ${effect.text}`)] : []));
  const sent = record.effects.map((effect) => (effect.type === 'send' ? sentMessageSentence(effect, label) : null));
  return [
    receivedMessageSentence(record, label),
    given,
    ...printed,
    printedLinesSentence(record, textOfBytes),
    ...sent,
  ].filter((each) => each !== null);
}

const receivedMessageSentence = ({ input }: StepRecord, label: NodeLabel): Sentence | null =>
  input.type === 'message' && input.message.type === 'json'
    ? debug(`receives ${hostedMessageWords(input.message.body)} from ${label(input.from)}`)
    : null;

function sentMessageSentence({ message, group, to }: SendEffect, label: NodeLabel): Sentence | null {
  if (message.type !== 'json') return null;
  const receivers = group === undefined ? formatNodes(to, label) : `the ${group}`;
  return debug(`sends ${hostedMessageWords(message.body)} to ${receivers}`);
}
