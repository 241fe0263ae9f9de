/** The page that compares a simulation's original run with its branch: their results, and the important events since they split. */
import type { BranchOutcome, RunFacts } from '../../state/facts.js';
import type { Page, State } from '../../state/state.js';
import { sortAgreementFirst } from '../../../checker/verdict/verdict.js';
import { branchMilestones } from '../../../timeline/branch.js';
import { outcomeText } from '../../picture/headline.js';
import { verdictSegment } from '../../panes/header.js';
import { formatExactClock } from '../../../views/words/words.js';
import { printable } from '../../../views/words/printable.js';
import { sideBySide } from '../../terminal/width.js';

/** Maximum number of important events listed for each branch of a simulation. Nobody would read more. */
const branchMilestonesMax = 200;

export function branchesPage({ columns }: State, facts: RunFacts, offset: number): Page {
  const { branchComparison } = facts;
  if (branchComparison === null)
    return {
      title: 'Comparison',
      rows: [],
      lines: ['There is no second version (branch) of this run to compare with.'],
      offset,
    };
  const { event, original, branch, isOriginalShown } = branchComparison;
  const place = (isShown: boolean): string => (isShown ? '(shown)' : '(press V to switch)');
  const blocks = [
    [`Original run ${place(isOriginalShown)}`, ...branchLines(original, event)],
    [`Branch ${place(!isOriginalShown)}`, ...branchLines(branch, event)],
  ];
  return {
    title: `Two runs, which split at event ${event} (${formatExactClock(original.timeline.timeOf(event))})`,
    rows: [],
    lines: sideBySide(blocks, columns - 2).map(printable),
    offset,
  };
}

function branchLines(way: BranchOutcome, since: number): readonly string[] {
  // The leading space makes the wrapping code indent the continuation rows.
  const moments = branchMilestones(way, since).map((text) => ` ${text}`);
  const shown = moments.slice(0, branchMilestonesMax);
  const more = moments.length - shown.length;
  return [
    branchOutcomeText(way),
    '',
    ...(shown.length === 0 ? [`No leader change, decision or fault since event ${since}.`] : shown),
    ...(more === 0 ? [] : [`... and ${more} more`]),
  ];
}

/** Describes the outcome of one branch of a simulation, in the same words as the dashboard's header. */
function branchOutcomeText(way: BranchOutcome): string {
  const { cluster, slots, traffic, timeline, judge } = way;
  const verdict = sortAgreementFirst(judge.verdict());
  const facts = { cluster, slots, traffic, verdict, elapsedMs: cluster.lastRecordAtMs, mayControl: true };
  const { text, words = text.trim() } = verdictSegment(facts);
  return `At ${formatExactClock(timeline.timeOf(timeline.total))}: ${words}, ${outcomeText(facts)}`;
}
