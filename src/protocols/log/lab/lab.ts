/** What the replicated log offers to `sim`. */
import { isLogBug, type BugName } from '../../../paxos/bugs.js';
import type { Lab } from '../../../sim/lab.js';
import type { RandomSchedule } from '../../../sim/schedules/rounds.js';
import { logEffectWords } from '../view/effect-words.js';
import { slotCoverage } from '../../slots/lab/coverage.js';
import { logBugSetupOf } from './bug-setups.js';
import { logCombinations, logCoverageGoals } from './coverage.js';
import { runLogWalk, walkChoices } from './run-walk.js';
import { defaultLogProfile, type LogFaultProfile } from './schedule/log-faults.js';
import { drawnQuorumsMembersMin, runLogSchedule } from './schedule/log-schedule.js';
import { smallPresetOf, loweredSettingsOf } from './schedule/small-copy.js';
import { logShrinker } from './shrinker.js';
import { logSettingsOf } from '../../../paxos/layout.js';
import { drawnLimit } from '../../../sim/schedules/drawn-settings.js';

/**
 * A random-fault run of a replicated log continues until it has this many events. That is enough for one period of
 * faults and the recovery. A longer run would mostly add heartbeats.
 */
const logEventsMin = 600;

export const logScheduleWith =
  (logProfile: LogFaultProfile): RandomSchedule =>
  (options) =>
    runLogSchedule({ ...options, logProfile, eventsMin: logEventsMin });

const drawnQuorums = { keys: ['log.quorums'], text: 'is not always used: a quarter of the random runs draw their own' };

export const logLab: Lab = {
  name: { withArticle: 'a replicated log', bare: 'replicated log' },
  scheduleFor: (bug) => logScheduleWith(logProfileFor(bug)),
  drawnSettingsOf({ configuration, quirks }, mode) {
    const { window, batchMax, snapshotEvery, members } = logSettingsOf(configuration);
    const drawn = mode === 'strokes' ? walkChoices : logProfileFor(quirks?.[0] ?? null);
    return [
      ...drawnLimit('log.window', window, drawn.windowChoices),
      ...drawnLimit('log.batch', batchMax, drawn.batchMaxChoices),
      ...drawnLimit('log.snapshot-every', snapshotEvery, drawn.snapshotEveryChoices),
      ...(members.length < drawnQuorumsMembersMin ? [] : [drawnQuorums]),
    ];
  },
  coverage: slotCoverage(logCoverageGoals),
  walk: { run: runLogWalk, combinations: logCombinations },
  smallPresetOf,
  loweredSettingsOf,
  shrinker: logShrinker,
  // The notation has a result as it was recorded.
  effectWords: (effect, label, ballotText) =>
    effect.type === 'respond' ? logEffectWords(effect, label, ballotText) : null,
};

const logProfileFor = (bug: BugName | null): LogFaultProfile =>
  bug !== null && isLogBug(bug) ? logBugSetupOf(bug).logProfile : defaultLogProfile;
