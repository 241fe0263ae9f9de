/**
 * Injects random faults into a replicated log. Progress is not required during these faults, only safety. On top of the
 * faults common to all protocols, a log gets extra client operations, membership changes, planned crashes and disk
 * wipes. A disk is wiped only if the other replicas still form quorums.
 */
import type { NodeId } from '../../../../paxos/ballot.js';
import { crashPoints } from '../../../../paxos/node-runner.js';
import type { PaxosMessageType } from '../../../../paxos/message.js';
import { type LogSettings, replicasOf } from '../../../../paxos/settings/log-settings.js';
import { withLossRatio } from '../../../../faults/rules.js';
import type { Random } from '../../../../faults/random.js';
import { noFault } from '../../../../faults/settings.js';
import type { CrashPlan, Preset } from '../../../../schema/preset.js';
import { isDown, isUp } from '../../../../sim/world/nodes.js';
import {
  cutLinksTemporarily,
  drawPartition,
  type FaultContext,
  partitionTemporarily,
  pauseTemporarily,
  pick,
  scheduleRestart,
  setRules,
} from '../../../../sim/schedules/faults.js';
import { canChangeMembers, canLoseDisk, fitsPendingChanges, type MemberChange } from './voters.js';
import type { LogProgress } from './progress.js';
import { defaultProfile, type NetworkFaultProfile } from '../../../../sim/schedules/profile.js';

export type LogFaultContext = FaultContext & {
  readonly profile: LogFaultProfile;
  readonly logSettings: LogSettings;
  readonly progress: LogProgress;
  /**
   * All operations in the clients' workloads. The test picks from this list when it makes a client send an extra
   * request.
   */
  readonly operations: readonly string[];
  readonly hasLargeValues: boolean;
};

export function injectLogFault(logFaultContext: LogFaultContext): void {
  const { world, random, nodes, logSettings } = logFaultContext;
  const node = drawVictim(logFaultContext);
  switch (pick(random, logFaultContext.profile.faults)) {
    case 'kill':
      world.act({ type: 'kill', node });
      scheduleRestart(logFaultContext, node);
      break;
    case 'restart':
      world.act({ type: 'restart', node, wipe: false });
      break;
    case 'wipe':
      if (canLoseDisk(world, logFaultContext.progress, node)) world.act({ type: 'restart', node, wipe: true });
      break;
    case 'pause':
      pauseTemporarily(logFaultContext, node, 1500);
      break;
    case 'loss':
      setRules(logFaultContext, withLossRatio(logFaultContext.rules, node, pick(random, [0, 0.5, 1])));
      break;
    case 'cut':
      cutLinksTemporarily(logFaultContext, [{ ...noFault, from: node, to: pick(random, nodes), lossRatio: 1 }]);
      break;
    case 'mute': {
      const from = random.between(0, 1) === 0 ? node : null;
      cutLinksTemporarily(logFaultContext, [
        { ...noFault, from, types: [pick(random, faultMessageTypes)], lossRatio: 1 },
      ]);
      break;
    }
    case 'partition':
      partitionTemporarily(logFaultContext, drawPartition(random, replicasOf(logSettings)));
      break;
    case 'split':
      partitionTemporarily(logFaultContext, drawPartition(random, nodes));
      break;
    case 'crash':
      if (isUp(world.nodes, node)) world.act({ type: 'plan-crash', node, crash: drawCrash(random, node) });
      break;
    case 'operate':
      proposeOperation(logFaultContext);
      break;
    case 'change':
      proposeMemberChange(logFaultContext);
      break;
  }
}

/** Tells a running client to send one more operation from its workload, or a burst of writes with large values. */
export function proposeOperation(logFaultContext: LogFaultContext): void {
  const client = drawClient(logFaultContext);
  if (client === null || logFaultContext.operations.length === 0) return;
  const { world, random, logSettings, hasLargeValues } = logFaultContext;
  const { app } = logSettings;
  const large = app !== 'custom' && hasLargeValues && random.between(0, 2) > 0 ? random.between(1, largeValuesMax) : 0;
  for (let more = large; more > 0 && app !== 'custom'; more--) world.propose(client, largeOperation(random, app), null);
  if (large === 0) world.propose(client, pick(random, logFaultContext.operations), null);
}

/** Length of a large value. Only a few such values fit into one datagram. */
const largeValueLength = 7_000;
const largeValuesMax = 4;

function largeOperation(random: Random, app: Exclude<LogSettings['app'], 'custom'>): string {
  const value = `${random.between(0, 999)}`.padEnd(largeValueLength, '.');
  switch (app) {
    case 'kv':
      return `put k${random.between(0, 2)} ${value}`;
    case 'register':
      return `write ${value}`;
    case 'chat':
      return `say ${value}`;
    case 'bank':
      return `open a${random.between(0, 99)}`.padEnd(largeValueLength);
  }
}

/** Message types to pick from when planning a crash or dropping one type of message. */
export const faultMessageTypes = [
  ...([
    'slot-prepare',
    'slot-promise',
    'slot-accept',
    'slot-accept',
    'slot-accepted',
    'slot-accepted',
    'heartbeat',
    'replica-status',
    'client-request',
    'decisions',
    'snapshot',
  ] as const),
  ...(['catch-up', 'join', 'join-reply'] as const),
] as const satisfies readonly PaxosMessageType[];

export function drawCrash(random: Random, node: NodeId): CrashPlan {
  return { node, point: pick(random, crashPoints), on: pick(random, faultMessageTypes), nth: random.between(1, 4) };
}

function drawVictim({ random, nodes, profile, logSettings, progress, preset }: LogFaultContext): NodeId {
  const { leader } = progress;
  const { clients } = preset.configuration;
  const draw = random.between(1, 4);
  switch (profile.victims) {
    case 'leader':
      return leader ?? pick(random, logSettings.members);
    case 'replicas':
      return pick(random, replicasOf(logSettings));
    case 'clients':
      return pick(random, clients);
    case 'anyone':
      if (draw === 1 && leader !== null) return leader;
      return pick(random, draw === 2 ? nodes : replicasOf(logSettings));
  }
}

function drawClient({ world, random, preset }: LogFaultContext): NodeId | null {
  const able = preset.configuration.clients.filter((client) => isUp(world.nodes, client));
  return able.length === 0 ? null : pick(random, able);
}

/**
 * Requests a random membership change, which is one of these:
 * - Add, remove or replace a replica.
 * - Remove a member and add it back with its current disk.
 * - Remove several members.
 *
 * Sometimes the request also changes the quorum sizes.
 */
function proposeMemberChange(logFaultContext: LogFaultContext): void {
  const { world, random, logSettings, progress } = logFaultContext;
  const client = drawClient(logFaultContext);
  const newest = progress.configurations.at(-1);
  if (client === null || newest === undefined) return;
  const members = newest.members.map(({ node }) => node);
  const comers = replicasOf(logSettings).filter((node) => !isDown(world.nodes, node) && !members.includes(node));
  const node = drawMemberToRemove(logFaultContext);
  const forms: readonly MemberChange[] = [
    { add: [node], remove: [node] },
    ...(members.length > 2 ? [{ add: [], remove: [node] }] : []),
    ...comers.flatMap((comer) => [
      { add: [comer], remove: [node] },
      { add: [comer], remove: [] },
    ]),
  ];
  const isExodus = members.length > 1 && random.between(1, 6) === 1;
  const { add, remove } = isExodus ? drawMemberRemovals(random, members) : pick(random, forms);
  const size = members.length - remove.length + add.length;
  const phase2 = random.between(1, 4) === 1 ? random.between(1, size) : null;
  const quorums = phase2 === null ? null : { phase1: size + 1 - phase2, phase2 };
  if (!canChangeMembers(world, progress, { add, remove, quorums })) return;
  const words = [...add.map((each) => `add ${each}`), ...remove.map((each) => `remove ${each}`)];
  if (quorums !== null) words.push(`quorums ${quorums.phase1}+${quorums.phase2}`);
  const change = `members ${words.join(' ')}`;
  if (fitsPendingChanges(logFaultContext, change)) world.propose(client, change, null);
}

/** Returns a random change that removes several members. At least one member stays. */
function drawMemberRemovals(random: Random, members: readonly NodeId[]): MemberChange {
  const stays = pick(random, members);
  const others = members.filter((node) => node !== stays);
  const leaves = pick(random, others);
  return { add: [], remove: others.filter((node) => node === leaves || random.between(0, 2) > 0) };
}

/** Chooses a random member to remove, preferably a replica whose disk was wiped. */
function drawMemberToRemove({ world, random, progress }: LogFaultContext): NodeId {
  const members = progress.configurations.at(-1)?.members ?? [];
  const nodes = members.map(({ node }) => node);
  const strangers = members.filter(({ node, disk }) => world.nodes.byProcessKey.get(node)?.disk.id !== disk);
  return strangers.length > 0 && random.between(0, 2) > 0 ? pick(random, strangers).node : pick(random, nodes);
}

export function operationsOf({ clients }: Preset): readonly string[] {
  return clients.flatMap(({ workload }) => (workload?.type === 'lanes' ? workload.lanes.flat() : []));
}

// The kinds of faults that a randomized test can inject into a replicated log, on top of the random network faults.

type LogFaultName =
  | 'kill'
  | 'restart'
  | 'wipe'
  | 'pause'
  | 'loss'
  | 'cut'
  /** Lose messages of one type, from all senders or from just one. */
  | 'mute'
  /** Partition the replicas. Clients reach both sides. */
  | 'partition'
  /** Partition replicas and clients alike, so that each client reaches only the replicas on its side. */
  | 'split'
  /** Plan a crash at a chosen point. */
  | 'crash'
  /** A client sends an extra request, on top of its workload. */
  | 'operate'
  /** A client requests a membership change. */
  | 'change';

export type LogFaultProfile = NetworkFaultProfile & {
  readonly faults: readonly LogFaultName[];
  /** The targets of fault injection. 'anyone' means any node, with a bias towards the leader. */
  readonly victims: 'anyone' | 'leader' | 'replicas' | 'clients';
  /**
   * Each run picks a random value from each of the next three lists. If the preset's own value is lower, the run uses
   * the preset's value.
   */
  readonly windowChoices: readonly number[];
  readonly batchMaxChoices: readonly number[];
  readonly snapshotEveryChoices: readonly number[];
  /** One run in this many proposes very large values, which split promises and snapshots into several messages. */
  readonly runsPerLargeValues: number;
  /**
   * With a value of N, one run in N simulates high load; 0 means never. Under high load, messages queue up during each
   * disk write. The node then handles them as one batch and combines its replies.
   */
  readonly runsPerHighLoad: number;
  /**
   * With a value of N, one run in N gets a permanent fault. The fault comes after the cluster has recovered from the
   * temporary faults. 0 means never.
   */
  readonly runsPerPermanentFault: number;
  /**
   * With a value of N, one run in N has a final phase that stops nodes for good. The remaining nodes can just form
   * quorums. 0 means never.
   */
  readonly runsPerMinimalQuorum: number;
  /**
   * Whether the test may leave some replicas down when it heals the cluster. The remaining replicas always form
   * quorums.
   */
  readonly canLeaveNodesDown: boolean;
};

export const defaultLogProfile: LogFaultProfile = {
  ...defaultProfile,
  faults: [
    ...(['kill', 'kill', 'restart', 'restart', 'pause', 'pause', 'loss', 'crash', 'crash', 'wipe'] as const),
    ...(['cut', 'mute', 'mute', 'partition', 'partition', 'operate', 'operate', 'operate'] as const),
    ...(['change', 'change'] as const),
  ],
  victims: 'anyone',
  faultsMax: 16,
  faultPhaseDurationsMs: [400, 1000, 2500],
  linkCutMaxMs: 1200,
  restartDelayMaxMs: 1500,
  delayMaxMsChoices: [0, 0, 20, 100],
  windowChoices: [4, 5, 8],
  batchMaxChoices: [1, 2, 4],
  snapshotEveryChoices: [3, 5, 8],
  runsPerLargeValues: 12,
  runsPerHighLoad: 4,
  runsPerPermanentFault: 3,
  runsPerMinimalQuorum: 3,
  runsPerDistantNodes: 0,
  canLeaveNodesDown: true,
};
