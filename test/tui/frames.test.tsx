/**
 * Every frame that reaches the terminal shows one moment. The frames come from the real store, feed and Ink, on virtual
 * timers. Each node's records arrive in batches, and some nodes report later than others.
 */
import { stripVTControlCharacters } from 'node:util';
import { render } from 'ink';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { nodeId } from '../../src/paxos/ballot.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import { feedOptionsByKind, RecordFeed } from '../../src/timeline/feed.js';
import { createFrameSink } from '../../src/tui/dashboard.js';
import { ScreenCanvas, updatePanes } from '../../src/tui/panes/live-panes.js';
import { Root } from '../../src/tui/root.js';
import type { State } from '../../src/tui/state/state.js';
import { Store } from '../../src/tui/store.js';
import { unicodeGlyphs } from '../../src/tui/terminal/look.js';
import { momentOf, recordsOf } from './picture/runs.js';
import { factsOf, feedOf, headerRows, headline, stateAt, steppedTo } from './scene.js';
import { asMerged } from './as-merged.js';

type Frame = { readonly atMs: number; readonly header: string; readonly nodes: string; readonly text: string };
/** The records of a 'live' run arrive out of order, as those of nodes that were started by hand. */
type Watch = {
  readonly kind: 'live' | 'merged' | 'simulated';
  readonly nodeView: State['view']['nodes'];
  readonly fromMs: number;
};

const batchMs = 50;
/** By node. One is later than the shortest reorder window. */
const latenessMs = [0, 100, 300];

const arrivalMs = ({ node, atMs }: TraceRecord): number => atMs + (node === null ? 0 : (latenessMs[node % 3] ?? 0));
const inArrivalOrder = (records: readonly TraceRecord[]) => records.toSorted((a, b) => arrivalMs(a) - arrivalMs(b));

afterEach(() => void vi.useRealTimers());

async function framesOf(records: readonly TraceRecord[], { kind, nodeView, fromMs }: Watch): Promise<readonly Frame[]> {
  vi.useFakeTimers({ now: fromMs });
  const frames: Frame[] = [];
  const canvas = new ScreenCanvas();
  const paint = (): void => {
    updatePanes(store.panes, store.state, store.facts);
    const rows = canvas.rows(store).map(stripVTControlCharacters);
    const nodes = rows
      .slice(
        2,
        rows.findIndex((row) => row.startsWith('╰')),
      )
      .join('\n');
    frames.push({ atMs: Date.now(), header: rows.slice(0, 2).join('\n'), nodes, text: rows.join('\n') });
  };
  const initialState = stateAt(120, 36, { nodeView });
  const store: Store = new Store({ initialState, now: () => Date.now(), runCommand: () => {}, paint });
  const sessionKind = kind === 'merged' ? 'live' : kind;
  const feed = new RecordFeed(
    store.onRecordsFolded,
    (error) => expect.fail(String(error)),
    feedOptionsByKind[sessionKind],
  );
  store.showRun(feed, { kind: sessionKind, mayControl: true, ownsProcesses: true, endReason: null });
  const stdout = createFrameSink(initialState, (frame) => {
    canvas.setInkFrame(frame);
    paint();
  });
  const ink = render(<Root store={store} canvas={canvas} glyphs={unicodeGlyphs} />, {
    stdout,
    debug: true,
    patchConsole: false,
  });
  const waiting = kind === 'live' ? inArrivalOrder(records) : [...asMerged(records)];
  while (waiting.length > 0) {
    const dueCount = waiting.findLastIndex((each) => (kind === 'live' ? arrivalMs(each) : each.atMs) <= Date.now()) + 1;
    void feed.addRecords(waiting.splice(0, dueCount));
    await vi.advanceTimersByTimeAsync(batchMs);
  }
  await vi.advanceTimersByTimeAsync(300);
  const shown = [...frames];
  feed.finish();
  store.close();
  ink.unmount();
  return shown;
}

const numbersIn = (text: string, pattern: RegExp): readonly number[] =>
  [...text.matchAll(pattern)].map(([, digits]) => Number(digits));

function expectSameNodesDown({ header, nodes, text }: Frame): void {
  const [up, all] = (/(\d+) of (\d+) replicas up/.exec(header) ?? expect.fail(text)).slice(1).map(Number);
  const downCount = nodes.match(/killed|starting/g)?.length ?? 0;
  expect((up ?? 0) + downCount, text).toBe(all);
  if (/no quorum/i.test(header)) expect(downCount, text).toBe(2);
}

describe.each([
  ['live', 'picture'],
  ['live', 'table'],
  ['merged', 'picture'],
  ['merged', 'table'],
  ['simulated', 'picture'],
] as const)('in each frame of a %s run, the header and the %s', (kind, nodeView) => {
  test('agree on the newest decided slot', { tags: 'slow' }, async () => {
    const put = (atMs: number) => [atMs, { type: 'propose', value: 'put B 1', proposer: null, client: null }] as const;
    const records = await recordsOf('replicas', { untilMs: 11_000, requests: [7_000, 7_700, 8_400, 9_100].map(put) });
    const frames = await framesOf(records, { kind, nodeView, fromMs: 8_000 });
    const decided = new Set<number>();
    for (const { header, nodes, text } of frames) {
      const [slot] = numbersIn(header, / {2}slot (\d+)/g);
      if (slot === undefined) continue;
      const known = Math.max(0, ...numbersIn(nodes, /0\.\.(\d+)/g));
      // The table has the executed slots, which end before a hole.
      if (header.includes('CHOSEN')) expect(slot, text).toBeGreaterThan(known);
      else if (nodeView === 'table') expect(slot, text).toBeGreaterThanOrEqual(known);
      else expect(slot, text).toBe(known);
      decided.add(known);
    }
    expect(decided.size).toBeGreaterThan(2);
  });

  test('agree on who is dead, and show a kill as soon as its turn has come', { tags: 'slow' }, async () => {
    const requests = [
      [7_000, { type: 'kill', node: nodeId(1) }],
      [7_100, { type: 'kill', node: nodeId(2) }],
      [8_000, { type: 'restart', node: nodeId(1), wipe: false }],
    ] as const;
    const records = await recordsOf('replicas', { untilMs: 8_500, requests });
    const frames = (await framesOf(records, { kind, nodeView, fromMs: 6_800 })).filter(({ atMs }) => atMs > 6_900);
    for (const frame of frames) expectSameNodesDown(frame);
    const first = frames.find(({ header }) => header.includes('1 of 3 replicas up'));
    expect(first?.header).toContain('no quorum');
    const windowMs = kind === 'live' ? 2 * Math.max(...latenessMs) : 0;
    expect(first?.atMs).toBeLessThanOrEqual(7_175 + windowMs);
  });
});

test('"nobody knows yet" never stands above a card that knows the decision of a decree', async () => {
  const records = await recordsOf('run3', { untilMs: 4_500 });
  const frames = await framesOf(records, { kind: 'live', nodeView: 'picture', fromMs: 2_000 });
  for (const { header, nodes, text } of frames)
    expect(header.includes('DECIDED'), text).toBe(/decided +\d/.test(nodes));
  expect(frames.at(-1)?.header).toContain('DECIDED');
});

test('a run begins with its processes, and never with an empty table', async () => {
  const records = (await recordsOf('run3', { untilMs: 1 })).slice(0, 1);
  const frames = await framesOf(records, { kind: 'live', nodeView: 'picture', fromMs: 0 });
  expect(frames.filter(({ text }) => text.includes('no room'))).toEqual([]);
  expect(frames.at(-1)?.header).toContain('the nodes start');
});

test.each(['run2', 'replicas'])(
  'once all records of %s are sorted, the sentence is that of a replay',
  { tags: 'slow' },
  async (preset) => {
    const records = await recordsOf(preset, { untilMs: 7_000 });
    for (let untilMs = 1_000; untilMs < 7_000; untilMs += 700) {
      const feed = feedOf(inArrivalOrder(records.filter(({ atMs }) => atMs < untilMs)));
      feed.finish();
      const replayed = momentOf(feed, feed.timeline.total).facts;
      expect(headline(steppedTo(factsOf(feed)))).toBe(headline(replayed));
      expect(headline(factsOf(feed))).toBe(headline({ ...replayed, viewedEvent: null }));
    }
  },
);

test.each([80, 120])('a header of %i columns names one speed', async (columns) => {
  const feed = feedOf(await recordsOf('run', { untilMs: 100 }));
  const speedsAt = (clockSpeed: number) =>
    headerRows(stateAt(columns, 24), factsOf(feed, { clockSpeed }), 2)[0]?.match(/[\d.]+x/g);
  expect([speedsAt(1), speedsAt(8)]).toEqual([['20x'], ['2.5x']]);
});
