/** The home screen: its entries at every terminal size, its keys, and the search for an entry by words. */
import { describe, expect, test } from 'vitest';
import { builtInEntries } from '../../../src/cli/dashboard/home-entries.js';
import { listPresets } from '../../../src/preset/list.js';
import { sketchPresets } from '../../../src/cli/dashboard/preset-sketches.js';
import {
  shellCommandOf,
  chosenEntry,
  withHomeFilter,
  type Home,
  type HomeEntry,
  createHome,
  homeRows,
  homeTabs,
  moveChosenEntry,
  toggleFolder,
  withChosenEntry,
  withTab,
  searchHome,
  chooseNextSection,
  withoutHomeFilter,
  withHomeEntries,
} from '../../../src/tui/state/menu.js';
import { homeItemAt, homePainter } from '../../../src/tui/screens/home.js';
import { adjacentTarget } from '../../../src/tui/keys/run-keys.js';
import { stylePattern, widthOf } from '../../../src/tui/terminal/width.js';
import { isLong } from '../../seeds.js';

const presets = await listPresets('presets');
const sketches = await sketchPresets(presets, { presetsFolder: 'presets' });
const recording: HomeEntry = {
  section: 'Recordings',
  group: '',
  name: '',
  title: 'run2, today 14:02',
  teaches: ['Three proposers'],
  target: { type: 'recording', file: 'a b.ndjson' },
};
const home = withHomeEntries(createHome(builtInEntries(presets)), [recording, ...builtInEntries(presets, sketches)]);

const draw = (shown: Home, columns: number, rows: number): readonly string[] =>
  homePainter(shown, { columns, rows })(() => null).map((row) => row.replace(stylePattern, ''));

const chosenName = (shown: Home): string | undefined => {
  const entry = chosenEntry(shown);
  return entry?.name === '' ? entry.title : entry?.name;
};

describe('the screen', () => {
  test.each([
    [40, 9],
    [80, 23],
    [100, 27],
    [160, 47],
  ])('at %i x %i is filled exactly, and the selected line is always visible', (columns, rows) => {
    const step = isLong ? 1 : 5;
    const entries = home.entries.filter((_, index) => index % step === 0).map((entry) => withChosenEntry(home, entry));
    const folder = moveChosenEntry(home, 'end', 1);
    for (const shown of [...entries, folder, withHomeFilter(home, 'leader')]) {
      const frame = draw(shown, columns, rows);
      expect(frame.length).toBe(rows);
      expect(Math.max(...frame.map(widthOf))).toBeLessThanOrEqual(columns);
      expect(frame.slice(2).filter((row) => !/[│╮╯]$/.test(row))).toEqual([]);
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

  test('opens on the five main presets and the demos, and every other preset is in one folder', () => {
    const rows = homeRows(home);
    const names = rows.flatMap((row) => (row.type === 'entry' ? row.entry.name : []));
    expect(names).toEqual(['run', 'run2', 'run3', 'multicast', 'replicas', 'adopt', 'failover']);
    expect(chosenName(home)).toBe('run3');
    const others = rows.flatMap((row) => (row.type === 'folder' ? row.entries.map(({ name }) => name) : []));
    expect([...names, ...others.filter(Boolean)].sort()).toEqual(presets.map(({ name }) => name).sort());
  });

  test.each([0, 1, 2, 3, 4])(
    'previews main preset %i at 80 columns with its nodes and things to try',
    (chosenIndex) => {
      const text = draw({ ...home, chosenIndex }, 80, 23).join('\n');
      expect(text).toMatch(/\d+ processes[\s\S]* client[\s\S]* c\d[\s\S]*Try this[\s\S]* 3\. /);
    },
  );

  test('a click finds the tab, the folder or the entry that is drawn there', () => {
    const size = { columns: 100, rows: 27 };
    const rows = draw(home, size.columns, size.rows);
    const at = (text: string) => {
      const row = rows.findIndex((line, index) => index > 0 && line.slice(0, 42).includes(text));
      return homeItemAt(home, size, { row, column: rows[row]?.indexOf(text) ?? -1 });
    };
    expect(homeTabs.map(at)).toEqual(homeTabs.map((tab) => ({ type: 'tab', tab })));
    expect(at('run3')).toMatchObject({ entry: { name: 'run3' } });
    expect(at('More multicast')).toMatchObject({ type: 'folder', name: 'More multicast runs' });
    expect(at('New to Paxos')).toEqual({ type: 'key', name: 't' });
    expect(at('broken Paxos')).toEqual({ type: 'key', name: 'b' });
    expect(at('╰')).toBeNull();
  });

  test.each([60, 100])('a click on the preview is one on its entry, at %i columns', (columns) => {
    const at = (row: number) => homeItemAt(home, { columns, rows: 27 }, { row, column: 55 });
    expect(at(22)).toMatchObject({ entry: chosenEntry(home) });
    expect(at(0)).toBeNull();
  });

  test('details that do not fit end with an ellipsis, above the command for a shell', () => {
    const long = withTab(createHome([{ ...recording, teaches: ['Three proposers. '.repeat(200)] }]), 'Recordings');
    for (const columns of [80, 160])
      expect(draw(long, columns, 23).join('\n')).toMatch(/…[\s│]+\$ paxos-tui replay 'a b.ndjson'/);
  });

  test('an entry without a name is found by the beginning of its title', () => {
    expect(chosenName(withHomeFilter(home, 'run2, t'))).toBe('run2, today 14:02');
    expect(chosenName(withHomeFilter(home, 'case 2'))).toMatch(/^Case 2/);
  });

  test('an empty tab says whether it is still being filled', () => {
    const empty = withTab(createHome([]), 'Recordings');
    expect(draw(empty, 80, 23).join('\n')).toContain('Searching ...');
    expect(draw({ ...empty, isLoaded: true }, 80, 23).join('\n')).toContain('Press W during a run');
  });
});

describe('moving', () => {
  test('Tab cycles through the tabs', () => {
    let now = home;
    const tabs = homeTabs.map(() => {
      now = chooseNextSection(now, 1);
      return now.tab;
    });
    expect(tabs).toEqual(['Learn', 'Break', 'Ask', 'Recordings', 'Run']);
    expect(chosenName(chooseNextSection(home, -1))).toBe('run2, today 14:02');
  });

  test('a folder opens on its first entry, and closes on itself', () => {
    const open = toggleFolder(home, 'More single decisions');
    expect(chosenName(open)).toBe('duel');
    const closed = toggleFolder(open, 'More single decisions');
    expect(homeRows(closed)[closed.chosenIndex]).toMatchObject({ name: 'More single decisions', isOpen: false });
  });

  test('the selection stays when entries are added, and when the filter is cleared', () => {
    const onRun3 = withHomeFilter(home, 'run3');
    expect(chosenName(withoutHomeFilter(onRun3))).toBe('run3');
    expect(chosenName(withoutHomeFilter(withHomeFilter(home, 'stress')))).toBe('stress');
    const later = withHomeEntries(home, [{ ...recording, section: 'Run' }, ...home.entries]);
    expect(chosenName(later)).toBe('run3');
  });
});

describe('the search', () => {
  test('prefers a whole name or a prefix of a name to other matches', () => {
    expect(chosenName(withHomeFilter(home, 'run2'))).toBe('run2');
    expect(chosenName(withHomeFilter(home, 'skip'))).toBe('skip-slot');
    expect(chosenName(withHomeFilter(home, 'a b.ndjson'))).toBe('run2, today 14:02');
  });

  test('matches all words in any position, and lists no entry twice', () => {
    const found = searchHome(withHomeFilter(home, 'duel')).entries;
    expect(found.filter(({ name }) => name === 'duel')).toHaveLength(1);
    expect(searchHome(withHomeFilter(home, 'leader hole')).entries.map(({ name }) => name)).toContain('skip-slot');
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
  expect(nextOf(home)).toEqual({ ...run3, name: 'multicast' });
  expect(nextOf(home, -1)).toEqual({ ...run3, name: 'run2' });
  expect(nextOf(withTab(home, 'Learn'))).toEqual({ ...run3, name: 'run2' });
  // The preset `stress` is not in the Learn section, so its neighbour comes from the list of all presets.
  expect(adjacentTarget(home, { ...run3, name: 'stress' }, 1)).toEqual({ ...run3, name: 'join' });
});
