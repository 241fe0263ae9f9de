/** One client's part of the account of requests. */
import { forkInto } from '../trace/fork.js';
import type { ClientRequest, RequestCounts } from './request.js';

export class ClientAccount implements RequestCounts {
  /** asked = answered + givenUp + waiting, and none is negative. At the trace level `steps`, waiting = open.size. */
  asked = 0;
  answered = 0;
  givenUp = 0;
  /** The requests that wait, by their id, the oldest first. Empty below the trace level `steps`. */
  readonly open = new Map<number, ClientRequest>();
  /** The requests that an answer may still come for, by sequence number or decree. They may have been given up. */
  readonly answerable = new Map<number, readonly ClientRequest[]>();
  /** What the client was given and has not sent yet, in order. Null stands for a request that was not typed. */
  unsent: (ClientRequest | null)[] = [];
  /** The incarnation, and what it has reported as counts. */
  reported = { incarnation: 0, invoked: 0, answered: 0 };
  answeredBeforeStart = 0;
  /** Below the trace level `steps`: the first of the reports in a row that had a waiting request. */
  reportsWaitingSinceMs: number | null = null;
  /** Null while the client runs. */
  downAtMs: number | null = null;
  /** Whether it has handed over all its values, and ended. The learners still owe them. */
  hasFinished = false;
  /** When the client last gave requests up, and how many of those are still without an answer. */
  lastGivenUp = { atMs: 0, count: 0 };
  /** When the first request began that it gave up since any client's last answer, if `hasGivenUpSince` that answer. */
  givenUpSinceMs = Number.POSITIVE_INFINITY;
  lastAnswerAtMs = Number.NEGATIVE_INFINITY;
  /** Requests with a lower id are those of a process that has ended. */
  firstLiveId = 0;

  get waiting(): number {
    return this.asked - this.answered - this.givenUp;
  }

  get oldest(): ClientRequest | null {
    return this.open.values().next().value ?? null;
  }

  hasGivenUpSince(atMs: number): boolean {
    return this.lastGivenUp.count > 0 && this.lastGivenUp.atMs >= atMs;
  }

  fork(): ClientAccount {
    return forkInto(new ClientAccount(), this);
  }
}
