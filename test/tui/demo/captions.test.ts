/**
 * How the screen stops at a caption, and goes on.
 *
 * @module-tag slow
 */
import { expect, test } from 'vitest';
import { recordedSession } from '../../../src/recording/session.js';
import type { Session } from '../../../src/schema/session.js';
import type { TraceRecord } from '../../../src/schema/trace.js';
import { footerKeyAt } from '../../../src/tui/footer.js';
import { findFact } from '../../../src/views/trace/named-facts.js';
import { watch } from './audience.js';

async function atFirstCaption(options?: Parameters<typeof watch>[1]) {
  const demo = await watch('adopt', options);
  await demo.untilCaption(1);
  return demo;
}

/** Like a live cluster, it reports in batches, and runs on until it is held. */
const asCluster =
  (holds: Set<unknown>, change = (record: TraceRecord) => record) =>
  (run: Session): Session => ({
    kind: 'live',
    mayControl: true,
    ended: run.ended,
    close: () => run.close(),
    request: (request) => run.request(request),
    subscribe(listener) {
      return run.subscribe((records) => {
        listener(records.map((each) => (each.kind === 'run' ? { ...each, isTimeOrdered: true } : change(each))));
      });
    },
    async holdUntil(isReady) {
      holds.add(isReady);
      await new Promise(setImmediate);
      run.clock?.stop();
      await isReady();
      holds.delete(isReady);
      if (holds.size === 0) run.clock?.run();
    },
  });

test('the screen stops at the very event, for the reading time', async () => {
  const { store, records, wait, isStopped } = await atFirstCaption();
  const event = findFact(records, [{ node: 'a3', verb: 'accepts', detail: 'tea' }], 0);
  await wait(4_000);
  expect([isStopped(), store.facts.events.total]).toEqual([true, event]);
  await wait(3_000);
  expect([isStopped(), store.facts.events.total]).toEqual([false, records.length]);
});

test.each(['space', 'enter'])('%s only ends the wait', async (key) => {
  const { store, type, isStopped } = await atFirstCaption();
  const { narration: _, nowMs: __, ...before } = store.state;
  await type(key);
  expect(isStopped()).toBe(false);
  expect(store.state).toMatchObject(before);
});

test('another key ends the wait, and acts', async () => {
  const { store, type, isStopped } = await atFirstCaption();
  await type('down');
  expect([isStopped(), store.state.selected]).toEqual([false, 1]);
});

test('Z keeps the event until the next Z, also while the user looks around', async () => {
  const { store, type, wait, told, untilCaption, isStopped } = await atFirstCaption();
  const { total } = store.facts.events;
  await type('Z', 'down', 'i', 'esc');
  await wait(20_000);
  expect([store.facts.events.total, told()]).toEqual([total, expect.stringMatching(/^1\/4 .* Z go on/)]);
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
  await wait(8_000);
  expect([isStopped(), store.facts.events.total]).toEqual([true, total]);
});

test('a window that is too low for a kept caption says how to go on', async () => {
  const { store, type, screen } = await atFirstCaption();
  await type('Z');
  store.dispatch({ type: 'resize', columns: 80, rows: 18 });
  expect(screen().at(-1)).toContain('Z go');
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
  ['a prompt', [':']],
  ['a page', ['i']],
  ['the pace full', ['+', '+']],
])('nothing waits with %s', async (_, keys) => {
  const { store, type, until, isStopped } = await atFirstCaption();
  await type(...keys);
  await until(() => isStopped() || store.facts.narration?.ending != null);
  expect(store.facts.narration).toMatchObject({ ending: { type: 'outcome' }, nextCaption: null });
});

test('a live cluster does not wait while the screen shows its past', async () => {
  const { store, type, until, isStopped } = await atFirstCaption({ disguise: asCluster(new Set()) });
  await type('space');
  store.dispatch({ type: 'view', atEvent: 30 });
  await until(() => isStopped() || store.facts.narration?.ending != null);
  expect(isStopped()).toBe(false);
});

test('a pause, a step and the pace leave the captions on', async () => {
  const { type, untilEnd, told } = await atFirstCaption();
  await type('space', 'Z', 'right', 'Z', '+');
  await untilEnd();
  expect(told()).toMatch(/^End tea is decided.* it\. S again/);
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
  expect(demo.nowMs()).toBeLessThan(60_000);
  const { store, told, screen } = await watch('adopt', { disguise: () => recordedSession(demo.records) });
  expect(told()).toMatch(/^End tea is decided/);
  store.dispatch({ type: 'view', atEvent: demo.store.facts.narration?.remarks[3]?.event ?? 0 });
  expect(told()).toMatch(/^3\/4 /);
  expect(screen().join()).not.toContain('PAUSED');
});

test.each([
  ['a kill', ['X']],
  ['a kill at a kept caption', ['Z', 'X']],
  ['quitting', ['Z', 'q', 'y']],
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

test('a violation behind a caption is found, even if a signal ends the program', async () => {
  const disagree = (record: TraceRecord): TraceRecord => {
    if (record.kind !== 'step') return record;
    const effects = record.effects.map((effect) =>
      effect.type === 'decide' ? { ...effect, proposal: { ...effect.proposal, value: `of ${record.node}` } } : effect,
    );
    return { ...record, effects };
  };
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
