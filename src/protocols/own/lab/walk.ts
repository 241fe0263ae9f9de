/**
 * A random walk through a user's protocol. It knows nothing of the protocol, only what consensus is apt to get wrong:
 * work that is left half done, by a few nodes, while the others know nothing of it.
 *
 * A walk is a series of strokes. Each stroke starts with a timeout or with a message that comes late. What follows
 * from that reaches only some nodes, and only for a few hops. The other messages are lost, or kept for a later stroke.
 * Any node may crash right after a step. Most walks keep each stroke within a group of nodes. The others are in
 * ragged-walk.ts and comeback-walk.ts.
 */
import type { Random } from '../../../faults/random.js';
import type { NodeId } from '../../../paxos/ballot.js';
import { pick } from '../../../sim/schedules/faults.js';
import type { ManualStage } from './manual-stage.js';
import { walkWithComebacks } from './comeback-walk.js';
import { walkRagged } from './ragged-walk.js';
import { shuffled, type Steps, Walker } from './walker.js';

export function walkAtRandom(stage: ManualStage, seed: number): Steps {
  const walker = new Walker(stage, seed);
  if (seed % 16 === 10) return walkWithComebacks(walker);
  return seed % 4 === 3 ? walkRagged(walker) : walkInGroups(walker);
}

function* walkInGroups(walker: Walker): Steps {
  const { random, temper, members } = walker;
  let group = drawGroup(random, members);
  const spread = (): Steps =>
    walker.spread(pick(random, temper.hopChoices), () => (datagram) => group.includes(datagram.to));
  yield* spread();
  for (let stroke = 0; walker.hasStroke(stroke); stroke++) {
    if (!walker.happens(temper.sameGroup)) group = drawGroup(random, members);
    yield* walker.begin(group);
    yield* spread();
  }
}

/** Most groups are a bare majority: enough to get something done, and too few for the others to learn of it. */
function drawGroup(random: Random, members: readonly NodeId[]): readonly NodeId[] {
  const majority = Math.floor(members.length / 2) + 1;
  const size = pick(random, [majority, majority, majority, members.length, random.between(1, members.length)]);
  return shuffled(random, [...members]).slice(0, size);
}
