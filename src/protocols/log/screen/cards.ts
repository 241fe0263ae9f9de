/** The picture of a replicated log: clients, replicas, and each replica's slots as a row of cells. */
import type { NodeId } from '../../../paxos/ballot.js';
import type { Message } from '../../../paxos/message.js';
import { isSlotMessage } from '../../../schema/wire/messages.js';
import { ballotText, formatBallotIn, logViewOf } from '../../../views/cluster/node-cells.js';
import {
  currentConfiguration,
  type NodeView,
  type ReplicaView,
  slotsBehind,
  isAlive,
} from '../../../views/trace/node-view.js';
import { batchWords, resultWords, shortOperation } from '../../../views/words/log-words.js';
import { slotMessageParts } from '../../../views/words/message-words.js';
import { plainResult } from '../../../views/words/recorded-words.js';
import { formatCount, formatThousands } from '../../../views/words/words.js';
import { loadCaptions } from '../../../tui/picture/load-caption.js';
import {
  type CardContent,
  cardOf,
  meterRow,
  minor,
  namedLabel,
  nodesWithRole,
  nothing,
  progressOf,
  textRow,
  timerRow,
} from '../../../tui/picture/cards.js';
import {
  type CardRow,
  type LogCell,
  type MessageLabel,
  type Picture,
  type Span,
  span,
} from '../../../tui/picture/model.js';
import { nodeLabelIn, type RunFacts } from '../../../tui/state/facts.js';
import { logRoleText } from '../view/cells.js';

export function logPicture(facts: RunFacts): Picture {
  const replicas = nodesWithRole(facts, 'replica');
  const clients = nodesWithRole(facts, 'client').map((node) => cardOf(node, facts, clientContent(node, facts)));
  const cards = replicas.map((node) => cardOf(node, facts, replicaContent(node, facts)));
  const tops = replicas.flatMap(({ replica }) => [replica?.lastAcceptedSlot ?? -1, replica?.lastDecidedSlot ?? -1]);
  return {
    groups: [
      { title: 'CLIENTS', cards: clients, bodyRows: 2, textWidth: 15, briefWidth: 12, laneRank: 0, stripOrder: 0 },
      { title: 'REPLICAS', cards, bodyRows: 3, textWidth: 22, briefWidth: 7, laneRank: 1, hasInnerLinks: true },
    ].filter((group) => group.cards.length > 0),
    log: {
      title: 'slot',
      firstNumber: 0,
      nodes: replicas.map(({ node }) => node),
      end: Math.max(-1, ...tops) + 1,
      decidedEnd: (logViewOf(facts).lastDecidedSlot ?? -1) + 1,
      cellWidth: 8,
      cellAt: (node, slot) => slotCell(node, slot, facts),
    },
    captions: loadCaptions(facts),
    cornerText: decidedSlotsText(facts),
    lacksLeader: lacksLeader(facts),
    labelOf: (message) => slotMessageLabel(message, facts),
  };
}

export const decidedSlotsText = (facts: RunFacts): string =>
  `${formatCount((logViewOf(facts).lastDecidedSlot ?? -1) + 1, 'slot')} decided`;

/** Below the trace level `decisions`, nodes do not say who leads. */
export const lacksLeader = ({ cluster, endReason }: RunFacts): boolean =>
  cluster.leader === null && endReason === null && cluster.preset?.trace !== 'counters';

function slotCell(node: NodeId, slot: number, facts: RunFacts): LogCell {
  const replica = facts.cluster.nodes.get(node)?.replica;
  if (slot < (replica?.snapshotSlot ?? 0)) return { state: 'snapshot' };
  const entry = progressOf({ node }, facts).entryAt(slot);
  const text = entry?.value == null ? '' : batchWords(entry.value);
  if (entry?.isDecided === true) return { state: 'decided', text: text || commonDecisionText(slot, facts) };
  if (slot <= (replica?.lastAppliedSlot ?? -1)) return { state: 'decided', text: commonDecisionText(slot, facts) };
  return entry === null ? { state: 'empty' } : { state: 'voted', text, ballot: ballotText(entry.ballot, facts) };
}

/** The decision of a slot that a replica has executed without reporting its value, as other nodes report it. */
function commonDecisionText(slot: number, { slots }: RunFacts): string {
  const value = slots.slotAt(slot)?.decision?.value;
  return value == null ? '' : batchWords(value);
}

function replicaContent(node: NodeView, facts: RunFacts): CardContent {
  const { replica } = node;
  if (replica === null) return { rows: [], summary: textRow(''), brief: nothing };
  const { lastAppliedSlot, lastDecidedSlot } = replica;
  const lag = slotsBehind(replica, logViewOf(facts));
  const cell = lastDecidedSlot === null ? null : slotCell(node.node, lastDecidedSlot, facts);
  const value = cell?.state === 'decided' && cell.text !== '' ? cell.text : null;
  const decided = textRow(
    'decided',
    span(value ?? (lastDecidedSlot === null ? '' : `slot ${lastDecidedSlot}`), 'good'),
  );
  const executed = textRow(
    'executed',
    span(lastAppliedSlot === null ? '' : `0..${lastAppliedSlot}`),
    span(lag > 1 ? ` lag ${formatThousands(lag)}` : '', 'warn'),
  );
  const awaited = replica.nodesBlockingStart.map((other) => nodeLabelIn(facts, other)).join(' ');
  const busy =
    leadingRow(node, facts) ?? (awaited === '' ? timerRow(node, facts) : textRow('awaits', span(awaited, 'warn')));
  return {
    standing: replicaStanding(node, replica, facts),
    isLeader: isLeading(node) || diedAsLeader(node, facts),
    rows: [minor(textRow('promised', span(ballotText(node.promisedBallot, facts)))), busy ?? executed, decided],
    summary: busy ?? decided,
    brief: lastAppliedSlot === null ? nothing : span(`0..${lastAppliedSlot}`, 'good'),
  };
}

function replicaStanding(node: NodeView, replica: ReplicaView, facts: RunFacts): Span {
  const role = logRoleText(node, facts);
  if (role === 'joining' || role === 'removed') return span(role, role === 'joining' ? 'warn' : 'dim');
  return leadingStanding(node) ?? (replica.isCatchingUp ? span('catching up', 'warn') : span('follower', 'dim'));
}

export const isLeading = ({ replica }: NodeView): boolean =>
  replica?.state === 'leading' || replica?.state === 'scouting';

/** Whether the node is down, and no other has led since. */
export function diedAsLeader(node: NodeView, facts: RunFacts): boolean {
  const { ballot } = logViewOf(facts);
  return !isAlive(node) && ballot?.node === node.node;
}

/** The standing of a node that leads, believes so, or wants to; null for the others. */
export function leadingStanding({ isLeader, replica }: NodeView): Span | null {
  if (isLeader) return span('LEADER', 'accentChip');
  if (replica?.state === 'leading') return span('old leader', 'warn');
  return replica?.state === 'scouting' ? span('candidate', 'warn') : null;
}

/** The quorum that a candidate or leader is waiting for; null if it waits for none. */
export function leadingRow(node: NodeView, facts: RunFacts): CardRow | null {
  const { replica, ballot } = node;
  const log = logViewOf(facts);
  const configuration = currentConfiguration(log);
  const voters = configuration?.members.map((member) => member.node) ?? log.settings.members;
  const { phase1, phase2 } = configuration?.quorums ?? log.settings.quorums;
  const { promises, votes, offer } = progressOf(node, facts);
  if (replica?.state === 'scouting')
    return meterRow('promises', promises, { decree: 0, ballot }, { voters, needed: phase1 });
  if (replica?.state !== 'leading' || offer === null || offer.decree <= (replica.lastDecidedSlot ?? -1)) return null;
  return meterRow('votes', votes, { decree: offer.decree, ballot }, { voters, needed: phase2 });
}

function clientContent(node: NodeView, facts: RunFacts): CardContent {
  const { invokedOperations = 0, answeredOperations = 0, lastOperation = '', lastResult = '' } = node.client ?? {};
  const open = invokedOperations - answeredOperations;
  const operation = span(shortOperation(lastOperation));
  if (invokedOperations === 0) {
    const idle = textRow('', span('no request', 'dim'));
    return { rows: [idle], summary: idle, brief: nothing };
  }
  if (lastOperation === '' || open > 1) {
    const done = textRow('done', span(formatThousands(answeredOperations), 'good'));
    const rows = [done, textRow('open', span(formatThousands(open), 'warn'))];
    return { rows, summary: done, brief: span(formatThousands(answeredOperations), 'good') };
  }
  if (open === 0) {
    const answer = span(resultWords(plainResult(lastResult)), 'good');
    const summary = textRow('', span(`${operation.text}: `, 'dim'), answer);
    return { rows: [textRow('', operation), textRow('got', answer)], summary, brief: answer };
  }
  const seconds = Math.max(0, facts.elapsedMs - progressOf(node, facts).invokedAtMs) / 1_000;
  const wait = textRow('', span(node.processState === 'up' ? `waits ${Math.floor(seconds)} s` : '', 'warn'));
  return {
    rows: [textRow('', operation), wait],
    summary: textRow('', span('waits ', 'warn'), operation),
    brief: span('waits', 'warn'),
  };
}

export function slotMessageLabel(message: Message, facts: RunFacts): MessageLabel {
  if (!isSlotMessage(message)) return namedLabel(message, '');
  const { ballot, value } = slotMessageParts(message, (each) => formatBallotIn(facts, each));
  switch (message.type) {
    case 'client-request':
    case 'read':
      return { name: '', detail: value, look: 'plain' };
    case 'client-reply':
      return { name: 'answer', detail: value, look: 'good' };
    case 'slot-accept':
      return namedLabel(message, batchWords(message.values[0] ?? ''));
    case 'pre-vote-reply':
      return { name: '', detail: value.replace('hears ', ''), look: 'plain' };
    case 'slot-accepted':
    case 'broadcast-accepted':
    case 'decisions':
    case 'redirect':
    case 'submit':
      return namedLabel(message, value);
    default:
      return namedLabel(message, ballot);
  }
}
