/** A user kills and restarts every node in a random order, and reads the table after each change. */
import { describe, expect, test } from 'vitest';
import { allNodes, labelOf } from '../../../src/paxos/configuration.js';
import { pick } from '../../../src/sim/schedules/faults.js';
import { testSeeds } from '../../seeds.js';
import { nodeRowFigures } from './node-rows.js';
import { command, frameOf, openUser, propose, type User } from './user.js';

function expectTrueRows({ store, deeds }: User): void {
  const frame = frameOf(store);
  const figures = nodeRowFigures(frame);
  const about = [deeds.join(', '), ...frame.rows, ''].join('\n');
  expect(figures, about).not.toEqual([]);
  expect(
    figures.filter(({ shown, expected }) => shown !== expected),
    about,
  ).toEqual([]);
}

async function restartEachNode(seed: number, target: string, ...settings: string[]): Promise<void> {
  const user = await openUser({ target, seed, isLive: false, settings: ['pace=full', ...settings] });
  const { configuration } = user.preset;
  const left = new Set(allNodes(configuration).filter((node) => !configuration.clients.includes(node)));
  user.store.dispatch({ type: 'resize', columns: 100, rows: 36 });
  await user.type('1');
  await user.wait(500);
  await propose(user);
  await user.wait(100);
  while (left.size > 0) {
    const node = pick(user.random, [...left]);
    left.delete(node);
    for (const verb of ['kill', 'restart']) {
      await command(user, `${verb} ${labelOf(configuration, node)}`);
      await user.wait(pick(user.random, [30, 150, 600]));
      expectTrueRows(user);
    }
  }
}

describe.each(testSeeds(1))('through kills and restarts (seed %i), the table shows', (seed) => {
  test("each node's role and decided value", () => restartEachNode(seed, 'run'));
  test('which replica leads, and what each has decided', () => restartEachNode(seed, 'replicas', 'trace=steps'));
  test('who leads a broadcast, and what each node has decided', { tags: 'slow' }, () =>
    restartEachNode(seed, 'multicast', 'trace=steps', 'values=2'),
  );
});

test.each([
  [' learner ', ' client  ', 'nodes: role'],
  ['  210  ', '  211  ', 'nodes: decided value'],
  ['  210  ', '       ', 'nodes: decided value'],
])('a row in which %j became %j is noticed', async (text, forgery, kind) => {
  const user = await openUser({ target: 'run', seed: 1, isLive: false, settings: ['pace=full'] });
  await user.type('1');
  await user.wait(500);
  const frame = frameOf(user.store);
  const rows = frame.rows.map((row) => (row.includes(' l2 ') ? row.replace(text, forgery) : row));
  expect(nodeRowFigures({ ...frame, rows }).filter(({ shown, expected }) => shown !== expected)).toMatchObject([
    { kind },
  ]);
});
