/** The picture of a cluster whose clients submit values, and whose learners print them. */
import { type CardContent, cardOf, inEdge, nodesWithRole, progressOf, textRow } from './cards.js';
import { type CardGroup, type CellLog, decisionSpan, type Span, span } from './model.js';
import type { NodeView } from '../../views/trace/node-view.js';
import type { RunFacts } from '../state/facts.js';
import { formatCount, formatThousands } from '../../views/words/words.js';
import { learnerLag } from '../../views/cluster/node-cells.js';
import { learnerOutputChecks, liveLearners } from '../../views/cluster/course-checks.js';
import { textOfBytes } from '../../paxos/encoding/value-bytes.js';

type Content = (node: NodeView, facts: RunFacts) => CardContent;

/** The four roles. Clients and learners are described by their input and output alone. */
export function broadcastGroups(facts: RunFacts, proposer: Content, acceptor: Content): readonly CardGroup[] {
  const cards = (role: NodeView['roles'][number], content: Content) =>
    nodesWithRole(facts, role).map((node) => cardOf(node, facts, content(node, facts)));
  const groups: readonly CardGroup[] = [
    {
      title: 'CLIENTS',
      cards: cards('client', clientContent),
      bodyRows: 0,
      textWidth: 12,
      briefWidth: 7,
      column: 'left',
      isMinor: true,
    },
    {
      title: 'PROPOSERS',
      cards: cards('proposer', proposer),
      bodyRows: 2,
      textWidth: 18,
      briefWidth: 6,
      column: 'left',
      isMinor: false,
    },
    {
      title: 'ACCEPTORS',
      cards: cards('acceptor', acceptor),
      bodyRows: 3,
      spareRows: 1,
      textWidth: 18,
      briefWidth: 6,
      column: 'right',
      isMinor: false,
    },
    {
      title: 'LEARNERS',
      cards: cards('learner', learnerContent),
      bodyRows: 2,
      textWidth: 13,
      briefWidth: 5,
      column: 'right',
      isMinor: true,
    },
  ];
  return groups.filter((group) => group.cards.length > 0);
}

export function printedValues(facts: RunFacts): CellLog | null {
  const learners = nodesWithRole(facts, 'learner');
  if (learners.length === 0 || facts.cluster.learnedValues?.hasLearnedLines !== true) return null;
  const end = Math.max(...learners.map((node) => progressOf(node, facts).lineCount));
  return {
    title: 'line',
    firstNumber: 1,
    nodes: learners.map(({ node }) => node),
    end,
    decidedEnd: end,
    cellAt(node, index) {
      const progress = progressOf({ node }, facts);
      if (index >= progress.lineCount) return { state: 'empty' };
      return { state: 'decided', text: textOfBytes(progress.lineAt(index) ?? '') };
    },
  };
}

/** The checks of the learners' output. */
export function checkCaptions({ cluster }: RunFacts): readonly (readonly Span[])[] {
  const checks = learnerOutputChecks(cluster);
  if (checks.length === 0) return [[span("the learners' output is unknown; --set trace=steps records it", 'dim')]];
  const marks = { OK: span('✓ ', 'good'), Failed: span('✕ ', 'bad') };
  const isLearnerDown = liveLearners(cluster).length < (cluster.preset?.configuration.learners.length ?? 0);
  const spans = checks.flatMap(({ name, state }) => {
    if (state === 'open') return [span(`${name}: not yet  `, 'dim')];
    const text = name === 'all learned' && state === 'OK' && isLearnerDown ? 'running learners have all' : name;
    return [marks[state], span(`${text}  `, marks[state].look)];
  });
  return [[span('Checks  ', 'dim'), ...spans], spans];
}

function clientContent({ node }: NodeView, { cluster }: RunFacts): CardContent {
  const { asked, answered } = cluster.requests.countsOf(node);
  const summary =
    answered === 0
      ? textRow('sent', span(formatCount(asked, 'value')))
      : textRow('done', span(formatThousands(answered), 'good'), span(`/${asked}`, 'dim'));
  return { rows: [summary], summary, brief: span(`${answered}/${asked}`) };
}

function learnerContent(node: NodeView, facts: RunFacts): CardContent {
  const progress = progressOf(node, facts);
  const isKnown = facts.cluster.learnedValues?.hasLearnedLines === true;
  const slot = node.replica?.lastAppliedSlot ?? null;
  const slotText = slot === null ? '' : `slot ${slot}`;
  const count = span(isKnown ? formatCount(progress.lineCount, 'value') : slotText, 'good');
  const lag = isKnown ? learnerLag(node, facts) : 0;
  const summary = textRow('learned', count);
  const newest = decisionSpan(textOfBytes(progress.lineAt(progress.lineCount - 1) ?? ''), `line ${progress.lineCount}`);
  const last = textRow('last', newest);
  return {
    rows: [
      summary,
      last,
      ...(lag === 0 ? [] : [inEdge('lower', textRow('awaits', span(formatCount(lag, 'value'), 'warn')))]),
    ],
    summary,
    decided: newest.text === '' ? null : newest,
    lines: [[span('learned ', 'dim'), count], [count]],
    brief: isKnown ? span(`×${formatThousands(progress.lineCount)}`, 'good') : count,
  };
}
