/** Starts a preset or a protocol file on real workers, at full speed, for the length of a test. */
import { expect, onTestFinished } from 'vitest';
import { loadRun } from '../../src/cli/basics/load-run.js';
import type { RunToStart } from '../../src/cli/basics/run-to-start.js';
import { installation } from '../source-installation.js';
import { startCluster } from '../../src/cluster/live-session.js';
import { guardPath } from './bundle.js';
import { realWorker } from './clusters.js';
import { userOf } from './pause-cases.js';
import { observe } from './observer.js';

export async function load(name: string, ...overrides: readonly string[]) {
  const loaded = await loadRun(name, { overrides: ['pace=full', ...overrides], isNamed: true }, installation);
  return loaded.ok ? loaded : expect.fail(loaded.reason);
}

export async function open(name: string, ...overrides: readonly string[]) {
  const user = await start(await load(name, ...overrides));
  await user.session.ready;
  return user;
}

/** Resolves before the workers are ready. */
export async function start({ preset, userProtocol }: RunToStart) {
  const options = { workerPath: realWorker, guardPath, programVersion: 'test', pace: preset.pace, userProtocol };
  const started = await startCluster(preset, { ...options, skipsSilence: true });
  const session = started.ok ? started.cluster : expect.fail(started.reason);
  onTestFinished(() => session.close());
  const { records, untilSome } = observe(session);
  const hold = (during: () => Promise<void>) => session.holdUntil?.(during) ?? expect.fail('it cannot hold');
  return { ...userOf({ session, records, until: untilSome }), session, preset, hold };
}
