/** What a preset file says at the viewed event: a caption, what comes next, how far it is, or that it is over. */
import { timedCommandOf } from '../../faults/grammar/timed-command.js';
import { fastForwardSpeeds } from '../../faults/fast-forward.js';
import { paces } from '../../faults/pace.js';
import { isProposal, ownRequestCount, plansWork, timeLimitMsOf } from '../../schema/planned-requests.js';
import type { TimedEvent } from '../../schema/preset.js';
import { type Ending, hasLoad, type Narration, type Remark } from '../../timeline/narration.js';
import { isAlive } from '../../views/trace/node-view.js';
import { formatThousands } from '../../views/words/words.js';
import { truncate, widthOf } from '../terminal/width.js';
import { runningMsBetween } from './clock.js';
import { namedSpeedOf, nodeOf, type RunFacts } from './facts.js';
import { readingMsOf } from './narration-state.js';
import type { State } from './state.js';

export type NarratedFacts = RunFacts & { readonly narration: Narration };

export const isNarrated = (facts: RunFacts): facts is NarratedFacts => facts.narration != null;

const shownEventOf = ({ viewedEvent, events }: RunFacts): number => viewedEvent?.event ?? events.total;

export const remarksSoFar = (facts: NarratedFacts): readonly Remark[] =>
  facts.narration.remarks.filter(({ event }) => event <= shownEventOf(facts));

export const endingSoFar = (facts: NarratedFacts): Ending | null =>
  facts.narration.endings.findLast(({ event }) => event <= shownEventOf(facts)) ?? null;

/**
 * The remarks to be read now. A stop and a playback show one at a time. Otherwise those of one event stand together,
 * for their reading time or until the next.
 */
export function currentRemarks(state: State, facts: NarratedFacts): readonly Pick<Remark, 'number' | 'text'>[] {
  if (state.narration === null || facts.endReason !== null || endingSoFar(facts)?.type === 'changed') return [];
  const { stop, played, isRead, toldAtMs } = state.narration;
  const { teaches, captions } = facts.narration;
  const newest = remarksSoFar(facts).at(-1);
  if (newest === undefined) return teaches === null ? [] : [{ number: 0, text: teaches }];
  const isPresent = state.atEvent === null;
  if (isPresent && stop !== null) return [stop.remark];
  if (isPresent && isRead) return [];
  if (state.playbackSpeed !== null && captions.length > 0) return played?.event === state.atEvent ? [played] : [];
  // Virtual time jumps ahead in a silence, and stands still when a simulation has nothing left to do.
  const goesByWall = isPresent && facts.clockState === 'running';
  const ageMs = goesByWall ? state.nowMs - toldAtMs : runningMsBetween(facts, newest.atMs, facts.elapsedMs);
  const remarks = remarksSoFar(facts).filter(
    (each) => each === newest || (each.event === newest.event && each.number > 0),
  );
  return ageMs < readingMsOf(textOfRemarks(remarks)) ? remarks : [];
}

export const textOfRemarks = (remarks: readonly Pick<Remark, 'text'>[]): string =>
  remarks.map(({ text }) => text).join(' ');

export const remarkLabel = (number: number, { captions }: Narration): string =>
  number === 0 ? 'Demo' : `${number}/${captions.length}`;

/** The outcome's sentence, and a second one while a caption has not come. */
export function endTexts({ text }: Ending & { type: 'outcome' }, { nextCaption }: Narration): readonly string[] {
  if (nextCaption === null) return [`${text}.`];
  return [`${text}.`, `Caption ${nextCaption.number} has not come yet: "${nextCaption.when}".`];
}

const restOfPlan = (facts: NarratedFacts): readonly TimedEvent[] =>
  facts.endReason === null ? facts.narration.entriesAfter(shownEventOf(facts)) : [];

const entryText = ({ action }: TimedEvent, { narration }: NarratedFacts): string =>
  timedCommandOf(action, narration.preset.configuration).command;

/** The entries that are still to come, each with its time. */
export const plannedEntries = (facts: RunFacts): readonly { readonly when: string; readonly command: string }[] =>
  isNarrated(facts)
    ? restOfPlan(facts).map((entry) => ({ when: countdownText(entry.atMs, facts), command: entryText(entry, facts) }))
    : [];

/** Such as "Next: kill leader, in 4 s"; null if the plan is over. */
export function nextText(facts: NarratedFacts, columns: number): string | null {
  const rest = restOfPlan(facts);
  const [first] = rest;
  if (first === undefined) return null;
  const [, second, ...others] = rest.filter(({ atMs }) => atMs === first.atMs);
  const command = entryText(first, facts);
  const when = `, ${countdownText(first.atMs, facts)}`;
  const both = second === undefined || others.length > 0 ? null : `Next: ${command} and ${entryText(second, facts)}`;
  if (both !== null && widthOf(both + when) <= columns) return truncate(both + when, columns);
  const end = second === undefined ? when : ` and ${others.length + 1} more${when}`;
  return truncate(`Next: ${command}`, columns - widthOf(end)) + end;
}

/** Such as "in 4 s", for a time of the plan. Nobody knows how much a pace will fast-forward, so there it is "within". */
function countdownText(presetMs: number, facts: NarratedFacts): string {
  const leftMs = (presetMs - facts.narration.presetMsAt(facts.elapsedMs)) * paces[facts.pace].timeScale;
  const seconds = Math.max(1, Math.ceil(leftMs / 1_000));
  const word = fastForwardSpeeds[facts.pace] > 1 ? 'within' : 'in';
  return seconds < 180 ? `${word} ${seconds} s` : `${word} ${Math.ceil(seconds / 60)} min`;
}

/** The next pace speeds up messages. But a wait for a timer is fast-forwarded already, and may even take longer. */
export function isNextPaceFaster(facts: RunFacts): boolean {
  const { pace, awaitsMessages } = namedSpeedOf(facts);
  return fastForwardSpeeds[pace] === 1 || awaitsMessages;
}

function areClientsIdle(facts: NarratedFacts): boolean {
  const { requests } = facts.cluster;
  if (requests.waiting > 0 || hasLoad(facts.cluster)) return false;
  return facts.narration.preset.clients.every((plan) => {
    const node = nodeOf(facts, plan.node);
    const isOff = node === null || !isAlive(node) || (plan.workload !== undefined && node.client?.workload === null);
    return isOff || requests.answeredSinceStart(plan.node) >= ownRequestCount(plan);
  });
}

/** How far the run is, or what it lacks for its end. `isUnderWay` says whether a faster pace would help. */
export function demoProgressOf(facts: NarratedFacts): { readonly text: string; readonly isUnderWay: boolean } {
  const { narration, cluster, viewedEvent, endReason, mayControl } = facts;
  const { preset } = narration;
  const standing = (text: string) => ({ text, isUnderWay: false });
  const underWay = (text: string) => ({ text, isUnderWay: true });
  const outcome = viewedEvent?.isPast === true ? null : narration.outcome;
  if (endingSoFar(facts)?.type === 'changed')
    return standing(
      `${mayControl ? 'You have' : 'A user has'} changed the run${narration.captions.length > 0 ? ', so the demo says no more' : ''}.`,
    );
  if (facts.verdict.state === 'violated') return standing('A property is violated: v shows the evidence.');
  if (!plansWork(preset)) return standing(`This preset plans no request${mayControl ? ': p sends one' : ''}.`);
  if (outcome?.state === 'failed') return standing(`Not as expected: ${outcome.text}.`);
  if (endReason !== null) return standing(`The run stops here: ${outcome?.text ?? 'its plan was not over'}.`);
  if (preset.expect.outcome === 'undecided' && restOfPlan(facts).length === 0)
    return underWay(`The demo ends ${countdownText(timeLimitMsOf(preset), facts)} if nothing is decided`);
  if (hasLoad(cluster)) return underWay(`A load goes on: ${formatThousands(cluster.requests.answered)} answered`);
  if (outcome?.state === 'open' && areClientsIdle(facts)) return standing(`Not over yet: ${outcome.text}.`);
  return underWay(answersText(facts));
}

function answersText({ narration: { preset }, cluster: { requests } }: NarratedFacts): string {
  const actions = preset.events.map(({ action }) => action);
  const answered = formatThousands(requests.answered);
  // How many requests these make depends on the run.
  if (actions.some(({ type }) => type === 'load' || type === 'next-decree')) return `${answered} answered`;
  const planned = preset.clients.reduce((sum, plan) => sum + ownRequestCount(plan), actions.filter(isProposal).length);
  return `${answered} of ${formatThousands(Math.max(planned, requests.asked))} answered`;
}
