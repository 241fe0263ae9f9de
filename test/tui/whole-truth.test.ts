/** A list that has seen only a part of a run, or of a message, does not speak of the whole. */
// @module-tag slow
import { describe, expect, test } from 'vitest';
import { nodeId } from '../../src/paxos/ballot.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import { readRecording } from '../../src/recording/read.js';
import { expandedLinePage } from '../../src/tui/screens/pages/line-page.js';
import { DiagramRows, isShownAtLevel } from '../../src/views/diagram/rows.js';
import { RecordFeed, feedOptionsByKind } from '../../src/timeline/feed.js';
import { readLog } from './log-reader.js';
import { headline } from './scene.js';
import { openDashboard } from './simulated-dashboard.js';

async function recordsOf(name: string, ms: number, ...commands: readonly string[]): Promise<readonly TraceRecord[]> {
  const user = await openDashboard(name, 1, false, undefined, ['pace=full']);
  await user.pass(2_000);
  for (const line of commands) await user.type(':', ...line, 'enter');
  for (let left = ms; left > 0; left -= 1_000) await user.pass(1_000);
  return user.records;
}

const filter = (text: string) => ['f', ...text, 'enter'];
const search = (text: string) => ['/', ...text, 'enter'];
type Reader = ReturnType<typeof readLog>;
const textOf = ({ rows }: Reader): string =>
  rows()
    .join(' ')
    .replace(/[│\s]+/g, ' ');
const rowEvents = ({ store }: Reader) => store.panes.diagram.window.matchingItems().map(({ event }) => event);

describe.each(['multicast', 'replicas'])('after %s has idled', (name) => {
  const limits = { messagesMax: 800, logLinesMax: 1_500 };

  test('the diagram has all rows, also in the past, and the lists stay bounded', async () => {
    const records = await recordsOf(name, 40_000);
    const whole = readLog(records, { messagesMax: Infinity, logLinesMax: Infinity });
    const reader = readLog(records, limits);
    expect(reader.feed.messages.dropped).toBeGreaterThan(limits.messagesMax);
    for (const keys of [['5'], filter('slot 1'), ['esc', ',']]) {
      for (const each of [whole, reader]) await each.press(...keys);
      expect(rowEvents(reader)).toEqual(rowEvents(whole));
      expect(rowEvents(reader).length).toBeGreaterThan(2);
      expect(textOf(reader)).not.toContain('dropped');
    }
    expect(reader.feed.shownEvents.messages.length).toBeLessThan(limits.messagesMax);
  });

  test('the level debug says that rows are gone, and the messages do not deny the run', async () => {
    const reader = readLog(await recordsOf(name, 40_000), limits);
    await reader.press('3');
    expect(textOf(reader)).toContain('no recent message besides heartbeats');
    await reader.press('5', 'e');
    expect(textOf(reader)).toMatch(/first [\d,]+ events dropped/);
    await reader.press(...filter('chosen'));
    expect(textOf(reader)).toContain('no recent row contains "chosen"');
  });

  test('while a filter is typed, only a list that can search older items offers that', async () => {
    const reader = readLog(await recordsOf(name, 40_000), limits);
    await reader.press('3', 'f', ...'zzz');
    expect(textOf(reader)).toContain('Enter searches older ones');
    await reader.press('esc', '5', 'e', 'f', ...'zzz');
    expect(textOf(reader)).toContain('no recent row contains "zzz"');
    expect(textOf(reader)).not.toContain('Enter searches');
  });

  test('hidden rows push no row out of a diagram that stays open', async () => {
    const feed = new RecordFeed(
      () => {},
      (error) => expect.fail(`${error}`),
      { ...feedOptionsByKind.simulated, ...limits },
    );
    const sources = { log: feed.eventLog, messages: feed.messages, turningPoints: feed.turns };
    const bounded = new DiagramRows(500, false);
    const whole = new DiagramRows(Infinity, false);
    for (const record of await recordsOf(name, 40_000)) {
      feed.addRecords([record]);
      for (const rows of [bounded, whole]) rows.addNewRows(sources);
    }
    feed.close();
    const shown = ({ rows }: DiagramRows) =>
      rows.filter((row) => isShownAtLevel(row, 'info')).map(({ event }) => event);
    expect(whole.rows.length).toBeGreaterThan(1_000);
    expect(bounded.rows.length).toBeLessThan(650);
    expect([shown(bounded), bounded.firstEvent]).toEqual([shown(whole), 0]);
  });
});

test('a kept row shows that its held message has arrived at last', async () => {
  const user = await openDashboard('replicas', 1, false, undefined, ['pace=full']);
  await user.pass(2_000);
  await user.type(':', ...'hold r0 -> r1 of accept', 'enter', 'p', ...'put H 1', 'enter');
  for (let left = 30; left > 0; left--) await user.pass(1_000);
  await user.type('H');
  await user.pass(1_000);
  const reader = readLog(user.records, { messagesMax: 400 });
  const { feed } = reader;
  const accept = feed.shownEvents.messages.find(
    ({ to, message }) => to === 1 && JSON.stringify(message).includes('put H 1'),
  );
  expect([accept?.state, (accept?.id ?? Infinity) < feed.messages.dropped]).toEqual(['delivered', true]);
  await reader.press('5', ':', ...'time 25s', 'enter');
  const past = reader.store.panes.diagram.window.matchingItems().flatMap(({ messages }) => messages);
  expect(past.find(({ id }) => id === accept?.id)).toMatchObject({ state: 'in flight', endedAtMs: null });
});

describe('below the trace level steps', () => {
  async function open(level: string) {
    const user = await openDashboard('replicas', 1, false, undefined, ['pace=full', `trace=${level}`]);
    await user.pass(2_000);
    return user;
  }

  test.each([
    ['3', 'accept'],
    ['4', 'put A'],
  ])('the list %s does not deny "%s"', async (key, words) => {
    const reader = readLog((await open('decisions')).records);
    await reader.press(key, ...filter(words));
    expect(textOf(reader)).toContain('use --set trace=steps');
  });

  test('counts deny no leader, and hide no wipe', async () => {
    const user = await open('counters');
    expect(user.header()).not.toContain('no leader');
    await user.type(':', ...'wipe r1', 'enter', 'y');
    await user.pass(2_000);
    expect(user.header()).toContain('"members remove r1 add r1"');
    await user.type(':', ...'wipe r2', 'enter', 'y', 'p', ...'put a 1', 'enter');
    await user.pass(8_000);
    expect(headline(user.store.facts, 200)).toMatch(/^WAITING.* no answer yet · r1 votes only/);
  });
});

describe('under load', () => {
  const open = async () => readLog(await recordsOf('replicas', 1_000, 'load 8'), { messagesMax: 200 });

  test('the diagram says that rows are gone, and a search goes on in the log', async () => {
    const reader = await open();
    await reader.press('5', ...filter('delete A'));
    expect(textOf(reader)).toMatch(/events dropped.* no recent row contains "delete A"/);
    expect(reader.feed.shownEvents.messages.length).toBeLessThanOrEqual(250);
    await reader.press('esc', ...search('delete A'));
    expect(reader.store.state.notice?.text).toMatch(/^Jumped to a match/);
  });

  test('a filter and Enter see each command of a batch whole', async () => {
    const reader = await open();
    const { message, id } =
      reader.feed.messages.messages.findLast((each) => each.message.type === 'slot-accept') ?? expect.fail();
    const [end = ''] = message.type === 'slot-accept' ? (/put \S+ [^ ]{12,}/.exec(message.values.join()) ?? []) : [];
    await reader.press('3', ...filter(end.slice(0, 50)));
    expect(reader.store.panes.messages.matchingItems().map((each) => each.id)).toContain(id);
    await reader.press('enter');
    expect(JSON.stringify(expandedLinePage(reader.store.facts).rows)).toContain(end.slice(0, 50));
  });
});

describe("the end of a hosted program's long message", () => {
  const body = JSON.stringify({ type: 'gossip', values: Array.from({ length: 200 }, (_, index) => 771_000 + index) });
  const last = '771199';

  async function open(): Promise<Reader> {
    const read = await readRecording('test/tui/screen-checker/moody-echo.ndjson');
    const records = read.ok ? [...read.records] : expect.fail(read.reason);
    const at = records.findLastIndex(
      (each) => each.kind === 'step' && each.effects.some(({ type }) => type === 'send'),
    );
    const step = records[at];
    if (step?.kind !== 'step') expect.fail('no message');
    const message = { type: 'json', body } as const;
    records[at] = { ...step, effects: [{ type: 'send', to: [step.node === 0 ? 1 : 0].map(nodeId), message }] };
    return readLog(records);
  }

  test.each([
    ['a filter', filter(last)],
    ['a search', search(last)],
  ])('is found by %s, and shown by Enter', async (_, keys) => {
    const reader = await open();
    await reader.press('3', ...keys, 'enter');
    expect(JSON.stringify(expandedLinePage(reader.store.facts).rows)).toContain(last);
  });

  test('is found in the diagram, and in the debug lines of the log', async () => {
    const reader = await open();
    await reader.press('5', ...filter(last));
    expect(rowEvents(reader)).toHaveLength(1);
    await reader.press('2');
    expect(textOf(reader)).toContain(`no line contains "${last}" (debug lines are hidden)`);
    await reader.press('e');
    expect(reader.lines()).toHaveLength(1);
  });
});

describe('a filter', () => {
  const open = async () => readLog(await recordsOf('replicas', 2_000));

  test('that finds nothing names what is hidden, and so does a search', async () => {
    const reader = await open();
    await reader.press('3', ...filter('heartbeat'));
    expect(textOf(reader)).toContain('no message contains "heartbeat" (heartbeats are');
    await reader.press('esc', ...search('heartbeat'));
    expect(reader.store.state.notice?.text).toContain('was not found above at the log level info');
  });

  test('finds a slot by its name', async () => {
    const reader = readLog(await recordsOf('multicast', 2_000));
    await reader.press('4', ...filter('slot 1'));
    expect(reader.store.panes.slots.matchingItems()).toEqual([{ id: 1 }]);
  });

  test.each([
    ['A 9', true],
    ['9 A', false],
    ['put A 10', false],
    ['r1 cas A 9 10', true],
    ['cas A slot 1 1.r0', true],
    ['cas A slot 3', false],
  ])('of the diagram is a phrase, beside nodes, ballots and slots: %s', async (text, isFound) => {
    const reader = await open();
    await reader.press('5', ...filter(text));
    expect(rowEvents(reader).length > 0).toBe(isFound);
  });
});
