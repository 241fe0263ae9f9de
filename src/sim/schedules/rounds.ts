/**
 * The main loop of the randomized fault tests ("schedules"), shared by all protocols. Each round has two phases: random
 * faults, then a healed cluster that must finish its work in bounded time. Each protocol supplies its own faults, its
 * choice of nodes to heal, and its definition of finished work.
 */
import type { NodeId } from '../../paxos/ballot.js';
import { allNodes } from '../../paxos/configuration.js';
import type { Pace } from '../../faults/pace.js';
import { hashNumbers, type Random, seededRandom } from '../../faults/random.js';
import { noFault } from '../../faults/settings.js';
import type { Preset } from '../../schema/preset.js';
import type { TraceRecord } from '../../schema/trace.js';
import { formatThousands } from '../../views/words/words.js';
import type { WorldOptions } from '../world/nodes.js';
import type { NetworkFaultProfile } from './profile.js';
import { scheduleRestart, drawFaultRules, healCluster, pick, setRules, type FaultContext } from './faults.js';
import { createWorld, type World } from '../world/world.js';

/** Reports whether the cluster finished its work (deciding and answering requests) after the faults ended. */
type WorkReport = {
  /** Number of decrees, or of slots of a log. */
  readonly decrees: number;
  /**
   * Whether unfinished work counts as a liveness failure. True if enough nodes are left to make progress and a client
   * has made a request.
   */
  readonly mustFinish: boolean;
  /** Describes the finished work, as in "decree 3 was decided". */
  readonly finishedWork: string;
  /** Says which work is missing; null if all is finished. */
  readonly unfinishedWork: string | null;
};

export type ScheduleOutcome = WorkReport & {
  readonly events: number;
  /** The time of the outcome in words, such as "120 ms after the faults stopped". */
  readonly whenText: string;
};

/** Runs one seed with random faults, then without. */
export type RandomSchedule = (options: WorldOptions) => ScheduleOutcome;

/**
 * Returns the outcome of a test phase, which consists of:
 * - the fields of `work`
 * - the number of events
 * - a text such as "800 ms after the faults stopped"
 *
 * @param sinceMs The time at which the faults stopped.
 * @param gone The nodes that are down for good.
 */
export function phaseOutcome(
  world: World,
  sinceMs: number,
  work: WorkReport,
  gone: readonly NodeId[] = [],
): ScheduleOutcome {
  const lost = gone.length === 0 ? '' : `. Node ${gone.join(' and node ')} stayed down`;
  const whenText = `${formatThousands(world.nowMs() - sinceMs)} ms after the faults stopped${lost}`;
  return { events: world.eventCount(), whenText, ...work };
}

export const hasFailed = ({ mustFinish, unfinishedWork }: ScheduleOutcome): boolean =>
  mustFinish && unfinishedWork !== null;

export type ProtocolSchedule<Context extends FaultContext> = {
  readonly random: Random;
  /** The preset, with its settings randomized for this run. */
  readonly preset: Preset;
  readonly profile: NetworkFaultProfile;
  /** Called with each trace record before any other consumer sees the record. */
  fold(record: TraceRecord): void;
  /** Extends the common `FaultContext` to this protocol's own `Context`. */
  faultContextOf(faultContext: FaultContext): Context;
  injectFault(faultContext: Context): void;
  /**
   * Whether a node that hits an injected crash point may restart while faults are still going on. If false, the restart
   * waits until the faults have ended.
   */
  readonly restartsDuringFaults: boolean;
  /** Chooses at random the nodes that are healthy once the faults have ended. */
  drawHealthyNodes(faultContext: Context): ReadonlySet<NodeId>;
  awaitRecovery(faultContext: Context, healthyNodes: ReadonlySet<NodeId>): ScheduleOutcome;
  /** Called between two rounds of faults, so that the cluster has something new to decide. */
  openNextDecree?(faultContext: Context): void;
  proposeMore?(faultContext: Context): void;
  readonly faultRoundsMax: number;
  /** An extra phase that runs last, if every round has succeeded. */
  readonly finalPhase?: FinalPhase<Context>;
};

/** The last phase of a run: some nodes stop for good, and the survivors must still make progress. */
export type FinalPhase<Context extends FaultContext> = {
  /** Chooses at random the nodes that survive. Returns null if no node can be spared. */
  drawSurvivors(faultContext: Context): ReadonlySet<NodeId> | null;
  awaitSurvivorRecovery(faultContext: Context, survivors: ReadonlySet<NodeId>): ScheduleOutcome;
};

export const eventsMax = 200_000;

/**
 * Returns the deadline for recovery, as a time and an event count. If the cluster can make progress (`canFinish`), it
 * gets 60 s, which is several times any protocol timeout, and time for many round trips on slow links. If not, it runs
 * for 5 s to check safety only.
 */
export const recoveryLimits = (
  { world, linkDelayMs }: FaultContext,
  canFinish: boolean,
): { readonly atMs: number; readonly events: number } => ({
  atMs: world.nowMs() + (canFinish ? 60_000 + slowHopsMax * linkDelayMs : 5_000),
  events: world.eventCount() + (linkDelayMs === 0 ? eventsMax : 5 * eventsMax),
});

/** Enough for a few elections, and for a restarted client to repeat its workload, one request after the other. */
const slowHopsMax = 200;

/**
 * Whether this run ends by stopping all nodes but a bare quorum. If `runsPerMinimalQuorum` is n, one run in n does so;
 * 0 means never.
 *
 * We decide by a hash of the seed. Using the run's random generator instead would shift all of its later numbers.
 */
export const endsWithMinimalQuorum = (seed: number, runsPerMinimalQuorum: number): boolean =>
  runsPerMinimalQuorum > 0 && hashNumbers(seed, 0x5ba2) % runsPerMinimalQuorum === 0;

export function runFaultRounds<Context extends FaultContext>(
  options: WorldOptions & { readonly eventsMin?: number },
  schedule: ProtocolSchedule<Context>,
): ScheduleOutcome {
  const { random, preset, profile } = schedule;
  let onExit: (node: NodeId) => void = () => {};
  const onRecord = (record: TraceRecord): void => {
    schedule.fold(record);
    options.onRecord(record);
    if (record.kind === 'process' && record.event.type === 'exited') onExit(record.subject);
  };
  const pace = drawPace(options.seed, random, profile);
  const world = createWorld({ ...options, preset, onRecord, pace, syncMaxMs: profile.syncMaxMs });
  const nodes = allNodes(preset.configuration);
  const faultContext = schedule.faultContextOf({
    world,
    random,
    preset,
    profile,
    nodes,
    rules: preset.rules,
    partitionGroups: [],
    linkDelayMs: 0,
  });
  for (let round = 1; ; round++) {
    onExit = schedule.restartsDuringFaults ? (node) => scheduleRestart(faultContext, node) : () => {};
    injectFaults(faultContext, schedule.injectFault);
    const healthyNodes = schedule.drawHealthyNodes(faultContext);
    // A crash planned during the faults can still happen now, during recovery. Restart the node if it should be
    // healthy.
    onExit = (node) => {
      if (healthyNodes.has(node)) scheduleRestart(faultContext, node);
    };
    healCluster(faultContext, healthyNodes);
    const outcome = schedule.awaitRecovery(faultContext, healthyNodes);
    const isOver = outcome.events >= (options.eventsMin ?? 0) || round === schedule.faultRoundsMax;
    const { finalPhase } = schedule;
    if (hasFailed(outcome)) return outcome;
    if (isOver && finalPhase === undefined) {
      const linkDelayMs = outcome.mustFinish ? slowLinkDelayOf(options.seed, profile) : null;
      return linkDelayMs === null ? outcome : recoverOnSlowLinks(faultContext, schedule, healthyNodes, linkDelayMs);
    }
    schedule.openNextDecree?.(faultContext);
    setRules(faultContext, drawFaultRules(random, profile));
    schedule.proposeMore?.(faultContext);
    if (!isOver || finalPhase === undefined) continue;
    onExit = schedule.restartsDuringFaults ? (node) => scheduleRestart(faultContext, node) : () => {};
    injectFaults(faultContext, schedule.injectFault);
    const survivors = finalPhase.drawSurvivors(faultContext);
    onExit = (node) => {
      if (survivors?.has(node) === true) scheduleRestart(faultContext, node);
    };
    return survivors === null ? outcome : finalPhase.awaitSurvivorRecovery(faultContext, survivors);
  }
}

/**
 * Returns the delay for a last round on slow links, or null if this run has none. We hash the seed, because a draw from
 * the run's random generator would shift all of its later numbers.
 */
function slowLinkDelayOf(seed: number, { runsPerSlowLinks }: NetworkFaultProfile): number | null {
  const random = seededRandom(hashNumbers(seed, 0x510e));
  return runsPerSlowLinks > 0 && random.between(1, runsPerSlowLinks) === 1 ? pick(random, [2_500, 2_500, 6_000]) : null;
}

/** Long enough for every leader to step down. */
const outageMs = 3_000;

/**
 * Tests that any fixed delay ends in a leader and in answers. The network fails until nobody leads, and comes back with
 * links that are slower than all initial timeouts.
 */
function recoverOnSlowLinks<Context extends FaultContext>(
  faultContext: Context,
  schedule: ProtocolSchedule<Context>,
  healthyNodes: ReadonlySet<NodeId>,
  linkDelayMs: number,
): ScheduleOutcome {
  const { world } = faultContext;
  setRules(faultContext, [{ ...noFault, lossRatio: 1 }]);
  schedule.openNextDecree?.(faultContext);
  schedule.proposeMore?.(faultContext);
  world.runUntil(() => false, { atMs: world.nowMs() + outageMs, events: world.eventCount() + eventsMax });
  faultContext.linkDelayMs = linkDelayMs;
  healCluster(faultContext, healthyNodes);
  const outcome = schedule.awaitRecovery(faultContext, healthyNodes);
  return { ...outcome, whenText: `${outcome.whenText}, on links that take ${formatThousands(linkDelayMs)} ms` };
}

/** Chooses the network's base delays, which remain after the cluster has healed. In some runs, all links are slow. */
function drawPace(
  seed: number,
  random: Random,
  { baseDelayMaxMsChoices, runsPerDistantNodes }: NetworkFaultProfile,
): Pace {
  const hopMinMs = random.between(0, 2);
  const hopMaxMs = pick(random, baseDelayMaxMsChoices);
  const distance = seededRandom(hashNumbers(seed, 0xfa2));
  const isFar = runsPerDistantNodes > 0 && distance.between(1, runsPerDistantNodes) === 1;
  const farMs = isFar ? pick(distance, [80, 200, 600]) : 0;
  return { baseDelayMinMs: farMs + hopMinMs, baseDelayMaxMs: farMs + hopMaxMs, timeScale: 1 };
}

function injectFaults<Context extends FaultContext>(
  faultContext: Context,
  injectFault: (faultContext: Context) => void,
): void {
  const { world, random, profile } = faultContext;
  const chaosMs = pick(random, profile.faultPhaseDurationsMs);
  const sinceMs = world.nowMs();
  for (let remaining = random.between(0, profile.faultsMax); remaining > 0; remaining--) {
    world.schedule(sinceMs + random.between(0, chaosMs), () => injectFault(faultContext));
  }
  world.runUntil(() => false, { atMs: sinceMs + chaosMs, events: world.eventCount() + eventsMax });
}
