/** The picture of a user's protocol: the client, a card with each node's state, and its decisions as a row of cells. */
import { maxOf } from '../../../collections/long-lists.js';
import type { Message } from '../../../paxos/message.js';
import {
  type CardContent,
  cardOf,
  inEdge,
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
import type { NodeView } from '../../../views/trace/node-view.js';
import { hostedMessageParts } from '../../../views/words/json-words.js';
import { formatThousands } from '../../../views/words/words.js';
import { briefValueText, isLeadingState, plainFirst, standingField } from '../view/state-fields.js';
import { bodyFields, decidedEnd, decidesSlots, ownView } from '../view/view.js';
import { type RoleGroup, roleGroups } from './role-groups.js';
import { type CardRoom, type FieldChoice, fieldRows, type NodeState, sharedFieldChoice } from './field-rows.js';
import { readClientMessage } from '../core/protocol-client.js';
import { givenUpContent, waitingContent } from '../../../tui/picture/waiting-client.js';

/** The least room for a row of a card. */
const textWidth = 22;
/** A card's width follows the number of its fields, so that it stays put while their values change. */
const widthPerField = 8;
/** Holds a ballot beside `accepted {9 entries}`. */
const twoFieldsWidth = 36;
/** A card grows to this many rows to show long values. */
const valueRowsMax = 6;
/** A card grows to this many rows to show many fields. */
const fieldRowsMax = 12;
const unchanged = { changedNames: [], everChangedNames: [] };

export function ownPicture(facts: RunFacts): Picture {
  const nodes = nodesWithRole(facts, 'guest');
  const hasCells = decidesSlots(facts.cluster);
  const groups = roleGroups(nodes, hasCells);
  const clients = nodesWithRole(facts, 'client').map((node) => cardOf(node, facts, clientContent(node, facts)));
  return {
    groups: [
      {
        title: clients.length > 1 ? 'CLIENTS' : 'CLIENT',
        cards: clients,
        bodyRows: 2,
        textWidth: 12,
        briefWidth: 6,
        column: 'left',
        isMinor: true,
      } as const,
      ...groups.map((group) => cardGroupOf(group, facts, hasCells)),
    ].filter((group) => group.cards.length > 0),
    log: hasCells ? decisionCells(groups, facts) : null,
    keepsTitles: groups.length > 1,
    captions: clients.length > 0 ? loadCaptions(facts) : [],
    cornerText: '',
    verbWidth: sentTypeWidth(facts),
    labelOf: messageLabel,
  };
}

function cardGroupOf({ role, title, nodes, column }: RoleGroup, facts: RunFacts, hasCells: boolean): CardGroup {
  const fieldsIn = sharedFieldChoice(nodes.map(stateOf));
  const group = { hasCells, isInRoleGroup: role !== null, fieldsIn };
  const cards = nodes.map((node) => cardOf(node, facts, nodeContent(node, facts, group)));
  // Most rows hold two fields. Room is kept for a timer and a decision, so that cards stay put while these come and go.
  const room = { width: textWidth, rowsMax: valueRowsMax };
  const rowCounts = nodes
    .map(stateOf)
    .map((state) => Math.max(state.fields.length / 2, fieldRows(state, fieldsIn(state, room), room).length));
  const bodyRows = Math.min(fieldRowsMax, Math.ceil(maxOf(rowCounts, 1))) + (hasCells ? 1 : 2);
  const fieldCount = maxOf(nodes.map((node) => bodyFields(node).length));
  const wantedWidth = Math.max(widthPerField * fieldCount, fieldCount > 1 ? twoFieldsWidth : 0);
  return { title, cards, bodyRows, spareRows: 1, textWidth, wantedWidth, briefWidth: 9, column, isMinor: false };
}

const stateOf = (node: NodeView): NodeState => ({ ...(node.userNode ?? unchanged), fields: bodyFields(node) });

const hasDecided = ({ userNode }: NodeView): boolean => (userNode?.decisions.length ?? 0) > 0;

/** Only a node that has decided something gets a row. Room is kept for the others of its role, which may follow. */
function decisionCells(groups: readonly RoleGroup[], { cluster }: RunFacts): CellLog | null {
  const expected = groups.flatMap(({ role, nodes }) => (role === null || nodes.some(hasDecided) ? nodes : []));
  if (expected.length === 0) return null;
  return {
    title: 'slot',
    firstNumber: 0,
    nodes: expected.filter(hasDecided).map(({ node }) => node),
    expectedNodes: expected.map(({ node }) => node),
    end: decidedEnd(cluster),
    decidedEnd: decidedEnd(cluster),
    cellAt(node, slot) {
      const decision = cluster.nodes.get(node)?.userNode?.decisions.find((each) => each.slot === slot);
      return decision === undefined ? { state: 'empty' } : { state: 'decided', text: decision.brief };
    },
  };
}

type GroupFacts = {
  readonly hasCells: boolean;
  readonly isInRoleGroup: boolean;
  readonly fieldsIn: FieldChoice;
};

function nodeContent(node: NodeView, facts: RunFacts, { hasCells, isInRoleGroup, fieldsIn }: GroupFacts): CardContent {
  const { fields = [], decisions = [] } = node.userNode ?? {};
  const state = stateOf(node);
  const body = state.fields;
  const rowsIn = (room: CardRoom): readonly CardRow[] => fieldRows(state, fieldsIn(state, room), room);
  const newest = decisions.at(-1);
  const value = hasCells ? undefined : newest?.brief;
  const decided = value === undefined ? [] : [inEdge('lower', textRow('decided', decisionSpan(value, 'slot 0')))];
  const timer = timerRow(node, facts);
  const counts = textRow('', span(`${formatThousands(node.receivedMessages)} messages in`, 'dim'));
  const word = standingField(fields)?.text;
  const claimsToLead = isLeadingState(fields) && !isInRoleGroup;
  const standing = word === undefined ? null : standingSpan(word, node.isLeader, claimsToLead);
  // A leader's word is shown in any case, and a group's role stands above it.
  const fieldText = plainFirst(body)[0]?.text ?? '';
  const usualBrief = node.isLeader ? fieldText : ownView.shortNodeText(node, facts);
  const brief = isInRoleGroup ? (value ?? fieldText) : usualBrief;
  return {
    standing,
    isLeader: node.isLeader,
    decided: newest === undefined ? null : decisionSpan(newest.brief, `slot ${newest.slot}`),
    fittedRows: (width, rowsMax) => (body.length === 0 ? [counts] : rowsIn({ width, rowsMax })),
    rows: [...decided, ...(timer === null ? [] : [timer])],
    summary: decided[0] ?? rowsIn({ width: textWidth, rowsMax: 1 })[0] ?? counts,
    brief: brief === '' ? nothing : brief === value ? decisionSpan(brief, 'slot 0') : valueSpan(brief),
  };
}

function standingSpan(word: string, isLeader: boolean, claimsToLead: boolean): Span {
  if (isLeader) return span(word.toUpperCase(), 'accentChip');
  return span(word, claimsToLead || word === 'candidate' ? 'warn' : 'dim');
}

function clientContent({ node, client }: NodeView, facts: RunFacts): CardContent {
  const { requests } = facts.cluster;
  if (requests.countsOf(node).asked === 0) {
    const idle = textRow('', span('no request', 'dim'));
    return { rows: [idle], summary: idle, brief: nothing };
  }
  const waiting = requests.oldestWaiting(node);
  if (waiting !== null) return waitingContent(waiting, facts);
  const request = briefValueText(client?.lastOperation ?? '');
  const result = briefValueText(client?.lastResult ?? '');
  if (result === '') return givenUpContent(span(request));
  const answer = span(result, 'good');
  const summary = textRow('', span(`${request}: `, 'dim'), answer);
  return { rows: [textRow('', span(request)), textRow('got', answer)], summary, brief: answer };
}

function messageLabel(message: Message): MessageLabel {
  const body = message.type === 'json' ? message.body : '';
  // The client's messages wrap a request or an answer, which is all that matters of them.
  const wrapped = readClientMessage(body);
  if (wrapped?.type === 'request') return { name: 'asks', detail: briefValueText(wrapped.json), look: 'plain' };
  if (wrapped?.type === 'answer') return { name: 'answer', detail: briefValueText(wrapped.json), look: 'good' };
  const { type, otherFields } = hostedMessageParts(body);
  return { name: type, detail: otherFields, look: 'accent' };
}
