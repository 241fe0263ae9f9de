/** The counts of the account of requests, and the only code that changes them. Each change is also an event. */
import { getOrAdd } from '../../collections/update.js';
import type { NodeId } from '../../paxos/ballot.js';
import type { ActivityCountsRecord } from '../../schema/trace.js';
import { forkInto } from '../trace/fork.js';
import { ClientAccount } from './client-account.js';
import { type ClientRequest, type RequestEvent, singleRequestsMax, type TypedRequest } from './request.js';

export type NewRequest = Pick<ClientRequest, 'client' | 'text' | 'isTyped' | 'isProposed' | 'askedAtMs'>;

const noEvents: readonly RequestEvent[] = [];

export class Ledger {
  /**
   * After each record, with sums over the clients, and u >= 0 printed values that no client has reported:
   *
   *     asked    = sum(client.asked) + u
   *     answered = sum(client.answered) + u
   *     givenUp  = sum(client.givenUp)
   *
   * Each of the three is also the sum of the counts of its events.
   */
  asked = 0;
  answered = 0;
  givenUp = 0;
  readonly clients = new Map<NodeId, ClientAccount>();
  /** These two lists are replaced and never changed. */
  typedWaiting: readonly ClientRequest[] = [];
  singleRequests: readonly ClientRequest[] | null = [];
  newestTyped: TypedRequest | null = null;
  lastAnswerAtMs = Number.NEGATIVE_INFINITY;
  private nextId = 0;
  #events: RequestEvent[] = [];
  #unsorted = new Set<ClientAccount>();

  fork(): Ledger {
    return forkInto(new Ledger(), this);
  }

  /** Returns the events since the last call. */
  takeEvents(): readonly RequestEvent[] {
    const events = this.#events;
    if (events.length === 0) return noEvents;
    this.#events = [];
    return events;
  }

  clientOf(node: NodeId): ClientAccount {
    return getOrAdd(this.clients, node, newClientAccount);
  }

  begin(fields: NewRequest): ClientRequest {
    const client = this.clientOf(fields.client);
    const request = this.#newRequest(fields);
    this.#countAsked(client, 1, request.askedAtMs);
    client.open.set(request.id, request);
    if (request.isTyped) this.typedWaiting = [...this.typedWaiting, request];
    // The news of a client's end may come before its last records.
    return client.downAtMs === null ? request : this.giveUp(request, client.downAtMs);
  }

  /** Does nothing unless `request` is the newest typed one. */
  noteTyped(request: ClientRequest, news: Partial<TypedRequest>): void {
    if (this.newestTyped?.request.id === request.id) this.newestTyped = { ...this.newestTyped, ...news };
  }

  answer(request: ClientRequest, atMs: number, sequence = 0): void {
    const client = this.clientOf(request.client);
    if (!this.#close(request)) this.#correctGivenUp(client, -1, atMs, request.endedAtMs);
    this.#countAnswered(client, 1, atMs);
    this.#noteWait(request, atMs, sequence);
  }

  /** The trace may begin after the request, or lack its client. */
  answerUnknown(client: ClientAccount | null, atMs: number): void {
    this.#countAsked(client, 1, atMs);
    this.#countAnswered(client, 1, atMs);
  }

  giveUp(request: ClientRequest, atMs: number): ClientRequest {
    if (!this.#close(request)) return request;
    const client = this.clientOf(request.client);
    this.#noteVainWait(client, request.askedAtMs);
    this.#countGivenUp(client, 1, atMs);
    return this.#revise(ended(request, 'given-up', atMs));
  }

  giveUpAll(client: ClientAccount, atMs: number): readonly ClientRequest[] {
    const requests = [...client.open.values()].map((request) => this.giveUp(request, atMs));
    if (client.reportsWaitingSinceMs !== null) this.#noteVainWait(client, client.reportsWaitingSinceMs);
    if (client.waiting > 0) this.#countGivenUp(client, client.waiting, atMs);
    client.firstLiveId = this.nextId;
    client.reportsWaitingSinceMs = null;
    return requests;
  }

  /** Below the trace level `steps`, a client reports its totals. Those of a broadcast count acknowledgements. */
  addReport({ node, incarnation, invoked, answered, latencies, atMs }: ActivityCountsRecord): void {
    const client = this.clientOf(node);
    const before = client.reported;
    client.reported = { incarnation, invoked, answered };
    if (invoked > before.invoked) this.#countAsked(client, invoked - before.invoked, atMs);
    if (answered > before.answered) this.#countAnswered(client, answered - before.answered, atMs);
    if (client.waiting < 0) this.#correctGivenUp(client, client.waiting, atMs, null);
    for (const { us, count } of latencies)
      this.#events.push({ type: 'waited', atMs, count, waitMs: us / 1_000, request: null });
    if (invoked > 0) this.singleRequests = null;
    client.reportsWaitingSinceMs = client.waiting > 0 ? (client.reportsWaitingSinceMs ?? atMs) : null;
    if (client.downAtMs !== null) this.giveUpAll(client, client.downAtMs);
  }

  // What late records correct.

  /** The answer at `atMs`, which had no client, was for this request. */
  claimAnswer(fields: NewRequest, atMs: number): ClientRequest {
    const client = this.clientOf(fields.client);
    client.asked++;
    client.answered++;
    this.#events.push({ type: 'asked', atMs, count: -1 }, { type: 'asked', atMs: fields.askedAtMs, count: 1 });
    return this.#noteWait(this.#newRequest(fields), atMs);
  }

  /** The answer at `atMs` was not for this request, which stays given up. The answer is left without a client. */
  disownAnswer(request: ClientRequest, atMs: number): void {
    const client = this.clientOf(request.client);
    client.answered--;
    this.#countAsked(null, 1, atMs);
    this.#correctGivenUp(client, 1, atMs, request.endedAtMs);
    this.#takeWaitBack(request, atMs);
    this.#revise(request);
  }

  /** Undoes `answerUnknown` for an answer without a client. */
  takeUnknownAnswerBack(atMs: number): void {
    this.#countAsked(null, -1, atMs);
    this.#countAnswered(null, -1, atMs);
  }

  /** The u of the invariant above. */
  get unreported(): number {
    return [...this.clients.values()].reduce((rest, { asked }) => rest - asked, this.asked);
  }

  /** Whether the process that made the request still runs. */
  isLive(request: ClientRequest): boolean {
    const { downAtMs, firstLiveId } = this.clientOf(request.client);
    return downAtMs === null && request.id >= firstLiveId;
  }

  /** Takes back the answer at `atMs` to a live request, which waits again. `sortReopened` must follow. */
  reopen(answered: ClientRequest, atMs: number): ClientRequest {
    const client = this.clientOf(answered.client);
    const request = this.#revise({ ...answered, state: 'waiting', endedAtMs: null });
    this.#countAnswered(client, -1, atMs);
    this.#takeWaitBack(request, atMs);
    client.open.set(request.id, request);
    this.#unsorted.add(client);
    if (request.isTyped) this.typedWaiting = [...this.typedWaiting, request].sort(byId);
    return request;
  }

  sortReopened(): void {
    for (const client of this.#unsorted) {
      const requests = [...client.open.values()].sort(byId);
      client.open.clear();
      for (const request of requests) client.open.set(request.id, request);
      this.#unsorted.delete(client);
    }
  }

  moveAnswer(request: ClientRequest | null, fromMs: number, toMs: number): void {
    for (const type of request === null ? (['asked', 'answered'] as const) : (['answered'] as const))
      this.#events.push({ type, atMs: fromMs, count: -1 }, { type, atMs: toMs, count: 1 });
    if (request === null) return;
    this.#takeWaitBack(request, fromMs);
    this.#noteWait(request, toMs);
  }

  #newRequest({ client, text, isTyped, isProposed, askedAtMs }: NewRequest): ClientRequest {
    const request: ClientRequest = {
      id: this.nextId++,
      client,
      text,
      isTyped,
      isProposed,
      askedAtMs,
      state: 'waiting',
      endedAtMs: null,
      decidedValue: null,
    };
    if (this.singleRequests !== null) this.singleRequests = [...this.singleRequests, request];
    if (isTyped) this.newestTyped = { request, sequence: null, result: null };
    return request;
  }

  #revise(request: ClientRequest): ClientRequest {
    if (this.singleRequests !== null) this.singleRequests = this.singleRequests.with(request.id, request);
    this.noteTyped(request, { request });
    return request;
  }

  /** Returns whether the request was still waiting. */
  #close(request: ClientRequest): boolean {
    if (request.isTyped) this.typedWaiting = this.typedWaiting.filter(({ id }) => id !== request.id);
    return this.clientOf(request.client).open.delete(request.id);
  }

  #noteWait(waiting: ClientRequest, atMs: number, sequence = 0): ClientRequest {
    const request = this.#revise(ended(waiting, 'answered', atMs));
    this.#events.push({ type: 'waited', atMs, count: 1, waitMs: atMs - request.askedAtMs, request, sequence });
    return request;
  }

  #noteVainWait(client: ClientAccount, sinceMs: number): void {
    const continuesWait = client.hasGivenUpSince(this.lastAnswerAtMs);
    client.givenUpSinceMs = continuesWait ? Math.min(client.givenUpSinceMs, sinceMs) : sinceMs;
  }

  #takeWaitBack(request: ClientRequest, atMs: number): void {
    this.#events.push({ type: 'waited', atMs, count: -1, waitMs: atMs - request.askedAtMs, request });
  }

  #countAsked(client: ClientAccount | null, count: number, atMs: number): void {
    this.asked += count;
    if (client !== null) client.asked += count;
    if (this.asked > singleRequestsMax) this.singleRequests = null;
    this.#events.push({ type: 'asked', atMs, count });
  }

  #countAnswered(client: ClientAccount | null, count: number, atMs: number): void {
    this.answered += count;
    if (client !== null) {
      client.answered += count;
      client.lastAnswerAtMs = Math.max(client.lastAnswerAtMs, atMs);
    }
    this.lastAnswerAtMs = Math.max(this.lastAnswerAtMs, atMs);
    this.#events.push({ type: 'answered', atMs, count });
  }

  #countGivenUp(client: ClientAccount, count: number, atMs: number): void {
    this.givenUp += count;
    client.givenUp += count;
    const last = client.lastGivenUp;
    client.lastGivenUp = { atMs, count: last.atMs === atMs ? last.count + count : count };
    this.#events.push({ type: 'given-up', atMs, count });
  }

  /** For answers to requests that were given up at `endedAtMs`. Null stands for the client's latest such time. */
  #correctGivenUp(client: ClientAccount, count: number, answerAtMs: number, endedAtMs: number | null): void {
    this.givenUp += count;
    client.givenUp += count;
    const last = client.lastGivenUp;
    const givenUpAtMs = endedAtMs ?? last.atMs;
    if (givenUpAtMs === last.atMs) client.lastGivenUp = { ...last, count: last.count + count };
    // A late answer may be older than the end of its client.
    this.#events.push({ type: 'given-up', atMs: Math.max(answerAtMs, givenUpAtMs), count });
  }
}

/** The fields are named, since a spread is slower, and this runs for every answer. */
function ended(request: ClientRequest, state: ClientRequest['state'], endedAtMs: number): ClientRequest {
  const { id, client, text, isTyped, isProposed, askedAtMs, decidedValue } = request;
  return { id, client, text, isTyped, isProposed, askedAtMs, state, endedAtMs, decidedValue };
}

const byId = (one: ClientRequest, other: ClientRequest): number => one.id - other.id;

const newClientAccount = (): ClientAccount => new ClientAccount();
