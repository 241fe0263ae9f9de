/**
 * Hosted programs: nodes that other people wrote. paxos-tui runs and checks them. Their messages and steps appear in
 * the same trace as those of paxos-tui's own nodes.
 */
import type { NodeId } from '../ballot.js';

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

export type HostedSettings = {
  /**
   * The workload of the clients. The special value 'protocol' is for simulations of a user-written protocol
   * (src/sim/protocol), which have no clients.
   */
  readonly workload: HostedWorkloadName | 'protocol';
  readonly nodes: readonly NodeId[];
  /** Services that the programs may use, such as `lin-kv` or `lin-tso`. */
  readonly services: readonly NodeId[];
  /**
   * The fraction of requests, from 0 to 1, that must succeed even under faults. Without this setting, the only
   * requirement is that some requests succeed.
   */
  readonly availability?: number;
  /** The model that transactions are judged by. If absent: `strict-serializable`. */
  readonly consistencyModel?: ConsistencyModel;
};

/** When a step of a simulated protocol violates an invariant, the simulation prints a line with this prefix. */
export const brokenInvariantPrefix = 'broken: ';

/**
 * The parsed body of a message. `type`, `msg_id` and `in_reply_to` have a fixed meaning; the program defines all other
 * fields.
 */
export type MessageBody = { readonly [name: string]: unknown };

/** The body of a message as JSON. The program defines its `type` and all other fields. */
export type HostedMessage = { readonly type: 'json'; readonly body: string };
