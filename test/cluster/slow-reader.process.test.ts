/** Real workers and a listener that takes nothing. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { type AddressInfo, connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { createJudge } from '../../src/checker/judge.js';
import { loadRun } from '../../src/cli/basics/load-run.js';
import { installation } from '../source-installation.js';
import { ignoreWriteErrors } from '../../src/cluster/hub/hub.js';
import { inboxBounds } from '../../src/cluster/hub/inbox.js';
import { type ClusterOptions, startCluster } from '../../src/cluster/live-session.js';
import { mergeBounds } from '../../src/cluster/run/record-merge.js';
import { nodeId } from '../../src/paxos/ballot.js';
import { mainPath } from '../cli/program.js';
import { until } from '../waiting.js';
import { guardPath } from './bundle.js';
import { realWorker } from './clusters.js';
import { fillListener } from './full-listener.js';
import { observe } from './observer.js';

const node = nodeId(1);

async function startUnread(name: string, overrides: readonly string[], options: Partial<ClusterOptions> = {}) {
  const loaded = await loadRun(name, { overrides, isNamed: true }, installation);
  const { preset, userProtocol } = loaded.ok ? loaded : expect.fail(loaded.reason);
  const common = { workerPath: realWorker, guardPath, programVersion: 'test', pace: 'full', userProtocol } as const;
  const started = await startCluster(preset, { ...common, ...options });
  const cluster = started.ok ? started.cluster : expect.fail(started.reason);
  onTestFinished(() => cluster.close());
  const seen = observe(cluster);
  const full = await fillListener(cluster);
  await cluster.ready;
  const dueCount = () => readFileSync(join(cluster.runFolder, 'due-counts')).readDoubleLE(8 * node);
  const untilMade = (count: number) => until(() => dueCount() >= count, { wanted: `${count} records`, seen: dueCount });
  return { cluster, seen, full, untilMade };
}

test.each([
  { type: 'kill', node },
  { type: 'pause', node },
  { type: 'restart', node, wipe: false },
] as const)('a $type is carried out, and the backlog that it loses makes the verdict unknown', async (request) => {
  const bounds = { inbox: inboxBounds, merge: mergeBounds };
  const { cluster, seen, untilMade } = await startUnread('test/cluster/fixtures/changes-its-mind.mjs', [], { bounds });
  await untilMade(502);
  expect(await cluster.request(request)).toEqual({ ok: true });
  await cluster.close();
  const judge = createJudge();
  for (const record of seen.records) judge.fold(record);
  expect(judge.verdict().state).toBe('unknown');
  expect(judge.verdict().unknown).toContainEqual(expect.stringMatching(/^n1 could not report all its events/));
});

test('a planned release reaches held messages of which the trace has not told yet', async () => {
  const faults = 'faults=[{at: 0s, do: hold}, {at: 3s, do: hold nothing}, {at: 3s, do: release all}]';
  const { cluster, seen, full } = await startUnread('test/cluster/fixtures/times-its-timers.mjs', [faults]);
  const untilMs = cluster.runningMs() + 3_100;
  await until(() => cluster.runningMs() > untilMs, { wanted: 'the release', seen: () => cluster.runningMs() });
  full.release();
  const held = await seen.until((each) => each.kind === 'fate');
  await seen.untilSome((each) => each.kind === 'step' && each.cause?.step === held.message.step);
});

test('a headless run does not end on an outcome that its unread records have undone', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'paxos-tui-test-'));
  const words = ['test/cluster/fixtures/recovers-wrongly.mjs', '--headless', '--json'];
  const plan = ['--set', 'faults=[{at: 5s, restart: n0}]'];
  const child = spawn(process.execPath, [mainPath, ...words, ...plan], { env: { ...process.env, TMPDIR: folder } });
  const exit = once(child, 'exit');
  onTestFinished(async () => {
    child.kill('SIGKILL');
    await exit;
    rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
  });
  let verdict = '';
  child.stderr.on('data', (text) => (verdict += text));
  const hasRestarted = () => {
    try {
      const name = readdirSync(folder, { recursive: true, encoding: 'utf8' }).find((each) =>
        each.endsWith('due-counts'),
      );
      return readFileSync(join(folder, name ?? '')).readDoubleLE(16) > 0;
    } catch {
      return false; // The third process has not started, or the run is over.
    }
  };
  await until(() => hasRestarted() || verdict !== '', { wanted: 'the restart', seen: () => verdict });
  const untilMs = performance.now() + 1_500;
  await until(() => performance.now() > untilMs, { wanted: 'the end of the last watch', seen: () => verdict });
  child.stdout.resume();
  expect((await exit)[0], verdict).toBe(1);
});

test('a failed write to a peer that has died loses nothing that it has sent', async () => {
  const server = createServer({ pauseOnConnect: true }).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const peer = connect((server.address() as AddressInfo).port, '127.0.0.1');
  const [socket] = await once(server, 'connection');
  ignoreWriteErrors(socket);
  peer.write('last words', () => peer.destroy());
  await once(peer, 'close');
  for (let count = 0; count < 3; count++) await new Promise((resolve) => socket.write('roll call', resolve));
  expect((await socket.toArray()).join('')).toBe('last words');
});
