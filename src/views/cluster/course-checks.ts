/**
 * The three checks by which a university course tests an atomic broadcast: the learners agree on the order, learn only
 * proposed values, and learn all values. The checks look only at the learners' output, and also work on a run in
 * progress.
 */
import { minOf } from '../../collections/long-lists.js';
import { textOfBytes } from '../../paxos/encoding/value-bytes.js';
import { cutOffReasonOf } from '../../schema/trace.js';
import type { ValueCount } from '../trace/learned.js';
import { type ClusterView, isAlive, type NodeView } from '../trace/node-view.js';
import { formatQuantity, formatList } from '../words/words.js';
import type { Outcome } from './outcome.js';
import type { ShownRun } from './node-cells.js';
import { truncateText } from '../words/printable.js';

export type LearnerOutputCheck = {
  readonly name: 'same order' | 'only proposed' | 'all learned';
  /** 'open' means undecided so far: later output will settle the check. */
  readonly state: 'OK' | 'open' | 'Failed';
  /** Details for the user, such as "12 of 12 learned values were proposed". */
  readonly text: string;
};

/**
 * Checks the learners' output for order, validity and completeness. Returns an empty list if the run is not an atomic
 * broadcast, or if the trace does not record what learners print.
 */
export function learnerOutputChecks(view: ClusterView): readonly LearnerOutputCheck[] {
  if (view.learnedValues === null || !view.learnedValues.hasLearnedLines) return [];
  return [
    checkSameOrder(view, view.learnedValues),
    checkOnlyProposed(view, view.learnedValues),
    checkAllLearned(view, view.learnedValues),
  ];
}

type LearnedValues = NonNullable<ClusterView['learnedValues']>;

/**
 * Returns the running learners. If the run has ended and none is left, returns those that ran until its end, or printed
 * something.
 */
export function liveLearners(view: ClusterView): readonly NodeView[] {
  const learners = [...view.nodes.values()].filter(({ roles }) => roles.includes('learner'));
  const live = learners.filter(isAlive);
  return live.length > 0 || view.endReason === null
    ? live
    : learners.filter(({ node, isShutDown }) => isShutDown || view.learnedValues?.linesLearnedBy(node));
}

function checkSameOrder(view: ClusterView, learned: LearnedValues): LearnerOutputCheck {
  const name = 'same order';
  const { orderViolation } = learned;
  if (orderViolation !== null) {
    const { node, lineIndex, value, expectedValue } = orderViolation;
    const label = view.nodes.get(node)?.label ?? `n${node}`;
    const expected = expectedValue === null ? 'the value printed before' : quoteValue(expectedValue);
    return {
      name,
      state: 'Failed',
      text: `${label} printed ${quoteValue(value)} instead of ${expected} in line ${lineIndex + 1}`,
    };
  }
  const learners = liveLearners(view);
  if (learned.orderedLineCount === 0)
    return { name, state: 'OK', text: 'nothing to compare: no value was learned yet' };
  const shared = minOf(learners.map(({ node }) => learned.linesLearnedBy(node)));
  if (learners.length < 2)
    return { name, state: 'OK', text: `${formatQuantity(learned.orderedLineCount, 'line')} of one learner` };
  const labels = formatList(learners.map(({ label }) => label));
  return { name, state: 'OK', text: `${formatQuantity(shared, 'line')} identical at ${labels}` };
}

/** Whether the trace goes up to the end of the run. Until then, what is missing may still come. */
const isWholeRun = ({ endReason }: ClusterView): boolean =>
  endReason !== null && cutOffReasonOf({ reason: endReason }) === null;

function checkOnlyProposed(
  view: ClusterView,
  { orderedLineCount, unproposedValues, isHistoryPartial }: LearnedValues,
): LearnerOutputCheck {
  const name = 'only proposed';
  if (unproposedValues.count === 0) {
    const text =
      orderedLineCount === 0
        ? 'nothing to check: no value was learned yet'
        : proposedShareText(orderedLineCount, orderedLineCount);
    return { name, state: 'OK', text };
  }
  if (!isWholeRun(view) || isHistoryPartial) {
    return {
      name,
      state: 'open',
      text:
        `${proposedShareText(orderedLineCount - unproposedValues.count, orderedLineCount)}; ` +
        `${unproposedValues.count} unconfirmed`,
    };
  }
  return {
    name,
    state: 'Failed',
    text: `${formatQuantity(unproposedValues.count, 'value')} too many${firstValueText(unproposedValues)}`,
  };
}

const proposedShareText = (proposedCount: number, learnedCount: number): string =>
  `${proposedCount} of ${formatQuantity(learnedCount, 'learned value')} ` +
  `${proposedCount === 1 ? 'was' : 'were'} proposed`;

function checkAllLearned(view: ClusterView, learned: LearnedValues): LearnerOutputCheck {
  const name = 'all learned';
  const { submittedCount, orderedLineCount } = learned;
  const behind = liveLearners(view).map((node) => ({ ...node, count: learned.linesLearnedBy(node.node) }));
  const isWhole = notLearnedReason(view) === null;
  const ofAll = ` of ${formatQuantity(submittedCount + learned.unsubmittedCount, 'value')}`;
  const counts = behind.map(({ label, count }, index) => `${label} has ${count}${index === 0 ? ofAll : ''}`);
  const text = counts.length === 0 ? `${orderedLineCount}${ofAll}` : counts.join(', ');
  if (isWhole) return { name, state: 'OK', text };
  if (!isWholeRun(view) || learned.isHistoryPartial) return { name, state: 'open', text };
  const { firstValue } = learned.unlearnedValues;
  return {
    name,
    state: 'Failed',
    text: `${text}${firstValue === null ? '' : `, ${quoteValue(firstValue)} is missing`}`,
  };
}

/**
 * Checks that every running learner has learned every value. Returns null if so. Otherwise returns the reason, such as
 * "no learner is running".
 */
export function notLearnedReason(view: ClusterView): string | null {
  const { learnedValues } = view;
  if (learnedValues === null)
    return 'there is no learner output to check, because this cluster does not run an atomic broadcast';
  const nodes = [...view.nodes.values()];
  // Report nodes that have not started yet. Ignore clients that the preset does not list: we expect no values from
  // them.
  const isAwaited = ({ node, roles }: NodeView): boolean =>
    !roles.includes('client') || view.preset?.clients.some((client) => client.node === node) === true;
  const late = nodes.filter((node) => node.processState === 'later' && isAwaited(node));
  if (late.length > 0)
    return `${formatList(late.map(({ label }) => label))} ${late.length === 1 ? 'has' : 'have'} not started`;
  const learners = liveLearners(view);
  if (learners.length === 0) return 'no learner is running to learn the values';
  if (learnedValues.unsubmittedCount > 0)
    return (
      `the clients still have to submit ${learnedValues.unsubmittedCount} of ` +
      formatQuantity(totalValues(learnedValues), 'value')
    );
  const isOpen = nodes.some(({ node, exitReason }) => exitReason === null && learnedValues.awaitsAcknowledgement(node));
  if (!learnedValues.hasLearnedLines) {
    const { acknowledgedCount, submittedCount } = learnedValues;
    return !isOpen
      ? null
      : `clients got an answer for only ${acknowledgedCount} of ${formatQuantity(submittedCount, 'submitted value')}`;
  }
  const counts = learners.map(({ node }) => learnedValues.linesLearnedBy(node));
  const least = minOf(counts);
  const isShared = learners.length > 1 && counts.every((count) => count === least);
  const whose = isShared ? 'every live learner' : (learners[counts.indexOf(least)]?.label ?? '');
  const missing = learnedValues.unlearnedValues.count;
  if (
    least < learnedValues.orderedLineCount ||
    (missing > 0 && (isOpen || missing > learnedValues.abandonedSubmissions))
  ) {
    return `${whose} has ${least} of ${formatQuantity(learnedValues.submittedCount, 'submitted value')}`;
  }
  return null;
}

const totalValues = ({ submittedCount, unsubmittedCount }: LearnedValues): number => submittedCount + unsubmittedCount;

const firstValueText = ({ firstValue }: ValueCount): string =>
  firstValue === null ? '' : `, such as ${quoteValue(firstValue)}`;

const quoteValue = (value: string): string => `"${truncateText(textOfBytes(value.slice(0, 200)), 40)}"`;

/** Sums up the checks of the learners' output in a few words, such as "output OK". */
export function courseChecksOutcome({ cluster }: ShownRun): Outcome {
  const checks = learnerOutputChecks(cluster);
  if (checks.length === 0) return { text: 'no checks', tone: 'dim' };
  const failed = checks.filter(({ state }) => state === 'Failed');
  if (failed.length > 0) return { text: `${failed.map(({ name }) => name).join(', ')}: Failed`, tone: 'bad' };
  if (cluster.learnedValues?.orderedLineCount === 0) return { text: 'no output yet', tone: 'dim' };
  if (checks.some(({ state }) => state === 'open')) return { text: 'output OK so far', tone: 'plain' };
  return { text: 'output OK', tone: 'good' };
}
