/**
 * Finds the operation that a reply names by session and number, also for clients that send no records. Who proposed a
 * request, and how long it waited, is in the account of requests.
 */
import { keepNewest } from '../../../collections/update.js';
import type { NodeId } from '../../../paxos/ballot.js';
import { type Command, commandsOf } from '../../../paxos/encoding/command.js';
import type { Message } from '../../../paxos/message.js';
import type { StepRecord } from '../../../schema/trace.js';

type ClientRequest = {
  readonly operation: string;
  readonly answeredBy: readonly NodeId[];
};

/** A client has fewer requests open. Only those of dead clients add up to this. */
const openRequestsMax = 20_000;
/** A copy of a request may still be answered after its client has got an answer. */
const closedRequestsMax = 256;
const sessionsMax = 1_000;

/** Numbers are faster keys than strings. A session id has 32 bits, which leaves 21. */
const keyOf = (session: number, sequence: number): number => session * 2 ** 21 + (sequence % 2 ** 21);

/** The operations that a message asks a replica for. */
export const requestsIn = (message: Message): readonly Omit<Command, 'acknowledgedUpTo'>[] =>
  message.type === 'read' ? [message] : message.type === 'client-request' ? (commandsOf(message.commands) ?? []) : [];

export class ClientRequests {
  constructor(
    private readonly open = new Map<number, ClientRequest>(),
    /** Also has the requests of clients that send no records, for which nothing tells when they end. */
    private readonly closed = new Map<number, ClientRequest>(),
    private readonly reportedSessions = new Set<number>(),
  ) {}

  fork(): ClientRequests {
    return new ClientRequests(new Map(this.open), new Map(this.closed), new Set(this.reportedSessions));
  }

  fold({ input, effects }: StepRecord): void {
    keepNewest(this.open, openRequestsMax);
    keepNewest(this.closed, closedRequestsMax);
    keepNewest(this.reportedSessions, sessionsMax);
    if (input.type === 'message') this.#overhear(input.message);
    for (const effect of effects) {
      if (effect.type !== 'invoke' && effect.type !== 'respond') continue;
      const key = keyOf(effect.session, effect.sequence);
      if (effect.type === 'invoke') {
        this.reportedSessions.add(effect.session);
        this.open.set(key, { operation: effect.operation, answeredBy: [] });
        continue;
      }
      const request = this.open.get(key);
      if (request !== undefined) this.closed.set(key, request);
      this.open.delete(key);
    }
  }

  find(session: number, sequence: number): ClientRequest | undefined {
    const key = keyOf(session, sequence);
    return this.open.get(key) ?? this.closed.get(key);
  }

  /** Notes that `node` answers the request. Returns whether that is its first answer; null if the request is unknown. */
  recordAnswer(node: NodeId, session: number, sequence: number): boolean | null {
    const key = keyOf(session, sequence);
    const requests = this.open.has(key) ? this.open : this.closed;
    const request = requests.get(key);
    if (request === undefined) return null;
    const { operation, answeredBy } = request;
    if (answeredBy.includes(node)) return false;
    requests.set(key, { operation, answeredBy: [...answeredBy, node] });
    return true;
  }

  #overhear(message: Message): void {
    if (!('session' in message) || this.reportedSessions.has(message.session)) return;
    for (const { session, sequence, operation } of requestsIn(message)) {
      if (this.find(session, sequence) === undefined)
        this.closed.set(keyOf(session, sequence), { operation, answeredBy: [] });
    }
  }
}
