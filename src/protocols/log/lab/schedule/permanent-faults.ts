/**
 * Permanent faults of a replicated log. They begin after all random faults have ended. They test that the protocol
 * makes progress even if the cluster never becomes fault-free. Examples:
 * - Some links stay cut in one direction.
 * - Only as many members remain as a quorum needs.
 * - All links are slow, or one type of message takes many seconds.
 */
import { isolationRules } from '../../../../faults/rules.js';
import { isSameBallot, type NodeId } from '../../../../paxos/ballot.js';
import { nodeOfMemberId } from '../../../../paxos/members.js';
import { replicasOf } from '../../../../paxos/settings/log-settings.js';
import type { Random } from '../../../../faults/random.js';
import { type FaultRule, noFault } from '../../../../faults/settings.js';
import { hasDisk, isUp } from '../../../../sim/world/nodes.js';
import { pick, setRules } from '../../../../sim/schedules/faults.js';
import {
  configurationsInUse,
  findVoterWithoutLeader,
  canFormQuorums,
  membersWithOriginalDisk,
  possibleConfigurations,
} from './voters.js';
import { faultMessageTypes, type LogFaultContext } from './log-faults.js';
import { stopNodesExcept } from '../../../../sim/schedules/fewest-nodes.js';

/**
 * Injects a fault that never ends. Returns the nodes that must make progress despite the fault, or null if the fault
 * does not apply to this cluster.
 */
type PermanentFault = (
  logFaultContext: LogFaultContext,
  healthyNodes: ReadonlySet<NodeId>,
  random: Random,
) => ReadonlySet<NodeId> | null;

/**
 * Injects a random fault that never ends, and sends more client requests. Call this only when all earlier requests are
 * answered and all nodes follow the same leader.
 */
export const injectPermanentFaults: PermanentFault = (logFaultContext, healthyNodes, random) =>
  canInjectPermanentFault(logFaultContext, healthyNodes)
    ? pick(random, [
        muteReplica,
        keepFewestMembers,
        keepLinksToHub,
        slowAllLinks,
        cutClientFromLeader,
        limitClientToLeader,
        limitClientToMutedFollower,
        keepVotesFromLeader,
      ])(logFaultContext, healthyNodes, random)
    : null;

/**
 * A permanent fault needs a client that can send requests afterwards. No membership change may be pending: the change
 * could turn the surviving nodes into a minority.
 */
const canInjectPermanentFault = (logFaultContext: LogFaultContext, healthyNodes: ReadonlySet<NodeId>): boolean =>
  logFaultContext.preset.configuration.clients.some((client) => healthyNodes.has(client)) &&
  dataOperationsOf(logFaultContext).length > 0 &&
  possibleConfigurations(logFaultContext).length === 0;

/**
 * Tests that a leader does not rely on stale replies when it approves a membership change:
 * 1. We pause the leader, and cut off members until only a quorum is left, say 3 of 5.
 * 2. A client asks to remove one of the 3. The log would stall, with only 2 of 4 members reachable.
 * 3. The leader resumes. Old replies from the cut-off members may make the removal look safe.
 *
 * Call this function only when every earlier request has been answered.
 */
export const pauseLeaderAndLoseMembers: PermanentFault = (logFaultContext, healthyNodes, random) => {
  const { world, progress, preset } = logFaultContext;
  const leader = leaderOf(logFaultContext, healthyNodes);
  const [serving, ...others] = configurationsInUse(world, progress);
  if (
    !canInjectPermanentFault(logFaultContext, healthyNodes) ||
    leader === null ||
    serving === undefined ||
    others.length > 0
  )
    return null;
  const voters = membersWithOriginalDisk(world, serving).filter((node) => healthyNodes.has(node) && node !== leader);
  const isMember = membersWithOriginalDisk(world, serving).includes(leader);
  const needed = Math.max(serving.quorums.phase1, serving.quorums.phase2) - (isMember ? 1 : 0);
  const [leaver, ...stay] = voters.splice(0, needed);
  if (leaver === undefined || voters.length === 0) return null;
  const asker = pick(
    random,
    preset.configuration.clients.filter((node) => healthyNodes.has(node)),
  );
  proposeOperations(logFaultContext, healthyNodes, random);
  advanceTime(logFaultContext, random.between(0, 100));
  world.act({ type: 'pause', node: leader });
  advanceTime(logFaultContext, random.between(0, 100));
  setRules(logFaultContext, [...logFaultContext.rules, ...voters.flatMap(isolationRules)]);
  world.propose(asker, `members remove ${pick(random, [leaver, ...stay])}`, leader);
  advanceTime(logFaultContext, random.between(0, 3000));
  // The membership change may never complete. Restart the client that requested the change, so that the client stops
  // waiting for the answer.
  world.act({ type: 'restart', node: asker, wipe: false });
  world.act({ type: 'resume', node: leader });
  const remaining = new Set([...healthyNodes].filter((node) => !voters.includes(node)));
  proposeOperations(logFaultContext, remaining, random);
  return remaining;
};

/**
 * Isolates a replica for a while. Afterwards, its link to one peer, usually the leader, stays broken in one direction.
 * The link drops either all messages or all messages of one type.
 */
const muteReplica: PermanentFault = (logFaultContext, healthyNodes, random) => {
  const { world, progress, logSettings } = logFaultContext;
  const replicas = replicasOf(logSettings).filter((node) => healthyNodes.has(node));
  const leader = leaderOf(logFaultContext, healthyNodes);
  const deaf = leader !== null && random.between(0, 3) > 0 ? leader : pick(random, replicas);
  const others = replicas.filter((node) => node !== deaf && node !== leader);
  if (others.length === 0) return null;
  const mute = pick(random, others);
  const serving = configurationsInUse(world, progress);
  const isDispensable = (node: NodeId): boolean =>
    canFormQuorums(world, serving, (other) => healthyNodes.has(other) && other !== node);
  if (!isDispensable(mute) || !isDispensable(deaf)) return null;
  const { rules } = logFaultContext;
  setRules(logFaultContext, [...rules, ...isolationRules(mute)]);
  proposeOperations(logFaultContext, healthyNodes, random);
  advanceTime(logFaultContext, random.between(0, 1500));
  const link = random.between(0, 3) > 0 ? { from: mute, to: deaf } : { from: deaf, to: mute };
  const types = random.between(0, 1) === 0 ? null : [pick(random, faultMessageTypes)];
  setRules(logFaultContext, [...rules, { ...noFault, ...link, types, lossRatio: 1 }]);
  proposeOperations(logFaultContext, healthyNodes, random);
  return healthyNodes;
};

/**
 * Tests Flexible Paxos with a phase-2 quorum that is smaller than the phase-1 quorum:
 * 1. We cut off members until only a phase-2 quorum is left. This quorum can decide slots, but cannot elect a leader.
 * 2. For a while, the leader is cut off too.
 * 3. The leader is reconnected, and must resume deciding slots.
 *
 * A leader that is a member counts towards the quorum.
 */
const keepFewestMembers: PermanentFault = (logFaultContext, healthyNodes, random) => {
  const { world, progress, logSettings } = logFaultContext;
  const leader = leaderOf(logFaultContext, healthyNodes);
  const [serving, ...others] = configurationsInUse(world, progress);
  if (leader === null || serving === undefined || others.length > 0 || progress.appliedSlots <= serving.from)
    return null;
  const { phase1, phase2 } = serving.quorums;
  const voters = membersWithOriginalDisk(world, serving).filter((node) => healthyNodes.has(node));
  const isMember = voters.includes(leader);
  const stay = voters.filter((node) => node !== leader).slice(0, isMember ? phase2 - 1 : phase2);
  if (stay.length + (isMember ? 1 : 0) < phase2 || phase2 >= phase1 || stay.length === 0) return null;
  const gone = replicasOf(logSettings).filter((node) => node !== leader && !stay.includes(node));
  // The remaining members form a phase-2 quorum but no phase-1 quorum, so they cannot elect a new leader. This leader
  // must survive, so cancel any crash that is planned for it.
  world.act({ type: 'plan-crash', node: leader, crash: null });
  const rules = [...logFaultContext.rules, ...gone.flatMap(isolationRules)];
  setRules(logFaultContext, [...rules, ...isolationRules(leader)]);
  proposeOperations(logFaultContext, healthyNodes, random);
  advanceTime(logFaultContext, random.between(0, 4000));
  setRules(logFaultContext, rules);
  proposeOperations(logFaultContext, healthyNodes, random);
  return new Set([...healthyNodes].filter((node) => !gone.includes(node)));
};

/** Picks one member as the hub, whose links keep working. Between other replicas, cuts each direction at random. */
const keepLinksToHub: PermanentFault = (logFaultContext, healthyNodes, random) => {
  const { world, progress, logSettings } = logFaultContext;
  const replicas = replicasOf(logSettings).filter((node) => healthyNodes.has(node));
  const serving = configurationsInUse(world, progress);
  const centres = replicas.filter((node) =>
    serving.every((each) => membersWithOriginalDisk(world, each).includes(node)),
  );
  if (centres.length === 0) return null;
  const centre = pick(random, centres);
  const others = replicas.filter((node) => node !== centre);
  const cuts = others.flatMap((from) =>
    others
      .filter((to) => to !== from && random.between(0, 1) === 0)
      .map((to): FaultRule => ({ ...noFault, from, to, lossRatio: 1 })),
  );
  setRules(logFaultContext, [...logFaultContext.rules, ...cuts]);
  proposeOperations(logFaultContext, healthyNodes, random);
  return healthyNodes;
};

/** Cuts the link between a client and the leader in one direction or in both. A follower must serve the client. */
const cutClientFromLeader: PermanentFault = (logFaultContext, healthyNodes, random) => {
  const client = pick(
    random,
    logFaultContext.preset.configuration.clients.filter((node) => healthyNodes.has(node)),
  );
  const leader = leaderOf(logFaultContext, healthyNodes);
  if (leader === null || followersOf(logFaultContext, healthyNodes, leader).length === 0) return null;
  const there: FaultRule = { ...noFault, from: client, to: leader, lossRatio: 1 };
  const back: FaultRule = { ...noFault, from: leader, to: client, lossRatio: 1 };
  setRules(logFaultContext, [...logFaultContext.rules, ...pick(random, [[there], [back], [there, back]])]);
  proposeOperations(logFaultContext, healthyNodes, random);
  return healthyNodes;
};

/**
 * Tests that a client gets its answers even if it hears only the leader:
 * 1. Drop all messages from replicas to the client. The client may give up on the leader and try a follower.
 * 2. Restore only the link from the leader to the client.
 */
const limitClientToLeader: PermanentFault = (logFaultContext, healthyNodes, random) => {
  const { logSettings, preset } = logFaultContext;
  const client = pick(
    random,
    preset.configuration.clients.filter((node) => healthyNodes.has(node)),
  );
  const leader = leaderOf(logFaultContext, healthyNodes);
  if (leader === null) return null;
  const { rules } = logFaultContext;
  const mute = replicasOf(logSettings).map((from): FaultRule => ({ ...noFault, from, to: client, lossRatio: 1 }));
  setRules(logFaultContext, [...rules, ...mute]);
  proposeOperations(logFaultContext, healthyNodes, random);
  advanceTime(logFaultContext, random.between(0, 8000));
  setRules(logFaultContext, [...rules, ...mute.filter(({ from }) => from !== leader)]);
  return healthyNodes;
};

/**
 * Lets a client hear only one follower, whose messages do not reach the leader. This follower cannot forward requests.
 * It can only answer what it finds in the log. It asks a second follower for the slots that it lacks.
 */
const limitClientToMutedFollower: PermanentFault = (logFaultContext, healthyNodes, random) => {
  const { world, progress, logSettings, preset } = logFaultContext;
  const leader = leaderOf(logFaultContext, healthyNodes);
  const followers = followersOf(logFaultContext, healthyNodes, leader);
  if (leader === null || followers.length < 2) return null;
  const follower = pick(random, followers);
  const remains = (node: NodeId): boolean => healthyNodes.has(node) && node !== follower;
  if (!canFormQuorums(world, configurationsInUse(world, progress), remains)) return null;
  const client = pick(
    random,
    preset.configuration.clients.filter((node) => healthyNodes.has(node)),
  );
  const cuts = replicasOf(logSettings).map(
    (from): FaultRule => ({ ...noFault, from, to: from === follower ? leader : client, lossRatio: 1 }),
  );
  setRules(logFaultContext, [...logFaultContext.rules, ...cuts]);
  proposeOperations(logFaultContext, healthyNodes, random);
  return healthyNodes;
};

/** Loses the leader's accepts, or the votes for it. Its heartbeats are still answered. */
const keepVotesFromLeader: PermanentFault = (logFaultContext, healthyNodes, random) => {
  const { world, progress } = logFaultContext;
  const leader = leaderOf(logFaultContext, healthyNodes);
  const remains = (node: NodeId): boolean => healthyNodes.has(node) && node !== leader;
  if (leader === null || !canFormQuorums(world, configurationsInUse(world, progress), remains)) return null;
  const lost = pick<FaultRule>(random, [
    { ...noFault, from: leader, types: ['slot-accept'], lossRatio: 1 },
    { ...noFault, to: leader, types: ['slot-accepted'], lossRatio: 1 },
  ]);
  setRules(logFaultContext, [...logFaultContext.rules, lost]);
  proposeOperations(logFaultContext, healthyNodes, random);
  return healthyNodes;
};

/** Slows down every link. Also isolates the leader for good, if the other replicas can form quorums without it. */
const slowAllLinks: PermanentFault = (logFaultContext, healthyNodes, random) => {
  const { world, progress } = logFaultContext;
  const delay = random.between(20, 400);
  const leader = leaderOf(logFaultContext, healthyNodes);
  const remaining = new Set([...healthyNodes].filter((node) => node !== leader));
  const isDispensable = canFormQuorums(world, configurationsInUse(world, progress), (node) => remaining.has(node));
  const gone = leader !== null && isDispensable ? isolationRules(leader) : [];
  setRules(logFaultContext, [...logFaultContext.rules, { ...noFault, delayMinMs: delay, delayMaxMs: delay }, ...gone]);
  proposeOperations(logFaultContext, remaining, random);
  return isDispensable ? remaining : healthyNodes;
};

const delayedMessageTypes = [...faultMessageTypes, 'pre-vote', 'pre-vote-reply', 'client-reply'] as const;

/**
 * Delays one type of message by 1 to 15 s. Half of the time, the leader is cut off for a while, so that an election
 * meets the delay too. Returns the delay, or null if the fault does not apply to this cluster.
 */
export function delayOneMessageType(
  logFaultContext: LogFaultContext,
  healthyNodes: ReadonlySet<NodeId>,
  random: Random,
): number | null {
  if (!canInjectPermanentFault(logFaultContext, healthyNodes)) return null;
  const delayMs = random.between(1_000, 15_000);
  const types = [pick(random, delayedMessageTypes)];
  const rules = [...logFaultContext.rules, { ...noFault, types, delayMinMs: delayMs, delayMaxMs: delayMs }];
  const leader = leaderOf(logFaultContext, healthyNodes);
  if (leader !== null && random.between(0, 1) === 0) {
    setRules(logFaultContext, [...rules, ...isolationRules(leader)]);
    advanceTime(logFaultContext, random.between(1_000, 3_000));
  }
  setRules(logFaultContext, rules);
  proposeOperations(logFaultContext, healthyNodes, random);
  return delayMs;
}

/**
 * Returns the leader that all healthy voters follow. Returns null if they do not all follow the same leader, or if that
 * leader is unhealthy or has just stopped.
 */
function leaderOf({ world, progress }: LogFaultContext, healthyNodes: ReadonlySet<NodeId>): NodeId | null {
  const remain = (node: NodeId): boolean => healthyNodes.has(node);
  const voter = progress.configurations.at(-1)?.members.find(({ node }) => remain(node))?.node;
  const ballot = voter === undefined ? null : progress.leaderBallotAt(voter);
  if (ballot === null || findVoterWithoutLeader(world, progress, remain) !== undefined) return null;
  const leader = nodeOfMemberId(ballot.node);
  // The voters may still follow a leader that has restarted and no longer leads. So we also check that the leader
  // itself still holds this ballot.
  const leads = isUp(world.nodes, leader) && isSameBallot(progress.leaderBallotAt(leader), ballot);
  return healthyNodes.has(leader) && leads ? leader : null;
}

/** Returns the healthy replicas other than the leader, whether they are members or not. */
const followersOf = (
  { logSettings }: LogFaultContext,
  healthyNodes: ReadonlySet<NodeId>,
  leader: NodeId | null,
): readonly NodeId[] => replicasOf(logSettings).filter((node) => healthyNodes.has(node) && node !== leader);

/** Returns the workload without membership changes. Such a change might wait forever for a stopped node. */
const dataOperationsOf = ({ operations }: LogFaultContext): readonly string[] =>
  operations.filter((operation) => !operation.startsWith('members'));

function proposeOperations(logFaultContext: LogFaultContext, healthyNodes: ReadonlySet<NodeId>, random: Random): void {
  const clients = logFaultContext.preset.configuration.clients.filter((client) => healthyNodes.has(client));
  for (let more = random.between(1, 8); more > 0; more--) {
    logFaultContext.world.propose(pick(random, clients), pick(random, dataOperationsOf(logFaultContext)), null);
  }
}

function advanceTime({ world }: LogFaultContext, ms: number): void {
  world.runUntil(() => false, { atMs: world.nowMs() + ms, events: Number.MAX_SAFE_INTEGER });
}

// At the end of the test, we stop members for good until only a bare quorum is left. The cluster must still answer new
// requests, including the request to remove the stopped members.

/**
 * Randomly picks the nodes that keep running at the end of the test. Returns null in two cases:
 * - All nodes must keep running.
 * - The workload includes a membership change, which might wait forever for a stopped node.
 */
export function drawFewestReplicas(logFaultContext: LogFaultContext, random: Random): ReadonlySet<NodeId> | null {
  const { world, progress, nodes, logSettings, operations } = logFaultContext;
  const serving = configurationsInUse(world, progress);
  if (serving.length === 0 || operations.some((text) => text.startsWith('members'))) return null;
  const survivors = new Set(nodes);
  const candidates = [...replicasOf(logSettings)];
  while (candidates.length > 0) {
    const [node] = candidates.splice(random.between(0, candidates.length - 1), 1);
    if (node === undefined) break;
    survivors.delete(node);
    const remain = (other: NodeId): boolean => survivors.has(other);
    // Stop a node only if the others still form quorums. A non-member is stopped only with probability 1/2.
    const isMember = serving.some(({ members }) => members.some((member) => member.node === node));
    const isDispensable =
      canFormQuorums(world, [...serving, ...possibleConfigurations(logFaultContext)], remain) &&
      (isMember || random.between(0, 1) === 0);
    if (!isDispensable || !nodes.some((other) => survivors.has(other) && progress.knowsMembers(other)))
      survivors.add(node);
  }
  return survivors.size < nodes.length ? survivors : null;
}

export function stopReplicasExcept(
  logFaultContext: LogFaultContext,
  survivors: ReadonlySet<NodeId>,
  random: Random,
): void {
  const { progress, world, preset } = logFaultContext;
  stopNodesExcept(logFaultContext, random, {
    survivors,
    mayRestart: () => true,
    eventCounters: [() => progress.electionCount, () => progress.snapshotCount],
  });
  const clients = preset.configuration.clients.filter((client) => survivors.has(client));
  // A client's request for a membership change may wait forever for a stopped node. Restarting the client makes it
  // abandon the request.
  for (const node of clients) {
    if (progress.isChangingMembers || random.between(0, 3) === 0) world.act({ type: 'restart', node, wipe: false });
  }
  proposeFromClients(logFaultContext, clients, random);
}

/** Makes each client send one to four more operations, picked at random. A generated load has none to pick from. */
export function proposeFromClients(
  { world, operations }: LogFaultContext,
  clients: readonly NodeId[],
  random: Random,
): void {
  if (operations.length === 0) return;
  for (const client of clients) {
    for (let more = random.between(1, 4); more > 0; more--) world.propose(client, pick(random, operations), null);
  }
}

/**
 * Returns the command that removes the stopped members. Returns null if no member is stopped, or if the others cannot
 * continue alone.
 */
export function memberRemovalCommand(
  { world, progress }: LogFaultContext,
  survivors: ReadonlySet<NodeId>,
): string | null {
  const newest = progress.configurations.at(-1);
  if (newest === undefined || progress.isChangingMembers) return null;
  const gone = newest.members.filter(({ node, disk }) => !survivors.has(node) || !hasDisk(world.nodes, node, disk));
  if (gone.length === 0 || gone.length === newest.members.length) return null;
  return `members ${gone.map(({ node }) => `remove ${node}`).join(' ')}`;
}
