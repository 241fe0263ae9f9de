/** Presses each key that the footer offers, in many states of the five presets. None may be refused. */
import { expect, test } from 'vitest';
import { keyRowOf, tryHints } from '../../src/tui/footer.js';
import { hasTryLine } from '../../src/tui/panes/layout.js';
import { nodesOf } from '../../src/tui/state/facts.js';
import { selectedMessage, waitingMessages } from '../../src/tui/state/selected-message.js';
import { viewerOf } from '../../src/tui/state/state.js';
import { seededRandom } from '../../src/faults/random.js';
import { repeatDescribe } from '../repeats.js';
import { testSeed } from '../seeds.js';
import { deedsOf, openRun, type User } from './try-user.js';

/** `pick(n)` is a seeded number below n. */
type Way = (user: User, pick: (count: number) => number) => Promise<void>;

const goBack: Way = (user, pick) => user.press(...Array.from({ length: 1 + pick(3) }, () => 'left'));

const atNode =
  (...keys: readonly string[]): Way =>
  async (user, pick) => {
    await user.press(...Array.from({ length: pick(nodesOf(user.store.facts).length) }, () => 'down'), ...keys);
    await user.wait(pick(2_000));
  };

/** Pauses the cluster when a new request has messages on their way, and selects one. `fault` hits its receiver. */
const atMessage =
  (fault: string | null): Way =>
  async (user, pick) => {
    const { store } = user;
    await user.press('Z');
    await user.type('p', store.facts.cluster.protocol === 'log' ? 'put a 1' : 'tea');
    for (let steps = pick(4); steps > 0 && offered(user).includes('right'); steps--) await user.press('right');
    const waiting = waitingMessages(store.facts);
    const flight = waiting[pick(waiting.length)];
    if (flight === undefined) return;
    if (fault !== null) await user.type(':', `${fault} ${flight.to}`);
    const isThere = () => selectedMessage(store.state, store.facts)?.to === flight.to;
    for (let presses = 0; presses < 100 && !isThere(); presses++) await user.press('down');
  };

const branch: Way = async (user, pick) => {
  await goBack(user, pick);
  await user.press('A');
};

const filter =
  (pane: string, text: string): Way =>
  async (user) => {
    await user.press(pane);
    await user.type('f', text);
  };

const ways: { readonly [state: string]: Way } = {
  running: async () => {},
  paused: (user) => user.press('Z'),
  'in the past': goBack,
  'in a branch': branch,
  'in the comparison': async (user, pick) => {
    await branch(user, pick);
    await user.press('V');
  },
  replayed: (user) => user.replay(),
  'replayed, in the past': async (user, pick) => {
    await user.replay();
    await goBack(user, pick);
  },
  'with a filter': filter('2', 'slot|decide'),
  'with a filter that leaves no message': filter('3', 'zzz'),
  'with a filter that leaves no slot': filter('4', 'zzz'),
  'with a dead node': atNode('X'),
  'with a paused node': atNode('z'),
  'with a wiped node': atNode('X', 'R', 'y'),
  'with a waiting message': atMessage(null),
  'with a message for a paused node': atMessage('pause'),
  'with a message for a dead node': atMessage('kill'),
};

function offered({ store: { state, facts } }: User): readonly string[] {
  const hints = [...keyRowOf({ ...state, notice: null }, facts), ...(hasTryLine(state) ? tryHints(state) : [])];
  return hints.filter(({ isFaint }) => !isFaint).map(({ name }) => name);
}

async function reach(preset: string, way: Way, seed: number, [columns, rows]: readonly [number, number]) {
  const random = seededRandom(seed);
  const pick = (count: number) => random.between(0, Math.max(0, count - 1));
  const user = await openRun(preset, { seed, isEarly: true, isWhole: true, columns, rows });
  await user.wait(1_500 + pick(6_000));
  await way(user, pick);
  user.store.dispatch({ type: 'tick', nowMs: 60_000 });
  return user;
}

const sizes = [
  [80, 24],
  [120, 36],
] as const;

repeatDescribe(['run3', 'run', 'run2', 'replicas', 'multicast'])('each offered key works in %s', (preset) => {
  test.each(Object.entries(ways))('%s', async (name, way) => {
    const seed = testSeed(1);
    const refusals: string[] = [];
    const pressed = new Set<string>();
    for (const size of sizes) {
      const first = await reach(preset, way, seed, size);
      const keys = offered(first);
      first.store.close();
      if (name === 'in the past') expect(keys).toContain('A');
      if (name.startsWith('replayed')) expect(keys).toEqual(expect.arrayContaining(['m', 'left']));
      for (const key of keys.filter((each) => !pressed.has(each))) {
        pressed.add(key);
        const user = await reach(preset, way, seed, size);
        await user.press(key);
        const { notice } = user.store.state;
        // Only the step itself can show that the pending timers change nothing.
        const isIdleStep = notice?.text.startsWith('nothing waits: only heartbeats and retries passed') === true;
        if (notice !== null && notice.tone !== 'info' && !isIdleStep)
          refusals.push(`${key} at ${size[0]}: ${notice.text}`);
        user.store.close();
      }
    }
    const user = await reach(preset, way, seed, sizes[0]);
    // Nodes and messages are selected on the picture.
    if (viewerOf(user.store.state) !== null) await user.press('0');
    const row = hasTryLine(user.store.state) ? user.row() : '';
    await deedsOf(row)[0]?.run(user);
    if (user.store.state.notice?.tone === 'warning') refusals.push(`${row}: ${user.store.state.notice.text}`);
    expect(pressed.size).toBeGreaterThan(3);
    expect(refusals).toEqual([]);
  });
});
