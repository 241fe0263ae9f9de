/**
 * The cost of a run of hosted programs (external programs that run as nodes): message counts and latencies. These
 * figures appear in a note at the end of the recording, and in the reports of the `host` command.
 */
import * as v from 'valibot';

const figure = v.pipe(v.number(), v.minValue(0));
const timeDistribution = v.object({ medianMs: figure, p95Ms: figure, p99Ms: figure, maxMs: figure });

export const runCost = v.object({
  /** Number of messages per client request. It counts messages among nodes, and messages to and from services. */
  messagesPerRequest: figure,
  answers: timeDistribution,
  /** How long reads keep missing a value after its write was acknowledged. Null if the workload adds no values. */
  shownByAll: v.nullable(timeDistribution),
});

export type TimeDistribution = Readonly<v.InferOutput<typeof timeDistribution>>;
export type RunCost = Readonly<v.InferOutput<typeof runCost>>;
