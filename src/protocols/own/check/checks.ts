/** What a user's protocol gives to the checker. We cannot tell what blocks its nodes, or why they chose a value. */
import type { AnswerTracker, ProtocolChecks } from '../../../checker/protocol-checks.js';
import { ProgressJudge } from '../../../checker/progress/progress-judge.js';
import { hindrancesText } from '../../../checker/progress/progress-text.js';
import type { Hindrance } from '../../../checker/verdict/progress.js';
import { labelOf } from '../../../paxos/configuration.js';
import type { ClusterLayout } from '../../../paxos/layout.js';
import { AssumptionWatch } from './assumption-watch.js';
import { OwnProtocolChecker } from './own-protocol-checker.js';
import { OwnProtocolOutcome } from './own-protocol-outcome.js';
import { OwnWork } from './work.js';

export const ownChecks: ProtocolChecks = {
  properties: {
    agreement: 'no two nodes decided different values',
    invariants: "each of the protocol's own rules (its invariants) held after every step",
    linearizability: "the clients' answers were checked, and one order of their requests gives them in the model",
    progress: 'the protocol reached its goal',
  },
  createChecker: (violations) => new OwnProtocolChecker(violations),
  createWork: (run) => new OwnWork(run),
  createAssumptionWatch: (run) => new AssumptionWatch(run),
  areStallsInTrace: true,
  createAnswerTracker,
};

/** Says why the work is undone. Returns null if no fault was in its way. */
export const hindranceText = (hindrances: readonly Hindrance[], layout: ClusterLayout): string | null =>
  hindrances.length === 0
    ? null
    : `${hindrancesText(hindrances, (node) => labelOf(layout, node))}, and the protocol could not get around that`;

/** A simulation ends when its outcome is known. Real processes may still do their work while there is time. */
function createAnswerTracker(): AnswerTracker {
  const outcome = new OwnProtocolOutcome();
  const judge = new ProgressJudge((run) => new OwnWork(run));
  return {
    fold(record) {
      outcome.fold(record);
      judge.fold(record);
    },
    state({ url, endReason, nodes }, { configuration }, elapsedMs, withinMs) {
      const state = outcome.state();
      const hasTime = url !== null && endReason === null && elapsedMs < withinMs;
      const isStarting = [...nodes.values()].some(({ processState }) => processState === 'starting');
      if (hasTime && (isStarting || !outcome.isWorkDone || outcome.awaitsPlannedAnswer))
        return { ...state, state: 'open' };
      if (state.state !== 'failed') return state;
      return { ...state, why: hindranceText(judge.hindrances(), configuration) };
    },
  };
}
