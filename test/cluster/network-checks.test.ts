/** The test for multicast before a run. */
import { expect, onTestFinished, test, vi } from 'vitest';
import { multicastProblem, withMulticastGroups } from '../../src/cluster/network-checks.js';
import { loadPreset } from '../../src/preset/load.js';

test('a process that stands still while its test datagrams arrive does not call multicast broken', async () => {
  const loaded = await loadPreset('multicast', { presetsFolder: 'presets', overrides: [], seed: 1 });
  if (!loaded.ok) expect.fail(loaded.reason);
  const preset = await withMulticastGroups(loaded.preset, '00000000000000c1');
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'setInterval', 'clearInterval'] });
  onTestFinished(() => void vi.useRealTimers());
  const problem = multicastProblem(preset);
  // No socket is read between ticks.
  for (let tick = 0; tick < 100; tick++) await new Promise((resolve) => process.nextTick(resolve));
  expect(vi.getTimerCount()).toBeGreaterThan(0);
  vi.advanceTimersByTime(60_000);
  expect(await problem).toBeNull();
});
