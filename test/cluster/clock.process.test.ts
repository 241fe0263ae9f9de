/**
 * The wall clock is changed a hundred times a second, by up to a second, while workers start and run. The records must
 * still be in the order of the events.
 */
import { expect, onTestFinished, test, vi } from 'vitest';
import { nodeId } from '../../src/paxos/ballot.js';
import { createClusters, realWorker } from './clusters.js';
import { processEvent } from './observer.js';
import { readArrivals } from './times.js';

const { startReady } = createClusters();
const wallClock = new URL('../../bench/havoc/wall-clock.cjs', import.meta.url).pathname;

test('workers timestamp records with one clock, despite wall clock jumps and a restart', async () => {
  onTestFinished(() => void vi.unstubAllEnvs());
  vi.stubEnv('NODE_OPTIONS', `--require ${wallClock}`);
  vi.stubEnv('PAXOS_TUI_CLOCK_STEPS', '1000');
  const { cluster, seen } = await startReady(realWorker, { storage: 'disk' });
  const decides = async (decree: number): Promise<void> => {
    await cluster.request({ type: 'propose', value: '7', proposer: null, client: null });
    await seen.untilSome(
      (record) =>
        record.kind === 'step' &&
        record.node === 4 &&
        record.effects.some((effect) => effect.type === 'decide' && effect.decree === decree),
    );
  };
  await decides(0);
  await cluster.request({ type: 'kill', node: nodeId(1) });
  await seen.until(processEvent(1, 'exited'));
  await cluster.request({ type: 'restart', node: nodeId(1), wipe: false });
  await seen.until(processEvent(1, 'ready', 2));
  await cluster.request({ type: 'next-decree' });
  await decides(1);
  const { count, early } = readArrivals(seen.records);
  expect(early).toEqual([]);
  expect(count).toBeGreaterThan(10);
  // The check must fail if the clock of a single node is ahead.
  const wrong = seen.records.map((record) => (record.node === 0 ? { ...record, atMs: record.atMs + 150 } : record));
  expect(readArrivals(wrong).early).not.toEqual([]);
});
