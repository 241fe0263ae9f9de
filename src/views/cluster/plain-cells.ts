/** Cells that fit the nodes of any protocol. They show what plain-tracker.ts counts. */
import { type NodeCell, sameForClients } from './node-cells.js';
import type { NodeView } from '../trace/node-view.js';
import { formatThousands } from '../words/words.js';

export const hostedProgramCells: readonly [NodeCell, NodeCell] = [
  ['answered', answeredCountText],
  ['latest', latestText],
];

export const plainNodeTable = sameForClients(hostedProgramCells, hostedCellText);

function latestText({ hostedNode, client, decidedProposal }: NodeView): string {
  if (decidedProposal !== null) return `decided ${decidedProposal.value}`;
  return client?.lastOperation ?? hostedNode?.lastPrintedLine ?? '';
}

/** Returns how many of the requests were answered, such as "310 of 312". */
function answeredCountText({ hostedNode, client }: NodeView): string {
  if (client !== null)
    return client.invokedOperations === 0
      ? ''
      : `${formatThousands(client.answeredOperations)} of ${formatThousands(client.invokedOperations)}`;
  return hostedNode === null || hostedNode.requestCount === 0
    ? ''
    : `${formatThousands(hostedNode.answeredCount)} of ${formatThousands(hostedNode.requestCount)}`;
}

/**
 * Returns the text for the compact node table: the number of answered requests. A node
 * without any requests shows how many messages it has received, as in "12 in".
 */
function hostedCellText(node: NodeView): string {
  const { client, hostedNode } = node;
  const asked = client?.invokedOperations ?? hostedNode?.requestCount ?? 0;
  const answered = client?.answeredOperations ?? hostedNode?.answeredCount ?? 0;
  return asked === 0 ? `${formatThousands(node.receivedMessages)} in` : formatThousands(answered);
}
