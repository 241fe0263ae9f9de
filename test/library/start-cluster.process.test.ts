/** The library function `startCluster`. start-cluster.slow.test.ts tries other protocols, and the ways a test can end. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { PaxosError, startCluster } from '../../src/library.js';
import type { Cluster, ClusterOptions } from '../../src/library/paxos-tui.js';
import { catchWarnings } from '../caught-warnings.js';
import { recordsOf, run, start } from '../cli/program.js';

const folder = mkdtempSync(path.join(tmpdir(), 'paxos-tui-test-'));
afterAll(() => rmSync(folder, { recursive: true }));

async function open(options?: ClusterOptions): Promise<Cluster> {
  const cluster = await startCluster(options);
  onTestFinished(async () => void (await cluster.stop()));
  return cluster;
}

test('a value outlives every kind of fault, and the recording has the faults and the same verdict', async () => {
  const record = path.join(folder, 'faults.ndjson');
  const handlers = () => process.eventNames().map((name) => [name, process.listenerCount(name)]);
  const before = handlers();
  const cluster = await open({ record, seed: 5 });
  expect(handlers()).toEqual(before);
  expect(cluster).toMatchObject({ nodes: ['r0', 'r1', 'r2', 'c3'], seed: 5 });
  const viewer = start(['attach', cluster.url, '--json']);
  await cluster.client.put('a', '1');
  for (const [begin, end] of [
    [cluster.kill, cluster.restart],
    [cluster.pause, cluster.resume],
    [cluster.partition, cluster.heal],
  ] as const) {
    const old = await cluster.leader();
    await begin(old);
    expect(await cluster.leader()).not.toBe(old);
    await cluster.client.submit('append a x');
    await end(old);
  }
  await cluster.setLoss(0.2);
  expect(await cluster.client.get('a')).toBe('1xxx');
  await viewer.waitFor(/"lossRatio":0\.2/);

  const result = await cluster.stop();
  // The few messages under the loss may all arrive.
  const { idleFaults = [], ...outcome } = result;
  expect(idleFaults.filter((text) => !text.includes('loss'))).toEqual([]);
  // The replica that was cut off may not have caught up.
  const progress = { state: expect.stringMatching(/^(holds|blocked)$/), text: expect.any(String) };
  const verdict = { holds: true, text: 'no property was violated', violations: [], progress };
  expect(outcome).toEqual({ seed: 5, verdict });
  expect(await cluster.stop()).toBe(result);
  await viewer.exit;
  expect(JSON.parse((await run('check', record, '--json')).stdout)).toMatchObject({ state: 'holds', cutShort: false });
  const records = recordsOf(readFileSync(record, 'utf8'));
  const events = records.flatMap((each) => (each.kind === 'process' ? [each.event] : []));
  expect(events.map(({ type }) => type)).toEqual(expect.arrayContaining(['paused', 'resumed']));
  expect(events.filter((event) => event.type === 'exited' && event.signal === 'SIGKILL')).not.toEqual([]);
  const groupCounts = records.flatMap((each) => (each.kind === 'faults' ? [each.settings.groups.length] : []));
  expect(groupCounts.slice(-3)).toEqual([2, 0, 0]);
  await expect(cluster.kill('r0')).rejects.toThrow('kill(): the cluster was stopped');
  await expect(cluster.client.get('a')).rejects.toMatchObject({ mayHaveHappened: false });
});

test('a slow disk holds a write up, also after a restart, and the write is answered once the fault ends', async () => {
  const record = path.join(folder, 'slow-disk.ndjson');
  const cluster = await open({ set: { f: 0 }, record });
  await cluster.client.put('a', '1');
  await cluster.slowDisk('r0', 150);
  await cluster.restart('r0');
  await cluster.client.put('a', '2');
  // The test would run out of time if this sync had to last.
  await cluster.slowDisk('r0', 60_000);
  const write = cluster.client.put('a', '3');
  await expect(cluster.client.get('a', { timeoutMs: 500 })).rejects.toThrow(PaxosError);
  await cluster.slowDisk('r0', 0);
  await write;
  for (const node of cluster.nodes) await cluster.slowDisk(node, 0);
  expect(await cluster.stop()).toMatchObject({ verdict: { holds: true } });
  const [firstSync] = recordsOf(readFileSync(record, 'utf8')).flatMap((each) =>
    each.kind === 'sync' && each.incarnation === 2 ? each.durationUs : [],
  );
  expect(firstSync).toBeGreaterThanOrEqual(150_000);
});

test('replicas that diverge are a violation, as in `check`', async () => {
  const [app, record] = [path.join(folder, 'pid.mjs'), path.join(folder, 'diverged.ndjson')];
  writeFileSync(app, 'export const create = () => ({});\nexport const apply = (state) => (state.pid = process.pid);\n');
  const cluster = await open({ app, record });
  expect(await cluster.client.submit('who')).toMatch(/^\d+$/);
  const { verdict } = await cluster.stop();
  expect(verdict.holds).toBe(false);
  const checked = JSON.parse((await run('check', record, '--app', app, '--json')).stdout);
  expect(checked).toMatchObject({ state: 'violated', violationCount: verdict.violations.length });
});

test('a call that cannot be carried out says why', async () => {
  const cluster = await open({ set: { f: 0 } });
  await cluster.kill(0);
  await expect(cluster.kill('r0')).rejects.toEqual(new PaxosError('r0 is not running', false));
  await expect(cluster.leader({ timeoutMs: 1 })).rejects.toThrow(/in vain for a leader .*\(r0 killed, c1 up\)/);
  await expect(cluster.pause('r7')).rejects.toThrow('There is no node r7');
  await expect(cluster.pause(Promise.resolve('r0') as never)).rejects.toThrow('put "await" before it');
  await expect(cluster.setLoss(20)).rejects.toThrow('expected a ratio from 0 to 1, such as 0.2, found 20');
  await expect(cluster.slowDisk('r0', '500ms' as never)).rejects.toThrow('expected whole milliseconds from 0 to 60000');
  await expect(cluster.slowDisk('c1', 500)).rejects.toThrow('c1 is a client and keeps nothing on disk');
  await expect(cluster.partition()).rejects.toThrow('expected groups of nodes');
  await expect(cluster.partition('all', 'others')).rejects.toThrow('No node is left');
  await expect(cluster.partition('r0', ['r0', 'c1'])).rejects.toThrow('r0 cannot be in two groups');
  const unanswered = cluster.client.submit('put a 1').catch((error: unknown) => error);
  await cluster.stop();
  expect(await unanswered).toMatchObject({ mayHaveHappened: true });
});

test.each([
  ['replicas', 'startCluster(): expected options'],
  [{ preset: 'replica' }, 'did you mean replicas?'],
  [{ preset: './raft.mjs' }, 'runs only presets'],
  [{ preset: { nodes: 1, create() {} } }, 'runs only presets'],
  [{ protocol: './raft.mjs' }, 'runs only presets'],
  [{ app: { create() {} } }, 'app: expected the name of an app, or the path of a file'],
  [{ app: 'none.mjs' }, 'app: none.mjs: there is no such file'],
  [{ set: ['f=2'] }, 'set: expected an object'],
  [{ set: { f: 'many' } }, 'f=many'],
  [{ seed: -1 }, 'seed: expected a whole number'],
  [{ record: folder }, 'record needs a file'],
])('invalid options are refused: %#', async (options, sentence) => {
  await expect(startCluster(options as ClusterOptions)).rejects.toThrow(sentence);
});

test("a warning about a setting reaches the test's own process", async () => {
  catchWarnings();
  await open({ set: { lesson: 3 } });
  expect(process.emitWarning).toHaveBeenCalledWith(expect.stringContaining('lesson=3 is ignored'), 'PaxosWarning');
});
