/** The votes that a node has received in its highest ballot. */
import { decreeNumber, isSameBallot, type NodeId } from '../../../paxos/ballot.js';
import type { Activity } from '../../../views/trace/activity.js';
import type { Tally } from '../../../views/trace/node-progress.js';

/** A broken proposer may use one ballot for two values. Then only those for the value with the most votes count. */
export function voteTallyOf(activity: Activity | null, node: NodeId): Tally | null {
  const tally = activity?.progressOf(node).votes ?? null;
  if (tally === null) return null;
  const [most, rival] = (activity?.referee?.votesReceivedBy(node, decreeNumber(tally.decree)) ?? [])
    .filter(({ proposal }) => isSameBallot(proposal.ballot, tally.ballot))
    .sort((one, other) => other.voters.length - one.voters.length);
  return most === undefined || rival === undefined ? tally : { ...tally, from: most.voters };
}
