/** A real worker with a disk: recovery after kill -9, torn writes, and disks that it must refuse. */
import { appendFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { decreeNumber, nodeId } from '../../src/paxos/ballot.js';
import { startWorker } from './fixtures/real-worker.js';
import { createWorkerStand } from './fixtures/worker-stand.js';

const decree = decreeNumber(0);
const ballot = (round: number) => ({ round, node: nodeId(0) });
const prepare = (round: number) => ({ type: 'prepare', decree, ballot: ballot(round) }) as const;

const stand = createWorkerStand();
let folder: string;
let file: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'paxos-tui-disk-'));
  file = join(folder, 'paxos.log');
});

afterEach(() => {
  rmSync(folder, { recursive: true });
});

const bootedWorker = (incarnation: number) => stand.booted({ diskFolder: folder, incarnation });

/** Prepares a disk with a promise for ballot 5.0, followed by a value accepted in ballot 6.0. */
async function usedDisk(): Promise<void> {
  const { worker, visit } = await bootedWorker(1);
  await stand.impostor.send(visit, prepare(5));
  await stand.impostor.hears('promise');
  await stand.impostor.send(visit, { type: 'accept', decree, proposal: { ballot: ballot(6), value: 'fifty-five' } });
  await stand.impostor.hears('accepted');
  worker.process.kill('SIGKILL');
  await worker.exit;
}

describe('a worker with a disk', () => {
  test('remembers after kill -9 what it promised and accepted', async () => {
    await usedDisk();
    const { visit } = await bootedWorker(2);
    expect(visit.records[0]).toMatchObject({
      input: {
        type: 'boot',
        incarnation: 2,
        recovered: [
          { type: 'promised', decree: 0, ballot: ballot(5) },
          { type: 'accepted', decree: 0, proposal: { ballot: ballot(6), value: 'fifty-five' } },
        ],
      },
    });
    await stand.impostor.send(visit, prepare(3));
    const { message } = await stand.impostor.hears('rejected');
    expect(message).toMatchObject({ ballot: ballot(3), promised: ballot(6) });
    await stand.impostor.send(visit, prepare(7));
    const promise = await stand.impostor.hears('promise');
    expect(promise.message).toMatchObject({ accepted: { ballot: ballot(6), value: 'fifty-five' } });
  });

  test('keeps its disk id across a restart, unlike a worker with memory storage', async () => {
    const first = await bootedWorker(1);
    first.worker.process.kill('SIGKILL');
    await first.worker.exit;
    const second = await bootedWorker(2);
    expect(second.visit.hello.disk).toBe(first.visit.hello.disk);
    await startWorker({ hubUrl: stand.hub.url });
    expect((await stand.hub.visit()).hello.disk).not.toBe(first.visit.hello.disk);
  });

  test('reports each sync after the steps that waited for it', async () => {
    const { visit } = await bootedWorker(1);
    await stand.impostor.send(visit, prepare(5));
    const sync = await visit.record(({ kind }) => kind === 'sync');
    const index = visit.records.indexOf(sync);
    expect(sync).toMatchObject({ kind: 'sync', records: 1 });
    expect(visit.records.slice(0, index)).toContainEqual(
      expect.objectContaining({ kind: 'step', input: expect.objectContaining({ message: prepare(5) }) }),
    );
  });

  test('removes a torn write, and recovers all records that it acknowledged', async () => {
    await usedDisk();
    appendFileSync(file, Buffer.alloc(20, 7));
    const { worker, visit } = await bootedWorker(2);
    expect(visit.records[0]).toMatchObject({ input: { recovered: [{ type: 'promised' }, { type: 'accepted' }] } });
    visit.say({ type: 'stop' });
    expect((await worker.exit).lastWords).toMatch(
      /the last write was incomplete and has been removed \(\d+ bytes at offset \d+\)\n$/,
    );
  });

  test('refuses a disk that is damaged before its last batch, with file and offset', async () => {
    await usedDisk();
    const bytes = readFileSync(file);
    bytes[60] = (bytes[60] ?? 0) ^ 1;
    writeFileSync(file, bytes);
    const worker = await startWorker({ hubUrl: stand.hub.url, diskFolder: folder, incarnation: 2 });
    const exit = await worker.exit;
    expect(exit.code).toBe(4);
    expect(exit.lastWords).toBe(
      `${file}: saved data is damaged or missing (at byte 32). The node may have forgotten its promises, ` +
        'so it refuses to start. Type ":wipe a1" in the dashboard to restart it with an empty disk. ' +
        'For safety, a wiped acceptor or replica no longer votes\n',
    );
  });

  test.each([
    ['node', { node: nodeId(2) }, 'this disk file belongs to node 1'],
    [
      'cluster',
      { cluster: '00000000000000c2' },
      'this disk file belongs to another cluster (cluster id 00000000000000c1)',
    ],
  ])('refuses the disk of another %s', async (_what, options, reason) => {
    await usedDisk();
    const worker = await startWorker({ hubUrl: stand.hub.url, diskFolder: folder, incarnation: 2, ...options });
    expect(await worker.exit).toEqual({ code: 4, signal: null, lastWords: `${file}: ${reason}\n` });
  });
});
