/** The picture on the screen: its marks, its sizes, its keys, and when it is drawn. */
import {
  type EventLogLine,
  fault,
  info,
  standingAlone,
  textWithSubject,
} from '../../../src/views/sentences/sentence.js';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { seededRandom } from '../../../src/faults/random.js';
import { noFault } from '../../../src/faults/settings.js';
import { nodeId } from '../../../src/paxos/ballot.js';
import { mergeLikeLines } from '../../../src/tui/panes/event-log-pane.js';
import { currentLayout } from '../../../src/tui/panes/layout.js';
import { arrange } from '../../../src/tui/picture/arrange.js';
import { hindrances } from '../../../src/tui/picture/hindrance.js';
import { pictureOf } from '../../../src/protocols/pictures.js';
import { Store } from '../../../src/tui/store.js';
import { asciiRow } from '../../../src/tui/terminal/screen.js';
import type { RecordFeed } from '../../../src/timeline/feed.js';
import { isFuzzing, testSeed } from '../../seeds.js';
import { factsOf, feedOf, framedScreenOf, stateAt, widthOf } from '../scene.js';
import { paintedOf } from './painted.js';
import { momentOf, recordsOf } from './runs.js';

type Plan = Parameters<typeof recordsOf>[1];

/** The picture at the end of a run, or `laterMs` after it. */
async function textOf(preset: string, plan: Plan, laterMs = 0): Promise<string> {
  const facts = factsOf(feedOf(await recordsOf(preset, plan)), { elapsedMs: plan.untilMs + laterMs });
  return (
    paintedOf(facts, 130, 30, { node: nodeId(1), message: null })?.rows.join('\n') ?? expect.fail('it does not fit')
  );
}

const a2 = nodeId(2);
const rule = (change: Partial<typeof noFault>) =>
  ({ type: 'faults', rules: [{ ...noFault, ...change }], groups: [] }) as const;

describe('without colours, the picture shows', () => {
  test.each<[string, string, Plan, RegExp]>([
    ['the ring election', 'run3', { untilMs: 250 }, /[a-z]\d token \d ▶|◀ [a-z]\d token \d/],
    ['a message and the quorum that it asks for', 'run3', { untilMs: 1_500 }, /prepare 1\.p0 ▶[\s\S]*promises ○ ○ ○/],
    ['the selected card', 'run3', { untilMs: 1_500 }, /┏ a1 ━/],
    [
      'a killed node, and a message that is lost to it',
      'run3',
      { untilMs: 1_600, requests: [[1_200, { type: 'kill', node: a2 }]] },
      /a2 ─+ killed ╮.*\n.*─ p0 prepare 1\.p0 ✕┄+│/,
    ],
    [
      'a paused node',
      'run3',
      { untilMs: 4_000, requests: [[1_200, { type: 'pause', node: a2 }]] },
      /a2 ─+ paused ╮(?:.*\n){1,3}.*▶│/,
    ],
    [
      'a cut link',
      'run3',
      { untilMs: 9_000, requests: [[1_200, rule({ to: a2, lossRatio: 1 })]] },
      /╭ a2 .*\n.*┄┃cut from all┄/,
    ],
    [
      'a lossy link',
      'run3',
      { untilMs: 9_000, requests: [[8_000, rule({ to: a2, lossRatio: 0.2 })]] },
      /╭ a2 .*\n.*~~~│/,
    ],
    [
      "a replica's loss on its own wire only",
      'replicas',
      { untilMs: 20_000, requests: [[19_000, { type: 'loss', node: a2, lossRatio: 0.2 }]] },
      /^[^~]*╭ r2 (?:.*\n){2}.*~~~│/,
    ],
    [
      'held messages',
      'run3',
      { untilMs: 9_000, requests: [[1_200, rule({ to: a2, isHeld: true })]] },
      /╭ a2 (?:.*\n){1,3}.*p0 prepare 1\.p0 held ▶│/,
    ],
    ['the decision at every client', 'run3', { untilMs: 9_000 }, /(?:c\d decided \d+[\s\S]*){4}/],
    [
      'the leader and the decided slots',
      'replicas',
      { untilMs: 20_000 },
      /LEADER[\s\S]*│ +put A 9 +cas A 9 10 +append A 1 +delete A/,
    ],
    [
      "a dead leader's followers wait",
      'replicas',
      { untilMs: 24_000, requests: [[20_000, { type: 'kill', node: nodeId(0) }]] },
      /election ━+─/,
    ],
    [
      'a dead leader as such',
      'replicas',
      { untilMs: 21_000, requests: [[20_000, { type: 'kill', node: nodeId(0) }]] },
      /r0 ─+ killed ╮(?:.*\n){4}.*─ was leader ╯/,
    ],
    [
      "a cut link on its sender's wire, with the other end",
      'run3',
      { untilMs: 9_000, requests: [[8_000, rule({ from: nodeId(0), to: a2, lossRatio: 1 })]] },
      /╭ p0 (?:.*\n){2}.*│┄+┃cut to a2┄/,
    ],
    [
      'a partition as a wall, with the quorums of its sides, and clients that reach both',
      'replicas',
      { untilMs: 21_000, requests: [[20_000, { type: 'faults', rules: [], groups: [[nodeId(1)], [nodeId(0), a2]] }]] },
      /┏ r1 [\s\S]*CLIENTS reach all sides[\s\S]*═ ▴ 1 of 3 voters, no quorum ═ ▾ 2 of 3 voters, quorum ═[\s\S]*╭ r0 /,
    ],
    [
      'a message that ends at a wall',
      'run3',
      {
        untilMs: 1_600,
        requests: [
          [
            700,
            {
              type: 'faults',
              rules: [],
              groups: [
                [nodeId(0), nodeId(1)],
                [a2, nodeId(3)],
              ],
            },
          ],
        ],
      },
      /│●─* p0→a2 a3 prepare.*[\s\S]*═ ✕ ═/,
    ],
    ['rival ballots apart', 'run2', { untilMs: 2_300 }, /(?:p\d(?:→a\d)? prepare 1\.p\d ▶.*\n.*){3}/],
    [
      'the newest values of the learners',
      'multicast',
      { untilMs: 30_000 },
      /200 values[\s\S]*line +187 [\s\S]*l2 +\d+ /,
    ],
    [
      'rates, if the trace has no messages',
      'replicas',
      { untilMs: 12_000, overrides: ['trace=decisions'] },
      /\d\/s ▶[\s\S]*trace=decisions/,
    ],
  ])('%s', { tags: 'slow' }, async (_, preset, plan, pattern) => {
    const text = await textOf(preset, plan);
    expect(text).toMatch(pattern);
    expect(asciiRow(text)).not.toMatch(/\?\?/);
  });

  test('a message further along its wire a moment later', async () => {
    const columnAfter = async (laterMs: number) =>
      (await textOf('run3', { untilMs: 1_450 }, laterMs)).match(/^.*prepare 1\.p0 ▶/m)?.[0].length ?? 0;
    expect(await columnAfter(200)).toBeGreaterThan(await columnAfter(0));
  });
});

test.each<[string, Plan['requests'], readonly string[]]>([
  ['replicas', [], []],
  ['replicas', [[20_000, { type: 'kill', node: nodeId(0) }]], []],
  ['replicas', [0, 1].map((id) => [20_000, { type: 'kill', node: nodeId(id) }]), ['1 of 3 can vote, 2 needed']],
  ['run3', [1, 2].map((id) => [1_000, { type: 'kill', node: nodeId(id) }]), ['1 of 3 can vote, 2 needed']],
  ['run3', [[9_000, { type: 'loss', node: null, lossRatio: 0.3 }]], []],
  ['run3', [[9_000, { type: 'faults', rules: [], groups: [[nodeId(1)], [a2, nodeId(3)]] }]], ['partition a1 | a2 a3']],
])('after %s with %j, the frame says %j', { tags: 'slow' }, async (preset, requests = [], words) => {
  const facts = factsOf(feedOf(await recordsOf(preset, { untilMs: 23_000, requests })));
  expect(hindrances(facts)).toEqual(words);
});

test.each([
  ['run', []],
  ['run2', []],
  ['run2', ['nodes.acceptors=15', 'nodes.learners=38']],
  ['replicas', []],
  ['replicas', ['f=4']],
  ['multicast', []],
])('at any size, each node of %s %j has a place of its own', { tags: 'slow' }, async (preset, overrides) => {
  const feed = feedOf(
    await recordsOf(preset, { untilMs: overrides.length > 0 ? 600 : 12_000, overrides, requests: 'random' }),
  );
  const random = seededRandom(testSeed(1));
  const { facts } = momentOf(feed, Math.floor(feed.timeline.total * 0.8));
  const picture = pictureOf(facts);
  expect(arrange(picture, 78, 13)).not.toBeNull();
  for (let count = 0; count < 40; count++) {
    const [width, height] = [
      random.between(38, count % 2 === 0 ? 100 : 298),
      random.between(3, count % 3 === 0 ? 70 : 16),
    ];
    const painted = paintedOf(facts, width, height);
    if (painted === null) continue;
    const { arrangement, rows } = painted;
    const size = `${width}x${height}\n${rows.join('\n')}`;
    expect(rows.length, size).toBeLessThanOrEqual(height);
    expect(
      rows.filter((row) => widthOf(row) !== width),
      size,
    ).toEqual([]);
    const hidden = [...facts.cluster.nodes.values()].filter(({ node, label }) => {
      const { x = 0, y = -1, width: cardWidth = 0 } = arrangement.cards.get(node) ?? {};
      return !new RegExp(` ${label}[ ✓]`).test(rows[y]?.slice(x, x + cardWidth) ?? '');
    });
    expect(
      hidden.map(({ label }) => label),
      size,
    ).toEqual([]);
  }
});

function open(feed: RecordFeed, columns: number, rows: number, paint = () => {}): Store {
  const initialState = stateAt(columns, rows, { nodeView: 'picture', selected: nodeId(0), isMouseEnabled: true });
  const store = new Store({ initialState, now: () => Date.now(), runCommand: () => {}, paint });
  onTestFinished(() => store.close());
  store.showRun(feed, { kind: 'live', mayControl: true, ownsProcesses: false, endReason: null });
  return store;
}

const press = (store: Store, name: string): void =>
  store.handleKeyPresses([{ type: 'key', name, text: name.length === 1 ? name : null }]);

test('a click selects a card, and a second one opens it', async () => {
  const store = open(feedOf(await recordsOf('run2', { untilMs: 3_000 })), 80, 24);
  const { picture, headerRows } = currentLayout(store.state, store.facts);
  for (const [node, { x, y }] of picture?.cards ?? expect.fail('no picture')) {
    store.handleKeyPresses([{ type: 'mouse', mouseAction: 'click', column: x + 2, row: headerRows + 1 + y }]);
    expect(store.state.selected).toBe(node);
    if (store.state.overlay !== null) press(store, 'esc');
  }
});

test('0 and 1 show the nodes, also from the diagram; without room, the table stands in for the picture', async () => {
  const overrides = ['nodes.learners=40'];
  const feed = feedOf(await recordsOf('run2', { untilMs: 100, overrides }));
  const store = open(feed, 100, 30);
  const titleAfter = (...keys: readonly string[]) => {
    for (const key of keys) press(store, key);
    return framedScreenOf(store.state, feed, store.facts)
      .join('\n')
      .match(/\[\d \w+\]/)?.[0];
  };
  expect([titleAfter(), titleAfter('1'), titleAfter('5'), titleAfter('0')]).toEqual([
    '[0 Cluster]',
    '[1 Table]',
    '[5 Diagram]',
    '[0 Cluster]',
  ]);
  store.dispatch({ type: 'resize', columns: 40, rows: 10 });
  expect(titleAfter()).toBe('[1 Table]');
});

test.each(['run2', 'replicas', 'multicast'])(
  'random keys, clicks and sizes keep %s within the screen',
  { tags: 'slow' },
  async (preset) => {
    const feed = feedOf(await recordsOf(preset, { untilMs: 12_000, requests: 'random' }));
    const store = open(feed, 80, 24);
    const random = seededRandom(testSeed(2));
    const keys = [...'0001235jk,.{}EGg', 'up', 'down', 'left', 'right', 'tab'];
    for (let count = 0; count < (isFuzzing ? 200 : 25); count++) {
      press(store, keys[random.between(0, keys.length - 1)] ?? '0');
      store.handleKeyPresses([{ type: 'mouse', mouseAction: 'wheel-down', column: 5, row: random.between(0, 30) }]);
      if (count % 3 === 0)
        store.dispatch({ type: 'resize', columns: random.between(40, 200), rows: random.between(10, 50) });
      const { state, facts, panes } = store;
      const screen = framedScreenOf(state, feed, facts, panes);
      expect(screen, screen.join('\n')).toHaveLength(state.rows);
      expect(screen.filter((row) => widthOf(row) > state.columns || /undefined|NaN/.test(row))).toEqual([]);
    }
  },
);

test.each([
  ['while a message moves', 1_300, [], 5],
  ['after the decision', 20_000, [], 0],
  ['on a frozen screen', 1_300, ['s'], 0],
  ['behind the table', 1_300, ['1'], 0],
])('%s, a third of a second brings the expected frames', async (_, untilMs, keys, frames) => {
  const feed = feedOf(await recordsOf('run3', { untilMs }));
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const paint = vi.fn();
  const store = open(feed, 120, 36, paint);
  for (const key of keys) press(store, key);
  vi.advanceTimersByTime(333);
  expect(paint).toHaveBeenCalledTimes(frames);
});

test.each([
  [
    'a1 votes, a1 syncs, a2 votes, a2 syncs, p0 waits, p0 waits, a1 votes',
    ['each of a1 and a2 votes', 'each of a1 and a2 syncs', 'p0 waits, twice', 'a1 votes'],
  ],
  ['a1 votes, a2 votes, a1 votes', ['each of a1 and a2 votes', 'a1 votes']],
  ['a5 votes, a1 votes, a2 votes, a3 votes, a4 votes', ['each of a1, a2 and 3 more votes']],
  ['a1 trouble, a2 trouble', ['a1 trouble', 'a2 trouble']],
])('like events in a row are one sentence of the log: %s', (told, expected) => {
  const lines = told.split(', ').map((line, id): EventLogLine => {
    const [label = '', text = ''] = line.split(' ');
    const sentence = text === 'trouble' ? standingAlone(info(text)) : info(text);
    return { id, event: id, atMs: id, node: nodeId(Number(label[1])), label, ...sentence };
  });
  expect(mergeLikeLines(lines).map(textWithSubject)).toEqual(expected);
});

test.each([
  ['0 c5 learns, 1000 c6 learns', ['1000 each of c5 and c6 learns']],
  ['0 c5 learns, 600 c6 learns, 1001 c7 learns', ['600 each of c5 and c6 learns', '1001 c7 learns']],
  ['4000 c5 learns, 0 c6 learns', ['4000 c5 learns', '0 c6 learns']],
  ['0 p0 waits, 900 p0 waits', ['900 p0 waits, twice']],
  ['0 a1 votes, 10 a1 syncs, 20 a2 votes', ['10 a1 syncs', '20 each of a1 and a2 votes']],
  ['0 a1 votes, 10 a1 syncs, 61 a2 votes', ['0 a1 votes', '10 a1 syncs', '61 a2 votes']],
  ['20 a1 votes, 10 a2 votes', ['20 each of a1 and a2 votes']],
  ['0 a1 dies, 3000 a2 dies', ['0 a1 dies', '3000 a2 dies']],
  ['0 a1 dies, 3000 a1 dies', ['0 a1 dies', '3000 a1 dies']],
  ['0 a1 dies, 60 a2 dies, 61 a3 dies', ['60 each of a1 and a2 dies', '61 a3 dies']],
])('a merged line of the log is true at its time, and faults merge only in a burst: %s', (told, expected) => {
  const lines = told.split(', ').map((line, id): EventLogLine => {
    const [atMs, label = '', text = ''] = line.split(' ');
    const sentence = text === 'dies' ? fault(info(text)) : info(text);
    return { id, event: id, atMs: Number(atMs), node: nodeId(Number(label[1])), label, ...sentence };
  });
  expect(mergeLikeLines(lines).map((line) => `${line.atMs} ${textWithSubject(line)}`)).toEqual(expected);
});
