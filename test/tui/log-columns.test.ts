/** The logs of several nodes side by side. */
import { describe, expect, test } from 'vitest';
import { type PaceName, paces } from '../../src/faults/pace.js';
import { nodeId } from '../../src/paxos/ballot.js';
import { createMachine } from '../../src/protocols/machines.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import { answerRequest } from '../../src/sim/simulated-session.js';
import { createWorld } from '../../src/sim/world/world.js';
import { clipboardText } from '../../src/tui/clipboard.js';
import { nodesOf } from '../../src/tui/state/facts.js';
import type { EventLogLine } from '../../src/views/sentences/sentence.js';
import { read } from '../manual/pages.js';
import { testSeeds } from '../seeds.js';
import { readLog } from './log-reader.js';
import { factsOf, feedAt, feedOf, footerRows, misfitsOf, presetWith, press, stateAt, widthOf } from './scene.js';

type Run = { readonly seed?: number; readonly pace?: PaceName; readonly deliveryPace?: PaceName };

/** A run with losses, a kill, and values that are long or wide. */
async function traceOf(name: string, { seed = 1, pace = 'normal', deliveryPace = pace }: Run = {}) {
  const preset = await presetWith(name, ['loss=15%', `pace=${pace}`]);
  const records: TraceRecord[] = [];
  const onRecord = (record: TraceRecord): void => void records.push(record);
  const world = createWorld({ preset, seed, pace: paces[deliveryPace], onRecord, createMachine });
  const runTo = (ms: number) => world.runUntil(() => false, { atMs: ms * paces[deliveryPace].timeScale, events: 1e6 });
  runTo(100);
  for (const text of ['緑茶と牛乳🍵é', 'long'.repeat(30)]) {
    const value = name === 'replicas' ? `put K ${text}` : text;
    expect(answerRequest(world, preset, { type: 'propose', value, client: null, proposer: null }).ok).toBe(true);
  }
  runTo(600);
  world.act({ type: 'kill', node: nodeId(1) });
  runTo(1_000);
  return records;
}

function open(records: readonly TraceRecord[], columns = 80, rows = 24) {
  const log = readLog(records);
  log.store.dispatch({ type: 'resize', columns, rows });
  log.store.dispatch({ type: 'select', node: nodeId(0) });
  return {
    ...log,
    command: (text: string) => log.press(':', ...text, 'enter'),
    heads: () =>
      log
        .rows()[1]
        ?.match(/›?\b[a-z]\d+/g)
        ?.join(' '),
    body: () => log.rows().slice(4, -1),
  };
}

const lettersOf = (texts: readonly string[]): string => texts.join('').replace(/[\s─│]/g, '');
const afterTime = (row: string): string => row.slice('│0:00.000'.length);
const duel = await traceOf('run2');
const replicas = await traceOf('replicas');

describe.each(['run2', 'replicas', 'multicast'])('%s', (name) => {
  test.each(testSeeds(2))(
    "a column has each line of its node's log once, in order (seed %i)",
    { tags: 'slow' },
    async (seed) => {
      const records = await traceOf(name, { seed });
      const width = 80 + 41 * (seed % 3);
      const log = open(records, width, 2_000);
      const own = open(records, 400, 500);
      await own.press('o', 't');
      const unseen = new Map(nodesOf(log.store.facts).map(({ label, node }) => [label, node]));
      while (unseen.size > 0) {
        await log.press('O');
        const body = log.body();
        expect(new Set(body.map(widthOf))).toEqual(new Set([width]));
        const cells = body.map((row) => afterTime(row).split('│'));
        for (const [index, label] of (log.heads() ?? '').replace('›', '').split(' ').entries()) {
          own.store.dispatch({ type: 'select', node: unseen.get(label) ?? expect.fail(`${label} came twice`) });
          unseen.delete(label);
          // Only a fault has text before the first column's line.
          const column = cells.map((row) => row[0] || (row[index + 1] ?? ''));
          expect(lettersOf(column), label).toBe(lettersOf(own.rows().map((row) => row.split('││')[1] ?? '')));
        }
      }
    },
  );
});

/** The rows in which each line is painted, with a column for every node. */
async function rowsByLine(records: readonly TraceRecord[]) {
  const log = open(records, 250, 1_000);
  await log.command('columns all');
  const window = log.store.panes.eventLog;
  const rows = new Map<EventLogLine, number[]>();
  for (let row = 0; row < 1_000; row++)
    for (let x = 10; x < 250; x += 20) {
      const line = window.paintedItems[window.paintedIndexAt(row, x)];
      if (line !== undefined) rows.set(line, [...(rows.get(line) ?? []), row]);
    }
  return [...rows].map(([line, own]) => ({ line, top: Math.min(...own), bottom: Math.max(...own) }));
}

// Messages that outrun the pace are like those that the user delivers by hand.
test.each(['normal', 'full'] as const)(
  'an effect stands below its cause, with messages at the pace %s',
  { tags: 'slow' },
  async (deliveryPace) => {
    const records = await traceOf('replicas', { deliveryPace });
    const places = await rowsByLine(records);
    const gaps = places.flatMap(({ line, top }) => {
      const record = records[line.event - 1];
      if (record?.kind !== 'step' && record?.kind !== 'fate') return [];
      const key = record.kind === 'step' ? record.cause : record.message;
      const event = 1 + records.findIndex(({ node, sequence }) => node === key?.from && sequence === key.step);
      return places.filter((cause) => cause.line.event === event).map(({ bottom }) => top - bottom);
    });
    expect(gaps.length).toBeGreaterThan(10);
    expect(Math.min(...gaps)).toBeGreaterThan(0);
  },
);

test.each(['normal', 'full'] as const)(
  'at the pace %s, lines share a row only within a fifth of its delay',
  { tags: 'slow' },
  async (pace) => {
    const places = await rowsByLine(await traceOf('replicas', { pace }));
    const distancesMs = places.flatMap((one) =>
      places.filter((other) => other !== one && other.top === one.top).map(({ line }) => line.atMs - one.line.atMs),
    );
    expect(distancesMs.length > 0).toBe(pace === 'normal');
    expect(Math.max(...distancesMs)).toBeLessThan(80);
  },
);

test('O shows the rest of a role, and then the next role; Esc returns', async () => {
  const log = open(duel);
  const pages: unknown[] = [];
  for (let count = 0; count < 5; count++) {
    await log.press('O');
    pages.push(log.heads());
  }
  expect(pages).toEqual(['›p0 p1 p2', '›a3 a4 a5', '›l6 l7 l8', '›l9 l10', '›c11 c12 c13']);
  expect(log.rows()[0]).toContain('3 of 8 nodes');
  await log.press('3', 'O', 'esc');
  expect(log.rows()[0]).toContain('[3 Messages]');
});

test('the selected node always has a column', async () => {
  const log = open(duel);
  await log.command('columns l7 acceptors');
  expect(log.heads()).toBe('›l7 a3');
  await log.press('tab', 'tab');
  expect(log.heads()).toBe('›a4 a5');
  await log.press('5', 'tab', 'tab', '5');
  expect(log.heads()).toBe('›l6 l7 l8');
});

test('the footer names O in the log, and the node that X kills in the columns', async () => {
  const facts = factsOf(await feedAt('replicas', 3_000));
  const pressed = (...keys: string[]) => press(stateAt(80, 24, { selected: nodeId(0) }), facts, ...keys);
  expect(footerRows(pressed('2').state, facts).join()).toContain('O columns');
  expect(footerRows(pressed('O', 'shift-tab').state, facts).join()).toContain('X kill r2');
  expect(pressed('O', 'shift-tab', 'X').commands).toMatchObject([{ request: { type: 'kill', node: 2 } }]);
});

test.each([
  ['columns', 'as in "columns r0 r1"'],
  ['columns r1 r99', 'r99'],
])('":%s" is refused', async (text, reason) => {
  const log = open(replicas);
  await log.command(text);
  expect(log.store.state.overlay).toMatchObject({ problem: expect.stringContaining(reason) });
});

test.each([
  ['g', 'page-down'],
  ['G', 'page-up'],
  ['g', 'down'],
  ['G', 'up'],
])('after %s, %s passes every line, with the cursor and a time in sight', { tags: 'slow' }, async (first, key) => {
  const log = open(replicas);
  await log.press('O', first);
  const window = log.store.panes.eventLog;
  const seen = new Set<number>();
  for (const _ of log.lines()) {
    for (const { id } of window.paintedItems) seen.add(id);
    await log.press(key);
    expect([null, ...window.paintedItems]).toContain(window.chosen);
    expect(log.body()[0]).toMatch(/^│\d:\d\d/);
  }
  expect(seen).toEqual(new Set(log.lines().map(({ id }) => id)));
});

test('a row at the edge of the page has the lines of all nodes', async () => {
  const log = open(replicas, 80, 11);
  await log.command('level debug');
  await log.press('O', 'f', ...'starts|cannot', 'enter', 'g');
  expect(log.body().join('\n')).toMatch(/starts.*starts.*starts.*\n.*cannot.*cannot.*cannot/);
});

test('the wheel reaches both ends', { tags: 'slow' }, async () => {
  const log = open(replicas);
  await log.press('M', 'O');
  const turn = (mouseAction: 'wheel-up' | 'wheel-down'): void => {
    for (const _ of log.lines()) {
      log.store.handleKeyPresses([{ type: 'mouse', mouseAction, row: 9, column: 60 }]);
      log.rows();
    }
  };
  turn('wheel-up');
  expect(log.store.panes.eventLog.paintedItems[0]).toBe(log.lines()[0]);
  turn('wheel-down');
  expect(log.store.state.eventLog.follow).toBe(true);
});

test('a click selects the line and the node under the pointer, and a second one opens the line', async () => {
  const log = open(replicas);
  await log.press('M', 'O', 'g');
  const row = 2 + log.rows().findIndex((text) => /starts.*starts.*starts/.test(text));
  const click = () => log.store.handleKeyPresses([{ type: 'mouse', mouseAction: 'click', row, column: 60 }]);
  click();
  expect([log.heads(), log.store.panes.eventLog.chosen?.label]).toEqual(['r0 r1 ›r2', 'r2']);
  click();
  expect(log.store.state.overlay?.type).toBe('line');
});

test('search, filter and copy see only the nodes in sight', async () => {
  const log = open(replicas);
  await log.command('columns r0 r2');
  await log.press('/', ...'starts', 'enter');
  expect(log.store.state.notice?.text).toContain('of 2.');
  await log.press('f', ...'starts', 'enter');
  expect(
    clipboardText(log.store)
      .text.match(/\b[a-z]\d+/g)
      ?.sort(),
  ).toEqual(['r0', 'r2']);
});

test('the columns fit every screen', { tags: 'slow' }, () => {
  expect(misfitsOf(feedOf(replicas), nodeId(1), [['O'], ['O', 't', 'w'], ['O', 'O', 'f', 'p']])).toEqual([]);
});

test('the README says what 2 shows after o, and whose logs O shows', async () => {
  const rowOf = (key: string) => read('README.md').match(new RegExp(`^\\| .*\`${key}\` \\|.*`, 'm'))?.[0];
  const log = open(duel);
  await log.press('o', '2');
  expect(log.rows()[0]).toContain('Log of p0');
  expect(rowOf('2')).toContain('unless `o` has limited it to one');
  await log.press('o');
  expect(log.rows()[0]).not.toContain('Log of');
  expect(rowOf('o')).toContain('again for all nodes');
  await log.press('O');
  expect(log.heads()).toBe('›p0 p1 p2');
  expect(rowOf('O')).toContain("the selected node's role");
});
