/**
 * Hosted programs: nodes that other people wrote. paxos-tui runs and checks them. Their messages and steps appear in
 * the same trace as those of paxos-tui's own nodes.
 */
import type { NodeId } from './ballot.js';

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
   * The workload of the clients. The value 'protocol' means that there are no clients, because the nodes simulate a
   * protocol that the user wrote (src/sim/protocol).
   */
  readonly workload: HostedWorkloadName | 'protocol';
  readonly nodes: readonly NodeId[];
  /** Services that the programs may use, such as `lin-kv` or `lin-tso`. */
  readonly services: readonly NodeId[];
  /**
   * The fraction of requests that must succeed even under faults, from 0 to 1. If it is absent, it is enough that some
   * requests succeed.
   */
  readonly availability?: number;
  /** The model that transactions are judged by. If absent: `strict-serializable`. */
  readonly consistencyModel?: ConsistencyModel;
};

/** The beginning of the line that a simulated protocol prints when a step has broken one of its invariants. */
export const brokenInvariantPrefix = 'broken: ';

/**
 * The parsed body of a message. `type`, `msg_id` and `in_reply_to` have a fixed meaning; the program defines all other
 * fields.
 */
export type MessageBody = { readonly [name: string]: unknown };

/** The body of a message as JSON. The program defines its `type` and all other fields. */
export type HostedMessage = { readonly type: 'json'; readonly body: string };
