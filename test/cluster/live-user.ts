/** Starts a preset or a protocol file on real workers, at full speed, for the length of a test. */
import { expect, onTestFinished } from 'vitest';
import { loadRun } from '../../src/cli/basics/load-run.js';
import { installationAt } from '../../src/cli/on-computer.js';
import { startCluster } from '../../src/cluster/live-session.js';
import { guardPath } from './bundle.js';
import { realWorker } from './clusters.js';
import { userOf } from './pause-cases.js';
import { observe } from './observer.js';

const installation = installationAt(new URL('../../src/main.tsx', import.meta.url).href);

export async function open(name: string, ...overrides: readonly string[]) {
  const loaded = await loadRun(name, { overrides: ['pace=full', ...overrides], isNamed: true }, installation);
  const { preset, userProtocol } = loaded.ok ? loaded : expect.fail(loaded.reason);
  const options = { workerPath: realWorker, guardPath, programVersion: 'test', pace: preset.pace, userProtocol };
  const started = await startCluster(preset, { ...options, skipsSilence: true });
  const session = started.ok ? started.cluster : expect.fail(started.reason);
  onTestFinished(() => session.close());
  const { records, untilSome } = observe(session);
  await session.ready;
  const hold = (during: () => Promise<void>) => session.holdUntil?.(during) ?? expect.fail('it cannot hold');
  return { ...userOf({ session, records, until: untilSome }), session, preset, hold };
}
