/**
 * The cost of a run of hosted programs (external programs that run as nodes): message counts and latencies. These
 * figures appear in a note at the end of the recording, and in the reports of the `host` command.
 */
import * as v from 'valibot';

const figure = v.pipe(v.number(), v.minValue(0));
const timeDistribution = v.object({ medianMs: figure, p95Ms: figure, p99Ms: figure, maxMs: figure });

export const runCost = v.object({
  /** Messages per client request. Only messages among nodes and services count, not those of clients. */
  messagesPerRequest: figure,
  answers: timeDistribution,
  /**
   * How long reads stayed stale after each write. The time starts when the write is acknowledged, and ends when the
   * last stale read begins. A write with no stale read counts as 0.
   *
   * Null until at least one write has been seen on every node.
   */
  shownByAll: v.nullable(timeDistribution),
});

export type TimeDistribution = Readonly<v.InferOutput<typeof timeDistribution>>;
export type RunCost = Readonly<v.InferOutput<typeof runCost>>;
