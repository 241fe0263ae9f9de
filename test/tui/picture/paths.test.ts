/** On the painted cells, each message runs from its sender's card to its receiver's: over seeds, faults and sizes. */
// @module-tag slow
import { describe, expect, test } from 'vitest';
import { seededRandom } from '../../../src/faults/random.js';
import { nodesOf } from '../../../src/tui/state/facts.js';
import { messageKeyText } from '../../../src/views/trace/step.js';
import { isFuzzing, testSeeds } from '../../seeds.js';
import { feedOf } from '../scene.js';
import { type Painted, paintedOf, readMessages, textOf } from './painted.js';
import { momentOf, recordsOf, shippedScenarios } from './runs.js';
import { untruths } from './untruths.js';

const sizes = [
  [78, 14],
  [118, 23],
  [198, 36],
] as const;

test.each(['run', 'run2', 'run3', 'replicas', 'multicast'])(
  'each path in %s joins sender and receiver',
  async (preset) => {
    const seen = new Set<string>();
    const seeds = testSeeds(3);
    // With seed 16, a client's wire meets the network where a wall stops another message.
    for (const seed of preset === 'replicas' ? [16, ...seeds] : seeds) {
      const feed = feedOf(await recordsOf(preset, { seed, untilMs: 30_000, requests: 'random' }));
      const random = seededRandom(seed);
      for (let count = 0; count < 25; count++) {
        const moment = momentOf(feed, random.between(1, feed.timeline.total));
        for (const [width, height] of [...sizes, [random.between(78, 200), random.between(12, 45)] as const]) {
          const painted = paintedOf(moment.facts, width, height);
          if (painted !== null)
            expect(untruths(painted, moment, seen), `seed ${seed}\n${textOf(painted)}\n`).toEqual([]);
        }
      }
    }
    if (isFuzzing) return;
    expect([...seen]).toEqual(
      expect.arrayContaining(preset === 'run' ? ['one'] : ['one', 'several', 'lost', 'at a wall']),
    );
  },
);

test('each path in a shipped scenario joins sender and receiver, after each command', () => {
  const seen = new Set<string>();
  for (const { file, feed, events } of shippedScenarios())
    for (const event of events) {
      const moment = momentOf(feed, event);
      const painted = paintedOf(moment.facts, 118, 26);
      // The reader knows nodes by names such as a1, and not by those of friends.
      if (painted === null || nodesOf(moment.facts).some(({ label }) => !/^[a-z]+\d+$/.test(label))) continue;
      expect.soft(untruths(painted, moment, seen), `${file}, event ${event}\n${textOf(painted)}\n`).toEqual([]);
    }
  expect([...seen]).toEqual(expect.arrayContaining(['one', 'several', 'lost']));
});

describe('while p0 asks the acceptors for promises', async () => {
  const feed = feedOf(await recordsOf('run3', { untilMs: 1_500 }));
  const moment = momentOf(feed, feed.timeline.total);
  const painted = paintedOf(moment.facts, 78, 14) ?? expect.fail('it does not fit');
  const changed = (change: (text: string) => string): Painted => ({
    ...painted,
    rows: change(textOf(painted)).split('\n'),
  });

  test.each<[string, (text: string) => string, RegExp]>([
    ['a label with another sender', (text) => text.replace('p0 prepare', 'c5 prepare'), /does not leave c5/],
    ['a path without its start', (text) => text.replace('│●', '│─'), /does not leave p0/],
    ['a gap in the network', (text) => text.replace(/(?<=^.{30,45})│/m, '┊'), /does not leave p0/],
    ['a path to the wrong card', (text) => text.replace('╭ a1 ', '╭ l4 '), /was not sent/],
    [
      'a missing message',
      (text) => text.replace(/p0 prepare[^▶]*▶/, (label) => '─'.repeat(label.length)),
      /is not drawn/,
    ],
  ])('the comparison rejects %s', (_, change, complaint) => {
    expect(untruths(painted, moment)).toEqual([]);
    expect(untruths(changed(change), moment).join('\n')).toMatch(complaint);
  });

  test('only the path of a selected message is lit', () => {
    const prepare = moment.messages.findLast(({ message }) => message.type === 'prepare') ?? expect.fail('no prepare');
    const message = { key: messageKeyText(prepare.key), text: 'the whole message' };
    const selected = paintedOf(moment.facts, 78, 14, { node: null, message });
    const lit = readMessages(selected ?? painted).filter(({ reached }) => reached.length > 0);
    expect(lit).toMatchObject([{ senders: ['p0'], joined: ['p0'], reached: ['a3'] }]);
    expect(textOf(selected)).toContain('› the whole message');
  });
});
