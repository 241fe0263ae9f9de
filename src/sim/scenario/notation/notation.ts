/**
 * The notation of scenarios: a line for each input of a node, and an indented line for each effect.
 *
 * Users' files contain this notation and are compared with it exactly, so nothing in this folder is ever reworded, and
 * nothing here imports the wording of a screen. Reasons and results appear as the core recorded them. A new kind of
 * message, timer or effect gets a new line; the lines of the others stay as they are.
 */
import { type BallotFormatter, formatBallot, nodeId, type NodeId } from '../../../paxos/ballot.js';
import type { Protocol } from '../../../paxos/configuration.js';
import {
  type Effect,
  type Input,
  isBroadcastTimer,
  isLogEffect,
  isLogTimer,
  type PersistRecord,
  type Timer,
  unreachable,
} from '../../../paxos/effect.js';
import { isLogMessage, type Message } from '../../../paxos/message.js';
import { isNodeFaultEvent, type NodeFaultEvent } from '../../../schema/node-faults.js';
import { currentMessageType } from '../../../schema/released-names.js';
import type { StepRecord, TraceRecord } from '../../../schema/trace.js';
import { isBroadcastMessage } from '../../../schema/wire/messages.js';
import {
  addresseeTerm,
  broadcastNotation,
  formatBroadcastMessage,
  formatBroadcastTimer,
} from '../../../protocols/broadcast/lab/scenario/notation.js';
import {
  decreeNotation,
  formatDecreeMessage,
  formatDecreeTimer,
} from '../../../protocols/decrees/lab/scenario/notation.js';
import {
  formatLogEffect,
  formatLogMessage,
  formatLogTimer,
  logNotation,
  slotsTerm,
} from '../../../protocols/slots/lab/scenario/notation.js';
import { decreeTerm, messageTerm, type NodeLabel, type ProtocolNotation, proposalTerm, quorumTerm } from './terms.js';

const notationsByProtocol: { readonly [Name in Protocol]: ProtocolNotation } = {
  decrees: decreeNotation,
  log: logNotation,
  broadcast: broadcastNotation,
  guests: {
    ...logNotation,
    effect(effect) {
      if (effect.type === 'decide') return `decides ${effect.proposal.value}`;
      return effect.type === 'print' ? effect.text : null;
    },
  },
  course: logNotation,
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
      return [`${label(record.node)} refuses a datagram from ${from}: ${record.reason}`];
    }
    case 'process': {
      const { event } = record;
      if (isNodeFaultEvent(event)) return [`${label(record.subject)} ${nodeFaultTerm(event)}`];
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
  if (message.type === 'json') return message.body;
  if (isBroadcastMessage(message)) return formatBroadcastMessage(message, ballotText);
  if (isLogMessage(message)) return `${formatLogMessage(message, ballotText)}${addresseeTerm(message)}`;
  return formatDecreeMessage(message, ballotText);
}

/** Returns the text by which a scenario command selects the timer. The command may give just the first words. */
export function formatTimer(timer: Timer, ballotText: BallotFormatter = formatBallot): string {
  if (isBroadcastTimer(timer)) return formatBroadcastTimer(timer, ballotText);
  return isLogTimer(timer) ? formatLogTimer(timer, ballotText) : formatDecreeTimer(timer, ballotText);
}

/** Describes a disk record in its stored form, since scenarios show what each write puts on the disk. */
export function formatPersist(
  record: PersistRecord,
  ballotText: BallotFormatter,
  protocol: Protocol = 'decrees',
): string {
  const own = notationsByProtocol[protocol].record(record, ballotText);
  if (own !== null) return own;
  const decree = decreeTerm('decree' in record ? record.decree : null);
  switch (record.type) {
    case 'round':
    case 'log-round':
      return `round ${record.round}${decree}`;
    case 'promised':
    case 'log-promised':
      return `promised ${ballotText(record.ballot)}${decree}`;
    case 'accepted':
    case 'decided':
      return `${record.type} ${proposalTerm(record.proposal, ballotText)}${decree}`;
    case 'log-accepted':
      return `accepted ${ballotText(record.ballot)} in ${slotsTerm(record.first, record.values.length)}`;
    case 'log-decided':
      return `decided ${slotsTerm(record.first, record.proposals.length)}`;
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
  const known = notationsByProtocol[protocol].milestoneTypes;
  const told = effects.filter(({ type }) => known.has(type) && !(leads && type === 'leader-changed'));
  return told.map((effect) => `${label(node)} ${describeEffect(node, effect, label, ballotText, protocol)}`);
}

function describeInput(input: Input, label: NodeLabel, ballotText: BallotFormatter, protocol: Protocol): string {
  switch (input.type) {
    case 'boot': {
      const disk =
        input.recovered.length === 0
          ? 'an empty disk'
          : input.recovered.map((record) => formatPersist(record, ballotText, protocol)).join(', ');
      return `starts with ${disk}${input.canVote ? '' : notationsByProtocol[protocol].notMemberText}`;
    }
    case 'message':
      return `receives from ${label(input.from)}: ${formatMessage(input.message, ballotText)}`;
    case 'timer':
      return `handles timer "${formatTimer(input.timer, ballotText)}"`;
    case 'propose': {
      const at = input.proposer === null ? '' : ` via ${label(input.proposer)}`;
      return `is asked to ${notationsByProtocol[protocol].request(input.value)}${at}${decreeTerm(input.decree)}`;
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
  const own = notationsByProtocol[protocol].effect(effect, ballotText);
  if (own !== null) return own;
  if (isLogEffect(effect)) return formatLogEffect(effect, label, ballotText);
  const decree = decreeTerm('decree' in effect ? effect.decree : null);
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
      const where = notationsByProtocol[protocol].preemptedIn(effect.decree);
      return `${ballotText(effect.ballot)} is pre-empted by ${ballotText(effect.by)}${where}`;
    }
    case 'propose': {
      const proposal = `${effect.proposal.value} in ballot ${ballotText(effect.proposal.ballot)}`;
      if (effect.adoptedFrom === null) return `proposes its own value ${proposal}${decree}`;
      return `proposes ${proposal}, adopted from ballot ${ballotText(effect.adoptedFrom)}${decree}`;
    }
    case 'chosen':
      return `${quorumTerm(effect.proposal, ballotText)}, so the value ${effect.proposal.value} is chosen${decree}`;
    case 'decide':
      return effect.counted
        ? `${quorumTerm(effect.proposal, ballotText)}, so the value ${effect.proposal.value} is decided${decree}`
        : `is told that the value ${effect.proposal.value} was decided ` +
            `in ballot ${ballotText(effect.proposal.ballot)}${decree}`;
    case 'submit':
      return `submits ${effect.value} to ${label(effect.proposer)}${decree}`;
    case 'failover':
      return `gives up on ${label(effect.from)} and tries ${label(effect.to)}${decree}`;
    case 'ignored':
      return `refuses ${label(effect.from)}: ${reasonTerm(effect.reason, ballotText)}`;
    case 'print':
      return `prints ${effect.text}`;
    case 'state':
    case 'read':
    case 'timer-named':
    case 'timer-cancelled':
    case 'warning':
      return effect.type; // Only a user's own protocol has these effects, and no scenario runs one.
    default:
      return unreachable(effect);
  }
}

/** A recorded reason names a ballot by numbers, as in "p2a 1.0 ...". The notation has "accept 1.r0 ...". */
const reasonTerm = (reason: string, ballotText: BallotFormatter): string =>
  reason.replace(/^(prepare|accept|p1a|p2a) (\d+)\.(\d+)\b/, (_, type: string, round: string, node: string) => {
    const ballot = { round: Number(round), node: nodeId(Number(node)) };
    return `${messageTerm(currentMessageType(type))} ${ballotText(ballot)}`;
  });

function nodeFaultTerm(event: NodeFaultEvent): string {
  switch (event.type) {
    case 'crash-planned': {
      const { crash } = event;
      return crash === null ? 'will not crash' : `will crash ${crash.point} of ${messageTerm(crash.on)} ${crash.nth}`;
    }
    case 'disk-lies':
      return event.lies ? 'has a lying disk' : 'has an honest disk';
    default:
      return unreachable(event);
  }
}
