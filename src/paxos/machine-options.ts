/** The interface between a protocol and its driver: `Machine`, and the options to create one. */
import type { NodeId } from './ballot.js';
import type { ClusterLayout } from './configuration.js';
import type { Workload } from './workload.js';
import type { Bugs } from './bugs.js';
import type { Effect, Input, PersistRecord } from './effect.js';

/** The work that a client does on its own. In each decree it submits `value`, or waits for a user if that is null. */
export type ClientTask = {
  readonly value: string | null;
  /** Selects the proposer that the client asks first: an index into the list of proposers, modulo its length. */
  readonly proposerIndex: number;
  /**
   * Delay before the client begins, in milliseconds without slow motion. For single decrees it counts from the START
   * message, which ends the ring election.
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
  /** Known bugs to switch on; see bugs.ts. */
  readonly bugs?: Bugs;
};

/**
 * The state of a running node, for a dashboard that attaches later. To the dashboard, it looks as if the node had just
 * restarted and recovered this state from disk.
 */
export type StateDump = {
  /** The records that the node would read from its disk if it restarted in this state. */
  readonly recovered: readonly PersistRecord[];
  /** The effects that the node would emit on restarting in this state, such as which leader it follows. */
  readonly effects: readonly Effect[];
};

/** One node of a protocol. Its steps are deterministic: they depend only on the input and on earlier inputs. */
export type Machine = {
  /** Steps the node. The caller owns the returned list. */
  step(input: Input): Effect[];
  /** Dumps the current state. Absent for nodes that cannot do this: clients, and nodes of single decrees. */
  dumpState?(): StateDump;
  /**
   * Lists the work that the node has not finished, as sentences. The list becomes empty once all requests are answered
   * and the network has stopped losing messages. Absent for single decrees.
   */
  pendingWork?(): readonly string[];
};

/** Takes pairs of a condition and a sentence, and returns the sentences whose condition is true. */
export const trueSentences = (sentences: readonly (readonly [isSo: boolean, sentence: string])[]): readonly string[] =>
  sentences.flatMap(([isSo, sentence]) => (isSo ? [sentence] : []));
