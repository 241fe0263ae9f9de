/** A link stays open however many of our pongs wait, since the other end may leave its data unread for any time. */
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { WebSocket, WebSocketServer } from 'ws';
import { attachSession } from '../../src/cluster/attached-session.js';
import { WebSocketHub } from '../../src/cluster/hub/hub.js';
import { createTokens, recordStreamParameter } from '../../src/cluster/hub/tokens.js';
import { WebSocketClient } from '../../src/node/web-socket.js';

/** Returns the other end of the link that `connect` opens. */
async function peerOf(connect: (url: string) => unknown): Promise<WebSocket> {
  const server = new WebSocketServer({ host: '127.0.0.1', port: 0 });
  onTestFinished(() => server.close());
  await once(server, 'listening');
  connect(`ws://127.0.0.1:${(server.address() as AddressInfo).port}/?view=token`);
  const [peer] = await once(server, 'connection');
  peer.send(JSON.stringify({ type: 'welcome', mayControl: false, nowMs: 0 }));
  return peer;
}

async function peerOfHub(): Promise<WebSocket> {
  const tokens = createTokens();
  const journal = { nowMs: () => 0, waitForListeners: async () => {} };
  const hub = await WebSocketHub.listen({ tokens, journal } as never);
  onTestFinished(() => hub.close());
  const peer = new WebSocket(`${hub.viewUrl}&${recordStreamParameter}=none`);
  await once(peer, 'open');
  return peer;
}

const ignored = { token: '', messageBytesMax: 1_000, onOpen: () => {}, onText: () => {}, onClose: () => {} };

test.each<[string, () => Promise<WebSocket>]>([
  ['a node', () => peerOf((url) => new WebSocketClient({ url, ...ignored }))],
  ['an attached dashboard', () => peerOf(attachSession)],
  ['a hub', peerOfHub],
])('%s answers 300 pings that arrive before it can send a pong', async (_, openLink) => {
  const peer = await openLink();
  let pongCount = 0;
  await new Promise<void>((resolve) => {
    peer.on('error', () => {}).on('close', () => resolve());
    peer.on('pong', () => ++pongCount === 300 && resolve());
    for (let count = 0; count < 300; count++) peer.ping();
  });
  peer.terminate();
  expect(pongCount).toBe(300);
});
