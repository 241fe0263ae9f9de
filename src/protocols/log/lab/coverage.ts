/** What the random faults and the walks of a replicated log are expected to reach. */
import { commonCoverageGoals } from '../../../sim/seeds/coverage.js';
import type { ExpectedCombinations } from '../../../sim/walk/message-combinations.js';
import { slotCoverageGoals } from '../../slots/lab/coverage.js';

export const logCoverageGoals = [...commonCoverageGoals, 'a value adopted', ...slotCoverageGoals] as const;

export const logCombinations: ExpectedCombinations = {
  'pre-vote': { none: ['candidate', 'follower', 'leader', 'newcomer'] },
  'pre-vote-reply': {
    none: ['candidate', 'follower'],
    newer: ['follower'],
    older: ['candidate', 'follower', 'leader'],
    same: ['follower', 'leader'],
  },
  'catch-up': { none: ['candidate', 'follower', 'leader', 'newcomer'] },
  'bootstrap-probe': { none: ['follower', 'leader', 'newcomer'] },
  decisions: {
    none: ['candidate', 'follower', 'leader', 'newcomer'],
    newer: ['follower', 'leader'],
    older: ['candidate', 'follower', 'leader'],
    same: ['follower'],
  },
  'replica-status': {
    none: ['follower', 'newcomer'],
    newer: ['follower', 'leader'],
    older: ['candidate', 'follower', 'leader'],
    same: ['follower', 'leader'],
  },
  heartbeat: {
    none: ['follower', 'newcomer'],
    newer: ['follower', 'leader'],
    older: ['candidate', 'follower', 'leader'],
    same: ['follower'],
  },
  'client-request': { none: ['candidate', 'follower', 'leader', 'newcomer'] },
  'client-reply': { none: ['client'] },
  join: { none: ['candidate', 'follower', 'leader', 'newcomer'] },
  redirect: { none: ['client'] },
  'bootstrap-empty': { none: ['follower', 'leader', 'newcomer'] },
  'slot-prepare': {
    none: ['follower', 'newcomer'],
    newer: ['candidate', 'follower', 'leader'],
    older: ['follower', 'leader'],
    same: ['follower'],
  },
  'slot-promise': { none: ['follower'], older: ['follower', 'leader'], same: ['candidate', 'leader'] },
  'slot-accept': {
    none: ['follower', 'newcomer'],
    newer: ['follower', 'leader'],
    older: ['candidate', 'follower', 'leader'],
    same: ['follower'],
  },
  'slot-accepted': { none: ['follower'], older: ['follower', 'leader'], same: ['follower', 'leader'] },
  'slot-rejected': {
    none: ['follower'],
    newer: ['follower', 'leader'],
    older: ['follower', 'leader'],
    same: ['candidate', 'follower', 'leader'],
  },
  read: { none: ['candidate', 'follower', 'leader', 'newcomer'] },
  snapshot: { none: ['follower', 'leader', 'newcomer'] },
  'join-reply': { none: ['follower', 'leader', 'newcomer'] },
};
