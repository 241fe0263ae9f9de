/**
 * Decides whether the timestamps of two records can be compared. They can if both processes read the same monotonic
 * clock. Steps of the same process need no clock, since their records are numbered.
 */
import type { NodeId } from '../../paxos/ballot.js';
import type { StepRecord, TraceRecord } from '../../schema/trace.js';

/** The clock that a process reads. Equal names mean the same clock. */
export type NodeClock = {
  readonly name: string;
  /** Whether the clock is monotonic. If somebody can set a clock, a later event may get an earlier timestamp. */
  readonly isMonotonic: boolean;
};

const incarnationKey = (node: NodeId | null, incarnation: number): string => `${node}.${incarnation}`;

/** A timestamp, and the process that took it. `node` is null for the supervisor. */
type ReportTime = { readonly node: NodeId | null; readonly incarnation: number; readonly atMs: number };

const virtualClock: NodeClock = { name: 'virtual', isMonotonic: true };
const wallClock: NodeClock = { name: 'wall', isMonotonic: false };
const trustedWallClock: NodeClock = { ...wallClock, isMonotonic: true };

export class Clocks {
  #runClock: NodeClock = virtualClock;
  /** Clocks of nodes that were started by hand, keyed by node and incarnation. */
  readonly #clockByIncarnation = new Map<string, NodeClock>();
  /**
   * The timestamp of each step, by incarnation and sequence number. We use these to detect that the wall clock was set
   * back. Empty if the run uses another clock.
   */
  readonly #sentAtMs = new Map<string, number[]>();

  /** Processes a record of the supervisor. Call this for every such record, in order. */
  fold(record: TraceRecord): void {
    if (record.kind === 'run') {
      if (record.clock !== undefined) this.#runClock = { name: record.clock, isMonotonic: true };
      // The record names no clock, so we infer the clock. Simulations and bug searches (`hunt`) have no `url`, and use
      // one virtual clock. Real clusters have a `url`. Among real clusters, only version 0.1.0 names no clock, and that
      // version used the wall clock.
      else this.#runClock = record.url === null ? virtualClock : trustedWallClock;
    } else if (record.kind === 'process' && record.event.type === 'reporting' && this.#runClock !== trustedWallClock) {
      const { clock } = record.event;
      // A node that names no clock may be on another host. It gets a clock of its own, so that we never compare its
      // timestamps with those of other nodes.
      const its =
        clock === undefined ? { name: `of ${record.subject}`, isMonotonic: false } : { name: clock, isMonotonic: true };
      this.#clockByIncarnation.set(incarnationKey(record.subject, record.subjectIncarnation), its);
    }
  }

  /**
   * Checks whether a message seems to arrive before it was sent. If so, the wall clock was set back, and timestamps no
   * longer prove an order. Only recordings of version 0.1.0 need this check, since they have only wall-clock times.
   * Call this for each step, in causal order.
   */
  recordStep({ node, incarnation, sequence, atMs, cause }: StepRecord): void {
    if (this.#runClock !== trustedWallClock) return;
    const life = incarnationKey(node, incarnation);
    const sentAtMs = this.#sentAtMs.get(life) ?? [];
    this.#sentAtMs.set(life, sentAtMs);
    sentAtMs[sequence] = atMs;
    const sent =
      cause === null ? undefined : this.#sentAtMs.get(incarnationKey(cause.from, cause.incarnation))?.[cause.step];
    if (sent === undefined || sent <= atMs) return;
    this.#runClock = wallClock;
    this.#sentAtMs.clear();
  }

  clockOf(node: NodeId | null, incarnation: number): NodeClock {
    if (this.#clockByIncarnation.size === 0) return this.#runClock;
    return this.#clockByIncarnation.get(incarnationKey(node, incarnation)) ?? this.#runClock;
  }

  /** Returns the time between two timestamps, or null unless both come from the same monotonic clock. */
  msBetween(one: ReportTime, other: ReportTime): number | null {
    const first = this.clockOf(one.node, one.incarnation);
    const second = this.clockOf(other.node, other.incarnation);
    return first.isMonotonic && first.name === second.name ? other.atMs - one.atMs : null;
  }
}
