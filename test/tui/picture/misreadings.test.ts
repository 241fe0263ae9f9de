/** What the picture must not seem to say: a state as a part of a value, or something old as something current. */
// @module-tag slow
import { expect, test } from 'vitest';
import { pictureOf } from '../../../src/protocols/pictures.js';
import { factsOf, feedOf } from '../scene.js';
import { command, frameOf, openUser, type User } from '../screen-checker/user.js';
import { paintedOf, textOf } from './painted.js';
import { recordsOf } from './runs.js';

async function open(target: string, ...settings: readonly string[]): Promise<User> {
  const user = await openUser({ target, seed: 1, isLive: false, settings: ['pace=full', ...settings] });
  user.store.dispatch({ type: 'resize', columns: 80, rows: 24 });
  await user.wait(2_000);
  return user;
}

const screenOf = ({ store }: User): string => frameOf(store).rows.join('\n');

test('the word for a cut link is parted from the value that a client wants', async () => {
  const facts = factsOf(feedOf(await recordsOf('adopt', { untilMs: 8_000 })));
  expect(textOf(paintedOf(facts, 78, 14))).toContain('c7 cut|tea');
  expect(textOf(paintedOf(facts, 118, 14))).toMatch(/c7 cut[^·]* · tea/);
});

test.each(['kill', 'pause', 'cut', 'loss 20%'])(
  'after "%s", no word for a state touches a value, at any size',
  async (fault) => {
    const user = await open('run3');
    await command(user, 'loss 100% of accepted');
    await user.type('p', ...'tea', 'enter');
    await user.wait(50);
    await user.type('Z');
    await command(user, `${fault} c5 p0 a1`);
    const states = 'killed|dead|paused|halt|cut|off|loss|20%|phase \\d';
    const touching = new RegExp(`(?:${states}) tea|tea (?:${states})`);
    for (let height = 5; height < 16; height++)
      for (let width = 40; width < 130; width += 6)
        expect(paintedOf(user.store.facts, width, height)?.rows.join('\n') ?? '').not.toMatch(touching);
  },
);

test('a held message is parted from its value, and says when its decree is over', async () => {
  const user = await open('run3');
  user.store.dispatch({ type: 'resize', columns: 160, rows: 48 });
  await command(user, 'hold accept p0 -> a3');
  await user.type('p', ...'tea', 'enter');
  await user.wait(50);
  expect(screenOf(user)).toMatch(/p0 accept tea in \S+, held/);
  await user.type('p', ...'milk', 'enter');
  await user.wait(50);
  expect(screenOf(user)).toContain('p0 old accept tea of decree 1, held');
});

test('a leader shows no offer from an earlier ballot', async () => {
  const user = await open('multicast', 'trace=steps');
  const { store } = user;
  const leader = () => store.facts.cluster.nodes.get(store.facts.cluster.leader ?? expect.fail('no leader'))?.label;
  const first = leader();
  const offerOfFirst = () => {
    const cards = pictureOf(store.facts).groups.flatMap((group) => group.cards);
    const row = cards.find(({ name }) => name === first)?.rows.find(({ label }) => label === 'proposes');
    return row?.type === 'text' ? row.spans[0]?.text : undefined;
  };
  // Its value is decided, but it does not hear of that.
  await command(user, `cut a1 a2 a3 -> ${first}`);
  await user.type('p', ...'tea', 'enter');
  await user.wait(20);
  expect(offerOfFirst()).toBe('tea');
  await user.wait(5_000);
  await command(user, `kill ${leader()}`);
  await command(user, 'heal');
  await user.wait(5_000);
  expect([leader(), offerOfFirst()]).toEqual([first, '–']);
});
