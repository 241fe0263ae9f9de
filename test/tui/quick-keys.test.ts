/** Keys that arrive in one chunk, before the screen or the trace shows what the first of them did. */
import { describe, expect, test } from 'vitest';
import { requestRejected, type Session, type SessionRequest } from '../../src/schema/session.js';
import { inputFormOf } from '../../src/tui/keys/input-keys.js';
import { emptySearchLine } from '../../src/tui/state/state.js';
import { createKeyReader } from '../../src/tui/terminal/keys.js';
import { asMerged } from './as-merged.js';
import { openDashboard } from './simulated-dashboard.js';

const left = '\u001b[D';

/** As with real processes, a request acts only after the chunk, and a restart takes longer than other requests. */
async function openSlowDashboard(change: Partial<Session> = {}) {
  const requests: SessionRequest[] = [];
  const dashboard = await openDashboard('run3', 1, false, (session) => ({
    kind: 'live',
    mayControl: true,
    ended: session.ended,
    subscribe: (listener) => session.subscribe((records) => listener(asMerged(records))),
    close: () => session.close(),
    async request(request) {
      await Promise.resolve();
      if (request.type === 'restart') await Promise.resolve();
      requests.push(request);
      return session.request(request);
    },
    ...change,
  }));
  await dashboard.pass(10_000);
  const send = async (chunk: string): Promise<void> => {
    dashboard.store.handleKeyPresses(createKeyReader().read(chunk));
    await dashboard.pass(0);
  };
  return { ...dashboard, requests, send };
}

test.each([
  ['Xr', 'kill restart'],
  ['xr', 'stop restart'],
  ['xX', 'stop kill'],
  ['XRy', 'kill restart'],
  ['Xrr', 'kill restart'],
  ['XrXr', 'kill restart kill restart'],
  [':kill p0\rr', 'kill restart'],
  ['zzz', 'pause resume pause'],
  ['Xjr', 'kill'],
])('%j asks for: %s', async (chunk, types) => {
  const { send, requests } = await openSlowDashboard();
  await send(chunk);
  expect(requests.map(({ type }) => type).join(' ')).toBe(types);
});

test('a node whose kill was refused counts as running', async () => {
  const { send, store } = await openSlowDashboard({ request: async () => requestRejected('no') });
  await send('X');
  await send('r');
  expect(store.state.notice?.text).toContain('still running');
});

test.each([
  ['l\r', [0.3]],
  ['L\rL\rL\r', [0.3, 0, 0.3]],
  ['l10\rl \r', [0.1, 0]],
  ['L\rl\rL\r', [0.3, 0.3, 0]],
])('%j sets the losses %j', async (chunk, ratios) => {
  const { send, requests } = await openSlowDashboard();
  await send(chunk);
  expect(requests).toMatchObject(ratios.map((lossRatio) => ({ type: 'loss', lossRatio })));
});

test('the prompt for a loss says what Enter does', async () => {
  const { send, pass, store } = await openSlowDashboard();
  const line = { ...emptySearchLine, purpose: 'all-loss' } as const;
  const hint = () => inputFormOf(line, store.state, store.facts).hint('', store.state, store.facts);
  expect(hint()).toMatch(/^Enter sets 30 %/);
  await send('L10\r');
  await pass(1_000);
  expect(hint()).toMatch(/^Enter ends the loss of 10 %/);
});

test('the notice of a slow disk says how long a sync takes at this pace', async () => {
  const { send, store } = await openSlowDashboard();
  await send(':slow-disk a1 500ms\r');
  expect(store.state.notice?.text).toContain('500 ms longer (slowed down to 10 s)');
});

describe('in the past', () => {
  test.each([
    ['phello\r', { type: 'next-decree' }],
    ['l30\r', { type: 'loss', node: 0 }],
    ['L30\r', { type: 'loss', node: null }],
    ['B\r\r', { type: 'faults' }],
    ['EX', { type: 'kill' }],
  ])('%j changes the present', async (chunk, request) => {
    const { send, store, requests } = await openSlowDashboard();
    await send(':event 1\r');
    expect(store.state.atEvent).toBe(1);
    await send(chunk);
    expect(store.state).toMatchObject({ atEvent: null, overlay: null });
    expect(requests).toMatchObject([request]);
  });

  test.each(['f', '/', ':', 'B', 'BG\r', 'X'])('%j stays there', async (chunk) => {
    const { send, store, requests } = await openSlowDashboard();
    await send(left + chunk);
    expect([store.state.atEvent, requests]).toEqual([expect.any(Number), []]);
  });

  test('p leaves a watcher there', async () => {
    const { send, store } = await openSlowDashboard({ mayControl: false });
    await send(`${left}p\r`);
    expect(store.state).toMatchObject({ atEvent: expect.any(Number), overlay: null });
  });

  test('Esc returns to the present once nothing else is open', async () => {
    const { type, store } = await openSlowDashboard();
    await type('left', 'i', 'esc');
    expect(store.state.atEvent).not.toBeNull();
    await type('esc');
    expect(store.state.atEvent).toBeNull();
  });
});
