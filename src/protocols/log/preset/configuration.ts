/**
 * Converts the preset of a replicated log to its replicas, settings and clients, and checks that these parts fit
 * together.
 */
import { nodeId, type NodeId, type Slot } from '../../../paxos/ballot.js';
import type { ClusterLayout } from '../../../paxos/layout.js';
import type { LogSettings } from '../../../paxos/settings/log-settings.js';
import { majorityQuorums } from '../../../paxos/quorum.js';
import { nodesPerRoleMax } from '../../../preset/shapes/preset-faults.js';
import type { Problem } from '../../../preset/shapes/problem.js';
import { endSessionCommand } from '../core/state-machine.js';
import type { Workload } from '../../../paxos/settings/workload.js';
import type { ClientPlan } from '../../../schema/preset.js';
import { operationsMax, type LogShape } from './shape.js';
import { percentOf } from '../../../views/words/percent.js';

/** Returns the nodes of a checked preset. Ids are assigned in ascending order: replicas, joining nodes, clients. */
export function logClusterLayoutOf(shape: LogShape): ClusterLayout {
  let next = 0;
  const take = (count: number): NodeId[] => Array.from({ length: count }, () => nodeId(next++));
  const members = take(memberCountOf(shape));
  const joiners = take(shape.nodes.joiners);
  const { app, window, batch, quorums, ...settings } = shape.log;
  const log: LogSettings = {
    members,
    joiners,
    quorums: quorums ?? majorityQuorums(members.length),
    app,
    window,
    batchMax: batch,
    snapshotEvery: settings['snapshot-every'],
    skipSlot: (settings['skip-slot'] ?? null) as Slot | null,
  };
  return { proposers: [], acceptors: [], learners: [], clients: take(clientCountOf(shape)), log };
}

export function problemOfLog(shape: LogShape): Problem | null {
  return problemOfMembers(shape) ?? problemOfQuorums(shape);
}

const memberCountOf = ({ f, nodes }: LogShape): number => nodes.replicas ?? 2 * (f ?? 0) + 1;

function problemOfMembers({ f, nodes: { replicas, joiners }, ...shape }: LogShape): Problem | null {
  if (f === undefined && replicas === undefined) {
    return {
      path: ['nodes', 'replicas'],
      text: 'the number of replicas is missing. Set "replicas" under "nodes", or set "f" (how many replicas may fail)',
    };
  }
  if (f !== undefined && replicas !== undefined && replicas !== 2 * f + 1) {
    const advice = `Set "replicas" to ${2 * f + 1}, or change or remove the setting "f"`;
    const text = `with f = ${f}, the number of replicas must be ${2 * f + 1} (2f+1), not ${replicas}. ${advice}`;
    return { path: ['nodes', 'replicas'], text };
  }
  const sum = memberCountOf({ f, nodes: { replicas, joiners }, ...shape }) + joiners;
  if (sum <= nodesPerRoleMax) return null;
  return {
    path: ['nodes', 'joiners'],
    text: `expected at most ${nodesPerRoleMax} replicas, including those that join later, found ${sum}`,
  };
}

/**
 * Checks the quorum sizes. Every phase-1 quorum must overlap with every phase-2 quorum. Otherwise two leaders could
 * choose two values in one slot.
 */
function problemOfQuorums(shape: LogShape): Problem | null {
  const { quorums } = shape.log;
  if (quorums === undefined) return null;
  const members = memberCountOf(shape);
  const path = ['log', 'quorums'];
  for (const phase of ['phase1', 'phase2'] as const) {
    if (quorums[phase] > members) {
      return {
        path: [...path, phase],
        text: `a quorum of ${quorums[phase]} replicas is impossible, because the cluster has only ${members}`,
      };
    }
  }
  const { phase1, phase2 } = quorums;
  if (phase1 + phase2 > members) return null;
  const text =
    `the quorum sizes ${phase1} (phase 1) and ${phase2} (phase 2) are too small. ` +
    `For the quorums to overlap, the sizes must add up to more than the number of replicas (${members})`;
  return { path, text };
}

// The clients of a replicated log. A client's operations may contain placeholders: `$key` (an entry of `keys`),
// `$number` (the repetition, from 1) and `$client` (the client's index, from 0).

type ClientShape = LogShape['clients'][number];

const clientCountOf = ({ clients }: LogShape): number => clients.reduce((sum, { count }) => sum + count, 0);

export function problemOfClients(shape: LogShape): Problem | null {
  const sum = clientCountOf(shape);
  if (sum > nodesPerRoleMax) {
    return { path: ['clients'], text: `expected at most ${nodesPerRoleMax} clients in total, found ${sum}` };
  }
  for (const [index, client] of shape.clients.entries()) {
    const path = ['clients', index];
    const { load } = client;
    if (load !== undefined && !Number.isInteger(percentOf(load.reads))) {
      return {
        path: [...path, 'load', 'reads'],
        text: `expected a percentage without decimals, found ${percentOf(load.reads)}%`,
      };
    }
    const operations = operationCountOf(client);
    if (operations > operationsMax) {
      return {
        path: [...path, 'lanes'],
        text: `this client would send ${operations} operations, but the limit is ${operationsMax}`,
      };
    }
    const text = sessionEndMistake(client);
    if (text !== null) return { path: [...path, 'lanes'], text };
  }
  return null;
}

const operationCountOf = ({ lanes = [], keys, times = 1 }: ClientShape): number =>
  lanes.reduce((sum, lane) => sum + lane.length, 0) * (keys?.length ?? 1) * times;

/** Checks that a client sends `end-session` at most once, and only at the end of a list of operations. */
function sessionEndMistake({ lanes = [], keys, times = 1 }: ClientShape): string | null {
  const ending = lanes.filter((lane) => lane.includes(endSessionCommand));
  if (ending.some((lane) => lane.indexOf(endSessionCommand) < lane.length - 1)) {
    return `"${endSessionCommand}" must be the last operation in its list. Remove the operations after it`;
  }
  const count = ending.length * (keys?.length ?? 1) * times;
  if (count <= 1) return null;
  const why = count > ending.length ? '. The settings "times" and "keys" repeat the whole list of operations' : '';
  return `a session can end only once, but this client would send "${endSessionCommand}" ${count} times${why}`;
}

/** Returns what each client will send, and when. `nodes` holds the clients' node ids. */
export function logClientPlansOf(shape: LogShape, nodes: readonly NodeId[]): ClientPlan[] {
  const each = shape.clients.flatMap((client) => Array.from({ length: client.count }, () => client));
  return nodes.map((node, index) => {
    const client = each[index];
    const workload = client === undefined ? null : workloadOf(client, index);
    return {
      node,
      value: null,
      proposerIndex: index,
      afterMs: client?.after ?? 0,
      ...(workload === null ? {} : { workload }),
    };
  });
}

function workloadOf({ lanes, keys, times = 1, pause, load }: ClientShape, client: number): Workload | null {
  if (load !== undefined) {
    const { operations = null, outstanding, bytes, reads } = load;
    return { type: 'load', operations, outstanding, bytes, readsPercent: Math.round(reads * 100) };
  }
  if (lanes === undefined) return null;
  const words = keys ?? [null];
  return {
    type: 'lanes',
    lanes: words.flatMap((key) => lanes.map((lane) => expandLane(lane, { key, times, client }))),
    pauseMinMs: pause?.minMs ?? 0,
    pauseMaxMs: pause?.maxMs ?? 0,
  };
}

type LaneVariables = { readonly key: string | null; readonly times: number; readonly client: number };

function expandLane(lane: readonly string[], { key, times, client }: LaneVariables): string[] {
  return Array.from({ length: times }, (_, time) =>
    lane.map((operation) =>
      operation.replaceAll(/\$(client|number|key)\b/g, (written, word: string) => {
        if (word === 'key') return key ?? written;
        return String(word === 'client' ? client : time + 1);
      }),
    ),
  ).flat();
}
