/** Important texts are not cut on small screens, and empty panes say that there is nothing to show. */
import { expect, test } from 'vitest';
import { headlineText } from './picture/headline-text.js';
import { nodeId } from '../../src/paxos/ballot.js';
import { currentPage } from '../../src/tui/screens/page.js';
import { shorten } from '../../src/tui/terminal/width.js';
import {
  factsOf,
  feedAt,
  feedOf,
  press,
  screenOf,
  stateAt,
  footerRows,
  headerRows,
  pageRows,
  widthOf,
} from './scene.js';

test('states are short words at 80x24', async () => {
  const feed = await feedAt('run2', 20_000, [
    { atMs: 12_000, request: { type: 'kill', node: nodeId(3) } },
    { atMs: 12_000, request: { type: 'kill', node: nodeId(5) } },
    { atMs: 13_000, request: { type: 'restart', node: nodeId(5), wipe: true } },
  ]);
  const text = screenOf(stateAt(80, 24), feed).join('\n');
  expect(text).toMatch(/ x a3 +acceptor\?? +killed /);
  expect(text).toMatch(/a5 +acceptor\?? +up wiped$/m);
  const crashed = await feedAt('crash-phase-1', 60_000);
  expect(screenOf(stateAt(80, 24), crashed).join('\n')).toMatch(/ x p1 .*crashed {2}/);
  expect(screenOf(stateAt(80, 24), crashed).join('\n')).not.toContain('crashed crash');
});

test('the reason why nothing is decided keeps to its row at 80x24, and is whole on the page of the run', async () => {
  const feed = await feedAt(
    'run2',
    14_000,
    [3, 4].map((node) => ({ atMs: 100, request: { type: 'kill', node: nodeId(node) } })),
  );
  const facts = factsOf(feed);
  const { stuck } = facts.verdict;
  const state = stateAt(80, 24);
  const rows = screenOf(state, feed, facts);
  expect(rows.length).toBe(24);
  expect(rows[1]).toBe('  NO QUORUM  a3 and a4 are down');
  expect(headlineText(facts, 26)).toBe(' NO QUORUM  a3 and a4… (i)');
  expect(rows[2]).toContain('Table');
  const page = currentPage(press(state, facts, 'i').state, facts);
  expect(page?.rows.find(({ name }) => name === 'now')?.text).toBe(stuck);
  expect(page === null ? 0 : pageRows(page, 80, 23).length).toBe(23);
});

test('the header shows the first election as progress', async () => {
  const facts = factsOf(await feedAt('run2', 1_000));
  expect(facts.verdict.stuck).toContain('Paxos cannot start until a node wins the election');
  expect(headerRows(stateAt(80, 24), facts, 3)[1]).toBe('  OPEN  the nodes elect one of them to hand out the roles');
});

test('before the first record the header names the preset and nothing else', () => {
  const state = stateAt(80, 24, { screen: 'opening' });
  expect(headerRows(state, factsOf(feedOf([])), 3)[0]?.trim()).toBe('nothing to check yet  run2');
});

test.each([80, 100])('a long value does not touch the outcome column at %i columns', async (columns) => {
  const value = 'a-value-that-is-so-long-that-no-column-has-room-for-it';
  const feed = await feedAt('run', 30_000, [
    { atMs: 100, request: { type: 'propose', value, proposer: null, client: null } },
  ]);
  const state = stateAt(columns, 40, { pane: 'messages' });
  const wrapped = screenOf(state, feed).join('\n');
  expect(wrapped).toMatch(/delivered.*\n.* {10}a-value-that-is-so-long/);
  const cut = screenOf(press(state, factsOf(feed), 'w').state, feed).join('\n');
  expect(cut).toMatch(/… delivered/);
  expect(wrapped + cut).not.toMatch(/\Sdelivered/);
});

test('an empty log pane names the level or filter that hides its lines', async () => {
  const feed = await feedAt('run', 30_000);
  const said = (log: Partial<ReturnType<typeof stateAt>['eventLog']>): string => {
    const state = stateAt(80, 24);
    return screenOf({ ...state, eventLog: { ...state.eventLog, ...log } }, feed).join('\n');
  };
  expect(said({ level: 'error' })).toContain('no lines with errors; press e to change what is shown');
  expect(said({ filter: 'no such text' })).toContain(
    'no line contains "no such text" (debug lines are hidden); Esc clears',
  );
  expect(said({})).not.toMatch(/; (?:press e to change|Esc clears)/);
});

test('typed text with wide characters fits beside its prompt, wherever the cursor is', { tags: 'slow' }, async () => {
  const facts = factsOf(await feedAt('run', 100));
  const text = 'goto 漢字👩‍👩‍👧 '.repeat(8);
  const { state } = press(stateAt(40, 10), facts, ':');
  if (state.overlay?.type !== 'input') expect.fail('the colon opens no input line');
  for (let cursor = 0; cursor <= [...text].length; cursor++) {
    const [row = ''] = footerRows({ ...state, overlay: { ...state.overlay, text, cursor } }, facts);
    expect(widthOf(row), row).toBeLessThanOrEqual(40);
    expect(row).toMatch(/^ : /);
  }
});

const joined = (rows: readonly string[]): string => rows.map((row) => row.trim()).join(' ');

test('notices and questions wrap at 40x10, and a truncation is marked', async () => {
  const feed = await feedAt('run2', 12_000);
  const state = stateAt(40, 10, { selected: nodeId(3) });
  const after = (key: string) => press(state, factsOf(feed), key).state;
  expect(joined(screenOf(after('S'), feed))).toContain('End 19 processes and start run2 again?');
  const refused = after('R');
  expect(joined(screenOf(refused, feed))).toContain('first press x to stop it or X to kill it.');
  if (refused.notice === null) expect.fail('R shows no notice');
  const rows = screenOf({ ...refused, notice: { ...refused.notice, text: 'many words '.repeat(40) } }, feed);
  expect(rows).toHaveLength(10);
  expect(rows.at(-1)).toMatch(/…$/);
});

test('the hint of the input line wraps', async () => {
  const feed = await feedAt('replicas', 12_000);
  const rows = screenOf(press(stateAt(80, 24), factsOf(feed), 'p').state, feed);
  expect(rows).toHaveLength(24);
  expect(joined(rows.slice(-2))).toMatch(/^put KEY VALUE;.* \[quorums 2\+2\]$/);
});

test('a lost quorum is named in a header of any height', async () => {
  const kills = [1, 2].map((node) => ({ atMs: 8_000, request: { type: 'kill', node: nodeId(node) } as const }));
  const facts = factsOf(await feedAt('replicas', 20_000, kills));
  expect(headerRows(stateAt(48, 10), facts, 1)[0]).toMatch(/BLOCKED .* why: i/);
  for (let columns = 70; columns <= 90; columns++)
    expect(headerRows(stateAt(columns, 24), facts, 3)[1]).toContain('no quorum: r1 and r2 are down');
});

test.each([160, 99])('the outcomes of all messages are aligned at %i columns', async (columns) => {
  const rows = screenOf(stateAt(columns, 60, { pane: 'messages' }), await feedAt('duel', 15_000)).filter((row) =>
    row.includes('→'),
  );
  expect(rows.join('\n')).toContain(' late');
  expect(new Set(rows.map((row) => row.search(/ (?:late|delivered|in flight)\b/))).size).toBe(1);
});

test.each(['replicas', 'multicast', 'run2'])(
  'the header of %s never hides the faults in force',
  { tags: 'slow' },
  async (preset) => {
    const loss = { atMs: 12_000, request: { type: 'loss', node: null, lossRatio: 0.2 } } as const;
    const facts = factsOf(await feedAt(preset, 13_000, [loss]));
    expect(headerRows(stateAt(80, 24), facts, 3)[0]).toContain('loss 20 % (press B)');
    expect(headerRows(stateAt(80, 10), facts, 1)[0]).toContain('loss 20 % (press B)');
    const more = await feedAt(preset, 13_000, [loss, { ...loss, request: { ...loss.request, node: nodeId(1) } }]);
    expect(headerRows(stateAt(80, 24), factsOf(more), 3)[0]).toMatch(
      /loss 20 %, 1 (?:more \(B\)|other fault \(press B\)) +(\d+) of \1 (?:\w+ )?up/,
    );
  },
);

test.each([
  ['16 at a time, 64 bytes each (b stops it)', 40, '16 at a time, 64 bytes each (b stops it)'],
  ['16 at a time, 64 bytes each (b stops it)', 39, '16 at a time, 64 bytes each…'],
  ['16 at a time, 64 bytes each (b stops it)', 13, '16 at a time…'],
  ['16 at a time, 64 bytes each (b stops it)', 12, ''],
  ['Two values in one order over multicast', 35, 'Two values in one order over…'],
  ['decided a-value-without-any-spaces-in-it', 24, 'decided a-value-without…'],
  ['32 pending', 9, ''],
  [
    'each of a1, a2 and 3 more has a slow disk: each sync takes 500 ms longer',
    60,
    'each of a1, a2 and 3 more has a slow disk: each sync takes…',
  ],
])('"%s" is shortened to %i columns without a broken word', (text, width, shortened) => {
  expect(shorten(text, width)).toBe(shortened);
});

test('the header and the titles of panes end with whole words at 80x24', { tags: 'slow' }, async () => {
  const feed = await feedAt('multicast', 12_000);
  expect(screenOf(stateAt(100, 24), feed)[0]).toMatch(/ with two clients {2,}3 of 3 acceptors up/);
  expect(screenOf(stateAt(80, 24), await feedAt('run2', 12_000))[0]).toMatch(/ run2 {2,}3 of 3 acceptors up/);
  const state = press(stateAt(80, 24), factsOf(feed), '3', 'f', ...'accept', 'enter').state;
  for (let columns = 60; columns <= 80; columns++) {
    const title = screenOf({ ...state, columns }, feed).find((row) => row.includes('[3 Messages]'));
    expect(title).toMatch(/^╭─.*\[3 Messages\][^…]*$/);
  }
});

test('clients and learners have column titles of their own at 80x24', async () => {
  const rows = screenOf(stateAt(80, 24), await feedAt('multicast', 30_000));
  expect(rows[3]).toMatch(/^ +node +role +state +ballot +promised +decided$/);
  expect(rows.slice(9, 12)).toEqual([
    '   node state            progress         node state            progress',
    '   c1   up               100/100 done     c2   up               100/100 done',
    '   l1   up               200 learned      l2   up               200 learned',
  ]);
});

test.each(['replicas', 'multicast', 'run2'])(
  'no message of %s is cut at 160x48, 100x30 or 80x24',
  { tags: 'slow' },
  async (preset) => {
    for (const atMs of [4_000, 9_000]) {
      const feed = await feedAt(preset, atMs);
      for (const state of [
        stateAt(160, 48, { pane: 'messages' }),
        stateAt(100, 30, { pane: 'messages' }),
        stateAt(80, 24, { pane: 'messages' }),
      ]) {
        const rows = screenOf(state, feed);
        const pane = rows
          .slice(rows.findIndex((row) => row.includes('Messages')))
          .map((row) => row.split(/│|╮╭/).at(-1));
        expect(pane.join('\n')).toContain('→');
        expect(pane.join('\n')).not.toContain('…');
      }
    }
  },
);

test('a delayed message says "delayed" once', async () => {
  const feed = await feedAt('replicas', 1_000);
  Object.assign(feed.messages.messages.at(-1) ?? {}, { state: 'delayed', stateDetail: 'delayed by 5 ms' });
  expect(screenOf(stateAt(160, 48, { pane: 'messages' }), feed).join('\n')).toMatch(/ delayed by 5 ms/);
});
