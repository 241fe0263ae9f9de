/** The page about one node: the rows that all nodes have, and the rows of its protocol. */
import type { Fault } from '../../../faults/grammar/fault.js';
import { type NodeView, processWord } from '../../../views/trace/node-view.js';
import { type Page, type PageRow, pageRow } from '../../state/state.js';
import { isHostedRun, type RunFacts, nodesOf } from '../../state/facts.js';
import {
  affectsNode,
  describeHaltedNode,
  faultSentence,
  faultsInForce,
  haltedNodes,
} from '../../state/faults-in-force.js';
import { isWiped } from '../../parts/column.js';
import { formatCount, formatThousands } from '../../../views/words/words.js';
import { protocolScreenOf } from '../../../protocols/screens.js';

export function nodePage(node: NodeView, facts: RunFacts): Page {
  const { nodeRows } = protocolScreenOf(facts);
  const { roleRows, stateRows, messageCountNote = '' } = nodeRows(node, facts);
  return {
    title: `Node ${node.label}`,
    rows: [
      ...roleRows,
      pageRow('process', `${processWord(node)}${node.pid === null ? '' : `, pid ${node.pid}`}`),
      pageRow('incarnation', node.incarnation === 0 ? 'not started yet' : String(node.incarnation)),
      ...(node.exitReason === null ? [] : [pageRow('how it ended', node.exitReason)]),
      pageRow('', ''),
      ...stateRows,
      pageRow('', ''),
      pageRow(
        'messages',
        `${formatThousands(node.receivedMessages)} in, ${formatThousands(node.sentMessages)} ` +
          `out${messageCountNote}`,
      ),
      pageRow('lost', `${formatCount(node.lostMessages, 'message')} lost on the way to this node`),
      ...(isHostedRun(facts)
        ? []
        : [pageRow('refused', `${formatThousands(node.refusedDatagrams)} invalid or misaddressed messages`)]),
      ...faultRows(
        faultsInForce(facts).filter((fault) => affectsNode(fault, node)),
        facts,
        [node],
      ),
    ],
  };
}

/** Lists the faults of these nodes' processes and disks, and then `faults`. */
export function faultRows(faults: readonly Fault[], facts: RunFacts, nodes: readonly NodeView[]): readonly PageRow[] {
  const halted = haltedNodes(facts).filter((node) => nodes.includes(node));
  const texts = [
    ...halted.map((node) => describeHaltedNode(node).sentence),
    ...nodes.filter((node) => isWiped(node, facts)).map(({ label }) => `${label} lost its disk`),
    ...faults.map((fault) => faultSentence(fault, nodesOf(facts), facts.cluster.pace)),
  ];
  if (texts.length === 0) return [pageRow('faults', 'none')];
  return texts.map((text, index) => pageRow(index === 0 ? 'faults' : '', text));
}
