/** Shared test helpers: a small atomic broadcast in virtual time, and an independent check of the result. */
import { expect } from 'vitest';
import type { NodeId } from '../../../../src/paxos/ballot.js';
import { type GroupName, type MulticastSettings, nodeInGroup } from '../../../../src/paxos/settings/groups.js';
import {
  type BroadcastNode,
  createBroadcastNode,
  stepBroadcastNode,
} from '../../../../src/protocols/broadcast/core/machine.js';
import type { createMachine } from '../../../../src/protocols/machines.js';
import type { LogSettings } from '../../../../src/paxos/settings/log-settings.js';
import type { Bugs } from '../../../../src/paxos/bugs.js';
import { majorityQuorums } from '../../../../src/paxos/quorum.js';
import type { ClientPlan, Preset, TimedEvent } from '../../../../src/schema/preset.js';
import type { TraceRecord } from '../../../../src/schema/trace.js';
import type { WireFormat } from '../../../../src/sim/world/process.js';
import { createWorld, loopbackPace, type World } from '../../../../src/sim/world/world.js';
import { createOpinion, type Opinion } from './broadcast-opinion.js';
import { leftoversOf } from './leftovers.js';

export type ClusterOptions = {
  /** The number of nodes of each role. `acceptorsMax`, the highest possible number of acceptors, defaults to 3. */
  readonly clients?: number;
  readonly proposers?: number;
  readonly acceptors?: number;
  readonly learners?: number;
  readonly acceptorsMax?: number;
  /** The values that each client submits. */
  readonly values?: readonly string[];
  readonly count?: number;
  readonly afterMs?: number;
  readonly log?: Partial<LogSettings>;
  readonly interface?: string;
  readonly events?: readonly TimedEvent[];
  readonly rules?: Preset['rules'];
  readonly storage?: Preset['storage'];
  /** The longest time that a disk takes to write a batch. */
  readonly syncMaxMs?: number;
  readonly seed?: number;
  /** The bugs that every node has. */
  readonly bugs?: Bugs;
  readonly wire?: WireFormat;
};

export type Cluster = {
  readonly world: World;
  readonly records: readonly TraceRecord[];
  readonly opinion: Opinion;
  /** The internal state of each node's latest incarnation. */
  readonly nodes: ReadonlyMap<NodeId, BroadcastNode>;
};

const many = (group: GroupName, count: number): NodeId[] =>
  Array.from({ length: count }, (_, index) => nodeInGroup(group, index + 1));

export const client = (id: number): NodeId => nodeInGroup('clients', id);
export const proposer = (id: number): NodeId => nodeInGroup('proposers', id);
export const acceptor = (id: number): NodeId => nodeInGroup('acceptors', id);
export const learner = (id: number): NodeId => nodeInGroup('learners', id);

function presetOf(options: ClusterOptions): Preset {
  const { values = [], count = 20, afterMs = 0, acceptorsMax = 3 } = options;
  const acceptors = many('acceptors', options.acceptors ?? 3);
  const clients = many('clients', options.clients ?? 2);
  const group = (port: number) => ({ address: '239.255.0.1', port });
  const multicast: MulticastSettings = {
    groups: { clients: group(5000), proposers: group(6000), acceptors: group(7000), learners: group(8000) },
    interface: options.interface ?? '127.0.0.1',
    timeToLive: 0,
    acceptorsMax,
  };
  const log: LogSettings = {
    members: acceptors,
    joiners: [],
    quorums: majorityQuorums(acceptorsMax),
    app: 'chat',
    window: 32,
    batchMax: 8,
    snapshotEvery: 1_000_000_000,
    skipSlot: null,
    ...options.log,
  };
  return {
    name: 'broadcast',
    title: 'an atomic broadcast',
    teaches: 'an atomic broadcast',
    configuration: {
      clients,
      proposers: many('proposers', options.proposers ?? 2),
      acceptors,
      learners: many('learners', options.learners ?? 2),
      log,
      multicast,
    },
    clients: clients.map(
      (node): ClientPlan => ({
        node,
        value: null,
        proposerIndex: 0,
        afterMs,
        values: { given: values, count, seed: node },
      }),
    ),
    ports: [],
    storage: options.storage ?? 'memory',
    pace: 'full',
    seed: 1,
    rules: options.rules ?? [],
    groups: [],
    crashes: [],
    events: options.events ?? [],
    expect: { outcome: 'learned', withinMs: 60_000 },
  };
}

export function startCluster(options: ClusterOptions = {}): Cluster {
  const records: TraceRecord[] = [];
  const opinion = createOpinion();
  const onRecord = (record: TraceRecord): void => {
    records.push(record);
    opinion.fold(record);
  };
  const { seed = 1, wire: wireFormat = 'handed-on', bugs, syncMaxMs } = options;
  const nodes = new Map<NodeId, BroadcastNode>();
  const createOpen: typeof createMachine = (of) => {
    const { multicast } = of.configuration;
    if (multicast === undefined) throw new Error('a cluster without groups');
    const node = createBroadcastNode(bugs === undefined ? of : { ...of, bugs }, multicast);
    nodes.set(of.self, node);
    return { step: (input) => stepBroadcastNode(node, input) };
  };
  const world = createWorld({
    preset: presetOf(options),
    seed,
    onRecord,
    createMachine: createOpen,
    pace: loopbackPace,
    wireFormat,
    ...(syncMaxMs === undefined ? {} : { syncMaxMs }),
  });
  return { world, records, opinion, nodes };
}

const eventsMax = 2_000_000;

export function runFor({ world }: Cluster, forMs: number): void {
  world.runUntil(() => false, { atMs: world.nowMs() + forMs, events: world.eventCount() + eventsMax });
}

/** Call this after all values are learned. Checks that no node has pending work or nonzero counters. */
export function expectDrained(cluster: Cluster): void {
  runFor(cluster, 3_000);
  const left = [...cluster.nodes].flatMap(([node, inside]) => {
    const leftovers = leftoversOf(inside);
    return Object.keys(leftovers).length === 0 ? [] : [`node ${node}: ${JSON.stringify(leftovers)}`];
  });
  expect(left).toEqual([]);
}

/** Runs until every submitted value is acknowledged, and printed by these learners. Returns the time taken. */
export function runToLearned(cluster: Cluster, learners: readonly NodeId[], withinMs = 20_000): number {
  const { world, opinion } = cluster;
  const sinceMs = world.nowMs();
  const { clients } = world.nodes.options.preset.configuration;
  const planned = world.nodes.options.preset.clients.reduce(
    (sum, { values }) => sum + (values?.given.length ?? 0) + (values?.count ?? 0),
    0,
  );
  const isDone = (): boolean =>
    opinion.submitted.size >= planned &&
    opinion.acknowledged.size >= opinion.submitted.size &&
    learners.every((node) => opinion.linesAt(node).length >= opinion.submitted.size);
  world.runUntil(isDone, { atMs: sinceMs + withinMs, events: world.eventCount() + eventsMax });
  const told = learners.map((node) => `${node}: ${opinion.linesAt(node).length}`).join(', ');
  const counts = `${opinion.submitted.size} submitted of ${planned} by ${clients.length}`;
  expect(isDone(), `${counts}, ${opinion.acknowledged.size} acknowledged; told ${told}`).toBe(true);
  opinion.judge();
  return world.nowMs() - sinceMs;
}
