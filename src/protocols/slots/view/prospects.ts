/** Who can lead a log or a broadcast under the faults in force, and gather votes. */
import { isSameBallot, type NodeId } from '../../../paxos/ballot.js';
import type { Links, SentVote } from '../../../views/cluster/links.js';
import type { DecidingRun } from '../../../views/cluster/outcome.js';
import { hasLostVote } from '../../../views/trace/node-view.js';
import { currentProposal } from '../../../views/trace/slots.js';
import { firstUndecidedSlot, slotQuorums } from './standing.js';

export const appliedBelow = (node: NodeId, { cluster }: DecidingRun): number =>
  (cluster.nodes.get(node)?.replica?.lastAppliedSlot ?? -1) + 1;

export function ableVoters(run: DecidingRun): readonly NodeId[] {
  const { voters } = slotQuorums(run);
  return [...run.cluster.nodes.values()]
    .filter(
      (each) => (voters.includes(each.node) || each.roles.includes('acceptor')) && !hasLostVote(each, run.cluster),
    )
    .map(({ node }) => node);
}

/** Whether the node leads, or can get the promises that it lacks. */
export function mayLead(node: NodeId, run: DecidingRun, links: Links): boolean {
  const { nodes, activity } = run.cluster;
  const state = nodes.get(node)?.replica?.state;
  if (!links.runs(node)) return false;
  if (state === 'leading') return true;
  const counted = state === 'scouting' ? (activity?.progressOf(node).promises?.from ?? []) : [];
  const coming = ableVoters(run).filter((voter) => links.answers(node, voter, ['slot-prepare', 'slot-promise']));
  return new Set([...counted, ...coming]).size >= slotQuorums(run).phase1;
}

/** The senders of those `sent` votes that go to the counter, and are for the slot's newest proposal. */
export function arrivingVoters(
  { counter, slot }: { readonly counter: NodeId; readonly slot: number },
  sent: readonly SentVote[],
  { slots }: DecidingRun,
): readonly NodeId[] {
  const view = slots.slotAt(slot);
  const proposal = view && currentProposal(view);
  if (proposal === null) return [];
  return sent
    .filter(({ to, first, count }) => to === counter && first <= slot && slot < first + count)
    .filter(({ ballot }) => isSameBallot(ballot, proposal.ballot))
    .map(({ from }) => from);
}

/** The votes that a node has counted for an open slot stay good, whatever has become of their senders. */
export function mayCountQuorum(counter: NodeId, coming: readonly NodeId[], run: DecidingRun): boolean {
  const { activity, leader } = run.cluster;
  const tally = leader === null ? null : activity?.progressOf(counter).votes;
  const counted = tally != null && tally.decree >= firstUndecidedSlot(run) ? tally.from : [];
  return new Set([...counted, ...coming]).size >= slotQuorums(run).phase2;
}
