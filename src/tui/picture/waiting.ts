/** The badge WAITING, and the words for the requests that wait, which BLOCKED shares. */
import type { DecisionState } from '../../views/cluster/outcome.js';
import type { ClientRequest } from '../../views/requests/request.js';
import { requestWords } from '../../views/requests/request-words.js';
import { waitedMsSince } from '../../views/requests/shown-figures.js';
import type { ClusterView } from '../../views/trace/node-view.js';
import { formatCount } from '../../views/words/words.js';
import type { RunFacts } from '../state/facts.js';

/** A request that nobody has typed is worth the badge after so long without any answer. */
export const unansweredMaxMs = 5_000;

type WaitingRequests = {
  /** One request, or their number. */
  readonly text: string;
  /** The named request, or else the oldest. Null if the trace has only counts. */
  readonly request: ClientRequest | null;
  readonly isNamed: boolean;
  /** When the named request began, or the oldest of those that are counted. */
  readonly sinceMs: number;
  /** How many wait besides the named one. */
  readonly othersCount: number;
};

/** Names the one request that waits, or the one that was typed. Returns null if none waits. */
export function waitingRequests({ requests, preset }: ClusterView): WaitingRequests | null {
  const { waiting, typedWaiting, unansweredSinceMs } = requests;
  if (preset === null || unansweredSinceMs === null) return null;
  const oldest = requests.oldestWaiting();
  const named = typedWaiting.length === 1 ? typedWaiting[0] : undefined;
  const request = named ?? (waiting === 1 ? oldest : null);
  if (request !== null)
    return {
      text: requestWords(preset, request),
      request,
      isNamed: true,
      sinceMs: request.askedAtMs,
      othersCount: waiting - 1,
    };
  return {
    text: formatCount(waiting, 'request'),
    request: oldest,
    isNamed: false,
    sinceMs: oldest?.askedAtMs ?? unansweredSinceMs,
    othersCount: 0,
  };
}

export const waitingState = ({ text }: WaitingRequests): DecisionState => ({
  kind: 'waiting',
  word: 'WAITING',
  values: [text],
});

/** Whether a typed request waits, or others have waited long without any answer. */
export function keepsUserWaiting(facts: Pick<RunFacts, 'cluster' | 'elapsedMs'>): boolean {
  const { typedWaiting, unansweredSinceMs } = facts.cluster.requests;
  if (typedWaiting.length > 0) return true;
  return unansweredSinceMs !== null && waitedMsSince(unansweredSinceMs, facts) >= unansweredMaxMs;
}
