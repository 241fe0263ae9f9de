/** Nodes on other hosts connect to a hub with the key of their cluster. Without it, they are refused. */
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import { createServer as createSecureServer } from 'node:tls';
import { afterEach, expect, test, vi } from 'vitest';
import { WebSocket } from 'ws';
import { openRemoteListener } from '../../src/standalone/standalone-session.js';
import { WebSocketHub, type WorkerLink } from '../../src/cluster/hub/hub.js';
import type { Journal } from '../../src/cluster/run/journal.js';
import { createTokens } from '../../src/cluster/hub/tokens.js';
import { WebSocketClient } from '../../src/node/web-socket.js';
import { tlsClientOptions, tlsServerOptions, decodeNotice, encodeNotice } from '../../src/schema/dashboard-notice.js';

const cluster = '0123456789abcdef';
const key = randomBytes(32);
const open: { close(): unknown }[] = [];
afterEach(() => {
  vi.useRealTimers();
  for (const each of open.splice(0)) each.close();
});

async function doorTo(onUpgrade: () => void) {
  const strangers: string[] = [];
  const server = createServer().on('upgrade', (_request, socket) => {
    onUpgrade();
    socket.end('HTTP/1.1 418 Known\r\n\r\n');
  });
  const hub = { acceptAuthenticatedStream: (stream) => void server.emit('connection', stream) } as WebSocketHub;
  const remoteListener = await openRemoteListener({
    hub,
    cluster,
    key,
    port: 0,
    onUnauthenticated: (address) => void strangers.push(address),
  });
  open.push(remoteListener);
  return { door: remoteListener, strangers };
}

const comesIn = async (port: number, name: string, held: Buffer): Promise<string> => {
  const socket = new WebSocket(`wss://127.0.0.1:${port}/`, tlsClientOptions(name, held) as object);
  const [error] = (await once(socket, 'error')) as [Error];
  return error.message;
};

test('the listener accepts the right key, and refuses another key, another cluster and plain text', async () => {
  let upgrades = 0;
  const { door, strangers } = await doorTo(() => upgrades++);
  expect(await comesIn(door.port, cluster, key)).toBe('Unexpected server response: 418');
  expect(upgrades).toBe(1);
  expect(strangers).toEqual([]);
  for (const [name, held] of [
    [cluster, randomBytes(32)],
    ['fedcba9876543210', key],
  ] as const) {
    expect(await comesIn(door.port, name, held)).not.toContain('response: 418');
  }
  const plain = connect(door.port, '127.0.0.1');
  plain.on('error', () => {});
  plain.write('GET / HTTP/1.1\r\nUpgrade: websocket\r\nConnection: upgrade\r\n\r\n');
  await once(plain, 'close');
  expect(upgrades).toBe(1);
  expect(strangers).toEqual(['127.0.0.1']);
});

test('a hub disconnects a node that does not answer its pings, and keeps a node that does', async () => {
  vi.useFakeTimers({ toFake: ['setInterval'] });
  const links = new Map<number, WorkerLink>();
  let greet: () => void = () => {};
  const bothGreeted = new Promise<void>((resolve) => {
    greet = () => links.size === 2 && resolve();
  });
  const hub = await WebSocketHub.listen({
    tokens: createTokens(),
    journal: { note: () => {}, waitForListeners: async () => {} } as unknown as Journal,
    onHello({ node }, link) {
      links.set(node, link);
      greet();
      return true;
    },
    onRequest: async () => ({ ok: true }),
  });
  const remoteListener = await openRemoteListener({ hub, cluster, key, port: 0, onUnauthenticated: () => {} });
  open.push(hub, remoteListener);
  const comeIn = (node: number, autoPong: boolean): WebSocket => {
    const options = { ...tlsClientOptions(cluster, key), autoPong } as object;
    const socket = new WebSocket(`wss://127.0.0.1:${remoteListener.port}/`, options);
    const hello = { type: 'hello', node, incarnation: 1, port: 4_000, disk: '00000000000000aa' };
    socket.once('open', () => socket.send(JSON.stringify(hello)));
    socket.on('error', () => {});
    return socket;
  };
  const [silent, answering] = [comeIn(1, false), comeIn(2, true)];
  await bothGreeted;
  let isSilentGone = false;
  const gone = links.get(1)?.closedNormally.then((saidGoodbye) => {
    isSilentGone = true;
    return saidGoodbye;
  });
  while (!isSilentGone) {
    const pinged = once(answering, 'ping');
    vi.advanceTimersByTime(2_000);
    await pinged;
  }
  expect(await gone).toBe(false);
  expect(answering.readyState).toBe(WebSocket.OPEN);
  for (const socket of [silent, answering]) socket.terminate();
});

test('a node closes its connection to a dashboard that does not respond', async () => {
  vi.useFakeTimers({ toFake: ['setInterval'] });
  const server = createSecureServer(tlsServerOptions(cluster, key), (stream) => void stream.on('error', () => {}));
  open.push(server);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as AddressInfo;
  const closed = new Promise<void>((resolve) => {
    const words = { token: '', messageBytesMax: 1_000, onOpen: () => {}, onText: () => {}, onClose: resolve };
    new WebSocketClient({ url: `wss://127.0.0.1:${port}/`, clientOptions: tlsClientOptions(cluster, key), ...words });
  });
  await once(server, 'secureConnection');
  vi.advanceTimersByTime(14_000);
  await closed;
});

test('decodeNotice() returns an encoded notice, and rejects malformed ones and those of other clusters', () => {
  const notice = { cluster, port: 4000, startedAtMs: 5, address: '10.0.0.4', clock: { name: 'a', zeroMs: 1 } };
  expect(decodeNotice(encodeNotice(notice), cluster)).toEqual(notice);
  expect(decodeNotice(encodeNotice(notice), 'fedcba9876543210')).toBeNull();
  for (const wrong of [
    { port: 0 },
    { port: 70_000 },
    { address: 'example.org/x' },
    { startedAtMs: 'now' },
    { clock: 1 },
  ]) {
    expect(decodeNotice(Buffer.from(JSON.stringify({ ...notice, ...wrong })), cluster)).toBeNull();
  }
  for (const text of ['', 'null', '[]', '{"cluster":']) expect(decodeNotice(Buffer.from(text), cluster)).toBeNull();
});
