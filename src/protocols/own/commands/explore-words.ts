/** What `explore FILE` says about its bounds, and about how it has ended. */
import { formatCount, formatList, formatMegabytes, formatThousands } from '../../../views/words/words.js';
import type { FieldCount } from '../lab/explore/field-values.js';
import { type FileBound, type GivenBounds, isAnyGiven } from '../lab/explore/file-bounds.js';
import type { CountedBound } from '../lab/explore/file-search.js';
import { triedRandoms, variedDrawsMax } from '../lab/explore/node-graph.js';
import { randomSeedsMax } from '../lab/explore/random-search.js';

/** 'stopped' is by a signal, and 'full' at --states-max. */
export type ExploreEnd = 'complete' | 'violated' | 'unknown' | 'stopped' | 'full' | 'time' | 'memory';

export type ExploreLimits = { readonly seconds: number; readonly bytes: number };

export type ExploreSummary = {
  readonly end: ExploreEnd;
  readonly states: number;
  readonly given: GivenBounds;
  /** The largest bounds within which every state is checked. */
  readonly complete: readonly CountedBound[];
  /** Why no more than that can be said. */
  readonly unknown: string | null;
  readonly checked: readonly string[];
  readonly assumptions: readonly string[];
  readonly leftOut: readonly string[];
  /** The fields with the most distinct values, and the number of distinct messages. */
  readonly fields: readonly FieldCount[];
  readonly messages: number;
};

function countText(count: number, one: string, several: string): string {
  if (count === 0) return `no ${one}`;
  return count === 1 ? `1 ${one}` : `${count === Infinity ? 'any number of' : formatThousands(count)} ${several}`;
}

const timeoutsText = (count: number, name?: string | null): string =>
  countText(count, 'timeout', 'timeouts') +
  (name === undefined ? '' : ` of ${name === null ? 'other names' : JSON.stringify(name)}`);

export const boundText = ({ crashes, timeouts }: FileBound): string =>
  formatList([
    ...(typeof timeouts === 'number' ? [timeoutsText(timeouts)] : timeouts.map(([name, n]) => timeoutsText(n, name))),
    countText(crashes, 'crash', 'crashes'),
  ]);

export const countedBoundText = (bound: CountedBound): string =>
  `${boundText(bound)}: ${formatCount(bound.states, 'state')}`;

/** JSON has no infinity, so null stands for any number. */
export function boundJson({ crashes, timeouts, states }: CountedBound): object {
  const byName = typeof timeouts === 'number' ? null : timeouts.map(([name, count]) => ({ name, count }));
  return { crashes, ...(byName === null ? { timeouts } : { timeoutsByName: byName }), states };
}

export function leftOutOf(facts: {
  drawsMax: number;
  hasInvariants: boolean;
  lacksModel: boolean;
  ineffectiveInvariants: readonly string[];
}): string[] {
  const tried = formatList(triedRandoms.toSorted().map(String));
  return [
    'progress',
    'clocks',
    facts.drawsMax > 0 ? `other random numbers than ${tried}` : 'other random numbers',
    ...(facts.drawsMax > variedDrawsMax
      ? [`all but one random number after the first ${variedDrawsMax} of a step`]
      : []),
    ...(facts.hasInvariants ? ['invariants while a node is paused'] : []),
    ...facts.ineffectiveInvariants.map(
      (name) => `the invariant ${findingWords(name)}, which does not return true or false`,
    ),
    ...(facts.lacksModel ? ['the answers (there is no model)'] : []),
    'state outside the nodes, as in variables of the module',
  ];
}

export function summaryLines(summary: ExploreSummary, limits: ExploreLimits): readonly string[] {
  const { end, given, complete, unknown, checked, assumptions, leftOut } = summary;
  const ofNames = [...given.timeoutsByName].map(([name, count]) => timeoutsText(count, name));
  const among = ofNames.length === 0 ? '' : ` ${formatList(ofNames)}, and within that`;
  const shown = [
    `complete, without a violation, for all runs with at most${among}:`,
    ...complete.map((bound) => `  ${countedBoundText(bound)}`),
    `checked: ${checked.join(', ') || 'nothing'}`,
    ...(assumptions.length === 0 ? [] : [`assumed: ${assumptions.join(', ')}`]),
    `left out: ${leftOut.slice(0, 3).join(', ')}`,
    ...leftOut.slice(3).map((each) => `  and ${each}`),
  ];
  const longer = `to search longer, add --time-limit ${Math.ceil(limits.seconds * 10)}`;
  const elsewhere = 'for deeper runs, search at random with "sim --seeds"';
  return [
    headlineOf(summary, limits),
    ...(complete.length > 0 ? shown : unknown === null ? [noBoundText] : []),
    ...(end === 'complete' || end === 'unknown' ? [] : growthLines(summary)),
    ...(unknown === null ? [] : [`safety is unknown: ${unknown}`]),
    ...(unknown !== null ? [] : end === 'time' ? [`${longer}; ${elsewhere}`] : end === 'memory' ? [elsewhere] : []),
  ];
}

const noBoundText = 'not even the runs without timeouts and crashes are all checked';

function growthLines({ fields, messages }: ExploreSummary): readonly string[] {
  const width = formatThousands(fields[0]?.values ?? 0).length;
  return [
    ...(fields.length === 0 ? [] : ['the fields with the most distinct values:']),
    ...fields.map(({ field, node, values }) => `  ${formatThousands(values).padStart(width)}  ${field} in n${node}`),
    ...(messages === 0 ? [] : [`distinct messages: ${formatThousands(messages)}`]),
  ];
}

function headlineOf({ end, states, given }: ExploreSummary, { seconds, bytes }: ExploreLimits): string {
  const checked = `checked ${formatCount(states, 'state')}`;
  if (end === 'unknown' || end === 'violated') return `the search has ended: ${checked}`;
  if (end === 'complete') {
    const isAllGiven = given.crashes !== null && given.timeouts !== null;
    const raised = isAnyGiven(given) ? 'the bounds that you did not set' : 'the bounds';
    return `search complete: ${checked}${isAllGiven ? '' : `; raising ${raised} adds no state`}`;
  }
  const cause = {
    stopped: 'was interrupted',
    full: 'reached the --states-max limit',
    time: `reached the time limit of ${seconds} s`,
    memory: `reached the memory limit of ${formatMegabytes(bytes)}`,
  }[end];
  return `the search is unfinished: it ${cause} after ${formatCount(states, 'state')}`;
}

export const randomStartText = (seconds: number): string =>
  `starting with a random search for safety violations: ` +
  `${formatCount(randomSeedsMax, 'seed')} or ${Number(seconds.toFixed(2))} s`;

export const unrepeatedRandomText =
  'a random run failed, but a freshly loaded file did not repeat it. Keep all state in the nodes, not in variables ' +
  'of the module, and use host.random() and host.now() for randomness and time';

export const unconfirmedText = (finding: string): string =>
  `the search found a run that breaks ${findingWords(finding)}, but the simulator did not repeat it. ` +
  'The search does not relate the timers of different nodes, and takes the same few random numbers again. ' +
  'If your protocol relies on either, search at random with "sim --seeds"';

export const timersOrderedText = (finding: string): string =>
  `a run that breaks ${findingWords(finding)} did not repeat in the simulator, where each node's timers keep their ` +
  'order. The search restarts with that order';

const findingWords = (finding: string): string =>
  JSON.stringify(finding.length <= 200 ? finding : `${finding.slice(0, 200)}...`);
