/** The disk file of a node: recovery after a restart, torn writes, and damage. */
import { crc32 } from 'node:zlib';
import { mkdtempSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { type DiskOptions, openDisk } from '../../../src/node/storage/disk.js';
import type { Storage, SyncStats } from '../../../src/node/storage/storage.js';
import { decreeNumber, nodeId } from '../../../src/paxos/ballot.js';
import type { PersistRecord } from '../../../src/paxos/effect.js';
import { encodeBatch, encodeDiskIdentity, readDisk } from '../../../src/node/storage/disk-file.js';
import { closingOldFiles } from '../fixtures/close-files.js';

/** Matches the error for a damaged write. `evidence` is how the node knows that the write was not merely torn. */
const damaged = (offset: number, write: number, evidence = ''): Error =>
  expect.objectContaining({
    message: `${file}: saved data is damaged or missing (at byte ${offset})`,
    cause: expect.stringContaining(`write #${write}: ${evidence}`),
  });

let folder: string;
let file: string;
let mark: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'paxos-tui-disk-'));
  file = join(folder, 'paxos.log');
  mark = join(folder, 'paxos.mark');
});

afterEach(() => {
  rmSync(folder, { recursive: true });
});

const decree = decreeNumber(0);
const promised = (round: number): PersistRecord => ({ type: 'promised', decree, ballot: { round, node: nodeId(0) } });
const accepted = (round: number, value: string): PersistRecord => ({
  type: 'accepted',
  decree,
  proposal: { ballot: { round, node: nodeId(0) }, value },
});

function open(options: Partial<DiskOptions> = {}): { storage: Storage; notes: string[] } {
  const notes: string[] = [];
  const storage = closingOldFiles(() =>
    openDisk({
      folder,
      cluster: '00000000000000c1',
      node: nodeId(1),
      note: (sentence) => notes.push(sentence),
      fail: (failure) => {
        throw failure;
      },
      ...options,
    }),
  );
  return { storage, notes };
}

const append = (storage: Storage, records: readonly PersistRecord[]): Promise<SyncStats | null> =>
  new Promise((resolve) => storage.append(records, resolve));

/**
 * Writes three batches, and returns the file length before and after each. The marker of the synced length is then
 * moved back, as if the last batch had never been reported as durable.
 */
async function writeThreeBatches(): Promise<readonly number[]> {
  const { storage } = open();
  const lengths = [readFileSync(file).length];
  let marked = Buffer.alloc(0);
  for (const batch of [[promised(1)], [accepted(1, 'x'), promised(2)], [accepted(2, 'a longer value')]]) {
    marked = readFileSync(mark);
    await append(storage, batch);
    lengths.push(readFileSync(file).length);
  }
  writeFileSync(mark, marked);
  return lengths;
}

const allThree = [promised(1), accepted(1, 'x'), promised(2), accepted(2, 'a longer value')];

function refusalOf(act: () => void): unknown {
  try {
    act();
  } catch (error) {
    return error;
  }
  return null;
}

function damage(offset: number, path = file): void {
  const bytes = readFileSync(path);
  bytes[offset] = (bytes[offset] ?? 0) ^ 0x10;
  writeFileSync(path, bytes);
}

describe('a disk', () => {
  test('recovers all durable records in order, and keeps its id', async () => {
    const { storage } = open();
    expect(storage.recoveredRecords).toEqual([]);
    expect(await append(storage, [promised(1), accepted(1, 'ü')])).toMatchObject({ records: 2 });
    await append(storage, [promised(2)]);
    const again = open();
    expect(again.storage.diskId).toBe(storage.diskId);
    expect(again.storage.recoveredRecords).toEqual([promised(1), accepted(1, 'ü'), promised(2)]);
    expect(again.notes).toEqual([]);
    await append(again.storage, [promised(3)]);
    expect(open().storage.recoveredRecords).toHaveLength(4);
  });

  test('gets a new id when it is created again', () => {
    const { diskId } = open().storage;
    rmSync(file);
    expect(open().storage.diskId).not.toBe(diskId);
  });

  test('has written a batch to the file when it reports the batch as durable', async () => {
    const { storage } = open();
    const before = readFileSync(file).length;
    const length = await new Promise((resolve) => {
      storage.append([promised(1)], () => resolve(readFileSync(file).length));
    });
    expect(length).toBeGreaterThan(before);
  });

  test('refuses a batch while the previous one is still being synced', () => {
    const { storage } = open();
    storage.append([promised(1)], () => {});
    expect(() => storage.append([promised(2)], () => {})).toThrow(
      /the node tried to write again before write #0 had reached the disk/,
    );
  });

  test('of another cluster or another node is refused', () => {
    open();
    expect(() => open({ cluster: '00000000000000c2' })).toThrow(
      `${file}: this disk file belongs to another cluster (cluster id 00000000000000c1)`,
    );
    expect(() => open({ node: nodeId(2) })).toThrow(`${file}: this disk file belongs to node 1`);
  });
});

describe('a torn write', () => {
  test('is removed at any length, with a note, and later appends work', { tags: 'slow' }, async () => {
    const lengths = await writeThreeBatches();
    const [, , second = 0, third = 0] = lengths;
    const whole = readFileSync(file);
    const marked = readFileSync(mark);
    for (let length = second + 1; length < third; length++) {
      writeFileSync(file, whole.subarray(0, length));
      writeFileSync(mark, marked);
      const { storage, notes } = open();
      expect(storage.recoveredRecords).toEqual(allThree.slice(0, 3));
      expect(notes).toEqual([expect.stringContaining(`(${length - second} bytes at offset ${second}`)]);
      expect(readFileSync(file).length).toBe(second);
      await append(storage, [promised(9)]);
      expect(open().storage.recoveredRecords).toEqual([...allThree.slice(0, 3), promised(9)]);
    }
  });

  test('is removed if it has the right length but wrong bytes', async () => {
    const [, , second = 0, third = 0] = await writeThreeBatches();
    const whole = readFileSync(file);
    for (let offset = second; offset < third; offset++) {
      writeFileSync(file, whole);
      damage(offset);
      expect(open().storage.recoveredRecords).toEqual(allThree.slice(0, 3));
    }
    writeFileSync(file, Buffer.concat([whole.subarray(0, second), Buffer.alloc(third - second)]));
    expect(open().storage.recoveredRecords).toEqual(allThree.slice(0, 3));
  });
});

describe('damage before the last batch', () => {
  test('is refused with file, offset and reason, wherever it is', async () => {
    const [, first = 0, second = 0] = await writeThreeBatches();
    const whole = readFileSync(file);
    for (let offset = first; offset < second; offset++) {
      writeFileSync(file, whole);
      damage(offset);
      expect(() => open()).toThrow(damaged(first, 1));
    }
  });

  test('is refused even if the end is torn as well', async () => {
    const [, first = 0, second = 0, third = 0] = await writeThreeBatches();
    damage(second - 1);
    truncateSync(file, third - 1);
    expect(() => open()).toThrow(damaged(first, 1, 'more data follows, so this write was not just cut short'));
  });

  test('is refused where a batch is missing, or is of another disk', async () => {
    const [identity = 0, first = 0, second = 0] = await writeThreeBatches();
    const whole = readFileSync(file);
    writeFileSync(file, Buffer.concat([whole.subarray(0, first), whole.subarray(second)]));
    const missing = damaged(first, 1, `a later write (#2, at offset ${first}) is intact`);
    expect(() => open()).toThrow(missing);
    rmSync(file);
    open();
    writeFileSync(file, Buffer.concat([readFileSync(file), whole.subarray(identity, first)]));
    const foreign = damaged(identity, 0, `a later write (#0, at offset ${identity}) is intact`);
    expect(() => open()).toThrow(foreign);
  });

  test('is refused in the file header', () => {
    open();
    for (let offset = 0; offset < 32; offset++) {
      damage(offset);
      expect(() => open()).toThrow(
        /paxos\.log: (?:the file header is damaged|this file is not a paxos-tui disk file)$/,
      );
      damage(offset);
    }
  });

  test('is refused if the file is not a paxos-tui disk', () => {
    writeFileSync(file, 'shopping list');
    expect(() => open()).toThrow(`${file}: this file is not a paxos-tui disk file`);
  });
});

describe('a batch that was reported as durable counts as damaged, not torn', () => {
  const durable = 'the disk reported this write as saved, but it is missing or damaged';

  test('if the last batch has a flipped bit or is truncated', async () => {
    const { storage } = open();
    await append(storage, [promised(1)]);
    const first = readFileSync(file).length;
    await append(storage, [promised(2)]);
    const whole = readFileSync(file);
    for (let offset = first; offset < whole.length; offset++) {
      writeFileSync(file, whole);
      damage(offset);
      expect(() => open()).toThrow(damaged(first, 1));
    }
    for (const length of [first, first + 1, whole.length - 1]) {
      writeFileSync(file, whole.subarray(0, length));
      expect(() => open()).toThrow(damaged(first, 1, durable));
    }
    writeFileSync(file, whole);
    expect(open().storage.recoveredRecords).toEqual([promised(1), promised(2)]);
  });

  test('if all batches are missing, or the header is incomplete', async () => {
    await append(open().storage, [promised(1)]);
    truncateSync(file, 32);
    expect(() => open()).toThrow(damaged(32, 0, durable));
    truncateSync(file, 31);
    expect(() => open()).toThrow(`${file}: the file header is incomplete`);
    truncateSync(file, 0);
    expect(() => open()).toThrow(`${file}: the file header is incomplete`);
  });

  test.each([
    ['missing', () => rmSync(mark)],
    ['torn', () => truncateSync(mark, 20)],
    ['damaged', () => damage(12, mark)],
  ])('unless the sync marker is %s; opening the disk then writes a new marker', async (_title, change) => {
    const { storage } = open();
    await append(storage, [promised(1)]);
    await append(storage, [promised(2)]);
    change();
    truncateSync(file, readFileSync(file).length - 1);
    expect(open().storage.recoveredRecords).toEqual([promised(1)]);
    truncateSync(file, readFileSync(file).length - 1);
    expect(() => open()).toThrow(damaged(32, 0, durable));
  });

  test('but the sync marker of a deleted disk does not apply to a new disk', async () => {
    await append(open().storage, [promised(1)]);
    rmSync(file);
    expect(open().storage.recoveredRecords).toEqual([]);
    expect(open().storage.recoveredRecords).toEqual([]);
  });
});

describe('data from another version is refused with that reason', () => {
  test('a disk of another format', () => {
    open();
    const bytes = readFileSync(file);
    bytes.writeUInt32BE(2, 4);
    bytes.writeUInt32LE(crc32(bytes.subarray(0, 28)), 28);
    writeFileSync(file, bytes);
    expect(refusalOf(() => open())).toMatchObject({
      diskRefusal: 'other version',
      message: `${file}: this disk file has format version 2, but this paxos-tui reads only version 1`,
    });
  });

  test('a record of a type that is unknown here', async () => {
    await append(open().storage, [promised(1)]);
    const bytes = readFileSync(file);
    bytes[52] = 200;
    bytes.writeUInt32LE(crc32(bytes.subarray(36)), 32);
    writeFileSync(file, bytes);
    expect(refusalOf(() => open())).toMatchObject({
      diskRefusal: 'other version',
      message: `${file}: the file has a record of type 200, which this paxos-tui cannot read (at byte 32)`,
    });
  });
});

test('a folder that cannot be opened is reported in one sentence', () => {
  writeFileSync(join(folder, 'taken'), '');
  expect(() => open({ folder: join(folder, 'taken') })).toThrow(/^the disk file .*taken.* cannot be opened: /);
});

test('a sync marker counts only for its own log, not for the shorter log after a checkpoint', () => {
  const diskId = '00000000000000d1';
  const head = encodeDiskIdentity({ cluster: '00000000000000c1', diskId, node: nodeId(1) });
  const batch = encodeBatch([{ type: 'log-round', round: 3 }], head.end);
  const opensWith = (firstChecksum: number): boolean =>
    readDisk(Buffer.concat([head.bytes, batch.bytes]), { diskId, batchCount: 2, firstChecksum }).ok;
  expect(opensWith(batch.end.firstChecksum + 1)).toBe(true);
  expect(opensWith(batch.end.firstChecksum)).toBe(false);
});
