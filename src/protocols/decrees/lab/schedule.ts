/**
 * A randomized fault test ("schedule") for single-decree Paxos. It alternates between random faults and recovery. Each
 * recovery must decide the current decree, provided that a quorum and a proposer are left, and there is a value to
 * decide.
 */
import { type Decree, formatBallot, type NodeId } from '../../../paxos/ballot.js';
import { allNodes } from '../../../paxos/configuration.js';
import { crashPoints } from '../../../paxos/node-runner.js';
import { majorityQuorums } from '../../../paxos/quorum.js';
import { hashNumbers, type Random, seededRandom } from '../../../faults/random.js';
import { type FaultRule, noFault } from '../../../faults/settings.js';
import { type CrashPlan, type Preset, withoutNarration } from '../../../schema/preset.js';
import { hasVotingDisk, isDown, type WorldOptions } from '../../../sim/world/nodes.js';
import { drawFaultRules, pick, setRules } from '../../../sim/schedules/faults.js';
import { survivorRecoveryMaxMs, stopNodesExcept } from '../../../sim/schedules/fewest-nodes.js';
import {
  eventsMax,
  type FinalPhase,
  phaseOutcome,
  runFaultRounds,
  type ScheduleOutcome,
  endsWithMinimalQuorum,
  recoveryLimits,
} from '../../../sim/schedules/rounds.js';
import type { SingleDecreeRecord, PersistRecord } from '../../../paxos/effect.js';
import type { TraceRecord } from '../../../schema/trace.js';
import { getOrAdd } from '../../../collections/update.js';
import {
  defaultDecreeProfile,
  injectFault,
  openNextDecree,
  type SingleDecreeFaultContext,
  type SingleDecreeFaultProfile,
} from './faults.js';

export type SingleDecreeScheduleOptions = WorldOptions & {
  readonly profile?: SingleDecreeFaultProfile;
  /**
   * The test keeps adding rounds of faults, each with a new decree, until it has produced at least this many events.
   */
  readonly eventsMin?: number;
  /** With a value of 3, one run in three has a final phase that leaves only a minimal quorum running. */
  readonly runsPerMinimalQuorum?: number;
};

export function runSingleDecreeSchedule(options: SingleDecreeScheduleOptions): ScheduleOutcome {
  const random = seededRandom(hashNumbers(options.seed, 0x5eed));
  const profile = options.profile ?? defaultDecreeProfile;
  const decisions = createDecisionTracker();
  return runFaultRounds<SingleDecreeFaultContext>(options, {
    random,
    preset: drawPreset(random, options.preset, profile),
    profile,
    fold: (record) => decisions.fold(record),
    faultContextOf: (faultContext) => ({
      ...faultContext,
      profile,
      mayLoseQuorum: random.between(1, profile.runsPerQuorumLoss) === 1,
    }),
    injectFault,
    restartsDuringFaults: false,
    drawHealthyNodes,
    awaitRecovery: (decreeFaultContext, healthyNodes) => awaitRecovery(decreeFaultContext, healthyNodes, decisions),
    openNextDecree: ({ world }) => openNextDecree(world),
    faultRoundsMax: 100,
    ...(endsWithMinimalQuorum(options.seed, options.runsPerMinimalQuorum ?? 3)
      ? { finalPhase: createFinalPhase(options.seed, decisions) }
      : {}),
  });
}

/**
 * Creates the last phase of a run, which tests liveness: some nodes stop for good, and some links stay cut. The
 * surviving learners and clients must still learn a decision, provided that a value is already chosen or a surviving
 * client has a value to propose.
 */
function createFinalPhase(seed: number, decisions: DecisionTracker): FinalPhase<SingleDecreeFaultContext> {
  const random = seededRandom(hashNumbers(seed, 0x1ef7));
  return {
    drawSurvivors: (decreeFaultContext) => drawFewestNodes(decreeFaultContext, random),
    awaitSurvivorRecovery: (decreeFaultContext, survivors) => {
      const { world, preset, nodes } = decreeFaultContext;
      const { acceptors, proposers, clients, learners } = preset.configuration;
      const leavesNodesDown = random.between(0, 1) === 0;
      if (random.between(0, 2) > 0)
        chooseUnlearnedValue(decreeFaultContext, random, leavesNodesDown ? survivors : null);
      stopNodesExcept(decreeFaultContext, random, {
        survivors,
        leavesNodesDown,
        // With in-memory storage, do not restart acceptors or proposers: they would forget their votes or their last
        // ballot.
        mayRestart: (node) => preset.storage === 'disk' || ![...acceptors, ...proposers].includes(node),
        eventCounters: [],
      });
      const { currentDecree } = world.nodes;
      if (random.between(0, 1) === 0) cutRandomLinks(decreeFaultContext, random, survivors);
      const asking = random.between(0, 1) === 0 ? clients.filter((node) => survivors.has(node)) : [];
      for (const client of asking) world.propose(client, `v${random.between(0, 99)}`, null);
      const waiting = [...learners, ...clients].filter((node) => survivors.has(node));
      const sinceMs = world.nowMs();
      const limits = { atMs: sinceMs + survivorRecoveryMaxMs, events: world.eventCount() + 10 * eventsMax };
      const isDecided = world.runUntil(() => waiting.every((node) => decisions.knows(node, currentDecree)), limits);
      const mustFinish = isDecisionExpected(preset, survivors, decisions, currentDecree);
      const gone = nodes.filter((node) => !survivors.has(node));
      return phaseOutcome(world, sinceMs, reportOf(currentDecree, isDecided, mustFinish), gone);
    },
  };
}

/**
 * Picks at random the nodes that keep running at the end of the test: a majority of acceptors, one proposer, and one
 * learner or client. The acceptors and the proposer must still have their disks. Returns null if there are too few such
 * nodes.
 */
function drawFewestNodes(
  { world, preset, nodes }: SingleDecreeFaultContext,
  random: Random,
): ReadonlySet<NodeId> | null {
  const { acceptors, proposers, learners, clients } = preset.configuration;
  // Whether the node still remembers its promises and votes. A node without disk storage forgets them when it goes
  // down.
  const stands = (node: NodeId): boolean =>
    hasVotingDisk(world.nodes, node) && (preset.storage === 'disk' || !isDown(world.nodes, node));
  const survivors = new Set(nodes);
  const canGoOn = (): boolean =>
    acceptors.filter((node) => survivors.has(node) && stands(node)).length >=
      majorityQuorums(acceptors.length).phase2 &&
    proposers.some((node) => survivors.has(node) && stands(node)) &&
    [...learners, ...clients].some((node) => survivors.has(node));
  if (!canGoOn()) return null;
  const others = [...new Set([...acceptors, ...proposers, ...learners, ...clients])];
  while (others.length > 0) {
    const [node] = others.splice(random.between(0, others.length - 1), 1);
    if (node === undefined) break;
    survivors.delete(node);
    if (!canGoOn()) survivors.add(node);
  }
  return survivors.size < nodes.length ? survivors : null;
}

/**
 * Tries to get a value chosen without any node learning it:
 * 1. Sometimes the cluster first idles for 10 s, while the learners keep asking for the decision.
 * 2. A client proposes a value. The acceptors vote, but their `accepted` messages are dropped.
 * 3. All nodes except `survivors` are killed. Sometimes the survivors restart.
 */
function chooseUnlearnedValue(
  decreeFaultContext: SingleDecreeFaultContext,
  random: Random,
  survivors: ReadonlySet<NodeId> | null,
): void {
  const { world, preset, nodes } = decreeFaultContext;
  const { acceptors, clients, proposers } = preset.configuration;
  const letPass = (forMs: number): void => {
    world.runUntil(() => false, { atMs: world.nowMs() + forMs, events: world.eventCount() + eventsMax });
  };
  openNextDecree(world);
  setRules(decreeFaultContext, []);
  letPass(pick(random, [0, 0, 10_000]));
  const unheard: FaultRule = { ...noFault, types: ['accepted', 'decision'], lossRatio: 1 };
  const unasked: FaultRule = { ...noFault, types: ['accept'], to: pick(random, acceptors), lossRatio: 1 };
  setRules(decreeFaultContext, random.between(0, 1) === 0 ? [unheard] : [unheard, unasked]);
  if (clients.length > 0) world.propose(pick(random, clients), `v${random.between(0, 99)}`, pick(random, proposers));
  letPass(random.between(20, 400));
  const restarts = random.between(0, 1) === 0 && preset.storage === 'disk';
  for (const node of nodes) {
    if (isDown(world.nodes, node)) continue;
    if (survivors?.has(node) === false) world.act({ type: 'kill', node });
    else if (restarts) world.act({ type: 'restart', node, wipe: false });
  }
}

/** Cuts random links, but leaves one proposer connected to a quorum and to every node that waits for the decision. */
function cutRandomLinks(
  decreeFaultContext: SingleDecreeFaultContext,
  random: Random,
  survivors: ReadonlySet<NodeId>,
): void {
  const { proposers } = decreeFaultContext.preset.configuration;
  const hub = pick(
    random,
    proposers.filter((node) => survivors.has(node) && hasVotingDisk(decreeFaultContext.world.nodes, node)),
  );
  const cuts = [...survivors].flatMap((from) =>
    [...survivors]
      .filter((to) => to !== from && to !== hub && from !== hub && random.between(1, 3) === 1)
      .map((to): FaultRule => ({ ...noFault, from, to, lossRatio: 1 })),
  );
  setRules(decreeFaultContext, [...decreeFaultContext.rules, ...cuts]);
}

function awaitRecovery(
  faultContext: SingleDecreeFaultContext,
  healthyNodes: ReadonlySet<NodeId>,
  decisions: DecisionTracker,
): ScheduleOutcome {
  const { world, preset } = faultContext;
  const { acceptors, proposers, learners, clients } = preset.configuration;
  const { currentDecree } = world.nodes;
  const sinceMs = world.nowMs();
  const canServe = (node: NodeId): boolean => healthyNodes.has(node) && hasVotingDisk(world.nodes, node);
  const canDecide =
    acceptors.filter(canServe).length >= majorityQuorums(acceptors.length).phase2 && proposers.some(canServe);
  const waiting = [...learners, ...clients].filter((node) => healthyNodes.has(node));
  const limits = recoveryLimits(faultContext, canDecide);
  const isDecided = world.runUntil(() => waiting.every((node) => decisions.knows(node, currentDecree)), limits);
  const mustFinish = canDecide && isDecisionExpected(preset, healthyNodes, decisions, currentDecree);
  return phaseOutcome(world, sinceMs, reportOf(currentDecree, isDecided, mustFinish));
}

const reportOf = (decree: Decree, isDecided: boolean, mustFinish: boolean) => ({
  decrees: decree + 1,
  mustFinish,
  finishedWork: `decree ${decree} was decided`,
  unfinishedWork: isDecided ? null : `decree ${decree} was not decided`,
});

/** Whether a decision is expected: a value is already chosen, or a surviving client has a value to propose. */
function isDecisionExpected(
  { configuration, clients }: Preset,
  left: ReadonlySet<NodeId>,
  decisions: DecisionTracker,
  decree: Decree,
) {
  const hasValue = ({ node, value }: Preset['clients'][number]): boolean =>
    left.has(node) && (value !== null || decisions.hasSubmitted(node, decree));
  return decisions.isChosen(decree, majorityQuorums(configuration.acceptors.length).phase2) || clients.some(hasValue);
}

/**
 * Gives each run its own random settings and fault rates (swarm testing). Some runs lack certain faults entirely,
 * because one kind of fault can hide a bug that another kind would expose.
 */
function drawPreset(random: Random, preset: Preset, profile: SingleDecreeFaultProfile): Preset {
  const rules = drawFaultRules(random, profile);
  const storage = pick(random, profile.storageChoices);
  const crashes = Array.from({ length: storage === 'disk' ? random.between(0, 2) : 0 }, () =>
    drawCrash(random, preset),
  );
  return { ...withoutNarration(preset), rules, groups: [], storage, crashes, events: [] };
}

function drawCrash(random: Random, preset: Preset): CrashPlan {
  return {
    node: pick(random, allNodes(preset.configuration)),
    point: pick(random, crashPoints),
    on: pick(random, ['token', 'start', 'request', 'prepare', 'promise', 'accept', 'accepted', 'decision']),
    nth: random.between(1, 3),
  };
}

/**
 * Picks the nodes that are healthy once the faults have ended. Usually these are all nodes. Sometimes a few proposers
 * and acceptors stay down or isolated, but only if the rest can decide without them.
 */
function drawHealthyNodes({ world, random, preset, nodes }: SingleDecreeFaultContext): ReadonlySet<NodeId> {
  const healthyNodes = new Set(nodes);
  if (random.between(1, 3) > 1) return healthyNodes;
  const { acceptors, proposers } = preset.configuration;
  const servers = (seats: readonly NodeId[]): number =>
    seats.filter((node) => healthyNodes.has(node) && hasVotingDisk(world.nodes, node)).length;
  for (let leaving = random.between(1, 3); leaving > 0; leaving--) {
    const node = pick(random, [...proposers, ...acceptors]);
    healthyNodes.delete(node);
    if (servers(acceptors) < majorityQuorums(acceptors.length).phase2 || servers(proposers) < 1) healthyNodes.add(node);
  }
  return healthyNodes;
}

// Reads a trace to find out which nodes know the decision of each decree.

export type DecisionTracker = {
  fold(record: TraceRecord): void;
  /** Whether the current incarnation of this node knows the decision. */
  knows(node: NodeId, decree: Decree): boolean;
  /** Whether the current incarnation of this client has submitted a value. */
  hasSubmitted(node: NodeId, decree: Decree): boolean;
  /** Whether at least `quorum` acceptors have voted in the same ballot, even if no node has counted the votes. */
  isChosen(decree: Decree, quorum: number): boolean;
};

export function createDecisionTracker(): DecisionTracker {
  const known = new Map<NodeId, Set<Decree>>();
  let learners: readonly NodeId[] = [];
  const submitted = new Map<NodeId, Set<Decree>>();
  const votes = new Map<Decree, Map<string, Set<NodeId>>>();
  const vote = (node: NodeId, { decree, proposal }: Extract<SingleDecreeRecord, { type: 'accepted' }>): void => {
    const ballots = getOrAdd(votes, decree, () => new Map());
    const ballot = formatBallot(proposal.ballot);
    ballots.set(ballot, (ballots.get(ballot) ?? new Set()).add(node));
  };
  return {
    fold(record) {
      if (record.kind === 'run') ({ learners } = record.preset.configuration);
      if (record.kind !== 'step') return;
      const { node, input, effects } = record;
      if (input.type === 'boot') {
        known.set(node, new Set(input.recovered.filter(isDecidedRecord).map(({ decree }) => decree)));
        submitted.set(node, new Set());
      }
      for (const effect of effects) {
        // A learner knows a decree once it outputs the value (`decide`). Any other node also knows the decree once it
        // has counted a quorum of votes (`chosen`).
        const isLearned = effect.type === 'decide' || (effect.type === 'chosen' && !learners.includes(node));
        if (isLearned) known.get(node)?.add(effect.decree);
        if (effect.type === 'submit') submitted.get(node)?.add(effect.decree);
        if (effect.type === 'persist' && effect.record.type === 'accepted') vote(node, effect.record);
      }
    },
    knows: (node, decree) => known.get(node)?.has(decree) ?? false,
    hasSubmitted: (node, decree) => submitted.get(node)?.has(decree) ?? false,
    isChosen: (decree, quorum) => [...(votes.get(decree)?.values() ?? [])].some(({ size }) => size >= quorum),
  };
}

const isDecidedRecord = (record: PersistRecord): record is Extract<SingleDecreeRecord, { type: 'decided' }> =>
  record.type === 'decided';
