/**
 * The final phase of a schedule: no new faults happen, but some nodes stop for good. The survivors continue over
 * perfect links, some of them after a restart. They must still answer every client.
 *
 * A node is stopped at a random moment, or right after an event such as an election. The second case tests whether the
 * survivors depend on what the stopped node did last.
 */
import { isolationRules } from '../../faults/rules.js';
import type { NodeId } from '../../paxos/ballot.js';
import type { Random } from '../../faults/random.js';
import { isDown, isUp } from '../world/nodes.js';
import { pick, type FaultContext, setFaults } from './faults.js';

/** Maximum virtual time until every request is answered. It is many times longer than any timeout. */
export const survivorRecoveryMaxMs = 120_000;

/** Upper limits for two random delays: until a node restarts, and until the next node is stopped for good. */
const restartDelayMaxMs = 1500;
const stopDelayMaxMs = 2500;

type StopOptions = {
  readonly survivors: ReadonlySet<NodeId>;
  /**
   * Applies to nodes that must stop for good and are already down. If true, they simply stay down. If false, they are
   * started once more and then stopped.
   */
  readonly leavesNodesDown?: boolean;
  /** Whether this node, which is up, may be restarted. */
  mayRestart(node: NodeId): boolean;
  /** Counters of events, such as elections. A node may be stopped right after one of the counters goes up. */
  readonly eventCounters: readonly (() => number)[];
};

export function stopNodesExcept(faultContext: FaultContext, random: Random, stopOptions: StopOptions): void {
  const { survivors, mayRestart, eventCounters, leavesNodesDown = false } = stopOptions;
  const { world, nodes } = faultContext;
  const gone = new Set<NodeId>();
  setFaults(faultContext, [], []);
  const restarting = pick(random, [0, 50, 100]);
  for (const node of nodes) {
    if (!isDown(world.nodes, node)) {
      world.act({ type: 'plan-crash', node, crash: null });
      if (!isUp(world.nodes, node)) world.act({ type: 'resume', node });
      if (!mayRestart(node) || random.between(1, 100) > restarting) continue;
    } else if (leavesNodesDown && !survivors.has(node)) continue;
    world.schedule(world.nowMs() + random.between(0, restartDelayMaxMs), () => {
      if (!gone.has(node)) world.act({ type: 'restart', node, wipe: false });
    });
  }
  const leaving = nodes.filter((node) => !survivors.has(node));
  while (leaving.length > 0) {
    const [node] = leaving.splice(random.between(0, leaving.length - 1), 1);
    if (node === undefined) break;
    waitBeforeStop(faultContext, random, eventCounters);
    gone.add(node);
    world.act({ type: 'kill', node });
    setFaults(faultContext, [...faultContext.rules, ...isolationRules(node)], []);
  }
  const end = world.nowMs() + Math.max(restartDelayMaxMs, faultContext.profile.restartDelayMaxMs);
  world.runUntil(() => false, { atMs: end, events: world.eventCount() + eventsMax });
  for (const node of survivors) if (isDown(world.nodes, node)) world.act({ type: 'restart', node, wipe: false });
  // An earlier random fault may have scheduled a restart, so some nodes in `gone` may be running again.
  for (const node of gone) if (!isDown(world.nodes, node)) world.act({ type: 'kill', node });
}

const eventsMax = 100_000;

/** Waits for a random time, or for the next event of a random kind, or does not wait. */
function waitBeforeStop({ world }: FaultContext, random: Random, eventCounters: readonly (() => number)[]): void {
  const how = random.between(0, 1 + 2 * eventCounters.length);
  if (how === 0) return;
  const limits = { atMs: world.nowMs() + random.between(0, stopDelayMaxMs), events: world.eventCount() + eventsMax };
  const count = how === 1 ? () => 0 : (eventCounters[(how - 2) >> 1] ?? (() => 0));
  const before = count();
  world.runUntil(() => count() > before, limits);
}
