/**
 * The clients together: how far each has come, the answers that can reach it, and the orders of the requests so far
 * that the model allows. A client may put off a request for any time, so that it comes after another's answer.
 */
import { getOrAdd } from '../../../../collections/update.js';
import { type NodeId, nodeId } from '../../../../paxos/ballot.js';
import { createInternTable, createPairMap, intern, itemOf } from '../../../../sim/explore/intern.js';
import { GuardedModel, ModelFailure, operationOf, WorkSpent } from '../../check/guarded-model.js';
import { firstIdOf, type RequestLists, requestListsOf } from '../../core/client-requests.js';
import { readClientMessage } from '../../core/protocol-client.js';
import { modelOf } from '../../core/user-model.js';
import type { UserProtocol } from '../../core/user-protocol.js';
import { canonicalText } from '../../core/user-values.js';
import { type NodeGraph, type SentInput, Unexplorable } from './node-graph.js';

/** A client asks its next request, or gets an answer. */
export type ClientMove = {
  readonly type: 'client';
  readonly client: NodeId;
  readonly answer: SentInput | null;
  /** The clients' state afterwards. */
  readonly next: number;
  /** A request goes to one node after the other, so it can reach each of them. */
  readonly sends: readonly SentInput[];
  readonly fault: string | null;
};

/** The model's state after some order, and for each client the result of its open request, if that is in the order. */
type Order = { readonly state: string; readonly results: readonly (string | null)[] };

type Clients = {
  /** For each client, how many of its requests it has asked, and how many are answered. */
  readonly asked: readonly number[];
  readonly answered: readonly number[];
  readonly answers: readonly SentInput[];
  /** Null before the first answer. */
  readonly orders: number | null;
};

const triesPerAnswerMax = 100_000;

export const clientsAtStart = 0;

/** Only a model can tell when one of several clients has asked. */
export const doClientsWait = (protocol: UserProtocol): boolean =>
  modelOf(protocol) !== null && requestListsOf(protocol).length > 1;

export class ClientStates {
  hasAnswered = false;
  readonly model: GuardedModel | null;
  /** The requests that are asked at the start. */
  readonly firstSends: readonly SentInput[];
  readonly #lists: RequestLists;
  readonly #waits: boolean;
  readonly #states = createInternTable<Clients>();
  readonly #orders = createInternTable<readonly Order[]>();
  readonly #ordersAfter = new Map<string, number>();
  readonly #added = createPairMap();
  readonly #moves: (readonly ClientMove[])[] = [];

  constructor(
    private readonly protocol: UserProtocol,
    private readonly graph: NodeGraph,
  ) {
    const lists = requestListsOf(protocol);
    const model = modelOf(protocol);
    this.#waits = doClientsWait(protocol);
    this.#lists = lists;
    this.model = model && new GuardedModel(model);
    const asked = lists.map(({ length }) => (this.#waits ? 0 : Math.min(length, 1)));
    this.#idOf({ asked, answered: lists.map(() => 0), answers: [], orders: null });
    this.firstSends = asked.flatMap((count, client) => (count === 0 ? [] : this.#requestsOf(client, 0)));
  }

  withAnswer(id: number, answer: SentInput): number {
    const known = this.#added.get(id, answer.id);
    if (known >= 0) return known;
    const clients = itemOf(this.#states, id);
    const answers = [...new Set([...clients.answers, answer])].sort((a, b) => a.id - b.id);
    const next = this.#idOf({ ...clients, answers });
    this.#added.add(id, answer.id, next);
    return next;
  }

  movesOf(id: number): readonly ClientMove[] {
    this.#moves[id] ??= this.#lists.flatMap((_, client) => this.#movesOfClient(itemOf(this.#states, id), client));
    return this.#moves[id];
  }

  #movesOfClient(clients: Clients, index: number): readonly ClientMove[] {
    const client = nodeId(this.protocol.nodes + index);
    const asked = clients.asked[index] ?? 0;
    const answered = clients.answered[index] ?? 0;
    const moveTo = (after: Clients, answer: SentInput | null, asks: boolean, fault: string | null): ClientMove => {
      const next = this.#idOf(asks ? { ...after, asked: after.asked.with(index, asked + 1) } : after);
      return { type: 'client', client, answer, next, sends: asks ? this.#requestsOf(index, asked) : [], fault };
    };
    const hasMore = asked < (this.#lists[index]?.length ?? 0);
    if (asked === answered) return hasMore ? [moveTo(clients, null, true, null)] : [];
    return clients.answers
      .filter((answer) => answer.to === client && this.#placeOf(answer) === answered)
      .map((answer) => {
        this.hasAnswered = true;
        const { orders, fault } = this.#judge(clients, index, answer);
        const after = { ...clients, answered: clients.answered.with(index, asked), orders };
        return moveTo(after, answer, hasMore && !this.#waits, fault);
      });
  }

  #judge(clients: Clients, client: number, answer: SentInput): { orders: number | null; fault: string | null } {
    const { model } = this;
    if (model === null) return { orders: null, fault: null };
    const result = canonicalText(JSON.parse(readClientMessage(answer.body)?.json ?? 'null'));
    const key = `${clients.orders} ${clients.asked} ${clients.answered} ${client} ${result}`;
    try {
      this.graph.forgetReading();
      const orders = getOrAdd(this.#ordersAfter, key, () => this.#ordersWith(model, clients, client, result));
      this.graph.noteReading(() => 'model');
      return { orders, fault: itemOf(this.#orders, orders).length === 0 ? 'linearizability' : null };
    } catch (error) {
      if (error instanceof ModelFailure) throw new Unexplorable(`the answers cannot be checked: ${error.message}`);
      if (!(error instanceof WorkSpent)) throw error;
      throw new Unexplorable('the requests could have taken effect in too many orders to try. Use fewer clients');
    }
  }

  /** Any of the other open requests may take effect before the one that is answered. */
  #ordersWith(model: GuardedModel, { asked, answered, orders }: Clients, client: number, result: string): number {
    model.allowWork(triesPerAnswerMax);
    const before =
      orders === null ? [{ state: model.initialState, results: asked.map(() => null) }] : itemOf(this.#orders, orders);
    const keyOf = ({ state, results }: Order): string => JSON.stringify(results) + state;
    const tried = new Map<string, Order>(before.map((order) => [keyOf(order), order]));
    const allowed = new Map<string, Order>();
    for (const { state, results } of tried.values()) {
      const ended = { state, results: results.with(client, null) };
      if (results[client] === result) allowed.set(keyOf(ended), ended);
      if (results[client] !== null) continue;
      for (const [other, place] of answered.entries()) {
        if (place === asked[other] || results[other] !== null) continue;
        const outcome = model.apply(state, operationOf(other, JSON.stringify(this.#lists[other]?.[place] ?? null)));
        const longer = { state: outcome.state, results: results.with(other, outcome.result) };
        tried.set(keyOf(longer), longer);
      }
    }
    return intern(this.#orders, [...allowed.keys()].sort().join('\n'), [...allowed.values()]);
  }

  #requestsOf(client: number, place: number): readonly SentInput[] {
    const { nodes } = this.protocol;
    const body = JSON.stringify({
      type: 'request',
      id: firstIdOf(this.#lists, client) + place,
      request: this.#lists[client]?.[place],
    });
    return Array.from({ length: nodes }, (_, to) => this.graph.messageInput(nodeId(nodes + client), nodeId(to), body));
  }

  /** The place of the answered request in its client's list. */
  #placeOf({ to, body }: SentInput): number {
    return (readClientMessage(body)?.id ?? -1) - firstIdOf(this.#lists, to - this.protocol.nodes);
  }

  /** Leaves out the answers to requests that are answered. */
  #idOf(clients: Clients): number {
    const { asked, answered, orders } = clients;
    const answers = clients.answers.filter(
      (answer) => this.#placeOf(answer) >= (answered[answer.to - this.protocol.nodes] ?? 0),
    );
    const key = `${asked} ${answered} ${orders} ${answers.map(({ id }) => id)}`;
    return intern(this.#states, key, { asked, answered, answers, orders });
  }
}
