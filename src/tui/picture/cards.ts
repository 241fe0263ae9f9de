/** The parts from which each protocol builds its cards. */
import { paces } from '../../faults/pace.js';
import type { FaultSettings } from '../../faults/settings.js';
import { type Ballot, compareBallots, type NodeId } from '../../paxos/ballot.js';
import type { Role } from '../../paxos/layout.js';
import type { Message } from '../../paxos/message.js';
import { NodeProgress, type Tally } from '../../views/trace/node-progress.js';
import type { ValueWidths } from '../../views/trace/value-widths.js';
import { tableOrder } from '../../views/cluster/node-cells.js';
import { currentWaits, countdownLabel } from '../../views/cluster/waits.js';
import {
  hasLostVote,
  isNotResponding,
  type NodeView,
  type ProcessState,
  processWord,
} from '../../views/trace/node-view.js';
import { type MessagePhase, messageName, messagePhase } from '../../views/words/message-words.js';
import { isWiped, worstFaultText } from '../parts/column.js';
import type { RunFacts } from '../state/facts.js';
import { lossWord, nodeTableFaultTexts } from '../state/faults-in-force.js';
import type { LookName } from '../terminal/look.js';
import { type Card, type CardRow, type MessageLabel, type Span, span } from './model.js';
import { isSyncing } from './syncing.js';

/** What a protocol says about a node. `cardOf` adds the name, and the state of the process. */
export type CardContent = Pick<Card, 'rows' | 'summary' | 'brief'> &
  Partial<
    Pick<
      Card,
      | 'standing'
      | 'isStandingRole'
      | 'lineWithoutValue'
      | 'tag'
      | 'isLeader'
      | 'footnote'
      | 'aside'
      | 'lines'
      | 'decided'
      | 'fittedRows'
      | 'splitSummary'
    >
  >;

const presences: { readonly [State in ProcessState]: Card['presence'] } = {
  up: 'up',
  paused: 'paused',
  stopped: 'dead',
  killed: 'dead',
  crashed: 'dead',
  later: 'absent',
  starting: 'absent',
  unheard: 'absent',
};

/** Each has at most four letters, which is the room in the smallest cell. */
export const shortStates: { readonly [State in Exclude<ProcessState, 'up'>]: string } = {
  paused: 'halt',
  stopped: 'down',
  killed: 'dead',
  crashed: 'dead',
  later: 'off',
  starting: 'boot',
  unheard: 'mute',
};

/** One word for what is wrong with a node; undefined if the usual words are short already. */
function shortState(node: NodeView, facts: RunFacts): string | undefined {
  if (isNotResponding(node)) return shortStates.unheard;
  if (node.processState !== 'up') return shortStates[node.processState];
  return isWiped(node, facts) || nodeTableFaultTexts(node).length > 0 ? undefined : lossWord(node, facts);
}

export function cardOf(node: NodeView, facts: RunFacts, content: CardContent): Card {
  const presence = isNotResponding(node) ? 'absent' : presences[node.processState];
  const faultText = isSyncing(node, facts) ? 'syncing' : worstFaultText(node, facts, false);
  const word = presence === 'up' ? faultText : processWord(node);
  const look = presence === 'dead' ? 'bad' : presences[node.processState] === 'absent' ? 'dim' : 'warn';
  const trouble = word === undefined ? null : { ...span(word, look), short: shortState(node, facts) ?? word };
  const side = sideOf(node.node, facts.cluster.faultSettings?.groups ?? []);
  return {
    standing: null,
    isLeader: false,
    ...content,
    node: node.node,
    name: node.label,
    presence,
    hasLostVote: hasLostVote(node, facts.cluster),
    trouble,
    side,
  };
}

/** A single group is cut off from nobody. */
export function sideOf(node: NodeId, groups: FaultSettings['groups']): number | null {
  const side = groups.length < 2 ? -1 : groups.findIndex((group) => group.includes(node));
  return side < 0 ? null : side;
}

export const nodesWithRole = ({ cluster }: RunFacts, role: Role): readonly NodeView[] =>
  tableOrder(cluster.nodes.values()).filter(({ roles }) => roles.includes(role));

export const progressOf = ({ node }: Pick<NodeView, 'node'>, { cluster }: RunFacts): NodeProgress =>
  cluster.activity?.progressOf(node) ?? new NodeProgress();

export const nothing = span('–', 'dim');

/** A row with a text. An empty text is shown as a dash. */
export const textRow = (label: string, ...spans: readonly Span[]): CardRow => ({
  type: 'text',
  label,
  spans: spans.some(({ text }) => text !== '') ? spans : [nothing],
});

export const withTopic = (about: string, each: Span): Span => (each.text === '' ? each : { ...each, about });

/** The columns of the run's widest request and answer. */
export const valueWidthsOf = ({ cluster }: RunFacts): Pick<ValueWidths, 'request' | 'answer'> =>
  cluster.activity?.valueWidths ?? { request: 0, answer: 0 };

/** A row whose label becomes an arrow before its value is cut. */
export const arrowRow = (label: string, value: Span): CardRow => ({ ...textRow(label, value), mark: '→' });

export const minor = (row: CardRow): CardRow => ({ ...row, rank: 4 });

/** A row that no frame leaves out: it stands in an edge if the card is too short for it. */
export const inEdge = (edge: 'upper' | 'lower', row: CardRow): CardRow => ({ ...row, edge });

/** A meter of the answers in `tally`. It is empty unless the tally is about this decree and ballot. */
export function meterRow(
  label: 'promises' | 'votes',
  tally: Tally | null,
  about: { readonly decree: number; readonly ballot: Ballot | null },
  quorum: { readonly voters: readonly NodeId[]; readonly needed: number },
): Extract<CardRow, { type: 'meter' }> {
  const isCurrent =
    tally !== null &&
    about.ballot !== null &&
    tally.decree === about.decree &&
    compareBallots(tally.ballot, about.ballot) === 0;
  const answers = quorum.voters.map((voter) => isCurrent && tally.from.includes(voter));
  const look = label === 'votes' ? 'voted' : 'accent';
  return { type: 'meter', label, rank: 3, answers, needed: quorum.needed, look };
}

/** Whether the row is a meter that lacks answers. A node may decide all the same, if another one tells it. */
export const lacksAnswers = (row: CardRow): boolean =>
  row.type === 'meter' && row.answers.filter(Boolean).length < row.needed;

/** The node's next timer as a bar; null if it waits for none. */
export function timerRow(node: NodeView, facts: RunFacts): CardRow | null {
  const [wait] = currentWaits(node, facts);
  if (wait === undefined) return null;
  const { countdown, leftMs, maxMs } = wait;
  const leftRatio = Math.min(1, leftMs / (maxMs * paces[facts.cluster.pace].timeScale));
  return { type: 'timer', label: countdownLabel(countdown), rank: 5, leftRatio, leftMs };
}

const phaseLooks: { readonly [Phase in MessagePhase]: LookName } = {
  request: 'plain',
  'phase-1': 'accent',
  'phase-2': 'voted',
  rejected: 'warn',
  decision: 'good',
  other: 'plain',
};

/** A label with the message's usual name, in the colour of its phase. */
export const namedLabel = ({ type }: Message, detail: string, note = ''): MessageLabel => ({
  name: messageName(type),
  detail,
  note,
  look: phaseLooks[messagePhase(type)],
});

export const phaseStandings: { readonly [ballotPhase: string]: Span } = {
  preparing: span('phase 1', 'accent'),
  accepting: span('phase 2', 'voted'),
  'backing off': span('pre-empted', 'warn'),
  'given up': span('gave up', 'dim'),
  chosen: span('won', 'good'),
};

/** The label of a message of single-decree Paxos. */
export function decreeLabel(message: Message, ballotText: (ballot: Ballot) => string): MessageLabel {
  if (message.type === 'request') return namedLabel(message, message.value);
  if (message.type === 'token') return namedLabel(message, `${message.candidate}`);
  if (message.type === 'start-query') return { ...namedLabel(message, ''), shortName: 'start?' };
  if (message.type === 'decision-ack') return { ...namedLabel(message, ''), shortName: 'ack' };
  if ('proposal' in message) {
    const ballot = ballotText(message.proposal.ballot);
    return { ...namedLabel(message, message.proposal.value, `in ${ballot}`), ballot };
  }
  if (!('ballot' in message)) return namedLabel(message, '');
  const ballot = ballotText(message.ballot);
  if (message.type === 'promise' && message.accepted !== null)
    return { ...namedLabel(message, message.accepted.value, ballot), ballot, reportsVote: true };
  return { ...namedLabel(message, '', ballot), ballot };
}
