/** The footer shows a warning about the plan, once. */
import { expect, test } from 'vitest';
import { openDashboard } from './simulated-dashboard.js';

test('b says which commands it drops', async () => {
  const { store, type, pass } = await openDashboard('replicas');
  await pass(500);
  await type('b');
  await pass(100);
  expect(store.state.notice).toMatchObject({ tone: 'warning', text: expect.stringContaining("of c3's 6 commands") });
  await type('b');
  await pass(100);
  expect(store.state.notice?.tone).toBe('info');
});
