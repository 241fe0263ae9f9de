/**
 * Plays the shipped presets to their end, without a key.
 *
 * @module-tag slow
 */
import { expect, test } from 'vitest';
import { presetsWithTries } from '../../../src/cli/basics/main-presets.js';
import { presetNames } from '../../../src/preset/load.js';
import { testSeed } from '../../seeds.js';
import { watch } from './audience.js';

const tooLong = ['stress', 'simulation', 'multicast-10k'];
const names = (await presetNames('presets')).filter((name) => !tooLong.includes(name));

test.each(names)('%s shows each caption whole, and then its end', async (name) => {
  const demo = await watch(name, { seed: testSeed() });
  const captions = demo.preset.narration?.captions ?? [];
  const hasTries = presetsWithTries.some((each) => each.name === name);
  expect(demo.told()).toContain(hasTries ? 'Try 1/' : `Demo ${demo.preset.teaches.slice(0, 100)}`);
  for (const [index, { say }] of captions.entries()) {
    await demo.untilCaption(index + 1);
    expect(demo.told()).toContain(`${index + 1}/${captions.length} ${say}`);
    expect(demo.screen().at(-2)).toContain('PAUSED');
  }
  await demo.untilEnd();
  expect(demo.store.facts.narration).toMatchObject({ ending: { type: 'outcome' }, nextCaption: null });
  expect(demo.told()).toMatch(hasTries ? /\d\/\d / : /^End .* S again ] next$/);
  expect(demo.screen()).toHaveLength(24);
});
