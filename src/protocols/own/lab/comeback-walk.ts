/**
 * A walk in which a node leaves an attempt half done, crashes, and at once makes the next one. What it has not saved,
 * such as its ballot, it then uses twice. Other walks hardly get there: a node mostly hears its own attempt and saves
 * that it did, or hears of a later one before its next turn. So here the first attempt goes to other nodes only, and
 * what is left of it arrives after the second.
 */
import type { NodeId } from '../../../paxos/ballot.js';
import { pick } from '../../../sim/schedules/faults.js';
import { shuffled, type Steps, type Walker } from './walker.js';

/** Each comeback gets a majority to agree, and after a few of them nothing is left open. */
const strokesMax = 8;

export function* walkWithComebacks(walker: Walker): Steps {
  const { random, members } = walker;
  const majority = Math.floor(members.length / 2) + 1;
  yield* walker.spread(2, () => () => walker.happens(50));
  for (let stroke = 0; stroke < strokesMax && walker.hasStroke(stroke); stroke++) {
    const starter = pick(random, members);
    const others = members.filter((each) => each !== starter);
    const someOthers = (count: number): NodeId[] => shuffled(random, others).slice(0, count);
    const isComeback = stroke > 0 && walker.happens(70);
    if (isComeback) {
      yield* attempt(walker, starter, someOthers(majority), 1);
      yield* walker.crash(starter);
    }
    const reach = isComeback || walker.happens(20) ? majority : 1;
    yield* attempt(walker, starter, [starter, ...someOthers(majority - 1)], reach);
    if (isComeback) yield* walker.deliverKept();
  }
}

/** Two round trips. The first is with the group. The second reaches so many of its nodes, and anybody may hear them. */
function* attempt(walker: Walker, starter: NodeId, group: readonly NodeId[], reach: number): Steps {
  const hearersByHop = [group, [starter], shuffled(walker.random, [...group]).slice(0, reach)];
  yield* walker.begin([starter]);
  yield* walker.spread(4, () => {
    const hearers = hearersByHop.shift();
    return ({ to }) => hearers?.includes(to) ?? walker.happens(50);
  });
}
