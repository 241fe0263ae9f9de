/**
 * Notices the answers that a program which uses the library is waiting for. The program reads them from the trace, so
 * the session starts a roll call at once instead of leaving them in the merge until the next one.
 */
import type { NodeId } from '../paxos/ballot.js';
import { typedRequestId } from '../schema/session.js';
import type { TraceRecord } from '../schema/trace.js';

/**
 * Returns a listener for the batches of records that arrive from workers. It watches the clients that have received a
 * proposal with a program's `requestId`. If a batch has answers of such a client, `onAnswer` gets the time of the last.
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
