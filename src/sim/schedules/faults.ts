/**
 * The random faults that all protocols share: restarts, pauses, message loss, cut links and partitions. The seed
 * determines every choice.
 *
 * The faults are temporary: for example, a killed node restarts after a while. While faults are being injected, only
 * safety is checked.
 */
import type { NodeId } from '../../paxos/ballot.js';
import { isolationRules } from '../../faults/rules.js';
import type { Random } from '../../faults/random.js';
import { type BurstLoss, type FaultRule, type FaultSettings, noFault } from '../../faults/settings.js';
import type { Preset } from '../../schema/preset.js';
import { isDown, isUp } from '../world/nodes.js';
import type { NetworkFaultProfile } from './profile.js';
import type { World } from '../world/world.js';

/** The objects that every random fault needs, for all protocols. */
export type FaultContext = {
  readonly world: World;
  readonly random: Random;
  readonly preset: Preset;
  readonly profile: NetworkFaultProfile;
  readonly nodes: readonly NodeId[];
  /** The network fault rules in effect. Each temporary fault adds rules here, and removes them when it ends. */
  rules: readonly FaultRule[];
  partitionGroups: FaultSettings['groups'];
  /** A fixed delay on every link, which stays when the cluster heals. */
  linkDelayMs: number;
};

/** Restarts the node after a random delay, if it is still down. This may happen after fault injection has ended. */
export function scheduleRestart({ world, random, profile }: FaultContext, node: NodeId): void {
  world.schedule(world.nowMs() + random.between(0, profile.restartDelayMaxMs), () => {
    if (isDown(world.nodes, node)) world.act({ type: 'restart', node, wipe: false });
  });
}

const shortBurst: BurstLoss = { enterRatio: 0.05, leaveRatio: 0.3, lossRatio: 1 };
const longBurst: BurstLoss = { enterRatio: 0.02, leaveRatio: 0.1, lossRatio: 0.8 };

/**
 * Returns the network faults for a run: one rule with random rates for all links, plus the profile's fixed rules. The
 * random rule delays each message independently, which also reorders messages.
 */
export function drawFaultRules(random: Random, profile: NetworkFaultProfile): readonly FaultRule[] {
  const rule: FaultRule = {
    ...noFault,
    lossRatio: pick(random, profile.lossRatios),
    duplicateRatio: pick(random, profile.duplicateRatios),
    delayMaxMs: pick(random, profile.delayMaxMsChoices),
    reorderRatio: pick(random, [0, 0, 0, 0.1, 0.3]),
    burst: pick(random, [null, null, null, null, shortBurst, longBurst]),
  };
  return [rule, ...profile.fixedRules];
}

export function setRules(faultContext: FaultContext, rules: readonly FaultRule[]): void {
  setFaults(faultContext, rules, faultContext.partitionGroups);
}

export function setFaults(
  faultContext: FaultContext,
  rules: readonly FaultRule[],
  groups: FaultSettings['groups'],
): void {
  faultContext.rules = rules;
  faultContext.partitionGroups = groups;
  faultContext.world.setFaults(rules, groups);
}

/** Ends all network faults, restarts or resumes `healthyNodes`, and isolates every other node. */
export function healCluster(faultContext: FaultContext, healthyNodes: ReadonlySet<NodeId>): void {
  const { world, nodes, linkDelayMs } = faultContext;
  const delays = linkDelayMs === 0 ? [] : [{ ...noFault, delayMinMs: linkDelayMs, delayMaxMs: linkDelayMs }];
  const outsiders = nodes.filter((node) => !healthyNodes.has(node));
  setFaults(faultContext, [...outsiders.flatMap(isolationRules), ...delays], []);
  for (const node of healthyNodes) {
    if (isDown(world.nodes, node)) world.act({ type: 'restart', node, wipe: false });
    else if (!isUp(world.nodes, node)) world.act({ type: 'resume', node });
  }
}

export function pick<Item>(random: Random, items: readonly Item[]): Item {
  const item = items[random.between(0, items.length - 1)];
  if (item === undefined) throw new RangeError('the simulator tried to pick a random item from an empty list');
  return item;
}

export function cutLinksTemporarily(faultContext: FaultContext, cuts: readonly FaultRule[]): void {
  const { world, random, profile } = faultContext;
  setRules(faultContext, [...faultContext.rules, ...cuts]);
  world.schedule(world.nowMs() + random.between(20, profile.linkCutMaxMs), () => {
    const others = faultContext.rules.filter((rule) => !cuts.includes(rule));
    // Removes the cuts, unless healing the cluster has already removed them.
    if (others.length < faultContext.rules.length) setRules(faultContext, others);
  });
}

export function pauseTemporarily({ world, random }: FaultContext, node: NodeId, pauseMaxMs: number): void {
  world.act({ type: 'pause', node });
  world.schedule(world.nowMs() + random.between(1, pauseMaxMs), () => world.act({ type: 'resume', node }));
}

export function partitionTemporarily(faultContext: FaultContext, groups: FaultSettings['groups']): void {
  const { world, random, profile } = faultContext;
  setFaults(faultContext, faultContext.rules, groups);
  world.schedule(world.nowMs() + random.between(20, profile.partitionMaxMs), () => {
    // Ends the partition only if it still exists. Another partition may have begun, or the cluster may have healed.
    if (faultContext.partitionGroups === groups) setFaults(faultContext, faultContext.rules, []);
  });
}

/**
 * Splits the nodes in `seats` at random into two sides. A node that is not in `seats`, such as a learner or a client,
 * reaches both sides.
 */
export function drawPartition(random: Random, seats: readonly NodeId[]): FaultSettings['groups'] {
  const left = seats.filter(() => random.between(0, 1) === 0);
  return [left, seats.filter((node) => !left.includes(node))];
}
