/** What the atomic broadcast offers to `sim`. */
import { logBugNames } from '../../../paxos/bugs.js';
import type { Lab } from '../../../sim/lab.js';
import { slotCoverage } from '../../slots/lab/coverage.js';
import { broadcastCombinations, broadcastCoverageGoals } from './coverage.js';
import { runBroadcastWalk } from './run-walk.js';
import { runBroadcastSchedule, drawnBroadcastSettings } from './schedule.js';
import { broadcastShrinker } from './shrinker.js';

/**
 * A random-fault run of an atomic broadcast continues until it has this many events. The number is higher than for a
 * replicated log, since the same work takes more events: a multicast is one event per receiver.
 */
const broadcastEventsMin = 3_000;

export const broadcastLab: Lab = {
  name: { withArticle: 'an atomic broadcast', bare: 'atomic broadcast' },
  scheduleFor: () => (options) => runBroadcastSchedule({ ...options, eventsMin: broadcastEventsMin }),
  drawnSettingsOf: (preset, mode) => (mode === 'swarm' ? drawnBroadcastSettings(preset) : []),
  coverage: slotCoverage(broadcastCoverageGoals),
  walk: { run: runBroadcastWalk, combinations: broadcastCombinations },
  shrinker: broadcastShrinker,
  borrowedBugs: logBugNames,
};
