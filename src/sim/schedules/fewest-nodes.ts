/**
 * The last phase of a randomized test. The random faults end, and some nodes stop for good. The other nodes may
 * restart, and must then answer every client. All links between them work.
 *
 * A node stops either at a random time, or right after an event such as an election. Stopping it after an event leaves
 * half-done work, which the other nodes must finish.
 */
import { isolationRules } from '../../faults/rules.js';
import type { NodeId } from '../../paxos/ballot.js';
import type { Random } from '../../faults/random.js';
import { isDown, isUp } from '../world/nodes.js';
import { pick, type FaultContext, setFaults } from './faults.js';

/**
 * The surviving nodes must answer every request within this much virtual time. The limit is many times longer than any
 * timeout of the protocol.
 */
export const survivorRecoveryMaxMs = 120_000;

/** Upper limit for the random delay before a node restarts. */
const restartDelayMaxMs = 1500;
/** Upper limit for the random delay before the next node is stopped for good. */
const stopDelayMaxMs = 2500;

type StopOptions = {
  readonly survivors: ReadonlySet<NodeId>;
  /** If true, a node that is already down stays down, unless it is in `survivors`. */
  readonly leavesNodesDown?: boolean;
  /** Whether the test may restart this running node. */
  mayRestart(node: NodeId): boolean;
  /**
   * Counters of events, such as elections. `stopNodesExcept` may wait for a counter to change, so that it stops a node
   * right after such an event.
   */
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
  // Kills the stopped nodes again, in case a restart scheduled by an earlier random fault has revived them.
  for (const node of gone) if (!isDown(world.nodes, node)) world.act({ type: 'kill', node });
}

const eventsMax = 100_000;

/**
 * Waits before the next node is stopped. The wait is chosen at random: zero, a random delay, or until an event such as
 * an election occurs.
 */
function waitBeforeStop({ world }: FaultContext, random: Random, eventCounters: readonly (() => number)[]): void {
  const how = random.between(0, 1 + 2 * eventCounters.length);
  if (how === 0) return;
  const limits = { atMs: world.nowMs() + random.between(0, stopDelayMaxMs), events: world.eventCount() + eventsMax };
  const count = how === 1 ? () => 0 : (eventCounters[(how - 2) >> 1] ?? (() => 0));
  const before = count();
  world.runUntil(() => count() > before, limits);
}
