/** Step by step, and what else starts and stops the clock of a simulation. All times are virtual. */
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { requestRejected, type Session } from '../../src/schema/session.js';
import { repeatTest } from '../repeats.js';
import { openDashboard } from './simulated-dashboard.js';

beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] }));
afterEach(() => void vi.useRealTimers());

const kinds: { readonly [kind in 'simulated' | 'live']: (session: Session) => Session } = {
  simulated: (session) => session,
  live: (session) => ({
    kind: 'live',
    mayControl: true,
    ended: session.ended,
    subscribe: (listener) => session.subscribe(listener),
    request: (request) => session.request(request),
    close: () => session.close(),
  }),
};

async function open(disguise = kinds.simulated, overrides: readonly string[] = []) {
  const dashboard = await openDashboard('run3', 1, false, disguise, ['pace=slow', ...overrides]);
  const pass = async (ms: number): Promise<void> => {
    await dashboard.pass(ms);
    await vi.advanceTimersByTimeAsync(ms);
    await dashboard.pass(0);
  };
  await pass(1_000);
  return { ...dashboard, pass };
}

describe.each(Object.entries(kinds))('%s', (_kind, disguise) => {
  test('every two seconds, it takes the step that Right would take', async () => {
    const [byItself, byHand] = [await open(disguise), await open(disguise)];
    await byHand.type('Z');
    await byItself.type('-');
    expect(byItself.header()).toContain('STEP BY STEP');
    for (let step = 0; step < 5; step++) {
      await byItself.pass(1_999);
      expect(byItself.records).toEqual(byHand.records);
      await byHand.type('right');
      expect(byItself.records).not.toEqual(byHand.records);
      await byItself.pass(1);
      expect(byItself.records).toEqual(byHand.records);
    }
  });

  test.each([
    ['+', false],
    ['Z', true],
    ['Q', true],
    [': p a c e space f a s t enter', false],
  ])('%s leaves it', async (keys, isPaused) => {
    const { store, type, pass, header, records } = await open(disguise);
    await type('-');
    await pass(2_000);
    store.handleKeyPresses(keys.split(' ').map((name) => ({ type: 'key', name, text: name === 'space' ? ' ' : name })));
    await pass(0);
    const count = records.length;
    await pass(4_000);
    expect([store.facts.cluster.isPaused, records.length === count]).toEqual([isPaused, isPaused]);
    expect(header()).not.toContain('STEP BY STEP');
  });

  test('leaving it and coming back does not double the steps', async () => {
    const { type, pass, records } = await open(disguise);
    await type('-');
    await pass(1_000);
    await type('Z', '-');
    const count = records.length;
    await pass(1_999);
    expect(records).toHaveLength(count);
  });

  test('after Left, it shows that moment, and then walks on to the present', async () => {
    const { store, type, pass } = await open(disguise);
    await type('-');
    await pass(8_000);
    await type('left');
    const { atEvent } = store.state;
    await pass(2_000);
    expect(store.state.atEvent).toBe(atEvent ?? 'a past event');
    await pass(2_000);
    expect(store.state).toMatchObject({ atEvent: null, isStepByStep: true });
  });

  test('at rest it waits, and then follows a new proposal', async () => {
    const { store, type, pass } = await open(disguise);
    await pass(60_000);
    await type('-');
    await pass(6_000);
    await type('p', '7', 'enter');
    await pass(20_000);
    expect(store.facts.cluster.chosenProposal?.value).toBe('7');
    expect(store.state.isStepByStep).toBe(true);
  });

  test('it ends if somebody else resumes the cluster', async () => {
    let session: Session | undefined;
    const { store, type, pass } = await open((each) => (session = disguise(each)));
    await type('-');
    await session?.request({ type: 'resume-cluster' });
    await pass(2_000);
    expect(store.state.isStepByStep).toBe(false);
  });
});

test('a cluster that cannot be paused says so, and does not go step by step', async () => {
  const { store, type } = await open((each) => ({ ...kinds.live(each), request: async () => requestRejected('no') }));
  await type('-');
  expect(store.state).toMatchObject({ isStepByStep: false, notice: { text: 'no' } });
});

repeatTest([
  ['left', 'running'],
  ['left right', 'running'],
  ['left left E', 'running'],
  ['s left', 'stopped'],
  ['Z left', 'stopped'],
  ['left right right', 'stopped'],
])('after %s, a proposal leaves the simulation %s', async (keys, clockState) => {
  const { store, type, pass } = await open();
  await pass(5_000);
  await type(...keys.split(' '), 'p', '7', 'enter');
  expect(store.facts.clockState).toBe(clockState);
});
