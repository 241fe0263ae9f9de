/** The cells of the node table for a replicated log. */
import { type NodeCell, type ShownRun, answeredShareText, logViewOf } from '../../../views/cluster/node-cells.js';
import { type NodeView, isAlive, slotsBehind } from '../../../views/trace/node-view.js';
import { formatCount, formatThousands } from '../../../views/words/words.js';
import { plainResult } from '../../../views/words/recorded-words.js';
import { slotRoleOf } from '../../slots/view/standing.js';

export const replicaCells = {
  accepted: ['accepted', ({ replica }) => String(replica?.lastAcceptedSlot ?? '')],
  lag: ['lag', lagText],
} as const satisfies { readonly [name: string]: NodeCell };

export const clientProgressCell: NodeCell = ['', clientProgressText];

/** Returns how many slots the replica is behind, as text. It is empty if the replica is up to date or down. */
function lagText(node: NodeView, facts: ShownRun): string {
  if (node.replica === null || !isAlive(node)) return '';
  const lag = slotsBehind(node.replica, logViewOf(facts));
  return lag === 0 ? '' : formatThousands(lag);
}

/**
 * Maximum length of a client's last answer. It is longer than a table row on purpose: the table cuts the text to fit.
 */
const answerLengthMax = 400;

/** Returns a text such as `1,204 requests done, 16 pending; last answer "ok"`. */
function clientProgressText(
  { node, client }: NodeView,
  { cluster }: ShownRun,
  width = Number.POSITIVE_INFINITY,
): string {
  if (client === null) return '';
  const { asked, answered, waiting: open, givenUp } = cluster.requests.countsOf(node);
  if (asked === 0) return 'no requests yet';
  // The load generator pads values with dots.
  const answer = plainResult(client.lastResult).replace(/\.{4,}$/, '…');
  const pending = `${formatThousands(open)} pending`;
  if (open === asked) return `${formatCount(open, 'request')} pending`;
  const counts = [
    `${formatCount(answered, 'request')} done`,
    ...(open === 0 ? [] : [pending]),
    ...(givenUp === 0 ? [] : [`${formatThousands(givenUp)} given up`]),
  ].join(', ');
  // The answers to generated load are filler, and change too fast to be read.
  if (client.workload?.type === 'load' || client.lastResult === '') return counts;
  const quoted = `answer "${answer.slice(0, answerLengthMax)}"`;
  const last = `last ${quoted}`;
  const whole = `${counts}; ${last}`;
  // Use the first of these forms that fits:
  // 1. 1,204 requests done, 16 pending; last answer "ok"
  // 2. 16 pending, last answer "ok"
  // 3. 16 pending, answer "ok"
  // If nothing is pending, forms 2 and 3 show only the answer.
  const shorter = [last, quoted].map((text) => (open === 0 ? text : `${pending}, ${text}`));
  return [whole, ...shorter].find(({ length }) => length < width) ?? whole;
}

/**
 * Returns a node's text for the compact node table of a replicated log, such as "1/2 done" for a client or "17 lag 3"
 * for a replica.
 */
export function logCellText(node: NodeView, facts: ShownRun): string {
  const { client, replica } = node;
  if (client !== null) return answeredShareText(node, facts);
  const lagging = lagText(node, facts);
  const slot = replica?.lastAppliedSlot ?? null;
  const role = slotRoleOf(node, facts);
  // Replicas that do not vote show their role instead of the last applied slot.
  if (slot === null || role === 'joining' || role === 'removed' || role === 'non-voter') return role;
  return lagging === '' ? `${slot}` : `${slot} lag ${lagging}`;
}
