/**
 * Scales down the preset of a replicated log, so that it is thousands of times faster to simulate. Rare cases become
 * common too: only a few slots can be in flight, snapshots are frequent, and promises need several messages.
 */
import type { NodeId } from '../../../../paxos/ballot.js';
import { logSettingsOf } from '../../../../paxos/layout.js';
import type { LogSettings } from '../../../../paxos/settings/log-settings.js';
import type { Workload } from '../../../../paxos/settings/workload.js';
import { majorityQuorums } from '../../../../paxos/quorum.js';
import type { ClientPlan, Preset } from '../../../../schema/preset.js';
import type { SettingRemark } from '../../../../schema/setting-remark.js';

/** Maximum number of operations, over all clients. */
export const smallPresetCommandsMax = 40;

const membersMax = 5;
const joinersMax = 2;
const clientsMax = 3;
const windowMax = 8;
const snapshotEveryMax = 8;
const batchSizeMax = 4;
const pauseMaxMs = 100;
const startDelayMaxMs = 200;
const outstandingRequestsMax = 4;
const commandBytesMax = 64;

/**
 * Returns a scaled-down copy of the preset. The preset's faults are left out, since a randomized test picks its own.
 */
export function smallPresetOf(preset: Preset): Preset {
  const { clients, names } = preset.configuration;
  const small = smallLogSettings(logSettingsOf(preset.configuration));
  const kept = clients.slice(0, clientsMax);
  const nodes = new Set<NodeId>([...small.members, ...small.joiners, ...kept]);
  const plans = preset.clients.filter(({ node }) => nodes.has(node));
  const share = shareOf(plans.length);
  const configuration = { proposers: [], acceptors: [], learners: [], clients: kept, log: small };
  return {
    ...preset,
    configuration: names === undefined ? configuration : { ...configuration, names },
    clients: plans.map((plan) => smallClientPlan(plan, share)),
    ports: preset.ports.filter(({ node }) => nodes.has(node)),
    rules: [],
    groups: [],
    crashes: [],
    events: [],
  };
}

const shareOf = (clientCount: number): number =>
  Math.max(1, Math.floor(smallPresetCommandsMax / Math.max(1, clientCount)));

export function loweredSettingsOf({ configuration, clients }: Preset): readonly SettingRemark[] {
  const log = logSettingsOf(configuration);
  const workloads = clients.flatMap(({ workload }) => workload ?? []);
  const loads = workloads.filter((workload) => workload.type === 'load');
  const lists = workloads.filter((workload) => workload.type === 'lanes');
  const counts = workloads.map((workload) => countOperations(workload) ?? Number.POSITIVE_INFINITY);
  const countKeys = ['clients.lanes', 'clients.keys', 'clients.times', 'clients.load.operations'];
  const limits: readonly (readonly [keys: string[], values: number[], max: number, unit: string])[] = [
    [['f', 'nodes.replicas'], [log.members.length], membersMax, 'replicas'],
    [['log.quorums'], [log.members.length], membersMax, 'replicas, and takes a majority of them'],
    [['nodes.joiners'], [log.joiners.length], joinersMax, 'joiners'],
    [['log.window'], [log.window], windowMax, 'slots at a time'],
    [['log.batch'], [log.batchMax], batchSizeMax, 'commands in a slot'],
    [['log.snapshot-every'], [log.snapshotEvery], snapshotEveryMax, 'slots between snapshots'],
    [['clients.count'], [clients.length], clientsMax, 'clients'],
    [countKeys, counts, shareOf(Math.min(clients.length, clientsMax)), 'operations for each client'],
    [['clients.after'], clients.map(({ afterMs }) => afterMs), startDelayMaxMs, 'ms'],
    [['clients.pause'], lists.map((list) => list.pauseMaxMs), pauseMaxMs, 'ms'],
    [['clients.load.outstanding'], loads.map((load) => load.outstanding), outstandingRequestsMax, 'at a time'],
    [['clients.load.bytes'], loads.map(({ bytes }) => bytes), commandBytesMax, 'bytes'],
  ];
  return limits
    .filter(([, values, max]) => values.some((value) => value > max))
    .map(([keys, , max, unit]) => ({ keys, text: `is limited: --small allows at most ${max} ${unit}` }));
}

function smallLogSettings(log: LogSettings): LogSettings {
  const members = log.members.slice(0, membersMax);
  return {
    ...log,
    members,
    joiners: log.joiners.slice(0, joinersMax),
    quorums: members.length === log.members.length ? log.quorums : majorityQuorums(members.length),
    window: Math.min(log.window, windowMax),
    batchMax: Math.min(log.batchMax, batchSizeMax),
    snapshotEvery: Math.min(log.snapshotEvery, snapshotEveryMax),
  };
}

function smallClientPlan(plan: ClientPlan, share: number): ClientPlan {
  const afterMs = Math.min(plan.afterMs, startDelayMaxMs);
  return plan.workload === undefined
    ? { ...plan, afterMs }
    : { ...plan, afterMs, workload: smallWorkload(plan.workload, share) };
}

/**
 * Shrinks a workload to at most `share` operations, by dropping some lanes and shortening the others. A lane is a list
 * of operations that a client sends one after the other.
 */
function smallWorkload(workload: Workload, share: number): Workload {
  if (workload.type === 'load') {
    return {
      ...workload,
      operations: Math.min(workload.operations ?? share, share),
      outstanding: Math.min(workload.outstanding, outstandingRequestsMax),
      bytes: Math.min(workload.bytes, commandBytesMax),
    };
  }
  const lanes = workload.lanes.slice(0, share);
  const each = Math.max(1, Math.floor(share / Math.max(1, lanes.length)));
  return {
    type: 'lanes',
    lanes: lanes.map((operations) => operations.slice(0, each)),
    pauseMinMs: Math.min(workload.pauseMinMs, pauseMaxMs),
    pauseMaxMs: Math.min(workload.pauseMaxMs, pauseMaxMs),
  };
}

/** Counts the operations of a workload. Returns null for an endless workload. */
export function countOperations(workload: Workload): number | null {
  if (workload.type === 'load') return workload.operations;
  return workload.lanes.reduce((sum, lane) => sum + lane.length, 0);
}
