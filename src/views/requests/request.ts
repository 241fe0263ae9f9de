/** What the account of requests (account.ts) tells the rest of the screen. All times are running time. */
import type { NodeId } from '../../paxos/ballot.js';

export type ClientRequest = {
  /** Counts the requests of a run from 0, in the order in which the account heard of them. */
  readonly id: number;
  readonly client: NodeId;
  /** The operation or value, as the trace has it. `requestWords` makes it readable. */
  readonly text: string;
  /** Whether a user typed it into a dashboard. */
  readonly isTyped: boolean;
  /** Whether it was typed, or a program handed it to a client that sent it at once. Those of a workload are not. */
  readonly isProposed: boolean;
  readonly askedAtMs: number;
  readonly state: 'waiting' | 'answered' | 'given-up';
  /** Null while it waits. */
  readonly endedAtMs: number | null;
  /** The answer to a value for a single decree, which may be a rival's value. Null for all other requests. */
  readonly decidedValue: string | null;
};

export type TypedRequest = {
  readonly request: ClientRequest;
  /** The client's number for an operation, once it has sent it, and the result, once it has that. */
  readonly sequence: number | null;
  readonly result: string | null;
};

/** Over the whole run: asked = answered + givenUp + waiting. */
export type RequestCounts = {
  readonly asked: number;
  readonly answered: number;
  readonly givenUp: number;
  readonly waiting: number;
};

/**
 * A late record makes events that are older than those before them. If it shows that an event had the wrong time, that
 * event is repeated with a negative count, which takes it back.
 */
export type RequestEvent = Readonly<
  | { type: 'asked' | 'answered'; atMs: number; count: number }
  /** The count is negative if requests that were given up get an answer after all. */
  | { type: 'given-up'; atMs: number; count: number }
  /**
   * How long answered requests have waited. It follows `answered`, at once or when the request's own record comes.
   * Below the trace level `steps`, `atMs` is the time of the client's report, and `request` is null.
   * `sequence` is the client's number for an operation.
   */
  | { type: 'waited'; atMs: number; count: number; waitMs: number; request: ClientRequest | null; sequence?: number }
>;

export type RequestsView = RequestCounts & {
  /** How many of the answered requests are printed values that no client has reported. */
  readonly unreported: number;
  countsOf(client: NodeId): RequestCounts;
  /** The requests that went to one hosted program. */
  countsAt(program: NodeId): Pick<RequestCounts, 'asked' | 'answered'>;
  /** How many of the client's requests were answered since its latest start. */
  answeredSinceStart(client: NodeId): number;
  /** Of one client or of all. Null if none waits, and below the trace level `steps`, which has only counts. */
  oldestWaiting(client?: NodeId): ClientRequest | null;
  /** The operation that waits under this sequence number of its client, or null. */
  waitingAs(client: NodeId, sequence: number): ClientRequest | null;
  /** The oldest first. */
  readonly typedWaiting: readonly ClientRequest[];
  readonly newestTyped: TypedRequest | null;
  /** Since when requests have waited without any answer coming; null if none waits. */
  readonly unansweredSinceMs: number | null;
  readonly isNewestOutcomeGivenUp: boolean;
  /** Whether the client has given a request up since its own last answer. */
  hasGivenUpSinceAnswer(client: NodeId): boolean;
  /** Each request of the run, by its id. Null if there are more than `singleRequestsMax`, or only counts. */
  readonly singleRequests: readonly ClientRequest[] | null;
  /** The time for which something has waited at `nowMs`. When the run is over, waits stop growing. */
  waitedMs(sinceMs: number, nowMs: number): number;
};

export const singleRequestsMax = 40;
