/** A disk whose writes or syncs fail, and the choice between blocking and asynchronous syncs. */
import { mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { openDisk } from '../../src/node/storage/disk.js';
import type { WorkerFailure } from '../../src/node/process/exit-codes.js';
import { decreeNumber, nodeId } from '../../src/paxos/ballot.js';

const kernel = vi.hoisted(() => ({
  sync: null as Error | null,
  write: null as Error | null,
  syncFolder: null as Error | null,
  syncs: 0,
  syncsInPlace: 0,
}));

/** The simulated storage device: the durable bytes of each file by inode, and the writes that are not synced yet. */
const medium = vi.hoisted(() => ({
  files: new Map<number, Buffer>(),
  dirty: new Map<number, { position: number; bytes: Buffer }[]>(),
}));

vi.mock('node:fs', async (importActual) => {
  const actual = await importActual<typeof import('node:fs')>();
  /** Marks the pages as clean after a sync, even a failed one, as Linux does. */
  const clean = (file: number): void => {
    const { ino } = actual.fstatSync(file);
    const dirty = medium.dirty.get(ino) ?? [];
    medium.dirty.delete(ino);
    if (kernel.sync !== null) return;
    for (const { position, bytes } of dirty) {
      const held = medium.files.get(ino) ?? Buffer.alloc(0);
      const grown = Buffer.concat([held, Buffer.alloc(Math.max(0, position + bytes.length - held.length))]);
      bytes.copy(grown, position);
      medium.files.set(ino, grown);
    }
  };
  return {
    ...actual,
    fdatasync: (file: number, done: (error: Error | null) => void) => {
      kernel.syncs++;
      clean(file);
      done(kernel.sync);
    },
    fdatasyncSync: (file: number) => {
      kernel.syncsInPlace++;
      clean(file);
      if (kernel.sync !== null) throw kernel.sync;
    },
    fsync: (file: number, done: (error: Error | null) => void) => {
      if (kernel.syncFolder === null) actual.fsync(file, done);
      else done(kernel.syncFolder);
    },
    fsyncSync: (file: number) => {
      if (kernel.syncFolder !== null) throw kernel.syncFolder;
      actual.fsyncSync(file);
    },
    writeSync: (file: number, bytes: Buffer, offset: number, length: number, position: number) => {
      if (kernel.write !== null) throw kernel.write;
      const { ino } = actual.fstatSync(file);
      const written = Buffer.from(bytes.subarray(offset, offset + length));
      medium.dirty.set(ino, [...(medium.dirty.get(ino) ?? []), { position, bytes: written }]);
      return actual.writeSync(file, bytes, offset, length, position);
    },
  };
});

let folder: string;

beforeEach(() => {
  Object.assign(kernel, { sync: null, write: null, syncFolder: null, syncs: 0, syncsInPlace: 0 });
  medium.files.clear();
  medium.dirty.clear();
  folder = mkdtempSync(join(tmpdir(), 'paxos-tui-disk-'));
});

afterEach(() => {
  vi.restoreAllMocks();
  rmSync(folder, { recursive: true });
});

/** Appends batches to a disk. `failing` names the system call that starts to fail at the last batch. */
function append(failing: 'sync' | 'write' | null, { batches = 1 } = {}) {
  const failures: WorkerFailure[] = [];
  const note = (): void => {};
  const disk = openDisk({
    folder,
    cluster: '00000000000000c1',
    node: nodeId(1),
    note,
    fail: (it) => failures.push(it),
  });
  kernel.syncsInPlace = 0;
  const durable = vi.fn();
  for (let round = 1; round <= batches; round++) {
    if (round === batches && failing !== null) kernel[failing] = new Error('no space left on device');
    disk.append([{ type: 'promised', decree: decreeNumber(0), ballot: { round, node: nodeId(0) } }], durable);
  }
  return { failures, durable, disk };
}

test('a failed sync ends the process: nothing is reported as durable, and nothing is retried', () => {
  const { failures, durable } = append('sync');
  expect(failures).toEqual([expect.objectContaining({ code: 4 })]);
  expect(failures[0]?.message).toBe(
    `${join(folder, 'paxos.log')}: the node could not flush write #0 to disk: no space left on device`,
  );
  expect(durable).not.toHaveBeenCalled();
  expect(kernel.syncs).toBe(1);
});

test('a failed write ends the process before any sync', () => {
  const { failures, durable } = append('write');
  expect(failures[0]?.message).toMatch(/the node could not save its data \(disk write #0\): no space left on device$/);
  expect(durable).not.toHaveBeenCalled();
  expect(kernel.syncs).toBe(0);
});

test.each(['sync', 'write'] as const)(
  'after a failed %s nothing is written, though the next one might succeed',
  (what) => {
    const { failures, durable, disk } = append(what);
    kernel[what] = null;
    const { syncs } = kernel;
    disk.append([{ type: 'promised', decree: decreeNumber(0), ballot: { round: 9, node: nodeId(0) } }], durable);
    expect(durable).not.toHaveBeenCalled();
    expect(kernel.syncs).toBe(syncs);
    expect(failures).toHaveLength(1);
  },
);

test.each([1, 3])('after a failed sync of batch %i, the next start makes all recovered records durable', (batches) => {
  append('sync', { batches });
  kernel.sync = null;
  const { disk } = append(null, { batches: 0 });
  expect(disk.recoveredRecords).toHaveLength(batches);
  const path = join(folder, 'paxos.log');
  expect(medium.files.get(statSync(path).ino)).toEqual(readFileSync(path));
});

describe('while syncs are quick', () => {
  beforeEach(() => {
    vi.spyOn(process.hrtime, 'bigint').mockReturnValue(0n);
  });

  test('short batches are synced with a blocking call', () => {
    const { durable } = append(null, { batches: 4 });
    expect(durable).toHaveBeenCalledTimes(4);
    expect(kernel).toMatchObject({ syncs: 1, syncsInPlace: 3 });
  });

  test('a failed blocking sync also ends the process', () => {
    const { failures, durable } = append('sync', { batches: 2 });
    expect(failures.map(({ message }) => message)).toEqual([
      `${join(folder, 'paxos.log')}: the node could not flush write #1 to disk: no space left on device`,
    ]);
    expect(durable).toHaveBeenCalledTimes(1);
    expect(kernel).toMatchObject({ syncs: 1, syncsInPlace: 1 });
  });
});

test('a slow disk is never synced with a blocking call', () => {
  let nowNs = 0n;
  vi.spyOn(process.hrtime, 'bigint').mockImplementation(() => (nowNs += 2_000_000n));
  append(null, { batches: 4 });
  expect(kernel).toMatchObject({ syncs: 4, syncsInPlace: 0 });
});

test('a file system that cannot sync folders causes a note, but the disk works', () => {
  kernel.syncFolder = Object.assign(new Error('invalid argument'), { code: 'EINVAL' });
  const notes: string[] = [];
  const options = { cluster: '00000000000000c1', node: nodeId(1), note: (sentence: string) => notes.push(sentence) };
  const fail = (failure: WorkerFailure): never => {
    throw failure;
  };
  const storage = openDisk({ ...options, folder, fail });
  const durable = vi.fn();
  storage.append([{ type: 'checkpoint', records: [{ type: 'log-round', round: 3 }] }], durable);
  expect(durable).toHaveBeenCalledOnce();
  expect(openDisk({ ...options, folder, fail }).recoveredRecords).toEqual([{ type: 'log-round', round: 3 }]);
  const cause = 'this file system does not support fsync on folders';
  const note = `${folder}: ${cause}. New files here may be lost in a power failure`;
  expect(notes).toEqual([note, note]);
});
