/** The hub's WebSocket server: authentication, requests of viewers, and records from workers to viewers. */
import { randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { WebSocket } from 'ws';
import { WebSocketHub } from '../../../src/cluster/hub/hub.js';
import { Journal } from '../../../src/cluster/run/journal.js';
import { createTokens } from '../../../src/cluster/hub/tokens.js';
import type { HubToViewer } from '../../../src/schema/control.js';
import { machineClockMs } from '../../../src/system/machine-clock.js';
import type { SessionRequest } from '../../../src/schema/session.js';
import type { NodeRecord, TraceRecord } from '../../../src/schema/trace.js';
import { nodeId } from '../../../src/paxos/ballot.js';

const tokens = createTokens();
const controlHeader = { authorization: `Bearer ${tokens.controlToken}` };

let folder: string;
let journal: Journal;
let hub: WebSocketHub;
let requests: SessionRequest[];
const clients: WebSocket[] = [];

beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), 'paxos-tui-test-'));
  journal = new Journal(join(folder, 'trace.ndjson'), machineClockMs());
  requests = [];
  hub = await WebSocketHub.listen({
    tokens,
    journal,
    onHello: (hello) => hello.node === 1,
    onRequest: async (request) => {
      requests.push(request);
      return { ok: true };
    },
  });
});

afterEach(async () => {
  for (const client of clients.splice(0)) client.terminate();
  await hub.close();
  await journal.close();
  rmSync(folder, { recursive: true });
});

describe('authentication', () => {
  test.each([
    ['no token', '', {}, 401],
    ['a wrong view token', `?view=${randomBytes(24).toString('base64url')}`, {}, 403],
    ['a wrong control token', '', { authorization: 'Bearer wrong' }, 403],
    ['the view token in place of the control token', '', { authorization: `Bearer ${tokens.viewToken}` }, 403],
    [
      'an Origin header beside the right tokens',
      `?view=${tokens.viewToken}`,
      { ...controlHeader, origin: 'http://localhost' },
      403,
    ],
    ['an invalid path', '//', {}, 401],
  ])('a connection with %s is refused', async (_name, query, headers, status) => {
    expect(await statusOf(`${hub.workerUrl}${query}`, headers)).toBe(status);
  });

  test('each kind of refused connection is noted only once', async () => {
    for (let knock = 0; knock < 3; knock++) await statusOf(hub.workerUrl, {});
    await statusOf(hub.workerUrl, { authorization: 'Bearer wrong' });
    const notes = (await recordsOf(hub.viewUrl, 2)).filter((record) => record.kind === 'note');
    expect(notes.map(({ text }) => text)).toEqual([
      'a connection without an access token was refused',
      'a connection with a wrong access token was refused',
    ]);
  });

  test('the path does not matter', async () => {
    const welcome = await firstFrame(hub.viewUrl.replace('/?', '/some/path?'), {});
    expect(welcome).toEqual({ type: 'welcome', mayControl: false, nowMs: expect.any(Number) });
  });
});

test('close() does not wait for a connection that never sends a request', async () => {
  const { port } = new URL(hub.workerUrl);
  const silent = connect(Number(port), '127.0.0.1');
  await new Promise((resolve) => silent.once('connect', resolve));
  // The kernel resets a connection that the hub has not accepted yet. The answer to a later one shows that it has.
  await statusOf(hub.workerUrl, {});
  const closed = new Promise((resolve) => silent.once('close', resolve));
  await hub.close();
  await closed;
});

describe('requests of viewers', () => {
  test('a viewer with only the view token cannot control the cluster', async () => {
    const socket = open(hub.viewUrl, {});
    const answer = untilFrame(socket, 'answer');
    socket.once('open', () =>
      socket.send(JSON.stringify({ type: 'request', id: 4, request: { type: 'next-decree' } })),
    );
    expect(await answer).toEqual({
      type: 'answer',
      id: 4,
      answer: { ok: false, reason: expect.stringMatching(/^this dashboard can only watch: /) },
    });
    expect(requests).toEqual([]);
  });

  test('a viewer with the control token can send requests', async () => {
    const socket = open(hub.viewUrl, controlHeader);
    const welcome = untilFrame(socket, 'welcome');
    const answer = untilFrame(socket, 'answer');
    socket.once('open', () =>
      socket.send(JSON.stringify({ type: 'request', id: 1, request: { type: 'next-decree' } })),
    );
    expect(await welcome).toMatchObject({ mayControl: true });
    expect(await answer).toEqual({ type: 'answer', id: 1, answer: { ok: true } });
    expect(requests).toEqual([{ type: 'next-decree' }]);
  });

  test.each(['no JSON', '[]', '{"type":"request","id":1,"request":{"type":"loss","node":null,"lossRatio":2}}'])(
    'an invalid frame closes the connection: %s',
    async (text) => {
      const socket = open(hub.viewUrl, controlHeader);
      const closed = new Promise((resolve) => socket.once('close', resolve));
      socket.once('open', () => socket.send(text));
      expect(await closed).toBe(1008);
      expect(requests).toEqual([]);
    },
  );
});

describe('records sent to viewers', () => {
  test('a late viewer receives all earlier records in order, then the new ones', async () => {
    const past = 5_000;
    for (let each = 0; each < past; each++) journal.note('info', `past ${each}`);
    const seen = recordsOf(hub.viewUrl, past + 100);
    for (let each = 0; each < 100; each++) {
      journal.note('info', `live ${each}`);
      await new Promise((resolve) => setImmediate(resolve)); // Interleaves the replay with new records.
    }
    expect((await seen).map(({ sequence }) => sequence)).toEqual(
      Array.from({ length: past + 100 }, (_, index) => index),
    );
  });

  test('two viewers receive records of a worker and notes of the supervisor in the same order', async () => {
    const [first, second] = [recordsOf(hub.viewUrl, 40), recordsOf(hub.viewUrl, 40)];
    const worker = open(hub.workerUrl, controlHeader);
    worker.once('open', () => {
      worker.send(JSON.stringify(helloOf(1)));
      for (let each = 0; each < 20; each++)
        worker.send(JSON.stringify({ type: 'records', records: [syncOf(1, each)] }));
    });
    for (let each = 0; each < 20; each++) {
      journal.note('info', 'between');
      await new Promise((resolve) => setImmediate(resolve));
    }
    expect(await first).toEqual(await second);
  });

  test('a viewer that is behind at the end gets everything that it missed', { tags: 'slow' }, async () => {
    const megabyte = 'x'.repeat(1024 * 1024);
    for (let each = 0; each < 40; each++) journal.note('info', megabyte);
    const socket = open(hub.viewUrl, {});
    const closed = new Promise((resolve) => socket.once('close', resolve));
    let records = 0;
    socket.on('message', (data: Buffer) => {
      const frame: HubToViewer = JSON.parse(data.toString());
      if (frame.type === 'records') records += frame.records.length;
    });
    await untilFrame(socket, 'welcome');
    await hub.close();
    await closed;
    expect(records).toBe(40);
  });

  /** Closes the hub while a viewer is 20 MB behind. `check` lets the hub look at its viewers once. */
  async function closeWithBacklog(read: (socket: WebSocket, check: () => void) => void): Promise<number> {
    const socket = open(hub.viewUrl, {});
    for (let each = 0; each < 2; each++) {
      const heard = untilFrame(socket, 'records');
      journal.note('info', 'listen');
      await heard;
    }
    let records = 0;
    socket.on('message', () => records++);
    const closed = new Promise((resolve) => socket.once('close', resolve));
    socket.pause();
    for (let each = 0; each < 20; each++) journal.note('info', 'x'.repeat(1024 * 1024));
    vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
    try {
      const ending = hub.close();
      do await new Promise((resolve) => setImmediate(resolve));
      while (vi.getTimerCount() === 0);
      read(socket, () => vi.advanceTimersToNextTimer());
      socket.resume();
      await Promise.all([closed, ending]);
    } finally {
      vi.useRealTimers();
    }
    return records;
  }

  test('close() waits for a viewer that reads one frame between two checks', async () => {
    expect(await closeWithBacklog((socket, check) => socket.on('message', check))).toBe(20);
  });

  test('close() drops a viewer that reads nothing', async () => {
    expect(await closeWithBacklog((_, check) => Array.from({ length: 11 }, check))).toBeLessThan(20);
  });

  test('a viewer that stops reading is disconnected and blocks no other viewer', { tags: 'slow' }, async () => {
    // The viewer first receives two records one by one, which shows that it has caught up. Then it stops reading.
    const deaf = open(hub.viewUrl, {});
    for (let each = 0; each < 2; each++) {
      const heard = untilFrame(deaf, 'records');
      journal.note('info', 'listen');
      await heard;
    }
    deaf.pause();
    const gone = new Promise((resolve) => deaf.once('close', resolve));
    const megabyte = 'x'.repeat(1024 * 1024);
    for (let each = 0; each < 64; each++) {
      journal.note('info', megabyte);
      await new Promise((resolve) => setImmediate(resolve));
    }
    const told = await untilNote(hub.viewUrl, /read the events too slowly/);
    expect(told).toBe(true);
    deaf.resume();
    await gone;
  });
});

describe('frames from workers', () => {
  test.each([
    ['in one line', (texts: readonly string[]) => `{"type":"records","records":[${texts.join(',')}]}`],
    ['one per line', (texts: readonly string[]) => `{"type":"records","records":[\n${texts.join(',\n')}\n]}`],
    [
      'with other line breaks',
      (texts: readonly string[]) => `{"type":"records",\n"records":[\n${texts.join(',\n')}]\n}`,
    ],
  ])('records written %s are recorded the same', async (_name, frameOf) => {
    const records = [syncOf(1, 0), syncOf(1, 1), syncOf(1, 2)];
    const worker = open(hub.workerUrl, controlHeader);
    worker.once('open', () => {
      worker.send(JSON.stringify(helloOf(1)));
      worker.send(frameOf(records.map((record) => JSON.stringify(record))));
    });
    expect(await recordsOf(hub.viewUrl, 3)).toEqual(records);
  });

  test.each([
    ['records of another node', [syncOf(2, 0)]],
    ['records of another incarnation', [{ ...syncOf(1, 0), incarnation: 2 }]],
    ['a record of no known kind', [{ ...syncOf(1, 0), kind: 'odd' }]],
    [
      'a record of the supervisor',
      [{ kind: 'note', node: null, incarnation: 1, sequence: 0, atMs: 0, level: 'info', text: '' }],
    ],
    ['records that are not an array', 'records'],
  ])('the hub disconnects a worker and adds a note if it sends %s', async (_name, records) => {
    const worker = open(hub.workerUrl, controlHeader);
    const closed = new Promise((resolve) => worker.once('close', resolve));
    worker.once('open', () => {
      worker.send(JSON.stringify(helloOf(1)));
      worker.send(JSON.stringify({ type: 'records', records }));
    });
    await closed;
    const [note] = await recordsOf(hub.viewUrl, 1);
    expect(note).toMatchObject({
      kind: 'note',
      text: expect.stringContaining('node 1 sent invalid data'),
    });
  });

  test('the hub disconnects a worker that sends an oversized frame', async () => {
    const worker = open(hub.workerUrl, controlHeader);
    const closed = new Promise((resolve) => worker.once('close', resolve));
    worker.once('open', () => worker.send('x'.repeat(8 * 1024 * 1024 + 1)));
    await closed;
    const [note] = await recordsOf(hub.viewUrl, 1);
    expect(note).toMatchObject({ kind: 'note', level: 'warning' });
  });

  test('the hub disconnects an unexpected worker', async () => {
    const worker = open(hub.workerUrl, controlHeader);
    const closed = new Promise((resolve) => worker.once('close', resolve));
    worker.once('open', () => worker.send(JSON.stringify(helloOf(9))));
    await closed;
  });
});

function open(url: string, headers: Record<string, string>): WebSocket {
  const socket = new WebSocket(url, { headers });
  socket.on('error', () => {}); // The tests check the events that follow an error.
  clients.push(socket);
  return socket;
}

function statusOf(url: string, headers: Record<string, string>): Promise<number> {
  const socket = open(url, headers);
  return new Promise((resolve, reject) => {
    socket.once('unexpected-response', (_request, response) => resolve(response.statusCode ?? 0));
    socket.once('open', () => reject(new Error('it was let in')));
  });
}

function firstFrame(url: string, headers: Record<string, string>): Promise<unknown> {
  const socket = open(url, headers);
  return new Promise((resolve) => socket.once('message', (data: Buffer) => resolve(JSON.parse(data.toString()))));
}

function untilFrame(socket: WebSocket, type: HubToViewer['type']): Promise<HubToViewer> {
  return new Promise((resolve) => {
    socket.on('message', (data: Buffer) => {
      const frame: HubToViewer = JSON.parse(data.toString());
      if (frame.type === type) resolve(frame);
    });
  });
}

function recordsOf(url: string, count: number): Promise<readonly TraceRecord[]> {
  const socket = open(url, {});
  const records: TraceRecord[] = [];
  return new Promise((resolve) => {
    socket.on('message', (data: Buffer) => {
      const frame: HubToViewer = JSON.parse(data.toString());
      if (frame.type === 'records') records.push(...frame.records);
      if (records.length >= count) resolve(records);
    });
  });
}

function untilNote(url: string, pattern: RegExp): Promise<boolean> {
  const socket = open(url, {});
  return new Promise((resolve) => {
    socket.on('message', (data: Buffer) => {
      const frame: HubToViewer = JSON.parse(data.toString());
      if (frame.type !== 'records') return;
      if (frame.records.some((record) => record.kind === 'note' && pattern.test(record.text))) resolve(true);
    });
  });
}

const helloOf = (node: number) => ({ type: 'hello', node, incarnation: 1, port: 4_000, disk: '00000000000000aa' });

function syncOf(node: number, sequence: number): NodeRecord {
  return { kind: 'sync', node: nodeId(node), incarnation: 1, sequence, atMs: 0, records: 1, durationUs: 5 };
}
