/** Finds out why the current decree is not decided. */
import { isSameProposal } from '../../../paxos/ballot.js';
import { singleDecreeQuorums } from '../../../paxos/configuration.js';
import type { Role } from '../../../paxos/layout.js';
import { majorityQuorums, type QuorumSizes } from '../../../paxos/quorum.js';
import { lacksRule } from '../../../views/cluster/lacks-rule.js';
import type { ClusterView, NodeView } from '../../../views/trace/node-view.js';
import type { Obstacle, Unavailability, UnavailableNode } from '../../../checker/verdict/obstacle.js';
import {
  allMessagesLost,
  barrierBetween,
  duel,
  intactAmong,
  labelsOf,
  separationOf,
  unavailableAmong,
} from '../../../checker/blocked/obstacles.js';
import type { ObstacleContext, ObstacleFinder } from '../../../checker/protocol-checks.js';
import { canReach } from '../../../faults/rules.js';
import type { DecreeWork } from './work.js';

/** It needs no state of its own: the view and the decree's work have it all. */
export const decreeObstacles: ObstacleFinder = {
  fork: () => decreeObstacles,
  fold() {},
  obstacle(view, context) {
    if (view.chosenProposal === null) return obstacleToChoice(view, context);
    if (undecidedNodes(view).length === 0) return null;
    const chosen = view.chosenProposal.value;
    // A broken node may take a value as decided that is not chosen. Nobody should learn it, so nobody waits for it.
    if (lacksRule(view.preset) && (context.work as DecreeWork).chosenValue !== chosen) return null;
    if (decidedNodes(view).length > 0) return undeliveredDecision(view, chosen);
    const cause = obstacleToChoice(view, context);
    return cause === null ? null : { kind: 'chosen-unlearned', chosen, cause };
  },
};

const obstacleToChoice = (view: ClusterView, { work, held }: ObstacleContext): Obstacle | null =>
  allMessagesLost(view) ?? missingRole(view) ?? separation(view) ?? held() ?? contest(view, work as DecreeWork);

/**
 * Explains why nothing is decided although all needed nodes are available. The possible reasons are:
 * - The leader election has no winner yet.
 * - No client or proposer has a value to propose.
 * - The proposers keep pre-empting each other.
 */
function contest(view: ClusterView, work: DecreeWork): Obstacle | null {
  if (view.leader === null) return { kind: 'no-winner' };
  const hasValue = [...view.nodes.values()].some(
    (node) => work.holders.has(node.node) && unavailableReason(node, false) === null,
  );
  if (work.chosenValue === null && view.chosenProposal === null && !hasValue) return missingValue(view);
  return work.isDuelling ? duel(view, null, work.rivals, work.ballots) : null;
}

/** Returns the learners and clients that do not know the decision. */
const undecidedNodes = ({ nodes }: ClusterView): readonly NodeView[] =>
  [...nodes.values()].filter(
    ({ roles, decidedProposal }) => decidedProposal === null && (roles.includes('learner') || roles.includes('client')),
  );

/** Returns the nodes that know the decision and answer questions about it. */
const decidedNodes = ({ nodes }: ClusterView): readonly NodeView[] =>
  [...nodes.values()].filter(
    (node) =>
      node.decidedProposal !== null &&
      isLive(node) &&
      (node.roles.includes('learner') || node.roles.includes('proposer')),
  );

const quorumsOf = ({ preset }: ClusterView): QuorumSizes =>
  preset === null ? majorityQuorums(1) : singleDecreeQuorums(preset.configuration);

/** Says that too few acceptors are available for a quorum, or that no proposer or no learner is available. */
function missingRole(view: ClusterView): Obstacle | null {
  const acceptors = nodesWithRole(view, 'acceptor');
  const silent = acceptors.filter((node) => unavailableReason(node, true) !== null);
  const { phase2 } = quorumsOf(view);
  const answering = acceptors.length - silent.length;
  if (answering < phase2) {
    const unavailable = unavailableNodes(silent, true);
    return { kind: 'too-few-acceptors', unavailable, able: answering, total: acceptors.length, needed: phase2 };
  }
  const proposers = nodesWithRole(view, 'proposer');
  if (proposers.every((node) => unavailableReason(node, true) !== null)) {
    // A learner needs no proposer if it can ask a quorum that holds one vote.
    const votes = acceptors.flatMap((node) => (silent.includes(node) ? [] : (node.acceptedProposal ?? [])));
    const isLearnable = votes.some((vote) => votes.filter((each) => isSameProposal(each, vote)).length >= phase2);
    const learner = isLearnable ? missingLearner(view, null) : null;
    return learner ?? { kind: 'no-proposer', unavailable: unavailableNodes(proposers, true) };
  }
  // A running client can get the decision directly from the proposers, without a learner. So unavailable learners block
  // nothing while a client is available.
  const isSilent = (node: NodeView): boolean => unavailableReason(node, false) !== null;
  return nodesWithRole(view, 'client').every(isSilent) ? missingLearner(view, null) : null;
}

function missingLearner(view: ClusterView, chosen: string | null): Obstacle | null {
  const learners = nodesWithRole(view, 'learner');
  if (learners.length === 0 || learners.some((node) => unavailableReason(node, false) === null)) return null;
  return { kind: 'no-learner', chosen, unavailable: unavailableNodes(learners, false) };
}

/** Explains how a partition or cut links prevent a decision. Returns null if they do not prevent it. */
function separation(view: ClusterView): Obstacle | null {
  const { faultSettings } = view;
  if (faultSettings === null || faultSettings.rules.length + faultSettings.groups.length === 0) return null;
  const able = (role: Role, needsSeat: boolean): readonly NodeView[] =>
    nodesWithRole(view, role).filter((node) => unavailableReason(node, needsSeat) === null);
  const acceptorCount = nodesWithRole(view, 'acceptor').length;
  const intact = (role: Role) =>
    intactAmong(
      nodesWithRole(view, role).map((each) => ({
        node: each.node,
        label: each.label,
        why: unavailableReason(each, true),
      })),
    );
  return separationOf(faultSettings, {
    proposers: able('proposer', true),
    acceptors: able('acceptor', true),
    learners: able('learner', false),
    clients: able('client', false),
    quorumBarrier: barrierBetween(faultSettings, intact('proposer'), intact('acceptor')),
    acceptorCount,
    quorum: quorumsOf(view).phase2,
  });
}

/** Explains why no value was submitted. */
function missingValue(view: ClusterView): Obstacle | null {
  const clients = nodesWithRole(view, 'client');
  if (clients.every((node) => unavailableReason(node, false) !== null)) {
    return clients.length === 0
      ? { kind: 'no-client' }
      : { kind: 'no-value', unavailable: unavailableNodes(clients, false) };
  }
  const plans = view.preset?.clients ?? [];
  const hasValue = (node: NodeView): boolean =>
    unavailableReason(node, false) === null &&
    !node.isPresetValueWithheld &&
    plans.some((plan) => plan.node === node.node && plan.value !== null);
  return clients.some(hasValue) ? null : { kind: 'no-value', unavailable: [] };
}

/** Names the nodes that cannot learn the chosen value, and says why. */
function undeliveredDecision(view: ClusterView, chosen: string): Obstacle | null {
  const waiting = undecidedNodes(view);
  const unreached = waiting.filter((node) => node.processState === 'paused' || (isLive(node) && node.lossRatio >= 1));
  if (view.lossRatio >= 1 && waiting.some(isLive)) return { kind: 'decision-lost', chosen };
  if (unreached.length > 0)
    return { kind: 'decision-undelivered', chosen, unavailable: unavailableNodes(unreached, false) };
  const { faultSettings } = view;
  const learners = missingLearner(view, chosen);
  const hasLearned = nodesWithRole(view, 'learner').some(({ decidedProposal }) => decidedProposal !== null);
  if (learners !== null && !hasLearned) return learners;
  const knowing = decidedNodes(view);
  const parted = waiting.filter(
    (node) =>
      isLive(node) &&
      faultSettings !== null &&
      !knowing.some((other) => canReach(faultSettings, other.node, node.node)),
  );
  return parted.length === 0 ? null : { kind: 'decision-separated', chosen, nodes: labelsOf(parted) };
}

const isLive = (node: NodeView): boolean => node.processState === 'up' || node.processState === 'starting';

const nodesWithRole = (view: ClusterView, role: Role): readonly NodeView[] =>
  [...view.nodes.values()].filter((node) => node.roles.includes(role));

/**
 * Returns why a node is unavailable, or null if it is available. If `needsSeat` is set, the node must be able to vote
 * or propose, which rules out a node that has lost its disk.
 */
function unavailableReason(node: NodeView, needsSeat: boolean): Unavailability | null {
  if (node.processState === 'paused') return 'paused';
  if (!isLive(node)) return 'down';
  if (node.lossRatio >= 1) return 'cut-off';
  return needsSeat && node.mustAbstain ? 'abstains' : null;
}

const unavailableNodes = (nodes: readonly NodeView[], needsSeat: boolean): readonly UnavailableNode[] =>
  unavailableAmong(nodes.map((node) => ({ label: node.label, why: unavailableReason(node, needsSeat) })));
