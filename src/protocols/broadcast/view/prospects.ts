/** What the learners of a broadcast can still print under the faults in force. */
import { maxOf } from '../../../collections/long-lists.js';
import { isSameBallot, type NodeId } from '../../../paxos/ballot.js';
import { nodesAs, type Prospects, typedCommandOf, waitingClients } from '../../../views/cluster/awaited.js';
import { type Links, onTheirWay, type SentVote, votesOnTheirWay } from '../../../views/cluster/links.js';
import { logViewOf } from '../../../views/cluster/node-cells.js';
import type { DecidingRun } from '../../../views/cluster/outcome.js';
import { currentProposal, leaderOfBallot } from '../../../views/trace/slots.js';
import { ableVoters, appliedBelow, arrivingVoters, mayCountQuorum, mayLead } from '../../slots/view/prospects.js';
import { firstUndecidedSlot, slotQuorums } from '../../slots/view/standing.js';

export const broadcastProspects: Prospects = {
  mayAnswer(request, run, links) {
    const learners = nodesAs('learner', run);
    const proposers = nodesAs('proposer', run);
    const printedBelow = maxOf(
      learners.map((node) => appliedBelow(node, run)),
      0,
    );
    const typed = typedCommandOf(request, run);
    const isProposed = typed === null ? (run.slots.lastSlot ?? -1) >= printedBelow : typed.slot !== null;
    // A learner that catches up may already hold the votes for later slots.
    const mayCatchUp = (learner: NodeId): boolean =>
      mayFetch({ learner, from: acceptorsToKnow(appliedBelow(learner, run), run, links) }, run, links);
    if (isProposed && learners.some(mayCatchUp)) return true;
    const slot = typed === null ? printedBelow : typed.slot;
    if (slot !== null && isAboutToDeliver(slot, run, links)) return true;
    const clients = waitingClients(request, run);
    const getsValue = (leader: NodeId): boolean =>
      proposers.some(
        (via) => links.passes(via, leader, 'submit') && clients.some((client) => links.passes(client, via, 'submit')),
      );
    return proposers.some(
      (node) => mayLead(node, run, links) && (isProposed || getsValue(node)) && mayDeliver(node, run, links),
    );
  },

  leftBehind(run, links) {
    const from = ableVoters(run);
    const lastSlot = logViewOf(run).lastDecidedSlot ?? -1;
    const leaders = nodesAs('proposer', run).filter((node) => mayLead(node, run, links));
    return nodesAs('learner', run).filter((learner) => {
      const slot = appliedBelow(learner, run);
      if (slot > lastSlot) return false;
      // Slots are decided in any order, so the one that it awaits may still be under way.
      const isUnderWay = slot >= firstUndecidedSlot(run);
      if (isUnderWay && leaders.some((leader) => learnersReachedBy(leader, run, links).includes(learner))) return false;
      const isElecting = leaders.length > 0 && run.cluster.leader === null;
      return !mayFetch({ learner, from: isElecting ? from : acceptorsToKnow(slot, run, links) }, run, links);
    });
  },
};

/** Whether the votes that are on their way bring the slot to a learner, directly or through its leader. */
function isAboutToDeliver(slot: number, run: DecidingRun, links: Links): boolean {
  const counters = (leader: NodeId): readonly NodeId[] => [leader, ...nodesAs('learner', run)];
  const sent = votesOnTheirWay({ type: 'broadcast-accepted', voters: ableVoters(run), counters }, run, links);
  const isDecided = nodesAs('proposer', run).some((counter) => completesQuorum({ counter, slot }, sent, run, links));
  if (run.cluster.learnedValues?.hasLearnedLines === false) return isDecided;
  return nodesAs('learner', run).some((learner) => {
    if (isDecided && mayFetch({ learner, from: ableVoters(run) }, run, links)) return true;
    // A learner prints the slots in order.
    let next = appliedBelow(learner, run);
    while (next <= slot && completesQuorum({ counter: learner, slot: next }, sent, run, links)) next++;
    return next > slot;
  });
}

type Count = { readonly counter: NodeId; readonly slot: number };

/** A vote has only the digest of its value, so the counter also needs the leader's proposal. */
function completesQuorum({ counter, slot }: Count, sent: readonly SentVote[], run: DecidingRun, links: Links): boolean {
  const view = run.slots.slotAt(slot);
  const proposal = view && currentProposal(view);
  const arriving = arrivingVoters({ counter, slot }, sent, run);
  if (proposal === null || arriving.length === 0 || !links.runs(counter)) return false;
  const leader = leaderOfBallot(proposal.ballot);
  const { votes: tally, heardOffer: heard } = run.cluster.activity?.progressOf(counter) ?? {};
  const offers = [
    ...(heard == null ? [] : [heard]),
    ...onTheirWay(['slot-accept'], run).filter(({ to }) => to === counter),
  ];
  const hasValue = offers.some(
    ({ first, count, ballot }) => first <= slot && slot < first + count && isSameBallot(ballot, proposal.ballot),
  );
  const counted = tally != null && tally.decree >= slot ? tally.from : [];
  const coming = comingVoters({ leader, counter }, run, links);
  return (
    (hasValue || links.isOpen(leader, counter, 'slot-accept')) &&
    new Set([...counted, ...arriving, ...coming]).size >= slotQuorums(run).phase2
  );
}

/** The acceptors that know the slot's decision, or can hear it from a leader or from each other. */
function acceptorsToKnow(slot: number, run: DecidingRun, links: Links): readonly NodeId[] {
  const { nodes, preset } = run.cluster;
  const acceptors = ableVoters(run);
  if (slot >= firstUndecidedSlot(run)) return [];
  // A summary trace does not say what an acceptor knows.
  if ((preset?.trace ?? 'steps') !== 'steps') return acceptors;
  const leaders = nodesAs('proposer', run).filter((node) => nodes.get(node)?.replica?.state === 'leading');
  const first = acceptors.filter(
    (node) =>
      (nodes.get(node)?.replica?.decidedBelow ?? 0) > slot ||
      leaders.some((leader) => links.passes(leader, node, 'heartbeat')),
  );
  return acceptors.filter((node) => first.some((other) => links.passes(other, node, 'decisions')));
}

type Fetch = { readonly learner: NodeId; readonly from: readonly NodeId[] };

/** One acceptor is enough for a decision. But a learner takes its first configuration only from a quorum. */
function mayFetch({ learner, from }: Fetch, run: DecidingRun, links: Links): boolean {
  const isConfigured =
    appliedBelow(learner, run) > 0 ||
    run.cluster.nodes.get(learner)?.replica?.configurationNumber != null ||
    ableVoters(run).filter((node) => links.answers(learner, node, ['acceptor-probe', 'acceptor-status'])).length >=
      slotQuorums(run).phase2;
  return isConfigured && from.some((node) => links.answers(learner, node, ['catch-up', 'decisions']));
}

function mayDeliver(leader: NodeId, run: DecidingRun, links: Links): boolean {
  // Without the learners' output, the leader's acknowledgement counts as the answer.
  if (run.cluster.learnedValues?.hasLearnedLines === false) return mayCount({ leader, counter: leader }, run, links);
  return learnersReachedBy(leader, run, links).length > 0;
}

/** Learners count the votes themselves, or fetch what the leader has decided. */
function learnersReachedBy(leader: NodeId, run: DecidingRun, links: Links): readonly NodeId[] {
  const from = ableVoters(run);
  const mayDecide = mayCount({ leader, counter: leader }, run, links);
  return nodesAs('learner', run).filter(
    (learner) =>
      mayCount({ leader, counter: learner }, run, links) || (mayDecide && mayFetch({ learner, from }, run, links)),
  );
}

type Counting = { readonly leader: NodeId; readonly counter: NodeId };

function mayCount({ leader, counter }: Counting, run: DecidingRun, links: Links): boolean {
  const coming = comingVoters({ leader, counter }, run, links);
  return links.passes(leader, counter, 'slot-accept') && mayCountQuorum(counter, coming, run);
}

const comingVoters = ({ leader, counter }: Counting, run: DecidingRun, links: Links): readonly NodeId[] =>
  ableVoters(run).filter(
    (node) => links.passes(leader, node, 'slot-accept') && links.passes(node, counter, 'broadcast-accepted'),
  );
