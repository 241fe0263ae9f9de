/** The painted cells of a log: they are numbered, and a larger window never shows fewer. */
// @module-tag slow
import { describe, expect, test } from 'vitest';
import { seededRandom } from '../../../src/faults/random.js';
import { pictureOf } from '../../../src/protocols/pictures.js';
import { currentLayout } from '../../../src/tui/panes/layout.js';
import { logWindow } from '../../../src/tui/picture/paint-log.js';
import type { RunFacts } from '../../../src/tui/state/facts.js';
import { findStep } from '../../../src/tui/state/tour.js';
import { testSeeds } from '../../seeds.js';
import { factsOf, feedOf, stateAt } from '../scene.js';
import { type Painted, paintedOf, textOf } from './painted.js';
import { load, momentOf, recordsOf } from './runs.js';

/** Each cell of the first row, with the number that stands over it. */
function readCells({ picture, arrangement: { log, cards }, rows }: Painted) {
  const node = picture.log?.nodes[0];
  if (log === null || picture.log === null || node === undefined) return [];
  const y = log.isBeside ? (cards.get(node)?.wire.y ?? 0) : log.y + 1;
  return logWindow(picture.log, log).columns.map(({ x, width }) => ({
    number: rows[log.y]?.slice(x, x + width).trim() ?? '',
    text: rows[y]?.slice(x, x + width).trim() ?? '',
  }));
}

/** The cells without a number, and those whose number is that of a slot in another state. */
const misnumbered = (painted: Painted): readonly string[] =>
  readCells(painted).flatMap(({ number, text }, index, [first]) => {
    const { log } = painted.picture;
    const state = log?.nodes[0] === undefined ? '' : log.cellAt(log.nodes[0], +number - log.firstNumber).state;
    const seen = text === '·' ? 'empty' : ({ '·': 'hole', '░': 'snapshot', '(': 'voted' }[text.charAt(0)] ?? 'decided');
    return number === `${Number(first?.number) + index}` && state === seen ? [] : [`${number}: ${text}`];
  });

/** The number of slots on a whole screen. */
function slotCount(facts: RunFacts, columns: number, rows: number): number {
  const { log } = pictureOf(facts);
  const place = currentLayout(stateAt(columns, rows, { nodeView: 'picture' }), facts).picture?.log;
  return log === null || place == null ? 0 : logWindow(log, place).columns.length;
}

const fallsIn = (counts: readonly number[]): readonly string[] =>
  counts.flatMap((count, index) =>
    count < (counts[index - 1] ?? 0) ? [`${counts[index - 1]} to ${count} at ${index}`] : [],
  );

const range = (from: number, to: number): readonly number[] =>
  Array.from({ length: to - from + 1 }, (_, index) => from + index);

describe.each([
  ['replicas', [], 'random'],
  ['replicas', [], [[4_000, load]]],
  ['replicas', ['f=4'], 'random'],
  ['multicast', ['values=10'], 'random'],
] as const)('%s %j with the requests %j', (preset, overrides, requests) => {
  const momentsOf = async (seed: number): Promise<readonly RunFacts[]> => {
    const feed = feedOf(await recordsOf(preset, { seed, untilMs: 12_000, overrides, requests }));
    const random = seededRandom(seed);
    const { total } = feed.timeline;
    return range(1, 2).map(() => momentOf(feed, random.between(total >> 1, total)).facts);
  };

  test('slots are numbered, and none goes as the window grows from 80x24', async () => {
    for (const seed of testSeeds(1)) {
      const random = seededRandom(seed);
      for (const facts of await momentsOf(seed)) {
        const [columns, rows] = [random.between(80, 200), random.between(24, 60)];
        const wider = range(80, 200).map((each) => slotCount(facts, each, rows));
        expect(fallsIn(wider), `seed ${seed}, ${rows} rows`).toEqual([]);
        const taller = range(24, 70).map((each) => slotCount(facts, columns, each));
        expect(fallsIn(taller), `seed ${seed}, ${columns} columns`).toEqual([]);
        for (const painted of [paintedOf(facts, 78, 14), paintedOf(facts, columns - 2, rows - 10)])
          if (painted !== null) expect(misnumbered(painted), textOf(painted)).toEqual([]);
      }
    }
  });
});

test('the comparison rejects a count that falls', () => {
  expect(fallsIn([5, 5, 3, 6])).toEqual(['5 to 3 at 2']);
});

describe('after four commands', async () => {
  const facts = factsOf(feedOf(await recordsOf('replicas', { untilMs: 20_000 })));
  const painted = paintedOf(facts, 78, 14) ?? expect.fail('it does not fit');

  test.each([
    [78, 14],
    [118, 15],
    [118, 26],
  ])('%i x %i shows six numbered slots with whole values', (width, height) => {
    const cells = readCells(paintedOf(facts, width, height) ?? expect.fail('it does not fit'));
    expect(cells.map(({ number, text }) => `${number} ${text}`)).toEqual([
      '0 put A 9',
      '1 cas A 9 10',
      '2 append A 1',
      '3 delete A',
      '4 ·',
      '5 ·',
    ]);
  });

  test.each<[string, (row: string) => string]>([
    ['a missing number', (row) => row.replace('2', ' ')],
    ['numbers of other slots', (row) => row.replace(/\d/g, (digit) => `${+digit + 1}`)],
  ])('the reading rejects %s', (_, change) => {
    expect(misnumbered(painted)).toEqual([]);
    const rows = painted.rows.map((row) => (row.startsWith(' slot') ? change(row) : row));
    expect(misnumbered({ ...painted, rows })).not.toEqual([]);
  });
});

test("the tour's hole in the log has three replicas and the values A and B, and a no-op fills it", async () => {
  const setup = findStep('no-op')?.setup;
  if (setup?.type !== 'preset') return expect.fail('the task has no preset');
  const facts = factsOf(feedOf(await recordsOf(setup.name, { seed: 3, untilMs: 30_000, overrides: setup.set ?? [] })));
  const rows = paintedOf(facts, 78, 11)
    ?.rows.slice(-4)
    .map((row) => row.trim().split(/ +/).slice(0, 5).join(' '));
  expect(rows).toEqual([
    'slot 0 1 2 3',
    expect.stringMatching(/^r0 ·hole· /),
    ...['r1', 'r2'].map((name) => expect.stringMatching(`^${name} no-op (?:A B|B A) ·$`)),
  ]);
});

test('a batch is named in words, and is a bare count only in the narrow cells of a load', async () => {
  const cellsOf = async (plan: Parameters<typeof recordsOf>[1]) => {
    const painted = paintedOf(factsOf(feedOf(await recordsOf('replicas', plan))), 78, 13);
    return readCells(painted ?? expect.fail('no picture')).map(({ text }) => text);
  };
  const typed = ['put a 1', 'put b 2', 'put c 3', 'put d 4'].map(
    (value) => [0, { type: 'propose', client: null, proposer: null, value }] as const,
  );
  expect(await cellsOf({ untilMs: 8_000, requests: typed })).toContainEqual(expect.stringMatching(/^\d commands$/));
  const underLoad = await cellsOf({ untilMs: 8_000, requests: [[2_000, load]] });
  expect(underLoad).toContainEqual(expect.stringMatching(/×\d/));
  expect(underLoad.join()).not.toContain('commands');
});

test('a count of learned values does not look like a value', async () => {
  const facts = factsOf(feedOf(await recordsOf('multicast', { untilMs: 15_000, overrides: ['values=10'] })));
  for (const height of range(8, 30))
    expect(textOf(paintedOf(facts, 78, height))).toMatch(/l1 ×20 |(?:l1|learned) 20 values/);
});

test.each([
  [3, true],
  [9, false],
])('with %i replicas, the legend of the cells is shown: %s', async (count, hasCells) => {
  const feed = feedOf(await recordsOf('replicas', { untilMs: 12_000, overrides: [`nodes.replicas=${count}`] }));
  const voted = Array.from({ length: feed.timeline.total }, (_, index) => index + 1).find(
    (event) => (pictureOf(momentOf(feed, event).facts).log?.legend ?? []).length > 0,
  );
  const { facts } = momentOf(feed, voted ?? expect.fail('no vote'));
  const painted = [15, 16, 17, 18, 19, 20, 24, 30]
    .map((rows) => paintedOf(facts, 78, rows))
    .find((each) => each?.arrangement.captionY != null && (each.arrangement.log !== null) === hasCells);
  expect(textOf(painted ?? null).includes('only voted')).toBe(hasCells);
});

test('a card names the slot of a decided batch, since its size would read as a total', async () => {
  const feed = feedOf(await recordsOf('replicas', { untilMs: 20_000, requests: [[12_000, load]] }));
  const { groups, log } = pictureOf(factsOf(feed));
  const card = groups.at(-1)?.cards[0] ?? expect.fail('no replica');
  const slot = feed.cluster.nodes.get(card.node)?.replica?.lastDecidedSlot ?? 0;
  expect(log?.cellAt(card.node, slot)).toSatisfy(({ count }) => count > 1);
  expect(card.decided?.text).toBe(`slot ${slot}`);
});
