/** Sentences about the nodes of an atomic broadcast. Those shared with the replicated log are in log-sentences.ts. */
import type { Effect, Input } from '../../../paxos/effect.js';
import type { StepRecord } from '../../../schema/trace.js';
import { formatNodes } from '../../../views/words/words.js';
import {
  recoveredSentence,
  restartAfterLossSentence,
  restartSentence,
} from '../../../views/sentences/process-sentences.js';
import { staged, summaryOf } from '../../../views/sentences/value-phrases.js';
import { phrase } from '../../../views/words/phrase.js';
import { contentsOfAnswers, decidedValuesOf } from '../../slots/view/message-values.js';
import {
  caughtUpSentence,
  decisionSentences,
  proposalSentences,
  voteSentences,
} from '../../slots/view/slot-sentences.js';
import {
  knownMembersSentence,
  leadershipSentence,
  type LogSentenceContext,
  recoveredLogWords,
  sendSentence,
} from '../../slots/view/log-sentences.js';
import type { LogTracker } from '../../slots/view/log-tracker.js';
import {
  aboutSlots,
  debug,
  info,
  type LogPhrase,
  ownWork,
  type ValueStage,
  type Sentence,
  warning,
  type Naming,
} from '../../../views/sentences/sentence.js';
import { readDisk } from '../../../views/trace/step-events.js';
import { printedLinesSentence } from '../../../views/sentences/plain-sentences.js';
import { groupOf } from '../../../paxos/settings/groups.js';

/** Returns the event log's sentences for one step of a node. Call `logTracker.fold(record)` first. */
export function broadcastSentences(record: StepRecord, naming: Naming, logTracker: LogTracker): readonly Sentence[] {
  const { label, ballotText, textOf } = naming;
  const logContext: LogSentenceContext = { label, ballotText, textOf, record, logTracker };
  const { input, effects } = record;
  // The leader and the learners all count votes, so several nodes report the same decision. Only the first report is
  // logged at level info.
  const isNews = ({ decree }: { readonly decree: number }): boolean => logTracker.isFirstMention(`decided ${decree}`);
  const decided = effects.filter((effect) => effect.type === 'decide');
  const printed = printedLinesSentence(record);
  return [
    ...(input.type === 'boot' ? bootSentences(input, logContext) : []),
    ...effects.flatMap((effect) =>
      effect.type === 'persist' ? voteSentences(effect, logContext) : effectSentence(effect, logContext),
    ),
    acknowledgedValuesSentence(logContext),
    submittedValuesSentence(record),
    caughtUpSentence(logContext),
    ...decisionSentences(decided, logContext, isNews),
    ...(decided.length === 0 ? [] : effects.map((effect) => acknowledgementSentence(effect, logContext))),
    ...proposalSentences(logContext),
    printed && aboutSlots(slotsOf(effects.filter((effect) => effect.type === 'applied')), printed),
  ].filter((sentence) => sentence !== null);
}

const slotsOf = (effects: readonly { readonly decree: number }[]): readonly number[] =>
  effects.map(({ decree }) => decree);

const valuesPhrase = (values: readonly string[], stage: ValueStage): LogPhrase =>
  staged(summaryOf({ values, isBytes: true }), stage);

function bootSentences(
  boot: Extract<Input, { type: 'boot' }>,
  { record, ballotText }: LogSentenceContext,
): readonly Sentence[] {
  const { incarnation, recovered, canVote } = boot;
  if (incarnation === 1 && recovered.length === 0) return [debug('starts')];
  const group = groupOf(record.node);
  const needsDisk = group === 'acceptors' || group === 'proposers';
  const restarts = canVote || !needsDisk ? restartSentence(incarnation) : restartAfterLossSentence(boot);
  const starts = incarnation === 1 ? info('starts') : restarts;
  if (group === 'clients')
    return [
      starts,
      info('forgets what it has submitted. If it submits a value again, learners may print that value twice'),
    ];
  if (group === 'learners') return [starts, info('prints all values again from the beginning')];
  if (group === 'acceptors' && !canVote)
    return [starts, warning('may have forgotten promises. If it was a member, it must not vote any more')];
  const held = recoveredLogWords(readDisk(recovered), ballotText);
  return held === '' ? [starts] : [starts, recoveredSentence(held)];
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
      const { members, quorums } = effect.configuration;
      const names = formatNodes(
        members.map((member) => member.node),
        logContext.label,
      );
      // A quorum is a majority of all acceptors that the cluster may ever have.
      const { acceptorsMax } = logContext.logTracker;
      const whole = members.length === acceptorsMax ? 'them' : `${acceptorsMax} possible acceptors`;
      const who = `the acceptors are ${names} (a quorum needs ${quorums.phase2} of ${whole})`;
      return knownMembersSentence(who, effect.configuration, logContext.logTracker);
    }
    default:
      return null; // These effects are routine, or the sentence about the whole step covers them.
  }
}

/** A client collects values for a moment before it submits them. Only a longer wait is worth a line. */
function submittedValuesSentence({ input, effects }: StepRecord): Sentence | null {
  const values = effects.filter((effect) => effect.type === 'invoke').map(({ operation }) => operation);
  if (values.length > 0) return info(phrase`submits ${valuesPhrase(values, 'requested')}`);
  if (input.type !== 'propose') return null;
  const isDue = effects.some((effect) => effect.type === 'set-timer' && effect.timer.type === 'submit-due');
  return (isDue ? debug : info)(phrase`is asked to submit ${valuesPhrase([input.value], 'requested')}`);
}

/** Later acknowledgements repeat the one that the leader sends when it decides. */
function acknowledgementSentence(effect: Effect, { record, label, logTracker }: LogSentenceContext): Sentence | null {
  if (effect.type !== 'send' || effect.message.type !== 'submit-ack' || effect.group !== 'clients') return null;
  const { session } = effect.message;
  const client = logTracker.clientOf(session);
  const values = decidedValuesOf(session, record);
  if (values.length === 0) return null;
  return ownWork(
    phrase`acknowledges ${valuesPhrase(values, 'decided')} to ${client === null ? 'a client' : label(client)}`,
  );
}

function acknowledgedValuesSentence({ record, logTracker }: LogSentenceContext): Sentence | null {
  const answers = record.effects.filter((effect) => effect.type === 'respond');
  const [first] = answers;
  if (first === undefined) return null;
  const values = staged(summaryOf(contentsOfAnswers(first.session, answers, logTracker)), 'decided');
  const learns = logTracker.lacksRule ? 'is told' : 'learns';
  return ownWork(phrase`${learns} that ${values} ${answers.length === 1 ? 'is' : 'are'} decided`);
}
