/** Values on the painted picture: whole where there is room, never alike if they differ, and marked in a conflict. */
// @module-tag slow
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { seededRandom } from '../../../src/faults/random.js';
import { nodeId } from '../../../src/paxos/ballot.js';
import { logWindow } from '../../../src/tui/picture/paint-log.js';
import { distinctCut } from '../../../src/tui/picture/values.js';
import { widthOf } from '../../../src/tui/terminal/width.js';
import { isFuzzing, testSeeds } from '../../seeds.js';
import { factsOf, feedOf } from '../scene.js';
import { type Painted, paintedOf, textOf } from './painted.js';
import { momentOf, recordsOf } from './runs.js';

test.each<[string, number, readonly string[], string]>([
  ['a long value', 8, [], 'a long …'],
  ['message 4 of client 5', 9, ['message 3 of client 5', 'message 4 of client 6'], 'messa…4…5'],
  ['put key 1000', 8, ['put key 1001', 'put key 2000'], 'put…1000'],
  ['abcdefghij', 6, ['abcdefghijk'], 'abcd…j'],
  ['日本語のテキスト一', 9, ['日本語のテキスト二'], '日本語…一'],
])('%j in %d columns beside %j reads %j', (text, room, others, cut) => {
  expect(distinctCut(text, room, [text, ...others])).toBe(cut);
});

test('different values never read the same, whatever room each has', async () => {
  const value = fc.string({
    unit: fc.constantFrom('a', 'b', ' ', '1', '語'),
    minLength: 1,
    maxLength: 24,
    size: 'max',
  });
  const withRoom = fc.tuple(value, fc.integer({ min: 3, max: 12 }));
  await fc.assert(
    fc.property(fc.uniqueArray(withRoom, { selector: ([text]) => text, maxLength: 9 }), (values) => {
      const all = values.map(([text]) => text);
      const shown = values.map(([text, room]) => (widthOf(text) <= room ? text : distinctCut(text, room, all)));
      expect(new Set(shown).size).toBe(all.length);
      expect(shown.filter((text, index) => widthOf(text) > (values[index]?.[1] ?? 0))).toEqual([]);
    }),
    { numRuns: 300 },
  );
});

/** Pairs of a painted text and the value that it stands for: in the cells of the log, and behind the words of cards. */
function readValues({ picture, arrangement, rows }: Painted): readonly (readonly [string, string])[] {
  const pairs: [string, string][] = [];
  if (picture.log !== null && arrangement.log !== null) {
    const { place, columns, rows: logRows } = logWindow(picture.log, arrangement.log);
    for (const [row, { node, cells }] of logRows.entries()) {
      const y = place.isBeside ? (arrangement.cards.get(node)?.wire.y ?? 0) : place.y + 1 + row;
      for (const [index, cell] of cells.entries()) {
        const { x = 0, width = 0 } = columns[index] ?? {};
        const text = rows[y]?.slice(x, x + width).trim() ?? '';
        if ('text' in cell && cell.text !== '' && !/^\(?×\d+\)?$/.test(text))
          pairs.push([text.replace(/^\((.*)\)$/, '$1'), cell.text]);
      }
    }
  }
  for (const card of picture.groups.flatMap(({ cards }) => cards)) {
    const { x = 0, y = 0, width = 0, height = 0 } = arrangement.cards.get(card.node) ?? {};
    const lines = rows.slice(y, y + height).map((row) => row.slice(x, x + width));
    for (const row of card.rows) {
      const value = row.type === 'text' && row.label !== '' ? row.spans[0] : undefined;
      const pattern = new RegExp(` (?:${row.label}${row.label === 'decided' ? '|✓' : ''}) +(.+?)(?: in \\S+)? *[│┃]?$`);
      const text = lines.map((line) => pattern.exec(line)?.[1]).find((each) => each !== undefined);
      // An answer may go on in the lower edge.
      const [, rest = ''] = (row.label === 'got' && /^[╰┗]( .+?) [─━╯┛]/.exec(lines.at(-1) ?? '')) || [];
      if (value?.isValue === true && text !== undefined)
        pairs.push([text + rest === value.text ? value.text : text, value.text]);
    }
  }
  return pairs;
}

const alikeIn = (painted: Painted): readonly string[] => {
  const pairs = readValues(painted);
  return pairs
    .filter(([text, value]) => pairs.some((other) => other[0] === text && other[1] !== value))
    .map(([text]) => text);
};

const longClients = `clients=[${[1, 2, 3, 4].map((index) => `{value: "a value that is long, number ${index} of 4"}`)}]`;

test.each([
  ['run2', [longClients]],
  ['replicas', []],
  ['multicast', [`clients=[{values: [${[1, 2, 3, 4, 5, 6].map((index) => `long value number ${index} of 6`)}]}]`]],
  ['multiple-clients-multiple-requests', []],
])('no two different values in sight read the same in %s', async (preset, overrides) => {
  let cutCount = 0;
  for (const seed of testSeeds(2)) {
    const feed = feedOf(await recordsOf(preset, { seed, untilMs: 40_000, overrides, requests: 'random' }));
    const random = seededRandom(seed);
    for (let count = 0; count < 40; count++) {
      const { facts } = momentOf(feed, random.between(1, feed.timeline.total));
      const painted = paintedOf(facts, random.between(78, 200), random.between(12, 45));
      if (painted === null) continue;
      expect(alikeIn(painted), `seed ${seed}\n${textOf(painted)}\n`).toEqual([]);
      cutCount += readValues(painted).filter(([text]) => text.includes('…')).length;
    }
  }
  if (!isFuzzing) expect(cutCount).toBeGreaterThan(0);
});

test('the comparison rejects cells that are cut alike', async () => {
  const facts = factsOf(feedOf(await recordsOf('multiple-clients-multiple-requests', { untilMs: 30_000 })));
  const painted = paintedOf(facts, 198, 36) ?? expect.fail('it does not fit');
  expect(alikeIn(painted)).toEqual([]);
  expect(alikeIn({ ...painted, rows: painted.rows.map((row) => row.replace(/\d/g, '…')) })).not.toEqual([]);
});

const twelve = 'twelve-chars';

test.each([
  ['run', twelve, 1],
  ['run3', twelve, 1],
  ['replicas', `put k ${twelve}`, 3],
])('at 120 columns, the nodes of %s show %j whole', async (preset, value, cardCount) => {
  const request =
    preset === 'replicas'
      ? ({ type: 'propose', value, proposer: null, client: null } as const)
      : ({ type: 'next-decree', only: { value, proposer: null } } as const);
  const facts = factsOf(feedOf(await recordsOf(preset, { untilMs: 40_000, requests: [[25_000, request]] })));
  for (const height of [14, 23, 40]) {
    const { picture, arrangement, rows } = paintedOf(facts, 118, height) ?? expect.fail('it does not fit');
    const cards = picture.groups.filter(({ title }) => /LEARNERS|REPLICAS/.test(title)).flatMap((group) => group.cards);
    const whole = cards.filter(({ node, name }) => {
      const { x = 0, y = 0, width = 0, height = 0 } = arrangement.cards.get(node) ?? {};
      const card = rows.slice(y, y + height).map((row) => row.slice(x, x + width));
      const cells = rows.filter((row) => row.startsWith(` ${name} `));
      return [...card, ...cells].some((row) => row.includes(` ${value} `));
    });
    expect(whole, rows.join('\n')).toHaveLength(cardCount);
  }
});

test('earlier decrees and a small store stay in sight', async () => {
  const next = (value: string) => ({ type: 'next-decree', only: { value, proposer: null } }) as const;
  const decrees = await recordsOf('run', {
    untilMs: 30_000,
    requests: [
      [10_000, next('1000')],
      [20_000, next('pizza')],
    ],
  });
  expect(textOf(paintedOf(factsOf(feedOf(decrees)), 78, 14))).toContain('decided before: 210 · 1000');
  const log = await recordsOf('replicas', { untilMs: 10_000 });
  expect(textOf(paintedOf(factsOf(feedOf(log)), 78, 14))).toMatch(/╰ store A=(9|10) ─/);
});

test('two values in one decree are marked wherever they stand', async () => {
  const facts = factsOf(feedOf(await recordsOf('run3', { untilMs: 9_000 })));
  expect(textOf(paintedOf(facts, 118, 23))).not.toContain('!');
  const learner = facts.cluster.nodes.get(nodeId(4)) ?? expect.fail('no learner');
  Object.assign(learner, { decidedProposal: { ballot: { round: 2, node: nodeId(0) }, value: 'other' } });
  const text = textOf(paintedOf(facts, 118, 23));
  expect(text).toMatch(/decided other!/);
  expect(text).toMatch(/c5 decided \d+!/);
});
