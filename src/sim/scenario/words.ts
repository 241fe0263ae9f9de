/** Describes records as a scenario's output, with one line for each effect of a step. */
import { type BallotFormatter, type Decree, formatBallot, type NodeId, type Proposal } from '../../paxos/ballot.js';
import {
  type Effect,
  type Input,
  isBroadcastTimer,
  isLogEffect,
  isLogTimer,
  type PersistRecord,
  type Timer,
  unreachable,
} from '../../paxos/effect.js';
import type { Protocol } from '../../paxos/configuration.js';

import {
  logEffectWords,
  logTimerWords,
  quotedBatchWords,
  shortOperation,
  slotValueWords,
  slotWords,
} from '../../views/words/log-words.js';
import {
  broadcastTimerWords,
  messageWords,
  ignoredReasonWords,
  datagramRefusalWords,
} from '../../views/words/message-words.js';
import type { Message } from '../../paxos/message.js';
import { isNodeFaultEvent } from '../../schema/node-faults.js';
import type { StepRecord, TraceRecord } from '../../schema/trace.js';
import { formatProposal } from '../../views/words/words.js';
import { nodeFaultScenarioText } from '../../views/faults/node-fault-kinds.js';
import { describeBroadcastEffect, describeBroadcastRecord, describeBroadcastMessage } from './broadcast-words.js';

export type NodeLabel = (node: NodeId) => string;

/**
 * Functions that describe a record in the words of one protocol. If a function returns null or an empty text, the
 * common words of all protocols are used.
 */
type ProtocolFormatter = {
  record(record: PersistRecord, ballotText: BallotFormatter): string | null;
  effect(effect: Effect, ballotText: BallotFormatter): string | null;
  /** The types of effects that are printed even if the scenario command begins with the word `quietly`. */
  readonly milestoneTypes: ReadonlySet<Effect['type']>;
  /** Appended to the "starts with ..." line of a node that may not vote, such as " (it has lost its original disk)". */
  readonly notMemberText: string;
  /** Describes the request to propose a value. */
  request(value: string): string;
  preemptedIn(decree: Decree): string;
};

/**
 * Returns the output lines for a trace record. Some records produce none.
 *
 * In a replicated log or an atomic broadcast, a record's `decree` field holds a slot number.
 */
export function describeRecord(
  record: TraceRecord,
  label: NodeLabel,
  ballotText: BallotFormatter,
  protocol: Protocol = 'decrees',
): string[] {
  switch (record.kind) {
    case 'step':
      return describeStep(record, label, ballotText, protocol);
    case 'refused': {
      const from = record.message === null ? 'an unknown sender' : label(record.message.from);
      return [`${label(record.node)} refuses a datagram from ${from}: ${datagramRefusalWords(record)}`];
    }
    case 'process': {
      const { event } = record;
      if (isNodeFaultEvent(event)) return [`${label(record.subject)} ${nodeFaultScenarioText(event)}`];
      if (event.type !== 'exited') return [];
      const { crashPoint } = event;
      return [`${label(record.subject)} has ${crashPoint === null ? 'ended' : `crashed as planned, ${crashPoint}`}`];
    }
    default:
      return [];
  }
}

export const describeSend = (
  from: NodeId,
  to: readonly NodeId[],
  message: Message,
  label: NodeLabel,
  ballotText: BallotFormatter,
): string => `${label(from)} -> ${to.map(label).join(', ')} ${formatMessage(message, ballotText)}`;

/** Describes a message, such as "prepare 1.0". Commands such as `deliver` name a message by this text or its start. */
export function formatMessage(message: Message, ballotText: BallotFormatter = formatBallot): string {
  const ofBroadcast = describeBroadcastMessage(message, ballotText);
  if (ofBroadcast !== null) return ofBroadcast;
  if ('election' in message) {
    const candidate = 'candidate' in message ? ` ${message.candidate}` : '';
    return `${message.type === 'start' ? 'START' : message.type}${candidate} of election ${message.election}`;
  }
  return `${messageWords(message, ballotText)}${decreeSuffix('decree' in message ? message.decree : null)}`;
}

/** Returns the text by which a scenario command selects the timer. The command may give just the first words. */
export function formatTimer(timer: Timer, ballotText: BallotFormatter = formatBallot): string {
  if (isBroadcastTimer(timer)) return broadcastTimerWords(timer, ballotText);
  if (isLogTimer(timer)) return logTimerWords(timer, ballotText);
  switch (timer.type) {
    case 'token-resend':
      return `token-resend ${timer.candidate} of election ${timer.election}`;
    case 'election-silence':
      return `${timer.type} of election ${timer.election}`;
    case 'announce-resend':
      return `${timer.type} ${timer.saying} of election ${timer.election}`;
    case 'start-query':
      return timer.type;
    case 'phase-resend':
      return `${timer.type} ${ballotText(timer.ballot)} ${timer.repeating}${decreeSuffix(timer.decree)}`;
    case 'back-off':
      return `${timer.type} ${ballotText(timer.ballot)}${decreeSuffix(timer.decree)}`;
    case 'request-due':
    case 'request-retry':
    case 'decision-resend':
    case 'learn-query':
      return `${timer.type}${decreeSuffix(timer.decree)}`;
    default:
      return unreachable(timer);
  }
}

/** Describes a disk record in its stored form, since scenarios show what each write puts on the disk. */
export function formatPersist(
  record: PersistRecord,
  ballotText: BallotFormatter,
  protocol: Protocol = 'decrees',
): string {
  const own = formattersByProtocol[protocol].record(record, ballotText);
  if (own !== null) return own;
  const decree = decreeSuffix('decree' in record ? record.decree : null);
  switch (record.type) {
    case 'round':
    case 'log-round':
      return `round ${record.round}${decree}`;
    case 'promised':
    case 'log-promised':
      return `promised ${ballotText(record.ballot)}${decree}`;
    case 'accepted':
    case 'decided':
      return `${record.type} ${formatProposal(record.proposal, ballotText)}${decree}`;
    case 'log-accepted':
      return `accepted ${ballotText(record.ballot)} in ${slotWords(record.first, record.values.length)}`;
    case 'log-decided':
      return `decided ${slotWords(record.first, record.proposals.length)}`;
    case 'log-known':
      return `decided below slot ${record.decided}`;
    case 'log-members':
      return `members of ${record.configurations.map(({ number }) => `configuration ${number}`).join(', ')}`;
    case 'log-snapshot':
      return `snapshot below slot ${record.slot}`;
    case 'checkpoint':
      return `checkpoint of ${record.records.map((each) => formatPersist(each, ballotText)).join(', ')}`;
    default:
      return unreachable(record);
  }
}

function describeStep(record: StepRecord, label: NodeLabel, ballotText: BallotFormatter, protocol: Protocol): string[] {
  const effects = record.effects.map(
    (effect) => `  ${describeEffect(record.node, effect, label, ballotText, protocol)}`,
  );
  const title = `${label(record.node)} ${describeInput(record.input, label, ballotText, protocol)}`;
  return [title, ...(effects.length === 0 ? ['  (nothing)'] : effects)];
}

/**
 * Describes only the main events of a record, one line each: new leaders, proposals, decisions, applied values and
 * replies to clients.
 */
export function describeMilestones(
  record: TraceRecord,
  label: NodeLabel,
  ballotText: BallotFormatter,
  protocol: Protocol,
): string[] {
  if (record.kind !== 'step') return describeRecord(record, label, ballotText, protocol);
  const { node, effects } = record;
  // A new leader emits both `adopted` and a `leader-changed` that names itself. Print only the first.
  const leads = effects.some(({ type }) => type === 'adopted');
  const known = formattersByProtocol[protocol].milestoneTypes;
  const told = effects.filter(({ type }) => known.has(type) && !(leads && type === 'leader-changed'));
  return told.map((effect) => `${label(node)} ${describeEffect(node, effect, label, ballotText, protocol)}`);
}

const milestoneTypes: ReadonlySet<Effect['type']> = new Set<Effect['type']>([
  ...(['elected', 'started', 'preempted', 'propose', 'chosen', 'decide', 'ignored'] as const),
  ...(['scout', 'adopted', 'leader-changed', 'applied', 'snapshot', 'compacted', 'configured'] as const),
  ...(['respond', 'read-served'] as const),
]);
const broadcastMilestoneTypes: ReadonlySet<Effect['type']> = new Set<Effect['type']>([
  ...(['configured', 'scout', 'adopted', 'preempted', 'leader-changed', 'propose', 'decide'] as const),
  ...(['chat-log', 'respond', 'ignored'] as const),
]);

function describeInput(input: Input, label: NodeLabel, ballotText: BallotFormatter, protocol: Protocol): string {
  switch (input.type) {
    case 'boot': {
      const disk =
        input.recovered.length === 0
          ? 'an empty disk'
          : input.recovered.map((record) => formatPersist(record, ballotText, protocol)).join(', ');
      return `starts with ${disk}${input.canVote ? '' : formattersByProtocol[protocol].notMemberText}`;
    }
    case 'message':
      return `receives from ${label(input.from)}: ${formatMessage(input.message, ballotText)}`;
    case 'timer':
      return `handles timer "${formatTimer(input.timer, ballotText)}"`;
    case 'propose': {
      const at = input.proposer === null ? '' : ` via ${label(input.proposer)}`;
      return `is asked to ${formattersByProtocol[protocol].request(input.value)}${at}${decreeSuffix(input.decree)}`;
    }
    case 'open-decree':
      return `opens decree ${input.decree}`;
    case 'plan-value':
      return `plans ${input.value ?? 'no value'} for decree ${input.decree}`;
    case 'load':
      return input.workload === null ? 'stops sending its stream of requests' : 'starts sending a stream of requests';
    case 'act':
      return 'prints or sends something';
    default:
      return unreachable(input);
  }
}

/** Describes an effect, such as "wins election 1". */
export function describeEffect(
  node: NodeId,
  effect: Effect,
  label: NodeLabel,
  ballotText: BallotFormatter,
  protocol: Protocol = 'decrees',
): string {
  const own = formattersByProtocol[protocol].effect(effect, ballotText);
  if (own !== null) return own;
  if (isLogEffect(effect)) return logEffectWords(effect, label, ballotText);
  const decree = decreeSuffix('decree' in effect ? effect.decree : null);
  switch (effect.type) {
    case 'send':
      if (effect.group === undefined) return describeSend(node, effect.to, effect.message, label, ballotText);
      return `${label(node)} -> ${effect.group} ${formatMessage(effect.message, ballotText)}`;
    case 'persist':
      return `persists ${formatPersist(effect.record, ballotText, protocol)}`;
    case 'set-timer':
      return `sets timer "${formatTimer(effect.timer, ballotText)}" to fire in ${effect.minMs}-${effect.maxMs} ms`;
    case 'elected':
      return `wins election ${effect.election}`;
    case 'started': {
      const winner = label(effect.leader);
      return `starts Paxos, now that ${winner} has won election ${effect.election} and assigned the roles`;
    }
    case 'suspect':
      return `skips ${label(effect.node)}`;
    case 'preempted': {
      const where = formattersByProtocol[protocol].preemptedIn(effect.decree);
      return `${ballotText(effect.ballot)} is pre-empted by ${ballotText(effect.by)}${where}`;
    }
    case 'propose': {
      const proposal = `${effect.proposal.value} in ballot ${ballotText(effect.proposal.ballot)}`;
      if (effect.adoptedFrom === null) return `proposes its own value ${proposal}${decree}`;
      return `proposes ${proposal}, adopted from ballot ${ballotText(effect.adoptedFrom)}${decree}`;
    }
    case 'chosen':
      return `${hasQuorumWords(effect.proposal, ballotText)}, so the value ${effect.proposal.value} is chosen${decree}`;
    case 'decide':
      return effect.counted
        ? `${hasQuorumWords(effect.proposal, ballotText)}, so the value ${effect.proposal.value} is decided${decree}`
        : `is told that the value ${effect.proposal.value} was decided ` +
            `in ballot ${ballotText(effect.proposal.ballot)}${decree}`;
    case 'submit':
      return `submits ${effect.value} to ${label(effect.proposer)}${decree}`;
    case 'failover':
      return `gives up on ${label(effect.from)} and tries ${label(effect.to)}${decree}`;
    case 'ignored':
      return `refuses ${label(effect.from)}: ${ignoredReasonWords(effect.reason, ballotText)}`;
    case 'print':
      return `prints ${effect.text}`;
    default:
      return unreachable(effect);
  }
}

/** Describes a proposal or decision in a slot. */
function describeSlotEffect(effect: Effect, ballotText: BallotFormatter): string | null {
  if (effect.type !== 'propose' && effect.type !== 'decide') return null;
  if (effect.type === 'decide') {
    const { decree: slot, proposal } = effect;
    const batch = quotedBatchWords(proposal.value);
    return effect.counted
      ? `${hasQuorumWords(proposal, ballotText)}, so slot ${slot} is decided: ${batch}`
      : `is told that slot ${slot} was decided in ballot ${ballotText(proposal.ballot)}: ${batch}`;
  }
  const value = slotValueWords(effect.decree, effect.proposal, ballotText);
  const origin = effect.adoptedFrom === null ? '' : `, adopted from ballot ${ballotText(effect.adoptedFrom)}`;
  return `proposes ${value}${origin}`;
}

const hasQuorumWords = ({ ballot }: Proposal, ballotText: BallotFormatter): string =>
  `has votes from a quorum in ballot ${ballotText(ballot)}`;

/** Returns " in decree N", or nothing for the first decree, so that the output of one-decree scenarios stays short. */
const decreeSuffix = (decree: Decree | null): string => (decree === null || decree === 0 ? '' : ` in decree ${decree}`);

const logFormatter: ProtocolFormatter = {
  record: () => null,
  effect: describeSlotEffect,
  milestoneTypes,
  notMemberText: ' (it has lost its original disk)',
  request: (value) => `propose "${shortOperation(value)}"`,
  preemptedIn: () => '',
};

const formattersByProtocol: { readonly [Name in Protocol]: ProtocolFormatter } = {
  decrees: { ...logFormatter, effect: () => null, request: (value) => `propose ${value}`, preemptedIn: decreeSuffix },
  log: logFormatter,
  broadcast: {
    ...logFormatter,
    record: describeBroadcastRecord,
    effect: (effect, ballotText) =>
      describeBroadcastEffect(effect, ballotText) ?? describeSlotEffect(effect, ballotText),
    milestoneTypes: broadcastMilestoneTypes,
    // Add no note to the "starts with ..." line of a non-voting node. The printed configuration already lists the
    // voters.
    notMemberText: '',
    request: (value) => `submit ${shortOperation(value)}`,
  },
  guests: {
    ...logFormatter,
    effect(effect) {
      if (effect.type === 'decide') return `decides ${effect.proposal.value}`;
      return effect.type === 'print' ? effect.text : null;
    },
  },
  course: logFormatter,
};
