/** Pausing and stepping a cluster of real processes. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, onTestFinished, test } from 'vitest';
import { attachSession } from '../../src/cluster/attached-session.js';
import { installation } from '../source-installation.js';
import { loadRun } from '../../src/cli/basics/load-run.js';
import { type LiveUserProtocol, startCluster } from '../../src/cluster/live-session.js';
import { nodeId } from '../../src/paxos/ballot.js';
import type { Preset } from '../../src/schema/preset.js';
import type { Session } from '../../src/schema/session.js';
import { guardPath } from './bundle.js';
import { realWorker } from './clusters.js';
import { observe } from './observer.js';
import { describePause, isPause, presetNamed, userOf } from './pause-cases.js';

const sessions: Session[] = [];

afterEach(async () => {
  for (const session of sessions.splice(0)) await session.close();
});

async function open(preset: Preset, isPaused: boolean, userProtocol?: LiveUserProtocol) {
  const options = { workerPath: realWorker, guardPath, programVersion: 'test', pace: preset.pace, isPaused };
  const started = await startCluster(preset, { ...options, skipsSilence: true, userProtocol });
  const session = started.ok ? started.cluster : expect.fail(started.reason);
  sessions.push(session);
  const { records, untilSome: until } = observe(session);
  await session.ready;
  await until((record) => record.node !== null);
  return { session, records, until };
}

describePause(open);

test('a node that is stopped with SIGSTOP holds up no step, and catches up when it is resumed', async () => {
  const user = userOf(await open(await presetNamed('run', 'nodes.acceptors=3', 'pace=full'), true));
  await user.stepUntil(() => user.waiting('prepare').length > 0);
  const node = user.waiting('prepare')[0]?.to ?? nodeId(0);
  await user.ask({ type: 'pause', node });
  await user.step();
  expect(user.received('prepare')).toHaveLength(2);
  await user.ask({ type: 'resume', node });
  expect(user.received('prepare')).toHaveLength(3);
});

test('a pause is no running time', async () => {
  const { session } = await open(await presetNamed('run'), true);
  const [beforeMs, runningMs] = [session.nowMs(), session.runningMs()];
  await session.request({ type: 'restart', node: nodeId(1), wipe: false });
  expect(session.nowMs()).toBeGreaterThan(beforeMs);
  expect(session.runningMs()).toBe(runningMs);
});

test('an attached dashboard with control pauses at a message, steps and resumes', async () => {
  const own = await open(await presetNamed('replicas', 'pace=full'), true);
  const attached = await attachSession(new URL(own.session.url).origin);
  const session = attached.ok ? attached.session : expect.fail(attached.reason);
  sessions.push(session);
  const user = userOf({ ...own, session });
  await user.ask({ type: 'pause-at', types: ['slot-accept'] });
  await user.ask({ type: 'resume-cluster' });
  await user.until(() => user.records.filter(isPause).length === 2);
  await user.settle();
  const [accept] = user.waiting('slot-accept');
  await user.release(accept ?? expect.fail('no accept waits'), 'drop');
  // Other messages of the real processes may be due first.
  const arrived = () => user.received('slot-accept').filter(({ cause, node }) => cause?.from !== node);
  await user.stepUntil(() => arrived().length > 0);
  expect(arrived()).toHaveLength(1);
});

test("the clock of a user's protocol stands still in a pause, and its own types can be paused at", async () => {
  const folder = mkdtempSync(join(tmpdir(), 'paxos-tui-test-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, 'clock.mjs');
  writeFileSync(
    file,
    `export const nodes = 2;
     export const create = (id, all, disk, host) => ({
       start: () => (id === 0 ? [{ log: 'at ' + host.now() }, { timer: 'tick', afterMs: 5000 }] : []),
       timer: () => [{ log: 'at ' + host.now() }, { send: { type: 'ping' }, to: 1 }],
       message: (from, { type }) => (type === 'ping' ? [{ send: { type: 'pong' }, to: from }] : [{ decide: 1 }]),
     });`,
  );
  const loaded = await loadRun(file, { overrides: ['pace=full'], isNamed: true }, installation);
  if (!loaded.ok) expect.fail(loaded.reason);
  const user = userOf(await open(loaded.preset, true, loaded.userProtocol));
  await user.stepUntil(() => user.waiting().length > 0);
  const [bootMs = 0, timerMs] = [...JSON.stringify(user.records).matchAll(/"at (\d+)"/g)].map(([, ms]) => Number(ms));
  expect(timerMs).toBe(bootMs + 5_000);
  await user.ask({ type: 'pause-at', types: ['json:pong'] });
  await user.ask({ type: 'resume-cluster' });
  await user.until((record) => record.kind === 'pause' && record.messageType === 'pong');
  await user.settle();
  expect([user.received('json').length, user.waiting().length]).toEqual([1, 1]);
  await user.step();
  await user.expectSafeRecording();
});
