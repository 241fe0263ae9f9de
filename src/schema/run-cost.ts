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
   * How long reads stayed stale after a write. This is measured from the write's acknowledgement to the start of the
   * last stale read, and is 0 if no read was stale.
   *
   * Null if no write was seen on all nodes.
   */
  shownByAll: v.nullable(timeDistribution),
});

export type TimeDistribution = Readonly<v.InferOutput<typeof timeDistribution>>;
export type RunCost = Readonly<v.InferOutput<typeof runCost>>;
