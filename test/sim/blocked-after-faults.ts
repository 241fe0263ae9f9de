/**
 * A test for every protocol: random faults are injected and then end. Either every client is served, or `BlockedReason`
 * names what is missing, such as a node or a disk. The cluster must continue once exactly that is supplied.
 */
import { BlockedReason } from '../../src/checker/blocked/blocked-reason.js';
import { obstacleCause } from '../../src/checker/blocked/obstacle-text.js';
import type { Obstacle } from '../../src/checker/verdict/obstacle.js';
import type { Random } from '../../src/faults/random.js';
import { seededRandom } from '../../src/faults/random.js';
import { type FaultRule, type FaultSettings, noFault } from '../../src/faults/settings.js';
import type { NodeId } from '../../src/paxos/ballot.js';
import { allNodes } from '../../src/paxos/configuration.js';
import { createMachine } from '../../src/protocols/machines.js';
import type { Preset } from '../../src/schema/preset.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import { createWorld, loopbackPace, type World } from '../../src/sim/world/world.js';

export type Cluster = {
  readonly preset: Preset;
  readonly seed: number;
  fold(record: TraceRecord): void;
  /** Makes each running client send a request. */
  ask(world: World, random: Random): void;
  /** Whether every node that is up has what it waits for. */
  isServed(world: World): boolean;
};

export type Ending = {
  readonly seed: number;
  readonly isServed: boolean;
  /** Each reported reason for being blocked, with the remedy that was applied, in order. */
  readonly told: readonly string[];
};

/** Virtual time to wait before the cluster counts as blocked. Every recovery takes less than this. */
const patienceMs = 120_000;
const eventsMax = 300_000;
/**
 * Maximum number of repairs. Several may be needed, since one blocker can hide another: a partition is reported only
 * once a quorum is running.
 */
const remediesMax = 6;

export function goOnWithWhatIsMissing({ preset, seed, fold, ask, isServed }: Cluster): Ending {
  const random = seededRandom(seed);
  const obstacles = new BlockedReason();
  const onRecord = (record: TraceRecord): void => {
    obstacles.fold(record);
    fold(record);
  };
  const world = createWorld({ preset, seed, onRecord, createMachine, pace: loopbackPace });
  const letPass = (forMs: number): void => {
    world.runUntil(() => false, { atMs: world.nowMs() + forMs, events: world.eventCount() + eventsMax });
  };
  letPass(random.between(0, 200));
  ask(world, random);
  letPass(random.between(0, 20));
  const faults = hurt(world, preset, random);
  const told: string[] = [];
  for (let remedies = 0; ; remedies++) {
    const served = world.runUntil(() => isServed(world), {
      atMs: world.nowMs() + patienceMs,
      events: world.eventCount() + eventsMax,
    });
    if (served || remedies === remediesMax) return { seed, isServed: served, told };
    const sentence = obstacles.reasonText() ?? 'nothing';
    const remedy = remedyOf(obstacles, world, faults);
    told.push(`${sentence} -> ${remedy}`);
    if (remedy === 'nothing helps') return { seed, isServed: false, told };
    if (remedy === 'somebody asks') ask(world, random);
  }
}

/** Kills, pauses or restarts random nodes, and cuts random links. The faults last until a remedy ends them. */
function hurt(world: World, { configuration }: Preset, random: Random): FaultSettings {
  const nodes = allNodes(configuration);
  const oneIn = random.between(2, 5);
  for (const node of nodes) {
    if (random.between(1, oneIn) > 1) continue;
    const how = random.between(1, 4);
    if (how === 1) world.act({ type: 'pause', node });
    else if (how === 2) world.act({ type: 'restart', node, wipe: false });
    else world.act({ type: 'kill', node });
  }
  const isSplit = random.between(1, 4) === 1;
  const left = nodes.filter(() => random.between(0, 1) === 0);
  const groups = isSplit ? [left, nodes.filter((node) => !left.includes(node))] : [];
  const cutOneIn = random.between(0, 1) === 0 ? 4 : 1000;
  const rules = nodes.flatMap((from) =>
    nodes
      .filter((to) => to !== from && random.between(1, cutOneIn) === 1)
      .map((to): FaultRule => ({ ...noFault, from, to, lossRatio: 1 })),
  );
  world.setFaults(rules, groups);
  return { seed: 0, rules, groups };
}

function blamesNetwork(obstacle: Obstacle): boolean {
  if ('cutOff' in obstacle) return obstacle.cutOff !== null;
  return 'barrier' in obstacle || obstacle.kind === 'network-faults' || obstacle.kind === 'decision-separated';
}

function blamedNodes(obstacle: Obstacle): readonly string[] {
  if ('unavailable' in obstacle) return obstacle.unavailable.map(({ label }) => label);
  if (obstacle.kind === 'bootstrap') return [obstacle.node, ...obstacle.awaited];
  if (obstacle.kind === 'change-delayed') return obstacle.silent;
  return obstacle.kind === 'change-incomplete' ? obstacle.lacking : [];
}

/** Repairs only what the obstacle names: restarts or resumes the named nodes, or heals the network. */
function remedyOf(obstacles: BlockedReason, world: World, faults: FaultSettings): string {
  const obstacle = obstacles.obstacle();
  if (obstacle === null) return 'nothing helps';
  const cause = obstacleCause(obstacle);
  if (blamesNetwork(cause) && faults.rules.length + faults.groups.length > 0) {
    world.setFaults([], []);
    Object.assign(faults, { rules: [], groups: [] });
    return 'the network is whole again';
  }
  const blamed = blamedNodes(cause);
  if (cause.kind === 'no-value' && blamed.length === 0) return 'somebody asks';
  const back: string[] = [];
  for (const node of [...obstacles.view.nodes.values()].filter(({ label }) => blamed.includes(label))) {
    const isPaused = node.processState === 'paused';
    if (!isPaused && node.exitReason === null) continue;
    const id: NodeId = node.node;
    world.act(isPaused ? { type: 'resume', node: id } : { type: 'restart', node: id, wipe: false });
    back.push(node.label);
  }
  return back.length === 0 ? 'nothing helps' : `${back.join(', ')} again`;
}
