/** The picture of a user's protocol: the client, a card with each node's state, and its decisions as a row of cells. */
import { maxOf } from '../../../collections/long-lists.js';
import type { Message } from '../../../paxos/message.js';
import {
  type CardContent,
  cardOf,
  inEdge,
  minor,
  nodesWithRole,
  nothing,
  textRow,
  timerRow,
} from '../../../tui/picture/cards.js';
import { loadCaptions } from '../../../tui/picture/load-caption.js';
import {
  type CardGroup,
  type CardRow,
  type CellLog,
  decisionSpan,
  valueSpan,
  type MessageLabel,
  type Picture,
  type Span,
  span,
} from '../../../tui/picture/model.js';
import { sentTypeWidth } from '../../../tui/picture/plain-picture.js';
import type { RunFacts } from '../../../tui/state/facts.js';
import { widthOf, suffixOf } from '../../../tui/terminal/width.js';
import type { NodeView } from '../../../views/trace/node-view.js';
import { hostedMessageParts } from '../../../views/words/json-words.js';
import { formatThousands } from '../../../views/words/words.js';
import { collectionText, isLeadingState, type StateField, standingField } from '../view/state-fields.js';
import { bodyFields, decidedEnd, decidesSlots, ownView } from '../view/view.js';
import { type RoleGroup, roleGroups } from './role-groups.js';
import { printable } from '../../../views/words/printable.js';
import { readClientMessage } from '../core/protocol-client.js';

/** The room for a row of a card. */
const textWidth = 22;
const fieldRowsMax = 6;

export function ownPicture(facts: RunFacts): Picture {
  const nodes = nodesWithRole(facts, 'guest');
  const hasCells = decidesSlots(facts.cluster);
  const clients = nodesWithRole(facts, 'client').map((node) => cardOf(node, facts, clientContent(node, facts)));
  return {
    groups: [
      {
        title: 'CLIENT',
        cards: clients,
        bodyRows: 2,
        textWidth: 12,
        briefWidth: 6,
        column: 'left',
        isMinor: true,
      } as const,
      ...roleGroups(nodes, hasCells).map((group) => cardGroupOf(group, facts, hasCells)),
    ].filter((group) => group.cards.length > 0),
    log: hasCells ? decisionCells(nodes, facts) : null,
    captions: clients.length > 0 ? loadCaptions(facts) : [],
    cornerText: '',
    verbWidth: sentTypeWidth(facts),
    labelOf: messageLabel,
  };
}

function cardGroupOf({ role, title, nodes, column }: RoleGroup, facts: RunFacts, hasCells: boolean): CardGroup {
  const cards = nodes.map((node) => cardOf(node, facts, nodeContent(node, facts, hasCells, role !== null)));
  // Most rows hold two fields. Room is kept for a timer and a decision, so that cards stay put while these come and go.
  const rowCounts = nodes
    .map(bodyFields)
    .map((fields) => Math.max(fields.length / 2, packedRows(fields, [], textWidth).length));
  const bodyRows = Math.min(fieldRowsMax, Math.ceil(maxOf(rowCounts, 1))) + (hasCells ? 1 : 2);
  return { title, cards, bodyRows, spareRows: 1, textWidth, briefWidth: 9, column, isMinor: false };
}

const decisionCells = (nodes: readonly NodeView[], { cluster }: RunFacts): CellLog => ({
  title: 'slot',
  firstNumber: 0,
  nodes: nodes.map(({ node }) => node),
  end: decidedEnd(cluster),
  decidedEnd: decidedEnd(cluster),
  cellAt(node, slot) {
    const decision = cluster.nodes.get(node)?.userNode?.decisions.find((each) => each.slot === slot);
    return decision === undefined ? { state: 'empty' } : { state: 'decided', text: decision.value };
  },
});

function nodeContent(node: NodeView, facts: RunFacts, hasCells: boolean, isInRoleGroup: boolean): CardContent {
  const { fields = [], changedNames = [], decisions = [] } = node.userNode ?? {};
  const packed = packedRows(bodyFields(node), changedNames, textWidth);
  const rows = packed.length <= fieldRowsMax ? packed : [...packed.slice(0, fieldRowsMax - 1), moreRow];
  const newest = decisions.at(-1);
  const value = hasCells ? undefined : newest?.value;
  const decided = value === undefined ? [] : [inEdge('lower', textRow('decided', decisionSpan(value, 'slot 0')))];
  const timer = timerRow(node, facts);
  const counts = textRow('', span(`${formatThousands(node.receivedMessages)} messages in`, 'dim'));
  const [first = counts, ...others] = rows;
  const word = standingField(fields)?.text;
  const standing = word === undefined ? null : standingSpan(word, node.isLeader, isLeadingState(fields));
  // A leader's word is shown in any case, and a group's role stands above it.
  const brief = isInRoleGroup
    ? (value ?? bodyFields(node)[0]?.text ?? '')
    : node.isLeader
      ? (bodyFields(node)[0]?.text ?? '')
      : ownView.nodeTable.shortText(node, facts);
  return {
    standing,
    isLeader: node.isLeader,
    decided: newest === undefined ? null : decisionSpan(newest.value, `slot ${newest.slot}`),
    rows: [first, ...others.map(minor), ...decided, ...(timer === null ? [] : [timer])],
    summary: decided[0] ?? rows.find(hasValue) ?? counts,
    brief: brief === '' ? nothing : brief === value ? decisionSpan(brief, 'slot 0') : valueSpan(brief),
  };
}

/** The name of a long field has a row to itself. */
const hasValue = (row: CardRow): boolean => row.type === 'text' && row.spans.some(({ look }) => look !== 'dim');

const moreRow = textRow('', span('more on its page', 'dim'));

function standingSpan(word: string, isLeader: boolean, claimsToLead: boolean): Span {
  if (isLeader) return span(word.toUpperCase(), 'accentChip');
  return span(word, claimsToLead || word === 'candidate' ? 'warn' : 'dim');
}

/** Puts as many fields on a row as fit. A long value stands below its name. The fields that changed last are bold. */
function packedRows(fields: readonly StateField[], changedNames: readonly string[], textWidth: number): CardRow[] {
  const rows: Span[][] = [];
  let room = 0;
  for (const field of fields) {
    const { name, text, isNone = false } = field;
    const label = name === '' ? '' : `${name} `;
    const look = isNone ? 'dim' : changedNames.includes(name) ? 'bold' : 'plain';
    const width = widthOf(printable(label + text));
    if (width > textWidth && widthOf(label) > textWidth / 3) {
      rows.push([span(label, 'dim')], [span(withNewestEnd(field, textWidth), look)]);
      room = 0;
      continue;
    }
    const isBeside = width + 2 <= room;
    if (!isBeside) rows.push([]);
    room = (isBeside ? room - 2 : textWidth) - width;
    const value = isNone ? '–' : withNewestEnd(field, textWidth - widthOf(label));
    rows.at(-1)?.push(span(`${isBeside ? '  ' : ''}${label}`, 'dim'), span(value, look));
  }
  return rows.map((spans) => textRow('', ...spans));
}

/** A list or a map grows at its end, so that is the part to show: the newest items that fit, or the end of the last. */
function withNewestEnd({ text, collection }: StateField, room: number): string {
  if (collection === undefined || widthOf(printable(text)) <= room) return text;
  const { kind, items } = collection;
  const ending = (newest: readonly string[]): string => printable(collectionText({ kind, items: newest }));
  let count = 0;
  while (count < items.length && widthOf(ending(['…', ...items.slice(-count - 1)])) <= room) count++;
  if (count > 0) return ending(['…', ...items.slice(-count)]);
  return ending([`…${suffixOf(printable(items.at(-1) ?? ''), room - widthOf(ending(['…'])))}`]);
}

function clientContent({ client, userNode, processState }: NodeView, { cluster, elapsedMs }: RunFacts): CardContent {
  const { invokedOperations = 0, lastOperation = '', lastResult = '' } = client ?? {};
  if (invokedOperations === 0) {
    const idle = textRow('', span('no request', 'dim'));
    return { rows: [idle], summary: idle, brief: nothing };
  }
  const request = textRow('', span(lastOperation));
  if (lastResult !== '') {
    const answer = span(lastResult, 'good');
    const summary = textRow('', span(`${lastOperation}: `, 'dim'), answer);
    return { rows: [request, textRow('got', answer)], summary, brief: answer };
  }
  const seconds = Math.floor(Math.max(0, cluster.runningTime.msAt(elapsedMs) - (userNode?.invokedAtMs ?? 0)) / 1_000);
  return {
    rows: [request, textRow('', span(processState === 'up' ? `waits ${seconds} s` : '', 'warn'))],
    summary: textRow('', span('waits ', 'warn'), span(lastOperation)),
    brief: span('waits', 'warn'),
  };
}

function messageLabel(message: Message): MessageLabel {
  const body = message.type === 'json' ? message.body : '';
  // The client's messages wrap a request or an answer, which is all that matters of them.
  const wrapped = readClientMessage(body);
  if (wrapped?.type === 'request') return { name: 'asks', detail: wrapped.json, look: 'plain' };
  if (wrapped?.type === 'answer') return { name: 'answer', detail: wrapped.json, look: 'good' };
  const { type, otherFields } = hostedMessageParts(body);
  return { name: type, detail: otherFields, look: 'accent' };
}
