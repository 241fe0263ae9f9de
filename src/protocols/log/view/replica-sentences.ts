/**
 * Sentences about replicas of a log and their clients. Sentences that an atomic broadcast also needs are in
 * log-sentences.ts.
 */
import type { NodeId, Slot } from '../../../paxos/ballot.js';
import type { Effect, Input } from '../../../paxos/effect.js';
import type { StepRecord } from '../../../schema/trace.js';
import { isChatPoll } from './app-usage.js';
import { formatSlots, shortOperation, workloadWords } from '../../../views/words/log-words.js';
import { failureReason, plainResult, withMemberNames } from '../../../views/words/recorded-words.js';
import { formatNodes, restartText } from '../../../views/words/words.js';
import {
  appliedSlotsSentence,
  blockedSentence,
  decisionSentences,
  infoOnce,
  leadershipSentence,
  type LogSentenceContext,
  membersSentence,
  proposalSentences,
  recoveredLogWords,
  sendSentence,
  snapshotSentence,
} from '../../slots/view/log-sentences.js';
import type { LogTracker } from '../../slots/view/log-tracker.js';
import { findSentMessage, hasEffect, receiversOf } from '../../../views/trace/step.js';
import { debug, info, type Sentence, warning, type Naming } from '../../../views/sentences/sentence.js';
import { readDisk } from '../../../views/trace/step-events.js';
import { results } from '../../../paxos/recorded/results.js';
import { plainEffectSentence } from '../../../views/sentences/plain-sentences.js';

/** Returns the event log's sentences for one step of a node. Call `logTracker.fold(record)` first. */
export function replicaSentences(record: StepRecord, naming: Naming, logTracker: LogTracker): readonly Sentence[] {
  const { label, ballotText, textOf } = naming;
  const logContext: LogSentenceContext = { label, ballotText, textOf, record, logTracker, operationText };
  const applied = record.effects.flatMap((effect) => (effect.type === 'applied' ? [effect.decree] : []));
  // Decisions are described before their consequences, such as a snapshot or the answer to a read.
  const firstDecision = record.effects.find(({ type }) => type === 'decide');
  return [
    inputSentence(logContext),
    ...record.effects.flatMap((effect): readonly (Sentence | null)[] =>
      effect === firstDecision
        ? decisionSentences(logContext, ({ counted }) => counted)
        : [effectSentence(effect, logContext)],
    ),
    ...proposalSentences(logContext),
    waitingSlotSentence(logContext),
    applied.length === 0 ? null : appliedSlotsSentence(applied),
  ].filter((sentence) => sentence !== null);
}

/** Shortens an operation. In a membership change, names the replicas ("r2") and leaves out their disk ids. */
function operationText(operation: string): string {
  if (!operation.startsWith('members ')) return shortOperation(operation);
  return shortOperation(operation.replace(/\b(add|remove) (\d+)(?::\w+)?/g, '$1 r$2'));
}

/** Returns a sentence at level info, or at level debug if a chat client is just polling for new messages. */
const infoUnlessPoll = (operation: string, text: string): Sentence =>
  isChatPoll(operation) ? debug(text) : info(text);

function inputSentence(logContext: LogSentenceContext): Sentence | null {
  const { record } = logContext;
  const { input } = record;
  switch (input.type) {
    case 'boot':
      return bootSentence(input, logContext);
    case 'propose':
      return infoUnlessPoll(input.value, `submits "${operationText(input.value)}"`);
    case 'load':
      return info(
        input.workload === null
          ? 'stops sending its stream of requests'
          : `starts a stream of requests: ${workloadWords(input.workload)}`,
      );
    case 'message':
      if (input.message.type === 'client-request')
        return repeatedCommandSentence(input.message, input.from, logContext);
      return input.message.type === 'read' ? waitingReadSentence(input.message, input.from, logContext) : null;
    case 'timer':
      return input.timer.type === 'election-timeout' ? preVoteSentence(logContext) : null;
    default:
      return null;
  }
}

/**
 * Whether this `boot` step is really a state dump. When a dashboard attaches to a running node, the node reports its
 * state as a `boot` step. A real boot has sequence number 0.
 */
const isStateDump = ({ input, sequence }: StepRecord): boolean => input.type === 'boot' && sequence > 0;

function bootSentence(
  { incarnation, recovered, canVote }: Extract<Input, { type: 'boot' }>,
  { record, label, logTracker, ballotText }: LogSentenceContext,
): Sentence {
  const restarts = restartText(incarnation);
  const wasRunning = 'was already running when this dashboard connected';
  const { members, joiners } = logTracker.settings;
  if (![...members, ...joiners].includes(record.node)) {
    if (isStateDump(record)) return info(wasRunning);
    return info(incarnation === 1 ? 'starts' : `${restarts} as a new client`);
  }
  if (!canVote) {
    return warning(
      `${restarts} without its original disk. It may have forgotten promises, so it must not vote. If ` +
        `${label(record.node)} is a member, remove it and add it back, so that it can vote again`,
    );
  }
  if (incarnation === 1 && recovered.length === 0) return info('starts');
  const held = recoveredLogWords(readDisk(recovered), ballotText) || 'nothing';
  return info(isStateDump(record) ? `${wasRunning}; it holds ${held}` : `${restarts}. Its disk holds ${held}`);
}

/**
 * Explains why a read has to wait: before answering, the leader needs a quorum to confirm its leadership (ReadIndex, as
 * in Raft).
 */
function waitingReadSentence(
  { operation, session }: { readonly operation: string; readonly session: number },
  from: NodeId,
  { record, label, logTracker }: LogSentenceContext,
): Sentence | null {
  const isAnswered = (['client-reply', 'redirect'] as const).some((type) => findSentMessage(record, type) !== null);
  if (isAnswered || hasEffect(record, 'ignored') || isChatPoll(operation)) return null;
  const read = `the read "${shortOperation(operation)}" from ${label(logTracker.clientOf(session) ?? from)}`;
  const leads = `that ${label(record.node)} still leads`;
  const text = logTracker.bugs.includes('reads-unconfirmed')
    ? `wrongly handles ${read} without waiting for a quorum to confirm ${leads}. The answer may be out of date`
    : `delays ${read} until a quorum confirms ${leads}`;
  return infoOnce(logTracker, text, `${record.node} read waits`);
}

/**
 * Explains why the leader answers a command without executing it: the command is a duplicate, so the leader repeats the
 * earlier answer.
 */
function repeatedCommandSentence(
  { session }: { readonly session: number },
  from: NodeId,
  { record, label, logTracker }: LogSentenceContext,
): Sentence | null {
  const answers = record.effects.flatMap((effect) =>
    effect.type === 'send' && effect.message.type === 'client-reply' ? [effect.message.answers] : [],
  );
  if (answers.length === 0 || hasEffect(record, 'applied')) return null;
  const client = label(logTracker.clientOf(session) ?? from);
  const text = `gets an already executed command from ${client}, so it just sends the saved answer`;
  return infoOnce(logTracker, text, `${record.node} repeats`, answers.join());
}

/** Explains why a decided slot cannot be executed yet: the decision of an earlier slot is missing. */
function waitingSlotSentence({ record, logTracker }: LogSentenceContext): Sentence | null {
  const applied = new Set(record.effects.flatMap((effect) => (effect.type === 'applied' ? [effect.decree] : [])));
  const waiting = record.effects.flatMap((effect) =>
    effect.type === 'decide' && effect.counted && !applied.has(effect.decree) ? [effect.decree] : [],
  );
  if (waiting.length === 0 || logTracker.lacksRule) return null;
  const slots = formatSlots(waiting);
  const text = `cannot execute ${slots} yet: slots are executed in order, and an earlier decision is missing`;
  return infoOnce(logTracker, text, `${record.node} waits for a hole`);
}

function preVoteSentence({ record, label, logTracker }: LogSentenceContext): Sentence | null {
  const asked = receiversOf(record, 'pre-vote');
  // In a one-member cluster there is nobody to ask. The node goes straight to phase 1, which is logged separately.
  if (asked.length === 0) return null;
  const text =
    `has not heard from a leader for a while. It asks ${formatNodes(asked, label)} whether the leader is gone (a ` +
    'pre-vote)';
  return infoOnce(logTracker, text, `${record.node} pre-vote`);
}

function effectSentence(effect: Effect, logContext: LogSentenceContext): Sentence | null {
  const { record, label, logTracker } = logContext;
  switch (effect.type) {
    case 'send':
      return sendSentence(effect, logContext);
    case 'scout':
    case 'adopted':
    case 'leader-changed':
    case 'preempted':
    case 'ignored':
      return leadershipSentence(effect, logContext);
    case 'suspect':
      return warning(
        `suspects that ${label(effect.node)} is down, because ${label(effect.node)} has been silent for a while`,
      );
    case 'failover': {
      const asksAll = record.effects.some((each) => each.type === 'send' && each.to.length > 1);
      const asked = asksAll ? 'all replicas' : `${label(effect.to)} instead`;
      const text = `gets no answer from ${label(effect.from)}, so it asks ${asked}`;
      return infoOnce(logTracker, text, `${record.node} failover`, `${effect.from} ${effect.to}`);
    }
    case 'invoke':
      return record.input.type === 'propose' ? null : debug(`requests "${shortOperation(effect.operation)}"`);
    case 'respond':
      return clientReplySentence(effect, logContext);
    case 'read-served':
      return readServedSentence(effect.index, logContext);
    case 'snapshot':
    case 'compacted':
      return isStateDump(record) ? null : snapshotSentence(effect, logContext);
    case 'configured':
      return membersSentence(effect.configuration, logContext);
    case 'blocked':
      return blockedSentence(effect, logContext);
    case 'print':
      return plainEffectSentence(effect, logContext);
    case 'chat-log':
      return debug(
        `writes ${effect.lines.length === 1 ? 'a line' : `${effect.lines.length} lines`} to its copy of the chat`,
      );
    default:
      return null; // These effects are routine, or the sentence about the whole step covers them.
  }
}

function clientReplySentence(
  { sequence, result }: Extract<Effect, { type: 'respond' }>,
  { record, logTracker }: LogSentenceContext,
): Sentence {
  const userOperation = logTracker.userOperation(record.node, sequence);
  if (userOperation === null) {
    const answer = `"${shortOperation(plainResult(result))}"`;
    return { level: 'debug', text: `gets the answer ${answer}`, answer };
  }
  const { operation, atMs } = userOperation;
  const quote = operation.includes('"') ? "'" : '"';
  const quoted = `${quote}${operationText(operation)}${quote}`;
  const after = `after ${(record.atMs - atMs).toFixed(1)} ms`;
  // Do not look for error messages in a chat history, or in the answers of a custom app. These can contain any text.
  const { app } = logTracker.settings;
  const isFreeText =
    app === 'custom' ? !operation.startsWith('members ') : app === 'chat' && operation.startsWith('history');
  if (isFreeText) return infoUnlessPoll(operation, `gets an answer to ${quoted} ${after}: "${result}"`);
  const reason = failureReason(result);
  if (reason !== null) return infoUnlessPoll(operation, `learns ${after} that ${quoted} failed: ${reason}`);
  const answer = withMemberNames(plainResult(result));
  const entry = operation.startsWith('append ') ? results.read(result) : null;
  const mark = answer.includes('"') ? "'" : '"';
  const shown =
    entry?.kind === 'value-appended' ? `"ok" (the value now has length ${entry.length})` : `${mark}${answer}${mark}`;
  return infoUnlessPoll(operation, `gets an answer to ${quoted} ${after}: ${shown}`);
}

/** Describes the answer to a read. For a leader's first read, the sentence also says why answering is safe. */
function readServedSentence(index: Slot, { record, label, logTracker }: LogSentenceContext): Sentence {
  const state = index === 0 ? 'before it has executed any command' : `after executing slot ${index - 1}`;
  if (!logTracker.isFirstMention(`${record.node} read served`)) return debug(`answers a read ${state}`);
  const why = logTracker.lacksRule
    ? ''
    : `. The answer is up to date, because a quorum has confirmed that ${label(record.node)} still leads`;
  return info(`answers a read ${state}${why}`);
}
