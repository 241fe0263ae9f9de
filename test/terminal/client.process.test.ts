/** The client in a real terminal, with running replicas. */
import { type ChildProcess, spawn } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { freeUdpPorts } from '../free-port.js';
import { mainPath, openProgram, type Terminal } from './terminal.js';

const size = { columns: 80, rows: 24 };
let folder = '';
let config = '';
let replicas: ChildProcess[] = [];
let open: Terminal[] = [];

beforeEach(async () => {
  folder = mkdtempSync(path.join(tmpdir(), 'paxos-tui-client-'));
  config = path.join(folder, 'config.txt');
  const ports = await freeUdpPorts(3);
  writeFileSync(config, ports.map((port) => `localhost ${port}\n`).join(''));
});

afterEach(async () => {
  await Promise.all(open.map((terminal) => terminal.close()));
  open = [];
  const ends = replicas.map((replica) => new Promise((resolve) => replica.once('exit', resolve)));
  for (const replica of replicas) replica.kill('SIGKILL');
  await Promise.all(ends);
  replicas = [];
  rmSync(folder, { recursive: true });
});

function startReplicas(app: string): void {
  replicas = [0, 1, 2].map((id) =>
    spawn(process.execPath, [mainPath, 'replica', '--id', String(id), '--config', config, '--app', app], {
      cwd: folder,
      stdio: 'ignore',
    }),
  );
}

function openClient(...words: string[]): Terminal {
  const terminal = openProgram(['client', '--config', config, ...words], size);
  open.push(terminal);
  return terminal;
}

test('the client prints each answer, completes a known key on tab, and exits on ctrl-d', async () => {
  startReplicas('kv');
  const terminal = openClient('--app', 'kv');
  await terminal.until(/^kv>/m);
  terminal.press('put apple 5\r');
  await terminal.until(/^ok {3}\(replica \d answered "put apple 5" in \d+ ms\)$/m);
  terminal.press('g');
  await terminal.until(/^kv> g$/m);
  terminal.press('\t');
  await terminal.until(/^kv> get ?$/m);
  terminal.press('a');
  await terminal.until(/^kv> get a$/m);
  terminal.press('\t');
  await terminal.until(/^kv> get apple ?$/m);
  terminal.press('\r');
  await terminal.until(/^5 {3}\(replica \d answered "get apple" in \d+ ms\)$/m);
  terminal.press('\u0004');
  expect(await terminal.exited).toBe(0);
});

test('the answer cuts a long message between two characters', async () => {
  startReplicas('chat');
  const terminal = openClient('--name', 'Ann');
  await terminal.until(/^Ann>/m);
  for (const letters of ['a'.repeat(15), 'b'.repeat(16)]) {
    terminal.press(`${letters}${'😀'.repeat(12)}\r`);
    await terminal.until(new RegExp(`answered ".*${letters}.*…" in`));
  }
  expect(terminal.written()).not.toContain('\uFFFD');
});

test('a chat message appears at other clients without disturbing what they are typing', async () => {
  startReplicas('chat');
  const [ann, bob] = [openClient('--name', 'Ann'), openClient('--name', 'Bob')];
  await ann.until(/^Ann>/m);
  await bob.until(/^Bob>/m);
  bob.press('half a sen');
  await bob.until(/^Bob> half a sen$/m);
  ann.press('hello\r');
  await ann.until(/^message 1 {3}\(replica \d answered "Ann: hello"/m);
  await bob.until(/^Ann: hello\nBob> half a sen$/m);
  bob.press('tence\r');
  await ann.until(/^Bob: half a sentence$/m);
  for (const terminal of [ann, bob]) {
    terminal.press('\u0003');
    expect(await terminal.exited).toBe(130);
  }
});

test('without replicas the client reports its retries, and exits on ctrl-c', async () => {
  const terminal = openClient('--app', 'kv');
  await terminal.until(/^kv>/m);
  terminal.press('put a 1\r');
  await terminal.until(/^replica 0 does not answer; trying replica 1 instead$/m);
  await terminal.until(/^1 request still unanswered after \d s; is a majority of the replicas running\?$/m);
  terminal.press('\u0003');
  await terminal.until(/^exited without an answer to 1 request; the cluster may still execute it$/m);
  expect(await terminal.exited).toBe(130);
});

test('a client that starts before the replicas changes to their app, and sends what was typed', async () => {
  const terminal = openClient('--name', 'Ann');
  await terminal.until(/^Ann>/m);
  terminal.press('put apple 5\r');
  await terminal.until(/^replica 0 does not answer/m);
  startReplicas('kv');
  await terminal.until(/^the replicas run the app kv/m);
  await terminal.until(/^ok {3}\(replica \d answered "put apple 5"[\s\S]*^kv> ?$/m);
  terminal.press('get apple\r');
  await terminal.until(/^5 {3}\(replica \d answered "get apple"/m);
  terminal.press('\u0004');
  expect(await terminal.exited).toBe(0);
});
