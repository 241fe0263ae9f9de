/** `connect`: a client of a running cluster. Each request returns a promise. */
import type { NodeId, Decree } from '../paxos/ballot.js';
import { decisionUnitOf } from '../paxos/configuration.js';
import type { DecisionUnit } from '../paxos/layout.js';
import { WorkerFailure } from '../node/process/exit-codes.js';
import { requestRejected, type SessionAnswer } from '../schema/session.js';
import type { TraceRecord, StepRecord } from '../schema/trace.js';
import { datagramRefusalWords } from '../views/words/message-words.js';
import { plainIgnoredReason } from '../views/words/recorded-words.js';
import { type Connection, openConnection } from './connection.js';
import type { Client, ConnectOptions, ProposeOptions, RequestOptions } from './paxos-tui.js';
import { PaxosError } from './paxos-error.js';
import type { Effect } from '../paxos/effect.js';
import { warnOfUnusedFields } from './warnings.js';
import { parseWords, quoteWord, withNodeNumbers } from '../protocols/log/core/service.js';

const requestFields = ['timeoutMs', 'signal'] as const;
export const defaultTimeoutMs = 30_000;
/**
 * The longest delay that `setTimeout` supports, about 24 days. With a longer delay, such as Infinity, the timer would
 * fire at once.
 */
export const timeoutMaxMs = 2 ** 31 - 1;
/** Maximum time to wait until the replicas have removed this client's session. */
const sessionEndTimeoutMs = 500;

export async function connectClient(options: ConnectOptions, presetsFolder: string): Promise<Client> {
  warnOfUnusedFields('connect()', options, ['config', 'key', 'app', ...requestFields]);
  const requests = new PendingRequests();
  try {
    const connection = await openConnection(options, presetsFolder, {
      onRecord: (record) => requests.observe(record),
      onLost: (reason) => requests.rejectAll(reason),
    });
    return new ClusterClient(connection, requests, options);
  } catch (error) {
    if (!(error instanceof WorkerFailure)) throw error;
    throw new PaxosError(error.message, false, { cause: error });
  }
}

export class ClusterClient implements Client {
  #closed: Promise<void> | null = null;

  constructor(
    private readonly connection: Connection,
    private readonly requests: PendingRequests,
    private readonly defaults: RequestOptions,
  ) {}

  propose(value: string, options: ProposeOptions = {}): Promise<string> {
    return this.#send('decree', String(value), options);
  }

  async nextDecree(): Promise<void> {
    const answer = await this.connection.openNextDecree();
    if (!answer.ok) throw new PaxosError(answer.reason, false);
  }

  submit(command: string, options: RequestOptions = {}): Promise<string> {
    return this.#send('slot', String(command), options);
  }

  async put(key: string, value: string, options: RequestOptions = {}): Promise<void> {
    const result = await this.#sendToStore(`put ${quoteWord(key)} ${quoteWord(String(value))}`, options);
    if (result !== 'ok') throw new PaxosError(`put ${key}: ${result}`, false);
  }

  async get(key: string, options: RequestOptions = {}): Promise<string | null> {
    const words = parseWords(await this.#sendToStore(`get ${quoteWord(key)}`, options));
    return typeof words === 'string' ? words : (words[0] ?? null);
  }

  async delete(key: string, options: RequestOptions = {}): Promise<boolean> {
    return (await this.#sendToStore(`delete ${quoteWord(key)}`, options)) === 'ok';
  }

  close(): Promise<void> {
    this.#closed ??= this.#close();
    return this.#closed;
  }

  #sendToStore(command: string, options: RequestOptions): Promise<string> {
    if (this.connection.configuration.log === undefined)
      return Promise.reject(new PaxosError(`${command}: ${noStoreText}`, false));
    return this.#send('slot', command, options, 'kv');
  }

  async #send(unit: DecisionUnit, text: string, options: ProposeOptions, neededApp?: 'kv'): Promise<string> {
    if (unit === 'decree') warnOfUnusedFields('propose()', options, ['proposer', ...requestFields]);
    else warnOfUnusedFields('a request', options, requestFields);
    const { timeoutMs = defaultTimeoutMs, signal, proposer } = { ...this.defaults, ...options };
    if (this.#closed !== null) throw new PaxosError(`${text}: this client is closed`, false);
    if (signal?.aborted === true) throw new PaxosError(`${text}: cancelled`, false, { cause: signal.reason });
    const wanted = decisionUnitOf(this.connection.configuration);
    if (unit !== wanted) throw new PaxosError(`cannot send "${text}": ${wrongMethodTexts[wanted]}`, false);
    if (text.trim() === '' || /[\p{Cc}\p{Surrogate}]/u.test(text))
      throw new PaxosError(`${JSON.stringify(text)}: expected one line of text`, false);
    const { proposers } = this.connection.configuration;
    const node = proposer === undefined ? null : (proposers[proposer % proposers.length] ?? null);
    return this.requests.send(text, timeoutMs, signal, async (id) => {
      if (neededApp !== undefined && (await this.connection.app()) !== neededApp) return requestRejected(noStoreText);
      return this.connection.send(text, id, node);
    });
  }

  async #close(): Promise<void> {
    const { lastCommand } = this.connection;
    if (lastCommand !== null && this.requests.canEndSession) {
      const ended = this.requests.send(lastCommand, sessionEndTimeoutMs, undefined, (id) =>
        this.connection.send(lastCommand, id, null),
      );
      // Ending the session may fail. The replicas then just keep the session and its last results.
      await ended.catch(() => {});
    }
    this.requests.rejectAll('the client was closed');
    await this.connection.close();
  }
}

const noStoreText = 'this cluster does not run a key-value store; call submit() instead';

const wrongMethodTexts: { readonly [Unit in DecisionUnit]: string } = {
  decree: 'this cluster runs single-decree Paxos, not a replicated log, so call propose() instead of submit()',
  slot: 'this cluster replicates a log, so call submit() instead of propose()',
};

const shortened = (text: string): string => (text.length > 60 ? `${text.slice(0, 60)}...` : text);

type PendingRequest = { readonly text: string; resolve(result: string): void; reject(error: PaxosError): void };

export class PendingRequests {
  readonly #pending = new Map<string, PendingRequest>();
  /** A random id, which distinguishes the requests of this client from the requests of all other clients. */
  readonly #clientId = crypto.randomUUID();
  #count = 0;
  /** The reason why no further request can be sent, or null if requests can still be sent. */
  #lostReason: string | null = null;
  /** The reason why the nodes refused datagrams of this client, or null if they refused none. */
  #refusalHint: string | null = null;
  readonly #answers = new AnswerFinder({
    onAnswered: (id, result) => this.#take(id)?.resolve(result),
    onRefused: (id, reason) => this.#reject(id, reason, false),
    onClientLost: (id) => this.#reject(id, 'the client that sent this request has exited', true),
  });

  /**
   * Whether `close` should ask the replicas to end this client's session. That requires a session (at least one request
   * was sent), no pending request, and a working connection.
   */
  get canEndSession(): boolean {
    return this.#count > 0 && this.#pending.size === 0 && this.#lostReason === null;
  }

  observe(record: TraceRecord): void {
    if (record.kind === 'refused') this.#refusalHint = datagramRefusalWords(record);
    this.#answers.observe(record);
  }

  async send(
    text: string,
    timeoutMs: number,
    signal: AbortSignal | undefined,
    transmit: (requestId: string) => Promise<SessionAnswer | null>,
  ): Promise<string> {
    const id = `${this.#clientId}.${++this.#count}`;
    const answered = new Promise<string>((resolve, reject) => this.#pending.set(id, { text, resolve, reject }));
    if (this.#lostReason !== null) this.#reject(id, this.#lostReason, false);
    const late = (): void => {
      const hint =
        this.#refusalHint === null ? '' : `. Possible cause: a node ignored a message (${this.#refusalHint})`;
      this.#reject(id, `no answer within ${timeoutMs / 1_000} s${hint}`, true);
    };
    const timer = setTimeout(late, Math.min(timeoutMs, timeoutMaxMs));
    const cancel = (): void => this.#reject(id, 'cancelled', true, { cause: signal?.reason });
    signal?.addEventListener('abort', cancel);
    try {
      void transmit(id).then((accepted) => {
        if (accepted?.ok === false) this.#reject(id, accepted.reason, false);
      });
      return await answered;
    } finally {
      clearTimeout(timer);
      signal?.removeEventListener('abort', cancel);
    }
  }

  rejectAll(reason: string): void {
    this.#lostReason = reason;
    for (const id of [...this.#pending.keys()]) this.#reject(id, reason, true);
  }

  #reject(id: string, reason: string, mayHaveHappened: boolean, options?: ErrorOptions): void {
    const request = this.#take(id);
    if (request === undefined) return;
    const name = `"${shortened(request.text)}"`;
    const message = mayHaveHappened
      ? `${name}: ${reason}. The request may have been executed, or may be executed later`
      : `${name} was not executed: ${reason}`;
    request.reject(new PaxosError(message, mayHaveHappened, options));
  }

  #take(id: string): PendingRequest | undefined {
    const request = this.#pending.get(id);
    this.#pending.delete(id);
    return request;
  }
}

// Matches answers to requests. The library does not talk to the replicas itself: it gives each request to a client
// node. The answer later appears in that node's trace records.

type AnswerListener = {
  /** `result` is the command's result in a replicated log, and the decided value in single-decree Paxos. */
  onAnswered(requestId: string, result: string): void;
  onRefused(requestId: string, reason: string): void;
  /** Called if the client node that handles the request exits before the answer arrives. */
  onClientLost(requestId: string): void;
};

/** A request that was handed to a client node. `requestId` is null for requests that our program did not send. */
type Request = { readonly client: NodeId; readonly operation: string; readonly requestId: string | null };

/**
 * Returns a test of whether `PendingRequests.observe` needs a record; call it for each record in order. The operations
 * of a client that was never handed a request, such as a preset's load, are not needed.
 */
export function createRequestFilter(): (record: TraceRecord) => boolean {
  const usedClients = new Set<NodeId>();
  return (record) => {
    if (record.kind !== 'step') return record.kind === 'refused' || record.kind === 'process';
    const { node, input, effects } = record;
    if (input.type === 'propose') usedClients.add(node);
    if (input.type === 'propose' || effects.some(({ type }) => type === 'decide')) return true;
    return usedClients.has(node) && effects.some(({ type }) => type === 'invoke' || type === 'respond');
  };
}

class AnswerFinder {
  /** Requests that the cluster's client nodes have queued but not yet started, oldest first. */
  #waiting: readonly Request[] = [];
  /**
   * Our requests that a client node has started but not finished. The key is `${client} ${sequence}`. It omits the
   * session, because a client moves its requests to a new session if its id was taken.
   */
  readonly #started = new Map<string, Request & { readonly requestId: string }>();
  readonly #decisions = new Map<Decree, string>();
  readonly #requestsByDecree = new Map<Decree, string[]>();

  constructor(private readonly listener: AnswerListener) {}

  observe(record: TraceRecord): void {
    if (record.kind === 'step') {
      this.#observeRequest(record);
      for (const effect of record.effects) this.#observeEffect(record.node, effect);
    } else if (record.kind === 'process' && record.event.type === 'exited') this.#loseClient(record.subject);
  }

  #observeRequest({ node: client, input, effects }: StepRecord): void {
    if (input.type !== 'propose') return;
    const { requestId = null, value, decree } = input;
    const refusal = effects.find((effect) => effect.type === 'ignored');
    if (refusal?.type === 'ignored') {
      if (requestId !== null) this.listener.onRefused(requestId, plainIgnoredReason(refusal.reason));
    } else if (effects.some((effect) => effect.type === 'submit')) {
      if (requestId !== null) this.#awaitDecision(decree, requestId);
    } else this.#waiting = [...this.#waiting, { client, operation: value.trim(), requestId }];
  }

  #awaitDecision(decree: Decree, requestId: string): void {
    this.#requestsByDecree.set(decree, [...(this.#requestsByDecree.get(decree) ?? []), requestId]);
    this.#answerDecree(decree);
  }

  #answerDecree(decree: Decree): void {
    const value = this.#decisions.get(decree);
    if (value === undefined) return;
    for (const requestId of this.#requestsByDecree.get(decree) ?? []) this.listener.onAnswered(requestId, value);
    this.#requestsByDecree.delete(decree);
  }

  #observeEffect(client: NodeId, effect: Effect): void {
    if (effect.type === 'invoke') this.#start(client, effect);
    else if (effect.type === 'respond') {
      const id = `${client} ${effect.sequence}`;
      const request = this.#started.get(id);
      this.#started.delete(id);
      if (request !== undefined) this.listener.onAnswered(request.requestId, effect.result);
    } else if (effect.type === 'decide') {
      this.#decisions.set(effect.decree, effect.proposal.value);
      this.#answerDecree(effect.decree);
    }
  }

  /**
   * Called when a client node starts an operation. Finds the request with the same text, and moves it from `#waiting`
   * to `#started`. The node may have rewritten the text: "hello" as "say hello", or "add r3" as "add 3".
   */
  #start(client: NodeId, { sequence, operation }: Effect & { type: 'invoke' }): void {
    if (this.#started.has(`${client} ${sequence}`)) return;
    const wasTypedAs = (text: string): boolean => [text, `say ${text}`, withNodeNumbers(text)].includes(operation);
    const request = this.#waiting.find((each) => each.client === client && wasTypedAs(each.operation));
    // If no request matches, the client node generated this operation itself.
    if (request === undefined) return;
    this.#waiting = this.#waiting.filter((each) => each !== request);
    const { requestId } = request;
    if (requestId !== null) this.#started.set(`${client} ${sequence}`, { ...request, requestId });
  }

  #loseClient(client: NodeId): void {
    for (const [id, request] of this.#started) {
      if (request.client !== client) continue;
      this.#started.delete(id);
      this.listener.onClientLost(request.requestId);
    }
    this.#waiting = this.#waiting.filter((request) => request.client !== client || !this.#reportLost(request));
  }

  #reportLost({ requestId }: Request): true {
    if (requestId !== null) this.listener.onClientLost(requestId);
    return true;
  }
}
