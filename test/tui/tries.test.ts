/** The things to try of the presets, followed word for word by keys in a simulated cluster. */
// @module-tag slow
import { stripVTControlCharacters } from 'node:util';
import { describe, expect, onTestFinished, test } from 'vitest';
import { presetsWithTries } from '../../src/cli/basics/main-presets.js';
import { createMachine } from '../../src/protocols/machines.js';
import { createSimulatedSession } from '../../src/sim/simulated-session.js';
import { feedOptionsByKind, RecordFeed } from '../../src/timeline/feed.js';
import { currentLayout, footerRowsFor } from '../../src/tui/panes/layout.js';
import { selectionOf } from '../../src/tui/state/selected-message.js';
import { type ClusterView, isAlive, type NodeView } from '../../src/views/trace/node-view.js';
import { nodeOf, nodesOf } from '../../src/tui/state/facts.js';
import { initialState } from '../../src/tui/state/state.js';
import { tryLineOf, tryTextOf } from '../../src/tui/state/tries.js';
import { Store } from '../../src/tui/store.js';
import { testSeeds } from '../seeds.js';
import { footerRows, presetPlace, presetWith, widthOf } from './scene.js';

const entries = presetsWithTries.map((preset) => ({
  ...{ section: 'Run' as const, group: '', title: '', teaches: [], target: presetPlace(preset.name) },
  ...preset,
}));

async function openRun(name: string, seed = 1, mayControl = true, set: readonly string[] = []) {
  const preset = { ...(await presetWith(name, set)), seed };
  const store = new Store({
    initialState: initialState({ entries, columns: 80, rows: 24, nowMs: 0 }),
    now: () => 0,
    runCommand: (command) => void (command.type === 'request' && session.request(command.request)),
    paint: () => {},
  });
  onTestFinished(() => store.close());
  const feed = new RecordFeed(
    store.onRecordsFolded,
    (error) => expect.fail(String(error)),
    feedOptionsByKind.simulated,
  );
  store.showRun(feed, { kind: 'live', mayControl, ownsProcesses: true, endReason: null });
  let nowMs = 0;
  let wakeUp: { readonly atMs: number; readonly call: () => void } | null = null;
  const after = (ms: number, call: () => void): (() => void) => {
    wakeUp = { atMs: nowMs + Math.max(1, ms), call };
    return () => {
      wakeUp = null;
    };
  };
  const wallClock = { nowMs: () => nowMs, after };
  const session = createSimulatedSession({
    preset,
    seed,
    createMachine,
    wallClock,
    isRunning: true,
  });
  session.subscribe((records) => {
    feed.addRecords(records);
  });
  store.dispatch({ type: 'opened' });
  const press = (...names: readonly string[]): void => {
    for (const name of names) store.handleKeyPresses([{ type: 'key', name, text: name.length === 1 ? name : null }]);
  };
  const footer = (): readonly string[] =>
    footerRows(store.state, store.facts).map((row) => stripVTControlCharacters(row));
  const hand = {
    store,
    press,
    footer,
    type: (key: string, text: string): void => press(key, ...text, 'enter'),
    async wait(ms = 40_000): Promise<void> {
      for (const endMs = nowMs + ms; wakeUp !== null && wakeUp.atMs < endMs; ) {
        const { atMs, call } = wakeUp;
        [nowMs, wakeUp] = [atMs, null];
        call();
      }
      do await new Promise(setImmediate);
      while (feed.timeline.total < feed.receivedCount);
      store.refreshScreen();
    },
    /** Presses the key until the condition holds. */
    async pressUntil(key: string, holds: (cluster: ClusterView) => boolean): Promise<void> {
      for (let presses = 0; presses < 40 && !holds(feed.cluster); presses++) {
        press(key);
        await hand.wait(0);
      }
      expect(holds(feed.cluster)).toBe(true);
    },
    selectAccept: (key: string, receiver: string): Promise<void> =>
      hand.pressUntil(key, () =>
        new RegExp(` to ${receiver}: accept `).test(selectionOf(store.state, store.facts).message?.text ?? ''),
      ),
    /** Presses Down, and then Up, until the node is selected. */
    select(label: string): void {
      const isNamed = (): boolean => nodeOf(store.facts, store.state.selected)?.label === label;
      for (let presses = 0; presses < 60 && !isNamed(); presses++) press(presses < 20 ? 'down' : 'up');
      expect(isNamed()).toBe(true);
    },
    kill(label: string): void {
      hand.select(label);
      press('X');
    },
    leader: (): string => feed.cluster.nodes.get(feed.cluster.leader ?? expect.fail('no leader'))?.label ?? '',
  };
  // A preset with planned faults is watched from its start.
  await hand.wait(preset.events.length > 0 ? 0 : undefined);
  return hand;
}

type Hand = Awaited<ReturnType<typeof openRun>>;
type Deed = (hand: Hand) => unknown;

const all =
  (...deeds: readonly Deed[]): Deed =>
  async (hand) => {
    for (const deed of deeds) {
      await deed(hand);
      await hand.wait(0);
    }
  };
const keys =
  (...names: readonly string[]): Deed =>
  (hand) =>
    hand.press(...names);
const propose =
  (value: string): Deed =>
  (hand) =>
    hand.type('p', value);
const command =
  (text: string): Deed =>
  (hand) =>
    hand.type(':', text);
const kill =
  (label: string): Deed =>
  (hand) =>
    hand.kill(label);
const wait: Deed = (hand) => hand.wait();
const stepUntil =
  (holds: (node: NodeView) => boolean): Deed =>
  (hand) =>
    hand.pressUntil('right', ({ nodes }) => [...nodes.values()].some(holds));
const stepToPhase2 = stepUntil(({ ballotPhase }) => ballotPhase === 'accepting');
const accept =
  (key: string, receiver: string): Deed =>
  (hand) =>
    hand.selectAccept(key, receiver);
const killLeader: Deed = (hand) => hand.kill(hand.leader());

/** For each thing to try: a part of its text, what that says to do, and something similar that must not count. */
const deeds: { readonly [preset: string]: readonly (readonly [text: string, right: Deed, wrong: Deed])[] } = {
  run: [
    ['Propose a value (p)', propose('7'), keys('d')],
    ['Go Down to a1, kill it (X), and propose (p)', all(kill('a1'), propose('8')), all(kill('l2'), propose('8'))],
    ['Restart a1 (r)', keys('r'), all(kill('l2'), keys('r'))],
    [
      '(Z), propose (p), and step (Right) until a1 has voted',
      all(
        keys('Z'),
        propose('9'),
        stepUntil((node) => node.acceptedProposal !== null),
      ),
      propose('9'),
    ],
    ['Kill a1 (X), restart it (r), and go on (Z)', all(keys('X'), keys('r'), keys('Z')), keys('Z')],
  ],
  run2: [
    ['open a decree (d)', keys('d'), kill('p0')],
    [
      '(Z), propose tea (p), and step (Right) until phase 2',
      all(keys('Z'), propose('tea'), stepToPhase2),
      propose('tea'),
    ],
    [
      'Down to the accept for a3, and deliver it (Enter)',
      all(accept('down', 'a3'), keys('enter')),
      all(accept('down', 'a4'), keys('enter')),
    ],
    ['(Backspace, twice)', all(keys('backspace'), keys('backspace')), keys('backspace')],
    ['proposer (X). Then go Down to a5, and kill it', all(keys('X'), kill('a5')), kill('a5')],
    ['Propose milk (p), and go on (Z)', all(propose('milk'), keys('Z'), wait), keys('Z')],
    ['(L 30), open a decree (d)', all((hand) => hand.type('L', '30'), keys('d'), wait, wait), keys('d')],
  ],
  run3: [
    ['Go Down to a1, kill it (X), and propose (p)', all(kill('a1'), propose('7')), all(kill('a2'), propose('7'))],
    ['Select a2, kill it too (X), and propose (p)', all(kill('a2'), propose('8')), propose('8')],
    ['Restart a2 (r)', keys('r'), all(kill('l4'), keys('r'))],
    [
      '(Z), propose (p), and step (Right) until p0 is in phase 2',
      all(keys('Z'), propose('9'), stepToPhase2),
      all(keys('Z'), propose('9')),
    ],
    [
      'Up to the accept for a2, drop it (Backspace), and step (Right)',
      all(accept('up', 'a2'), keys('backspace'), keys('right')),
      keys('right'),
    ],
    ['Go on (Z)', keys('Z'), keys('right')],
  ],
  multicast: [
    ['Propose (p)', propose('tea'), all(kill('l1'), propose('tea'))],
    [
      'Select the LEADER (Up, Down), kill it (X)',
      killLeader,
      (hand) => hand.kill(hand.leader() === 'p1' ? 'p2' : 'p1'),
    ],
    ['Go Down to l2, kill it (X), and propose (p)', all(kill('l2'), propose('milk')), kill('l2')],
    ['Restart l2 (r)', keys('r'), all(kill('l1'), keys('r'))],
  ],
  replicas: [
    [
      '"put B 1" (p). When it is answered, propose "get B"',
      all(propose('put B 1'), wait, propose('get B')),
      propose('get B'),
    ],
    [
      'Select the LEADER (Up, Down), kill it (X)',
      killLeader,
      (hand) => hand.kill(hand.leader() === 'r2' ? 'r1' : 'r2'),
    ],
    ['"put B 2" (p)', propose('put B 2'), propose('put C 2')],
    ['Restart the old leader (r)', keys('r'), all(kill('c3'), keys('r'))],
    [
      '(Z), propose "put B 3" (p), step (Right) until accepts wait',
      all(keys('Z'), propose('put B 3'), (hand) =>
        hand.pressUntil(
          'right',
          ({ typedCommand }) => typedCommand?.operation === 'put B 3' && typedCommand.slot !== null,
        ),
      ),
      propose('put B 3'),
    ],
    [
      '(Up, Down), and deliver it (Enter)',
      all(keys('g'), accept('down', 'r.'), keys('enter')),
      all(keys('g'), accept('down', 'r.'), keys('backspace')),
    ],
    ['(Backspace), and kill the LEADER (X)', all(keys('backspace'), keys('X')), keys('X')],
    ['Go on (Z)', keys('Z'), keys('r')],
  ],
  'slow-followers': [
    ['Watch c3', wait, keys('Z')],
    ['Propose "put B 1" (p)', propose('put B 1'), all(command('slow-disk r1 0'), propose('put B 1'))],
    [
      '":slow-disk r1 0", and propose "put B 2" (p)',
      all(command('slow-disk r1 0'), propose('put B 2')),
      propose('put B 2'),
    ],
    [
      'Go Down to r1, kill it (X), propose "put B 3" (p)',
      all(kill('r1'), propose('put B 3')),
      all(kill('r2'), propose('put B 3')),
    ],
  ],
};

describe.each(presetsWithTries)('$name', ({ name, tryPlan: { things } }) => {
  const steps = deeds[name] ?? [];
  const follow = async (count: number, seed: number): Promise<Hand> => {
    const hand = await openRun(name, seed);
    for (const [index, [, right]] of steps.slice(0, count).entries()) {
      expect(hand.store.state.tries?.index).toBe(index);
      const thing = things[index] ?? expect.fail('no thing');
      expect(hand.store.state.tries?.isResultDue, thing.text).toBe(thing.result !== undefined);
      await all(right, wait)(hand);
      expect(hand.store.state.tries?.tickedText).toBe(tryTextOf(thing));
    }
    expect(hand.store.state.tries?.index).toBe(count);
    return hand;
  };

  test('each text fits its line at 80 columns, and says what this test does', () => {
    expect(things.map(({ text }) => text)).toEqual(steps.map(([text]) => expect.stringContaining(text)));
    expect(things.filter((thing) => widthOf(` Try 1/9 ${tryTextOf(thing)}`) > 80)).toEqual([]);
  });

  test.each(testSeeds([2]))('following them ticks one after the other (seed %i)', async (seed) => {
    const { store } = await follow(steps.length, seed);
    expect(store.facts.verdict.state).toBe('holds');
  });

  const promising = [...things.keys()].filter(
    (index) => !['nothing is decided', undefined].includes(things[index]?.result?.text),
  );
  const killServers: Deed = (hand) => {
    const servers = nodesOf(hand.store.facts).filter(({ roles }) => !roles.includes('client'));
    for (const { label } of servers.filter(isAlive)) hand.kill(label);
  };

  test.each(promising)('number %i states no result without a quorum, or without a network', async (index) => {
    for (const fault of [killServers, (hand: Hand) => hand.type('L', '100')]) {
      const hand = await follow(index, 1);
      await all(fault)(hand);
      const afterTick = tryLineOf(hand.store.state.tries ?? expect.fail('no line'), Infinity);
      expect(afterTick.text).toBe(`${things[index]?.text}.`);
    }
  });

  test.each([...steps.keys()])('something else does not tick number %i', async (index) => {
    const hand = await follow(index, 1);
    await all(steps[index]?.[2] ?? expect.fail('no step'), wait)(hand);
    expect(hand.store.state.tries?.index).toBeLessThanOrEqual(index);
  });
});

test.each([
  ['run', 'nodes.acceptors=3', [0]],
  ['run', 'nodes.learners=3', [0, 1, 2, 3, 4]],
  ['run2', 'nodes.proposers=1', [6]],
  ['run2', 'nodes.proposers=2 nodes.acceptors=4', [0, 6]],
  ['run3', 'nodes.acceptors=5', []],
  ['run3', 'nodes.acceptors=2 nodes.learners=2', []],
  ['run3', 'nodes.learners=5', [0, 1, 2, 3, 4, 5]],
  ['run3', 'loss=10%', [0, 1, 2]],
  ['run3', 'partition=[[1],[2,3]]', []],
  ['slow-followers', 'nodes.replicas=5', []],
  ['multicast', 'nodes.acceptors=5', [0, 1, 2, 3]],
  ['multicast', 'nodes.acceptors=1', []],
  ['multicast', 'nodes.proposers=1', [0, 2, 3]],
  ['multicast', 'nodes.learners=1', [1]],
  ['replicas', 'nodes.replicas=2', [0]],
  ['replicas', 'nodes.replicas=5', [0, 1, 3]],
])('%s with %s offers only %j, and these work', async (name, set, numbers) => {
  const hand = await openRun(name, 2, true, set.split(' '));
  const { things = [] } = presetsWithTries.find((each) => each.name === name)?.tryPlan ?? {};
  expect((hand.store.state.tries?.things ?? []).map((thing) => things.indexOf(thing))).toEqual(numbers);
  for (const number of numbers) await all(deeds[name]?.[number]?.[1] ?? expect.fail('no step'), wait)(hand);
  expect(hand.store.state.tries?.index ?? 0).toBe(numbers.length);
});

describe('the line', () => {
  test('shows its tick, and then the next thing', async () => {
    const hand = await openRun('run');
    expect(hand.footer()[0]).toMatch(/^ Try 1\/\d Propose a value .* J skip {2}T hide$/);
    await all(propose('7'), wait)(hand);
    expect(hand.footer()[0]).toMatch(/^ {3}✓ 1\/\d Propose a value/);
    hand.store.dispatch({ type: 'tick', nowMs: 3_000 });
    expect(hand.footer()[0]).toMatch(/^ Try 2\/\d Go Down to a1/);
    hand.press('J');
    expect(hand.footer()[0]).toMatch(/^ Try 3\/\d Restart a1/);
  });

  test.each([
    ['replicas', ['J', 'J'], 'r1', 'r2', 'two of three replicas are enough'],
    ['run3', [], 'a1', 'a2', 'two votes suffice'],
  ])('of %s states its result only while a majority is up', async (name, skips, first, second, result) => {
    const hand = await openRun(name);
    await all(keys(...skips), kill(first))(hand);
    expect(hand.footer()[0]).toContain(result);
    await all(kill(second), propose('put B 2'), wait)(hand);
    expect(hand.footer()[0]).toMatch(/^ Try .* \(p\)\. /);
    await all(keys('r'))(hand);
    expect(hand.footer()[0]).toContain(result);
  });

  test('does not say that nothing is decided while a majority would be left', async () => {
    const hand = await openRun('run3');
    hand.press('J');
    expect(hand.footer()[0]).toContain('Select a2, kill it too (X), and propose (p).');
  });

  test('is hidden by T, and neither that nor a prompt moves the picture', async () => {
    const { store, press, footer } = await openRun('run3');
    const picture = () => currentLayout(store.state, store.facts).nodePaneRows;
    const before = picture();
    for (const [key, rows] of [
      ['T', 1],
      ['T', 2],
      ['p', 3],
      ['esc', 2],
    ] as const) {
      press(key);
      expect([footer().length, footerRowsFor(store.state), picture()]).toEqual([rows, rows, before]);
    }
  });

  test('stands above the keys of the pause, which fit 80 columns', async () => {
    const hand = await openRun('run3');
    expect(hand.footer()[1]).toMatch(/X kill p0 .* ↑↓ select .* Z pause .* help$/);
    await all(keys('Z'), propose('9'), stepToPhase2)(hand);
    expect(hand.footer()[1]).toMatch(/l loss {2}↑↓ select {2}→ step {2}Z go .* help$/);
    await hand.selectAccept('down', 'a2');
    expect(hand.footer()[1]).toMatch(
      /^ p propose {2}X kill p0 {2}l loss {2}Enter deliver {2}⌫ drop {2}→ step {2}Z go +\? help$/,
    );
  });

  test('says when the user has stepped too far, and offers the experiment again', async () => {
    const hand = await openRun('run2');
    await all(keys('J', 'Z'), propose('tea'), stepToPhase2, keys('right'))(hand);
    expect(hand.footer()[0]).toMatch(/^ Missed .* Go on \(Z\)/);
    await all(keys('Z'), wait)(hand);
    expect(hand.footer()[0]).toMatch(/^ Try 2\/\d Pause \(Z\), propose tea/);
    await all(keys('Z'), propose('tea'), stepToPhase2)(hand);
    expect(hand.store.state.tries).toMatchObject({ index: 2, isMissed: false });
  });

  test('is not shown to somebody who can only watch', async () => {
    expect((await openRun('run', 1, false)).footer().join()).not.toContain('Try');
  });
});
