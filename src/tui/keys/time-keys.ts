/** Keys and commands that move back and forth through a run's events, or control a simulation's clock. */
import { requestRejected } from '../../schema/session.js';
import { isSearchedInPart, searchedEventsMax, searchMoment } from '../../timeline/moment-search.js';
import { momentExamplesOf } from '../../views/diagram/moments.js';
import { eventAtTypedTime } from '../state/clock.js';
import { isReading, type RunFacts } from '../state/facts.js';
import { leaveEvidence, stepGuide } from '../state/guide.js';
import type { Direction } from '../state/list-window.js';
import {
  followAllPanes,
  isDiagramFocused,
  isOnSteps,
  type KeyEffect,
  type ParsedCommand,
  parsedCommands,
  parsedEffect,
  type ScreenCommand,
  type State,
  type Transition,
  transitionTo,
  withFooterNotice,
  withPromptFields,
} from '../state/state.js';
import { isInPast, lookBackRank, rankOf, timeRank, viewerRank } from './footer-keys.js';
import { asKey, type CommandRow } from './command-row.js';
import { alwaysAllowed, type KeyRow, type KeySection, mayControl, type Permission } from './key-row.js';
import { pauseKey, stepCluster } from './pause-keys.js';
import { isPauseExpected } from '../state/pending-requests.js';

export const backAtPresentText = 'Back at the present.';

/** Checks whether the run has past events. */
const maySeek: Permission = (state, facts) => {
  if (state.screen === 'opening') return 'The run is still starting. Try again in a moment.';
  if (facts.kind === null) return 'No run is open.';
  return facts.events.total === 0 ? 'Nothing has happened yet.' : null;
};

const mayToggleClock: Permission = (state, facts) => {
  if (facts.clockState !== null && facts.endReason !== null && facts.viewedEvent?.isPast !== true)
    return 'The simulation is over.';
  return maySeek(state, facts);
};

const mayStep =
  (direction: Direction): Permission =>
  (state, facts) => {
    const refusal = maySeek(state, facts);
    if (refusal !== null) return refusal;
    const place = currentEvent(state, facts);
    if (direction === -1) return place > facts.events.first ? null : oldestEventText(facts);
    if (place < facts.events.total) return null;
    if (state.narration?.stop != null) return 'The demo waits: Space goes on.';
    if (facts.clockState === null) return 'This is the newest event. Left goes back.';
    return facts.endReason === null ? null : 'The simulation is over: this is its last event.';
  };

const mayStepBack: Permission = (state, facts) =>
  mayStep(-1)(state, facts) ??
  (!isOnSteps(state) && facts.events.discarded === 0 && previousStepEnd(state, facts) === 0
    ? 'This is the first step.'
    : null);

type CurrentHint = Required<KeyRow>['currentHint'];

const hintWhileStanding: CurrentHint = (_state, { cluster, viewedEvent, kind }) =>
  cluster.isPaused || viewedEvent !== null || kind === 'recorded' ? null : '';

const hintOutsideLessons: CurrentHint = ({ guide }) => (guide === null ? null : '');

const hintUnlessAtRest =
  (otherwise: CurrentHint): CurrentHint =>
  (state, facts) =>
    facts.isAtRest === true && currentEvent(state, facts) >= facts.events.total ? '' : otherwise(state, facts);

const mayGoToMilestone =
  (direction: Direction): Permission =>
  (state, facts) => {
    const refusal = maySeek(state, facts);
    if (refusal !== null) return refusal;
    if (facts.events.nextMilestone(currentEvent(state, facts), direction) !== null) return null;
    return direction === 1
      ? 'There is no leader change, decision or fault after this event.'
      : 'There is no leader change, decision or fault before this event.';
  };

const mayBranch: Permission = (state, facts) => {
  const refusal = maySeek(state, facts);
  if (refusal !== null || isOnSteps(state)) return refusal;
  if (facts.clockState === null)
    return (
      'This run is not a simulation, so you cannot rerun it from a past event. To start a simulation, select a ' +
      'preset on the home screen and press s.'
    );
  return state.atEvent === null
    ? 'First go back to a past event, with the Left arrow or the "{" key. Then press A to rerun from that event.'
    : null;
};

const mayCompareBranches: Permission = (_state, facts) =>
  facts.branchComparison === null
    ? 'There is no second run to compare with. In a simulation, pick a past event with the Left arrow, and press A ' +
      'to rerun from there.'
    : null;

const atPresentAlready: Permission = ({ atEvent }) => (atEvent === null ? 'This is the newest event already.' : null);

const mayReturnToPresent: Permission = (state, facts) => maySeek(state, facts) ?? atPresentAlready(state, facts);

/** To ask for what is so already is no mistake, so the prompt closes, and a notice says it. */
const unlessDone = (whyNeedless: Permission, effect: KeyEffect): CommandRow['parse'] =>
  asKey((state, facts) => {
    const text = whyNeedless(state, facts);
    return text === null ? effect(state, facts) : transitionTo(withFooterNotice(state, text, 'info'));
  });

/** While the screen shows a past event, the footer begins with these keys. */
export const timeKeys: KeySection = {
  heading: 'Time',
  scopes: ['run', 'pages', 'faults', 'held'],
  rows: [
    {
      keys: 'right',
      rank: 5,
      hint: 'step',
      currentHint: hintUnlessAtRest(hintWhileStanding),
      label:
        'go one step forward: a wave of messages arrives, a timer fires, or a node starts or dies. At the newest ' +
        'event, this steps a paused cluster or a simulation',
      effect: stepForward,
      takesStep: true,
      whyUnavailable: (state, facts) =>
        // The newest event of a pause is the present, even if the user has come back to it with ".".
        canStepCluster(state, facts) ? mayControl(state, { ...facts, viewedEvent: null }) : mayStep(1)(state, facts),
    },
    {
      keys: 'left',
      rank: lookBackRank,
      hint: 'back',
      currentHint: hintWhileStanding,
      label: 'go one step back: all panes show the run as it was then',
      effect: stepBack,
      whyUnavailable: mayStepBack,
    },
    pauseKey,
    {
      keys: '.',
      rank: timeRank,
      hint: 'next event',
      currentHint: hintUnlessAtRest(hintOutsideLessons),
      label: 'go one event forward. In a stopped simulation, this runs the next event',
      effect: stepEvents(1),
      whyUnavailable: mayStep(1),
    },
    {
      keys: ',',
      rank: timeRank,
      hint: 'previous event',
      currentHint: hintOutsideLessons,
      label: 'go one event back',
      effect: stepEvents(-1),
      whyUnavailable: mayStep(-1),
    },
    {
      keys: 's',
      rank: timeRank,
      hint: 'stop or run',
      currentHint(state, { clockState, viewedEvent }) {
        if (isOnSteps(state) || state.narration?.stop != null) return '';
        if (clockState === 'running') return 'stop the clock';
        if (clockState === 'stopped') return state.atEvent === null ? 'run' : 'back to now, and run';
        // With real processes, `s` cannot stop the nodes, and only freezes the screen. If the screen is already frozen,
        // the footer omits `s`.
        return viewedEvent === null ? 'freeze' : '';
      },
      label: 'stop or resume a simulation. With real processes, this freezes the screen while the nodes keep running',
      effect: toggleClock,
      whyUnavailable: mayToggleClock,
    },
    {
      keys: '}',
      rank: timeRank,
      hint: 'skip ahead',
      label: 'jump to the next leader change, decision or fault',
      effect: goToMilestone(1),
      whyUnavailable: mayGoToMilestone(1),
    },
    {
      keys: 'A',
      rank: (state, facts) => (isOnSteps(state) ? rankOf(timeRank, state, facts) : 4),
      hint: 'branch',
      label:
        'rerun a simulation from a past event, to try other faults. The rerun is called a branch, and replaces any ' +
        'earlier one; the original run is kept',
      effect: branch,
      whyUnavailable: mayBranch,
    },
    {
      keys: 'V',
      rank: (state, facts) => (state.overlay?.type === 'ways' ? 2 : rankOf(viewerRank(null, 5), state, facts)),
      hint: 'compare',
      currentHint: ({ overlay }) => (overlay?.type === 'ways' ? 'other run' : null),
      label:
        'after you rerun a simulation with A, compare the rerun with the original. Press V again to switch to the ' +
        'other run',
      effect: compareBranches,
      whyUnavailable: mayCompareBranches,
    },
    {
      keys: '{',
      label: 'jump to the previous leader change, decision or fault',
      effect: goToMilestone(-1),
      whyUnavailable: mayGoToMilestone(-1),
    },
    { keys: '>', label: 'a hundred events forward', effect: stepEvents(100), whyUnavailable: mayStep(1) },
    { keys: '<', label: 'a hundred events back', effect: stepEvents(-100), whyUnavailable: mayStep(-1) },
    {
      keys: 'm',
      rank: (state, facts) => rankOf(facts.kind === 'recorded' ? lookBackRank : timeRank, state, facts),
      hint: 'autoplay',
      currentHint: ({ playbackSpeed }) => (playbackSpeed === null ? null : 'hold'),
      label: 'replay the run from this event, or pause the replay; + and - change the speed',
      effect: togglePlayback,
      whyUnavailable: maySeek,
    },
    {
      keys: 'E',
      rank: (state, facts) => rankOf(viewerRank(isInPast(facts) ? 5 : null, lookBackRank), state, facts),
      hint: 'back to now',
      currentHint: (_state, { kind }) => (kind === 'recorded' ? 'to the end' : null),
      label: 'return to the newest event',
      effect: returnToPresent,
      whyUnavailable: mayReturnToPresent,
    },
  ],
};

/** The event that the screen shows. In the present, this is the newest event. */
const shownEvent = (state: State, { events }: RunFacts): number => state.atEvent ?? events.total;

/** The event from which the user steps forward or back: the selected diagram row, or else the event on the screen. */
const currentEvent = (state: State, facts: RunFacts): number => selectedEvent(state, facts) ?? shownEvent(state, facts);

/** Whether the screen shows the newest event of a paused cluster or of a simulation. */
const canStepCluster = (state: State, facts: RunFacts): boolean =>
  (isPauseExpected(state, facts) || facts.clockState !== null) &&
  state.narration?.stop == null &&
  facts.kind !== 'recorded' &&
  facts.endReason === null &&
  currentEvent(state, facts) >= facts.events.total;

const selectedEvent = (state: State, { selectedRow }: RunFacts): number | null =>
  isDiagramFocused(state) && selectedRow !== null ? selectedRow.row.event : null;

/** If a simulation is running, returns a command to pause it, so that the user misses no events. */
const stopIfRunning = ({ clockState }: RunFacts): readonly ScreenCommand[] =>
  clockState === 'running' ? [{ type: 'clock', change: 'stop' }] : [];

export function goToEvent(state: State, facts: RunFacts, wanted: number): Transition {
  const { events, clockState } = facts;
  const event = Math.max(events.first, Math.min(events.total, wanted));
  // Going to a simulation's newest event means returning to the present (`null`). No newer event will arrive, because
  // we pause the simulation below.
  const at = clockState !== null && event === events.total ? null : event;
  return transitionTo(withShownEvent(state, at), ...stopIfRunning(facts));
}

/**
 * Shows the run as it was at `atEvent`, and stops any playback. Scrolls the panes to the bottom, so that the event is
 * visible.
 */
const withShownEvent = (state: State, atEvent: number | null): State => ({
  ...followAllPanes(state),
  atEvent,
  playbackSpeed: null,
});

export function returnToPresent(state: State): Transition {
  // Move an open guide to its last step, so that its text matches the end of the run. A lecture is a guide that is
  // shown to an audience. We leave a lecture at its current step, so that a stray key press cannot disrupt the talk.
  const { guide } = state;
  const atEnd = guide === null || guide.isLecture ? guide : { ...guide, index: guide.steps.length - 1 };
  return transitionTo(withShownEvent({ ...state, guide: atEnd }, null));
}

/** Makes a key whose prompt changes the run return to the present first, if the run can be changed there. */
export function promptInPresent(
  open: KeyEffect,
  permission: Permission,
): Required<Pick<KeyRow, 'effect' | 'whyUnavailable' | 'currentHint' | 'opensPrompt'>> {
  // The steps of `--steps` can be changed at the one on the screen.
  const showsPast = (state: State): boolean => state.atEvent !== null && !isOnSteps(state);
  // The past does not tell which nodes run now. The open prompt asks again.
  const whyUnavailable: Permission = (state, facts) =>
    showsPast(state) ? mayControl(state, { ...facts, viewedEvent: null }) : permission(state, facts);
  return {
    opensPrompt: true,
    currentHint: (state) => (showsPast(state) ? '' : null),
    effect(state, facts) {
      if (!showsPast(state) || whyUnavailable(state, facts) !== null) return open(state, facts);
      const present = returnToPresent(state.evidence === null ? state : leaveEvidence(state)).state;
      return withPromptFields(open(present, facts), { hasLeftPast: true });
    },
    whyUnavailable,
  };
}

export function stepForward(state: State, facts: RunFacts): Transition {
  if (isOnSteps(state)) return stepBehindPage(state, 1);
  if (canStepCluster(state, facts)) {
    const { state: next, commands } = stepCluster(state, facts);
    return transitionTo(next, ...stopIfRunning(facts), ...commands);
  }
  const { steps, total } = facts.events;
  const end = steps.endAfter(currentEvent(state, facts));
  // The newest step ends in the present, from where Left has come.
  return end < total
    ? goToEvent(state, facts, end)
    : transitionTo(withShownEvent(state, null), ...stopIfRunning(facts));
}

/** The arrows keep to the steps of `--steps` while a page is open, too. The page stays. */
function stepBehindPage(state: State, direction: Direction): Transition {
  return transitionTo({ ...stepGuide(state, direction).state, overlay: state.overlay });
}

const previousStepEnd = (state: State, facts: RunFacts): number =>
  facts.events.steps.endBefore(currentEvent(state, facts));

function stepBack(state: State, facts: RunFacts): Transition {
  if (isOnSteps(state)) return stepBehindPage(state, -1);
  // Real processes may still be taking the step that Left is to undo.
  const mayBeStepping = facts.kind === 'live' && state.atEvent === null && isPauseExpected(state, facts);
  return mayBeStepping ? transitionTo(state, { type: 'step-back' }) : goToPreviousStep(state, facts);
}

export const goToPreviousStep: KeyEffect = (state, facts) => goToEvent(state, facts, previousStepEnd(state, facts));

function stepEvents(eventCount: number): KeyEffect {
  return (state, facts) => {
    const { events, clockState } = facts;
    const wanted = currentEvent(state, facts) + eventCount;
    if (clockState === null || wanted <= events.total) return goToEvent(state, facts, wanted);
    const fromEvent = selectedEvent(state, facts) ?? state.atEvent;
    const advance = { type: 'advance', fromEvent, eventCount } as const;
    return transitionTo({ ...state, playbackSpeed: null }, ...stopIfRunning(facts), advance);
  };
}

function goToMilestone(direction: Direction): KeyEffect {
  return (state, facts) => {
    const now = currentEvent(state, facts);
    return goToEvent(state, facts, facts.events.nextMilestone(now, direction) ?? now);
  };
}

function toggleClock(before: State, facts: RunFacts): Transition {
  const state = { ...before, isStepByStep: false };
  if (facts.clockState === 'running') return transitionTo({ ...state, playbackSpeed: null }, ...stopIfRunning(facts));
  if (isOnSteps(state)) return transitionTo(state, { type: 'clock', change: 'run' });
  const text = facts.kind === 'recorded' ? 'Back at the end.' : backAtPresentText;
  const told = state.atEvent === null ? state : withFooterNotice(state, text, 'info');
  if (facts.clockState === 'stopped') return transitionTo(withShownEvent(told, null), { type: 'clock', change: 'run' });
  return transitionTo(withShownEvent(told, state.atEvent === null ? facts.events.total : null));
}

/**
 * Pauses or starts playback. Playback starts at the past event that the user is viewing. If the user is viewing the
 * present, playback starts at the first event.
 */
function togglePlayback(state: State, facts: RunFacts): Transition {
  if (state.playbackSpeed !== null) return transitionTo({ ...state, playbackSpeed: null });
  const { state: there, commands } = goToEvent(state, facts, state.atEvent ?? facts.events.first);
  return transitionTo({ ...there, playbackSpeed: 1 }, ...commands, { type: 'playback' });
}

function branch(state: State, facts: RunFacts): Transition {
  return transitionTo({ ...state, playbackSpeed: null }, { type: 'branch', fromEvent: shownEvent(state, facts) });
}

function compareBranches(state: State): Transition {
  return state.overlay?.type === 'ways'
    ? transitionTo(state, { type: 'change-way' })
    : transitionTo({ ...state, overlay: { type: 'ways', offset: 0 } });
}

const oldestEventText = ({ events }: RunFacts): string =>
  events.discarded === 0
    ? 'This is the first event.'
    : `You cannot go further back: the ${events.discarded} earlier events are no longer in memory. They are ` +
      'still in the recording of the run.';

// Commands of the clock, typed after `:`.

export const clockCommands: readonly CommandRow[] = [
  {
    usage: ['goto slot 7'],
    help: 'goes to the next match of a slot, a time, a ballot or text from the log',
    whyUnavailable: alwaysAllowed,
    parse: ({ rest, state, facts }) => parseMoment(rest, state, facts),
  },
  {
    usage: ['event 120'],
    help: 'goes to this event',
    whyUnavailable: alwaysAllowed,
    parse: ({ rest, facts }) => parseEvent(rest, facts),
  },
  {
    usage: ['time 1.25s'],
    help: 'goes to this time',
    whyUnavailable: alwaysAllowed,
    parse: ({ rest, facts }) => parseTime(rest, facts),
  },
  {
    usage: ['step [100]'],
    help: 'goes forward by this many events',
    whyUnavailable: mayStep(1),
    parse: ({ rest }) => parseSteps('step', rest),
  },
  {
    usage: ['back [100]'],
    help: 'goes back by this many events',
    whyUnavailable: mayStep(-1),
    parse: ({ rest }) => parseSteps('back', rest),
  },
  {
    usage: ['run'],
    help: 'resumes a simulation. In any other run, it returns to the present',
    whyUnavailable: mayToggleClock,
    parse: unlessDone(
      (_state, facts) => (facts.clockState === 'running' ? 'The clock is running already.' : null),
      (state, facts) => (facts.clockState === null && !isOnSteps(state) ? returnToPresent : toggleClock)(state, facts),
    ),
  },
  {
    usage: ['stop clock'],
    names: ['stop clock'],
    help: 'stops a simulation',
    whyUnavailable: mayToggleClock,
    parse: unlessDone(
      (state, facts) =>
        facts.clockState === 'stopped' || (facts.clockState === null && state.atEvent !== null)
          ? 'The clock is stopped already.'
          : null,
      toggleClock,
    ),
  },
  {
    usage: ['now'],
    help: 'returns to the present',
    whyUnavailable: maySeek,
    parse: unlessDone(atPresentAlready, returnToPresent),
  },
  {
    usage: ['branch'],
    help: '[reruns a simulation from a past event](dashboard.md#go-back-in-time), like `A`',
    whyUnavailable: mayBranch,
    parse: asKey(branch),
  },
  {
    usage: ['compare'],
    help: 'compares the two runs, like `V`',
    whyUnavailable: mayCompareBranches,
    parse: asKey(compareBranches),
  },
];

function parseSteps(verb: 'step' | 'back', text: string): ParsedCommand {
  const count = text === '' ? 1 : Number(text);
  if (!/^\d{0,9}$/.test(text) || count < 1)
    return requestRejected(`Type a number of events after "${verb}", as in "${verb} 100".`);
  return parsedEffect(stepEvents(verb === 'step' ? count : -count));
}

function parseEvent(text: string, facts: RunFacts): ParsedCommand {
  const { events } = facts;
  const event = /^\d{1,9}$/.test(text) ? Number(text) : null;
  if (event === null) return requestRejected('Type an event number after "event", as in "event 120".');
  if (event > events.total && (events.total === 0 || (facts.kind === 'recorded' && isReading(facts))))
    return requestRejected(`Event ${event} is not read yet. Try again in a moment.`);
  if (event < events.first || event > events.total) {
    return requestRejected(
      `There is no event ${event} to go to: choose an event from ${events.first} to ${events.total}.`,
    );
  }
  return parsedEffect((state, facts) => goToEvent(state, facts, event));
}

/**
 * Parses the point in the run to jump to: a time ("2.0s"), an event ("event 120") or words to search for ("crashed").
 * The search starts after the event on the screen, and wraps around to the start of the run.
 */
function parseMoment(text: string, { atEvent }: State, facts: RunFacts): ParsedCommand {
  const { events } = facts;
  if (text === '') return requestRejected(`After "goto", type ${examplesOf(events)}.`);
  if (/^\d+(?:\.\d+)? ?m?s$|^\d+:\d\d(?:\.\d+)?$/.test(text)) return parseTime(text.replace(' ', ''), facts);
  if (/^event \d+$/.test(text)) return parseEvent(text.slice('event '.length), facts);
  const { done, value: found } = searchMoment(events, text, atEvent ?? 0).next();
  if (done !== true) return parsedCommands({ type: 'goto', moment: text });
  if (found === null) return requestRejected(missingMomentText(text, events));
  return parsedEffect((state, now) => goToEvent(state, now, found));
}

const examplesOf = (events: RunFacts['events']): string =>
  momentExamplesOf(events.recordsUntil(Math.min(events.total, searchedEventsMax)));

export const missingMomentText = (text: string, events: RunFacts['events']): string =>
  isSearchedInPart(events) || events.discarded > 0
    ? `"${text}" was not found. This run is too long, so only part of it was searched. You can still go to a time ` +
      '("2.0s"), a slot ("slot 7") or a ballot.'
    : `Nothing in this run matches "${text}". Try ${examplesOf(events)}.`;

function parseTime(text: string, facts: RunFacts): ParsedCommand {
  const event = eventAtTypedTime(facts, text);
  if (event === null)
    return requestRejected(
      'Type a time after "time", as in "time 1.25s" or "time 1:07". Times count from the start of the run.',
    );
  return parsedEffect((state, now) => goToEvent(state, now, event));
}
