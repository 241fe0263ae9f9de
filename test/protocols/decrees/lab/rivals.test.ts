/** The search over seeds, on single decrees with rival proposers. */
import { expect, test } from 'vitest';
import { isFuzzing } from '../../../seeds.js';
import { presetNamed } from '../../../sim/judged.js';
import { expectSearchToPass, type Search } from '../../../sim/rival-search.js';

const three: Search = { preset: await presetNamed('run2'), mode: 'swarm', seedCount: 60 };
const two: Search = { preset: await presetNamed('duel'), mode: 'swarm', seedCount: 40 };

test.each([
  ['three', three],
  ['two', two],
])('%s rival proposers under random faults decide one value in each decree', (_, search) => {
  expectSearchToPass(search);
});

test('the search fails if a proposer does not adopt a reported value', () => {
  expect(() => expectSearchToPass(two, 'proposes-own-value')).toThrow(/violated/);
});

test.skipIf(isFuzzing)('the search fails if no seed has rivals', async () => {
  const alone: Search = { preset: await presetNamed('run'), mode: 'plain', seedCount: 1 };
  expect(() => expectSearchToPass(alone)).toThrow(/seeds with rivals/);
});
