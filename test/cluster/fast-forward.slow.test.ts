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

test('the clock speeds up after the kill, and is back at its pace for the election', async () => {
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
  const speeds = seen.records
    .slice(killedAt, seen.records.indexOf(second))
    .flatMap((record) => (record.kind === 'clock' ? record.speed : []));
  expect(speeds).toContain(8);
  expect(speeds.at(-1)).toBe(1);
});
