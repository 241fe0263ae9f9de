/** The line of time under the picture, and the marks that it is drawn from. */
import { stripVTControlCharacters } from 'node:util';
import { expect, test } from 'vitest';
import { nodeId } from '../../src/paxos/ballot.js';
import { createEndRecord } from '../../src/schema/trace.js';
import { periodsMax, TimeMarks } from '../../src/timeline/time-marks.js';
import { helpLines } from '../../src/tui/help.js';
import { timeMarkLegend, withTimeLine } from '../../src/tui/panes/time-line.js';
import type { RunFacts } from '../../src/tui/state/facts.js';
import { asciiRow } from '../../src/tui/terminal/screen.js';
import { momentOf, recordsOf } from './picture/runs.js';
import { factsOf, feedAt, feedOf, stateAt, widthOf } from './scene.js';

const lineOf = (facts: RunFacts, columns = 80): string =>
  stripVTControlCharacters(withTimeLine([''], stateAt(columns, 24), facts).join(''));

const feed = feedOf(
  await recordsOf('replicas', {
    untilMs: 60_000,
    requests: [
      [30_000, { type: 'kill', node: nodeId(0) }],
      [50_000, { type: 'loss', node: null, lossRatio: 0.1 }],
    ],
  }),
);

test('decisions, leaders and faults stand in their order, each at its time', () => {
  const line = lineOf(factsOf(feed));
  expect(line).toMatch(/^╰─ 0:00 ━*★━*(?:◆━*)+✕━*★━*╪━*┃ now ─╯$/);
  expect(Math.abs(line.indexOf('✕') - 40)).toBeLessThanOrEqual(2);
  expect(asciiRow(line)).toMatch(/^\+- 0:00 =*L=*(?:\*=*)+x=*L=*%=*# now -\+$/);
  for (const columns of [40, 81, 200, 700]) expect(widthOf(lineOf(factsOf(feed), columns))).toBe(columns);
});

test('at a past event the pointer stands at its time, and the later part is thin', () => {
  const line = lineOf(momentOf(feed, feed.timeline.eventAtTime(15_000)).facts);
  expect(line).toMatch(/[━◆]┃[^━]*✕[^━]* now/);
  expect(Math.abs(line.indexOf('┃') - 24)).toBeLessThanOrEqual(2);
});

test.each([
  ['run', undefined],
  ['multicast', undefined],
  ['replicas', 'decisions'],
] as const)('%s (trace %s) has marks for decisions, and none for faults', { tags: 'slow' }, async (name, trace) => {
  const line = lineOf(factsOf(await feedAt(name, 30_000, [], trace)));
  expect(line).toContain('◆');
  expect(line).not.toMatch(/[✕╪!]/);
});

test('a long run keeps a bounded number of marks, and a fault is not lost among decisions', () => {
  const timeMarks = new TimeMarks();
  for (let event = 1; event <= 100_000; event++)
    timeMarks.add({ kind: event === 777 ? 'halt' : 'decision', atMs: event * 1_000, event });
  const marks = [...timeMarks.marks];
  expect(marks.length).toBeLessThanOrEqual(periodsMax);
  expect(marks.filter(({ kind }) => kind === 'halt')).toMatchObject([{ event: 777 }]);
});

test('a stop is marked, unless it is part of the end of the run', () => {
  const timeMarks = new TimeMarks();
  const exited = { type: 'exited', code: 0, signal: null, expected: true, crashPoint: null, stderrTail: '' } as const;
  const stop = {
    kind: 'process',
    node: null,
    incarnation: 1,
    sequence: 0,
    subjectIncarnation: 1,
    event: exited,
  } as const;
  timeMarks.fold({ ...stop, subject: nodeId(0), atMs: 5_000 }, 1);
  const shutdown = { type: 'ending', how: 'stop', isShutdown: true } as const;
  timeMarks.fold({ ...stop, event: shutdown, subject: nodeId(1), atMs: 8_990 }, 2);
  timeMarks.fold({ ...stop, subject: nodeId(1), atMs: 9_000 }, 3);
  timeMarks.fold(createEndRecord('the run was ended', 4, 9_050), 4);
  expect([...timeMarks.marks]).toEqual([{ kind: 'halt', atMs: 5_000, event: 1 }]);
});

test('a pause of the cluster takes no room', () => {
  const timeMarks = new TimeMarks();
  const pause = {
    kind: 'pause',
    node: null,
    incarnation: 1,
    sequence: 0,
    runningMs: 1_000,
    messageType: null,
  } as const;
  timeMarks.fold({ ...pause, change: 'paused', atMs: 1_000 }, 1);
  timeMarks.fold({ ...pause, change: 'resumed', atMs: 61_000 }, 2);
  timeMarks.fold(createEndRecord('the run was ended', 3, 62_000), 3);
  expect(timeMarks.endMs).toBe(2_000);
});

test('the help explains every mark', () => {
  const explained = helpLines('timeline').map(({ keys }) => keys);
  expect(explained).toEqual(expect.arrayContaining(Object.values(timeMarkLegend).map(({ sample }) => sample)));
});

test.each([
  [{ type: 'slow-disk', delayMs: 500 }, 'fault'],
  [{ type: 'paused' }, 'pause'],
] as const)('%j does not get the mark of a kill', (event, kind) => {
  const timeMarks = new TimeMarks();
  const header = {
    kind: 'process',
    node: null,
    incarnation: 1,
    sequence: 0,
    subject: nodeId(0),
    subjectIncarnation: 1,
  } as const;
  timeMarks.fold({ ...header, atMs: 1, event }, 1);
  expect([...timeMarks.marks]).toMatchObject([{ kind }]);
});
