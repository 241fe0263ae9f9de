/**
 * How scenarios describe the messages, records and effects of an atomic broadcast, where the wording differs from that
 * of a replicated log.
 */
import type { BallotFormatter, NodeId } from '../../paxos/ballot.js';
import { groupOf, idInGroup } from '../../paxos/settings/groups.js';
import type { Message } from '../../paxos/message.js';
import { isBroadcastMessage } from '../../schema/wire/messages.js';
import { isSameConfiguration, hasOtherDisk, noDisk } from '../../paxos/broadcast/configurations.js';
import type { Effect, PersistRecord } from '../../paxos/effect.js';
import type { TraceRecord } from '../../schema/trace.js';
import type { MemberConfiguration, Member } from '../../paxos/members.js';
import { messageWords } from '../../views/words/message-words.js';
import { shortOperation } from '../../views/words/log-words.js';
import { hexId } from '../world/disk.js';
import { secondProcessKey } from '../world/nodes.js';

/** The fixed seed of all scenarios. Disk ids derive from the seed, so they are the same in every replay. */
export const scenarioSeed = 0;

/** Returns the hexadecimal id of a node's n-th disk. The first disk has n = 1. */
export const nthDiskId = (node: NodeId, nth: number): string => hexId(scenarioSeed, node + 1, nth - 1);

/**
 * A node gets a new disk with each wipe. Its first nine disks are shown by number: "a2#3" is the third disk of a2. Any
 * other disk is shown by the first characters of its id.
 */
const namedDisksMax = 9;
const namedProcessesMax = 3;

/** Describes a message of an atomic broadcast. Returns null to fall back to the text for a replicated log. */
export function describeBroadcastMessage(message: Message, ballotText: BallotFormatter): string | null {
  if (message.type === 'slot-promise' && message.to !== undefined) {
    return `${messageWords(message, ballotText)}, for ${describeProcess(message.ballot.node, message.to)}`;
  }
  if (!isBroadcastMessage(message)) return null;
  if (message.type === 'acceptor-probe' && message.configuration !== null) {
    const world = describeConfiguration(message.configuration);
    return message.isActive ? `acceptor-probe announcing ${world}` : `acceptor-probe write down ${world}`;
  }
  if (message.type !== 'acceptor-status') return messageWords(message, ballotText);
  const { hearsLeader, promised, decidedBelow, endSlot, configuration, isActive } = message;
  const promise = promised === null ? [] : [`promised ${ballotText(promised)}`];
  const world =
    configuration === null
      ? 'no configuration'
      : `${describeConfiguration(configuration)} ${isActive ? 'in force' : 'written down'}`;
  const slots = endSlot === 0 ? [] : [`decided below ${decidedBelow}, top ${endSlot}`];
  return `status ${[hearsLeader ? 'hears a leader' : 'hears no leader', ...promise, ...slots, world].join(', ')}`;
}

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
export function describeBroadcastRecord(record: PersistRecord, ballotText: BallotFormatter): string | null {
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
export function describeBroadcastEffect(effect: Effect, ballotText: BallotFormatter): string | null {
  switch (effect.type) {
    case 'persist': {
      const words = describeBroadcastRecord(effect.record, ballotText);
      return words === null ? null : `persists ${words}`;
    }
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

const describeValue = (value: string): string => (value === '' ? 'an empty line' : shortOperation(value));

/**
 * A member is identified by both its node id and its disk id. Returns true if the latest active configuration lists
 * `node`, but with a disk other than `disk`.
 */
export function isMemberReplaced(trace: readonly TraceRecord[], node: NodeId, disk: string): boolean {
  let latest: MemberConfiguration | null = null;
  for (const record of trace) {
    for (const effect of record.kind === 'step' ? record.effects : []) {
      if (effect.type !== 'configured') continue;
      if (latest === null || effect.configuration.number >= latest.number) latest = effect.configuration;
    }
  }
  return latest !== null && hasOtherDisk(latest, node, disk);
}
