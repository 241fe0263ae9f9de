/**
 * The interface between a protocol and the code that runs it. A `Machine` is one node's step function, and the options
 * say how to create one.
 */
import type { NodeId } from './ballot.js';
import type { ClusterLayout } from './layout.js';
import type { Workload } from './settings/workload.js';
import type { Bugs } from './bugs.js';
import type { Effect, Input, PersistRecord } from './effect.js';

/**
 * What a client does automatically. In each decree (instance of Paxos), the client submits `value`. If `value` is null,
 * the client waits for a user to enter one.
 */
export type ClientTask = {
  readonly value: string | null;
  /** Selects the proposer that the client asks first: an index into the list of proposers, modulo its length. */
  readonly proposerIndex: number;
  /**
   * How long the client waits before its first request, in milliseconds. Slow motion stretches this time. In
   * single-decree Paxos, the wait begins when the client receives the result of the leader election.
   */
  readonly afterMs: number;
  /** The workload, for a client of a replicated log. `value` is then null. */
  readonly workload?: Workload;
  /** The values that a client of an atomic broadcast submits. If this is set, `value` is null. */
  readonly values?: ValuesPlan;
};

/** The values that a client submits: first `given`, then `count` random numbers from 0 to 32,767, drawn with `seed`. */
export type ValuesPlan = { readonly given: readonly string[]; readonly count: number; readonly seed: number };

export type MachineOptions = {
  readonly configuration: ClusterLayout;
  readonly self: NodeId;
  /** The task of a client; null for every other node. */
  readonly client: ClientTask | null;
  /** Deliberate bugs to switch on; see bugs.ts. */
  readonly bugs?: Bugs;
};

/**
 * The state of a running node, for a dashboard that attaches after the node has started. The dump looks as if the node
 * had just restarted and recovered this state from disk.
 */
export type StateDump = {
  /** The records that the node would read from its disk if it restarted in this state. */
  readonly recovered: readonly PersistRecord[];
  /** Effects that tell the dashboard the node's current situation, such as `leader-changed`. */
  readonly effects: readonly Effect[];
};

/** One node of a protocol. Its steps are deterministic: they depend only on the input and on earlier inputs. */
export type Machine = {
  /** Handles one input and returns the effects. The caller may keep or change the returned array. */
  step(input: Input): Effect[];
  /** Set if the messages of each sender must reach the node in their order, however they are delayed. */
  readonly needsOrderedLinks?: boolean;
  /** Dumps the current state. Absent in clients and in nodes of single-decree Paxos. */
  dumpState?(): StateDump;
  /**
   * Describes the node's unfinished work, one sentence per item. The list must become empty once all requests are
   * answered and the network has stopped losing messages. Nodes of single-decree Paxos lack this method.
   */
  pendingWork?(): readonly string[];
};

export type CreateMachine = (options: MachineOptions) => Machine;

/** Takes pairs of a condition and a sentence, and returns the sentences whose condition is true. */
export const trueSentences = (sentences: readonly (readonly [isSo: boolean, sentence: string])[]): readonly string[] =>
  sentences.flatMap(([isSo, sentence]) => (isSo ? [sentence] : []));
