/**
 * A viewer presses Space and the keys that only look, at random times.
 *
 * @module-tag slow
 */
import { expect, test } from 'vitest';
import { seededRandom } from '../../../src/faults/random.js';
import { presetNames } from '../../../src/preset/load.js';
import { pick } from '../../../src/sim/schedules/faults.js';
import { bindingsInScopes } from '../../../src/tui/keys/keymap.js';
import { testSeeds } from '../../seeds.js';
import { presetWith } from '../scene.js';
import { asCluster, watch } from './audience.js';

/** These change or leave the run, end its stops, or need a terminal. Any other key, also a new one, must only look. */
const actingKeys = 'X r z x R H u b d + = - Z Q A T ] [ ctrl-n ctrl-p S P q ctrl-c W ctrl-s c M ctrl-l ctrl-z'.split(
  ' ',
);
const lookingKeys = bindingsInScopes(['run', 'everywhere']).flatMap(({ keys }) =>
  keys.filter((key) => !actingKeys.includes(key)),
);

const presets = await Promise.all((await presetNames('presets')).map((name) => presetWith(name, [])));
const demos = presets.filter(({ narration }) => narration?.captions[0] !== undefined);

test.each(testSeeds(4))('looking costs no caption, and injects no fault (seed %i)', async (seed) => {
  const random = seededRandom(seed);
  const { name, narration } = pick(random, demos);
  const texts = narration?.captions.map(({ say }, index, { length }) => `${index + 1}/${length} ${say}`) ?? [];
  const demo = await watch(name, seed % 2 === 0 ? { disguise: asCluster(new Set()) } : {});
  const { store } = demo;
  const pressed: string[] = [];
  const seen = new Set<string>();
  function read(): boolean {
    const text = texts[(store.state.narration?.stop?.remark.number ?? 0) - 1];
    if (text === undefined || seen.has(text)) return false;
    const screen = demo.screen().join(' ');
    expect(screen, `${name}: ${pressed.join(' ')}`).toContain('PAUSED');
    if (
      screen
        .replace(/(\d\/\d+) \d+s |PAUSED/g, '$1 ')
        .replace(/ +/g, ' ')
        .includes(text)
    )
      seen.add(text);
    return false;
  }
  function nextKey(): string {
    // Other keys would answer a prompt, or add a fault in the list.
    if (['input', 'question', 'help', 'faults', 'held'].includes(store.state.overlay?.type ?? ''))
      return pick(random, ['space', 'down', 'esc']);
    return pick(random, pick(random, [['space'], ['left', 'right', 'esc', '?', 'i'], lookingKeys]));
  }
  while (pressed.length < 2_000 && (store.facts.narration?.awaitsCaption === true || demo.isStopped())) {
    pressed.push(nextKey());
    await demo.type(...pressed.slice(-1));
    await demo.wait(pick(random, [0, 0, 0, 0, 500, 1_000, 7_000]), read);
    read();
  }
  expect([...seen], `${name}: ${pressed.join(' ')}`).toEqual(texts);
  await demo.type('esc', 'esc', 'space');
  await demo.untilEnd();
  await demo.type('space');
  expect(demo.screen().join('\n')).toMatch(/^ End /m);
  expect(store.facts.narration?.endings.map(({ type }) => type)).toEqual(['outcome']);
});
