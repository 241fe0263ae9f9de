/** What single-decree Paxos offers to `sim`. */
import { type BugName, singleDecreeBugNames } from '../../../paxos/bugs.js';
import type { Lab } from '../../../sim/lab.js';
import { singleDecreeBugSetupOf } from './bug-setups.js';
import { decreeCoverage } from './coverage.js';
import { defaultDecreeProfile, type SingleDecreeFaultProfile } from './faults.js';
import { runSingleDecreeSchedule } from './schedule.js';
import { decreeShrinker } from './shrinker.js';
import { drawnStorage } from '../../../sim/schedules/drawn-settings.js';

/** Minimum number of events in a random-fault run of single-decree Paxos. */
export const singleDecreeEventsMin = 2_000;

export const decreesLab: Lab = {
  name: { withArticle: 'single-decree Paxos', bare: 'single-decree Paxos' },
  scheduleFor(bug) {
    const profile = decreeProfileFor(bug);
    return (options) => runSingleDecreeSchedule({ ...options, profile, eventsMin: singleDecreeEventsMin });
  },
  drawnSettingsOf: (preset) => [drawnStorage(preset)],
  coverage: decreeCoverage,
  shrinker: decreeShrinker,
};

function decreeProfileFor(bug: BugName | null): SingleDecreeFaultProfile {
  const own = singleDecreeBugNames.find((name) => name === bug);
  return own === undefined ? defaultDecreeProfile : singleDecreeBugSetupOf(own).profile;
}
