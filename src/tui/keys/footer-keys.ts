/**
 * The ranks that order the keys in the footer. A lower rank stands further left, and stays when room is short. Keys of
 * equal rank keep the order of the key table, and keys without a rank follow all others.
 */
import { protocolScreenOf } from '../../protocols/screens.js';
import type { RunFacts } from '../state/facts.js';
import { shownGuide } from '../state/guide.js';
import { selectedMessage } from '../state/selected-message.js';
import { isOnSteps, type State, viewerOf, areColumnsShown } from '../state/state.js';

export type Rank = number | ((state: State, facts: RunFacts) => number | null);

/** Keys up to this rank are what the moment calls for, such as "heal all" in a fault. "quit" makes room for them. */
export const urgentRankMax = 5;
/** A standing key that cannot act makes room for the keys up to this rank. */
export const usualRankMax = 7;
/** With the mouse on, the keys for what a click on the panes does yield to those that only the footer offers. */
export const clickableRank = usualRankMax + 1;
/** Keys from this rank on are ways out. They end the row, before "help", even if others must go. */
export const exitRank = 90;

const isInViewer = (state: State): boolean =>
  state.screen !== 'home' && state.overlay === null && viewerOf(state) !== null;

/** For a key that has one rank while a list has the full height, and another one elsewhere. */
export const viewerRank =
  (inViewer: number | null, elsewhere: Rank | null = null): Rank =>
  (state, facts) =>
    isInViewer(state) ? inViewer : rankOf(elsewhere, state, facts);

export const columnsRank =
  (inColumns: number, elsewhere: Rank): Rank =>
  (state, facts) =>
    isInViewer(state) && areColumnsShown(state) ? inColumns : rankOf(elsewhere, state, facts);

/** For a key that is a way out of a lesson or the playground. */
export const lessonRank =
  (inLesson: number, elsewhere: Rank | null = null): Rank =>
  (state, facts) =>
    (state.guide !== null || state.playView !== null) && state.columns >= 60
      ? inLesson
      : rankOf(elsewhere, state, facts);

/** The mouse can press only the keys that the footer shows, so it always gets the way home. */
export const homeRank: Rank = lessonRank(exitRank + 2, ({ isMouseEnabled }) => (isMouseEnabled ? exitRank + 2 : null));

export const isNextTaskOffered = ({ isMouseEnabled, tour }: State): boolean => isMouseEnabled && tour?.isDone === true;

export const rankOf = (rank: Rank | null, state: State, facts: RunFacts): number | null =>
  typeof rank === 'function' ? rank(state, facts) : rank;

export const isInPast = ({ viewedEvent, cluster }: RunFacts): boolean =>
  viewedEvent !== null && (viewedEvent.isPast || !cluster.isPaused);

/** Whether the screen shows a run that the user controls, and no page, lesson or list in its place. */
export const isAtControls = (state: State, facts: RunFacts): boolean =>
  state.screen === 'run' &&
  (state.overlay ?? state.guide ?? state.evidence ?? viewerOf(state)) === null &&
  facts.mayControl &&
  facts.kind !== 'recorded';

/** The keys that move through time come early where there is little else to do. */
export const timeRank: Rank = viewerRank(null, (_state, facts) => {
  if (facts.viewedEvent === null && facts.kind !== 'simulated') return null;
  return isInPast(facts) || !facts.mayControl ? 6 : 9;
});

/** For the keys that lead into the past and back. A recording has little else to offer, but a lesson has its own. */
export const lookBackRank: Rank = viewerRank(null, (state, facts) => {
  const isLookingBack = (facts.kind === 'recorded' || state.atEvent !== null) && shownGuide(state) === null;
  return isLookingBack ? 5 : rankOf(timeRank, state, facts);
});

/** For the keys that lead on from a decision: they have a rank while the open decree has its value. */
export const decidedRank: Rank = viewerRank(null, (_state, facts) => {
  const isDecided = facts.viewedEvent === null && facts.playState === null && facts.cluster.chosenProposal !== null;
  return isDecided && protocolScreenOf(facts).openDecree(facts) !== null ? 9 : null;
});

/** For the keys that kill and restart, where they are no standing keys. */
export const nodeKeyRank: Rank = columnsRank(
  4,
  viewerRank(6, (state) => (isOnSteps(state) ? 4 : null)),
);

/** What Up and Down do; an empty string where the footer does not name them. */
export function arrowsHint(state: State, facts: RunFacts): string {
  if (state.overlay !== null) return '';
  if (isInViewer(state)) return state.view.focus === 'nodes' ? 'node' : 'line';
  return isOnSteps(state) || isAtControls(state, facts) ? 'select' : '';
}

export const arrowsRank: Rank = viewerRank(3, (state, facts) => {
  if (isOnSteps(state)) return 5;
  if (isInPast(facts) || selectedMessage(state, facts) !== null) return null;
  return state.isMouseEnabled ? clickableRank : 3;
});
