/** Left and Right, in a dashboard over a simulation. */
// @module-tag slow
import { describe, expect, test } from 'vitest';
import { seededRandom } from '../../src/faults/random.js';
import { pick } from '../../src/sim/schedules/faults.js';
import { headlineText } from './picture/headline-text.js';
import { selectionOf } from '../../src/tui/state/selected-message.js';
import { nodeOf } from '../../src/tui/state/facts.js';
import { isFuzzing, testSeeds } from '../seeds.js';
import { paintedOf } from './picture/painted.js';
import { openDashboard } from './simulated-dashboard.js';
import { asMerged } from './as-merged.js';

type Dashboard = Awaited<ReturnType<typeof openDashboard>>;

/** The room of the picture in windows of 80x24, 120x36 and 160x48. */
const sizes = [
  [78, 14],
  [118, 20],
  [158, 28],
] as const;

/** The cards, the wires and the second row. */
const frameOf = ({ store: { facts } }: Dashboard): string =>
  sizes
    .flatMap(([columns, rows]) => [headlineText(facts, columns), ...(paintedOf(facts, columns, rows)?.rows ?? [])])
    .join('\n');

const shownEventOf = ({ store }: Dashboard): number => store.state.atEvent ?? store.facts.events.total;

/** Presses Right and then `back`, and returns the frames before and after. Null if there was no step to take. */
async function thereAndBack(dashboard: Dashboard, back = 'left') {
  const [before, event] = [frameOf(dashboard), shownEventOf(dashboard)];
  await dashboard.type('right');
  const { steps } = dashboard.store.facts.events;
  if (steps.endBefore(shownEventOf(dashboard)) === steps.endBefore(event)) return null;
  const there = frameOf(dashboard);
  await dashboard.type(back);
  const after = frameOf(dashboard);
  await dashboard.type('right');
  return { before, there, after, thereAgain: frameOf(dashboard) };
}

/** What a user does to a paused cluster. */
const deeds: readonly (readonly string[])[] = [
  ...Array.from({ length: 4 }, () => []),
  ['down', 'X'],
  ['up', 'r'],
  ['r'],
  ['p', ...'put ä 1', 'enter'],
  ['p', ...'put b 2', 'enter'],
  ['d'],
  ['down', 'enter'],
  ['down', 'backspace'],
  ['down', '2'],
  ['L', ...'20', 'enter'],
];

describe.each(['run', 'run2', 'run3', 'replicas', 'multicast'])('a random user of %s', (name) => {
  const seeds = testSeeds(1);

  test.each(seeds)('gets the same frame after Right and Left, in a pause and in the past (seed %i)', async (seed) => {
    const dashboard = await openDashboard(name, seed, true);
    const { store, type, pass } = dashboard;
    const random = seededRandom(seed);
    let stepCount = 0;
    const check = async (): Promise<boolean> => {
      const place = `from event ${shownEventOf(dashboard)}`;
      const frames = await thereAndBack(dashboard);
      if (frames === null) return false;
      stepCount++;
      expect(frames.after, place).toBe(frames.before);
      expect(frames.thereAgain, place).toBe(frames.there);
      return true;
    };
    const turns = isFuzzing ? 25 : 6;
    for (let turn = 0; turn < turns; turn++) {
      await type(...pick(random, deeds));
      while (store.state.overlay !== null) await type('esc');
      if (random.between(0, 3) === 0) {
        await type('Z');
        await pass(random.between(0, 3_000));
        await type('Z');
      }
      // A step that finds nothing moves the clock, and with it the timers on the cards.
      if (!(await check())) await type('Z', 'Z');
    }
    for (let count = 0; count < 2 * turns; count++) await type('left');
    while (store.state.atEvent !== null && (await check()));
    if (!isFuzzing) expect(stepCount).toBeGreaterThan(turns);
  });
});

test('going back by one event does not undo Right', async () => {
  const frames = await thereAndBack(await openDashboard('run3', 1, true), ',');
  expect(frames?.after).not.toBe(frames?.before ?? expect.fail('no step'));
});

test('Left waits for the step that real processes are still taking', async () => {
  let gate = Promise.resolve();
  const dashboard = await openDashboard('run3', 1, true, (session) => ({
    kind: 'live',
    mayControl: true,
    ended: session.ended,
    close: () => session.close(),
    subscribe: (listener) => session.subscribe((records) => listener(asMerged(records))),
    request: (request) => gate.then(() => session.request(request)),
  }));
  await dashboard.type('right', 'right');
  const event = shownEventOf(dashboard);
  let open = (): void => {};
  gate = new Promise((resolve) => {
    open = resolve;
  });
  await dashboard.type('right', 'left');
  open();
  await dashboard.pass(0);
  expect(dashboard.store.state.atEvent).toBe(event);
});

test('Right steps a simulation that is not paused, and each step changes the picture', async () => {
  const dashboard = await openDashboard('run3');
  await dashboard.type('s');
  for (let count = 0; dashboard.store.facts.cluster.chosenProposal === null; count++) {
    expect(count).toBeLessThan(10);
    const frames = (await thereAndBack(dashboard)) ?? expect.fail('no step');
    expect(frames.there).not.toBe(frames.before);
    expect(frames.after).toBe(frames.before);
  }
});

test("in run2's experiment, at most six steps lead from milk to the adoption of tea", async () => {
  const { store, type, pass, records } = await openDashboard('run2');
  const pressUntil = async (key: string, holds: () => boolean): Promise<number> => {
    let count = 0;
    for (; !holds(); count++) {
      expect(count).toBeLessThan(40);
      await type(key);
    }
    return count;
  };
  const proposalsOfTea = () =>
    records.filter(
      (record) =>
        record.kind === 'step' &&
        record.effects.some((effect) => effect.type === 'propose' && effect.proposal.value === 'tea'),
    );
  await pass(20_000);
  await type('Z', 'p', ...'tea', 'enter');
  await pressUntil('right', () => proposalsOfTea().length === 1);
  await pressUntil('down', () => / to a3: accept /.test(selectionOf(store.state, store.facts).message?.text ?? ''));
  await type('enter', 'backspace', 'backspace', 'X');
  await pressUntil('down', () => nodeOf(store.facts, store.state.selected)?.label === 'a5');
  await type('X', 'p', ...'milk', 'enter');
  expect(await pressUntil('right', () => proposalsOfTea().length === 2)).toBeLessThanOrEqual(6);
});
