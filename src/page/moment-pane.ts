/**
 * The pane that describes the selected event: the state of the nodes after the event, the checker's verdict, and why a
 * value was decided.
 */
import { asSentence } from '../faults/grammar/fault-command.js';
import { assumedLines } from '../checker/verdict/verdict.js';
import { certificateParts } from '../checker/certificate/certificate-sentences.js';
import { sortAgreementFirst } from '../checker/verdict/verdict.js';
import { propertySentenceOf } from '../protocols/checkers.js';
import type { NodeId } from '../paxos/ballot.js';
import { protocolViews } from '../protocols/views.js';
import { branchMilestones } from '../timeline/branch.js';
import { whyDecided } from '../timeline/why-decided.js';
import type { PastMoment } from '../timeline/timeline.js';
import { formatRatio } from '../faults/grammar/fault-grammar.js';
import { hasClientRow, type NodeCell, prefersWholeRow, tableOrder } from '../views/cluster/node-cells.js';
import { isAlive, type NodeView, processWord } from '../views/trace/node-view.js';
import { type HeadlineFacts, headlineSpans, outcomeText } from '../tui/picture/headline.js';
import { lookClasses } from './picture-pane.js';
import { formatSeconds } from '../views/words/words.js';
import { button, create, elementById, fill, linkTimes } from './elements.js';
import type { RunStory } from './run-story.js';
import { obstacleHeading } from '../checker/verdict/obstacle.js';

const verdictTexts = { holds: '✓ Safety holds', violated: '✕ VIOLATED', unknown: '? Unknown' } as const;
/** If there are more nodes than this, learners and clients are shown in a short form. */
const wholeRowsMax = 8;

/** Shows the table of node states at `moment`, and highlights the cells that have changed since `earlier`. */
export function showNodes(moment: PastMoment, earlier: PastMoment, selected: NodeId | null): void {
  const { cluster } = moment;
  const { cells, clientCells, shortText } = protocolViews[cluster.protocol].nodeTable;
  const nodes = tableOrder(cluster.nodes.values());
  const isShort = (node: NodeView): boolean => nodes.length > wholeRowsMax && !prefersWholeRow(node);
  const cell = (name: string, textOf: NodeCell[1], node: NodeView, columns: number | null = null): HTMLElement => {
    const old = earlier.cluster.nodes.get(node.node);
    const text = textOf(node, moment);
    const isNew = old !== undefined && textOf(old, earlier) !== text;
    return create(name, { class: isNew ? 'new' : null, colspan: columns }, text);
  };
  const name = (node: NodeView): readonly HTMLElement[] => {
    const chosen = button(`${node.isLeader ? '★ ' : ''}${node.label}`, { node: node.node });
    chosen.setAttribute('aria-pressed', String(node.node === selected));
    return [chosen, create('small', {}, problemText(node))];
  };
  const head = ['node', ...cells.map(([title]) => title)].map((title) => create('th', { scope: 'col' }, title));
  const rows = nodes
    .filter((node) => !isShort(node))
    .map((node) => {
      const own = hasClientRow(node) ? clientCells : cells;
      // A client's row may have fewer cells than the other rows. Its first cell is then widened to fill the row.
      const span = own.length < cells.length ? cells.length - own.length + 1 : null;
      return create(
        'tr',
        { class: isAlive(node) ? null : 'gone' },
        create('th', { scope: 'row' }, name(node)),
        own.map(([, text], index) => cell('td', text, node, index === 0 ? span : null)),
      );
    });
  fill('nodes', create('thead', {}, create('tr', {}, head)), create('tbody', {}, rows));
  fill(
    'others',
    nodes
      .filter(isShort)
      .map((node) => create('li', { class: isAlive(node) ? null : 'gone' }, name(node), cell('span', shortText, node))),
  );
}

/** The page cuts the row itself. So many columns only limit the length of values. */
const headlineColumns = 160;

/** The dashboard's second row. The line keeps its height, so a long row is whole only in its tooltip. */
export function showHeadline(facts: HeadlineFacts): void {
  const spans = headlineSpans(facts, headlineColumns);
  const parts = spans.map(({ text, look }, index) =>
    create('span', { class: lookClasses[look] }, index === 0 ? create('samp', {}, text) : text),
  );
  fill(
    'outcome',
    create(
      'span',
      {
        title: spans
          .map(({ text }) => text)
          .join('')
          .trim(),
      },
      parts,
    ),
  );
}

/** Maximum number of milestones listed for each alternative run (branch) in a comparison. */
const comparedMilestonesMax = 6;

/**
 * Compares alternative runs (branches). For each branch, shows the outcome and the key events since the branches
 * diverged.
 */
export function showComparison(branches: readonly (readonly [title: string, story: RunStory])[], since: number): void {
  fill(
    'branches',
    branches.flatMap(([title, { feed, verdict }]) => {
      const milestones = branchMilestones(feed, since);
      const more = milestones.length - comparedMilestonesMax;
      return [
        create('h2', {}, title),
        create(
          'p',
          {},
          `${verdictTexts[verdict.state]}: ${outcomeText({ ...feed, verdict, elapsedMs: feed.cluster.lastRecordAtMs })}`,
        ),
        create(
          'ul',
          {},
          milestones.slice(0, comparedMilestonesMax).map((text) => create('li', {}, text)),
        ),
        ...(more > 0 ? [create('p', {}, `and ${more} more`)] : []),
      ];
    }),
  );
}

/** Returns a short note on a node's current fault, such as " cut off", or '' for a healthy node. */
function problemText(node: NodeView): string {
  const { mustAbstain, lossRatio } = node;
  if (processWord(node) !== 'up') return ` ${processWord(node)}`;
  if (mustAbstain) return ' disk lost';
  return lossRatio === 0 ? '' : lossRatio === 1 ? ' cut off' : ` loses ${formatRatio(lossRatio)}`;
}

/**
 * Shows the verdict on the whole run, and the violations that have happened by `row`. With `hidesFuture`, or without a
 * row, the verdict covers only the run up to the selected event, `moment`.
 */
export function showVerdict(moment: PastMoment, story: RunStory, row: number | null, hidesFuture: boolean): void {
  const { verdict: at, cluster } = moment;
  // Some checks run late, so the violations come from the verdict on the whole run.
  const whole = sortAgreementFirst(row === null ? at : story.verdict);
  const happened =
    row === null
      ? whole.violations
      : sortAgreementFirst({ ...whole, violations: story.violationsUpTo(row) }).violations;
  const stateSoFar = happened.length > 0 ? 'violated' : at.unknown.length > 0 ? 'unknown' : 'holds';
  const verdict = hidesFuture ? ({ ...at, state: stateSoFar, violations: happened } as const) : whole;
  const pill = elementById('verdict');
  pill.className = verdict.state;
  pill.textContent = verdictTexts[verdict.state];
  const [worst] = verdict.violations;
  const { leftAssumptions } = hidesFuture ? at : whole;
  fill(
    'cause',
    leftAssumptions === undefined ? '' : `${asSentence(leftAssumptions)} `,
    worst === undefined || whole.lostDisks === undefined ? '' : `In this run, ${whole.lostDisks}.`,
  );
  elementById('warning').className = verdict.state;
  fill(
    'warning',
    worst === undefined
      ? verdict.unknown.slice(0, hidesFuture ? 0 : 1).map((reason) => `The verdict is unknown: ${reason}.`)
      : happened.length > 0
        ? []
        : [`This run violates ${worst.property}: ${worst.text}. `, button('go there', { key: 'v' }, 'v')],
  );
  fill(
    'judged',
    [
      hidesFuture ? 'The checks cover the run up to this event.' : 'The checks cover the whole run.',
      ...assumedLines(whole).map(asSentence),
      ...verdict.unknown.map((reason) => `Unknown: ${reason}.`),
      ...(verdict.limits ?? []).map((limit) => `Note: ${limit}.`),
      ...(at.stuck === null ? [] : [`${obstacleHeading(at.obstacle)} yet: ${at.stuck}.`]),
    ].join(' '),
  );
  const violated = new Set(verdict.violations.map(({ property }) => property));
  const mark = verdict.unknown.length > 0 ? '? ' : '✓ ';
  fill(
    'properties',
    verdict.checked.map((name) =>
      create('li', {}, `${violated.has(name) ? '✕ violated: ' : mark}${propertySentenceOf(cluster.protocol, name)}`),
    ),
  );
  fill(
    'evidence',
    happened.flatMap(({ property, text, evidence }) => [
      create('p', {}, create('b', {}, property), `: ${text}`),
      create(
        'ul',
        {},
        evidence.map((each) => {
          const time = `${formatSeconds(each.atMs)} s`;
          const event = story.eventOf(each);
          return create('li', {}, event === null ? time : button(time, { event }), ` ${each.text}`);
        }),
      ),
    ]),
  );
}

/**
 * Explains why the latest decided value was chosen: its ballot, its quorum and so on (the "certificate"). Each
 * timestamp in the explanation links to its event.
 */
export function showCertificate({ feed: { timeline, cluster } }: RunStory, event: number): void {
  const { preset } = cluster;
  if (preset === null) return;
  const parts = whyDecided(timeline, event, null).certificates.flatMap((certificate) =>
    certificateParts(certificate, preset.configuration),
  );
  fill(
    'certificate',
    parts.flatMap(({ heading, sentences }) => [
      ...(heading === '' ? [] : [create('h2', {}, heading)]),
      ...sentences.map((sentence) => create('p', {}, linkTimes(sentence))),
    ]),
    parts.length === 0 ? [create('p', {}, 'Nothing is decided yet.')] : [],
  );
}
