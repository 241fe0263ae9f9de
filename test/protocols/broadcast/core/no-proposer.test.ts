/**
 * Starts a new learner after all proposers have stopped and all acceptors have restarted. The learner must print
 * exactly the values that some acceptor knows as decided. If all three acceptors have stored the configuration, the
 * test also wipes one disk.
 */
// @module-tag slow
import { expect, test } from 'vitest';
import { seededRandom } from '../../../../src/faults/random.js';
import { isFuzzing, testSeeds } from '../../../seeds.js';
import { type Process, Stage } from './stage.js';

/** Returns the length of the decided prefix that is persisted on this disk. */
const knownOn = ({ records }: Process): number =>
  Math.max(0, ...records.map((record) => (record.type === 'log-known' ? record.decided : 0)));

const tableOn = ({ records }: Process): string =>
  JSON.stringify(records.findLast(({ type }) => type === 'log-members') ?? records.length);

/** Returns how many slots the learner has applied. */
function toldBy({ machine }: Process): number {
  const told = machine?.dumpState?.().effects.find(({ type }) => type === 'snapshot');
  return told?.type === 'snapshot' ? told.decree : 0;
}

/**
 * Plays a random history with heavy loss, restarts and two proposers (one runs twice). Then stops the proposers,
 * restarts the acceptors, and starts a new learner.
 */
function playPast(seed: number) {
  const random = seededRandom(seed);
  const stage = new Stage();
  const proposers = [1, 1, 2].map((id) => stage.process('proposers', id));
  const acceptors = [1, 2, 3].map((id) => stage.process('acceptors', id));
  const [l1, l2] = [1, 2].map((id) => stage.process('learners', id)) as [Process, Process];
  const one = (some: readonly Process[]): Process => some[random.between(0, some.length - 1)] as Process;
  stage.start(...proposers, ...acceptors.slice(0, random.between(2, 3)), l1);
  for (let turn = 0; turn < 120; turn++) {
    const lossPercent = random.between(0, 1) * random.between(0, 70);
    stage.among([[...proposers, ...acceptors, l1]], () => random.between(1, 100) > lossPercent);
    const chance = random.between(1, 20);
    if (chance <= 8)
      stage.expire(one(proposers), random.between(0, 1) === 0 ? 'acceptor-probe' : 'lead', random.between(1, 4));
    else if (chance <= 14) stage.expire(one(acceptors), 'acceptor-status', random.between(1, 4));
    else if (chance <= 16) stage.expire(l1, 'learn');
    else if (chance <= 18) stage.submit(one(proposers), `${turn}`);
    else stage.restart(one(random.between(0, 2) === 0 ? proposers : acceptors));
  }
  stage.stop(...proposers);
  stage.restart(...acceptors);
  const mayLoseOne = new Set(acceptors.map(tableOn)).size === 1;
  if (mayLoseOne) stage.wipe(one(acceptors));
  stage.start(l2);
  stage.among([[...acceptors, l1, l2]]);
  for (let turn = 0; turn < 40; turn++) {
    stage.expire(l2, 'learn');
    for (const acceptor of acceptors) stage.expire(acceptor, 'acceptor-status');
  }
  return { l1, l2, mayLoseOne, known: Math.max(...acceptors.map(knownOn)) };
}

const seeds = 60;

test('a new learner applies all slots that acceptors know as decided, and agrees with the other', () => {
  const seen = { known: 0, lost: 0 };
  for (const seed of testSeeds(seeds)) {
    const { l1, l2, mayLoseOne, known } = playPast(seed);
    const shared = Math.min(l1.lines.length, l2.lines.length);
    expect(l2.lines.slice(0, shared), `seed ${seed}`).toEqual(l1.lines.slice(0, shared));
    expect(toldBy(l2), `seed ${seed}: slots told`).toBe(known);
    if (known > 0) seen.known++;
    if (known > 0 && mayLoseOne) seen.lost++;
  }
  if (!isFuzzing) expect(seen.known).toBeGreaterThan((seeds * 2) / 3);
  if (!isFuzzing) expect(seen.lost).toBeGreaterThan(seeds / 6);
});
