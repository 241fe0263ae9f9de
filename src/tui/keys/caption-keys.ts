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
  if (before.atEvent === null && isPauseExpected(state, facts))
    return transitionTo(state, { type: 'request', request: { type: 'resume-cluster' }, doneText: '' });
  if (isLookingAway(before) || runClock.length > 0) return transitionTo(state, ...runClock);
  return transitionTo(withFooterNotice(state, 'Space goes on from a caption. z pauses a node.', 'info'));
};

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
