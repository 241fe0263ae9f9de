/** The search and the shrinker that `npm run bench -- gallery` measures: a bug gives a seed, and the seed a scenario. */
import { expect, test } from 'vitest';
import { createMachine } from '../../../src/protocols/machines.js';
import { allBrokenVersions, brokenVersionOf } from '../../../src/sim/gallery/broken-versions.js';
import { replayScenario } from '../../../src/sim/scenario/replay.js';
import { scenarioText } from '../../../src/sim/shrink/script.js';
import { isLong } from '../../seeds.js';
import { isSearchedFor, killOf, runExhibit, shrinkExhibit } from './kills.js';

const seedsMax = 2000;

test('a search counts the seeds up to the first that fails, and finds nothing in fewer', () => {
  const exhibit = brokenVersionOf('keeps-first-accepted');
  const first = 5;
  const breaksAgreement = (seed: number): boolean =>
    runExhibit(exhibit, seed, true).verdict.violations.some(({ property }) => property === 'agreement');
  let seeds = 1;
  while (!breaksAgreement(first + seeds - 1) && seeds < seedsMax) seeds++;
  expect(killOf(exhibit, first, seeds).agreement).toBe(seeds);
  expect(killOf(exhibit, first, seeds - 1).agreement).toBeNull();
});

/** A stall has no violating event, so it is not shrunk. */
const shrinkable = allBrokenVersions.filter((each) => isSearchedFor(each) && each.breaks !== 'progress');

test.each(isLong ? shrinkable : [brokenVersionOf('accepts-below-promise')])(
  '$name: the first failing seed gives a scenario that fails in the same way',
  { tags: 'slow' },
  (exhibit) => {
    const { inner: seed } = killOf(exhibit, 1, seedsMax);
    if (seed === null) throw new Error(`none of ${seedsMax} seeds fails`);
    const outcome = shrinkExhibit(exhibit, seed);
    if (outcome.type !== 'shrunk') throw new Error(`seed ${seed} gives no scenario: ${outcome.type}`);
    const replay = replayScenario(scenarioText(outcome.script, [], createMachine), createMachine);
    expect(replay.ok && replay.blocks.at(-1)?.actualLines.join('\n')).toContain(`${outcome.property} is violated: `);
  },
);
