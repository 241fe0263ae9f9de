/**
 * Texts that must be complete at 80 columns: events, questions, descriptions of presets, and hints for the next word.
 */
import { describe, expect, test } from 'vitest';
import type { RunFacts } from '../../src/tui/state/facts.js';
import type { State } from '../../src/tui/state/state.js';
import { stylePattern, widthOf } from '../../src/tui/terminal/width.js';
import { PastView } from '../../src/tui/panes/past-view.js';
import { factsOf, feedAt, pastScreenOf, press, screenOf, stateAt, footerRows } from './scene.js';

const feed = await feedAt('run3', 20_000);
const facts = factsOf(feed);
const plain = (rows: readonly string[]): readonly string[] =>
  rows.map((row) => row.replaceAll(stylePattern, '').trimEnd());

test.each([
  [80, 24, 2],
  [80, 32, 3],
  [120, 36, 2],
])(
  'at %ix%i the header keeps its %i rows at every event, and the second begins with the state',
  { tags: 'slow' },
  (columns, height, headerRows) => {
    const tableAt = new Set([
      plain(pastScreenOf(stateAt(columns, height), feed, facts)).findIndex((row) => row.includes('node role')),
    ]);
    for (let event = 1; event <= feed.timeline.total; event += 21) {
      const state = stateAt(columns, height, { atEvent: event });
      const { cluster, verdict, viewedEvent, chosenProposal } = new PastView(feed).shownState(state, false);
      const rows = plain(pastScreenOf(state, feed, factsOf(feed, { cluster, verdict, viewedEvent, chosenProposal })));
      expect(rows).toHaveLength(height);
      expect(rows[1]).toMatch(/^ {2}(OPEN|CHOSEN \d+|DECIDED \d+)/);
      tableAt.add(rows.findIndex((row) => row.includes('node role')));
    }
    expect([...tableAt]).toEqual([headerRows + 1]);
  },
);

test('a question takes as many rows as it needs, and the panes shrink', () => {
  const text =
    'Restart r2 with its disk wiped? It comes back as a newcomer without a vote; members add 2 seats it anew.';
  const state = stateAt(80, 24, { overlay: { type: 'question', text, onYes: [], interruptMeansYes: false } });
  const rows = plain(screenOf(state, feed));
  expect(rows).toHaveLength(24);
  expect(rows.slice(-2).map((row) => row.trim())).toEqual([
    'y/N  Restart r2 with its disk wiped? It comes back as a newcomer without a',
    'vote; members add 2 seats it anew.',
  ]);
});

describe('the : command line', () => {
  const adviceOn = (typed: string, state: State = stateAt(80, 24), change: Partial<RunFacts> = {}): string => {
    const seen = { ...facts, ...change };
    const asked = press(state, seen, ':', ...typed).state;
    expect(widthOf(plain(footerRows(asked, seen))[1] ?? '')).toBeLessThanOrEqual(80);
    return (plain(footerRows(asked, seen))[1] ?? '').trim();
  };

  test('suggests examples that fit the current screen', () => {
    expect(adviceOn('')).toBe('Try "kill p0", "pause p0" or "faults". Tab completes; ? lists commands.');
    expect(adviceOn('', stateAt(80, 24, { screen: 'home' }))).toMatch(/^Try "tour", "play case-1" or "sim duel"\./);
    expect(adviceOn('', stateAt(80, 24), { mayControl: false })).toMatch(/^Try "filter decided" or "export svg"/);
  });

  test('suggests the next word, and suggests nodes only if a node is expected', () => {
    expect(adviceOn('kill ')).toBe('kill NODE: p0, a1, a2, a3, l4, c5, c6, c7, c8');
    expect(adviceOn('kill a')).toBe('kill NODE: a1, a2, a3');
    expect(adviceOn('kill a1')).toBe('kill NODE');
    expect(adviceOn('tour ')).toMatch(/^tour \[TASK\]: ballot, promise, .*, \.\.\.$/);
    expect(adviceOn('export ')).toBe('export text|svg|chart|csv|mermaid|shiviz|html [FILE]: text, svg, chart, ...');
    expect(adviceOn('save ')).toMatch(/: scenario, preset$/);
    expect(adviceOn('filter ')).toBe('filter TEXT');
    expect(adviceOn('run2')).toBe('run2: Title of run2');
  });

  test('lists no next words if none of them fits', async () => {
    const replicas = factsOf(await feedAt('replicas', 5_000));
    const hintAt = (columns: number) =>
      plain(footerRows(press(stateAt(columns, 24), replicas, ':', ...'members ').state, replicas)).join('\n');
    for (const columns of [80, 160]) expect(hintAt(columns)).toMatch(/2 for phase 2$/);
    expect(hintAt(200)).toMatch(/: add, remove, quorums$/);
  });

  test.each([
    ['the hint of :members', [':', ...'members']],
    ['the refusal of :members alone', [':', ...'members', 'enter']],
    ['the refusal of an empty proposal', ['p', 'enter']],
  ])('the first membership change in %s is accepted in the preset replicas', async (_, keys) => {
    const replicas = factsOf(await feedAt('replicas', 5_000));
    const hint = plain(footerRows(press(stateAt(80, 24), replicas, ...keys).state, replicas)).join('');
    const [, example = ''] = /"(members .*?)"/.exec(hint) ?? expect.fail(hint);
    const { state, commands } = press(stateAt(80, 24), replicas, ':', ...example, 'enter');
    expect([state.overlay, commands.length]).toEqual([null, 1]);
  });

  test('attach without an address takes the only cluster of this user, and never guesses', () => {
    const entry = (url: string) =>
      ({
        section: 'Running now',
        group: '',
        name: '',
        title: url,
        teaches: [],
        target: { type: 'cluster', url },
      }) as const;
    const attach = (isWhole: boolean, ...urls: readonly string[]) => {
      const state = stateAt(80, 24, { screen: 'home' });
      const home = { ...state.home, isLoaded: isWhole, entries: urls.map(entry) };
      return press({ ...state, home }, { ...facts, ownsProcesses: false }, ':', ...'attach', 'enter');
    };
    expect(attach(true, 'ws://one').commands).toEqual([{ type: 'open', to: { type: 'cluster', url: 'ws://one' } }]);
    expect(attach(true, 'ws://one', 'ws://two').commands).toEqual([]);
    const { overlay } = attach(true).state;
    expect(overlay?.type === 'input' && overlay.problem).toBe('You have no other cluster running.');
  });
});

test('every page says first how to leave it', () => {
  for (const key of ['enter', 'y', 'i', 'B']) {
    const { state } = press(stateAt(80, 24, { selected: [...facts.cluster.nodes.keys()][0] ?? null }), facts, key);
    expect(state.overlay).not.toBeNull();
    expect(plain(footerRows(state, facts))[0]).toMatch(/^ Esc close /);
  }
});
