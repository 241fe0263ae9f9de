/**
 * Explains each event of a single-decree run to a student of Paxos: what a promise forbids, why a message was rejected,
 * why a proposer must adopt an earlier value, when a value is chosen, and which nodes have learned it. The explanations
 * use the global state, which no single node can see. Start with `explainRecord`.
 */
import type { NodeId } from '../../../../paxos/ballot.js';
import { unreachable } from '../../../../paxos/effect.js';
import type { Message } from '../../../../paxos/message.js';
import { faultOfEvent, isNodeFaultEvent } from '../../../../schema/node-faults.js';
import type { RefusedDatagramRecord, TraceRecord } from '../../../../schema/trace.js';
import {
  explainAccept,
  explainAccepted,
  explainPrepare,
  explainPromise,
  explainRejected,
} from './promises-and-votes.js';
import { nodeFaultText } from '../../../../faults/grammar/node-fault-kinds.js';
import { findSentMessage, hasEffect } from '../../../../views/trace/step.js';
import { noJudgement } from '../../../../views/trace/judgement.js';
import { explainWrongStep } from './wrong-steps.js';
import {
  explainDecision,
  explainLostMessages,
  explainProcessEvent,
  explainQuery,
  explainRequest,
  explainRestart,
  explainSubmit,
  explainTimer,
  type ManuallyMovedMessage,
} from './other-events.js';
import { nodeNames, type StepToExplain } from './explanation-words.js';
import { ignoredReasonWords, messageNoun, shownRefusalWords } from '../../../../views/words/message-words.js';
import { quorumWords } from '../../../../views/words/words.js';
import { VotingStatus } from './voting-status.js';
import { labelOf, wordingOf } from '../../../../paxos/configuration.js';
import { decreeOf, stepSentences, subjectOf } from '../decree-sentences.js';
import { unsentSentences } from '../../../../views/sentences/unsent-sentences.js';
import { type Naming, type EventLogLine, info, standingAlone } from '../../../../views/sentences/sentence.js';

/** Introduces the nodes of a new cluster. */
export function explainClusterRoles(
  { clusterView, acceptors, quorumSize }: VotingStatus,
  naming: Naming,
): readonly string[] {
  const nodes = [...clusterView.nodes.values()];
  const proposers = nodes.filter(({ roles }) => roles.includes('proposer'));
  const voting = nodeNames(naming, acceptors);
  const proposing = nodeNames(
    naming,
    proposers.map(({ node }) => node),
  );
  return [
    acceptors.length === 1
      ? `${voting} is the only acceptor, so one vote is a quorum.`
      : `${voting} are the acceptors; ${quorumWords(quorumSize, acceptors.length)}.`,
    `${voting === proposing ? 'Each of them' : proposing} may propose.`,
  ];
}

/** Returns the sentences that explain a record, if any. `statusBefore` is the state before the record. */
export function explainRecord(record: TraceRecord, statusBefore: VotingStatus, naming: Naming): readonly string[] {
  switch (record.kind) {
    case 'step':
      return explainStep({ record, judgement: statusBefore.judge(record), statusBefore, ...naming });
    case 'process':
      return explainProcessEvent(record, statusBefore, naming);
    case 'refused': {
      const from = record.message === null ? 'an unknown sender' : naming.label(record.message.from);
      const self = naming.label(record.node);
      const hasLostDisk = statusBefore.clusterView.nodes.get(record.node)?.mustAbstain === true;
      return [`${self} ignores a message from ${from}: ${refusalText(record, from, self, hasLostDisk)}.`];
    }
    case 'decree':
      return [
        `A new instance of Paxos begins (decree ${record.decree}). ` +
          'The nodes choose one more value, with new ballots and votes.',
      ];
    default:
      return [];
  }
}

/**
 * Describes a step or a node fault in the words of the event log. Use it for records that have no explanation, such as
 * the startup election, earlier decrees and planned crashes.
 */
export function eventLogSentences(record: TraceRecord, naming: Naming, judgement = noJudgement): readonly string[] {
  if (record.kind === 'process' && isNodeFaultEvent(record.event))
    return [`${naming.label(record.subject)} ${nodeFaultText(faultOfEvent(record.event))}.`];
  if (record.kind !== 'step') return [];
  const { input, effects } = record;
  const self = naming.label(record.node);
  const isElectionTimeout = input.type === 'timer' && input.timer.type === 'election-silence';
  if (isElectionTimeout && effects.length === 1 && hasEffect(record, 'set-timer'))
    return [`${self} has received an election message since the timer was set, so ${self} keeps waiting.`];
  const sentences = [...stepSentences(record, { ...naming, judgement }), ...unsentSentences(record, naming)];
  return sentences.map(({ text }) => `${self} ${text}.`);
}

/** Explains what the user did by hand to messages in flight, such as dropping, holding or duplicating them. */
export function explainManualMoves(
  traffic: readonly ManuallyMovedMessage[],
  how: 'lost' | 'held' | 'twice' | 'nobody' | 'waits' | 'writing' | 'put',
  naming: Naming,
): readonly string[] {
  if (how === 'lost') return explainLostMessages(traffic, naming);
  return traffic.map((moved) => {
    const from = naming.label(moved.from);
    const to = naming.label(moved.to);
    const type = moved.message.type;
    switch (how) {
      case 'twice':
        return `The ${messageNoun(type)} from ${from} to ${to} now exists twice. Paxos must cope with duplicates.`;
      case 'nobody':
        return `${to} is not running, so the ${messageNoun(type)} from ${from} is lost.`;
      case 'held':
        return `The ${messageNoun(type)} from ${from} is held back: ${to} gets it only when you release it.`;
      case 'waits':
        return `The ${messageNoun(type)} from ${from} has reached ${to}, and is queued until ${to} can read it.`;
      case 'writing':
        return `The ${messageNoun(type)} from ${from} has reached ${to}, but ${to} must first finish a disk write.`;
      case 'put':
        return `You forge ${/^a/.test(type) ? 'an' : 'a'} ${messageNoun(type)} to ${to}, with ${from} as the sender.`;
      default:
        return unreachable(how);
    }
  });
}

function explainStep(step: StepToExplain): string[] {
  const { record } = step;
  const { input } = record;
  if (record.cutOff !== undefined) return [...eventLogSentences(record, step, step.judgement)];
  const refusal = record.effects.find((effect) => effect.type === 'ignored');
  if (refusal !== undefined) {
    const self = step.label(record.node);
    return step.statusBefore.clusterView.nodes.get(record.node)?.mustAbstain === true
      ? [`${self}'s disk was lost, so ${self} may have forgotten promises, and must not vote any more.`]
      : [`${self} ignores the message: ${ignoredReasonWords(refusal.reason, step.ballotText)}.`];
  }
  const isPast = (decreeOf(subjectOf(input)) ?? step.statusBefore.decree) !== step.statusBefore.decree;
  const wrongStep = isPast ? null : explainWrongStep(step);
  if (wrongStep !== null) return wrongStep;
  switch (input.type) {
    case 'boot':
      return explainRestart(step);
    case 'message':
      return explainMessage(step, input.from, input.message);
    case 'timer':
      return explainTimer(step, input.timer);
    case 'propose':
      return explainSubmit(
        step,
        input.value,
        record.effects.find((effect) => effect.type === 'submit')?.proposer ?? null,
      );
    case 'raise-round':
      return [`${step.label(record.node)} skips ahead to round ${input.round}.`];
    case 'open-decree':
    case 'plan-value':
    case 'load':
    case 'act':
      return [];
    default:
      return unreachable(input);
  }
}

function refusalText(record: RefusedDatagramRecord, from: string, self: string, hasLostDisk: boolean): string {
  if (record.reason === 'not the disk of that seat')
    return `${from}'s disk was lost, so ${from} may have forgotten promises and must not vote or propose`;
  if (record.reason !== 'not for this disk' || !hasLostDisk) return shownRefusalWords(record);
  return `${self} lost its disk and now counts as a new node, but the message is addressed to the old ${self}`;
}

function explainMessage(step: StepToExplain, from: NodeId, message: Message): string[] {
  const isPast = 'decree' in message && message.decree < step.statusBefore.decree;
  const self = step.label(step.record.node);
  if (isPast) {
    const sentences = eventLogSentences(step.record, step, step.judgement).map(
      (text) => `In decree ${message.decree}, ${text}`,
    );
    return sentences.length > 0
      ? sentences
      : [`In decree ${message.decree}, ${self} receives the ${messageNoun(message.type)} from ${step.label(from)}.`];
  }
  const { record, statusBefore } = step;
  const answer = findSentMessage(record, 'promise') ?? findSentMessage(record, 'accepted');
  if (answer !== null && statusBefore.clusterView.nodes.get(record.node)?.mustAbstain === true) {
    const verb = answer.type === 'promise' ? 'promise' : 'vote';
    return [
      `${self}'s disk was lost, so ${self} may have forgotten promises. ` +
        `${self} must not ${verb}, but ${verb}s anyway.`,
    ];
  }
  switch (message.type) {
    case 'request':
      return explainRequest(step, from, message.value);
    case 'prepare':
      return explainPrepare(step, from, message);
    case 'promise':
      return explainPromise(step, from, message);
    case 'accept':
      return explainAccept(step, from, message);
    case 'accepted':
      return explainAccepted(step, from, message);
    case 'rejected':
      return explainRejected(step, from, message);
    case 'decision':
      return explainDecision(step, from, message);
    case 'decision-ack':
      return [`${step.label(from)} has confirmed the decision, so ${self} stops resending it to ${step.label(from)}.`];
    case 'query':
      return explainQuery(step, from);
    default:
      return []; // Messages of the election are not part of Paxos.
  }
}

// Explains a single event by replaying the records before it.

/** Explains the last of these records. The result is empty if there is nothing to explain. */
export function explainLastOf(records: readonly TraceRecord[]): readonly string[] {
  const run = records[0];
  const last = records.at(-1);
  if (run?.kind !== 'run' || last === undefined) return [];
  const { configuration } = run.preset;
  const ballotStatus = new VotingStatus();
  for (const record of records.slice(0, -1)) ballotStatus.fold(record);
  const label = (node: Parameters<typeof labelOf>[1]): string => labelOf(configuration, node);
  return explainRecord(last, ballotStatus, { label, ...wordingOf(configuration) });
}

// The event log of the playground: each event with its explanation.

/** Returns a line for each explanation. The first record must be the start of a run. */
export function explainEachOf(records: readonly TraceRecord[]): readonly EventLogLine[] {
  const [run] = records;
  if (run?.kind !== 'run') return [];
  const { configuration } = run.preset;
  const naming = {
    label: (node: Parameters<typeof labelOf>[1]) => labelOf(configuration, node),
    ...wordingOf(configuration),
  };
  const ballotStatus = new VotingStatus();
  const lines: EventLogLine[] = [];
  for (const [index, record] of records.entries()) {
    const node = record.kind === 'process' ? record.subject : record.node;
    const label = node === null ? '' : naming.label(node);
    const explanation = explainRecord(record, ballotStatus, naming).join(' ').replace(/\.$/, '');
    ballotStatus.fold(record);
    if (explanation === '') continue;
    const text = withoutLeadingLabel(explanation, label);
    const sentence = text === explanation ? standingAlone(info(text)) : info(text);
    lines.push({ id: lines.length, event: index + 1, atMs: record.atMs, node, label, ...sentence });
  }
  return lines;
}

/** Strips the node's label from the start of the text, since a log line shows the label separately. */
const withoutLeadingLabel = (text: string, label: string): string =>
  label !== '' && text.startsWith(`${label} `) ? text.slice(label.length + 1) : text;
