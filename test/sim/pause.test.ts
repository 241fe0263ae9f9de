/** Pausing and stepping a simulated cluster. */
// @module-tag slow
import { expect, test } from 'vitest';
import { createMachine } from '../../src/protocols/machines.js';
import type { Preset } from '../../src/schema/preset.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import { createSimulatedSession } from '../../src/sim/simulated-session.js';
import { describePause, presetNamed, userOf } from '../cluster/pause-cases.js';
import { createHandClock } from './hand-clock.js';

async function open(preset: Preset, isPaused: boolean) {
  const wallClock = createHandClock();
  const session = createSimulatedSession({ preset, seed: 3, createMachine, wallClock, isRunning: true, isPaused });
  const records: TraceRecord[] = [];
  session.subscribe((batch) => void records.push(...batch));
  const until = async (holds: (record: TraceRecord) => boolean): Promise<TraceRecord> => {
    for (let passedMs = 0; passedMs < 60_000; passedMs += 50) {
      const found = records.find(holds);
      if (found !== undefined) return found;
      wallClock.pass(50);
    }
    return expect.fail(`no record with ${holds}`);
  };
  return { session, records, until, wallClock };
}

describePause(open);

test('nothing happens in a pause, however long it is, and running the clock ends it', async () => {
  const run = await open(await presetNamed('replicas'), false);
  const user = userOf(run);
  run.wallClock.pass(3_000);
  await user.ask({ type: 'pause-cluster' });
  const count = run.records.length;
  run.wallClock.pass(3_600_000);
  expect(run.records).toHaveLength(count);
  run.session.clock.run();
  run.wallClock.pass(3_000);
  expect(run.records[count]).toMatchObject({ kind: 'pause', change: 'resumed' });
  expect(run.records.length).toBeGreaterThan(count + 1);
});

test('a run with pauses, steps and moved messages can be taken again from its start', async () => {
  const run = await open(await presetNamed('run2'), false);
  const user = userOf(run);
  await user.ask({ type: 'pause-at', types: ['promise'] });
  await user.until((record) => record.kind === 'pause');
  for (const how of ['duplicate', 'deliver', 'drop'] as const) {
    await user.release(user.waiting()[0] ?? expect.fail('nothing waits'), how);
    await user.step();
  }
  await user.ask({ type: 'resume-cluster' });
  run.wallClock.pass(2_000);
  run.session.clock.branchAt(run.records.length);
  run.session.subscribe((again) => expect(again).toEqual(run.records))();
});
