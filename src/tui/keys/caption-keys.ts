/** In a demo with captions, Space always means "go on". */
import { isNarrationInSight, isNarrationOn } from '../panes/layout.js';
import type { RunFacts } from '../state/facts.js';
import { leaveEvidence } from '../state/guide.js';
import { expectedPace, isPauseExpected } from '../state/pending-requests.js';
import { followAllPanes, type KeyEffect, type State, transitionTo, withFooterNotice } from '../state/state.js';
import type { KeySection } from './key-row.js';

/** Whether Space belongs to the demo. That outlasts the last caption, since a Space can come too late for it, too. */
export function isDemoSpace(state: State, facts: RunFacts): boolean {
  const { narration, overlay } = state;
  if (narration === null || overlay?.type === 'input' || overlay?.type === 'question') return false;
  // No search of the help begins with a space.
  if (overlay?.type === 'help') return overlay.query === '' && narration.stop !== null;
  if (narration.stop !== null) return true;
  const isTold = facts.narration?.captions[0] !== undefined && facts.narration.ending?.type !== 'changed';
  const isRunning = facts.mayControl && facts.endReason === null;
  return isTold && isRunning && !state.areCaptionsHidden && expectedPace(state, facts) !== 'full';
}

const isLookingAway = (state: State): boolean => isNarrationOn(state) && !isNarrationInSight(state);

export const goOnWithDemo: KeyEffect = (before, facts) => {
  const shown = before.evidence === null ? before : leaveEvidence(before);
  const state = {
    ...(shown.atEvent === null ? shown : followAllPanes(shown)),
    atEvent: null,
    playbackSpeed: null,
    overlay: null,
  };
  // Looking back has stopped a simulation.
  const runClock = facts.clockState === 'stopped' ? [{ type: 'clock', change: 'run' } as const] : [];
  if (state.narration?.stop != null)
    return isLookingAway(before)
      ? transitionTo(state, ...runClock)
      : transitionTo(state, ...runClock, { type: 'leave-caption' });
  const paced = withCaptionsWaiting(state, facts);
  if (before.atEvent === null && isPauseExpected(state, facts))
    return transitionTo(paced, { type: 'request', request: { type: 'resume-cluster' }, doneText: '' });
  if (paced !== state || isLookingAway(before) || runClock.length > 0) return transitionTo(paced, ...runClock);
  return transitionTo(withFooterNotice(state, 'Space goes on from a caption. z pauses a node.', 'info'));
};

/** Whoever presses Space between two captions wants to set the pace. Returns `state` itself if no caption is left. */
function withCaptionsWaiting(state: State, facts: RunFacts): State {
  if (state.narration === null || facts.narration?.awaitsCaption !== true) return state;
  const narration = { ...state.narration, isSelfPaced: true };
  // The notice fits beside the keys at 80 columns, so that the caption's rows stay where they are.
  return withFooterNotice({ ...state, narration }, 'Captions now wait for Space.', 'info');
}

export const captionKeys: KeySection = {
  heading: 'Time',
  scopes: ['demo'],
  rows: [
    {
      keys: 'space',
      rank: 1,
      // A long caption leaves no room for hints in its rows, and a low window has no such rows.
      currentHint(state) {
        const wait = state.narration?.stop?.wait;
        return wait === undefined || wait === 'countdown' || isLookingAway(state) ? null : 'go on';
      },
      label: 'go on with the demo. If a page or the past hides its caption, this shows the caption first',
      effect: goOnWithDemo,
    },
  ],
};
