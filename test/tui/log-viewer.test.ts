/** Losses, searches and long runs in the viewer of the log. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { noFault } from '../../src/faults/settings.js';
import { nodeId } from '../../src/paxos/ballot.js';
import { createMachine } from '../../src/protocols/machines.js';
import type { SessionRequest } from '../../src/schema/session.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import { createSimulatedSession } from '../../src/sim/simulated-session.js';
import { saveEventLog } from '../../src/tui/run-saver.js';
import { scrollPane } from '../../src/tui/search-and-scroll.js';
import { clockText } from '../../src/tui/state/clock.js';
import { type EventLogLine, textWithSubject } from '../../src/views/sentences/sentence.js';
import { repeatTest } from '../repeats.js';
import { createHandClock } from '../sim/hand-clock.js';
import { readLog } from './log-reader.js';
import { presetNamed } from './scene.js';
import { saveInFolder } from '../../src/system/save-place.js';

/** Runs `replicas` at full pace. A number is a wait in milliseconds. */
async function run(...steps: readonly (SessionRequest | number)[]): Promise<readonly TraceRecord[]> {
  const [wallClock, preset] = [createHandClock(), { ...(await presetNamed('replicas')), pace: 'full' } as const];
  const session = createSimulatedSession({ preset, seed: 1, createMachine, wallClock, isRunning: true });
  const records: TraceRecord[] = [];
  session.subscribe((more) => void records.push(...more));
  for (const step of [{ type: 'pace', pace: 'full' } as const, 1_000, ...steps]) {
    if (typeof step !== 'number') expect(await session.request(step)).toMatchObject({ ok: true });
    wallClock.pass(typeof step === 'number' ? step : 20);
  }
  await session.close();
  return records;
}

const propose = (value: string): SessionRequest => ({ type: 'propose', value, proposer: null, client: null });
const writes = (count: number) => Array.from({ length: count }, (_, index) => propose(`put k${index} v`));
const lose = (...rules: readonly Partial<typeof noFault>[]): SessionRequest => ({
  type: 'faults',
  rules: rules.map((rule) => ({ ...noFault, lossRatio: 1, ...rule })),
  groups: [],
});
const [r0, r2] = [nodeId(0), nodeId(2)];
const textsOf = (log: ReturnType<typeof readLog>, part = '') =>
  log
    .lines()
    .map(textWithSubject)
    .filter((text) => text.includes(part));

async function savedLines({ store, feed }: ReturnType<typeof readLog>): Promise<readonly string[]> {
  const folder = mkdtempSync(join(tmpdir(), 'paxos-tui-log-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const { text } = await saveEventLog(store, feed.timeline, saveInFolder(folder));
  return readFileSync(/ to (.*)\.$/.exec(text)?.[1] ?? '', 'utf8')
    .trimEnd()
    .split('\n');
}

describe('lost messages', () => {
  test('a lasting loss takes one line for all its receivers, and so do its resends', async () => {
    const log = readLog(await run(lose({ from: r0, types: ['slot-accept'] }), propose('put a 1'), 2_000));
    await log.press('2');
    expect(textsOf(log, 'is lost')).toEqual([
      expect.stringMatching(/^r0's accept of "put a 1" to r1 and r2 is lost, and \d+ more like it until 0:0[23]\.\d+$/),
    ]);
    expect(textsOf(log, 'r0 resends')).toContainEqual(
      expect.stringMatching(/its accept of "put a 1" to .*r2, and \d+ more times until 0:0[23]\.\d+$/),
    );
    expect(await savedLines(log)).toHaveLength(log.lines().length);
    await log.press('e');
    expect(textsOf(log, ' more ')).toEqual([]);
    expect(textsOf(log, 'to r2 is lost').length).toBeGreaterThan(1);
  });

  repeatTest([1, 3])('a line names only receivers of one sending, and when its count ends (%i)', async (count) => {
    const records = await run(lose({ lossRatio: 0.5 }), ...writes(count), 5_000);
    const log = readLog(records);
    await log.press('2');
    const merged = log.lines().filter(({ isLoss }) => isLoss);
    await log.press('e');
    const all = log.lines().filter(({ isLoss }) => isLoss);
    const keyOf = ({ event }: EventLogLine) => {
      const record = records[event - 1];
      return record?.kind === 'fate' ? record.message : expect.fail('no loss');
    };
    expect(merged.filter(({ text }) => text.includes('more like it'))).not.toEqual([]);
    for (const line of merged) {
      const [, receivers = '', until] =
        / to ([^"]+) is lost(?:, and \d+ more (?:like it|loss|losses) \w+ (.+))?$/.exec(line.text) ?? [];
      const group = all.filter((each) => each.group === line.group);
      const ofSending = group.filter((each) => keyOf(each).step === keyOf(line).step);
      const last = group.findLast((each) => !ofSending.includes(each));
      expect(receivers.split(/, | and /)).toEqual(ofSending.map(({ receiver }) => receiver?.label).sort());
      expect(until).toBe(last && clockText(log.store.facts, last.atMs));
    }
  });

  test('the first redirect of a request is no resend, and a forwarded request is called so', async () => {
    const log = readLog(
      await run(
        ...['put a 1', 'put b 2'].flatMap((value) => [
          lose({ from: r2, types: ['redirect'] }, { to: r0, types: ['client-request'] }),
          propose(value),
          3_000,
          lose({ from: r2, types: ['redirect'] }),
          3_000,
        ]),
      ),
    );
    await log.press('2', 'e');
    for (const value of ['"put a 1"', '"put b 2"']) {
      const eventOf = (start: string) => log.lines().find((line) => textWithSubject(line).startsWith(start))?.event;
      expect(eventOf(`r2 resends its redirect (for ${value}) to c3`)).toBeGreaterThan(
        eventOf(`r2 sends c3 on to r0 with ${value}`) ?? Number.NaN,
      );
    }
    expect(textsOf(log, "r2's forwarded")[0]).toBe(`r2's forwarded request ("put a 1") to r0 is lost`);
  });

  test('a request is resent because its answer was lost', async () => {
    const log = readLog(await run(lose({ types: ['client-reply'] }), propose('put a 1'), 2_000));
    await log.press('2');
    expect(textsOf(log, 'is lost')[0]).toMatch(/^r0's answer \(for "put a 1"\) to c3 is lost/);
    expect(textsOf(log, 'resends')).toContainEqual(expect.stringMatching(/^c3 resends its request \("put a 1"\) to r/));
  });

  test('many values on one link share a line, and a filter or a search brings each back', async () => {
    const log = readLog(await run(lose({ to: r2, types: ['slot-accept'] }), ...writes(20)));
    await log.press('2');
    expect(textsOf(log, 'is lost')).toHaveLength(5);
    expect(textsOf(log, 'is lost').at(-1)).toMatch(/"put k4 v" to r2 is lost, and \d+ more losses until [\d:.]+$/);
    await log.press('/', ...'s accept of "put k9', 'enter');
    expect(log.store.panes.eventLog.chosen?.text).toBe(`r0's accept of "put k9 v" to r2 is lost`);
  });

  test('a load under loss gets far fewer lines than it has losses', { tags: 'slow' }, async () => {
    const workload = { type: 'load', operations: null, outstanding: 16, bytes: 16, readsPercent: 20 } as const;
    const log = readLog(await run(lose({ lossRatio: 0.3 }), { type: 'load', client: null, workload }, 5_000));
    await log.press('2');
    const shown = textsOf(log, 'is lost').length;
    await log.press('e');
    expect(shown).toBeLessThan(log.lines().filter(({ isLoss }) => isLoss).length / 4);
  });

  test('heartbeats are lost only at the level debug', async () => {
    const log = readLog(await run(lose({ to: r2, types: ['heartbeat'] }), 200));
    await log.press('2');
    expect(textsOf(log, 'is lost')).toEqual([]);
    await log.press('e');
    expect(textsOf(log, 'is lost')).not.toEqual([]);
  });
});

test('the strip is a summary, but a search and a saved log have all lines', async () => {
  const log = readLog(await run(propose('put a 1')));
  await log.press('0');
  expect(textsOf(log, 'r1 accepts')).toEqual([]);
  expect((await savedLines(log)).join('\n')).toMatch(/r1 +accepts "put a 1"/);
  await log.press('/', ...'r1 accepts "put a|nothing', 'enter');
  expect(log.store.panes.eventLog.chosen?.text).toMatch(/^accepts "put a 1"/);
});

test('the strip tells of catching up only when it brings a decision', async () => {
  const log = readLog(await run(lose({ to: r2, types: ['slot-accept'] }), propose('put a 1'), 2_000));
  await log.press('0');
  expect(textsOf(log, 'for decisions')).toEqual([]);
  expect(textsOf(log, 'catches up')).toEqual([
    expect.stringMatching(/^r2 catches up: it gets "put a 1" for slot \d+ from r\d$/),
  ]);
  await log.press('2');
  expect(textsOf(log, 'for decisions')).not.toEqual([]);
  const next = log.lines()[log.lines().findIndex(({ text }) => text.startsWith('catches up')) + 1];
  expect(next?.text).toMatch(/^executes "put a 1"/);
});

test('the level warning has the faults', async () => {
  const log = readLog(await run({ type: 'kill', node: r2 }));
  await log.press('2', 'e', 'e');
  expect(textsOf(log)).toEqual(['r2 is killed (SIGKILL)']);
});

repeatTest([[[]], [['w']]])(
  'the end of a long value is in sight when it matches, and saved (keys %j)',
  async (keys) => {
    const value = 'put note "Встреча 🍵 moved to the second floor at noon"';
    const log = readLog(await run(propose(value)));
    await log.press('2', ...keys, 'f', ...'noon', 'enter');
    const shown = log.store.panes.eventLog.paintedItems;
    expect(log.rows().slice(1).join().match(/noon/g)).toHaveLength(new Set(shown).size);
    expect(log.rows().join('\n')).toMatch(/r0 decides/);
    const isWholeOnce = (line: string) => line.includes(value) && line.split('put note').length === 2;
    expect((await savedLines(log)).filter((line) => !isWholeOnce(line))).toEqual([]);
  },
);

describe('a run that is longer than the lines in memory', async () => {
  const records = await run(propose('put pear 1'), ...writes(40));
  const limits = { logLinesMax: 300, checkpointSpacing: 200 };

  repeatTest([
    ['in the present', 100_000],
    ['at its time, if the log cannot list so many lines', 50],
  ])('clearing a filter stays at the selected line, %s', async (_, olderLinesMax) => {
    const { store, press } = readLog(records, { ...limits, olderLinesMax });
    await press('2', 'f', ...'put pear', 'enter', 'up', 'up');
    const { id = -1 } = store.panes.eventLog.chosen ?? {};
    await press('esc');
    const { chosen, paintedItems } = store.panes.eventLog;
    expect([chosen?.id, store.state.atEvent === null]).toEqual([id, olderLinesMax > 50]);
    expect(paintedItems.filter((line) => line.id < id).length).toBeGreaterThan(3);
    expect(paintedItems.filter((line) => line.id > id).length).toBeGreaterThan(3);
  });

  repeatTest([[['g']], [['g', 'down', 'down']], [['g', 'page-down']]])(
    'after %j, o stays at that moment',
    async (keys) => {
      const { store, press } = readLog(records, limits);
      const eventOfCursor = () => store.panes.eventLog.chosen?.event ?? expect.fail('no line is selected');
      await press('2', ...keys);
      const before = eventOfCursor();
      await press('o');
      const events = store.panes.eventLog.matchingItems().map(({ event }) => event);
      expect(store.panes.eventLogFold.lines[0]?.event).toBeGreaterThan(before);
      expect(eventOfCursor()).toBe(events.findLast((event) => event <= before) ?? events[0]);
      await press('G');
      expect(store.panes.eventLog.follows).toBe(true);
      await press('g');
      expect(eventOfCursor()).toBe(events[0]);
    },
  );

  test.each([
    [{}, /replicas: /],
    [{ olderLinesMax: 50 }, /Lines before \S+ are not listed/],
    [{ recordsMax: 400 }, /The first [\d,]+ events of the run are no longer kept/],
  ])('with the limits %j, g shows %s', async (more, text) => {
    const { rows, press } = readLog(records, { ...limits, ...more });
    await press('2');
    expect(rows().join('\n')).not.toMatch(text);
    await press('g');
    expect(rows().join('\n')).toMatch(text);
  });
});

describe.each([
  ['eventLog', '2'],
  ['messages', '3'],
  ['slots', '4'],
  ['diagram', '5'],
] as const)('the pane %s follows again', { tags: 'slow' }, (pane, key) => {
  test('after PgDn, Down or the wheel at its end, and not before', async () => {
    const { store, press } = readLog(await run(...writes(70)));
    const followsAfter = async (...keys: readonly string[]): Promise<boolean> => {
      await press(...keys);
      return store.state[pane].follow;
    };
    expect(await followsAfter(key, 'page-up', 'page-up', 'page-up', 'page-down')).toBe(false);
    expect(await followsAfter('page-down', 'page-down', 'page-down')).toBe(true);
    expect(await followsAfter('page-down')).toBe(true);
    if (store.state.view.focus === 'nodes') await press('tab');
    expect(await followsAfter('up', 'down')).toBe(false);
    expect(await followsAfter('down')).toBe(true);
    expect(await followsAfter('down')).toBe(true);
    const turns = [-6, 3, 3, 3].map(
      (rows) => scrollPane(store, pane, { by: 'rows', rows }) && store.state[pane].follow,
    );
    expect(turns).toEqual([false, false, true, true]);
  });
});

test('Down on the page of the last line keeps that line', async () => {
  const { store, press, lines } = readLog(await run());
  await press('2');
  if (store.state.view.focus === 'nodes') await press('tab');
  await press('up', 'enter', 'down', 'down');
  expect(store.panes.eventLog.chosen).toBe(lines().at(-1));
});
