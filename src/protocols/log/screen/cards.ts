/** The picture of a replicated log: clients, replicas, and each replica's slots as a row of cells. */
import { maxOf } from '../../../collections/long-lists.js';
import { getOrAdd, keepNewest } from '../../../collections/update.js';
import type { NodeId } from '../../../paxos/ballot.js';
import { ballotText, logViewOf } from '../../../views/cluster/node-cells.js';
import { type NodeView, slotsBehind } from '../../../views/trace/node-view.js';
import { wholeBatchWords, wholeOperation } from '../../../views/words/log-words.js';
import { plainResult } from '../../../views/words/recorded-words.js';
import { formatThousands } from '../../../views/words/words.js';
import { loadCaptions } from '../../../tui/picture/load-caption.js';
import {
  type CardContent,
  cardOf,
  minor,
  nodesWithRole,
  nothing,
  progressOf,
  textRow,
  timerRow,
  withTopic,
} from '../../../tui/picture/cards.js';
import { type LogCell, type Picture, type Span, span, decisionSpan, valueSpan } from '../../../tui/picture/model.js';
import { nodeLabelIn, type RunFacts } from '../../../tui/state/facts.js';
import { storeFootnote } from './store-rows.js';
import { logRoleText } from '../view/cells.js';
import {
  decidedSlotsText,
  diedAsLeader,
  isLeading,
  lacksLeader,
  leadingRow,
  leadingStanding,
  slotMessageLabel,
  slotQuorums,
} from '../../slots/screen/cards.js';
import { isCatchingUp } from '../../slots/view/standing.js';
import { storedAsText } from '../../../paxos/encoding/value-bytes.js';

export function logPicture(facts: RunFacts): Picture {
  const replicas = nodesWithRole(facts, 'replica');
  const clients = nodesWithRole(facts, 'client').map((node) => cardOf(node, facts, clientContent(node, facts)));
  const cards = replicas.map((node) => cardOf(node, facts, replicaContent(node, facts)));
  const tops = replicas.flatMap(({ replica }) => [replica?.lastAcceptedSlot ?? -1, replica?.lastDecidedSlot ?? -1]);
  return {
    groups: [
      {
        title: 'CLIENTS',
        cards: clients,
        bodyRows: 2,
        textWidth: 12,
        briefWidth: 6,
        column: 'left',
        isMinor: true,
      } as const,
      { title: 'REPLICAS', cards, bodyRows: 3, textWidth: 22, briefWidth: 7, column: 'right', isMinor: false } as const,
    ].filter((group) => group.cards.length > 0),
    log: {
      title: 'slot',
      firstNumber: 0,
      nodes: replicas.map(({ node }) => node),
      end: maxOf(tops, -1) + 1,
      decidedEnd: (logViewOf(facts).lastDecidedSlot ?? -1) + 1,
      cellAt: (node, slot) => slotCell(node, slot, facts),
    },
    captions: withCellLegend(loadCaptions(facts)),
    cornerText: decidedSlotsText(facts),
    lacksLeader: lacksLeader(facts),
    quorums: slotQuorums(facts),
    labelOf: (message) => slotMessageLabel(message, facts),
  };
}

const cellLegend = [span('      cells ', 'dim'), span(' decided ', 'goodChip'), span(' (only voted)', 'voted')];

const withCellLegend = (captions: Picture['captions']): Picture['captions'] => [
  [...(captions[0] ?? []), ...cellLegend],
  ...captions,
];

/** A batch stays in sight for many frames, in the row of each replica, and a large one is slow to read. */
const cellTexts = new Map<string, string>();
const cellTextsMax = 64;

function cellText(batch: string): string {
  const text = getOrAdd(cellTexts, batch, () => wholeBatchWords(batch, storedAsText));
  keepNewest(cellTexts, cellTextsMax);
  return text;
}

function slotCell(node: NodeId, slot: number, facts: RunFacts): LogCell {
  const replica = facts.cluster.nodes.get(node)?.replica;
  if (slot < (replica?.snapshotSlot ?? 0)) return { state: 'snapshot' };
  const entry = progressOf({ node }, facts).entryAt(slot);
  const text = entry?.value == null ? '' : cellText(entry.value);
  if (entry?.isDecided === true) return { state: 'decided', text: text || commonDecisionText(slot, facts) };
  if (slot <= (replica?.lastAppliedSlot ?? -1)) return { state: 'decided', text: commonDecisionText(slot, facts) };
  return entry === null ? { state: 'empty' } : { state: 'voted', text, ballot: ballotText(entry.ballot, facts) };
}

/** The decision of a slot that a replica has executed without reporting its value, as other nodes report it. */
function commonDecisionText(slot: number, { slots }: RunFacts): string {
  const value = slots.slotAt(slot)?.decision?.value;
  return value == null ? '' : cellText(value);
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
    value === null
      ? span(lastDecidedSlot === null ? '' : `slot ${lastDecidedSlot}`, 'good')
      : decisionSpan(value, `slot ${lastDecidedSlot}`),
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
    standing: replicaStanding(node, facts),
    isLeader: isLeading(node) || diedAsLeader(node, facts),
    rows: [
      minor(textRow('promised', withTopic('promise', span(ballotText(node.promisedBallot, facts))))),
      busy ?? executed,
      decided,
    ],
    footnote: storeFootnote(node.node, replica, facts),
    summary: busy ?? decided,
    brief: lastAppliedSlot === null ? nothing : span(`0..${lastAppliedSlot}`, 'good'),
  };
}

function replicaStanding(node: NodeView, facts: RunFacts): Span {
  const role = logRoleText(node, facts);
  if (role === 'joining' || role === 'removed') return span(role, role === 'joining' ? 'warn' : 'dim');
  return (
    leadingStanding(node, facts) ?? (isCatchingUp(node, facts) ? span('catching up', 'warn') : span('follower', 'dim'))
  );
}

function clientContent(node: NodeView, facts: RunFacts): CardContent {
  const { invokedOperations = 0, answeredOperations = 0, lastOperation = '', lastResult = '' } = node.client ?? {};
  const open = invokedOperations - answeredOperations;
  const operation = valueSpan(wholeOperation(lastOperation));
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
    const answer = withTopic('answer', valueSpan(wholeOperation(plainResult(lastResult)), 'good'));
    const summary = textRow('', { ...operation, look: 'dim' }, span(': ', 'dim'), answer);
    return { rows: [textRow('', operation), textRow('got', answer)], summary, brief: answer };
  }
  const seconds =
    Math.max(0, facts.cluster.runningTime.msAt(facts.elapsedMs) - progressOf(node, facts).invokedAtMs) / 1_000;
  const wait = textRow('', span(node.processState === 'up' ? `waits ${Math.floor(seconds)} s` : '', 'warn'));
  return {
    rows: [textRow('', operation), wait],
    summary: textRow('', span('waits ', 'warn'), operation),
    brief: span('waits', 'warn'),
  };
}
