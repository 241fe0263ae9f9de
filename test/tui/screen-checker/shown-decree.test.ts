/** Cards of nodes that die or restart while a new decree begins. */
import { expect, test } from 'vitest';
import { testSeeds } from '../../seeds.js';
import { pick } from '../../../src/sim/schedules/faults.js';
import { textOfNode } from './figures.js';
import type { Frame } from './reading.js';
import { shownDecreeFigures } from './shown-decree.js';
import { command, frameOf, openUser } from './user.js';

const wrongCards = (frame: Frame) => shownDecreeFigures(frame).filter(({ shown, expected }) => shown !== expected);

async function openDecided(target: string, seed = 1) {
  const user = await openUser({ target, seed, isLive: false, settings: ['pace=full'] });
  await user.wait(1_000);
  return user;
}

test('a dead client does not show its wish of the decree before, and a frame that does is rejected', async () => {
  const user = await openDecided('run3');
  await command(user, 'kill c5');
  await user.type('p', ...'tea', 'enter');
  await user.wait(1_000);
  const frame = frameOf(user.store);
  expect(textOfNode(frame.rows, 'c5')).toMatch(/killed +no value/);
  expect(wrongCards(frame)).toEqual([]);
  const rows = frame.rows.map((row) => row.replace(/(?<=c5 .*)no value/, 'wants 55'));
  expect(wrongCards({ ...frame, rows })).toMatchObject([{ shown: expect.stringContaining('c5') }]);
});

test.each(testSeeds(4))('at each event, the cards are true of the decree (seed %i)', { tags: 'slow' }, async (seed) => {
  const user = await openDecided(seed % 2 === 0 ? 'run3' : 'run2', seed);
  const { random, store } = user;
  const labels = [...store.facts.cluster.nodes.values()].map(({ label }) => label);
  for (const value of ['tea', '', 'green tea']) {
    const nodes = [pick(random, labels), pick(random, labels.slice(-4))];
    for (const node of nodes) await command(user, `kill ${node}`);
    await command(user, `next decree ${value}`);
    await user.wait(random.between(0, 30));
    for (const node of nodes) await command(user, `restart ${node}`);
    await user.wait(300);
  }
  for (let event = store.facts.events.total; event > 1; event -= random.between(1, 20)) {
    await command(user, `goto event ${event}`);
    const frame = frameOf(store);
    expect(frame.sorted).toHaveLength(event);
    expect(wrongCards(frame), frame.rows.join('\n')).toEqual([]);
  }
});
