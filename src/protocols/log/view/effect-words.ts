/** Short descriptions of the effects of a replicated log, as `sim` prints them. */
import type { BallotFormatter, NodeId } from '../../../paxos/ballot.js';
import { type LogEffect, unreachable } from '../../../paxos/effect.js';
import { nodesOfMemberIds } from '../../../paxos/members.js';
import { formatDigest, resultWords, shortOperation } from '../../../views/words/log-words.js';
import { isRefusedByApp, plainResult } from '../../../views/words/recorded-words.js';
import { formatList } from '../../../views/words/words.js';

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
 * Formats the result of a client's operation. Known errors are reworded and shown in full. Other results may be
 * shortened.
 */
function receivedResultWords(result: string): string {
  const plain = isRefusedByApp(result) ? result : plainResult(result);
  return plain === result ? resultWords(result) : plain;
}
