/** Requests of a user about a single node. */
import { execFileSync } from 'node:child_process';
import { describe, expect, test } from 'vitest';
import { nodeId } from '../../src/paxos/ballot.js';
import { createClusters } from './clusters.js';
import { heardBy, hears } from './heard.js';
import { processEvent } from './observer.js';
import { until } from '../waiting.js';

const { startReady } = createClusters();

describe('stop, kill and pause', () => {
  test('stop lets a worker exit gracefully', async () => {
    const { cluster, seen } = await startReady('obedient');
    expect(await cluster.request({ type: 'stop', node: nodeId(1) })).toEqual({ ok: true });
    const { event } = await seen.until(processEvent(1, 'exited'));
    expect(event).toMatchObject({ code: 0, signal: null, expected: true });
    expect(seen.events(1)).toContainEqual({ type: 'ending', how: 'stop', isShutdown: false });
  });

  test('stop kills a worker that ignores both the stop frame and SIGTERM', async () => {
    const { cluster, seen } = await startReady('ignores-sigterm');
    await cluster.request({ type: 'stop', node: nodeId(1) });
    expect(await seen.until(processEvent(1, 'exited'))).toMatchObject({ event: { signal: 'SIGKILL', expected: true } });
  });

  test('stop resumes a paused worker, so that it can exit gracefully', async () => {
    const { cluster, seen } = await startReady('obedient');
    await cluster.request({ type: 'pause', node: nodeId(1) });
    expect(await cluster.request({ type: 'stop', node: nodeId(1) })).toEqual({ ok: true });
    expect(await seen.until(processEvent(1, 'exited'))).toMatchObject({ event: { code: 0, signal: null } });
    expect(seen.events(1).map(({ type }) => type)).toEqual([
      'spawned',
      'ready',
      'paused',
      'resumed',
      'ending',
      'exited',
    ]);
  });

  test('a kill ends a paused worker', async () => {
    const { cluster, seen } = await startReady('obedient');
    expect(await cluster.request({ type: 'pause', node: nodeId(2) })).toEqual({ ok: true });
    expect(await cluster.request({ type: 'kill', node: nodeId(2) })).toEqual({ ok: true });
    expect(await seen.until(processEvent(2, 'exited'))).toMatchObject({ event: { signal: 'SIGKILL', expected: true } });
  });

  test('a paused worker reports nothing until it is resumed', async () => {
    const { cluster, seen } = await startReady('obedient');
    await hears(seen, 1, 'peers');
    await cluster.request({ type: 'pause', node: nodeId(1) });
    await cluster.request({ type: 'next-decree' });
    await hears(seen, 2, 'open-decree');
    expect(heardBy(seen, 1).some(({ type }) => type === 'open-decree')).toBe(false);
    expect(await cluster.request({ type: 'resume', node: nodeId(1) })).toEqual({ ok: true });
    await hears(seen, 1, 'open-decree');
  });
});

test('a worker that the user paused is stopped again when the shell resumes the whole job', async () => {
  const { cluster, seen } = await startReady('obedient');
  const { event } = await seen.until(processEvent(1, 'spawned'));
  const pid = event.type === 'spawned' ? event.pid : 0;
  const isStopped = (): boolean =>
    /^T/.test(execFileSync('ps', ['-o', 'state=', '-p', String(pid)], { encoding: 'utf8' }));
  await cluster.request({ type: 'pause', node: nodeId(1) });
  await until(isStopped, { wanted: 'a stopped process', seen: () => 'one that runs' });
  process.kill(pid, 'SIGCONT');
  await until(() => !isStopped(), { wanted: 'a running process', seen: () => 'one that is stopped' });
  process.emit('SIGCONT', 'SIGCONT');
  await until(isStopped, { wanted: 'a stopped process', seen: () => 'one that runs' });
});

describe('a restart', () => {
  test('increments the incarnation, keeps the disk and asks for the old port', async () => {
    const { cluster, seen } = await startReady('obedient', { storage: 'disk' });
    await cluster.request({ type: 'kill', node: nodeId(1) });
    expect(await cluster.request({ type: 'restart', node: nodeId(1), wipe: false })).toEqual({ ok: true });
    const again = await seen.until(processEvent(1, 'ready', 2));
    const first = await seen.until(processEvent(1, 'ready'));
    expect(again.event).toEqual({ ...first.event, canVote: true });
    await hears(seen, 1, 'peers', 2);
    expect(heardBy(seen, 1, 2)[0]).toMatchObject({ incarnation: 2, port: 20_001, portRequired: false, crashes: [] });
  });

  test('is announced to the other nodes, with the new disk id of the node', async () => {
    const { cluster, seen } = await startReady('obedient');
    await cluster.request({ type: 'restart', node: nodeId(1), wipe: false });
    const { event } = await seen.until(processEvent(1, 'ready', 2));
    await seen.untilSome(() => heardBy(seen, 2).filter(({ type }) => type === 'peers').length === 2);
    const peers = heardBy(seen, 2).at(-1);
    if (peers?.type !== 'peers' || event.type !== 'ready') throw new Error('no peers');
    const peer = peers.peers.find(({ node }) => node === 1);
    expect(peer?.disk).toBe(event.disk);
    expect(peer?.seatDisk).not.toBe(event.disk);
  });

  test.each([
    ['a wiped disk', 'disk', true],
    ['memory storage', 'memory', false],
  ] as const)('with %s leaves the node unable to vote', async (_name, storage, wipe) => {
    const { cluster, seen } = await startReady('obedient', { storage });
    expect(await cluster.request({ type: 'restart', node: nodeId(1), wipe })).toEqual({ ok: true });
    expect(await seen.until(processEvent(1, 'ready', 2))).toMatchObject({ event: { canVote: false } });
    await hears(seen, 1, 'peers', 2);
    expect(heardBy(seen, 1, 2).at(-1)).toMatchObject({ type: 'peers', seated: false });
  });

  test('sends the current faults, pace and decree to the new process', async () => {
    const { cluster, seen } = await startReady('obedient');
    await cluster.request({ type: 'kill', node: nodeId(1) });
    await cluster.request({ type: 'loss', node: nodeId(2), lossRatio: 0.25 });
    await cluster.request({ type: 'pace', pace: 'slow' });
    await cluster.request({ type: 'next-decree' });
    await cluster.request({ type: 'restart', node: nodeId(1), wipe: false });
    await hears(seen, 1, 'peers', 2);
    const [, faults, pace, peers] = heardBy(seen, 1, 2);
    expect(faults).toMatchObject({
      settings: {
        seed: 7,
        rules: [
          { from: 2, lossRatio: 0.25 },
          { to: 2, lossRatio: 0.25 },
        ],
      },
    });
    expect(pace).toMatchObject({ pace: 'slow' });
    expect(peers).toMatchObject({ decree: 1 });
  });

  test('of a running node ends the old process first', async () => {
    const { cluster, seen } = await startReady('obedient');
    expect(await cluster.request({ type: 'restart', node: nodeId(1), wipe: false })).toEqual({ ok: true });
    await seen.until(processEvent(1, 'spawned', 2));
    const types = seen.events(1).map(({ type }) => type);
    expect(types.slice(0, 5)).toEqual(['spawned', 'ready', 'ending', 'exited', 'spawned']);
  });

  test('that is requested twice concurrently happens once', async () => {
    const { cluster } = await startReady('obedient');
    const restart = { type: 'restart', node: nodeId(1), wipe: false } as const;
    const answers = await Promise.all([cluster.request(restart), cluster.request(restart)]);
    expect(answers).toEqual([{ ok: true }, { ok: false, reason: 'a1 has just been restarted by another command' }]);
  });
});

describe('a request', () => {
  test('that is not possible is refused in one sentence', async () => {
    const { cluster, seen } = await startReady('obedient');
    await cluster.request({ type: 'kill', node: nodeId(1) });
    await seen.until(processEvent(1, 'exited'));
    await cluster.request({ type: 'pause', node: nodeId(2) });
    const answers = [
      await cluster.request({ type: 'kill', node: nodeId(1) }),
      await cluster.request({ type: 'pause', node: nodeId(2) }),
      await cluster.request({ type: 'resume', node: nodeId(3) }),
      await cluster.request({ type: 'stop', node: nodeId(99) }),
      await cluster.request({ type: 'loss', node: nodeId(99), lossRatio: 1 }),
    ];
    expect(answers.map((answer) => (answer.ok ? 'done' : answer.reason))).toEqual([
      'a1 is not running',
      'a2 is paused already',
      'a3 is not paused',
      'there is no node 99 in this cluster',
      'there is no node 99 in this cluster',
    ]);
  });
});
