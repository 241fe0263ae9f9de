/**
 * A walk in which each broadcast reaches some of its own receivers. Groups cannot do that: within one, a later phase
 * reaches all nodes that the first one did, or none. And where nodes have roles, a group seldom has a quorum of each.
 *
 * Each kind of message has its own habit for the whole walk. So one phase may succeed again and again with a bare
 * majority, while the next one keeps reaching a single node. That leaves many different half-done attempts behind.
 * Mostly, the nodes take turns in starting an attempt, and a broadcast avoids those who know of the latest half-done
 * one. Left to chance, one attempt would soon be known to all.
 */
import { getOrAdd } from '../../../collections/update.js';
import type { NodeId } from '../../../paxos/ballot.js';
import { pick } from '../../../sim/schedules/faults.js';
import type { Datagram } from '../../../sim/world/process.js';
import { kindOf } from './moves.js';
import { bodyOf } from './steps.js';
import { shuffled, type Steps, type Walker } from './walker.js';

/** How many of a broadcast's receivers hear it. A message to one node is heard unless the reach is `none`. */
type Reach = (receivers: number) => number;

const none: Reach = () => 0;
const one: Reach = () => 1;
const minority: Reach = (receivers) => Math.max(1, Math.floor(receivers / 2));
const majority: Reach = (receivers) => Math.floor(receivers / 2) + 1;
const all: Reach = (receivers) => receivers;

const habits: readonly (readonly Reach[])[] = [
  [majority],
  [majority, majority, all],
  [one, one, minority, majority],
  [one, one, minority, majority],
  [none, one, minority, majority, all],
];

const hopChoices = [2, 4, 4, 6, 6, 6, 8, 8];

export function* walkRagged(walker: Walker): Steps {
  const { random, members, stage } = walker;
  const habitsByKind = new Map<string, readonly Reach[]>();
  const inTurn = pick(random, [50, 80, 80, 95]);
  /** The latest stroke that each node began. */
  const began = new Map<NodeId, number>();
  /** The latest event at which each node got a message that reached only a minority. */
  const confided = new Map<NodeId, number>();
  // A node that only listens, such as a learner, can disagree with another only if it misses what that one hears.
  const listeners = new Set<NodeId>();
  const speakers = new Set<NodeId>();
  const deafChance = pick(random, [0, 70, 70, 90]);
  let hasDeaf = walker.happens(deafChance);
  let deaf: NodeId | undefined;
  const heardOf = ({ kind, copies }: Broadcast): readonly Datagram[] => {
    const habit = getOrAdd(habitsByKind, kind, () => pick(random, habits));
    const reach = pick(random, habit)(copies.length);
    // The wave is shuffled, so ties go to random receivers.
    const able = copies.filter(({ to }) => to !== deaf);
    if (walker.happens(inTurn)) able.sort((a, b) => (confided.get(a.to) ?? -1) - (confided.get(b.to) ?? -1));
    const heard = able.slice(0, reach);
    if (reach < majority(copies.length)) for (const { to } of heard) confided.set(to, stage.eventCount());
    return heard;
  };
  const hearing = (wave: readonly Datagram[]): ((datagram: Datagram) => boolean) => {
    for (const { from } of wave) speakers.add(from);
    deaf = hasDeaf ? members.findLast((node) => listeners.has(node) && !speakers.has(node)) : undefined;
    const heard = new Set(broadcastsIn(wave).flatMap(heardOf));
    for (const { to } of heard) listeners.add(to);
    return (datagram) => heard.has(datagram);
  };
  yield* walker.spread(pick(random, hopChoices), hearing);
  for (let stroke = 0; walker.hasStroke(stroke); stroke++) {
    if (walker.happens(20)) hasDeaf = !hasDeaf && walker.happens(deafChance);
    const waiting = shuffled(
      random,
      members.filter((node) => stage.hasTimer(node)),
    );
    if (walker.happens(inTurn)) waiting.sort((a, b) => (began.get(a) ?? -1) - (began.get(b) ?? -1));
    const starter = yield* walker.begin(waiting.slice(0, 1));
    if (starter !== null) began.set(starter, stroke);
    yield* walker.spread(pick(random, hopChoices), hearing);
  }
}

/** The messages of one kind that one step has sent. */
type Broadcast = { readonly kind: string; readonly copies: Datagram[] };

function broadcastsIn(wave: readonly Datagram[]): readonly Broadcast[] {
  const broadcasts = new Map<string, Broadcast>();
  for (const datagram of wave) {
    const { from, step } = datagram.key;
    const kind = kindOf(bodyOf(datagram.message));
    getOrAdd(broadcasts, `${from} ${step} ${kind}`, () => ({ kind, copies: [] })).copies.push(datagram);
  }
  return [...broadcasts.values()];
}
