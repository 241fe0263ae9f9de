/** The search over seeds, on an atomic broadcast with rival leaders. */
import { expect, test } from 'vitest';
import { presetChanged, presetNamed } from '../../../sim/judged.js';
import { expectSearchToPass, type Search } from '../../../sim/rival-search.js';

const three = await presetNamed('multicast');
const five = await presetChanged('multicast', ['acceptors=5']);
const walks: Search = { preset: three, mode: 'strokes', seedCount: 30 };

test.each<readonly [string, Search]>([
  ['three acceptors on random walks', walks],
  ['five acceptors on random walks', { preset: five, mode: 'strokes', seedCount: 10 }],
  ['three acceptors under random faults', { preset: three, mode: 'swarm', seedCount: 8 }],
])('with %s, all values are learned in one order, whoever leads', (_, search) => {
  expectSearchToPass(search);
});

test('the search fails if a leader does not adopt the reported values', () => {
  expect(() => expectSearchToPass(walks, 'proposes-over-reports')).toThrow(/violated/);
});
