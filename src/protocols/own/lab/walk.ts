/**
 * A random walk through a user's protocol. It knows nothing of the protocol, only what consensus is apt to get wrong:
 * work that is left half done, by a few nodes, while the others know nothing of it.
 *
 * A walk is a series of strokes. Each stroke starts with a timeout or with a message that comes late. What follows
 * from that travels only within a random group of nodes, and only for a few hops. The other messages are lost, or
 * kept for a later stroke. Any node may crash right after a step.
 */
import { hashNumbers, type Random, seededRandom } from '../../../faults/random.js';
import type { NodeId } from '../../../paxos/ballot.js';
import { pick } from '../../../sim/schedules/faults.js';
import type { Datagram } from '../../../sim/world/process.js';
import type { ManualStage } from './manual-stage.js';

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

/** `members` are the protocol's nodes. The client, if any, never crashes, and is in every group. */
export function* walkAtRandom(
  stage: ManualStage,
  seed: number,
  members: readonly NodeId[],
  client: NodeId | null,
): Generator<void, void> {
  const random = seededRandom(hashNumbers(seed, 0x3a1c));
  const temper = drawTemper(random);
  const happens = (percent: number): boolean => random.between(1, 100) <= percent;
  const kept: Datagram[] = [];
  const keep = (datagram: Datagram): void => {
    kept[kept.length < keptMessagesMax ? kept.length : random.between(0, keptMessagesMax - 1)] = datagram;
  };
  function* crashByChance(node: NodeId): Generator<void, void> {
    if (node !== client && happens(temper.crash)) yield stage.restart(node);
  }
  function* deliver(datagram: Datagram): Generator<void, void> {
    if (happens(temper.duplicate)) keep(datagram);
    yield stage.deliver(datagram);
    yield* crashByChance(datagram.to);
  }
  function* spread(group: readonly NodeId[]): Generator<void, void> {
    const untilEvent = stage.eventCount() + deliveriesPerStrokeMax;
    for (let hops = pick(random, temper.hopChoices); hops > 0 && stage.sent.length > 0; hops--) {
      for (const datagram of shuffled(random, stage.sent.splice(0))) {
        const isHeard = datagram.to === client || group.includes(datagram.to);
        if (isHeard && stage.eventCount() < untilEvent) yield* deliver(datagram);
        else keep(datagram);
      }
    }
    for (const datagram of stage.sent.splice(0)) keep(datagram);
  }

  let group = drawGroup(random, members);
  yield* spread(group);
  for (let stroke = 0; stroke < temper.strokes && stage.eventCount() < eventsMax; stroke++) {
    if (!happens(temper.sameGroup)) group = drawGroup(random, members);
    const [late] = kept.length > 0 && happens(temper.late) ? kept.splice(random.between(0, kept.length - 1), 1) : [];
    if (late !== undefined) yield* deliver(late);
    else {
      const node = client !== null && happens(15) ? client : pick(random, group);
      yield* stage.fireTimers(node, true);
      yield* crashByChance(node);
    }
    yield* spread(group);
  }
}

/** Most groups are a bare majority: enough to get something done, and too few for the others to learn of it. */
function drawGroup(random: Random, members: readonly NodeId[]): readonly NodeId[] {
  const majority = Math.floor(members.length / 2) + 1;
  const size = pick(random, [majority, majority, majority, members.length, random.between(1, members.length)]);
  return shuffled(random, [...members]).slice(0, size);
}

/** Shuffles the list in place. */
function shuffled<Item>(random: Random, items: Item[]): Item[] {
  for (let end = items.length - 1; end > 0; end--) {
    const other = random.between(0, end);
    [items[end], items[other]] = [items[other] as Item, items[end] as Item];
  }
  return items;
}
