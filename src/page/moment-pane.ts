/**
 * The pane that describes the selected event: the state of the nodes after the event, the checker's verdict, and why a
 * value was decided.
 */
import { asSentence } from '../faults/grammar/fault-command.js';
import { assumedLines, sortAgreementFirst, type Verdict } from '../checker/verdict/verdict.js';
import { certificateParts } from '../checker/certificate/certificate-sentences.js';
import { type PropertyFinding, propertyFindings } from '../checker/property-findings.js';
import type { NodeId } from '../paxos/ballot.js';
import { protocolScreenOf } from '../protocols/screens.js';
import { branchMilestones } from '../timeline/branch.js';
import type { DecisionReasons } from '../timeline/why-decided.js';
import type { PastMoment } from '../timeline/timeline.js';
import { type Column, nameColumn } from '../tui/parts/column.js';
import { decisionUnitIn, type RunFacts } from '../tui/state/facts.js';
import { hasClientRow, tableOrder } from '../views/cluster/node-cells.js';
import { isAlive, type NodeView } from '../views/trace/node-view.js';
import { type HeadlineFacts, headlineSpans, outcomeText } from '../tui/picture/headline.js';
import { isPhone, lookClasses } from './picture-pane.js';
import { formatQuantity, formatSeconds } from '../views/words/words.js';
import { type Branch, summaryOf } from './branch.js';
import { button, create, elementById, fill, linkTimes } from './elements.js';
import { bringIntoSight } from './page-shell.js';
import { reasonsAt, type RunStory } from './run-story.js';
import { obstacleHeading } from '../checker/verdict/obstacle.js';

const verdictTexts = { holds: '✓ Safety holds', violated: '✕ VIOLATED', unknown: '? Unknown' } as const;
const findingMarks: { readonly [State in PropertyFinding['state']]: string } = {
  holds: '✓',
  violated: '✕ violated:',
  unknown: '? unknown:',
  blocked: 'progress is blocked:',
  'not judged': 'progress is not judged:',
  'not checked': 'not checked:',
};
/** The table has the columns of a dashboard of this width. */
const dashboardColumns = { phone: 40, usual: 120 } as const;

/** Shows the dashboard's table of the nodes, and highlights the cells that have changed since `earlier`. */
export function showNodes(facts: RunFacts, earlier: RunFacts, selected: NodeId | null): void {
  const screen = protocolScreenOf(facts);
  const screenWidth = dashboardColumns[isPhone() ? 'phone' : 'usual'];
  const columns = screen.columns(screenWidth);
  const titles = columns.map(({ title }) => title);
  const row = (node: NodeView): HTMLElement => {
    const old = earlier.cluster.nodes.get(node.node);
    const own = hasClientRow(node) ? screen.clientColumns(screenWidth) : columns;
    const name = button(`${node.isLeader ? '★ ' : ''}${node.label}`, { node: node.node });
    name.setAttribute('aria-pressed', String(node.node === selected));
    const cell = ({ title, text, width, grows }: Column): HTMLElement => {
      // A client's cell that has no column of its own takes the place of those that its row lacks.
      const colspan = titles.includes(title) ? null : columns.length - own.length + 1;
      const room = grows ? Number.POSITIVE_INFINITY : width;
      const shown = text(node, facts, room);
      const isNew = old !== undefined && text(old, earlier, room) !== shown;
      return create('td', { class: `${isNew ? 'new' : ''} ${grows ? 'grows' : ''}`, colspan }, shown.trim());
    };
    const cells = own.filter(({ title }) => title !== nameColumn.title).map(cell);
    return create('tr', { class: isAlive(node) ? null : 'gone' }, create('th', { scope: 'row' }, name), cells);
  };
  const head = titles.map((title) => create('th', { scope: 'col' }, title.trim()));
  fill(
    'nodes',
    create('thead', {}, create('tr', {}, head)),
    create('tbody', {}, tableOrder(facts.cluster.nodes.values()).map(row)),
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

/** Shows the outcomes of the branch and of the original run, and further down their key events since they diverged. */
export function showComparison(recorded: RunStory, branch: Branch | null): void {
  if (branch === null) {
    fill('outcomes');
    fill('branches');
    return;
  }
  const { story, changes, sinceEvent } = branch;
  fill('outcomes', outcomeOf(`Branch, with ${summaryOf(changes)}`, story), outcomeOf('Original run', recorded));
  fill(
    'branches',
    milestonesOf('In the branch', story, sinceEvent),
    milestonesOf('In the original run', recorded, sinceEvent),
  );
}

function outcomeOf(title: string, { feed, verdict, lastObstacle }: RunStory): readonly HTMLElement[] {
  const facts = { ...feed, verdict: { ...verdict, ...lastObstacle }, elapsedMs: feed.cluster.lastRecordAtMs };
  return [create('h2', {}, title), create('p', {}, `${verdictTexts[verdict.state]}: ${outcomeText(facts)}`)];
}

function milestonesOf(title: string, { feed }: RunStory, since: number): readonly HTMLElement[] {
  const milestones = branchMilestones(feed, since);
  const more = milestones.length - comparedMilestonesMax;
  const items = milestones.slice(0, comparedMilestonesMax).map((text) => create('li', {}, text));
  if (items.length === 0) return [];
  return [create('h2', {}, title), create('ul', {}, items), ...(more > 0 ? [create('p', {}, `and ${more} more`)] : [])];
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
  const pending = formatQuantity(at.pending, 'event');
  const pendingText = `the checker waits for the cause of ${pending}; a forged message has none`;
  const unknown = at.pending > 0 ? [...at.unknown, pendingText] : at.unknown;
  const open = unknown.length > 0 ? 'unknown' : 'holds';
  const soFar: Verdict = { ...at, state: happened.length > 0 ? 'violated' : open, violations: happened, unknown };
  const verdict = hidesFuture ? soFar : whole;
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
  const [doubt] = worst === undefined && !hidesFuture ? verdict.unknown : [];
  fill(
    'warning',
    doubt === undefined ? [] : `The verdict is unknown: ${doubt}.`,
    worst === undefined || happened.includes(worst)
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
  fill(
    'properties',
    propertyFindings(verdict, cluster.protocol).map(({ state, text }) =>
      create('li', {}, `${findingMarks[state]} ${text}`),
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

/** Opens the list of what was checked, and scrolls to it, or to the evidence of a violation. */
export function showChecks(): void {
  elementById<HTMLDetailsElement>('checked').open = true;
  bringIntoSight(elementById('evidence').hasChildNodes() ? 'evidence' : 'checked');
}

/** Shows why a value was chosen: its ballot, its quorum and so on. Each timestamp links to its event. */
export function showCertificate(story: RunStory, facts: RunFacts, row: number | null): void {
  const { preset } = facts.cluster;
  if (preset === null) return;
  const reasons = isExplained(facts) ? reasonsAt(story, row) : null;
  const { certificates = [] } = reasons ?? {};
  const parts = certificates.flatMap((certificate) => certificateParts(certificate, preset.configuration));
  fill(
    'certificate',
    parts.flatMap(({ heading, sentences }) => [
      ...(heading === '' ? [] : [create('h2', {}, heading)]),
      ...sentences.map((sentence) => create('p', {}, linkTimes(sentence))),
    ]),
    parts.length === 0 ? create('p', {}, noCertificateText(facts, reasons)) : null,
  );
}

const isExplained = (facts: RunFacts): boolean => protocolScreenOf(facts).unavailableReasons.whyNoCertificate === null;

function noCertificateText(facts: RunFacts, reasons: DecisionReasons | null): string {
  if (!isExplained(facts))
    return 'This page cannot tell which promises and votes are behind the decisions of this protocol.';
  if ((facts.cluster.preset?.trace ?? 'steps') !== 'steps')
    return 'Decisions cannot be explained, because this run did not record each step of the nodes.';
  if (reasons === null) return 'This row is not about a single slot. Select one that is.';
  if (reasons.missingRecordsReason !== null)
    return 'This run is too long to search here. Select a row that says CHOSEN.';
  return `Up to this event, no value has a quorum of votes in ${decisionUnitIn(facts)} ${reasons.decree}.`;
}
