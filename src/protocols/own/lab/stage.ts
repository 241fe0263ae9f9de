/** A stage decides what happens next to the nodes of a user's protocol. The runner around it judges what they do. */
import type { NodeId } from '../../../paxos/ballot.js';
import type { Timer } from '../../../paxos/effect.js';
import type { Assumptions } from '../../../paxos/settings/assumptions.js';
import type { SimulatedNodes, WorldOptions } from '../../../sim/world/nodes.js';
import { createWorld, loopbackPace } from '../../../sim/world/world.js';
import { lastFaultMsOf, type ProtocolFaults } from './protocol-faults.js';
import type { NetworkFaults } from '../../../faults/grammar/fault.js';
import { faultsAfter, networkChangeOf } from '../../../faults/grammar/network-change.js';

export type Stage = {
  readonly nodes: SimulatedNodes;
  /** Whether the run goes on for a while after the nodes have done their work. */
  readonly watchesAfterWork: boolean;
  /** Set if the stage cannot go on as it should. The run then ends as unknown. */
  readonly cutOffReason?: string | null;
  nowMs(): number;
  eventCount(): number;
  /** Returns the time of the next event, or null if there is none. */
  nextAtMs(): number | null;
  /** Runs at most one event. */
  advance(): void;
  /** The time of the last change to the faults; infinite as long as it is not known. */
  lastFaultMs(): number;
  /** The time from which messages and timers come on time, unless the trace shows a fault. Infinite if they never do. */
  fairFromMs(): number;
};

export type StageOptions = WorldOptions & {
  readonly assumptions: Assumptions;
  /** Whether the node has cancelled this timer. */
  isCancelled(node: NodeId, timer: Timer): boolean;
};

/** Starts the nodes in a network with a clock, under faults that happen at given times. */
export function createTimedStage(options: StageOptions, faults: ProtocolFaults): Stage {
  const world = createWorld({ ...options, pace: loopbackPace });
  const lastFaultMs = lastFaultMsOf(faults);
  // A timed fault may have changed a random rule, so what remains is worked out without these.
  const withoutRandomRules = (): void => {
    const changes = faults.events.flatMap(({ action }) => networkChangeOf(action) ?? []);
    const given: NetworkFaults = faults.lasting ?? { rules: [], groups: [] };
    world.setRules(changes.reduce((network, change) => faultsAfter(change, network), given).rules);
  };
  if (faults.rules.length > 0) world.schedule(lastFaultMs, withoutRandomRules);
  return {
    nodes: world.nodes,
    watchesAfterWork: true,
    nowMs: world.nowMs,
    eventCount: world.eventCount,
    nextAtMs: world.nextAtMs,
    advance: world.advance,
    lastFaultMs: () => lastFaultMs,
    fairFromMs: () => 0,
  };
}
