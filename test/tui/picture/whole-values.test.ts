/** Ordinary values are whole from 80x24 on, a larger window never shows less, and the cards stay put. */
// @module-tag slow
import { describe, expect, test } from 'vitest';
import { seededRandom } from '../../../src/faults/random.js';
import { type NodeId, nodeId } from '../../../src/paxos/ballot.js';
import { pictureOf } from '../../../src/protocols/pictures.js';
import { arrange } from '../../../src/tui/picture/arrange.js';
import type { TraceRecord } from '../../../src/schema/trace.js';
import type { WorldRequest } from '../../../src/sim/simulated-session.js';
import { nodesOf, type RunFacts } from '../../../src/tui/state/facts.js';
import { testSeed } from '../../seeds.js';
import { factsOf, feedOf } from '../scene.js';
import { cardAt, isTickedInTitle } from '../screen-checker/decided.js';
import { columnsOf } from '../screen-checker/reading.js';
import { wholeFigures } from '../screen-checker/whole.js';
import { type Painted, paintedOf, textOf } from './painted.js';
import { recordsOf } from './runs.js';

type Size = readonly [width: number, height: number];

/** What 80x24, 120x36 and 160x48 leave to the picture. */
const sizes: readonly Size[] = [
  [78, 14],
  [118, 20],
  [158, 29],
];

const propose = (value: string): WorldRequest => ({ type: 'propose', value, proposer: null, client: null });
const kill = (id: number): WorldRequest => ({ type: 'kill', node: nodeId(id) });
const loss = (id: number): WorldRequest => ({ type: 'loss', node: nodeId(id), lossRatio: 0.2 });
const idleClients = (count: number): readonly string[] => [`clients=[${Array(count).fill('{ value: null }')}]`];

const typedAtMs = 20_000;

/** Each run gets `typed` and then its `faults`. `shown` is what its last picture must have. */
type Run = {
  readonly preset: string;
  readonly typed: readonly string[];
  readonly shown?: string;
  readonly overrides?: readonly string[];
  readonly faults: readonly WorldRequest[];
};

const runs: readonly Run[] = [
  { preset: 'run', overrides: idleClients(1), typed: ['hello world!'], faults: [kill(3), loss(2)] },
  { preset: 'run2', overrides: idleClients(8), typed: ['coffee'], faults: [kill(12), loss(13)] },
  { preset: 'run2', overrides: idleClients(8), typed: ['牛乳とコーヒ'], faults: [kill(1), kill(7), loss(0), loss(8)] },
  { preset: 'run3', overrides: idleClients(4), typed: ['hello world!'], faults: [kill(1), kill(6), loss(7)] },
  { preset: 'multicast', overrides: ['values=3'], typed: ['hello world!'], faults: [] },
  { preset: 'replicas', typed: ['put city Zürich!'], faults: [kill(0), loss(1)] },
  {
    preset: 'replicas',
    overrides: ['f=2'],
    typed: ['put k 0123456789', 'append k 東京都', 'get k'],
    shown: '0123456789東京都',
    faults: [kill(1)],
  },
];

async function recordsOfRun({ preset, overrides = [], typed, faults }: Run): Promise<readonly TraceRecord[]> {
  const requests = [...typed.map(propose), ...faults].map(
    (request, index) => [typedAtMs + 5_000 * index, request] as const,
  );
  return recordsOf(preset, {
    seed: testSeed(),
    overrides,
    requests,
    untilMs: typedAtMs + 5_000 * requests.length + 3_000,
  });
}

type Moment = { readonly facts: RunFacts; readonly sorted: readonly TraceRecord[] };

/** About `count` moments of the run. The facts of one are valid until the next is taken. */
function* momentsOf(records: readonly TraceRecord[], count: number): Iterable<Moment> {
  const feed = feedOf([]);
  const stride = Math.ceil(records.length / count);
  for (let from = 0; from < records.length; from += stride) {
    feed.addRecords(records.slice(from, from + stride));
    feed.flushReorderBuffer();
    yield { facts: factsOf(feed), sorted: records.slice(0, from + stride) };
  }
}

const paint = (facts: RunFacts, size: Size): Painted =>
  paintedOf(facts, ...size) ?? expect.fail(`${size} is too small`);

/** The picture as it stands on the screen. */
const framed = ({ rows }: Painted): readonly string[] => ['╭', ...rows.map((row) => `│${row}`), '╰'];

const cardOf = (painted: Painted, node: NodeId): string =>
  cardAt(framed(painted), painted.arrangement.cards.get(node)).join('\n');

const cutValues = (painted: Painted, sorted: readonly TraceRecord[]): readonly string[] =>
  wholeFigures({ rows: framed(painted), sorted, cardPlaces: painted.arrangement.cards })
    .filter(({ shown, expected }) => shown !== expected)
    .map(({ expected }) => expected);

/** The nodes whose card has no word for their being dead, or for their part in a log. */
function wordlessNodes(painted: Painted, facts: RunFacts): readonly string[] {
  return nodesOf(facts).flatMap(({ node, label, roles, processState, replica }) => {
    const card = cardOf(painted, node);
    if (processState === 'killed') return /killed|dead/.test(card) ? [] : [label];
    if (processState !== 'up' || !roles.includes('replica') || replica === null) return [];
    return /LEADER|follower|candidate|catching up|old leader|cut off/.test(card) ? [] : [label];
  });
}

/** The wires on which a label touches a card without a frame. */
const crowdedWires = ({ rows, arrangement }: Painted): readonly string[] =>
  arrangement.wires
    .filter((wire) => wire.rows.length === 1 && !'┄─~●▸◂'.includes(columnsOf(rows[wire.y] ?? '')[wire.portX] ?? '?'))
    .map(({ y }) => rows[y] ?? '');

function expectWholeThroughout(records: readonly TraceRecord[]): void {
  const random = seededRandom(testSeed());
  for (const { facts, sorted } of momentsOf(records, 40))
    for (const size of [...sizes, [random.between(78, 158), random.between(14, 29)] as const]) {
      const painted = paint(facts, size);
      const faults = [...cutValues(painted, sorted), ...wordlessNodes(painted, facts), ...crowdedWires(painted)];
      expect(faults, `${size}\n${textOf(painted)}\n`).toEqual([]);
    }
}

/** For each node, which of these texts its card shows whole. */
function wholeTexts(painted: Painted, facts: RunFacts, texts: readonly string[]): readonly string[] {
  return nodesOf(facts).flatMap(({ node, label }) => {
    const card = cardOf(painted, node).replace('dead', 'killed');
    const place = painted.arrangement.cards.get(node);
    const cells = painted.picture.log?.nodes.includes(node) === true ? textOf(painted) : '';
    const isShown = (text: string): boolean => card.includes(text) || isTickedInTitle(framed(painted), place, text);
    const words = ['killed', 'loss', 'follower', 'LEADER'].filter((word) => card.includes(word));
    return [...words, ...texts.filter((text) => isShown(text) || cells.includes(text))].map(
      (text) => `${label}: ${text}`,
    );
  });
}

describe.each(runs)('$preset with $typed', (run) => {
  const { typed, shown = typed[0] ?? '' } = run;

  test('has whole values, words for roles and states, and labels apart from the cards', async () => {
    const records = await recordsOfRun(run);
    expectWholeThroughout(records);
    for (const size of sizes) expect(textOf(paint(factsOf(feedOf(records)), size))).toContain(shown);
  });

  test('never shows less in a larger window', async () => {
    const facts = factsOf(feedOf(await recordsOfRun(run)));
    const textsAt = (size: Size): readonly string[] => wholeTexts(paint(facts, size), facts, [shown]);
    const wider = [14, 20].map((height) => Array.from({ length: 81 }, (_, more): Size => [78 + more, height]));
    const taller = [78, 118].map((width) => Array.from({ length: 16 }, (_, more): Size => [width, 14 + more]));
    for (const growing of [...wider, ...taller]) {
      let before: readonly string[] = [];
      for (const size of growing) {
        const now = textsAt(size);
        expect(
          before.filter((text) => !now.includes(text)),
          `${size}`,
        ).toEqual([]);
        before = now;
      }
    }
  });

  test('moves its cards only when a value first appears, and never for a message', async () => {
    const seen = new Set<string>();
    let before: string | null = null;
    let count = 0;
    for (const { facts, sorted } of momentsOf(await recordsOfRun(run), 150)) {
      const texts = sorted.slice(count).flatMap(textsOf);
      const hasNewValue = texts.some((text) => !seen.has(text));
      const places = JSON.stringify(sizes.map((size) => [...(arrange(pictureOf(facts), ...size)?.cards ?? [])]));
      if (before !== null && !hasNewValue) expect(places, `after record ${count}`).toBe(before);
      for (const text of texts) seen.add(text);
      // The cells of a broadcast come with the first line that is printed.
      before = sorted.some(({ atMs }) => atMs >= typedAtMs / 2) ? places : null;
      count = sorted.length;
    }
  });
});

/** The typed value and the answers in a record. */
function textsOf(record: TraceRecord): readonly string[] {
  if (record.kind !== 'step') return [];
  const answers = record.effects.flatMap((effect) => (effect.type === 'respond' ? effect.result : []));
  return record.input.type === 'propose' ? [record.input.value, ...answers] : answers;
}

test.each([
  ['adopt', 60_000, ['milk → tea', 'c7 cut ✓tea', '│ decided tea']],
  ['failover', 220_000, ['got abcdefghijkl', 'r0 killed', 'follower', '✓append A l']],
  ['bank', 20_000, ['transfer Cem Ann 15', '999999700, Cem has 100']],
])('%s shows whole what it is about', async (preset, untilMs, texts) => {
  const records = await recordsOf(preset, { untilMs });
  expectWholeThroughout(records);
  const last = textOf(paint(factsOf(feedOf(records)), [78, 14]));
  for (const text of texts) expect(last).toContain(text);
  expect(last).not.toMatch(/…|no value/);
});

describe('the rule that ordinary values are whole', () => {
  test.each([
    ['a cut value on a card', 1, /decided coffee/g, 'decided cof…  ', 'coffee'],
    ['ticks without their title', 1, 'CLIENTS ✓ coffee', 'CLIENTS         ', 'coffee'],
    ['a cut vote', 3, 'voted hello world!', 'voted hello w…    ', 'hello world!'],
    ['a cut command', 5, '│ put city Zürich!', '│ put city Z…     ', 'put city Zürich!'],
    ['a cut cell', 5, /(?<= r2 .*)put city Zürich!/, 'put city Z…     ', 'put city Zürich!'],
  ])('rejects %s', async (_, index, whole, cut, value) => {
    const records = await recordsOfRun({ ...(runs[index] ?? expect.fail('no such run')), faults: [] });
    const painted = paint(factsOf(feedOf(records)), [78, 14]);
    expect(cutValues(painted, records)).toEqual([]);
    const rows = textOf(painted).replace(whole, cut).split('\n');
    expect(cutValues({ ...painted, rows }, records)).toContain(value);
  });
});
