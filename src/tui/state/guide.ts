/** Walks through a finished run: by the steps of a lecture or a scenario, or from one violation to the next. */
import { culpritEvidenceOf } from '../../checker/verdict/verdict.js';
import { maxOf } from '../../collections/long-lists.js';
import type { RunFacts } from './facts.js';
import type { Direction } from './list-window.js';
import {
  type Guide,
  type GuideStep,
  type State,
  type Transition,
  transitionTo,
  withFooterNotice,
  withView,
  withPane,
  withoutPane,
  withFocus,
} from './state.js';
import { initialView } from './view.js';
import { withScreenSize } from './tour.js';

/** Opens `guide` at its current step, on the picture. A lecture that goes on in another run keeps the chosen view. */
export function withGuide(before: State, guide: Guide): State {
  const state = withScreenSize({ ...before, guide }, before.columns, before.rows + before.tourRows);
  const event = guide.steps[guide.index]?.event ?? null;
  if (event === null) return state;
  const isContinued = guide.isLecture && guide.index > 0;
  return { ...(isContinued ? state : withView(state, initialView)), atEvent: event, selected: null };
}

/** The guide whose text stands under the picture of a run. */
export const shownGuide = ({ screen, evidence, guide }: State): Guide | null =>
  screen === 'run' ? (evidence ?? guide) : null;

export function stepGuide(state: State, direction: Direction): Transition {
  const { guide } = state;
  if (guide === null) return transitionTo(state);
  const index = adjacentGuideIndex(guide, state.atEvent, direction);
  const step = guide.steps[index];
  if (step === undefined) {
    const text = direction === 1 ? 'This is the last step.' : 'This is the first step.';
    return transitionTo(withFooterNotice(state, text, 'info'));
  }
  // Opening the step's run takes time. Update `guide.index` right away, so that a second key press during the wait
  // moves on from the new step.
  if (step.target !== undefined)
    return transitionTo({ ...state, guide: { ...guide, index } }, { type: 'open', to: step.target });
  const { eventLog, messages, diagram } = state;
  return transitionTo({
    ...state,
    guide: { ...guide, index, scrolledRows: 0 },
    overlay: null,
    playbackSpeed: null,
    atEvent: step.event,
    eventLog: { ...eventLog, follow: true },
    messages: { ...messages, follow: true },
    diagram: { ...diagram, follow: true },
  });
}

/**
 * Returns the next or previous step. If the user has moved through the events by hand, skips the steps that they have
 * passed, so that "next" never goes back in time. A lecture skips none of its texts.
 */
function adjacentGuideIndex({ steps, index, isLecture }: Guide, atEvent: number | null, direction: Direction): number {
  let next = index + direction;
  if (isLecture || atEvent === null || atEvent === steps[index]?.event) return next;
  const isPassed = (step: GuideStep | undefined): boolean =>
    step?.event != null && step.target === undefined && (step.event - atEvent) * direction <= 0;
  while (isPassed(steps[next]) && steps[next + direction] !== undefined) next += direction;
  return next;
}

/** However the user moves through the steps of `--steps`, the guide tells the one that the event belongs to. */
export function withStepOfEvent(state: State): State {
  const { guide, atEvent } = state;
  if (guide?.canBeLeft !== true) return state;
  const found = guide.steps.findIndex(({ event }) => atEvent !== null && (event ?? atEvent) >= atEvent);
  const index = found < 0 ? guide.steps.length - 1 : found;
  return index === guide.index ? state : { ...state, guide: { ...guide, index, scrolledRows: 0 } };
}

/** If a step of the guide ends with `event`, returns the end of the one before it in this run, or 0. Else null. */
export function guideEventBefore({ guide }: State, event: number): number | null {
  const ends = guide?.steps.flatMap((step) => (step.target === undefined ? (step.event ?? []) : [])) ?? [];
  const earlier = ends.filter((end) => end < event);
  return ends.includes(event) ? maxOf(earlier, 0) : null;
}

export const guidePlace = ({ steps, index }: Guide): string => steps[index]?.place ?? `${index + 1} of ${steps.length}`;

/** Shows the moment of a violation, in the view that is open. `index` counts violations from 0. */
export function showEvidence(before: State, { verdict, events }: RunFacts, index: number): State {
  const { violations } = verdict;
  if (violations.length === 0) return before;
  const shown = (index + violations.length) % violations.length;
  const steps = violations.map((violation, place): GuideStep => {
    const text = `${violation.property}: ${violation.text}.`;
    if (place !== shown) return { text, event: null };
    const evidence = events.eventsOfEvidence(violation);
    const culpritTexts = culpritEvidenceOf(violation).map((each) => each.text);
    return { text, event: maxOf(evidence.proof, events.first), evidence, culpritTexts };
  });
  return {
    ...before,
    evidence: { ...before.evidence, title: 'Violation', steps, index: shown, isLecture: false, scrolledRows: 0 },
    overlay: null,
    playbackSpeed: null,
    diagram: { ...before.diagram, follow: true },
    atEvent: steps[shown]?.event ?? null,
  };
}

/** Shows the diagram with only the events that prove a violation. */
export const showProof = (state: State, facts: RunFacts, index: number): State =>
  showEvidence({ ...withPane(state, 'diagram'), evidence: null }, facts, index);

/** A run of up to this many events can be read from end to end. A shrunk run needs each of its steps to fail. */
const shortRunEventsMax = 500;

/** Opens a recording at its first violation, on the picture. */
export function openAtViolation(before: State, facts: RunFacts): State {
  const { evidence, ...state } = showEvidence(before, facts, 0);
  if (evidence === null) return withFooterNotice(before, 'No property was violated.', 'info');
  return {
    ...state,
    evidence: { ...evidence, showsAllEvents: facts.events.total <= shortRunEventsMax },
    selected: null,
  };
}

/** The events that prove the currently shown violation; undefined if no violation is shown. */
export const shownEvidence = ({ evidence }: State): GuideStep['evidence'] => evidence?.steps[evidence.index]?.evidence;

/** The events to which the diagram is limited; undefined if it shows all. */
export const diagramEvidence = (state: State): GuideStep['evidence'] =>
  state.evidence?.showsAllEvents === true ? undefined : shownEvidence(state);

/** The part of `RunFacts` that says which violation is open. */
export function openViolationOf(
  { evidence, atEvent }: State,
  verdict: RunFacts['verdict'],
): Pick<RunFacts, 'openViolation'> {
  if (evidence === null) return {};
  const isBefore = atEvent !== null && atEvent < (evidence.steps[evidence.index]?.event ?? 0);
  return { openViolation: isBefore ? null : (verdict.violations[evidence.index] ?? null) };
}

export const leaveEvidence = (state: State): State => ({
  ...withFocus(withoutPane(state, 'diagram'), 'nodes'),
  evidence: null,
});
