/** Sessions that attach to a running cluster through its WebSocket address. */
import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { type WebSocket, WebSocketServer } from 'ws';
import { attachSession } from '../../src/cluster/attached-session.js';
import { nodeId } from '../../src/paxos/ballot.js';
import type { Session } from '../../src/schema/session.js';
import { createClusters } from './clusters.js';
import { observe, processEvent } from './observer.js';

const { startReady } = createClusters();
const attachedSessions: Session[] = [];

afterEach(async () => {
  for (const session of attachedSessions.splice(0)) await session.close();
});

async function attach(url: string): Promise<Session> {
  const attached = await attachSession(url);
  if (!attached.ok) throw new Error(attached.reason);
  attachedSessions.push(attached.session);
  return attached.session;
}

describe('an attached session', () => {
  test('receives all records from the first to the last, as the first dashboard does', async () => {
    const { cluster, seen: own } = await startReady('obedient');
    const attached = await attach(new URL(cluster.url).origin);
    const [first, second] = [observe(attached), observe(attached)];
    await attached.request({ type: 'kill', node: nodeId(1) });
    await Promise.all([own, first, second].map((seen) => seen.until(processEvent(1, 'exited'))));
    await cluster.close();
    expect(await attached.ended).toBe('the cluster has ended, or its paxos-tui process has exited');
    expect(own.records.at(-1)).toMatchObject({ kind: 'end' });
    expect(first.records).toEqual(own.records);
    expect(second.records).toEqual(own.records);
  });

  test('only watches through the address with the view token, even for the same user', async () => {
    const { cluster } = await startReady('obedient');
    const attached = await attach(cluster.url);
    expect(attached.mayControl).toBe(false);
    expect(await attached.request({ type: 'kill', node: nodeId(1) })).toMatchObject({ ok: false });
  });

  test('controls a cluster of the same user if the address holds no token', async () => {
    const { cluster } = await startReady('obedient');
    const { origin } = new URL(cluster.url.replace('ws:', 'http:'));
    const attached = await attach(origin.replace('http:', 'ws:'));
    expect(attached.mayControl).toBe(true);
    expect(await attached.request({ type: 'resume', node: nodeId(1) })).toEqual({
      ok: false,
      reason: 'a1 is not paused',
    });
  });

  test('leaves the cluster running when it is closed', async () => {
    const { cluster } = await startReady('obedient');
    const attached = await attach(cluster.url);
    await attached.close();
    await attached.close();
    expect(await attached.ended).toBe('this dashboard was closed; the cluster keeps running');
    expect(await attached.request({ type: 'next-decree' })).toMatchObject({ ok: false });
    expect(await cluster.request({ type: 'next-decree' })).toEqual({ ok: true });
  });
});

describe('an address that cannot be attached to', () => {
  test.each([
    ['run2', '"run2" is not an address. A cluster\'s address looks like ws://127.0.0.1:PORT/?view=TOKEN'],
    ['http://127.0.0.1:80/', 'the address must begin with ws://, but you gave "http://127.0.0.1:80/"'],
    [
      'ws://127.0.0.1:1/?view=x',
      'no cluster listens at 127.0.0.1:1. Check that the address is right and that the cluster is still running',
    ],
  ])('%s', async (url, reason) => {
    expect(await attachSession(url)).toMatchObject({ ok: false, reason });
  });

  test('a server that is not a hub', async () => {
    const server = await listen();
    const { port } = server.address() as AddressInfo;
    const attached = await attachSession(`ws://127.0.0.1:${port}/?view=x`);
    server.close();
    expect(attached).toEqual({
      ok: false,
      reason: `the program at 127.0.0.1:${port} is not a paxos-tui cluster (it answered with HTTP status 404)`,
    });
  });
});

describe('a cluster that does not answer yet', () => {
  /** Starts a server that accepts connections but sends nothing. The test can send the welcome frame itself. */
  async function mute() {
    const sockets = new WebSocketServer({ host: '127.0.0.1', port: 0 });
    await once(sockets, 'listening');
    const connected = once(sockets, 'connection') as Promise<[WebSocket]>;
    const url = `ws://127.0.0.1:${(sockets.address() as AddressInfo).port}/?view=x`;
    return { sockets, connected, url };
  }
  beforeEach(() => void vi.useFakeTimers({ toFake: ['setInterval'] }));
  afterEach(() => void vi.useRealTimers());

  test('is waited for, and the user is notified once that the machine is busy', async () => {
    const { sockets, connected, url } = await mute();
    const onBusy = vi.fn();
    const attaching = attachSession(url, onBusy);
    const [socket] = await connected;
    vi.advanceTimersByTime(30_000);
    expect(onBusy).toHaveBeenCalledTimes(1);
    socket.send(JSON.stringify({ type: 'welcome', mayControl: false, nowMs: 0 }));
    const attached = await attaching;
    expect(attached.ok).toBe(true);
    if (attached.ok) attachedSessions.push(attached.session);
    socket.terminate();
    sockets.close();
  });

  test('is reported as not responding after a minute without visible progress', async () => {
    const { sockets, connected, url } = await mute();
    const attaching = attachSession(url);
    await connected;
    vi.advanceTimersByTime(60_000);
    expect(await attaching).toMatchObject({ ok: false, reason: expect.stringContaining('does not answer like') });
    sockets.close();
  });
});

function listen(): Promise<Server> {
  const server = createServer((_request, response) => response.writeHead(404).end());
  return new Promise((resolve) => server.listen(0, '127.0.0.1', () => resolve(server)));
}
