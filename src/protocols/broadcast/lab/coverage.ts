/** What the random faults and the walks of an atomic broadcast are expected to reach. */
import { commonCoverageGoals, type CommonGoal } from '../../../sim/seeds/coverage.js';
import type { ExpectedCombinations } from '../../../sim/walk/message-combinations.js';
import type { SlotGoal } from '../../slots/lab/coverage.js';

/** The coverage goals for an atomic broadcast, a protocol without compaction or pre-vote. */
export const broadcastCoverageGoals = [
  ...commonCoverageGoals.filter((name) => name !== 'a datagram refused by a new disk'),
  'a value adopted',
  'a leader that took over',
  'two leaders at once',
  'slots in flight at a change of leaders',
  'a hole filled with a no-op',
  'a missed decision fetched',
  'a decision told with a heartbeat',
  'a command decided twice',
] as const satisfies readonly (CommonGoal | SlotGoal)[];

export const broadcastCombinations: ExpectedCombinations = {
  'catch-up': { none: ['follower', 'newcomer'] },
  decisions: { none: ['follower', 'learner'], older: ['follower'], same: ['follower'] },
  heartbeat: {
    none: ['follower', 'newcomer'],
    newer: ['follower'],
    older: ['follower', 'newcomer'],
    same: ['follower', 'newcomer'],
  },
  'slot-prepare': {
    none: ['follower', 'newcomer'],
    newer: ['follower'],
    older: ['follower'],
    same: ['follower', 'newcomer'],
  },
  'slot-promise': {
    none: ['follower'],
    newer: ['candidate', 'follower', 'leader'],
    older: ['candidate', 'leader'],
    same: ['candidate', 'follower', 'leader'],
  },
  'slot-accept': {
    none: ['follower', 'learner', 'newcomer'],
    newer: ['follower'],
    older: ['follower', 'newcomer'],
    same: ['follower', 'newcomer'],
  },
  'slot-rejected': {
    none: ['follower'],
    newer: ['candidate', 'follower', 'leader'],
    same: ['candidate', 'follower', 'leader'],
  },
  'acceptor-status': {
    none: ['candidate', 'follower', 'leader', 'learner'],
    newer: ['candidate', 'follower', 'leader'],
    older: ['candidate', 'follower', 'leader'],
    same: ['candidate', 'follower', 'leader'],
  },
  'acceptor-probe': { none: ['follower', 'newcomer'] },
  submit: { none: ['candidate', 'follower', 'leader'] },
  'submit-ack': { none: ['client'] },
  'broadcast-accepted': {
    none: ['follower', 'learner'],
    newer: ['candidate', 'follower', 'leader'],
    older: ['candidate', 'leader'],
    same: ['follower', 'leader'],
  },
};
