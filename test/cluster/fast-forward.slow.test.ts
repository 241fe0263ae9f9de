/** A live cluster in slow motion fast-forwards through the silence after its leader's death. */
import { expect, onTestFinished, test } from 'vitest';
import { startCluster } from '../../src/cluster/live-session.js';
import { loadPreset } from '../../src/preset/load.js';
import type { Effect } from '../../src/paxos/effect.js';
import type { StepRecord, TraceRecord } from '../../src/schema/trace.js';
import { guardPath } from './bundle.js';
import { realWorker } from './clusters.js';
import { observe } from './observer.js';

const stepWith =
  (type: Effect['type']) =>
  (record: TraceRecord): record is StepRecord =>
    record.kind === 'step' && record.effects.some((effect) => effect.type === type);

const isClockAt = (speed: number, record: TraceRecord): boolean => record.kind === 'clock' && record.speed === speed;

test('the clock speeds up after the kill, and returns to its pace as a new leader is elected', async () => {
  const loaded = await loadPreset('replicas', { presetsFolder: 'presets', overrides: ['clients=[{}]'], seed: 1 });
  if (!loaded.ok) expect.fail(loaded.reason);
  const options = { workerPath: realWorker, guardPath, programVersion: 'test' };
  const started = await startCluster(loaded.preset, { ...options, pace: 'normal', skipsSilence: true });
  if (!started.ok) expect.fail(started.reason);
  const { cluster } = started;
  onTestFinished(() => cluster.close());
  const seen = observe(cluster);

  const first = await seen.until(stepWith('adopted'));
  await cluster.request({ type: 'kill', node: first.node });
  const killedAt = seen.records.length;
  const second = await seen.untilSome((record) => stepWith('adopted')(record) && record.node !== first.node);
  // A worker that is late on a busy machine makes a second silence, so the clock may still be fast at the adoption.
  const fast = seen.records.findIndex((record, index) => index >= killedAt && isClockAt(8, record));
  expect(fast).toBeGreaterThanOrEqual(killedAt);
  expect(fast).toBeLessThan(seen.records.indexOf(second));
  await seen.untilSome((record) => isClockAt(1, record) && seen.records.indexOf(record) > fast);
});
