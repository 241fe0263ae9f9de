/** What a broadcast has decided and learned, and what has become of a typed value. */
import {
  learnedState,
  type Outcome,
  type RunOutcome,
  quotedValue,
  type TypedOutcome,
} from '../../../views/cluster/outcome.js';
import type { ShownRun } from '../../../views/cluster/node-cells.js';
import type { TypedCommand } from '../../../views/trace/typed-request.js';
import { courseChecksOutcome } from '../../../views/cluster/course-checks.js';
import { formatList, formatThousands } from '../../../views/words/words.js';
import { leadershipOutcomes, unansweredOutcome } from '../../slots/view/outcome.js';
import { textOfBytes } from '../../../paxos/encoding/value-bytes.js';
import { tolerableAcceptorFailures } from './split-brain.js';
import { lacksRule } from '../../../views/cluster/lacks-rule.js';

/** The number of learned values, the leader, and the checks of the learners' output. */
export function broadcastOutcome(run: ShownRun): RunOutcome {
  const notes = [...noSpareOutcomes(run), ...leadershipOutcomes(run), courseChecksOutcome(run)];
  return { state: learnedState(run), notes };
}

/**
 * Warns if wiping one more acceptor could cause a split brain. A cluster that was started with a bare quorum cannot
 * even spare an acceptor that keeps its disk, so that is said instead. Neither is known of a broken Paxos.
 */
function noSpareOutcomes({ cluster }: ShownRun): readonly Outcome[] {
  if (lacksRule(cluster.preset) || tolerableAcceptorFailures(cluster) !== 0) return [];
  const acceptors = [...cluster.nodes.values()].filter(({ roles }) => roles.includes('acceptor'));
  if (acceptors.length === cluster.logView?.settings.quorums.phase2)
    return [{ text: `every quorum needs ${formatList(acceptors.map(({ label }) => label))}`, tone: 'warn' }];
  const text = cluster.preset?.storage === 'disk' ? 'unsafe to wipe an acceptor' : 'acceptor restart is unsafe';
  return [{ text, tone: 'warn' }];
}

export function broadcastValueOutcome(typed: TypedCommand, run: ShownRun): TypedOutcome | null {
  const value = quotedValue(textOfBytes(typed.operation));
  if (typed.place === null) return unansweredOutcome(value, typed, run);
  const place = `number ${formatThousands(typed.place)} in the learners' order`;
  return { text: `${value} is ${place}, in slot ${typed.slot}`, slot: typed.slot, tone: 'good' };
}
