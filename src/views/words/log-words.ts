/** Short descriptions of the timers and effects of a replicated log. */
import type { BallotFormatter, NodeId, Slot } from '../../paxos/ballot.js';
import { type Effect, type LogEffect, type Timer, unreachable } from '../../paxos/effect.js';
import { type Command, commandsOf, noOp } from '../../paxos/encoding/command.js';
import { nodeOfMemberId } from '../../paxos/members.js';
import type { Workload } from '../../paxos/settings/workload.js';
import { plainResult } from './recorded-words.js';
import { formatQuantity, formatList } from './words.js';
import { results } from '../../paxos/recorded/results.js';

/** Maximum length of a displayed operation. The load generator pads its operations, so they are often longer. */
const shownOperationLengthMax = 40;
const shownCommandsMax = 3;

/** Returns the operations of a batch, or "no-op". */
export const batchWords = (batch: string): string => formatBatch(batch, ({ operation }) => shortOperation(operation));

/** Like `batchWords`, but in quotes, so that a command does not blend into the sentence around it. */
export const quotedBatchWords = (batch: string): string => (batch === noOp ? 'no-op' : `"${batchWords(batch)}"`);

/** Formats a batch. Only its first few commands are shown, each formatted by `word`. */
export function formatBatch(batch: string, word: (command: Command) => string): string {
  if (batch === noOp) return 'no-op';
  const commands = commandsOf(batch);
  if (commands === null) return 'an invalid batch';
  const shown = commands.slice(0, shownCommandsMax).map(word).join(', ');
  const more = commands.length - shownCommandsMax;
  return more > 0 ? `${shown} and ${more} more` : shown;
}

/** Shortens an operation: removes padding, shortens disk ids, and truncates the result if it is still too long. */
export function shortOperation(operation: string): string {
  const bare = operation.replace(/[. ]{4,}$/, '…').replace(/:([0-9a-f]{4})[0-9a-f]{12}\b/g, ':$1…');
  return bare.length <= shownOperationLengthMax ? bare : `${bare.slice(0, shownOperationLengthMax - 1)}…`;
}

/**
 * Shortens the result of an operation for display. A refusal ("not done: ...") is kept whole, since its last words tell
 * the user what to do.
 */
export const resultWords = (result: string): string =>
  results.read(result)?.kind === 'members-unchanged' ? result : shortOperation(result);

/**
 * Formats the result of a client's operation. Known errors are reworded and shown in full. Other results may be
 * shortened.
 */
function receivedResultWords(result: string): string {
  const plain = /^not (?:done|understood): /.test(result) ? plainResult(result) : result;
  return plain === result ? resultWords(result) : plain;
}

/** Returns "slot 3", "slots 3-7" or "none for slot 3". */
export function slotWords(first: Slot, count: number): string {
  if (count === 0) return `none for slot ${first}`;
  return count === 1 ? `slot ${first}` : `slots ${first}-${first + count - 1}`;
}

function blockedReasonWords(
  { nodes, leaving, change }: Extract<LogEffect, { type: 'blocked' }>,
  label: (node: NodeId) => string,
): string {
  const names = nodes.map(label).join(', ');
  if (change !== undefined) {
    const operation = shortOperation(change);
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

/**
 * Says what a node did when its timer fired. `effects` are the effects of that step, and show whether the node did
 * anything at all. With `label`, the text names the replicas that a catch-up request goes to.
 */
export function firedTimerText(
  timer: Timer['type'],
  effects: readonly Effect[],
  label?: (node: NodeId) => string,
): string {
  const receivers = new Set(effects.flatMap((effect) => (effect.type === 'send' ? effect.to : [])));
  if (timer === 'catch-up' && label !== undefined && receivers.size > 0)
    return `asks ${formatList([...receivers].map(label))} for missed decisions`;
  const missesLeader = timer === 'election-timeout' && effects.some(({ type }) => type === 'leader-changed');
  const hasActed = missesLeader || timer === 'pre-vote-timeout' || effects.some(({ type }) => type === 'send');
  if (!hasActed && timer === 'operation-retry') return 'checks for overdue requests, and resends nothing this time';
  return hasActed
    ? (firedTimerTexts[timer] ?? `wakes up on the timer "${timer}"`)
    : 'wakes up on a timer, and sends nothing this time';
}

const firedTimerTexts: { readonly [Type in Timer['type']]?: string } = {
  'token-resend': 'got no answer to its election message and sends it again',
  'election-silence': 'has received no election message for a while and restarts the election',
  'announce-resend': 'resends the election result to the nodes that have not confirmed the result',
  'start-query': 'is still waiting for the signal to start Paxos and asks for it',
  'request-due': 'sends its request',
  'request-retry': 'got no answer and sends its request again',
  'phase-resend': 'has too few answers so far and resends its message',
  'back-off': 'tries again with a higher ballot',
  'decision-resend': 'sends the decision again to the nodes that have not confirmed it',
  'learn-query': 'does not know the decision and asks for it',
  'scout-resend': 'has too few promises so far and resends its prepare message',
  'commander-resend': 'has too few votes so far and resends its accept message',
  heartbeat: 'sends its next heartbeat',
  'election-timeout': 'has received nothing from a leader for a while',
  'pre-vote-timeout': 'stops waiting for the other replicas to say whether they hear a leader',
  'catch-up': 'asks another replica for missed decisions',
  'snapshot-resend': 'got no answer and asks for the snapshot again',
  'join-resend': 'got no answer and asks again to join the cluster',
  'operation-retry': 'got no answer and sends its request again',
  'lane-due': 'sends its next request',
  'submit-due': 'submits the values that are waiting in its queue',
  'submit-resend': 'got no answer and sends its values again',
  'acceptor-probe': 'asks which acceptors are running',
  lead: 'sends its next heartbeat, and resends any unanswered messages',
  'acceptor-status': 'reports its status',
  learn: 'asks for the slots that it has missed',
};

/** Describes an effect of a replicated log. */
export function logEffectWords(
  effect: LogEffect,
  label: (node: NodeId) => string,
  ballotText: BallotFormatter,
): string {
  switch (effect.type) {
    case 'scout':
      return `prepares ballot ${ballotText(effect.ballot)} for all slots from ${effect.from} on`;
    case 'adopted': {
      const promises = formatList(nodesOfMemberIds(effect.promises).map(label));
      const leads = `leads with ballot ${ballotText(effect.ballot)}`;
      return `${leads}: ${promises} promised that ballot for all slots from ${effect.from} on`;
    }
    case 'leader-changed':
      return effect.ballot === null ? 'hears no leader' : `follows ${ballotText(effect.ballot)}`;
    case 'applied':
      return `applies slot ${effect.decree}, history ${formatDigest(effect.history)}`;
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
      return blockedReasonWords(effect, label);
    case 'chat-log':
      return `writes ${effect.lines.length === 1 ? 'a line' : `${effect.lines.length} lines`} to its copy of the chat`;
    case 'invoke':
      return `invokes "${shortOperation(effect.operation)}"`;
    case 'respond':
      return `gets ${receivedResultWords(effect.result)}`;
    case 'read-served':
      return `answers a read; the answer reflects all commands before slot ${effect.index}`;
    default:
      return unreachable(effect);
  }
}

/** Sorts the slots and formats them as ranges, such as "slots 3-5, 8". */
export function formatSlots(slots: readonly number[]): string {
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

export const formatDigest = (digest: number): string => digest.toString(16).padStart(8, '0');

/**
 * Describes a workload, as in "16 at a time, 64 bytes each, 20% reads" or "4 operations in 2 sequences". A "sequence"
 * is a list of operations that run one after another. The code calls it a lane.
 */
export function workloadWords(workload: Workload): string {
  if (workload.type === 'lanes') {
    const operations = workload.lanes.reduce((sum, lane) => sum + lane.length, 0);
    return `${formatQuantity(operations, 'operation')} in ${formatQuantity(workload.lanes.length, 'sequence')}`;
  }
  const { operations, outstanding, bytes, readsPercent } = workload;
  const many = operations === null ? '' : `${operations} operations, `;
  return `${many}${outstanding} at a time, ${bytes} bytes each, ${readsPercent}% reads`;
}

/**
 * Converts member ids to node ids, and removes duplicates. A node gets a new member id each time it rejoins: node 3 has
 * the member ids 3, 103, 203 and so on.
 */
export const nodesOfMemberIds = (seats: readonly NodeId[]): readonly NodeId[] => [
  ...new Set(seats.map(nodeOfMemberId)),
];
