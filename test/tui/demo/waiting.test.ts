/** How long a demo waits, and for whom. */
import { describe, expect, test } from 'vitest';
import { readingMsOf } from '../../../src/tui/state/narration-state.js';
import { asCluster, sharedEventDemo, watch } from './audience.js';

test.each([
  ['short words', 'a b c d e f g h i j', 7_000],
  ['a sentence', 'Nobody can ask a5 now whether it voted for tea too.', 8_000],
  ['wide letters without spaces', '茶'.repeat(25), 7_000],
])('the countdown allows 150 words a minute, and three seconds for the picture: %s', (_, text, ms) => {
  expect(readingMsOf(text)).toBe(ms);
});

test('a simulation does not run on behind the second caption of one event', async () => {
  const { store, until, wait, records, isStopped } = await watch(sharedEventDemo());
  const isAt = (number: number) => () => store.state.narration?.stop?.remark.number === number;
  await until(isAt(1));
  const count = records.length;
  await until(isAt(2));
  await wait(2_000);
  expect([isStopped(), records.length]).toEqual([true, count]);
});

describe.each([
  ['simulated', () => ({})],
  ['live', () => ({ disguise: asCluster(new Set()) })],
])('%s', { tags: 'slow' }, (_, optionsOf) => {
  test.each(['space', 'enter', 'down space', 'Z Z', '? esc space', 'T T'])(
    'after "%s" at a caption, each later one waits for Space',
    async (keys) => {
      const { store, type, wait, told, untilCaption, untilEnd } = await watch('adopt', optionsOf());
      await untilCaption(1);
      await wait(1_000);
      await type(...keys.split(' '));
      for (const number of [2, 3, 4]) {
        await untilCaption(number);
        await wait(20_000);
        expect(store.state.narration?.stop).toMatchObject({ remark: { number }, wait: 'kept' });
        await type('space');
      }
      await untilEnd();
      expect(told()).toMatch(/^End /);
    },
  );

  test('a Space between two captions makes the later ones wait, and the screen says so', async () => {
    const { store, type, until, untilCaption, isStopped, screen } = await watch('failover', optionsOf());
    await untilCaption(1);
    await until(() => !isStopped());
    await type('space');
    expect(screen().at(-1)).toMatch(/^ p propose .* Captions now wait for Space\./);
    await untilCaption(2);
    expect(store.state.narration?.stop).toMatchObject({ remark: { number: 2 }, wait: 'kept' });
  });

  test('a Space in the first second after a countdown skips nothing, and the later captions wait', async () => {
    const { store, type, wait, untilCaption } = await watch('duel', optionsOf());
    await untilCaption(2);
    await type('space', 'space');
    await wait(20_000);
    expect(store.state.narration?.stop?.remark.number).toBe(2);
    await type('space');
    await untilCaption(3);
    expect(store.state.narration?.stop).toMatchObject({ remark: { number: 3 }, wait: 'kept' });
    // This one follows no countdown.
    await type('space');
    expect(store.state.narration?.stop?.remark.number).not.toBe(3);
  });
});

describe('the hints', { tags: 'slow' }, () => {
  test('a caption that fills its rows still shows how to stay', async () => {
    const { screen, untilCaption } = await watch('adopt');
    await untilCaption(1);
    expect(screen().slice(-2).join()).toMatch(/Space go on.*Z stay/);
  });

  test('a key stands once, beside the caption or in the footer', async () => {
    const { screen, type, untilCaption } = await watch('adopt');
    const countOf = (hint: string): number => screen().join().split(hint).length - 1;
    for (const number of [1, 2, 3, 4]) {
      await untilCaption(number);
      expect([countOf('Space go on'), countOf('Z stay')]).toEqual([1, 1]);
    }
    await type('down');
    expect(countOf('Space go on')).toBe(1);
  });

  test('End offers to read all captions again', async () => {
    const { preset, type, told, screen, untilEnd } = await watch('adopt');
    await untilEnd();
    expect(told()).toContain('i read captions');
    await type('i');
    const page = screen().join(' ').replaceAll(/[│ ]+/g, ' ');
    expect(preset.narration?.captions.filter(({ say }) => !page.includes(say))).toEqual([]);
  });

  test('the help finds that key under "caption"', async () => {
    const { type, screen } = await watch('adopt');
    await type('?', ...'caption');
    expect(screen().join()).toMatch(/ i +show details of this run: the captions/);
  });
});

test('the next demo counts down again', { tags: 'slow' }, async () => {
  const { store, type, untilCaption } = await watch('minority', { next: 'adopt' });
  await type('space', ...':sim adopt', 'enter');
  if (store.state.overlay !== null) await type('y');
  await untilCaption(1);
  expect(store.state.narration?.stop?.wait).toBe('countdown');
});

test('after the last caption, Space says why nothing happens', { tags: 'slow' }, async () => {
  const { type, untilEnd, screen } = await watch('adopt');
  await untilEnd();
  await type('space');
  expect(screen().join()).toContain('Space goes on from a caption. z pauses a node.');
});
