/**
 * What can still arrive at one node. Without assumptions, that is the set of all that was ever sent to it, so loss,
 * delay and duplicates cost no states. With `noDuplicates`, a message leaves when it arrives. With `orderedLinks`, each
 * sender has a queue, under the rules of ../assumed-links.ts.
 *
 * A client repeats its request as often as it likes, and any copy may be the one that arrives.
 */
import type { NodeId } from '../../../../paxos/ballot.js';
import type { Assumptions } from '../../../../paxos/settings/assumptions.js';
import { createInternTable, createPairMap, intern, itemOf } from '../../../../sim/explore/intern.js';
import type { NodeGraph, SentInput } from './node-graph.js';

export type Arrival = {
  readonly input: SentInput;
  /** The inbox afterwards. */
  readonly inbox: number;
  /** How many equal messages that could still arrive are passed over. */
  readonly passed: number;
  /** Whether later messages wait for this one. If not, an arrival that does nothing need not be tried. */
  readonly isAwaited: boolean;
  /** Whether it takes a timeout of a client, since the network makes no copies. */
  readonly isRetry: boolean;
};

/** An entry is the id of a message, shifted by three bits for these marks. */
const hasArrived = 1;
const receiverCrashed = 2;
/** The sender crashed after this message, so it may be lost with those before it. */
const senderCrashed = 4;

/** Copies can cause copies without end. If more than so many in a row all have to arrive, we allow that fewer do. */
const awaitedCopiesMax = 3;

export const emptyInbox = 0;

export class Inboxes {
  /** Whether no message ever leaves an inbox. */
  readonly onlyGrow: boolean;
  /** Whether a crash changes what can arrive. */
  readonly feelCrashes: boolean;
  readonly #lists = createInternTable<readonly number[]>();
  readonly #added = createPairMap();

  constructor(
    private readonly assumptions: Assumptions,
    private readonly nodeCount: number,
    private readonly graph: NodeGraph,
  ) {
    this.onlyGrow = !assumptions.orderedLinks && !assumptions.noDuplicates;
    this.feelCrashes = assumptions.orderedLinks && assumptions.noLoss;
    this.#idOf([]);
  }

  withMessage(inbox: number, message: SentInput): number {
    const known = this.#added.get(inbox, message.id);
    if (known >= 0) return known;
    const { orderedLinks, noDuplicates } = this.assumptions;
    const list = itemOf(this.#lists, inbox);
    const entry = message.id << 3;
    const place =
      1 + list.findLastIndex((each) => (orderedLinks ? this.#senderOf(each) <= message.from : each >> 3 <= message.id));
    // A message that can arrive twice stands for equal ones right behind it.
    const isThere = this.feelCrashes
      ? place >= awaitedCopiesMax && list.slice(place - awaitedCopiesMax, place).every((each) => each === entry)
      : (list[place - 1] ?? -1) >> 3 === message.id;
    const grown = isThere && !noDuplicates ? inbox : this.#idOf(list.toSpliced(place, 0, entry));
    this.#added.add(inbox, message.id, grown);
    return grown;
  }

  afterCrash(inbox: number, receiver: NodeId, crashed: NodeId): number {
    const list = itemOf(this.#lists, inbox);
    const last = list.findLastIndex((entry) => this.#senderOf(entry) === crashed);
    const marksOf = (entry: number, place: number): number =>
      (receiver === crashed && this.#senderOf(entry) < this.nodeCount ? receiverCrashed : 0) |
      (place === last && (entry & hasArrived) === 0 ? senderCrashed : 0);
    return this.#idOf(list.map((entry, place) => entry | marksOf(entry, place)));
  }

  arrivalsOf(inbox: number): readonly Arrival[] {
    const list = itemOf(this.#lists, inbox);
    if (this.onlyGrow)
      return list.map((entry) => ({
        input: this.#messageOf(entry),
        inbox,
        passed: 0,
        isAwaited: false,
        isRetry: false,
      }));
    return list.flatMap((entry, place): Arrival | [] => {
      const input = this.#messageOf(entry);
      const { orderedLinks, noDuplicates } = this.assumptions;
      const isRequest = input.from >= this.nodeCount;
      const isAwaited = this.feelCrashes && !isRequest;
      const first = orderedLinks ? list.findIndex((each) => this.#senderOf(each) === input.from) : place;
      const passed = list.slice(0, place).filter((each) => each >> 3 === input.id).length;
      if (isAwaited ? !mayAllBeLost(list.slice(first, place)) : passed > 0) return [];
      const stays = isRequest || !noDuplicates ? [(input.id << 3) | hasArrived] : [];
      // The receiver's new connection has begun, and has no gaps.
      const later = list
        .slice(place + 1)
        .map((each) => (this.#senderOf(each) === input.from ? each & ~receiverCrashed : each));
      const isRetry = noDuplicates && (entry & hasArrived) !== 0;
      return { input, inbox: this.#idOf([...list.slice(0, first), ...stays, ...later]), passed, isAwaited, isRetry };
    });
  }

  #messageOf(entry: number): SentInput {
    return this.graph.inputOf(entry >> 3) as SentInput;
  }

  #senderOf(entry: number): NodeId {
    return this.#messageOf(entry).from;
  }

  #idOf(list: readonly number[]): number {
    return intern(this.#lists, `${list}`, list);
  }
}

const mayAllBeLost = (entries: readonly number[]): boolean =>
  entries
    .slice(entries.findLastIndex((entry) => (entry & senderCrashed) !== 0) + 1)
    .every((entry) => (entry & (hasArrived | receiverCrashed)) !== 0);
