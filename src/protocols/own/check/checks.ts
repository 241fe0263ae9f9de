/** What a user's protocol gives to the checker. We cannot tell what blocks its nodes, or why they chose a value. */
import type { AnswerTracker, ProtocolChecks } from '../../../checker/protocol-checks.js';
import { hindranceText, networkObstacles, type Obstacle } from './hindrance.js';
import { OwnProtocolChecker } from './own-protocol-checker.js';
import { OwnProtocolOutcome } from './own-protocol-outcome.js';

export const ownChecks: ProtocolChecks = {
  properties: {
    agreement: 'no two nodes decided different values',
    invariants: "each of the protocol's own rules (its invariants) held after every step",
    progress: 'the protocol reached its goal after the faults had ended',
  },
  createChecker: (violations) => new OwnProtocolChecker(violations),
  createAnswerTracker,
};

/** A simulation ends when its outcome is known. Real processes may still do their work while there is time. */
function createAnswerTracker(): AnswerTracker {
  const outcome = new OwnProtocolOutcome();
  return {
    fold: (record) => outcome.fold(record),
    state({ url, endReason, nodes, faultSettings }, _preset, elapsedMs, withinMs) {
      const state = outcome.state();
      const hasTime = url !== null && endReason === null && elapsedMs < withinMs;
      const isStarting = [...nodes.values()].some(({ processState }) => processState === 'starting');
      if (hasTime && (isStarting || !outcome.isWorkDone)) return { ...state, state: 'open' };
      if (state.state !== 'failed') return state;
      const absent = [...nodes.values()]
        .filter(({ processState }) => processState !== 'up')
        .map(({ node, processState }): Obstacle => ({ kind: processState === 'paused' ? 'paused' : 'down', node }));
      return { ...state, why: hindranceText([...absent, ...(faultSettings ? networkObstacles(faultSettings) : [])]) };
    },
  };
}
