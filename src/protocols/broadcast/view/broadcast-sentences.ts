/** Sentences about the nodes of an atomic broadcast. Those shared with the replicated log are in log-sentences.ts. */
import { type Stored, storedAsBytes, type Text } from '../../../paxos/encoding/value-bytes.js';
import type { Effect, Input } from '../../../paxos/effect.js';
import type { StepRecord } from '../../../schema/trace.js';
import { shortOperation } from '../../../views/words/log-words.js';
import { formatFirstValues, formatNodes, formatQuantity, restartText, valueWords } from '../../../views/words/words.js';
import {
  decisionSentences,
  infoOnce,
  leadershipSentence,
  type LogSentenceContext,
  proposalSentences,
  recoveredLogWords,
  sendSentence,
} from '../../slots/view/log-sentences.js';
import type { LogTracker } from '../../slots/view/log-tracker.js';
import { debug, info, type Sentence, warning, type Naming } from '../../../views/sentences/sentence.js';
import { readDisk } from '../../../views/trace/step-events.js';
import { printedLinesSentence } from '../../../views/sentences/plain-sentences.js';
import { groupOf } from '../../../paxos/settings/groups.js';

/** Returns the event log's sentences for one step of a node. Call `logTracker.fold(record)` first. */
export function broadcastSentences(record: StepRecord, naming: Naming, logTracker: LogTracker): readonly Sentence[] {
  const { label, ballotText, textOf } = naming;
  const logContext: LogSentenceContext = {
    label,
    ballotText,
    textOf,
    record,
    logTracker,
    operationText: shortOperation,
  };
  // The leader and the learners all count votes, so several nodes report the same decision. Only the first report is
  // logged at level info.
  const isNews = ({ decree }: { readonly decree: number }): boolean => logTracker.isFirstMention(`decided ${decree}`);
  return [
    inputSentence(record.input, logContext),
    ...record.effects.map((effect) => effectSentence(effect, logContext)),
    submittedValuesSentence(logContext),
    ...proposalSentences(logContext),
    ...decisionSentences(logContext, isNews),
    printedLinesSentence(record, shortValue),
    acknowledgedValuesSentence(record),
  ].filter((sentence) => sentence !== null);
}

const shortValue = (value: Stored): Text => shortOperation(storedAsBytes(value));

function inputSentence(input: Input, { record, label, ballotText }: LogSentenceContext): Sentence | null {
  if (input.type === 'propose') return info(`is asked to submit ${valueWords(shortValue(input.value))}`);
  if (input.type !== 'boot') return null;
  const { incarnation, recovered, canVote } = input;
  if (incarnation === 1 && recovered.length === 0) return debug('starts');
  const starts = incarnation === 1 ? 'starts' : restartText(incarnation);
  const group = groupOf(record.node);
  if (group === 'clients')
    return info(
      `${starts} and forgets what it has submitted. If it submits a value again, learners may print that value twice`,
    );
  if (group === 'learners') return info(`${starts} and prints all values again from the beginning`);
  if (group === 'acceptors' && !canVote) {
    return warning(
      `${starts} without its original disk. If ${label(record.node)} was a member, it may have forgotten promises, ` +
        'so it must not vote any more',
    );
  }
  if (!canVote) return info(`${starts} without its original disk`);
  const held = recoveredLogWords(readDisk(recovered), ballotText);
  return info(held === '' ? starts : `${starts}. Its disk holds ${held}`);
}

function effectSentence(effect: Effect, logContext: LogSentenceContext): Sentence | null {
  switch (effect.type) {
    case 'send':
      return sendSentence(effect, logContext);
    case 'scout':
    case 'adopted':
    case 'leader-changed':
    case 'preempted':
    case 'ignored':
      return leadershipSentence(effect, logContext);
    case 'configured': {
      const { number, members, quorums } = effect.configuration;
      const names = formatNodes(
        members.map((member) => member.node),
        logContext.label,
      );
      const text = `knows that the acceptors are ${names} (a quorum needs ${quorums.phase2} of them)`;
      return infoOnce(logContext.logTracker, text, `configuration ${number}`);
    }
    default:
      return null; // These effects are routine, or the sentence about the whole step covers them.
  }
}

function submittedValuesSentence({ record }: LogSentenceContext): Sentence | null {
  const values = record.effects.flatMap((effect) => (effect.type === 'invoke' ? [shortValue(effect.operation)] : []));
  if (values.length === 0 || record.input.type === 'propose') return null;
  return info(`submits ${formatQuantity(values.length, 'value')}: ${formatFirstValues(values)}`);
}

function acknowledgedValuesSentence({ effects }: StepRecord): Sentence | null {
  const { length } = effects.filter(({ type }) => type === 'respond');
  if (length === 0) return null;
  return debug(`learns that ${length} of its values ${length === 1 ? 'is' : 'are'} decided`);
}
