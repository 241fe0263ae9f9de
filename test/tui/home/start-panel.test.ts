/** The start panel: its keys, its picture at every size, and the run that it opens. */
import { stripVTControlCharacters } from 'node:util';
import { describe, expect, onTestFinished, test } from 'vitest';
import { defaultOptions, type RunOptions } from '../../../src/cli/basics/run-options.js';
import { createTargetOpener } from '../../../src/cli/dashboard/dashboard-targets.js';
import { builtInEntries } from '../../../src/cli/dashboard/home-entries.js';
import { sketchPresets } from '../../../src/cli/dashboard/preset-sketches.js';
import { listPresets } from '../../../src/preset/list.js';
import { parseCommand } from '../../../src/tui/keys/command-line.js';
import { previewLines } from '../../../src/tui/screens/home-preview.js';
import { startPanelRows } from '../../../src/tui/screens/home-start-panel.js';
import { createStartPanel, targetOfPanel } from '../../../src/tui/state/start-panel.js';
import { homePainter } from '../../../src/tui/screens/home.js';
import { type HomeEntry, type HomeTarget, shellCommandOf } from '../../../src/tui/state/menu.js';
import { initialState } from '../../../src/tui/state/state.js';
import { Store } from '../../../src/tui/store.js';
import { widthOf } from '../../../src/tui/terminal/width.js';
import { repeatTest } from '../../repeats.js';
import { installation } from '../guided-run.js';
import { footerRows, headerRows, presetPlace } from '../scene.js';
import { openDashboardOn } from '../simulated-dashboard.js';

const presets = await listPresets('presets');
const ownFile: HomeEntry = {
  ...{ section: 'Saved here', group: '', name: '', title: 'mine', teaches: [] },
  target: presetPlace('mój plik.yaml'),
};
const entries = [...builtInEntries(presets, await sketchPresets(presets, { presetsFolder: 'presets' })), ownFile];

function openPanel(name: string) {
  const opened: HomeTarget[] = [];
  const store = new Store({
    initialState: initialState({ entries, columns: 80, rows: 24, nowMs: 0 }),
    now: () => 0,
    runCommand: (command) => void (command.type === 'open' && opened.push(command.to)),
    paint: () => {},
  });
  onTestFinished(() => store.close());
  const entry = entries.find(({ target }) => 'name' in target && target.name === name) ?? expect.fail(name);
  store.dispatch({ type: 'choose-entry', entry });
  const press = (keys: string): void =>
    store.handleKeyPresses(keys.split(' ').map((key) => ({ type: 'key', name: key, text: null })));
  const draw = (columns = 80, rows = 23): readonly string[] =>
    homePainter(store.state.home, { columns, rows })(() => null).map((row) => stripVTControlCharacters(row));
  press('o');
  return { store, opened, press, draw };
}

const everything = 'right down right down right down right down left down right down right';

describe('the command', () => {
  const commands = [
    ['run3', 'left', 'run3'],
    ['run3', 'down right right up up up right', 'run3 --set nodes.acceptors=5 --paused'],
    ['replicas', 'left left left down right up up right', 'replicas --sim --set nodes.replicas=1 --set loss=5%'],
    ['multicast', 'down left left', 'multicast --set nodes.acceptors=2'],
    ['message-loss', 'down left left', 'message-loss --set loss=0%'],
    ['minority', 'right', 'minority --pace fast'],
    ['examples/raft.mjs', 'right', 'examples/raft.mjs --set loss=5%'],
    ['mój plik.yaml', 'right', "'mój plik.yaml' --pace slow"],
  ];

  test.each(commands)('%s after %s is shown, and Enter opens the same', (name, keys, command) => {
    const { opened, press, draw } = openPanel(name);
    press(keys);
    expect(draw().map((row) => row.trim())).toContain(`$ paxos-tui ${command}`);
    press('enter');
    expect(opened.map(shellCommandOf)).toEqual([`paxos-tui ${command}`]);
  });

  test.each(commands)('%s after %s can be typed after ":start"', (_name, _keys, command) => {
    const { store } = openPanel('run');
    const parsed = parseCommand(`start ${command}`, store.state, store.facts);
    const [open] = (parsed.ok && parsed.effect?.(store.state, store.facts).commands) || [];
    expect(open?.type === 'open' && shellCommandOf(open.to)).toBe(`paxos-tui ${command}`);
  });
});

describe('the screen', () => {
  test('tells the quorum, and the footer has the keys', () => {
    const { store, press, draw } = openPanel('run3');
    press('down right');
    expect(draw().join('\n')).toMatch(/› acceptors +‹ 4 › +a quorum is 3/);
    expect(stripVTControlCharacters(footerRows(store.state, store.facts).join())).toMatch(
      /^ Enter start {2}↑↓ select {2}←→ change {2}Esc back/,
    );
  });

  test.each([
    [40, 9],
    [80, 23],
    [120, 35],
    [200, 49],
  ])('at %i x %i is filled exactly, with the selected setting and the whole command', (columns, rows) => {
    const { opened, press, draw } = openPanel('run2');
    press(everything);
    const frame = draw(columns, rows);
    expect([frame.length, frame.filter((row) => widthOf(row) > columns)]).toEqual([rows, []]);
    expect(frame.join('\n')).toMatch(/› run on +‹ the simulator ›/);
    const shown = frame.slice(frame.findIndex((row) => row.includes('$ '))).map((row) => row.replace(/.*[│╯]/, ''));
    press('enter');
    expect(shown.join(' ').replaceAll('\\', '').replace(/ +/g, ' ').trim()).toBe(`$ ${opened.map(shellCommandOf)}`);
  });

  test('says why a story keeps its nodes', () => {
    expect(openPanel('crash-phase-1').draw().join()).toContain('story needs its own nodes');
    expect(openPanel('duel').draw().join()).not.toContain('story needs its own nodes');
  });

  test('Esc returns to the list, and the help returns to the panel', () => {
    const { store, opened, press } = openPanel('run3');
    press('right ? esc');
    expect(store.state.home.startPanel).not.toBeNull();
    press('esc');
    expect([store.state.home.startPanel, opened]).toEqual([null, []]);
  });

  test('a lesson has no options', () => {
    const { store } = openPanel('practice');
    expect([store.state.home.startPanel, store.state.notice?.tone]).toEqual([null, 'warning']);
  });
});

test.each<Partial<RunOptions>>([{}, { set: ['nodes.learners=4', 'loss=50%'], pace: 'fast' }])(
  'the run is the one that the panel shows, also in a dashboard with the options %j',
  async (options) => {
    const { opened, press } = openPanel('run3');
    press('down right right up up right up right enter');
    const { open } = createTargetOpener(null, { ...defaultOptions, ...options }, installation);
    const { store } = await openDashboardOn('run3', () => open(opened[0] ?? expect.fail('nothing was opened')));
    const { kind, cluster, pace } = store.facts;
    expect([kind, cluster.isPaused, cluster.lossRatio, pace]).toEqual(['simulated', true, 0, 'normal']);
    expect(cluster.preset?.configuration).toMatchObject({ acceptors: [1, 2, 3, 4, 5], learners: [6] });
    const wideHeader = (presetArguments: readonly string[]): string =>
      headerRows({ ...store.state, columns: 200, presetArguments }, store.facts, 2).join();
    expect(wideHeader(store.state.presetArguments)).not.toContain('three acceptors');
    expect(wideHeader([])).toContain('A resized run of 11 nodes');
  },
);

repeatTest([
  './my first cluster (copy) final version.yaml',
  "./Zoë's 東京 cluster, or Ann's.yaml",
  `./${'x'.repeat(70)}.yaml`,
])('the command for %s is whole again when a shell joins its lines', (name) => {
  const panel = createStartPanel(name, undefined);
  for (let columns = 30; columns <= 80; columns++) {
    const entry = { ...ownFile, target: targetOfPanel(panel) };
    const size = { columns, rows: 24 };
    for (const lines of [startPanelRows(panel, size), previewLines({ type: 'entry', entry }, size)]) {
      const rows = lines.map((row) => stripVTControlCharacters(row).trimEnd());
      const shown = rows
        .slice(rows.findIndex((row) => row.trimStart().startsWith('$ ')))
        .join('\n')
        .trim();
      // Within quotes, a backslash and a line break would be part of the name.
      const words = shown.replace(/'[^']*'|\\\n|\\'/g, (part) => (part === '\\\n' ? '' : part));
      expect(words.replaceAll("''", '')).toBe(`$ ${shellCommandOf(targetOfPanel(panel))}`.replaceAll("''", ''));
    }
  }
});
