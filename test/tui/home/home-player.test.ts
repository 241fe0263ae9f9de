/** The home screen plays the selected preset in the simulator. The test controls the clock. */
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { builtInEntries } from '../../../src/cli/dashboard/home-entries.js';
import { sketchPresets } from '../../../src/cli/dashboard/preset-sketches.js';
import { listPresets } from '../../../src/preset/list.js';
import type { Session } from '../../../src/schema/session.js';
import { entryToPlay, HomePlayer } from '../../../src/tui/screens/home-player.js';
import { homePainter } from '../../../src/tui/screens/home.js';
import { createHome, type HomeEntry, withChosenEntry } from '../../../src/tui/state/menu.js';
import { initialState, type State } from '../../../src/tui/state/state.js';
import { stylePattern, widthOf } from '../../../src/tui/terminal/width.js';

const presets = await listPresets('presets');
const entries = builtInEntries(presets, await sketchPresets(presets, { presetsFolder: 'presets' }));
const entryNamed = (name: string): HomeEntry => entries.find((entry) => entry.name === name) ?? expect.fail(name);
// Loads the simulator, which fake timers cannot wait for.
await (await entryNamed('run').simulate?.())?.close();

function createPlayer() {
  const sessions: Session[] = [];
  const counts = { paints: 0 };
  const player = new HomePlayer({
    now: () => performance.now(),
    paint: () => counts.paints++,
    onError: (error) => expect.fail(String(error)),
  });
  const follow = (name: string): HomeEntry => {
    const entry = entryNamed(name);
    const simulate = async (): Promise<Session> => {
      const session = (await entry.simulate?.()) ?? expect.fail(`${name} cannot be simulated`);
      sessions.push(session);
      return session;
    };
    player.follow({ ...entry, simulate });
    return entry;
  };
  const draw = (entry: HomeEntry, columns = 120, rows = 25): readonly string[] =>
    homePainter(withChosenEntry(createHome(entries), entry), { columns, rows })((each) => player.factsOf(each)).map(
      (row) => row.replace(stylePattern, ''),
    );
  return { player, sessions, counts, follow, draw };
}

async function pass(seconds: number): Promise<void> {
  for (let second = 0; second < seconds; second++) {
    await vi.advanceTimersByTimeAsync(1_000);
    await vi.dynamicImportSettled();
  }
}

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'setInterval', 'clearInterval', 'performance'] });
});
afterEach(() => {
  vi.useRealTimers();
});

describe('the player', () => {
  test('shows run3 from open to decided in each of three rounds, and then rests without a timer', {
    tags: 'slow',
  }, async () => {
    const { follow, draw, sessions } = createPlayer();
    const run3 = follow('run3');
    const states: string[] = [];
    for (let second = 0; second < 60 && vi.getTimerCount() > 0; second++) {
      await pass(1);
      const [state] = /OPEN|DECIDED/.exec(draw(run3).join('\n')) ?? [];
      if (state !== undefined && state !== states.at(-1)) states.push(state);
    }
    expect(states).toEqual(['OPEN', 'DECIDED', 'OPEN', 'DECIDED', 'OPEN', 'DECIDED']);
    expect(sessions.map(({ kind }) => kind)).toEqual(['simulated', 'simulated', 'simulated']);
    expect(vi.getTimerCount()).toBe(0);
    expect(draw(run3).join('\n')).not.toContain('stopped');
    follow('run3');
    expect(vi.getTimerCount()).toBe(0);
  });

  test('rests after a minute of a run that decides nothing', { tags: 'slow' }, async () => {
    createPlayer().follow('minority');
    await pass(62);
    expect(vi.getTimerCount()).toBe(0);
  });

  test('follows the selection, and starts nothing for an entry that is only passed', async () => {
    const { player, follow, sessions } = createPlayer();
    const run = follow('run');
    await pass(1);
    follow('run2');
    const replicas = follow('replicas');
    await pass(1);
    expect(sessions).toHaveLength(2);
    expect(player.factsOf(run)).toBeNull();
    expect(player.factsOf(replicas)?.cluster.preset?.name).toBe('replicas');
    player.follow(null);
    expect(vi.getTimerCount()).toBe(0);
  });

  test('closes a simulation that opens after the selection has moved on', async () => {
    const { player, counts } = createPlayer();
    const run = entryNamed('run');
    const simulate = async (): Promise<Session> => {
      player.follow(null);
      return (await run.simulate?.()) ?? expect.fail();
    };
    player.follow({ ...run, simulate });
    await pass(1);
    expect(counts.paints).toBe(0);
    expect(vi.getTimerCount()).toBe(0);
  });
});

test.each(['run', 'run2', 'run3', 'multicast', 'replicas'])(
  '%s fills the screen, labelled as simulated',
  { tags: 'slow' },
  async (name) => {
    const { player, follow, draw } = createPlayer();
    const entry = follow(name);
    await pass(3);
    for (const [columns, rows] of [
      [120, 25],
      [160, 47],
    ] as const) {
      const frame = draw(entry, columns, rows);
      expect(frame).toHaveLength(rows);
      expect(frame.slice(2).filter((row) => widthOf(row) !== columns)).toEqual([]);
      expect(frame.join('\n')).toMatch(
        /a simulated preview · Enter starts \d+ processes[\s\S]*\bc\d+\b[\s\S]*\$ paxos-tui/,
      );
    }
    player.follow(null);
  },
);

describe('what is played', () => {
  const stateAt = (columns: number, rows: number): State => initialState({ entries, columns, rows, nowMs: 0 });

  test('is run3 at first', () => {
    expect(entryToPlay(stateAt(120, 26))?.name).toBe('run3');
  });

  test.each<[string, State]>([
    ['in a narrow window', stateAt(80, 24)],
    ['in a low window', stateAt(160, 18)],
    ['during a run', { ...stateAt(120, 26), screen: 'run' }],
  ])('is nothing %s', (_, state) => {
    expect(entryToPlay(state)).toBeNull();
  });

  test('is never a protocol file', () => {
    const state = stateAt(160, 48);
    const file = entries.find(({ group }) => group === 'Protocols like your own') ?? expect.fail();
    expect(entryToPlay({ ...state, home: withChosenEntry(state.home, file) })).toBeNull();
  });
});
