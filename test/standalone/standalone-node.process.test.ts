/** A node that is started by hand: its port, its disk, and how it answers clients not in its config file. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, test } from 'vitest';
import {
  randomClientId,
  type StandaloneNode,
  type StandaloneNodeOptions,
  startStandaloneNode,
} from '../../src/standalone/standalone-node.js';
import { type NodeId, nodeId } from '../../src/paxos/ballot.js';
import { type Effect, type Input, send } from '../../src/paxos/effect.js';
import type { Machine } from '../../src/paxos/machine-options.js';
import type { LogSettings } from '../../src/paxos/settings/log-settings.js';
import type { NodeRecord } from '../../src/schema/trace.js';
import { freeUdpPort } from '../free-port.js';

const open: { close(): void }[] = [];
const folder = mkdtempSync(join(tmpdir(), 'paxos-tui-by-hand-'));

afterEach(() => {
  for (const one of open.splice(0)) one.close();
  rmSync(folder, { recursive: true, force: true });
});

const log = (app: LogSettings['app'] = 'kv'): LogSettings => ({
  members: [nodeId(0)],
  joiners: [],
  quorums: { phase1: 1, phase2: 1 },
  app,
  window: 8,
  batchMax: 10,
  snapshotEvery: 100,
  skipSlot: null,
});

/** Answers each read with the text of its operation. */
const echo: Machine = {
  step: (input) =>
    input.type === 'message' && input.message.type === 'read'
      ? [send([input.from], { type: 'client-reply', session: 1, answers: input.message.operation })]
      : [],
};

/** A client that sends each proposed value to replica 0 as a read. */
const asker = (): Machine => ({
  step: (input: Input): Effect[] =>
    input.type === 'propose'
      ? [send([nodeId(0)], { type: 'read', session: 1, sequence: 1, operation: input.value })]
      : [],
});

type Told = {
  readonly node: StandaloneNode;
  readonly heard: (what: (record: NodeRecord) => boolean) => Promise<NodeRecord>;
};

async function startOne(
  port: number,
  start: Partial<StandaloneNodeOptions> & { readonly node: NodeId },
): Promise<Told> {
  const records: NodeRecord[] = [];
  let look: () => void = () => {};
  const node = await startStandaloneNode({
    logSettings: log(),
    ports: [{ node: nodeId(0), port }],
    machine: echo,
    diskFolder: null,
    logFolder: null,
    seed: 1,
    rules: [],
    note: () => {},
    fail: (failure) => {
      throw failure;
    },
    ...start,
    report: (record) => {
      records.push(record);
      look();
    },
  });
  open.push(node);
  const heard = (what: (record: NodeRecord) => boolean): Promise<NodeRecord> =>
    new Promise((resolve) => {
      look = () => {
        const found = records.find(what);
        if (found !== undefined) resolve(found);
      };
      look();
    });
  return { node, heard };
}

const answers =
  (text: string) =>
  (record: NodeRecord): boolean =>
    record.kind === 'step' &&
    record.input.type === 'message' &&
    record.input.message.type === 'client-reply' &&
    record.input.message.answers === text;

test('a replica learns the ports of clients from their datagrams, and answers each at its own port', async () => {
  const port = await freeUdpPort();
  const replica = await startOne(port, { node: nodeId(0) });
  expect(replica.node.port).toBe(port);
  const clients = await Promise.all([1, 2, 3].map(() => startOne(port, { node: randomClientId(), machine: asker() })));
  for (const [index, { node }] of clients.entries()) node.propose(`get ${index}`, null);
  await Promise.all(clients.map(({ heard }, index) => heard(answers(`get ${index}`))));
  expect(new Set(clients.map(({ node }) => node.port)).size).toBe(3);
});

test('a replica refuses a client of another app, and both report the refusal', async () => {
  const port = await freeUdpPort();
  const replica = await startOne(port, { node: nodeId(0) });
  const client = await startOne(port, { node: randomClientId(), machine: asker(), logSettings: log('chat') });
  client.node.propose('history', null);
  const refused = await replica.heard(({ kind }) => kind === 'refused');
  expect(refused).toMatchObject({ kind: 'refused', reason: 'other cluster', address: `127.0.0.1:${client.node.port}` });
  // The client reports the mismatch, too.
  const told = await client.heard(({ kind }) => kind === 'refused');
  expect(told).toMatchObject({ reason: 'other cluster', address: `127.0.0.1:${port}` });
});

test('a node whose port is in use fails to start, and says so in one sentence', async () => {
  const port = await freeUdpPort();
  await startOne(port, { node: nodeId(0) });
  await expect(startOne(port, { node: nodeId(0) })).rejects.toThrow(
    `UDP port ${port} of 127.0.0.1 is not available: it is in use`,
  );
});

test('a restart keeps the disk id and increments the incarnation; another cluster refuses the disk', async () => {
  const port = await freeUdpPort();
  const first = await startOne(port, { node: nodeId(0), diskFolder: folder });
  first.node.close();
  open.length = 0;
  const second = await startOne(port, { node: nodeId(0), diskFolder: folder });
  second.node.close();
  open.length = 0;
  expect([first.node.incarnation, second.node.incarnation]).toEqual([1, 2]);
  expect(second.node.diskId).toBe(first.node.diskId);
  await expect(startOne(port, { node: nodeId(0), diskFolder: folder, logSettings: log('bank') })).rejects.toThrow(
    'this disk file belongs to another cluster',
  );
});

test('random client ids are above the ids of replicas', () => {
  for (let draw = 0; draw < 100; draw++) expect(randomClientId()).toBeGreaterThan(1_000_000);
});
