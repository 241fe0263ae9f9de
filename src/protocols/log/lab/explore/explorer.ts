/** Sets up the model checker for a replicated log. */
import { type BugName, bugsOf, isLogBug } from '../../../../paxos/bugs.js';
import {
  type ExploreOptions,
  type Explorer,
  perfectDisksReason,
  type SearchSettings,
  unexplorableBugs,
  unexplorableBugText,
} from '../../../../sim/explore/explorer.js';
import { formatQuantity } from '../../../../views/words/words.js';
import { logNodeFunctions } from '../../core/replica.js';
import { checkedLogProperties, describeLogBounds, explorableLogBugs, type LogBounds, logBoundsMax } from './bounds.js';
import { findLogCounterexample } from './counterexample.js';
import { createLogWorld, logStateSpaceOf, type LogWorldOptions } from './world.js';

export const logExplorer: Explorer<LogBounds> = {
  isAskedFor: ({ log }) => log === true,
  boundsOf,
  describeBounds: describeLogBounds,
  stateSpaceOf: (settings) => logStateSpaceOf(createLogWorld(worldOptionsOf(settings))),
  counterexampleOf: (settings, result) => findLogCounterexample(result, worldOptionsOf(settings), settings.quirks),
};

function boundsOf(options: ExploreOptions, quirks: readonly BugName[]): LogBounds | string {
  const { acceptors = 5, proposers, rounds, crash, slots = 1, catchUp = 1, only } = options;
  if (options.learners !== undefined) return 'leave out --learners: in a replicated log, every replica is a learner';
  if (options.duplicate !== undefined || options.loss !== undefined) {
    const name = options.loss === true ? '--loss' : '--duplicate';
    return `leave out ${name}. For a replicated log (--log), "explore" always tries lost and duplicated messages`;
  }
  // The log model needs no retransmission timers, since it can resend any message at any time.
  if (options.timers !== undefined) return 'leave out --timers: this option does not apply to a replicated log (--log)';
  const { leaders, rounds: roundsMax, crashes } = logBoundsMax;
  for (const [name, value, max] of [
    ['--proposers', proposers, Math.min(leaders, acceptors)],
    ['--rounds', rounds, roundsMax],
    ['--crash', crash, crashes],
  ] as const) {
    const where = name === '--proposers' ? `for ${formatQuantity(acceptors, 'replica')}` : 'with --log';
    if (value > max) return `${name} ${value}: expected at most ${max} ${where}`;
  }
  if (only !== undefined && !checkedLogProperties.includes(only)) {
    return (
      `"explore" cannot check the property "${only}" for a replicated log (--log). ` +
      `Give --only one of these properties: ${checkedLogProperties.join(', ')}`
    );
  }
  const outside = quirks.find((name) => !explorableLogBugs.includes(name));
  if (outside !== undefined) {
    if (unexplorableBugs.includes(outside)) return unexplorableBugText(outside, perfectDisksReason);
    if (isLogBug(outside)) return unexplorableBugText(outside, 'leaves out the part of the protocol that has this bug');
    return `the bug "${outside}" occurs only in single-decree Paxos; leave out --log to explore it`;
  }
  return { replicas: acceptors, leaders: proposers, slots, rounds, catchUps: catchUp, crashes: crash };
}

const worldOptionsOf = ({ bounds, quirks, checkedProperties }: SearchSettings<LogBounds>): LogWorldOptions => ({
  core: logNodeFunctions,
  bugs: bugsOf(quirks),
  bounds,
  usesSymmetryReduction: true,
  checkedProperties,
});
