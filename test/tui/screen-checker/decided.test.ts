/** Faults with long labels meet decided values, in each view of the nodes. */
import { expect, test } from 'vitest';
import { pick } from '../../../src/sim/schedules/faults.js';
import { testSeeds } from '../../seeds.js';
import { decidedKind, entryOf } from './decided.js';
import { figuresOf } from './figures.js';
import { command, frameOf, openUser, type User } from './user.js';

async function openDecided(target: string, seed = 1): Promise<User> {
  const settings = target === 'replicas' ? ['pace=full', 'trace=steps'] : ['pace=full'];
  const user = await openUser({ target, seed, isLive: false, settings });
  await user.wait(1_000);
  return user;
}

async function expectDecisionsInSight({ type, store, deeds }: User): Promise<void> {
  for (const view of ['0', '2', 'O']) {
    await type(view);
    const frame = frameOf(store);
    const figures = figuresOf(frame).filter(({ kind }) => kind === decidedKind);
    const about = [deeds.join(', '), ...frame.rows, ''].join('\n');
    expect(figures, about).not.toEqual([]);
    expect(
      figures.filter(({ shown, expected }) => shown !== expected),
      about,
    ).toEqual([]);
  }
}

test('a lossy link is marked beside the decided value', async () => {
  const user = await openDecided('run2');
  await command(user, 'loss 30% p0 -> a3');
  await expectDecisionsInSight(user);
  expect(entryOf(frameOf(user.store).rows, 'p0').join()).toContain('loss');
});

const faults = [
  'loss 30% NODE -> a3',
  'loss 20% a3 a4 -> NODE of accepted',
  'cut NODE -> a4',
  'loss 5% NODE',
  'slow-disk NODE 500ms',
];

test.each(testSeeds(3))('no fault displaces a decided value (seed %i)', { tags: 'slow' }, async (seed) => {
  const user = await openDecided('run2', seed);
  const { random, store } = user;
  await user.type(
    'p',
    ...pick(random, ['tea', 'Grüße', 'green tea 12', 'a value that is too long for any of the cards']),
    'enter',
  );
  await user.wait(1_000);
  for (const node of ['p0', 'l6', 'c11', 'p1']) {
    await command(user, pick(random, faults).replace('NODE', node));
    store.dispatch({ type: 'resize', columns: random.between(80, 160), rows: random.between(24, 48) });
    await expectDecisionsInSight(user);
  }
});

test.each([
  ['replicas', 'r1', 'r2'],
  ['examples/paxos.mjs', 'n1', 'n2'],
])('in %s, the list shows the same decision with a fault as without', { tags: 'slow' }, async (target, node, peer) => {
  const user = await openDecided(target);
  const entry = () => entryOf(frameOf(user.store).rows, node);
  await user.type('Z', '2');
  const [, decision] = entry();
  expect(decision).toContain('✓');
  await command(user, `loss 30% ${node} -> ${peer}`);
  expect(entry()).toEqual([expect.stringContaining('! loss'), decision]);
});
