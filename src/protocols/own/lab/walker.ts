/** What all walks share: their temper, the messages that they keep for later, and their crashes. */
import { hashNumbers, type Random, seededRandom } from '../../../faults/random.js';
import type { NodeId } from '../../../paxos/ballot.js';
import { pick } from '../../../sim/schedules/faults.js';
import type { Datagram } from '../../../sim/world/process.js';
import type { ManualStage } from './manual-stage.js';

/** Yields after each event. */
export type Steps = Generator<void, void>;

/** How a walk behaves. Each walk draws its own, since a bug may need the absence of a fault as much as its presence. */
type Temper = {
  readonly strokes: number;
  /** Chances in percent. */
  readonly crash: number;
  readonly late: number;
  readonly duplicate: number;
  readonly sameGroup: number;
  readonly hopChoices: readonly number[];
};

const keptMessagesMax = 60;
/** Bounds a stroke in which messages multiply, and a walk of many nodes. */
const deliveriesPerStrokeMax = 2_000;
const eventsMax = 10_000;

const drawTemper = (random: Random): Temper => ({
  strokes: pick(random, [20, 40, 80]),
  crash: pick(random, [0, 0, 3, 15]),
  late: pick(random, [0, 10, 30]),
  duplicate: pick(random, [0, 0, 10]),
  sameGroup: pick(random, [0, 30, 60]),
  hopChoices: pick(random, [
    [1, 2, 2, 3, 4],
    [0, 1, 2, 2, 2, 4, 6, 8],
    [2, 2, 4, 6, 12],
  ]),
});

export class Walker {
  readonly random: Random;
  readonly temper: Temper;
  /** The protocol's nodes. Its clients never crash, and hear all that they are sent. */
  readonly members: readonly NodeId[];
  readonly clients: readonly NodeId[];
  readonly #kept: Datagram[] = [];
  readonly #crashed = new Set<NodeId>();
  /** Progress is owed only if no more nodes crash than may be down, so half of the walks keep to that many. */
  readonly #crashedMax: number;
  /** Only one in so many crashes happens. Nodes that stay down would otherwise all be gone at the start. */
  readonly #crashRarity: number;

  constructor(
    readonly stage: ManualStage,
    seed: number,
  ) {
    const { assumptions, preset } = stage.options;
    this.members = preset.configuration.guests?.nodes ?? [];
    this.clients = preset.configuration.clients;
    this.random = seededRandom(hashNumbers(seed, 0x3a1c));
    this.temper = drawTemper(this.random);
    const ofCrashes = seededRandom(hashNumbers(seed, 0xdead));
    this.#crashedMax = pick(ofCrashes, [assumptions.nodesDownMax, null]) ?? this.members.length;
    this.#crashRarity = assumptions.noRestarts ? pick(ofCrashes, [1, 1, 4, 16]) : 1;
  }

  happens(percent: number): boolean {
    return this.random.between(1, 100) <= percent;
  }

  hasStroke(stroke: number): boolean {
    return stroke < this.temper.strokes && this.stage.eventCount() < eventsMax;
  }

  /** Begins a stroke: with a message that comes late, or with a timeout. Returns whose: a client's, or one of `nodes`. */
  *begin(nodes: readonly NodeId[]): Generator<void, NodeId | null> {
    const { random, clients } = this;
    const isLate = this.#kept.length > 0 && (nodes.length === 0 || this.happens(this.temper.late));
    const [late] = isLate ? this.#kept.splice(random.between(0, this.#kept.length - 1), 1) : [];
    if (late !== undefined) {
      yield* this.#deliver(late);
      return null;
    }
    const isOfClient = clients.length > 0 && this.happens(15);
    const [onlyClient] = clients.length === 1 && isOfClient ? clients : [];
    const node = onlyClient ?? pick(random, isOfClient ? clients : nodes.length > 0 ? nodes : this.members);
    yield* this.stage.fireTimers(node, true);
    yield* this.#crashByChance(node);
    return node;
  }

  /** Lets what was sent travel for so many hops. `hearing` tells for each hop who hears what; the rest is kept. */
  *spread(hops: number, hearing: (wave: readonly Datagram[]) => (datagram: Datagram) => boolean): Steps {
    const { stage } = this;
    const untilEvent = stage.eventCount() + deliveriesPerStrokeMax;
    for (let left = hops; left > 0 && stage.sent.length > 0; left--) {
      const wave = stage.inLinkOrder(shuffled(this.random, stage.sent.splice(0)));
      const isHeard = hearing(wave);
      for (const datagram of wave) {
        const arrives = this.clients.includes(datagram.to) || isHeard(datagram);
        if (arrives && stage.eventCount() < untilEvent) yield* this.#deliver(datagram);
        else this.#keep(datagram);
      }
    }
    for (const datagram of stage.sent.splice(0)) this.#keep(datagram);
  }

  /** All messages that were kept for later arrive, in any order. */
  *deliverKept(): Steps {
    for (const datagram of shuffled(this.random, this.#kept.splice(0))) yield* this.#deliver(datagram);
    yield* this.spread(0, () => () => false);
  }

  #keep(datagram: Datagram): void {
    const kept = this.#kept;
    kept[kept.length < keptMessagesMax ? kept.length : this.random.between(0, keptMessagesMax - 1)] = datagram;
  }

  *#deliver(last: Datagram): Steps {
    if (this.happens(this.temper.duplicate)) this.#keep(last);
    for (const datagram of this.stage.arrivalsUpTo(last)) {
      yield this.stage.deliver(datagram);
      yield* this.#crashByChance(datagram.to);
      // Only a crash can then leave a broadcast half done.
      if (this.stage.options.assumptions.noLoss) yield* this.#crashByChance(datagram.from);
    }
  }

  *#crashByChance(node: NodeId): Steps {
    if (this.clients.includes(node) || !this.happens(this.temper.crash)) return;
    if (this.#crashRarity > 1 && this.random.between(1, this.#crashRarity) > 1) return;
    yield* this.crash(node);
  }

  /** Crashes the node, if it may. */
  *crash(node: NodeId): Steps {
    if (!this.stage.mayCrash(node) || (!this.#crashed.has(node) && this.#crashed.size >= this.#crashedMax)) return;
    this.#crashed.add(node);
    yield this.stage.crash(node);
  }
}

/** Shuffles the list in place. */
export function shuffled<Item>(random: Random, items: Item[]): Item[] {
  for (let end = items.length - 1; end > 0; end--) {
    const other = random.between(0, end);
    [items[end], items[other]] = [items[other] as Item, items[end] as Item];
  }
  return items;
}
