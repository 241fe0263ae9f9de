/**
 * The notation of an atomic broadcast, where it differs from that of a replicated log.
 *
 * Frozen: users' scenario files contain this text, and are compared with it exactly. So it is never reworded, and it
 * keeps its own copy of any wording that the screen has too, since the screen's may change.
 */
import type { BallotFormatter, NodeId } from '../../../../paxos/ballot.js';
import { messageTerm, isBroadcastMessage } from '../../../../schema/wire/messages.js';
import { nthDiskId } from '../../../../sim/scenario/disk-names.js';
import { isSameConfiguration, noDisk } from '../../core/configurations.js';
import {
  type BroadcastTimer,
  type Effect,
  isBroadcastTimer,
  type PersistRecord,
  unreachable,
} from '../../../../paxos/effect.js';
import type { Member, MemberConfiguration } from '../../../../paxos/members.js';
import { type BroadcastMessage, isLogMessage, type Message } from '../../../../paxos/message.js';
import { groupOf, idInGroup } from '../../../../paxos/settings/groups.js';
import { secondProcessKey } from '../../../../sim/world/nodes.js';
import { batchTerm, formatLogMessage, logNotation, slotsTerm } from '../../../slots/lab/scenario/notation.js';
import { operationTerm, type ProtocolNotation } from '../../../../sim/scenario/notation/terms.js';

/**
 * A node gets a new disk with each wipe. Its first nine disks are shown by number: "a2#3" is the third disk of a2. Any
 * other disk is shown by the first characters of its id.
 */
const namedDisksMax = 9;
const namedProcessesMax = 3;

export const broadcastNotation: ProtocolNotation = {
  message(message, ballotText) {
    if (isBroadcastMessage(message)) return `${messageTerm(message.type)} ${messageBody(message, ballotText)}`;
    return isLogMessage(message) ? `${formatLogMessage(message, ballotText)}${addresseeTerm(message)}` : null;
  },
  timer: (timer, ballotText) =>
    isBroadcastTimer(timer) ? formatBroadcastTimer(timer, ballotText) : logNotation.timer(timer, ballotText),
  record: (record, ballotText) => describeBroadcastRecord(record, ballotText) ?? logNotation.record(record, ballotText),
  effect: (effect, label, ballotText) =>
    describeBroadcastEffect(effect, ballotText) ?? logNotation.effect(effect, label, ballotText),
  milestoneTypes: new Set<Effect['type']>([
    ...(['configured', 'scout', 'adopted', 'preempted', 'leader-changed', 'propose', 'decide'] as const),
    ...(['chat-log', 'respond', 'ignored'] as const),
  ]),
  // The printed configuration already lists the voters.
  notMemberText: '',
  request: (value) => `submit ${operationTerm(value)}`,
};

function messageBody(message: BroadcastMessage, ballotText: BallotFormatter): string {
  switch (message.type) {
    case 'submit':
      return batchTerm(message.commands);
    case 'submit-ack': {
      const { acknowledgedUpTo, above } = message;
      const ranges = above.flatMap((first, index) => (index % 2 === 0 ? `${first}-${above[index + 1]}` : []));
      return `all to ${acknowledgedUpTo}${ranges.length === 0 ? '' : ` and ${ranges.join(', ')}`}`;
    }
    case 'broadcast-accepted':
      return `${ballotText(message.ballot)} ${slotsTerm(message.first, message.digests.length)}`;
    case 'acceptor-probe':
      if (message.configuration === null) return 'who is there?';
      return `${message.isActive ? 'announcing' : 'write down'} ${describeConfiguration(message.configuration)}`;
    case 'acceptor-status': {
      const { hearsLeader, promised, decidedBelow, endSlot, configuration, isActive } = message;
      const promise = promised === null ? [] : [`promised ${ballotText(promised)}`];
      const members =
        configuration === null
          ? 'no configuration'
          : `${describeConfiguration(configuration)} ${isActive ? 'in force' : 'written down'}`;
      const slots = endSlot === 0 ? [] : [`decided below ${decidedBelow}, top ${endSlot}`];
      return [hearsLeader ? 'hears a leader' : 'hears no leader', ...promise, ...slots, members].join(', ');
    }
    default:
      return unreachable(message);
  }
}

/** A promise of a broadcast names the process that it is for. Returns '' for any other message. */
const addresseeTerm = (message: Message): string =>
  message.type === 'slot-promise' && message.to !== undefined
    ? `, for ${describeProcess(message.ballot.node, message.to)}`
    : '';

const formatBroadcastTimer = (timer: BroadcastTimer, ballotText: BallotFormatter): string =>
  timer.type === 'lead' ? `${timer.type} ${ballotText(timer.ballot)}` : timer.type;

/** Example: "configuration 1 of a1 a2#2 a3", where "a2#2" means acceptor a2 with its second disk. */
const describeConfiguration = ({ number, members }: MemberConfiguration): string =>
  `configuration ${number} of ${members.map(describeMember).join(' ')}`;

const describeMember = ({ node, disk }: Member): string => describeProcess(node, disk);

/**
 * Returns the display name for a node and its disk. Examples:
 * - `a1`: acceptor 1 with its first disk.
 * - `a1#2`: acceptor 1 after a wipe, with its second disk.
 * - `p1'`: a second process with the id of proposer 1. A third would be `p1''`.
 */
function describeProcess(node: NodeId, disk: string): string {
  const name = `${groupOf(node)?.charAt(0) ?? 'n'}${idInGroup(node)}`;
  if (disk === noDisk) return `${name}#none`;
  for (let twin = 0; twin <= namedProcessesMax; twin++) {
    for (let nth = 1; nth <= namedDisksMax; nth++) {
      if (nthDiskId(secondProcessKey(node, twin), nth) !== disk) continue;
      return `${name}${"'".repeat(twin)}${nth === 1 ? '' : `#${nth}`}`;
    }
  }
  return `${name}#${disk.slice(0, 4)}`;
}

/** Describes a disk record of an atomic broadcast. Returns null to fall back to the text for a replicated log. */
function describeBroadcastRecord(record: PersistRecord, ballotText: BallotFormatter): string | null {
  if (record.type === 'log-members') {
    const [first, second] = record.configurations;
    if (first === undefined) return 'no configuration';
    if (second === undefined) return describeConfiguration(first);
    return (
      `${describeConfiguration(first)} in ` +
      `force${isSameConfiguration(first, second) ? '' : `, ${describeConfiguration(second)}`}`
    );
  }
  if (record.type !== 'log-promised' || record.to === undefined) return null;
  return `promised ${ballotText(record.ballot)} to ${describeProcess(record.ballot.node, record.to)}`;
}

/** Describes an effect of an atomic broadcast. Returns null to fall back to the text for a replicated log. */
function describeBroadcastEffect(effect: Effect, ballotText: BallotFormatter): string | null {
  switch (effect.type) {
    case 'configured': {
      const { number, members } = effect.configuration;
      const acceptors = members.map(describeMember).join(', ');
      return `knows that configuration ${number} is active, with the acceptors ${acceptors}`;
    }
    case 'leader-changed':
      return effect.ballot === null ? 'hears no leader' : `hears ${ballotText(effect.ballot)}`;
    case 'invoke':
      return `submits ${describeValue(effect.operation)} (submission ${effect.sequence})`;
    case 'respond':
      return `is told that its submission ${effect.sequence} has been decided`;
    case 'applied':
      return `has learned slot ${effect.decree}`;
    case 'chat-log':
      return `prints ${effect.lines.map(describeValue).join(', ')}`;
    default:
      return null;
  }
}

const describeValue = (value: string): string => (value === '' ? 'an empty line' : operationTerm(value));
