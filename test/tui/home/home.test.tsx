/** The home screen: its entries at every terminal size, its keys, and the search for an entry by words. */
import { renderToString } from 'ink';
import { describe, expect, test } from 'vitest';
import { builtInEntries } from '../../../src/cli/dashboard/home-entries.js';
import { listPresets } from '../../../src/preset/list.js';
import { unicodeGlyphs } from '../../../src/tui/terminal/look.js';
import {
  shellCommandOf,
  chosenEntry,
  withHomeFilter,
  type Home,
  type HomeEntry,
  createHome,
  moveChosenEntry,
  shownEntries,
  chooseNextSection,
  withoutHomeFilter,
  withHomeEntries,
} from '../../../src/tui/state/menu.js';
import { HomeScreen } from '../../../src/tui/screens/home.js';
import { adjacentTarget } from '../../../src/tui/keys/run-keys.js';
import { stylePattern, widthOf } from '../../../src/tui/terminal/width.js';

const presets = await listPresets('presets');
const recording: HomeEntry = {
  section: 'Recordings',
  group: '',
  name: '',
  title: 'run2, today 14:02',
  teaches: ['Three proposers'],
  target: { type: 'recording', file: 'a b.ndjson' },
};
const home = withHomeEntries(createHome([]), [recording, ...builtInEntries(presets)]);

const draw = (shown: Home, columns: number, rows: number): readonly string[] =>
  renderToString(<HomeScreen home={shown} columns={columns} rows={rows} glyphs={unicodeGlyphs} />, { columns })
    .split('\n')
    .map((row) => row.replace(stylePattern, ''));

const chosenName = (shown: Home): string | undefined => {
  const entry = chosenEntry(shown);
  return entry?.name === '' ? entry.title : entry?.name;
};

describe('the screen', () => {
  test.each([
    [40, 9],
    [80, 23],
    [120, 35],
    [160, 47],
  ])('at %i x %i is filled exactly, and the selected line is always visible', (columns, rows) => {
    const step = process.env.PAXOS_TUI_LONG === undefined ? 5 : 1;
    for (let chosenIndex = shownEntries(home).length - 1; chosenIndex >= 0; chosenIndex -= step) {
      const frame = draw({ ...home, chosenIndex }, columns, rows);
      expect(frame.length).toBe(rows);
      expect(Math.max(...frame.map(widthOf))).toBeLessThanOrEqual(columns);
      expect(frame.filter((row) => row.slice(0, 16).includes('›')).length).toBe(1);
    }
  });

  test('shows the full name and the shell command of each preset', () => {
    for (const { name } of presets) {
      const text = draw(withHomeFilter(home, name), 80, 23).join('\n');
      expect(text).toMatch(new RegExp(`› ${name} `));
      expect(text).toContain(`paxos-tui ${name}`);
    }
  });

  test('aligns the titles of a group, and draws a line in its heading', () => {
    const rows = draw(chooseNextSection(home, 1), 160, 47);
    const columnOf = (title: string) => rows.find((row) => row.includes(title))?.indexOf(title) ?? NaN;
    expect(columnOf('Replica 0 fails after')).toBe(columnOf('A hole in the log'));
    expect(rows.join('\n')).toMatch(/─ atomic broadcast over multicast ─+ /);
  });

  test('details that do not fit end with an ellipsis, above the command for a shell', () => {
    const long = createHome([{ ...recording, teaches: ['Three proposers. '.repeat(200)] }]);
    for (const columns of [80, 160])
      expect(draw(long, columns, 23).join('\n')).toMatch(/…[\s│]+In a shell: paxos-tui replay 'a b.ndjson'/);
  });

  test('an entry without a name is found by the beginning of its title', () => {
    expect(chosenName(withHomeFilter(home, 'run2, t'))).toBe('run2, today 14:02');
    expect(chosenName(withHomeFilter(home, 'case 2'))).toMatch(/^Case 2/);
  });

  test('a collapsed section has one line that summarises its entries', () => {
    const text = draw(home, 160, 47).join('\n');
    expect(text).toMatch(/Run +30 clusters: run, run2, run3/);
    expect(text).toMatch(/Recordings +run2, today 14:02/);
    expect(draw(createHome([]), 80, 23).join('\n')).toMatch(/Recordings +searching \.\.\./);
    expect(draw({ ...createHome([]), isLoaded: true }, 80, 23).join('\n')).toMatch(
      /Recordings +none yet: press W during a run/,
    );
  });
});

describe('moving', () => {
  test('reaches the last line, and Tab cycles through the sections', () => {
    expect(chosenName(moveChosenEntry(home, 'end', 1))).toBe('run2, today 14:02');
    const sections = [1, 2, 3, 4].map((steps) => {
      let now = home;
      for (let step = 0; step < steps; step++) now = chooseNextSection(now, 1);
      return chosenEntry(now)?.section;
    });
    expect(sections).toEqual(['Run', 'Play by hand', 'Recordings', 'Learn']);
    expect(chosenEntry(chooseNextSection(home, -1))?.section).toBe('Recordings');
  });

  test('the selection stays when entries are added, and when the filter is cleared', () => {
    const onRun3 = withHomeFilter(home, 'run3');
    expect(chosenName(withoutHomeFilter(onRun3))).toBe('run3');
    const later = withHomeEntries(chooseNextSection(home, 1), [...home.entries, { ...recording, section: 'Learn' }]);
    expect(chosenName(later)).toBe('run');
  });
});

describe('the search', () => {
  test('prefers a whole name or a prefix of a name to other matches', () => {
    expect(chosenName(withHomeFilter(home, 'run2'))).toBe('run2');
    expect(chosenName(withHomeFilter(home, 'skip'))).toBe('skip-slot');
    expect(chosenName(withHomeFilter(home, 'a b.ndjson'))).toBe('run2, today 14:02');
  });

  test('matches all words in any position, and lists no entry twice', () => {
    const found = shownEntries(withHomeFilter(home, 'duel'));
    expect(found.filter(({ name }) => name === 'duel')).toHaveLength(1);
    expect(shownEntries(withHomeFilter(home, 'leader hole')).map(({ name }) => name)).toContain('skip-slot');
    const first = withHomeFilter(createHome(home.entries), 'qwertz');
    expect(draw(first, 80, 23).join('\n')).toContain('Searching for "qwertz" ...');
    expect(draw(withHomeEntries(first, home.entries), 80, 23).join('\n')).toContain('Nothing matches your search.');
  });
});

test('each target has a shell command', () => {
  expect(shellCommandOf({ type: 'play', scenario: null })).toBe('paxos-tui play');
  expect(shellCommandOf(recording.target)).toBe("paxos-tui replay 'a b.ndjson'");
  expect(shellCommandOf({ type: 'preset', name: 'run2', isSimulated: true })).toBe('paxos-tui run2 --sim');
  const set = ['seed=6', 'loss=20%'];
  expect(shellCommandOf({ type: 'preset', name: 'run2', isSimulated: true, set })).toBe(
    'paxos-tui run2 --sim --seed 6 --set loss=20%',
  );
});

test('] and [ follow the order of the home screen, starting in the current section', () => {
  const run3 = { type: 'preset', name: 'run3', isSimulated: true } as const;
  const nextOf = (shown: Home, direction: 1 | -1 = 1) => adjacentTarget(shown, run3, direction);
  expect(nextOf(home)).toEqual({ ...run3, name: 'run2' });
  const inRun = chooseNextSection(home, 1);
  expect(nextOf(inRun)).toEqual({ ...run3, name: 'duel' });
  expect(nextOf(inRun, -1)).toEqual({ ...run3, name: 'run2' });
  // The preset `stress` is not in the Learn section, so its neighbour comes from the list of all presets.
  expect(adjacentTarget(home, { ...run3, name: 'stress' }, 1)).toEqual({ ...run3, name: 'join' });
});
