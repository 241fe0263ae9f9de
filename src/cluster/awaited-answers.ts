/** A program that uses the library finds its answers in the trace. They should not wait for the next roll call. */
import type { NodeId } from '../paxos/ballot.js';
import { typedRequestId } from '../schema/session.js';
import type { TraceRecord } from '../schema/trace.js';

/**
 * Returns a listener for the batches that arrive from workers. If a batch has answers of a client that a program has
 * used, `onAnswer` gets the time of the last one.
 */
export function watchAwaitedAnswers(onAnswer: (atMs: number) => void): (records: readonly TraceRecord[]) => void {
  const usedClients = new Set<NodeId>();
  return (records) => {
    let answeredAtMs: number | null = null;
    for (const record of records) {
      if (record.kind !== 'step') continue;
      const { node, input, effects, atMs } = record;
      if (input.type === 'propose' && input.requestId !== undefined && input.requestId !== typedRequestId)
        usedClients.add(node);
      if (usedClients.has(node) && effects.some(({ type }) => type === 'respond' || type === 'decide'))
        answeredAtMs = atMs;
    }
    if (answeredAtMs !== null) onAnswer(answeredAtMs);
  };
}
