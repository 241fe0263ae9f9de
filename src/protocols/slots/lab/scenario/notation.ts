/**
 * The notation of a replicated log. An atomic broadcast uses it, too, where it has none of its own.
 *
 * Frozen: users' scenario files contain this text, and are compared with it exactly. So it is never reworded, and it
 * keeps its own copy of any wording that the screen has too, since the screen's may change.
 */
import type { BallotFormatter, Slot } from '../../../../paxos/ballot.js';
import {
  type Effect,
  isLogEffect,
  isLogTimer,
  type LogEffect,
  type LogTimer,
  type PersistRecord,
  unreachable,
} from '../../../../paxos/effect.js';
import { answersOf, commandsOf, noOp } from '../../../../paxos/encoding/command.js';
import { type MemberConfiguration, nodeOfMemberId } from '../../../../paxos/members.js';
import { ballotOf, isLogMessage, type LogMessage } from '../../../../paxos/message.js';
import {
  hashTerm,
  lostDiskTerm,
  type NodeLabel,
  operationTerm,
  type ProtocolNotation,
  quorumTerm,
} from '../../../../sim/scenario/notation/terms.js';
import { results } from '../../../../paxos/recorded/results.js';
import { messageTerm } from '../../../../schema/wire/messages.js';

const listedCommandsMax = 3;

export const logNotation = {
  message: (message, ballotText) => (isLogMessage(message) ? formatLogMessage(message, ballotText) : null),
  timer: (timer, ballotText) => (isLogTimer(timer) ? formatLogTimer(timer, ballotText) : null),
  record: formatLogRecord,
  effect: (effect, label, ballotText) =>
    isLogEffect(effect) ? formatLogEffect(effect, label, ballotText) : formatSlotEffect(effect, ballotText),
  milestoneTypes: new Set<Effect['type']>([
    ...(['preempted', 'propose', 'chosen', 'decide', 'ignored', 'scout', 'adopted', 'leader-changed'] as const),
    ...(['applied', 'snapshot', 'compacted', 'configured', 'respond', 'read-served'] as const),
  ]),
  notMemberText: lostDiskTerm,
  request: (value) => `propose "${operationTerm(value)}"`,
} satisfies ProtocolNotation;

export function formatLogMessage(message: LogMessage, ballotText: BallotFormatter): string {
  const ballot = message.type === 'pre-vote-reply' ? null : ballotOf(message);
  const words = [
    messageTerm(message.type),
    ballot === null ? '' : ballotText(ballot),
    messageBody(message, ballotText),
  ];
  return words.filter((word) => word !== '').join(' ');
}

function messageBody(message: LogMessage, ballotText: BallotFormatter): string {
  switch (message.type) {
    case 'client-request':
      return batchTerm(message.commands);
    case 'read':
      return operationTerm(message.operation);
    case 'client-reply':
      return answersTerm(message.answers);
    case 'redirect':
      return message.leader === null ? 'leader unknown' : `r${message.leader}`;
    case 'slot-prepare':
      return `slots from ${message.from} on`;
    case 'slot-promise': {
      const { part, parts, pvalues, from, compactedBelow } = message;
      const forgotten = compactedBelow > from ? `, forgot below ${compactedBelow}` : '';
      const cut = parts === 1 ? '' : `, part ${part + 1} of ${parts}`;
      const votes = pvalues.length === 1 ? 'a vote' : 'votes';
      const reported =
        pvalues.length === 0 ? 'no votes' : `${votes} in ${slotRangesTerm(pvalues.map(({ slot }) => slot))}`;
      return `from slot ${from} on${forgotten}: reports ${reported}${cut}`;
    }
    case 'slot-accept': {
      const { first, values } = message;
      return `${slotsTerm(first, values.length)}: ${values.map(batchTerm).join(' | ')}`;
    }
    case 'slot-accepted':
      return slotsTerm(message.first, message.count);
    case 'slot-rejected':
      return `promised ${ballotText(message.promised)}`;
    case 'heartbeat':
      return `decided below ${message.decided}`;
    case 'replica-status':
      return `executed below ${message.applied}`;
    case 'pre-vote':
      return 'is there a leader?';
    case 'pre-vote-reply':
      return message.hearsLeader ? 'hears a leader' : 'hears no leader';
    case 'catch-up':
      return `slots from ${message.from} on`;
    case 'decisions':
      return slotsTerm(message.first, message.proposals.length);
    case 'snapshot-request':
      return `below slot ${message.slot}, part ${message.part + 1}`;
    case 'snapshot':
      return `below slot ${message.slot}, part ${message.part + 1} of ${message.parts}`;
    case 'join':
      return 'asks to join';
    case 'join-reply':
      return membersTerm(message.configurations.at(-1));
    case 'bootstrap-probe':
      return 'is there a cluster?';
    case 'bootstrap-empty':
      return 'knows of no cluster';
    default:
      return unreachable(message);
  }
}

/** "ok" for one operation, or "3: ok, 4: 17" (by sequence number) for several. */
function answersTerm(text: string): string {
  const answers = answersOf(text);
  if (answers === null) return 'invalid answers';
  const [only] = answers;
  if (only !== undefined && answers.length === 1)
    return results.read(only.result)?.kind === 'members-unchanged' ? only.result : operationTerm(only.result);
  return answers.map(({ sequence, result }) => `${sequence}: ${operationTerm(result)}`).join(', ');
}

const membersTerm = (configuration: MemberConfiguration | undefined): string =>
  configuration === undefined ? '' : `members ${configuration.members.map(({ node }) => node).join(' ')}`;

function formatLogTimer(timer: LogTimer, ballotText: BallotFormatter): string {
  switch (timer.type) {
    case 'scout-resend':
    case 'commander-resend':
    case 'heartbeat':
      return `${timer.type} ${ballotText(timer.ballot)}`;
    case 'snapshot-resend':
      return `${timer.type} to slot ${timer.slot}, part ${timer.part + 1}`;
    case 'lane-due':
      return `${timer.type} ${timer.lane}`;
    case 'election-timeout':
    case 'pre-vote-timeout':
    case 'catch-up':
    case 'join-resend':
    case 'operation-retry':
      return timer.type;
    default:
      return unreachable(timer);
  }
}

function formatLogRecord(record: PersistRecord, ballotText: BallotFormatter): string | null {
  switch (record.type) {
    case 'log-round':
      return `round ${record.round}`;
    case 'log-promised':
      return `promised ${ballotText(record.ballot)}`;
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
      return `checkpoint of ${record.records.map((each) => formatLogRecord(each, ballotText)).join(', ')}`;
    default:
      return null;
  }
}

function formatLogEffect(effect: LogEffect, label: NodeLabel, ballotText: BallotFormatter): string {
  switch (effect.type) {
    case 'scout':
      return `prepares ballot ${ballotText(effect.ballot)} for all slots from ${effect.from} on`;
    case 'adopted': {
      const promises = listTerm([...new Set(effect.promises.map(nodeOfMemberId))].map(label));
      const leads = `leads with ballot ${ballotText(effect.ballot)}`;
      return `${leads}: ${promises} promised that ballot for all slots from ${effect.from} on`;
    }
    case 'leader-changed':
      return effect.ballot === null ? 'hears no leader' : `follows ${ballotText(effect.ballot)}`;
    case 'applied':
      return `applies slot ${effect.decree}, history ${hashTerm(effect.history)}`;
    case 'snapshot':
      return `${effect.installed ? 'loads' : 'creates'} a snapshot of the slots below ${effect.decree}`;
    case 'compacted':
      return `deletes the slots below ${effect.decree} from its log`;
    case 'configured': {
      const { number, from, members } = effect.configuration;
      const names = members.map(({ node }) => label(node)).join(', ');
      return `knows that from slot ${from} on, the members are ${names} (configuration ${number})`;
    }
    case 'blocked':
      return blockedTerm(effect, label);
    case 'chat-log':
      return `writes ${effect.lines.length === 1 ? 'a line' : `${effect.lines.length} lines`} to its copy of the chat`;
    case 'invoke':
      return `invokes "${operationTerm(effect.operation)}"`;
    case 'respond':
      return `gets ${resultTerm(effect.result)}`;
    case 'read-served':
      return `answers a read; the answer reflects all commands before slot ${effect.index}`;
    default:
      return unreachable(effect);
  }
}

function blockedTerm({ nodes, leaving, change }: Extract<LogEffect, { type: 'blocked' }>, label: NodeLabel): string {
  const names = nodes.map(label).join(', ');
  if (change !== undefined) {
    const operation = operationTerm(change);
    if (nodes.length === 0) return `no longer delays "${operation}"`;
    return `delays "${operation}", because too few of the future members are reachable (no answer from ${names})`;
  }
  if (leaving === undefined) return `waits for ${names}`;
  if (nodes.length === 0) return 'completes the membership change';
  const waits = `cannot complete the membership change yet: too few members have the whole log (behind: ${names})`;
  if (leaving.length === 0) return waits;
  const removed = leaving.map(label).join(', ');
  return `${waits}. Do not stop ${removed} yet: other replicas may still need to copy the log from ${removed}`;
}

/** A proposal or decision in a slot. Returns null for other effects. */
function formatSlotEffect(effect: Effect, ballotText: BallotFormatter): string | null {
  if (effect.type !== 'propose' && effect.type !== 'decide') return null;
  const { decree: slot, proposal } = effect;
  const batch = proposal.value === noOp ? 'no-op' : `"${batchTerm(proposal.value)}"`;
  if (effect.type === 'decide') {
    return effect.counted
      ? `${quorumTerm(proposal, ballotText)}, so slot ${slot} is decided: ${batch}`
      : `is told that slot ${slot} was decided in ballot ${ballotText(proposal.ballot)}: ${batch}`;
  }
  const origin = effect.adoptedFrom === null ? '' : `, adopted from ballot ${ballotText(effect.adoptedFrom)}`;
  return `proposes ${batch} for slot ${slot} in ballot ${ballotText(proposal.ballot)}${origin}`;
}

/** The first few operations of a batch, or "no-op". */
export function batchTerm(batch: string): string {
  if (batch === noOp) return 'no-op';
  const commands = commandsOf(batch);
  if (commands === null) return 'an invalid batch';
  const listed = commands.slice(0, listedCommandsMax).map(({ operation }) => operationTerm(operation));
  const more = commands.length - listedCommandsMax;
  return `${listed.join(', ')}${more > 0 ? ` and ${more} more` : ''}`;
}

/** A result as the state machine returned it. A refusal is kept whole. */
const resultTerm = (result: string): string =>
  /^not (?:done|understood): /.test(result) ? result : operationTerm(result);

/** Returns "slot 3", "slots 3-7" or "none for slot 3". */
export function slotsTerm(first: Slot, count: number): string {
  if (count === 0) return `none for slot ${first}`;
  return count === 1 ? `slot ${first}` : `slots ${first}-${first + count - 1}`;
}

/** Sorts the slots and formats them as ranges, such as "slots 3-5, 8". */
function slotRangesTerm(slots: readonly number[]): string {
  const ordered = [...new Set(slots)].sort((a, b) => a - b);
  const ranges: { first: number; last: number }[] = [];
  for (const slot of ordered) {
    const range = ranges.at(-1);
    if (range !== undefined && range.last === slot - 1) range.last = slot;
    else ranges.push({ first: slot, last: slot });
  }
  const text = ranges.map(({ first, last }) => (first === last ? String(first) : `${first}-${last}`)).join(', ');
  return `${ordered.length === 1 ? 'slot' : 'slots'} ${text}`;
}

const listTerm = (words: readonly string[]): string =>
  words.length < 2 ? words.join('') : `${words.slice(0, -1).join(', ')} and ${words.at(-1)}`;
