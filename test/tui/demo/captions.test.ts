/**
 * How the screen stops at a caption, and goes on.
 *
 * @module-tag slow
 */
import { expect, test } from 'vitest';
import { recordedSession } from '../../../src/recording/session.js';
import type { TraceRecord } from '../../../src/schema/trace.js';
import { footerKeyAt } from '../../../src/tui/footer.js';
import { findFact } from '../../../src/views/trace/named-facts.js';
import { asCluster, sharedEventDemo, watch } from './audience.js';

async function atFirstCaption(options?: Parameters<typeof watch>[1]) {
  const demo = await watch('adopt', options);
  await demo.untilCaption(1);
  // A Space in the first second would count as one for the text before.
  await demo.wait(1_000);
  return demo;
}

test('the screen stops at the very event, for the reading time', async () => {
  const { store, records, wait, screen, isStopped } = await atFirstCaption();
  const event = findFact(records, { node: 'a3', verb: 'accepts', detail: 'tea' }, 0);
  const secondsLeft = () => Number(/^ 1\/4 (\d+)s /.exec(screen().at(-3) ?? '')?.[1]);
  expect(secondsLeft()).toBeGreaterThan(11);
  await wait(10_000);
  expect(secondsLeft()).toBeLessThan(4);
  expect([isStopped(), store.facts.events.total]).toEqual([true, event]);
  await wait(4_000);
  expect([isStopped(), store.facts.events.total]).toEqual([false, records.length]);
});

test.each(['space', 'enter'])('%s only ends the wait', async (key) => {
  const { store, type, isStopped } = await atFirstCaption();
  const { narration: _, nowMs: __, ...before } = store.state;
  await type(key);
  expect(isStopped()).toBe(false);
  expect(store.state).toMatchObject(before);
});

test.each(['down', '?', 'i', 'B', ':', 'left', 'left :', 'right', '>', 'left >', 's', '+'])(
  '"%s" keeps the caption, and the screen says so',
  async (keys) => {
    const { store, type, wait, screen, isStopped } = await atFirstCaption();
    const { total } = store.facts.events;
    await type(...keys.split(' '));
    await wait(16_000);
    expect([isStopped(), store.facts.events.total]).toEqual([true, total]);
    expect(screen().join()).toContain('PAUSED');
    expect(screen()).toHaveLength(24);
  },
);

test.each(['?', 'i', 'left'])('a caption that comes behind "%s" waits, and Space shows it first', async (key) => {
  const { type, wait, told, untilCaption, isStopped } = await atFirstCaption({ disguise: asCluster(new Set()) });
  await type('space', key);
  await untilCaption(2);
  await wait(16_000);
  await type('space');
  await wait(16_000);
  expect([isStopped(), told()]).toEqual([true, expect.stringMatching(/^2\/4 /)]);
});

test('in a prompt, Space types a space', async () => {
  const { store, type } = await atFirstCaption();
  await type(':', 'a');
  store.handleKeyPresses([{ type: 'key', name: 'space', text: ' ' }]);
  expect(store.state.overlay).toMatchObject({ text: 'a ' });
});

test('captions of one event come in turn, and a late Space skips none', async () => {
  const { type, told, until, wait } = await watch(sharedEventDemo());
  await until(() => told().startsWith('1/3 Asked. Space'));
  await until(() => told().startsWith('2/3'));
  await type('space');
  expect(told()).toMatch(/^2\/3 Promised\. Space/);
  await wait(1_000);
  await type('space');
  expect(told()).not.toContain('2/3');
});

test.each([
  ['simulated', {}],
  ['live', { disguise: asCluster(new Set()) }],
])('a refused fault costs no caption, and an accepted one ends the stop: %s', async (_, options) => {
  const { store, type, told, until, wait, screen, isStopped } = await watch(sharedEventDemo(), options);
  await until(() => told().startsWith('1/3'));
  await wait(1_000);
  await type(...':resume a1', 'enter');
  expect(screen().join()).toMatch(/1\/3.*PAUSED.*a1 is not paused/);
  await type('space');
  expect(told()).toMatch(/^2\/3/);
  await type('Z', ...':kill a1', 'enter');
  expect([isStopped(), store.facts.cluster.isPaused]).toEqual([false, true]);
});

test('a late Space says that the captions wait for it', async () => {
  const { type, screen } = await atFirstCaption();
  await type('space', 'space');
  expect(screen().join()).toContain('Captions now wait for Space.');
});

test('before the first step, the page about the run lists no unchecked properties', async () => {
  const { type, screen, until, isStopped } = await watch('adopt', {
    disguise: asCluster(new Set()),
  });
  await until(isStopped);
  await type('i');
  expect(screen().join()).toMatch(/checked +nothing yet/);
  expect(screen().join()).not.toContain('not checked');
});

test.each([
  ['between two captions', ['space', 'space'], 'up'],
  ['after Z', ['Z', 'space'], 'up'],
  ['after T', ['T', 'space'], 'paused'],
  ['at the pace full', ['+', '+', 'space'], 'paused'],
  ['after a change', ['L', 'enter', 'space'], 'paused'],
  ['before z', ['space', 'z'], 'paused'],
])('with Space %s (%j), the node is %s', async (_, keys, processState) => {
  const { store, type } = await atFirstCaption();
  await type(...keys);
  expect([...store.facts.cluster.nodes.values()][0]?.processState).toBe(processState);
});

test.each([
  [['Z'], true],
  [['left', 'E', 'Z'], true],
  [['down'], false],
])('after %j, a request leaves the cluster paused: %s', async (keys, isPaused) => {
  const { store, type, isStopped } = await atFirstCaption();
  await type(...keys, 'p', 'é', 'enter');
  expect([isStopped(), store.facts.cluster.isPaused]).toEqual([false, isPaused]);
});

test.each([
  ['down', false],
  ['Z', true],
])("another dashboard's fault ends the stop after %s", async (key, isPaused) => {
  const holds = new Set();
  const { store, type, simulation, isStopped } = await atFirstCaption({ disguise: asCluster(holds) });
  await type(key);
  await simulation.request({ type: 'kill', node: [...store.facts.cluster.nodes.keys()][0] ?? expect.fail() });
  expect([isStopped(), store.facts.narration?.ending?.type, store.facts.cluster.isPaused]).toEqual([
    false,
    'changed',
    isPaused,
  ]);
  await new Promise(setImmediate);
  expect(holds.size).toBe(0);
});

test.each(['right', '>'])('"%s" steps a stopped simulation up to the next caption, and no further', async (key) => {
  const { type, wait, told } = await atFirstCaption();
  await type('space', ...Array.from({ length: 15 }, () => key));
  await wait(16_000);
  expect(told()).toMatch(/^2\/4 .* Space go on/);
});

test('a branch does not stop at the captions of its past', async () => {
  const { type, untilCaption, told, isStopped } = await atFirstCaption();
  await untilCaption(2);
  await type('left', 'A');
  expect(isStopped()).toBe(false);
  await type('space');
  await untilCaption(2);
  expect([isStopped(), told().includes('1/4')]).toEqual([true, false]);
});

test('Z keeps the event until the next Z, also while the user looks around', async () => {
  const { store, type, wait, told, untilCaption, isStopped } = await atFirstCaption();
  const { total } = store.facts.events;
  await type('Z', 'down', 'i', 'esc');
  await wait(20_000);
  expect([store.facts.events.total, told()]).toEqual([total, expect.stringMatching(/^1\/4 .* Space go on/)]);
  await type('Z');
  await untilCaption(2);
  expect(isStopped()).toBe(true);
});

test.each([
  ['a change of pace', ['+']],
  ['an export', [...':export svg a.svg', 'enter']],
])('a kept caption outlasts %s', async (_, keys) => {
  const { store, type, wait, isStopped } = await atFirstCaption();
  const { total } = store.facts.events;
  await type('Z', ...keys);
  await wait(16_000);
  expect([isStopped(), store.facts.events.total]).toEqual([true, total]);
});

test('a window that is made too low for a caption keeps it, and says how to go on', async () => {
  const { store, wait, screen } = await atFirstCaption();
  store.dispatch({ type: 'resize', columns: 80, rows: 18 });
  await wait(16_000);
  expect(screen()[0]).toContain('PAUSED');
  expect(screen().at(-1)).toContain('Space go on');
});

test('a change after the end takes its sentence away, and a replay has both', async () => {
  const demo = await watch('adopt');
  await demo.untilEnd();
  await demo.wait(2_000);
  await demo.type(...':kill l6', 'enter');
  await demo.wait(10_000);
  const replay = await watch('adopt', { disguise: () => recordedSession(demo.records) });
  for (const { store, told } of [replay, demo]) {
    expect(told()).toContain('changed the run');
    expect(store.facts.narration?.endings.map(({ type }) => type)).toEqual(['outcome', 'changed']);
  }
});

test('a hint of a caption can be clicked', async () => {
  const { store, screen } = await atFirstCaption();
  const column = screen()[22]?.indexOf('Space') ?? 0;
  expect(footerKeyAt({ row: 22, column }, store.state, store.facts)).toBe('space');
});

test.each([
  ['hidden rows', ['T']],
  ['rows that were hidden at a kept caption', ['Z', 'T']],
  ['the pace full', ['+', '+']],
])('nothing waits with %s', async (_, keys) => {
  const { store, type, until, isStopped } = await atFirstCaption();
  await type(...keys);
  await until(() => isStopped() || store.facts.narration?.ending != null);
  expect(store.facts.narration).toMatchObject({ ending: { type: 'outcome' }, nextCaption: null });
});

test('a pause, a step and the pace leave the captions on', async () => {
  const { type, until, untilEnd, told, isStopped } = await atFirstCaption();
  await type('space', 'Z', 'right', 'Z', '+');
  for (const number of [2, 3, 4]) {
    await until(isStopped);
    expect(told()).toContain(`${number}/4`);
    await type('space');
  }
  await untilEnd();
  expect(told()).toMatch(/^End tea is decided.* it\. i read captions S again/);
});

test.each(['kill l6', 'propose Kaffee', 'loss 1%'])('":%s" ends the captions, also in a replay', async (line) => {
  const demo = await atFirstCaption();
  await demo.type(':', ...line, 'enter');
  await demo.wait(30_000);
  const replay = await watch('adopt', { disguise: () => recordedSession(demo.records) });
  for (const { store, told } of [demo, replay]) {
    expect(store.facts.narration?.remarks.map(({ number }) => number)).toEqual([0, 1]);
    expect(told()).toContain('changed the run');
  }
});

test('a replay shows the caption of the viewed event, without waiting', async () => {
  const demo = await watch('adopt');
  await demo.untilEnd();
  expect(demo.nowMs()).toBeLessThan(90_000);
  const { store, told, screen } = await watch('adopt', { disguise: () => recordedSession(demo.records) });
  expect(told()).toMatch(/^End tea is decided/);
  store.dispatch({ type: 'view', atEvent: demo.store.facts.narration?.remarks[3]?.event ?? 0 });
  expect(told()).toMatch(/^3\/4 /);
  expect(screen().join()).not.toContain('PAUSED');
});

test('a playback waits at each caption, also at two of one event', async () => {
  const demo = await watch(sharedEventDemo(), { set: ['pace=full'] });
  await demo.untilEnd();
  const { store, type, told, until } = await watch('adopt', { disguise: () => recordedSession(demo.records) });
  store.dispatch({ type: 'view', atEvent: store.facts.narration?.remarks[1]?.event ?? 0 });
  expect(told()).toMatch(/^1-2\/3 Asked\. Promised\./);
  await type('E', 'm');
  let shown = '';
  await until(() => {
    shown += told().slice(0, 3);
    return store.state.atEvent === null;
  });
  expect(shown).toMatch(/(1\/3){3,}(2\/3){3,}(3\/3){3,}/);
});

test('a playback shows steps that took no running time, and shortens the waits between them', async () => {
  const demo = await watch('run3', { set: ['pace=full'] });
  await demo.wait(500);
  await demo.type('Z', 'p', 'x', 'enter', 'right', 'right');
  const from = demo.records.findIndex(({ kind }) => kind === 'pause');
  // On real processes, the time of the trace goes on in a pause.
  const records = demo.records
    .slice(0, from + 5)
    .map((record, index) => ({ ...record, atMs: record.atMs + Math.max(0, index - from) * 60_000 }));
  const { store, type, wait } = await watch('run3', { disguise: () => recordedSession(records) });
  await type('m');
  const shown = new Set<number | null>();
  await wait(10_000, () => shown.add(store.state.atEvent).has(null));
  expect([...shown].slice(-4)).toEqual([from + 2, from + 3, from + 4, null]);
});

test.each([
  ['a kill', ['X']],
  ['a kill at a kept caption', ['Z', 'X']],
  ['quitting', ['Z', 'q', 'y']],
  ['quitting from the past', [',', 'q', 'y']],
])('%s loses no record, and leaves no hold', async (_, keys) => {
  const holds = new Set();
  const { store, records, simulation, wait } = await atFirstCaption({ disguise: asCluster(holds) });
  await wait(500);
  simulation.clock.step();
  const { length } = records;
  expect([holds.size, store.facts.events.total < length]).toEqual([1, true]);
  store.handleKeyPresses(keys.map((name) => ({ type: 'key', name, text: name })));
  await new Promise(setImmediate);
  expect(holds.size).toBe(0);
  expect(store.facts.events.total).toBeGreaterThanOrEqual(length);
});

const disagree = (record: TraceRecord): TraceRecord => {
  if (record.kind !== 'step') return record;
  const effects = record.effects.map((effect) =>
    effect.type === 'decide' ? { ...effect, proposal: { ...effect.proposal, value: `of ${record.node}` } } : effect,
  );
  return { ...record, effects };
};

test('a caption is not lost behind the evidence of a violation', async () => {
  const holds = new Set();
  const set = ['captions=[{when: learns, say: One.}, {when: learns, say: Two.}]'];
  const { store, records, type, wait, told, screen, untilCaption } = await watch('adopt', {
    set,
    disguise: asCluster(holds, disagree),
  });
  await untilCaption(2);
  await wait(1_000);
  await type('v');
  expect(screen().join()).toMatch(/^(?=.*VIOLATED)(?=.*PAUSED)(?!.*Two\.)/i);
  await type('space');
  expect(told()).toContain('2/2 Two.');
  await type('space');
  expect([holds.size, store.facts.events.total]).toEqual([0, records.length]);
});

test('a violation behind a caption is found, even if a signal ends the program', async () => {
  const holds = new Set();
  const demo = await watch('adopt', { disguise: asCluster(holds, disagree) });
  await demo.untilCaption(4);
  for (let left = 50; left > 0; left--) demo.simulation.clock.step();
  await demo.wait(500);
  expect(demo.store.facts.verdict.state).toBe('holds');
  demo.store.close();
  await demo.runner.shutDown();
  await new Promise(setImmediate);
  expect([demo.onViolation.mock.calls.length, holds.size]).toEqual([1, 0]);
});

test('a caption of wide letters appears whole', async () => {
  const say = '茶'.repeat(60);
  const { told } = await atFirstCaption({ set: [`captions=[{when: accepts, say: ${say}}]`] });
  expect(told().replaceAll(' ', '')).toContain(say);
});
