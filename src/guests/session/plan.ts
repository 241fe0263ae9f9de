/**
 * The settings for a run of the user's programs (a hosted run), as given on the command line. Also converts these
 * settings to a preset, which is stored at the start of the run's recording.
 */
import type { FaultRule } from '../../faults/settings.js';
import type { NodeId } from '../../paxos/ballot.js';
import type {
  ConsistencyModel,
  HostedSettings,
  HostedWorkloadName,
  MessageBody,
  NemesisName,
  TopologyName,
  WorkloadSizes,
} from '../../schema/hosted-settings.js';
import type { Preset } from '../../schema/preset.js';
import { formatQuantity } from '../../views/words/words.js';
import { serviceNames } from '../clients/services.js';

export type HostedRunPlan = {
  /** The program to run, exactly as the user typed it. Messages to the user call the program by this name. */
  readonly bin: string;
  /** The program as a path, or as a name that is looked up in PATH. */
  readonly command: string;
  readonly commandArguments: readonly string[];
  /** Warnings for the user about harmless problems: the program can start despite them. */
  readonly remarks: readonly string[];
  /** The working directory of all programs. If it is null, each program gets a folder of its own. */
  readonly folder: string | null;
  readonly workload: HostedWorkloadName;
  readonly nodes: number;
  /** Names of the nodes. By default they are n0, n1 and so on. */
  readonly nodeNames?: readonly string[];
  readonly clients: number;
  /** Rate of requests of all clients together. */
  readonly requestsPerSecond: number;
  /** Duration of the run. If it is null, the run continues until the user ends it. */
  readonly timeLimitMs: number | null;
  readonly rules: readonly FaultRule[];
  readonly nemesis: readonly NemesisName[];
  readonly nemesisIntervalMs: number;
  readonly topology: TopologyName;
  /**
   * Minimum share of requests that must succeed even under faults, from 0 to 1. If it is absent, there is no minimum.
   */
  readonly availability?: number;
  /** If present, the run consists of the outages of outages.ts, and ends with them instead of at `timeLimitMs`. */
  readonly nodesNeeded?: number;
  /** The consistency model by which transactions are judged. */
  readonly consistencyModel?: ConsistencyModel;
  readonly workloadSizes?: WorkloadSizes;
  /** The seed, an unsigned 32-bit number. */
  readonly seed: number;
};

export function presetOfPlan(plan: HostedRunPlan): Preset {
  const ids = (count: number, from: number) => Array.from({ length: count }, (_, index) => (from + index) as NodeId);
  const nodes = ids(plan.nodes, 0);
  const clients = ids(plan.clients, plan.nodes);
  const services = ids(serviceNames.length, plan.nodes + plan.clients);
  // Names count from n0, as in Maelstrom, since many programs give n0 a special role.
  const nodeNames = plan.nodeNames ?? nodes.map((_, index) => `n${index}`);
  const names = [...nodeNames, ...clients.map((_, index) => `c${index + 1}`)];
  const asked = {
    ...(plan.availability === undefined ? {} : { availability: plan.availability }),
    ...(plan.nodesNeeded === undefined ? {} : { nodesNeeded: plan.nodesNeeded }),
    ...(plan.consistencyModel === undefined || !plan.workload.startsWith('txn')
      ? {}
      : { consistencyModel: plan.consistencyModel }),
  };
  const program = plan.bin.split('/').at(-1) ?? plan.bin;
  return {
    name: program,
    title: `${formatQuantity(plan.nodes, 'hosted node')}, ${formatQuantity(plan.clients, 'client')}, ${plan.workload}`,
    teaches: '',
    configuration: {
      proposers: [],
      acceptors: [],
      learners: [],
      clients,
      names: [...names, ...serviceNames],
      guests: { workload: plan.workload, nodes, services, ...asked } satisfies HostedSettings,
    },
    clients: clients.map((node) => ({ node, value: null, proposerIndex: 0, afterMs: 0 })),
    ports: [],
    storage: 'disk',
    pace: 'full',
    seed: plan.seed,
    rules: plan.rules,
    groups: [],
    crashes: [],
    events: [],
    expect: { outcome: 'answered', withinMs: plan.timeLimitMs ?? 0 },
  };
}

/**
 * Returns the neighbours of each node. In the `broadcast` workload, programs get this map in a `topology` message, and
 * are free to ignore it.
 */
export function topologyOf(
  name: TopologyName,
  nodes: readonly string[],
): { readonly [node: string]: readonly string[] } {
  const width = Math.ceil(Math.sqrt(nodes.length));
  const isNeighbour: { readonly [Name in TopologyName]: (a: number, b: number) => boolean } = {
    total: (a, b) => a !== b,
    line: (a, b) => Math.abs(a - b) === 1,
    tree: isParentOrChild(4),
    tree2: isParentOrChild(2),
    tree3: isParentOrChild(3),
    tree4: isParentOrChild(4),
    grid: (a, b) => {
      const isBeside = Math.abs(a - b) === 1 && Math.floor(a / width) === Math.floor(b / width);
      return isBeside || Math.abs(a - b) === width;
    },
  };
  return Object.fromEntries(
    nodes.map((node, place) => [node, nodes.filter((_, other) => isNeighbour[name](place, other))]),
  );
}

export const topologyRequest = (name: TopologyName, nodes: readonly string[]): MessageBody => ({
  type: 'topology',
  topology: topologyOf(name, nodes),
});

/**
 * Returns a function that checks whether two nodes of a tree are neighbours. The nodes are given by their positions in
 * the tree. Each node has up to `children` children.
 */
function isParentOrChild(children: number): (a: number, b: number) => boolean {
  const parentOf = (place: number): number => (place === 0 ? -1 : Math.floor((place - 1) / children));
  return (a, b) => parentOf(a) === b || parentOf(b) === a;
}
