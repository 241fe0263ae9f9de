/** What has become of a typed value. */
import { isAlive } from '../../../views/trace/node-view.js';
import { labelIn, quotedValue, type TypedOutcome, reachOf, stuckOutcome } from '../../../views/cluster/outcome.js';
import type { LostReason, TypedValue } from '../../../views/trace/typed-request.js';
import { type ShownRun, formatBallotIn } from '../../../views/cluster/node-cells.js';
import type { NodeId } from '../../../paxos/ballot.js';

/** Returns null while the value is on its way, and if it has won without a rival: the steps and the state say that. */
export function valueOutcome(typed: TypedValue, run: ShownRun): TypedOutcome | null {
  const { outcome } = typed;
  const value = quotedValue(typed.value);
  if (outcome === null) {
    const isHeld = typed.holders.some((holder) => isRunning(run, holder));
    const client = labelIn(run, typed.client);
    if (!isHeld && typed.isForgotten)
      return {
        text: `${value} is lost: ${client} restarted, and no running proposer has it`,
        tone: 'warn',
        isStuck: true,
      };
    if (!isHeld && !isRunning(run, typed.client))
      return stuckOutcome(`${value} is stuck: ${client} is down, and no running proposer has it`);
    if (!isHeld && reachOf(run, typed.client)?.size === 0)
      return stuckOutcome(`${value} is stuck: ${client} reaches no running proposer`);
    return null;
  }
  const { winner, lostReason } = outcome;
  const ballot = formatBallotIn(run, winner.ballot);
  if (lostReason === null) return typed.rival?.outcome == null ? null : valueOutcome(typed.rival, run);
  const why = lostReasonText(lostReason, quotedValue(winner.value), ballot, run);
  return { text: `${value} is not chosen: ${why}`, tone: 'warn' };
}

function isRunning({ cluster }: ShownRun, id: NodeId): boolean {
  const node = cluster.nodes.get(id);
  return node !== undefined && isAlive(node);
}

function lostReasonText(reason: LostReason, winner: string, ballot: string, run: ShownRun): string {
  switch (reason.kind) {
    case 'late':
      return `${winner} was already decided, and that never changes`;
    case 'adopted':
      return `${labelIn(run, reason.proposer)} had to adopt a vote from ballot ${formatBallotIn(run, reason.from)}`;
    case 'kept-first':
      return `${labelIn(run, reason.proposer)} got ${winner} first, and keeps its first value`;
    case 'outrun':
      return `ballot ${ballot} got a quorum first`;
  }
}
