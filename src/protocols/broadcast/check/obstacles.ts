/** Finds out why an atomic broadcast makes no progress, or why a learner stays behind. */
import type { TraceRecord } from '../../../schema/trace.js';
import type { ClusterView } from '../../../views/trace/node-view.js';
import type { Obstacle } from '../../../checker/verdict/obstacle.js';
import {
  barrierBetween,
  intactAmong,
  labelInView,
  labelsOf,
  unavailableAmong,
} from '../../../checker/blocked/obstacles.js';
import type { MulticastSettings } from '../../../paxos/settings/groups.js';
import type { ObstacleContext } from '../../../checker/protocol-checks.js';
import { forkInto } from '../../../views/trace/fork.js';
import { SlotObstacles, statusOf, membersReachedBy, canReachEachOther } from '../../slots/check/slot-obstacles.js';
import { multicastSettingsOf, type Role } from '../../../paxos/layout.js';

export class BroadcastObstacles {
  private slots = new SlotObstacles('decide');

  fork(): BroadcastObstacles {
    return forkInto(new BroadcastObstacles(), this);
  }

  fold(record: TraceRecord): void {
    this.slots.fold(record);
  }

  obstacle(view: ClusterView, context: ObstacleContext): Obstacle | null {
    return this.slots.obstacle(
      view,
      ({ configuration }) => this.#obstacle(view, multicastSettingsOf(configuration), context),
      context,
    );
  }

  #obstacle(view: ClusterView, multicast: MulticastSettings, { clients }: ObstacleContext): Obstacle | null {
    const isHeard = [...view.nodes.values()].some(({ processState }) => processState !== 'unheard');
    if (!isHeard) return { kind: 'no-node-reports' };
    return this.#missingNodes(view, multicast) ?? this.slots.duel(view, clients) ?? this.slots.missingLeader();
  }

  /**
   * Explains why an atomic broadcast makes no progress: there are too few acceptors for a quorum, there is no proposer,
   * or no proposer reaches a quorum. Acceptors need not reach each other.
   */
  #missingNodes(view: ClusterView, { acceptorsMax }: MulticastSettings): Obstacle | null {
    const { nodes, logView, faultSettings } = view;
    const nodesWithRole = (role: Role) =>
      [...nodes.values()].filter(({ roles }) => roles.includes(role)).map(({ node }) => ({ node, disk: null }));
    const members = this.slots.configurations.at(-1)?.members ?? nodesWithRole('acceptor');
    const acceptors = members.map((member) => statusOf(view, member));
    const proposers = nodesWithRole('proposer').map((proposer) => statusOf(view, proposer));
    const able = acceptors.filter(({ why }) => why === null);
    const quorum = logView?.settings.quorums.phase2 ?? 1;
    if (able.length < quorum) {
      const unavailable = unavailableAmong(acceptors);
      return {
        kind: 'too-few-broadcast-acceptors',
        unavailable,
        able: able.length,
        total: acceptorsMax,
        needed: quorum,
      };
    }
    const ableProposers = proposers.filter(({ why }) => why === null);
    if (ableProposers.length === 0) return { kind: 'no-broadcast-proposer', unavailable: unavailableAmong(proposers) };
    if (faultSettings === null || faultSettings.rules.length + faultSettings.groups.length === 0) return null;
    const reach = ableProposers.map((proposer) => ({
      label: proposer.label,
      reaches: labelsOf(able.filter(({ node }) => canReachEachOther(faultSettings, proposer.node, node))),
    }));
    if (reach.some(({ reaches }) => reaches.length >= quorum)) return null;
    const barrier = barrierBetween(faultSettings, intactAmong(proposers), intactAmong(acceptors));
    return { kind: 'broadcast-proposers-separated', barrier, reach, total: acceptorsMax, needed: quorum };
  }

  /**
   * Explains how the network keeps a running learner of an atomic broadcast from a slot that another learner has
   * applied. A learner fetches missed decisions from any one acceptor. But it first needs the configuration, and takes
   * that only from a quorum of answers to its own probe.
   */
  laggingLearner(view: ClusterView): Obstacle | null {
    const { faultSettings, nodes, logView, preset } = view;
    const members = this.slots.configurations.at(-1)?.members;
    if (preset?.trace === 'counters') return null;
    if (faultSettings === null || logView === null || members === undefined) return null;
    const able = members.filter((member) => statusOf(view, member).why === null);
    const quorum = logView.settings.quorums.phase2;
    for (const { node, label, roles, processState, replica } of nodes.values()) {
      const slot = (replica?.lastAppliedSlot ?? -1) + 1;
      if (!roles.includes('learner') || processState !== 'up' || slot >= this.slots.nextSlot) continue;
      const reached = membersReachedBy(faultSettings, node, able);
      if (reached.length === able.length) continue;
      const hasDecision = reached.some((acceptor) => (nodes.get(acceptor)?.replica?.decidedBelow ?? 0) > slot);
      const barrier = barrierBetween(faultSettings, [{ node }], able);
      if (!hasDecision) return { kind: 'learner-lacks-decision', barrier, learner: label, slot };
      if (slot > 0 || reached.length >= quorum) continue;
      const reaches = reached.map((acceptor) => labelInView(view, acceptor));
      return { kind: 'learner-lacks-configuration', barrier, learner: label, reaches, needed: quorum };
    }
    return null;
  }
}
