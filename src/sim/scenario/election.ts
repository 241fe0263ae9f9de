/** An election that a command runs: candidate, voters, and what has happened since it began. */
import type { NodeId } from '../../paxos/ballot.js';
import { processKeyOf } from '../world/nodes.js';
import type { Datagram } from '../world/process.js';
import { dropMessage, expirePendingTimer } from '../world/manual-world.js';
import type { ScenarioCluster } from './scenario-world.js';
import type { StepRecord, TraceRecord } from '../../schema/trace.js';
import type { Timer } from '../../paxos/effect.js';

export type ScenarioElection = {
  readonly cluster: ScenarioCluster;
  readonly candidate: NodeId;
  readonly voters: readonly NodeId[];
  /** Length of the trace when the election began. */
  readonly traceStartIndex: number;
};

/** The steps of an election. Each step returns the reason why it failed, or null. */
export type ElectionSteps = {
  readonly voters: readonly NodeId[];
  /** The nodes that may become leader; null if all may. */
  readonly allowedCandidates: readonly NodeId[] | null;
  bootstrap(election: ScenarioElection): string | null;
  campaign(election: ScenarioElection): string | null;
  becomeLeader(election: ScenarioElection): string | null;
};

export const tooFewPromisesReason = ({ cluster, candidate }: ScenarioElection): string =>
  `${cluster.label(candidate)} could not become leader: its ballot did not get promises from a quorum`;

export function dropMessages({ world }: ScenarioCluster, isGone: (datagram: Datagram) => boolean): void {
  for (const datagram of world.inFlight.filter(isGone)) dropMessage(world, datagram);
}

/**
 * Whether the node (by default the candidate) has emitted an effect of this type since the election began. 'scout'
 * means that it started phase 1, and 'adopted' that it became leader.
 */
export const hasEffect = (
  { cluster, candidate, traceStartIndex }: ScenarioElection,
  type: 'scout' | 'adopted' | 'configured',
  node = candidate,
): boolean =>
  cluster.trace
    .slice(traceStartIndex)
    .some((record) => isStepOf(cluster, record, node) && record.effects.some((effect) => effect.type === type));

/** Whether the node currently follows no leader, judging by its last leader change in the trace. */
export function hasNoLeader(cluster: ScenarioCluster, node: NodeId): boolean {
  const last = cluster.trace.findLast(
    (record): record is StepRecord =>
      isStepOf(cluster, record, node) &&
      (record.input.type === 'boot' || record.effects.some(({ type }) => type === 'leader-changed')),
  );
  const word = last?.effects.findLast((effect) => effect.type === 'leader-changed');
  return word === undefined || word.ballot === null;
}

/** Fires the timer of this type. Returns false if the node has none. */
export function expireTimerOfType({ world }: ScenarioCluster, node: NodeId, type: Timer['type']): boolean {
  const next = world.timers.find((pending) => pending.node === node && pending.timer.type === type);
  if (next !== undefined) expirePendingTimer(world, next);
  return next !== undefined;
}

const isStepOf = ({ world }: ScenarioCluster, record: TraceRecord, place: NodeId): record is StepRecord =>
  record.kind === 'step' && processKeyOf(world.nodes, record.node, record.incarnation) === place;
