/** Cells that fit the nodes of any protocol. */
import type { NodeCell, ShownRun } from './node-cells.js';
import type { NodeView } from '../trace/node-view.js';
import { formatThousands } from '../words/words.js';

export const hostedProgramCells: readonly [NodeCell, NodeCell] = [
  ['answered', answeredCountText],
  ['latest', latestText],
];

function latestText({ hostedNode, client, decidedProposal }: NodeView): string {
  if (decidedProposal !== null) return `decided ${decidedProposal.value}`;
  return client?.lastOperation ?? hostedNode?.lastPrintedLine ?? '';
}

/** The requests that a client has asked, or that a program has been asked. */
const countsOf = ({ node, client }: NodeView, { cluster: { requests } }: ShownRun) =>
  client === null ? requests.countsAt(node) : requests.countsOf(node);

/** Returns how many of the requests were answered, such as "310 of 312". */
function answeredCountText(node: NodeView, run: ShownRun): string {
  const { asked, answered } = countsOf(node, run);
  return asked === 0 ? '' : `${formatThousands(answered)} of ${formatThousands(asked)}`;
}

/**
 * Returns the text for the compact node table: the number of answered requests. A node
 * without any requests shows how many messages it has received, as in "12 in".
 */
export function hostedCellText(node: NodeView, run: ShownRun): string {
  const { asked, answered } = countsOf(node, run);
  return asked === 0 ? `${formatThousands(node.receivedMessages)} in` : formatThousands(answered);
}
