/** A picture that fits any protocol: a card shows what goes into a node, and what comes out. */
import { type CardContent, cardOf, minor, namedLabel, nodesWithRole, textRow } from './cards.js';
import type { Message } from '../../paxos/message.js';
import { type MessageLabel, type Picture, span } from './model.js';
import type { NodeView } from '../../views/trace/node-view.js';
import type { RunFacts } from '../state/facts.js';
import { formatThousands } from '../../views/words/words.js';
import { hostedMessageParts } from '../../views/words/json-words.js';
import { hostedProgramCells } from '../../views/cluster/plain-cells.js';
import { loadCaptions } from './load-caption.js';
import { tableOrder } from '../../views/cluster/node-cells.js';

export function plainPicture(facts: RunFacts): Picture {
  const cards = (role: NodeView['roles'][number], content: typeof programContent) =>
    nodesWithRole(facts, role).map((node) => cardOf(node, facts, content(node, facts)));
  const groups = [
    {
      title: 'CLIENTS',
      cards: cards('client', clientContent),
      bodyRows: 0,
      textWidth: 18,
      briefWidth: 5,
      laneRank: 0,
      stripOrder: 0,
    },
    {
      title: 'NODES',
      cards: tableOrder(facts.cluster.nodes.values())
        .filter(({ roles }) => !roles.includes('client') && !roles.includes('service'))
        .map((node) => cardOf(node, facts, programContent(node, facts))),
      bodyRows: 3,
      textWidth: 30,
      briefWidth: 8,
      laneRank: 2,
      hasInnerLinks: true,
    },
    {
      title: 'SERVICES',
      cards: cards('service', programContent),
      bodyRows: 0,
      textWidth: 18,
      briefWidth: 8,
      laneRank: 1,
      stripOrder: 1,
    },
  ];
  return {
    groups: groups.filter((group) => group.cards.length > 0),
    log: null,
    captions: loadCaptions(facts),
    cornerText: '',
    labelOf: programMessageLabel,
  };
}

export function programContent(node: NodeView, facts: RunFacts): CardContent {
  const [received, sent] = [node.receivedMessages, node.sentMessages].map(formatThousands);
  const counts = textRow('', span('in ', 'dim'), span(`${received}`), span(' out ', 'dim'), span(`${sent}`));
  const answered = hostedProgramCells[0][1](node, facts);
  const printed = node.hostedNode?.lastPrintedLine ?? '';
  const answers = [...decidedRows(node), ...(answered === '' ? [] : [textRow('answered', span(answered))])];
  return {
    rows: [...answers, counts, ...(printed === '' ? [] : [minor(textRow('', span(printed, 'dim')))])],
    summary: answers[0] ?? counts,
    brief: span(`${received} in`),
  };
}

const decidedRows = ({ decidedProposal }: NodeView) =>
  decidedProposal === null ? [] : [textRow('decided', span(decidedProposal.value, 'good'))];

function clientContent(node: NodeView): CardContent {
  const { invokedOperations = 0, answeredOperations = 0, lastOperation = '' } = node.client ?? {};
  const request = textRow('', invokedOperations === 0 ? span('no request', 'dim') : span(lastOperation));
  const [summary = request] = decidedRows(node);
  return { rows: [summary], summary, brief: span(formatThousands(answeredOperations)) };
}

export function programMessageLabel(message: Message): MessageLabel {
  if (message.type !== 'json') return namedLabel(message, '');
  const { type, otherFields } = hostedMessageParts(message.body);
  return { name: type, detail: otherFields, look: 'plain' };
}
