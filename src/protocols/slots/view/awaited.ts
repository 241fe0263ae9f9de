/** What a request to a log or a broadcast waits for: a leader, its proposal, votes, or the answer. */
import { compareBallots, type NodeId } from '../../../paxos/ballot.js';
import {
  type Awaited,
  type Need,
  needOfAll,
  nodesAs,
  typedCommandOf,
  waitingClients,
} from '../../../views/cluster/awaited.js';
import { logViewOf } from '../../../views/cluster/node-cells.js';
import { type DecidingRun, labelIn } from '../../../views/cluster/outcome.js';
import type { ClientRequest } from '../../../views/requests/request.js';
import { currentConfiguration, isAlive, type NodeView } from '../../../views/trace/node-view.js';
import { acceptedBy, type SlotProposal, votingMembers } from '../../../views/trace/slots.js';
import { formatQuantity, formatThousands } from '../../../views/words/words.js';
import { firstUndecidedSlot, isCutOff, slotQuorums } from './standing.js';

export function slotAwaited(request: ClientRequest | null, run: DecidingRun): Awaited {
  const { leader } = run.cluster;
  const typed = typedCommandOf(request, run);
  const slot = typed?.slot ?? null;
  const openSlot = firstUndecidedSlot(run);
  const isDecided = slot !== null && slot < openSlot;
  const { voters, phase2 } = slotQuorums(run);
  const learners = nodesAs('learner', run);
  const learning: readonly Need[] = learners.length === 0 ? [] : [{ nodes: learners, count: 1, peers: voters }];
  if (isDecided && learners.length > 0) return { stage: 'decided, but no learner has it', needs: learning };
  if (leader === null) return awaitedLeader(run);
  const leading = run.cluster.nodes.get(leader);
  if (!isDecided && leading !== undefined && isCutOff(leading, run))
    return { stage: `awaits an election: the leader ${leading.label} is cut off`, isFailure: true, needs: [] };
  const asking = needOfAll([leader, ...waitingClients(request, run)]);
  if (isDecided || typed?.isRead === true)
    return { stage: `${isDecided ? 'decided' : 'read'}, but no answer yet`, needs: [asking] };
  // Slots are executed in order, so the first open one holds up all later ones.
  const proposal = run.slots.slotAt(openSlot)?.proposals.at(-1);
  if (proposal !== undefined && (typed === null || slot !== null)) {
    const votes = awaitedVotes(proposal, leader, run);
    if (slot === openSlot) return votes;
    // A request without a known slot may have yet to reach the leader.
    const needs = slot === null ? [...votes.needs, asking] : votes.needs;
    return { stage: `slot ${formatThousands(openSlot)}: ${votes.stage}`, needs };
  }
  // A read needs a quorum too: it confirms that the leader still leads.
  const needs = [asking, { nodes: voters, count: phase2, peers: [leader] }, ...learning];
  // A request that is not followed may be decided already.
  const stage = typed === null ? '' : `awaits the leader ${labelIn(run, leader)}`;
  return { stage, needs, remark: request === null ? '' : vainAttemptText(request, run) };
}

function awaitedLeader(run: DecidingRun): Awaited {
  const candidate = [...run.cluster.nodes.values()].find(({ replica }) => replica?.state === 'scouting');
  const isFailure = logViewOf(run).ballot !== null;
  const stage = isFailure ? 'no leader' : 'no leader yet';
  return {
    stage: run.cluster.preset?.trace === 'counters' ? '' : stage,
    isFailure,
    needs: [needOfAll([...nodesAs('proposer', run), ...slotQuorums(run).voters])],
    remark: candidate === undefined ? '' : campaignText(candidate, run),
  };
}

function campaignText({ node, label, ballot }: NodeView, run: DecidingRun): string {
  const tally = run.cluster.activity?.progressOf(node).promises ?? null;
  const count = tally !== null && ballot !== null && compareBallots(tally.ballot, ballot) === 0 ? tally.from.length : 0;
  return `${label} has ${count} of ${formatQuantity(slotQuorums(run).phase1, 'promise')}`;
}

function awaitedVotes(proposal: SlotProposal, leader: NodeId, run: DecidingRun): Awaited {
  const { voters, phase2 } = slotQuorums(run);
  const configuration = currentConfiguration(logViewOf(run));
  const counted = configuration === null ? acceptedBy(proposal) : votingMembers(proposal.voters, configuration);
  const missing = voters.filter((node) => !counted.includes(node));
  const count = voters.length - missing.length;
  const links = { peers: [leader], types: ['slot-accept', 'slot-accepted', 'broadcast-accepted'] } as const;
  if (count >= phase2)
    return {
      stage: `${labelIn(run, leader)} has yet to get the votes`,
      needs: [needOfAll([leader]), { nodes: voters, count: phase2, ...links }],
    };
  return {
    stage: `${count} of ${formatQuantity(phase2, 'vote')}`,
    needs: [needOfAll([leader]), { nodes: missing, count: phase2 - count, ...links }],
  };
}

/** A log's client asks one replica at a time, and nobody tells it of a new leader. */
function vainAttemptText({ client, askedAtMs }: ClientRequest, run: DecidingRun): string {
  const attempt = [...(run.cluster.activity?.flights() ?? [])].findLast(
    ({ key, message, sentAtMs }) =>
      key.from === client && sentAtMs >= askedAtMs && (message.type === 'client-request' || message.type === 'read'),
  );
  const asked = attempt && run.cluster.nodes.get(attempt.to);
  return asked === undefined || isAlive(asked) ? '' : `${labelIn(run, client)} tried ${asked.label}, which is down`;
}
