/** The charts in the dashboard: their key, their place on the screen, and the past. */
import { describe, expect, test } from 'vitest';
import { nodeId } from '../../src/paxos/ballot.js';
import { paintCharts } from '../../src/tui/panes/chart-pane.js';
import { stylePattern } from '../../src/tui/terminal/width.js';
import type { Series } from '../../src/views/charts/series.js';
import { kill, loss, madeRun, request, restart, steady } from '../views/charts/made-runs.js';
import { asciiRow } from '../../src/tui/terminal/screen.js';
import { load, momentOf, recordsOf } from './picture/runs.js';
import { factsOf, feedOf, framedScreenOf, misfitsOf, press, stateAt } from './scene.js';

const r0 = nodeId(0);
const feed = feedOf(
  await recordsOf('replicas', {
    untilMs: 45_000,
    requests: [
      [8_000, load],
      [12_000, { type: 'kill', node: r0 }],
      [35_000, { type: 'loss', node: null, lossRatio: 0.3 }],
    ],
  }),
);
const facts = factsOf(feed);

const screenAfter = (columns: number, keys: readonly string[], shown = facts): string =>
  framedScreenOf(
    press(stateAt(columns, 24, { nodeView: 'picture', selected: r0 }), shown, ...keys).state,
    feed,
    shown,
  ).join('\n');

test('6 shows the marks, the three plots and the table, also in ASCII', () => {
  const screen = screenAfter(80, ['6']);
  expect(screen).toMatch(/\[6 Charts\].*\n.*✕ r0 killed +★ r[12].*╪ loss 30%/);
  expect(screen).toMatch(/answers a second.*longest wait.*messages lost.*0:1\d +r0 killed.*0:3\d +loss 30%/s);
  expect(screen).toMatch(/b .*load.*0 picture/);
  expect(asciiRow(screen).replace('? help', '')).not.toContain('?');
});

test.each([
  [{ kind: 'live' }, /full speed; \+ leads there /],
  [{ kind: 'simulated' }, /full speed; use --pace full /],
  [{ kind: 'recorded' }, /slow motion: costs compare only at full speed ╯/],
] as const)('in slow motion, the charts say how to get to full speed: %j', (changed, note) => {
  expect(screenAfter(80, ['6'], { ...facts, ...changed })).toMatch(note);
});

function paint(series: Series, rows: number): string {
  const traffic = Object.create(facts.traffic, { series: { value: series } });
  const shown = { ...facts, traffic, cluster: { ...facts.cluster, lastRecordAtMs: 0 }, elapsedMs: 64_000 };
  return paintCharts(shown, 80, rows, true).map(asciiRow).join('\n').replace(stylePattern, '');
}

test('in ASCII, the plots are solid bars, and a narrow table names its rate', () => {
  const series = madeRun(
    [...steady(0, 20_000, 100), loss(20_001, 0.3), ...steady(20_000, 40_000, 250)],
    [kill(40_001, 1), request(40_000, null)].flat(),
    [loss(55_000, 0), restart(55_000, 1)],
  );
  expect(paint(series, 23)).toMatchInlineSnapshot(`
    "+- 0 Cluster  1 Table  5 Diagram [6 Charts]------------------------------------+
    |                             % loss 30%           x r1 killed     ^           |
    |         answers a second                                                     |
    |     15 +   _ __ _ __ _ __ _ :                    :               :           |
    |        +####################:                    :               :           |
    |      0 +####################:====######==####==##:               :           |
    |         longest wait, log scale  1 request waiting for 24 s                  |
    |   30 s +                    :                    :           //////////////  |
    |    1 s +                    :                    : ////////////////////////  |
    | 100 ms +_____________________=====================/////////////////////////  |
    |         messages lost  unknown: no message seen                              |
    |        +                    :                    :               :           |
    |        +                    :                    :               :           |
    |         |0:00     |0:10     |0:20      |0:30     |0:40      |0:50     |1:00  |
    +- What happened from each change to the next ---------------------------------+
    | from    change              answers/s  median wait  longest pause  msgs lost |
    | 0:00.0  start                1 in all       100 ms         100 ms          - |
    | 0:00.1  no fault                   10       100 ms         100 ms          - |
    | 0:20.0  loss 30%                    4       250 ms         250 ms          - |
    | 0:40.0  r1 killed                   0            -           15 s          - |
    | 0:55.0  network healed,             0            -     9 s so far          - |
    |         r1 restarted                                                         |
    +------ simulated slow motion: costs compare only at full speed; + leads there +"
  `);
});

describe('a few requests', () => {
  const series = madeRun(
    request(1_000, 7_800, { operation: 'put A 9' }),
    [kill(15_000, 0), kill(15_400, 1), restart(38_000, 0), restart(38_500, 1), loss(56_000, 0.3)],
    request(24_000, 47_000, { operation: 'put a-key-that-is-too-long-for-its-place 1' }),
    request(26_000, null, { client: 4, operation: 'get A' }),
    kill(31_000, 4),
    request(58_000, null, { operation: 'get B' }),
  );

  test('are drawn one by one, and their states differ without colour and in ASCII', () => {
    expect(paint(series, 12)).toMatchInlineSnapshot(`
      "+- 0 Cluster  1 Table  5 Diagram [6 Charts]------------------------------------+
      |                                         x r0 r1 killed  ^ r0 r1 restarted    |
      | request                 wait                        x c4    loss 30% %       |
      | c3 put A 9             6.8 s   ====o    :           :   :            :       |
      | c3 put a-key-that-is-~  23 s            :      ================o     :       |
      | c4 get A       5 s, given up            :        ---x   :            :       |
      | c3 get B          6 s so far            :           :   :            : ##### |
      |                               |0:00         |0:20         |0:40         |1:00|
      |                                                                              |
      |                                                                              |
      |                                                                              |
      +------ simulated slow motion: costs compare only at full speed; + leads there +"
    `);
  });

  test('have equal bars for equal waits, wherever they begin', () => {
    const equal = madeRun(...Array.from({ length: 15 }, (_, index) => request(100 * index, 100 * index + 2_000)));
    expect(paint(equal, 24).match(/ =*o /g)).toEqual(Array(15).fill(' =o '));
  });

  test('of which the newest are shown, and the rest is counted', () => {
    expect(paint(series, 6)).toMatch(/wait.*\n.*get A.*\n.*get B.*\n. 2 earlier +\|0:00/);
  });
});

test.each([
  [['6', '6'], '[0 Cluster]'],
  [['6', '0'], '[0 Cluster]'],
  [['6', '2'], '[2 Log]'],
  [['6', '5'], '[5 Diagram]'],
  [['6', '5', '5'], '[6 Charts]'],
  [['5', '6'], '[6 Charts]'],
  [['2', '6'], '[6 Charts]'],
])('the keys %j lead to %s', (keys, title) => {
  expect(screenAfter(80, keys)).toContain(title);
});

test('a wide screen keeps the nodes beside the charts', () => {
  expect(screenAfter(120, ['6'])).toMatch(/LEADER.*✓/);
});

test('the charts fit every size of screen', () => {
  expect(misfitsOf(feed, r0, [['6'], ['6', 'p'], ['6', '?']])).toEqual([]);
});

test('so do the bars of a few requests', async () => {
  const few = feedOf(await recordsOf('run2', { untilMs: 20_000, requests: 'random' }));
  expect(misfitsOf(few, r0, [['6']])).toEqual([]);
});

test('in the past, the charts end at the event in view', () => {
  const screen = screenAfter(80, ['6'], momentOf(feed, feed.timeline.eventAtTime(20_000)).facts);
  expect(screen).toMatch(/requests waiting.*r0 killed.* so far/s);
  expect(screen).not.toContain('loss 30%');
});
