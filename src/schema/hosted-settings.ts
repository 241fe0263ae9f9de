/**
 * The settings for hosted programs (external programs that run as nodes). They are kept apart from src/guests, so that
 * the command line, the checker and the views need not load that code.
 */
import type { HostedLayout } from '../paxos/layout.js';

/** The workloads that hosted programs can be tested with. All but `consensus` have their names from Maelstrom. */
export const hostedWorkloads = [
  'echo',
  'unique-ids',
  'broadcast',
  'g-set',
  'g-counter',
  'pn-counter',
  'lin-kv',
  'kafka',
  'txn-list-append',
  'txn-rw-register',
  'consensus',
] as const;
export type HostedWorkloadName = (typeof hostedWorkloads)[number];

/** The consistency models for transactions, from the weakest to the strongest. Each model includes those before it. */
export const consistencyModels = [
  'read-uncommitted',
  'read-committed',
  'snapshot-isolation',
  'serializable',
  'strict-serializable',
] as const;
export type ConsistencyModel = (typeof consistencyModels)[number];

/** A `HostedLayout` whose `workload` and `consistencyModel` are unions of the valid names instead of `string`. */
export type HostedSettings = HostedLayout & {
  readonly workload: HostedWorkloadName;
  readonly consistencyModel?: ConsistencyModel;
};

/**
 * Says why the checker could not judge a request that a user wrote, as a sentence without a full stop. Returns null for
 * any other request.
 */
export function uncheckableRequestReason(workload: string, request: MessageBody): string | null {
  if (workload.startsWith('txn') && request.type === 'txn') {
    const isValid = Array.isArray(request.txn) && request.txn.every(Array.isArray);
    return isValid ? null : '"txn" must be a list of operations, each of them a list, as in [["r",1,null]]';
  }
  const mayCreate = workload === 'lin-kv' && request.type === 'cas' && Boolean(request.create_if_not_exists);
  return mayCreate ? 'only a service takes "create_if_not_exists"; a client creates a key with "write"' : null;
}

/** This cast is safe: the workload and the consistency model were validated when they were parsed. */
export const asHostedSettings = (layout: HostedLayout): HostedSettings => layout as HostedSettings;

export const nodeCountMax = 100;

/**
 * How long the remaining nodes have to serve their clients again. That is enough for several elections with timeouts of
 * 4 s, and for a client's own timeout after them.
 */
export const outageLimitMs = 30_000;

/** After its minute, the search of `grade` goes on to this many schedules, as far as the time limit allows. */
export const schedulesWanted = 400;
/** The default time limit of `grade` for a workload with that search, in seconds. Only slow programs use it up. */
export const searchLimitS = 3_600;

/** Limits for the `kafka` workload and for the workloads that run transactions. */
export type WorkloadSizes = {
  /** Number of keys that are in use at the same time. */
  readonly keyCount: number;
  readonly operationsPerTransactionMax: number;
  /** A key is replaced by a new key after this many writes. */
  readonly writesPerKeyMax: number;
};

export const defaultWorkloadSizes: WorkloadSizes = {
  keyCount: 10,
  operationsPerTransactionMax: 4,
  writesPerKeyMax: 16,
};

/** The faults that `--nemesis` injects at random times. */
export const nemesisNames = ['partition', 'kill', 'pause'] as const;
export type NemesisName = (typeof nemesisNames)[number];

/** The optional faults of the command `hunt`. Messages are reordered in any case. */
export const huntFaults = ['loss', 'kill'] as const;
export type HuntFault = (typeof huntFaults)[number];

export const latencyDistributions = ['constant', 'uniform', 'exponential'] as const;
export type LatencyDistribution = (typeof latencyDistributions)[number];

export const topologyNames = ['grid', 'line', 'total', 'tree', 'tree2', 'tree3', 'tree4'] as const;
export type TopologyName = (typeof topologyNames)[number];

/**
 * The parsed body of a message. `type`, `msg_id` and `in_reply_to` have a fixed meaning; the program defines all other
 * fields.
 */
export type MessageBody = { readonly [name: string]: unknown };
