/** What the log and the broadcast both need to know to say why no slot is decided: leaders and members. */
import type { FaultSettings } from '../../../faults/settings.js';
import type { NodeId } from '../../../paxos/ballot.js';
import { type MemberConfiguration, nodeOfMemberId } from '../../../paxos/members.js';
import type { ProtocolEventsRecord, ProcessRecord, StepRecord, TraceRecord } from '../../../schema/trace.js';
import type { ClusterView, NodeView } from '../../../views/trace/node-view.js';
import type { Obstacle, Unavailability } from '../../../checker/verdict/obstacle.js';
import { allMessagesLost, duel, labelInView } from '../../../checker/blocked/obstacles.js';
import type { ObstacleContext } from '../../../checker/protocol-checks.js';
import { forkInto } from '../../../views/trace/fork.js';
import type { Preset } from '../../../schema/preset.js';
import { canReach } from '../../../faults/rules.js';

/** We report duelling leaders after this many pre-emptions with no slot applied in between. One or two are normal. */
const duelPreemptionsMin = 4;

export class SlotObstacles {
  /**
   * All known configurations, oldest first. The old ones still matter. Suppose that every replica that applied slot 7
   * is down. A new leader must then run Paxos for slot 7 again, and needs a quorum of the configuration that slot 7
   * had.
   */
  configurations: readonly MemberConfiguration[] = [];
  /** The first slot that no replica has applied, according to the records. */
  nextSlot = 0;
  /** One above the highest slot that any node of an atomic broadcast has decided. */
  private decidedEndSlot = 0;
  private preemptions = 0;
  private ballots = 0;
  private rivals = new Set<NodeId>();
  private hasLeader = false;

  constructor(private readonly duelEndsWith: 'applied' | 'decide') {}

  /** Returns an independent copy. */
  fork(): SlotObstacles {
    return forkInto(new SlotObstacles(this.duelEndsWith), this);
  }

  fold(record: TraceRecord): void {
    if (record.kind === 'step') this.#step(record);
    else if (record.kind === 'facts') this.#facts(record);
    // A leader that a fault has replaced is pre-empted when it returns. That is no duel, however often it happens.
    else if (record.kind === 'faults' || record.kind === 'process') this.#endDuel();
  }

  /**
   * Returns the reason why the cluster makes no progress, or null. `ofProtocol` finds the protocol's own reasons. At
   * trace level `counters`, the records do not show those.
   */
  obstacle(
    view: ClusterView,
    ofProtocol: (preset: Preset) => Obstacle | null,
    { clients, held }: ObstacleContext,
  ): Obstacle | null {
    const { preset } = view;
    return (
      allMessagesLost(view) ??
      (preset === null || preset.trace === 'counters' ? null : ofProtocol(preset)) ??
      // The trace level `counters` hides whether a client waits.
      (clients.length > 0 || preset?.trace === 'counters' ? held() : null)
    );
  }

  #step({ node, effects }: StepRecord): void {
    for (const effect of effects) {
      if (effect.type === 'applied') this.#applied(effect.decree);
      else if (effect.type === 'decide' && this.duelEndsWith === 'decide') this.#decided(effect.decree);
      else if (effect.type === 'snapshot') this.#applied(effect.decree - 1);
      else if (effect.type === 'configured') this.#configured(effect.configuration);
      else if (effect.type === 'adopted') this.hasLeader = true;
      else if (effect.type === 'scout') this.ballots++;
      else if (effect.type === 'preempted') this.#preempted(node, nodeOfMemberId(effect.by.node));
    }
  }

  #facts({ facts }: ProtocolEventsRecord): void {
    for (const fact of facts) {
      if (fact.type === 'applied') this.#applied(fact.slot);
      else if (fact.type === 'configured') this.#configured(fact.configuration);
      else if (fact.type === 'adopted') this.hasLeader = true;
    }
  }

  #applied(slot: number): void {
    if (slot < this.nextSlot) return;
    this.nextSlot = slot + 1;
    this.hasLeader = true; // An applied slot proves that a leader was elected, even if the trace lacks the election.
    this.#endDuel();
  }

  /**
   * Ends a duel when an atomic broadcast decides a new slot. Only learners apply slots there, and the leaders can make
   * progress while every learner is down or cut off.
   */
  #decided(slot: number): void {
    if (slot < this.decidedEndSlot) return;
    this.decidedEndSlot = slot + 1;
    this.#endDuel();
  }

  #endDuel(): void {
    this.preemptions = 0;
    this.ballots = 0;
    this.rivals.clear();
  }

  #configured(configuration: MemberConfiguration): void {
    this.configurations = withConfiguration(this.configurations, configuration);
  }

  #preempted(node: NodeId, by: NodeId): void {
    this.preemptions++;
    this.rivals.add(node);
    this.rivals.add(by);
  }

  /** No slot is stuck unless a client waits. */
  duel(view: ClusterView, waitingClients: readonly NodeId[]): Obstacle | null {
    if (waitingClients.length === 0 || this.preemptions < duelPreemptionsMin) return null;
    return duel(view, this.nextSlot, this.rivals, this.ballots);
  }

  missingLeader(): Obstacle | null {
    return this.hasLeader ? null : { kind: 'no-leader' };
  }
}

type Configurations = readonly MemberConfiguration[];

export const withConfiguration = (known: Configurations, configuration: MemberConfiguration): Configurations =>
  (known.at(-1)?.number ?? -1) >= configuration.number ? known : [...known, configuration];

/** Returns the configurations that are still needed: the one for slot `next`, and all later ones. */
export const configurationsInUse = (known: Configurations, next: number): Configurations =>
  known.filter((_, index) => (known[index + 1]?.from ?? next + 1) > next);

export function statusOf(view: ClusterView, { node, disk }: { readonly node: NodeId; readonly disk: string | null }) {
  return { node, label: labelInView(view, node), why: unavailableReason(view.nodes.get(node), disk) };
}

export function unavailableReason(node: NodeView | undefined, disk: string | null): Unavailability | null {
  if (node?.processState === 'later') return 'not-started';
  if (node?.processState === 'unheard') return 'not-reporting';
  if (
    node === undefined ||
    (node.processState !== 'up' && node.processState !== 'starting' && node.processState !== 'paused')
  ) {
    return 'down';
  }
  if (node.processState === 'paused') return 'paused';
  if (node.lossRatio >= 1) return 'cut-off';
  const runsOn = node.replica?.diskId ?? disk;
  return disk !== null && runsOn !== disk ? 'wrong-disk' : null;
}

/** Returns the members that can exchange messages with the node, including the node itself. */
export function membersReachedBy(
  settings: FaultSettings,
  node: NodeId,
  able: readonly { readonly node: NodeId }[],
): readonly NodeId[] {
  return able.map((other) => other.node).filter((other) => canReachEachOther(settings, node, other));
}

/** Whether messages arrive in both directions. */
export const canReachEachOther = (settings: FaultSettings, one: NodeId, other: NodeId): boolean =>
  one === other || (canReach(settings, one, other) && canReach(settings, other, one));

export const hasEnded = ({ event }: ProcessRecord): boolean =>
  event.type === 'exited' || event.type === 'not-reporting';
