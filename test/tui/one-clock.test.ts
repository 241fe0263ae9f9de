/** Every time on the screen is running time. A simulated trace is given the long pause of a live run. */
import { stripVTControlCharacters } from 'node:util';
import { expect, test } from 'vitest';
import type { TraceRecord } from '../../src/schema/trace.js';
import { clockCell, eventAtTypedTime } from '../../src/tui/state/clock.js';
import { recordsOf } from './picture/runs.js';
import { factsOf, feedOf, headerRows, press, screenOf, stateAt } from './scene.js';
import { openDashboard } from './simulated-dashboard.js';

const [pausedAtMs, hourMs] = [1_500, 3_600_000];
const records = await recordsOf('run3', { untilMs: 20_000 });
const pause = {
  node: null,
  incarnation: 1,
  sequence: 0,
  kind: 'pause',
  runningMs: pausedAtMs,
  messageType: null,
} as const;

function feedWithPause(pauseMs: number) {
  const withPause: readonly TraceRecord[] = [
    ...records.filter(({ atMs }) => atMs <= pausedAtMs),
    { ...pause, change: 'paused', atMs: pausedAtMs },
    { ...pause, change: 'resumed', atMs: pausedAtMs + pauseMs },
    ...records.filter(({ atMs }) => atMs > pausedAtMs).map((each) => ({ ...each, atMs: each.atMs + pauseMs })),
  ];
  return feedOf(withPause);
}

const [brief, long] = [feedWithPause(0), feedWithPause(hourMs)];

test.each(['2', '3', '5'])('the times in view %s do not show how long a pause was', (key) => {
  const timesOf = (feed: typeof long): readonly string[] => {
    const { state } = press(stateAt(100, 40), factsOf(feed), key);
    return stripVTControlCharacters(screenOf(state, feed).join('\n')).match(/\d+:\d\d\.\d+/g) ?? [];
  };
  expect(timesOf(brief).length).toBeGreaterThan(5);
  expect(timesOf(long)).toEqual(timesOf(brief));
});

test('the header shows the time of the newest line', () => {
  const facts = factsOf(long, { elapsedMs: long.eventLog.lines.at(-1)?.atMs ?? 0 });
  const [header = ''] = headerRows(stateAt(160, 40), facts, 2).map((row) => stripVTControlCharacters(row).trimEnd());
  expect(header.slice(-5)).toBe(` ${clockCell(facts, facts.elapsedMs).slice(0, 4)}`);
});

test('the time of a line, typed as it is shown, leads to that line', () => {
  const facts = factsOf(long);
  for (const { atMs, event } of long.eventLog.lines) {
    const shown = clockCell(facts, atMs);
    const found = eventAtTypedTime(facts, shown) ?? expect.fail(shown);
    expect(found).toBeGreaterThanOrEqual(event);
    expect(clockCell(facts, long.timeline.timeOf(found))).toBe(shown);
  }
});

test.each(['', '1:', ':5', '1:05s', '1:2:3'])('"%s" is no time', (text) => {
  expect(eventAtTypedTime(factsOf(long), text)).toBeNull();
});

test.each([
  [57_012, '0:57.012'],
  [59_999.6, '1:00.000'],
  [754_567, '12:34.56'],
  [60_000_000, ' 1000:00'],
])('%i ms fill the column as "%s"', (atMs, text) => {
  expect(clockCell(factsOf(brief), atMs)).toBe(text);
});

test('a pause gives up the speed only for the waiting messages', async () => {
  const { header, pass, type } = await openDashboard('replicas');
  await pass(10_000);
  await type('Z');
  expect(header()).toMatch(/PAUSED .*(message.* wait|slow)/);
});

test('a pause shortens the words of the speed before it gives up the seed', async () => {
  const { store, type } = await openDashboard('run3');
  await type('Z');
  const rows = Array.from(
    { length: 60 },
    (_, more) => headerRows({ ...store.state, columns: 80 + more }, store.facts, 2)[0],
  );
  expect(rows.join('\n')).toMatch(/seed 1 .* 20x slow · 0:00/);
});

test('a paused simulation keeps its clock in the first row', async () => {
  const { header, pass, type } = await openDashboard('run3');
  await pass(1_000);
  await type('Z');
  expect(header()).toMatch(/PAUSED .* 0:0\d\.\d{3}\n/);
});
