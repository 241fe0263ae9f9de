/** `attach` to a hub of a later version, whose records this one cannot read. */
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { WebSocketServer } from 'ws';
import { removeTemporaryFolders, start } from '../cli/program.js';

afterAll(removeTemporaryFolders);

const simulation = start(['sim', 'run3', '--json']);
await simulation.exit;
const lines = simulation.stdout().trim().split('\n');
const records: readonly { readonly kind: string }[] = lines.map((line) => JSON.parse(line));
const step = records.findLast(({ kind }) => kind === 'step');
const inMiddle = (record: unknown): readonly unknown[] => (records as unknown[]).toSpliced(40, 0, record);

async function attachTo(sent: readonly unknown[]) {
  const hub = new WebSocketServer({ host: '127.0.0.1', port: 0 });
  onTestFinished(() => hub.close());
  hub.on('connection', (socket, { url }) => {
    socket.send(JSON.stringify({ type: 'welcome', mayControl: false, nowMs: 0 }));
    if (!url?.includes('=none')) socket.send(JSON.stringify({ type: 'records', records: sent }));
  });
  await once(hub, 'listening');
  const program = start(['attach', `ws://127.0.0.1:${(hub.address() as AddressInfo).port}/?view=t`, '--headless']);
  return { code: (await program.exit).code, output: program.stdout() + program.stderr() };
}

test.each([
  ['a kind of record', inMiddle({ ...step, kind: 'weather' }), 4],
  ['an effect', inMiddle({ ...step, effects: [{ type: 'teleport' }] }), 4],
  ['a format', [{ ...records[0], version: 2 }, ...records.slice(1)], 2],
])('%s that is unknown ends the session, and the run does not hold', async (_name, sent, code) => {
  expect(await attachTo(sent)).toEqual({ code, output: expect.stringContaining('comes from a later version') });
});
