/** The search over seeds, on a replicated log with rival leaders. */
import { expect, test } from 'vitest';
import { presetChanged, presetNamed } from '../../../sim/judged.js';
import { expectSearchToPass, type Search } from '../../../sim/rival-search.js';

const three = await presetNamed('replicas');
const five = await presetChanged('replicas', ['nodes.replicas=5']);
const walks: Search = { preset: three, mode: 'strokes', seedCount: 25 };

test.each<readonly [string, Search]>([
  ['three replicas on random walks', walks],
  ['five replicas on random walks', { preset: five, mode: 'strokes', seedCount: 12 }],
  ['three replicas under random faults', { preset: three, mode: 'swarm', seedCount: 8 }],
])('%s apply one log, whoever leads, and answer every request', (_, search) => {
  expectSearchToPass(search);
});

test('the search fails if a leader does not adopt the reported values', () => {
  expect(() => expectSearchToPass(walks, 'proposes-over-reports')).toThrow(/violated/);
});
