/** What the smallest usual terminal, 80x24, keeps in sight. */
// @module-tag slow
import { stripVTControlCharacters } from 'node:util';
import { describe, expect, test } from 'vitest';
import { noFault } from '../../src/faults/settings.js';
import { nodeId } from '../../src/paxos/ballot.js';
import { eventLogMatcher, shownLineMatcher } from '../../src/tui/panes/event-log-pane.js';
import { withFooterNotice } from '../../src/tui/state/state.js';
import { updateTries } from '../../src/tui/state/tries.js';
import type { ClusterView } from '../../src/views/trace/node-view.js';
import { paintedOf, textOf } from './picture/painted.js';
import { load, momentOf, recordsOf } from './picture/runs.js';
import { factsOf, feedAt, feedOf, framedScreenOf, headerRows, presetPlace, stateAt } from './scene.js';

describe.each(['run', 'run2', 'run3', 'replicas', 'multicast'])('%s at 80x24', (name) => {
  test('has three lines of the log under the same picture, whatever notice takes the place of the "Try"', async () => {
    const feed = await feedAt(name, 12_000);
    const tryPlan = { fits: () => true, things: [{ text: () => 'Propose.', isDone: () => false }] };
    const tries = updateTries(null, [{ name, tryPlan }], feed.cluster, 0);
    const state = stateAt(80, 24, { nodeView: 'picture', tries });
    const screens = [0, 3, 12, 25].map((words) => {
      const shown = words === 0 ? state : withFooterNotice(state, 'word '.repeat(words).trim(), 'info');
      return framedScreenOf(shown, feed).map((row) => stripVTControlCharacters(row));
    });
    expect(screens.map((rows) => rows.some((row) => row.includes('Try 1/1')))).toEqual([true, true, false, false]);
    for (const rows of screens) {
      const log = rows.slice(rows.findIndex((row) => row.includes('2 Log'))).filter((row) => /^│.*\w/.test(row));
      expect(log.length).toBeGreaterThanOrEqual(3);
      expect([rows.length, rows.slice(0, 22)]).toEqual([24, screens[0]?.slice(0, 22)]);
    }
  });

  test.each(['live', 'simulated'] as const)('keeps its speed and its clock under faults, %s', async (kind) => {
    const rules = [{ ...noFault, to: nodeId(1), duplicateRatio: 0.5 }];
    const acts = [
      { atMs: 8_000, request: { type: 'loss', node: null, lossRatio: 0.3 } },
      { atMs: 8_100, request: { type: 'kill', node: nodeId(2) } },
      { atMs: 8_200, request: { type: 'faults', rules, groups: [] } },
    ] as const;
    const state = stateAt(80, 24, { openedTarget: presetPlace(name) });
    for (let count = 1; count <= acts.length; count++) {
      const feed = await feedAt(name, 9_000, acts.slice(0, count));
      for (const isPaused of [false, true]) {
        const get = (view: ClusterView, key: keyof ClusterView): unknown => (key === 'isPaused' ? isPaused : view[key]);
        const cluster = new Proxy<ClusterView>(feed.cluster, { get });
        const [row = ''] = headerRows(state, factsOf(feed, { kind, cluster }), 2);
        expect(stripVTControlCharacters(row)).toMatch(/B\).*20x slow.*0:0\d[.\d]*$/);
      }
    }
  });
});

test.each([
  ['run2', /has assigned the roles/],
  ['replicas', /knows that the members are/],
  ['multicast', /knows that the acceptors are/],
])('under the picture of %s, the startup is one line', async (name, line) => {
  const { lines } = (await feedAt(name, 8_000)).eventLog;
  const firstBallot = lines.findIndex(({ text }) => text.startsWith('prepares'));
  // The first line is the title of the run.
  const early = lines.slice(1, firstBallot).filter(({ label }) => !label.startsWith('c'));
  const state = stateAt(80, 24);
  expect(early.filter(shownLineMatcher(state)).map(({ text }) => text)).toEqual([expect.stringMatching(line)]);
  expect(early.filter(eventLogMatcher(state)).length).toBeGreaterThan(4);
});

describe('the picture of a log at 120x36', () => {
  const pictureOf = (facts: Parameters<typeof paintedOf>[0]): string =>
    textOf(paintedOf(facts, 118, 20) ?? expect.fail('it does not fit'));

  test('cuts no word at the start, and has a legend only while a cell is only voted', async () => {
    const feed = feedOf(await recordsOf('replicas', { untilMs: 12_000 }));
    const pictures = Array.from({ length: feed.timeline.total / 4 }, (_, at) =>
      pictureOf(momentOf(feed, 4 * at + 1).facts),
    );
    expect(pictures[0]?.match(/starting/g)).toHaveLength(5);
    const hasVotes = pictures.map((text) => /\((put|cas|append|delete)/.test(text));
    expect(hasVotes).toContain(true);
    expect(pictures.map((text) => text.includes('only voted'))).toEqual(hasVotes);
  });

  test('shows the whole lag, and keeps its columns when the load stops', async () => {
    const stop = { type: 'load', client: null, workload: null } as const;
    const requests = [
      [6_000, load],
      [60_000, { type: 'kill', node: nodeId(2) }],
      [90_000, stop],
    ] as const;
    const records = await recordsOf('replicas', { untilMs: 100_000, requests });
    for (const untilMs of [89_000, 91_000, 100_000]) {
      const text = pictureOf(factsOf(feedOf(records.filter(({ atMs }) => atMs < untilMs))));
      expect(text).toMatch(/lag +\d\d+ slots/);
      expect(text).toMatch(/slot +(\d{3} {4}){5}\d{3}/);
    }
  });
});
