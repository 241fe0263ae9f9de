/** What a fault leaves in the picture: a word on a card, or a hole in a log. */
import { expect, test } from 'vitest';
import { pictureOf } from '../../../src/protocols/pictures.js';
import { factsOf, feedOf, headline } from '../scene.js';
import { paintedOf, textOf } from './painted.js';
import { recordsOf } from './runs.js';

test.each([
  ['loss 100% p0 -> a4 a5 of accept', 'accept cut to a4 a5', 'accept cut from p0'],
  ['loss 20% p0 -> a4', 'loss 20% to a4', 'loss 20% from p0'],
  ['loss 20% a4 of prepare accept', undefined, '2 types loss 20%'],
  ['loss 20% a4', undefined, 'loss 20%'],
])('the cards name the limits of "%s"', async (command, ofSender, ofReceiver) => {
  const overrides = [`faults=[{at: 0s, do: "${command}"}]`];
  const { groups } = pictureOf(factsOf(feedOf(await recordsOf('adopt', { untilMs: 100, overrides }))));
  const cards = groups.flatMap((group) => group.cards).filter(({ name }) => name === 'p0' || name === 'a4');
  expect(cards.map(({ trouble }) => trouble?.text)).toEqual([ofSender, ofReceiver]);
});

test('a skipped slot is a hole until it is filled, and the last decision is whole', async () => {
  const factsAt = async (untilMs: number) => factsOf(feedOf(await recordsOf('skip-slot', { untilMs })));
  const picture = textOf(paintedOf(await factsAt(8_000), 78, 14));
  expect(picture).toMatch(/^ r1 +·hole· +\(message 1 of client \d\) 1\.r0[ ·]+$/m);
  const end = await factsAt(40_000);
  expect(textOf(paintedOf(end, 400, 14))).toMatch(/ r1 .* no-op /);
  expect(headline(end, 79)).toMatch(/^DECIDED message 4 of client \d /);
});
