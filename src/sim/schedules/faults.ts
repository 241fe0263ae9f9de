/**
 * Injects random faults: kills, restarts, wiped disks, pauses, message loss, cut links and partitions. Extra proposals
 * and new decrees are mixed in, and the seed determines every choice.
 *
 * The faults are temporary: for example, a killed node restarts after a while. While faults are being injected, only
 * safety is checked.
 */
import { type Decree, decreeNumber, type NodeId } from '../../paxos/ballot.js';
import { majorityQuorums } from '../../paxos/quorum.js';
import { withLossRatio, isolationRules } from '../../faults/rules.js';
import type { Random } from '../../faults/random.js';
import { type BurstLoss, type FaultRule, type FaultSettings, noFault } from '../../faults/settings.js';
import type { Preset } from '../../schema/preset.js';
import { isDown, hasVotingDisk, isUp } from '../world/nodes.js';
import type { SingleDecreeFaultProfile, NetworkFaultProfile } from './profile.js';
import type { World } from '../world/world.js';

export type SingleDecreeFaultContext = FaultContext & {
  readonly profile: SingleDecreeFaultProfile;
  /**
   * Whether the faults in this run may permanently take away the quorum of acceptors. Once the quorum is lost, only
   * safety is checked.
   */
  readonly mayLoseQuorum: boolean;
};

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

export function injectFault(decreeFaultContext: SingleDecreeFaultContext): void {
  const { world, random, nodes, preset } = decreeFaultContext;
  const { acceptors, proposers } = preset.configuration;
  const { faults, victims } = decreeFaultContext.profile;
  // Half of the time, the victim is picked only among proposers and acceptors. Otherwise a cluster with many learners
  // and clients would rarely see a fault where it matters.
  const anyone = random.between(0, 1) === 0 ? nodes : [...proposers, ...acceptors];
  const node = pick(random, victims === null ? anyone : preset.configuration[victims]);
  switch (pick(random, faults)) {
    case 'kill':
      if (preset.storage === 'disk' || canSpareNode(decreeFaultContext, node)) world.act({ type: 'kill', node });
      scheduleRestart(decreeFaultContext, node);
      break;
    case 'restart':
      restartMaybeWiped(decreeFaultContext, node);
      break;
    case 'pause':
      pauseTemporarily(decreeFaultContext, node, 800);
      break;
    case 'loss':
      setRules(decreeFaultContext, withLossRatio(decreeFaultContext.rules, node, pick(random, [0, 0.5, 1])));
      break;
    case 'cut':
      cutLinksTemporarily(decreeFaultContext, [{ ...noFault, from: node, to: pick(random, nodes), lossRatio: 1 }]);
      break;
    case 'partition':
      partitionTemporarily(decreeFaultContext, drawPartition(random, [...proposers, ...acceptors]));
      break;
    case 'propose':
      proposeRandomValue(decreeFaultContext);
      break;
    case 'decree':
      if (world.nodes.currentDecree + 1 < decreeFaultContext.profile.decreesMax) openNextDecree(world);
      break;
  }
}

export function openNextDecree(world: World): Decree {
  const decree = decreeNumber(world.nodes.currentDecree + 1);
  world.openDecree(decree);
  return decree;
}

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

function restartMaybeWiped(decreeFaultContext: SingleDecreeFaultContext, node: NodeId): void {
  const { world, random, preset } = decreeFaultContext;
  const wipe = random.between(1, 4) === 1 || preset.storage === 'memory';
  if (!wipe || canSpareNode(decreeFaultContext, node)) world.act({ type: 'restart', node, wipe });
}

function proposeRandomValue({ world, random, preset }: SingleDecreeFaultContext): void {
  const { clients, proposers } = preset.configuration;
  if (clients.length === 0) return;
  const value = `v${random.between(0, 99)}`;
  world.propose(pick(random, clients), value, random.between(0, 1) === 0 ? null : pick(random, proposers));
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

/** Whether a decision is still possible without this node. */
function canSpareNode({ world, preset, mayLoseQuorum }: SingleDecreeFaultContext, node: NodeId): boolean {
  const { acceptors, proposers } = preset.configuration;
  const others = (seats: readonly NodeId[]): number =>
    seats.filter((other) => other !== node && hasVotingDisk(world.nodes, other)).length;
  return mayLoseQuorum || (others(acceptors) >= majorityQuorums(acceptors.length).phase2 && others(proposers) >= 1);
}
