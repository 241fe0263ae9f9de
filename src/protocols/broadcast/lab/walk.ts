/**
 * Random walk over an atomic broadcast. Typical steps: a proposer campaigns, a client submits values, or a node
 * restarts. Messages go to multicast groups. The connectivity changes often, separately for each direction of a link.
 *
 * A "run" is the life of a cluster since its bootstrap. A new run begins when so many acceptors have lost their disks
 * that the cluster bootstraps again.
 */
import { firstDecree } from '../../../schema/preset.js';
import type { NodeId } from '../../../paxos/ballot.js';
import type { Message, MessageType } from '../../../paxos/message.js';
import { messageName } from '../../../views/words/message-words.js';
import { formatList } from '../../../views/words/words.js';
import {
  deliverDelayedMessages,
  type DeliveryFilter,
  processNamesOf,
  type RandomWalk,
} from '../../../sim/walk/random-walk.js';
import type { ManualProcess, InFlightMessage } from '../../../sim/walk/manual-cluster.js';

export type BroadcastWalk = {
  readonly walk: RandomWalk;
  /** All proposer processes. A node that runs as two processes appears twice. */
  readonly proposers: readonly ManualProcess[];
  readonly acceptors: readonly ManualProcess[];
  readonly learners: readonly ManualProcess[];
  readonly clients: readonly ManualProcess[];
  /**
   * The acceptor whose disk the walk may wipe, or null. The wipe waits until all acceptors have joined the cluster, and
   * each has persisted the full member list.
   */
  readonly acceptorLosingDisk: ManualProcess | null;
  /** Tells whether it is safe to wipe an acceptor's disk. If null, no acceptor except `acceptorLosingDisk` is wiped. */
  readonly mayLoseDisk: ((node: NodeId) => boolean) | null;
  /** Average number of steps between changes of the connectivity. */
  readonly stepsPerConnectivityChange: number;
  submittedValueCount: number;
  /** Whether this test may wipe most disks, which makes the cluster bootstrap again. */
  mayStartNewRun: boolean;
  hasStartedNewRun: boolean;
};

type BroadcastWalkStep = (broadcastWalk: BroadcastWalk) => string | null;

/**
 * Tries to make the cluster forget who its members are. Each membership change reaches only some acceptors. Meanwhile,
 * acceptors start late or lose their disks.
 */
export function underreplicateConfigurations(broadcastWalk: BroadcastWalk): void {
  const { walk, proposers, acceptors, mayLoseDisk } = broadcastWalk;
  for (let turn = walk.random.between(2, 5); turn > 0; turn--) {
    const node = walk.pick(proposers);
    const few = acceptors.filter(() => walk.chanceOneIn(2));
    const far = acceptors.filter((each) => !few.includes(each) && walk.chanceOneIn(3));
    walk.setConnectivity((from, to) => far.includes(from) || far.includes(to));
    const each = walk.pick(acceptors);
    const isWiped = each.runner !== null && mayLoseDisk?.(each.node) === true && walk.chanceOneIn(2);
    const wasDown = each.runner === null;
    const isStarted = wasDown || isWiped || walk.chanceOneIn(2);
    if (isStarted) walk.cluster.restartProcess(each, isWiped);
    if (node.runner === null) walk.cluster.startProcess(node);
    const isToFew = walk.chanceOneIn(2);
    for (let rolls = walk.random.between(1, 8); rolls > 0; rolls--) {
      walk.expireTimer(node, 'acceptor-probe');
      walk.expireTimer(node, 'lead');
      const isHeard = ({ message, to }: InFlightMessage): boolean =>
        !isToFew || message.type !== 'acceptor-probe' || message.configuration === null || few.includes(to);
      walk.deliverAll({ isDelivered: isHeard });
    }
    const cutOff = far.length === 0 ? '' : `${processNamesOf(far)} ${far.length === 1 ? 'is' : 'are'} cut off. `;
    const except = few.length === 0 ? '' : `, except those sent to ${processNamesOf(few)}`;
    const reached = isToFew ? `. All updates to the list of acceptors are lost${except}` : '';
    const how = isWiped ? 'restarts with an empty disk' : wasDown ? 'starts' : 'restarts';
    const start = isStarted ? `${each.name} ${how}. Then ` : '';
    walk.stepDescriptions.push(`${cutOff}${start}${node.name} asks which acceptors are running${reached}`);
  }
}

/** Usually picks a leader. Picks any proposer one time in six, or if there is no leader. */
const pickLeader = ({ walk, proposers }: BroadcastWalk): ManualProcess => {
  const leaders = proposers.filter((node) => walk.isLeader(node));
  return walk.pick(leaders.length > 0 && !walk.chanceOneIn(6) ? leaders : proposers);
};

const runCampaign: BroadcastWalkStep = (broadcastWalk) =>
  runCampaignOf(broadcastWalk, broadcastWalk.walk.pick(broadcastWalk.proposers), {
    lostTypes: broadcastWalk.walk.pick(lostTypesDuringCampaign),
  });

/**
 * Tries to start a campaign by firing the proposer's timers. The proposer campaigns only if enough acceptors report
 * that they have no leader.
 */
function runCampaignOf(
  broadcastWalk: BroadcastWalk,
  node: ManualProcess,
  deliveryFilter: DeliveryFilter,
  isSure = false,
): string | null {
  const { walk, acceptors } = broadcastWalk;
  if (isSure || !walk.chanceOneIn(4)) {
    // An acceptor supports a campaign only if it has no leader. So we first fire each acceptor's status timer often
    // enough for the acceptor to give up on its leader.
    for (const acceptor of acceptors)
      for (let turn = 0; turn < 5; turn++) walk.expireTimer(acceptor, 'acceptor-status', true);
  }
  let turns = 0;
  for (; turns < 6 && !walk.isCandidateOrLeader(node); turns++) {
    if (!walk.expireTimer(node, 'acceptor-probe')) break;
    walk.deliverAll(deliveryFilter);
  }
  if (turns === 0) return null;
  const outcome = walk.isLeader(node)
    ? ', then becomes the leader'
    : walk.isCandidateOrLeader(node)
      ? ', then tries to become the leader'
      : '';
  return `${node.name} asks which acceptors are running${outcome}`;
}

const continueLeading: BroadcastWalkStep = (broadcastWalk) => {
  const { walk } = broadcastWalk;
  const node = walk.pick(
    broadcastWalk.proposers.filter((each) => walk.isCandidateOrLeader(each)).concat(pickLeader(broadcastWalk)),
  );
  return continueLeadingAs(broadcastWalk, node, walk.pick(lostTypesWhileLeading));
};

function continueLeadingAs(
  { walk }: BroadcastWalk,
  node: ManualProcess,
  lostTypes: readonly MessageType[],
): string | null {
  let turns = 0;
  for (let more = walk.pick([1, 1, 2, 9]); more > 0 && walk.expireTimer(node, 'lead'); more--) {
    turns++;
    walk.deliverAll({ lostTypes });
  }
  return turns === 0 ? null : `${node.name} runs its timers for heartbeats and resends${lostTypesText(lostTypes)}`;
}

const lostTypesText = (types: readonly MessageType[]): string =>
  types.length === 0
    ? ''
    : `. Meanwhile, all ${formatList([...new Set(types.map((type) => `"${messageName(type)}"`))])} messages are lost`;

const lostTypesDuringCampaign: readonly (readonly MessageType[])[] = [[], [], ['slot-prepare'], ['heartbeat']];
const lostTypesWhileLeading: readonly (readonly MessageType[])[] = [
  ...([
    [],
    [],
    ['slot-rejected'],
    ['broadcast-accepted'],
    ['heartbeat'],
    ['slot-accept'],
    ['slot-promise'],
    ['broadcast-accepted', 'heartbeat'],
  ] as const),
];

/** Crashes the leader during its work, and lets another proposer campaign. Sometimes all acceptors restart, too. */
const replaceLeader: BroadcastWalkStep = (broadcastWalk) => {
  const { walk, proposers } = broadcastWalk;
  const leader = pickLeader(broadcastWalk);
  const lostTypes = walk.pick(lostTypesWhileLeading);
  continueLeadingAs(broadcastWalk, leader, lostTypes);
  walk.cluster.stopProcess(leader);
  const next = walk.pick(proposers.filter((node) => node !== leader));
  if (next.runner === null) walk.cluster.startProcess(next);
  const told = runCampaignOf(broadcastWalk, next, { lostTypes });
  const isCut = walk.chanceOneIn(2);
  if (isCut) restartAcceptors(broadcastWalk);
  const outcome = told ?? `${next.name} does not try to become leader`;
  return `${leader.name} stops, and ${outcome}${isCut ? '; all acceptors restart' : ''}`;
};

const submitValue: BroadcastWalkStep = (broadcastWalk) => {
  const { walk } = broadcastWalk;
  return submitValueTo(
    broadcastWalk,
    pickLeader(broadcastWalk),
    walk.chanceOneIn(3),
    pickLostTypes(walk, ['broadcast-accepted', 'submit-ack']),
  );
};

function submitValueTo(
  broadcastWalk: BroadcastWalk,
  node: ManualProcess,
  isToAll: boolean,
  lostTypes: readonly MessageType[],
): string {
  const { walk } = broadcastWalk;
  const client = walk.pick(broadcastWalk.clients);
  submitFromClient(broadcastWalk, client);
  walk.deliverAll({
    lostTypes,
    isDelivered: ({ message, to }) => message.type !== 'submit' || isToAll || to === node,
  });
  return `${client.name} submits v${broadcastWalk.submittedValueCount} to ${isToAll ? 'all' : node.name}`;
}

function submitFromClient(broadcastWalk: BroadcastWalk, client: ManualProcess): void {
  const { cluster } = broadcastWalk.walk;
  if (client.runner === null) cluster.startProcess(client);
  cluster.handleInput(client, {
    type: 'propose',
    decree: firstDecree,
    value: `v${++broadcastWalk.submittedValueCount}`,
    proposer: null,
  });
  cluster.expireTimer(client, 'submit-due');
}

export function submitFromAllClients({ walk, clients }: BroadcastWalk): void {
  for (const client of clients) {
    walk.cluster.handleInput(client, { type: 'propose', decree: firstDecree, value: 'the last', proposer: null });
  }
}

const sendAcceptorStatus: BroadcastWalkStep = ({ walk, acceptors }) => {
  const node = walk.pick(acceptors);
  for (let more = walk.pick([1, 1, 4]); more > 0; more--) {
    if (!walk.expireTimer(node, 'acceptor-status')) return null;
    walk.deliverAll();
  }
  return `${node.name} reports its state`;
};

const requestMissingValues: BroadcastWalkStep = ({ walk, learners }) => {
  const node = walk.pick(learners);
  const isAsked = walk.expireTimer(node, 'learn');
  walk.deliverAll();
  return isAsked ? `${node.name} asks for the decided values that it missed` : null;
};

const resendSubmission: BroadcastWalkStep = ({ walk, clients }) => {
  const node = walk.pick(clients);
  const isAsked = walk.expireTimer(node, 'submit-resend');
  walk.deliverAll();
  return isAsked ? `${node.name} resends its values` : null;
};

/**
 * Restarts a random node. Always wipes the disk of a learner. Wipes the disk of a proposer with probability 1/2.
 * Sometimes wipes the disk of an acceptor, if the cluster can safely lose its data.
 */
const restartNode: BroadcastWalkStep = ({ walk, proposers, acceptors, learners, acceptorLosingDisk, mayLoseDisk }) => {
  const node = walk.pick([...proposers, ...acceptors, ...acceptors, ...learners]);
  const isAcceptor = acceptors.includes(node);
  const isWiped =
    learners.includes(node) ||
    (!isAcceptor && walk.chanceOneIn(2)) ||
    (isAcceptor &&
      node === acceptorLosingDisk &&
      walk.chanceOneIn(3) &&
      acceptors.every((each) => knowsAllAcceptorDisks(each, acceptors))) ||
    (isAcceptor && mayLoseDisk?.(node.node) === true && walk.chanceOneIn(3));
  walk.cluster.restartProcess(node, isWiped);
  walk.deliverAll();
  return `${node.name} restarts${isAcceptor && isWiped ? ' with another disk' : ''}`;
};

/**
 * Checks the active member list on the disk of `acceptor`. Returns true if the list has the current disk id of every
 * acceptor.
 */
function knowsAllAcceptorDisks(acceptor: ManualProcess, all: readonly ManualProcess[]): boolean {
  const members = acceptor.disk.syncedRecords.flatMap((record) =>
    'type' in record && record.type === 'log-members' && record.configurations.length > 1
      ? [record.configurations[0]?.members ?? []]
      : [],
  );
  return all.every(({ disk }) => members.at(-1)?.some((member) => member.disk === disk.id));
}

/**
 * Wipes most disks, so that the cluster has to bootstrap again. One proposer, and sometimes a few acceptors, keep their
 * data from the old cluster.
 */
const startNewRun: BroadcastWalkStep = (broadcastWalk) => {
  const { walk, acceptors } = broadcastWalk;
  const ups = acceptors.filter(({ runner }) => runner !== null);
  if (!broadcastWalk.mayStartNewRun || broadcastWalk.hasStartedNewRun || ups.length === 0) return null;
  const leader = pickLeader(broadcastWalk);
  const ballotOf = (node: ManualProcess): string => JSON.stringify(walk.statusOf(node)?.ballot ?? null);
  // Test that prepares from the old cluster do not harm the new one. We wipe all nodes except the old leader and,
  // usually, a minority of the acceptors.
  const others = acceptors.filter((node) => ballotOf(node) !== ballotOf(leader));
  // The test needs the old leader to keep sending prepares while the new cluster runs. A leader resends its prepare as
  // long as promises are missing. So we spare only acceptors that have not promised its ballot.
  const left = walk.chanceOneIn(4) ? [] : others.slice(0, Math.floor((acceptors.length - 1) / 2));
  return startNewRunExcept(broadcastWalk, [leader, ...left]);
};

function startNewRunExcept(broadcastWalk: BroadcastWalk, strangers: readonly ManualProcess[]): string {
  const { walk, acceptors, proposers, learners, clients } = broadcastWalk;
  const anew = [...acceptors, ...proposers, ...learners, ...clients].filter((node) => !strangers.includes(node));
  for (const node of anew) {
    walk.cluster.stopProcess(node);
    walk.cluster.wipeDisk(node);
  }
  broadcastWalk.hasStartedNewRun = true;
  walk.restartChecker(strangers);
  for (const node of anew) walk.cluster.startProcess(node);
  walk.deliverAll();
  return `all nodes${strangers.length === 0 ? '' : ` except ${processNamesOf(strangers)}`} restart with empty disks`;
}

/** Restarts all acceptors from their disks, as after a power failure. */
const restartAcceptors: BroadcastWalkStep = ({ walk, acceptors }) => {
  const some = acceptors.filter(({ runner }) => runner !== null);
  for (const node of some) walk.cluster.stopProcess(node);
  for (const node of some) walk.cluster.startProcess(node);
  walk.deliverAll();
  return `${processNamesOf(some)} restart at the same time`;
};

const startStoppedNode: BroadcastWalkStep = ({ walk }) => {
  const missing = walk.cluster.manualProcesses.filter(({ runner }) => runner === null);
  if (missing.length === 0) return null;
  const node = walk.pick(missing);
  walk.cluster.startProcess(node);
  walk.deliverAll();
  return `${node.name} starts`;
};

const slowDownDisk: BroadcastWalkStep = ({ walk, acceptors }) => {
  const node = walk.pick(acceptors);
  node.hasSlowDisk = true;
  return `${node.name} has a slow disk`;
};

/**
 * Puts the walk into a situation that random steps rarely reach, because it needs many events in a row. Random steps
 * follow.
 */
type RareSituation = (broadcastWalk: BroadcastWalk) => void;

/**
 * Sets up two leaders at once: one of an old cluster, and one of a new cluster.
 * 1. Most nodes lose their disks and bootstrap a new cluster.
 * 2. The old leader and a few acceptors are cut off meanwhile, and keep their data.
 * 3. The network heals, and those acceptors send status messages.
 */
const leadAfterNewRun: RareSituation = (broadcastWalk) => {
  const { walk, proposers, acceptors } = broadcastWalk;
  const leader = walk.pick(proposers);
  const left = acceptors.slice(acceptors.length - Math.floor((acceptors.length - 1) / 2));
  for (const node of [leader, ...acceptors]) startIfDown(walk, node);
  runCampaignOf(
    broadcastWalk,
    leader,
    { isDelivered: ({ message, to }) => message.type !== 'slot-prepare' || !left.includes(to) },
    true,
  );
  walk.stepDescriptions.push(
    `${leader.name} leads without ${processNamesOf(left)}`,
    startNewRunExcept(broadcastWalk, [leader, ...left]),
  );
  walk.setConnectivity((from, to) => from === leader || to === leader || left.includes(from) || left.includes(to));
  const next = walk.pick(proposers.filter((node) => node !== leader));
  walk.stepDescriptions.push(
    `${runCampaignOf(broadcastWalk, next, {}, true)} after the restart`,
    submitValueTo(broadcastWalk, next, false, []),
  );
  walk.setConnectivity(() => false);
  for (const node of left) walk.expireTimer(node, 'acceptor-status');
  walk.deliverAll();
  walk.stepDescriptions.push(submitValueTo(broadcastWalk, leader, false, []));
};

/**
 * Makes one acceptor miss a membership change:
 *
 * 1. The acceptor is cut off.
 * 2. The leader adds more acceptors.
 * 3. The leader restarts, and hears first from the acceptor that missed the change.
 */
const addAcceptorsUnnoticed: RareSituation = (broadcastWalk) => {
  const { walk, proposers } = broadcastWalk;
  // Highest id first.
  const acceptors = broadcastWalk.acceptors.toReversed();
  const leader = walk.pick(proposers);
  const quorum = Math.floor(acceptors.length / 2) + 1;
  const [behind] = acceptors;
  // The acceptors that the leader adds later. We want their replies to arrive first when all acceptors are reachable.
  // Replies arrive in the order of the ids, so we pick the lowest ids.
  const late = acceptors.slice(quorum);
  if (behind === undefined) return;
  for (const node of [...proposers, ...acceptors.slice(0, quorum)]) startIfDown(walk, node);
  runCampaignOf(
    broadcastWalk,
    leader,
    {
      lostTypes: ['slot-prepare'],
      isDelivered: ({ message, from }) => !isActiveAcceptorStatus(message) || from !== behind,
    },
    true,
  );
  for (const node of late) startIfDown(walk, node);
  const cut = (some: readonly ManualProcess[]) =>
    walk.setConnectivity((from, to) => some.includes(from) || some.includes(to));
  cut([behind]);
  runCampaignOf(broadcastWalk, leader, {}, true);
  walk.stepDescriptions.push(
    `${leader.name} adds ${processNamesOf(late)} to the list of acceptors. ${behind.name} is cut off from all ` +
      'nodes, and does not learn of the change',
  );
  for (const node of [leader, ...late]) walk.cluster.restartProcess(node);
  const gone = acceptors.filter((node) => node !== behind && !late.includes(node));
  cut([...gone, ...late]);
  for (let turn = 0; turn < 6; turn++) if (walk.expireTimer(leader, 'acceptor-probe')) walk.deliverAll();
  cut(gone);
  walk.stepDescriptions.push(
    `${processNamesOf([leader, ...late])} restart. For a while, ${leader.name} can reach only the acceptor ` +
      `${behind.name}, which knows only the original list of acceptors`,
  );
  for (let turn = 0; turn < 8; turn++) {
    walk.expireTimer(walk.chanceOneIn(4) ? walk.pick(proposers) : leader, 'acceptor-probe');
    walk.deliverAll();
  }
};

/**
 * Stages a half-finished membership change: the leader begins to add an acceptor that started late, but only one other
 * acceptor hears of the change. Then the late acceptor loses its disk.
 */
const loseDiskOfLateAcceptor: RareSituation = (broadcastWalk) => {
  const { walk, proposers, acceptors } = broadcastWalk;
  const [heard] = acceptors;
  const late = acceptors.at(-1);
  if (heard === undefined || late === undefined) return;
  walk.cluster.stopProcess(late);
  for (const node of [...proposers, ...acceptors]) if (node !== late) startIfDown(walk, node);
  const leader = walk.pick(proposers);
  runCampaignOf(broadcastWalk, leader, {}, true);
  startIfDown(walk, late);
  const isHeard = ({ message, to }: InFlightMessage): boolean =>
    message.type !== 'acceptor-probe' || message.configuration === null || message.isActive || to === heard;
  for (let turn = 0; turn < 10; turn++) if (walk.expireTimer(leader, 'lead')) walk.deliverAll({ isDelivered: isHeard });
  walk.cluster.restartProcess(late, true);
  walk.deliverAll();
  walk.stepDescriptions.push(
    `${leader.name} sends out a new list of acceptors that includes ${late.name}. Only ${heard.name} receives the ` +
      `list. Then ${late.name} loses its disk`,
  );
};

const isActiveAcceptorStatus = (message: Message): boolean => message.type === 'acceptor-status' && message.isActive;

/**
 * Tests a new leader whose acceptors have voted in some slots, but do not know that the slots are decided.
 *
 * 1. The old leader decides some slots. The heartbeats that announce the decisions are lost.
 * 2. A new leader takes over. Its heartbeats and accepts are lost too.
 * 3. All acceptors restart, and keep only what is on their disks.
 */
const restartAfterFailover: RareSituation = (broadcastWalk) => {
  const { walk, proposers, acceptors } = broadcastWalk;
  const [leader = walk.pick(proposers), next = leader] = proposers.toReversed();
  for (const node of [leader, next, ...acceptors]) startIfDown(walk, node);
  runCampaignOf(broadcastWalk, leader, {}, true);
  const first = walk.statusOf(leader)?.appliedBelow ?? 0;
  for (const client of broadcastWalk.clients) submitFromClient(broadcastWalk, client);
  // Drop the votes for all but the first proposal, so that later slots stay undecided. Drop the heartbeats too, so that
  // no acceptor learns of a decision.
  walk.deliverAll({
    lostTypes: ['heartbeat'],
    isDelivered: ({ message }) => message.type !== 'broadcast-accepted' || message.first <= first,
  });
  for (let turn = 0; turn < 5; turn++)
    if (walk.expireTimer(leader, 'lead')) walk.deliverAll({ lostTypes: ['broadcast-accepted', 'heartbeat'] });
  walk.cluster.stopProcess(leader);
  runCampaignOf(broadcastWalk, next, { lostTypes: ['heartbeat', 'slot-accept'] }, true);
  walk.stepDescriptions.push(
    `${next.name} replaces ${leader.name} as leader, because the heartbeats of ${leader.name} were lost`,
    `${restartAcceptors(broadcastWalk)}`,
  );
  for (const node of broadcastWalk.learners) walk.cluster.restartProcess(node, true);
};

/**
 * Tests that a learner ignores messages from an earlier cluster:
 * 1. We hold back all messages to the learner.
 * 2. We wipe all disks, and the cluster bootstraps again.
 * 3. We deliver the held messages. They look current, since both clusters have the same leader and ballot.
 */
const deliverOldRunMessages: RareSituation = (broadcastWalk) => {
  const { walk, proposers, acceptors, learners } = broadcastWalk;
  const [leader = walk.pick(proposers)] = proposers;
  const learner = walk.pick(learners);
  const past: InFlightMessage[] = [];
  const keep = (inFlight: InFlightMessage): boolean => {
    if (inFlight.to === learner) past.push(inFlight);
    return inFlight.to !== learner;
  };
  for (const node of [leader, ...acceptors]) startIfDown(walk, node);
  runCampaignOf(broadcastWalk, leader, { isDelivered: keep }, true);
  submitFromClient(broadcastWalk, walk.pick(broadcastWalk.clients));
  walk.deliverAll({ isDelivered: keep });
  for (const node of acceptors) if (walk.expireTimer(node, 'acceptor-status')) walk.deliverAll({ isDelivered: keep });
  walk.stepDescriptions.push(startNewRunExcept(broadcastWalk, []));
  const hearPast = (types: readonly MessageType[]): void => {
    for (const inFlight of past) if (types.includes(inFlight.message.type)) walk.deliverMessage(inFlight);
  };
  // The learner now receives delayed proposals and votes from the old, wiped cluster. The learner must not mistake them
  // for messages of the new cluster.
  //
  // Half of the time, we begin with the old status messages, which carry the old configuration.
  if (walk.chanceOneIn(2)) hearPast(['acceptor-status']);
  hearPast(['slot-accept']);
  hearPast(['broadcast-accepted']);
  walk.stepDescriptions.push(
    `${learner.name} receives delayed messages from before the disk loss. It must not mix them up with new ones`,
  );
  runCampaignOf(broadcastWalk, leader, {}, true);
  if (walk.expireTimer(learner, 'learn')) walk.deliverAll();
  submitFromClient(broadcastWalk, walk.pick(broadcastWalk.clients));
  walk.deliverAll({ isDelivered: ({ message, to }) => message.type !== 'slot-accept' || to !== learner });
};

/**
 * Mixes the acceptors of an old and a new cluster:
 * 1. Most disks are wiped, and a new cluster bootstraps. A few acceptors keep their old disks, with higher ballots than
 *    the new cluster uses.
 * 2. All acceptors restart, and forget their leader.
 * 3. A proposer campaigns among old and new acceptors.
 */
const mixAcceptorsOfTwoRuns: RareSituation = (broadcastWalk) => {
  const { walk, proposers, acceptors } = broadcastWalk;
  const fewest = Math.floor(acceptors.length / 2) + 1;
  const left = acceptors.slice(acceptors.length - Math.floor((acceptors.length - 1) / 2));
  const founders = [...acceptors.slice(0, fewest - left.length), ...left];
  for (const node of acceptors) if (!founders.includes(node)) walk.cluster.stopProcess(node);
  for (const node of [...proposers, ...founders]) startIfDown(walk, node);
  for (const node of proposers) runCampaignOf(broadcastWalk, node, {}, true);
  walk.stepDescriptions.push(
    submitValueTo(broadcastWalk, walk.pick(proposers), true, []),
    startNewRunExcept(broadcastWalk, left),
  );
  walk.setConnectivity((from, to) => left.includes(from) !== left.includes(to));
  const leader = walk.pick(proposers);
  walk.stepDescriptions.push(`${runCampaignOf(broadcastWalk, leader, {}, true)} without ${processNamesOf(left)}`);
  for (const node of broadcastWalk.learners) if (walk.expireTimer(node, 'learn')) walk.deliverAll();
  walk.stepDescriptions.push(submitValueTo(broadcastWalk, leader, false, []));
  for (const node of proposers) walk.cluster.stopProcess(node);
  walk.setConnectivity(() => false);
  walk.stepDescriptions.push(`${restartAcceptors(broadcastWalk)}`);
  const next = walk.pick(proposers);
  walk.cluster.startProcess(next);
  for (let turn = 0; turn < 3 && !walk.isLeader(next); turn++) runCampaignOf(broadcastWalk, next, {}, true);
  walk.stepDescriptions.push(`${next.name} starts as the only proposer, and all links work`);
};

/**
 * Tests a learner that has adopted a configuration that then loses. Call it before any node has started.
 * 1. A bare quorum persists the first configuration, and the learners hear of it. It never comes into force.
 * 2. One of these acceptors loses its disk, the others start, and a different configuration wins.
 * 3. A value is decided, and the learners get time to fetch it.
 *
 * Returns the acceptors that are in both configurations. The cluster can spare them, and so must the learners.
 */
export function adoptLosingConfiguration(broadcastWalk: BroadcastWalk): readonly ManualProcess[] {
  const { walk, proposers, acceptors, learners, clients } = broadcastWalk;
  const founders = acceptors.slice(0, Math.floor(acceptors.length / 2) + 1);
  const [wiped = walk.pick(founders), ...shared] = founders.toReversed();
  const leader = walk.pick(proposers);
  const fireAll = (nodes: readonly ManualProcess[], timer: 'learn' | 'acceptor-status'): void => {
    for (const node of nodes) if (walk.expireTimer(node, timer)) walk.deliverAll();
  };
  for (const node of [leader, ...founders, ...learners, ...clients]) startIfDown(walk, node);
  for (let turn = 0; turn < 6; turn++) {
    walk.expireTimer(leader, 'acceptor-probe');
    walk.deliverAll({ isDelivered: ({ message }) => message.type !== 'acceptor-probe' || !message.isActive });
  }
  fireAll(learners, 'learn');
  walk.delayedMessages.length = 0;
  walk.cluster.restartProcess(leader);
  walk.cluster.restartProcess(wiped, true);
  for (const node of acceptors) startIfDown(walk, node);
  for (let turn = 0; turn < 3 && !walk.isLeader(leader); turn++) runCampaignOf(broadcastWalk, leader, {}, true);
  walk.stepDescriptions.push(
    `${processNamesOf(founders)} save a list of acceptors, which ${processNamesOf(learners)} adopt. Before the list ` +
      `comes into force, ${wiped.name} loses its disk, and ${leader.name} sets up the cluster with another list`,
    submitValueTo(broadcastWalk, leader, false, []),
  );
  continueLeadingAs(broadcastWalk, leader, []);
  fireAll(acceptors, 'acceptor-status');
  for (let turn = 0; turn < 3; turn++) fireAll(learners, 'learn');
  return shared;
}

const rareSituations: readonly RareSituation[] = [
  leadAfterNewRun,
  addAcceptorsUnnoticed,
  restartAfterFailover,
  deliverOldRunMessages,
  mixAcceptorsOfTwoRuns,
];

/**
 * With probability 1/2, sets up a random rare situation and returns true.
 *
 * @param isFirstRun Pass true to keep the original cluster. No situation then wipes the cluster to bootstrap a new one.
 */
export function startBroadcastInRareSituation(broadcastWalk: BroadcastWalk, isFirstRun = false): boolean {
  const { walk } = broadcastWalk;
  if (walk.chanceOneIn(2)) return false;
  walk.pick(isFirstRun ? [addAcceptorsUnnoticed, restartAfterFailover, loseDiskOfLateAcceptor] : rareSituations)(
    broadcastWalk,
  );
  return true;
}

function startIfDown(walk: RandomWalk, node: ManualProcess): void {
  if (node.runner !== null) return;
  walk.cluster.startProcess(node);
  walk.deliverAll();
}

const weightedSteps: readonly (readonly [stroke: BroadcastWalkStep, weight: number])[] = [
  [runCampaign, 14],
  [continueLeading, 18],
  [replaceLeader, 8],
  [submitValue, 18],
  [sendAcceptorStatus, 8],
  [requestMissingValues, 4],
  [resendSubmission, 3],
  [restartNode, 9],
  [restartAcceptors, 4],
  [startNewRun, 2],
  [startStoppedNode, 4],
  [({ walk }) => deliverDelayedMessages(walk), 5],
  [slowDownDisk, 1],
];
const stepPool = weightedSteps.flatMap(([stroke, weight]) => Array.from({ length: weight }, () => stroke));

export function makeBroadcastStep(broadcastWalk: BroadcastWalk): void {
  const { walk, acceptors } = broadcastWalk;
  if (walk.chanceOneIn(broadcastWalk.stepsPerConnectivityChange))
    walk.stepDescriptions.push(randomizeConnectivity(broadcastWalk));
  for (const node of acceptors) if (node.onDiskSynced !== null || !walk.chanceOneIn(3)) walk.cluster.syncDisk(node);
  const told = walk.pick(stepPool)(broadcastWalk);
  if (told !== null) walk.stepDescriptions.push(told);
}

/** Cuts some links between proposers and acceptors. Some message types may be lost on all links. */
function randomizeConnectivity({ walk, proposers, acceptors }: BroadcastWalk): string {
  const lost = Array.from({ length: walk.pick([0, 0, 0, 1, 2, 3]) }, () => walk.pick(droppableMessageTypes));
  const but = lostTypesText(lost);
  const draw = walk.random.between(1, 10);
  if (draw <= 3) {
    walk.setConnectivity(() => false, lost);
    return `all links work${but}`;
  }
  if (draw <= 7) {
    const some = [...proposers, ...acceptors].filter(() => !walk.chanceOneIn(3));
    const isApart = walk.chanceOneIn(2);
    walk.setConnectivity(
      (from, to) => (isApart ? some.includes(from) !== some.includes(to) : !some.includes(from) || !some.includes(to)),
      lost,
    );
    const names = processNamesOf(some);
    if (isApart) return `a partition separates ${names} from the others${but}`;
    return `all links are cut${some.length < 2 ? '' : `, except those between ${names}`}${but}`;
  }
  const oneIn = walk.pick([2, 3]);
  const pairs: string[] = [];
  const isTold = (node: ManualProcess): boolean => proposers.includes(node) || acceptors.includes(node);
  walk.setConnectivity((from, to) => {
    const isDeaf = walk.chanceOneIn(oneIn);
    if (isDeaf && from !== to && isTold(from) && isTold(to)) pairs.push(`${from.name} -> ${to.name}`);
    return isDeaf;
  }, lost);
  return `cut links: ${pairs.join(', ') || 'none'}${but}`;
}

const droppableMessageTypes: readonly MessageType[] = [
  ...([
    'slot-prepare',
    'slot-promise',
    'slot-accept',
    'broadcast-accepted',
    'heartbeat',
    'slot-rejected',
    'submit-ack',
    'decisions',
    'acceptor-status',
  ] as const),
];

const pickLostTypes = (walk: RandomWalk, types: readonly MessageType[]): readonly MessageType[] =>
  walk.chanceOneIn(3) ? [walk.pick(types)] : [];
