/** The simulated disk: what survives a crash, with unsynced batches, checkpoints, and a disk that lies about syncs. */
import { describe, expect, test } from 'vitest';
import { decreeNumber, nodeId } from '../../src/paxos/ballot.js';
import type { PersistRecord, NonCheckpointRecord } from '../../src/paxos/effect.js';
import { crashDisk, formatDisk, readDisk, setDiskLying, syncBatch, writeBatch } from '../../src/sim/world/disk.js';

const decree = decreeNumber(0);
const round = (number: number): PersistRecord => ({ type: 'round', decree, round: number });
const promised: PersistRecord = { type: 'promised', decree, ballot: { round: 1, node: nodeId(0) } };
const logRound = (number: number): NonCheckpointRecord => ({ type: 'log-round', round: number });

describe('the simulated disk', () => {
  test('returns synced records in the order in which they were written', () => {
    const disk = formatDisk('0000000000000001');
    writeBatch(disk, [round(1), promised]);
    syncBatch(disk);
    writeBatch(disk, [round(2)]);
    syncBatch(disk);
    expect(readDisk(disk)).toEqual([round(1), promised, round(2)]);
  });

  test.each([
    ['a crash loses the records that it reported as synced', false, [round(1)]],
    ['the records become durable once it stops lying', true, [round(1), round(2), promised]],
  ])('that lies: %s', (_name, isHonestAgain, left) => {
    const disk = formatDisk('0000000000000001');
    writeBatch(disk, [round(1)]);
    syncBatch(disk);
    setDiskLying(disk, true);
    for (const record of [round(2), promised]) {
      writeBatch(disk, [record]);
      syncBatch(disk);
    }
    expect(readDisk(disk)).toEqual([round(1)]);
    if (isHonestAgain) setDiskLying(disk, false);
    crashDisk(disk, true);
    expect(readDisk(disk)).toEqual(left);
  });

  test.each([
    ['lost', false, [round(1)]],
    ['kept', true, [round(1), round(2), promised]],
  ])('in a crash, the unsynced batch is %s as a whole', (_name, keepsUnsynced, left) => {
    const disk = formatDisk('0000000000000001');
    writeBatch(disk, [round(1)]);
    syncBatch(disk);
    writeBatch(disk, [round(2), promised]);
    crashDisk(disk, keepsUnsynced);
    expect(readDisk(disk)).toEqual(left);
    syncBatch(disk);
    expect(readDisk(disk)).toEqual(left);
  });

  test.each([
    ['lost', false, [round(1)]],
    ['kept', true, [logRound(3), promised]],
  ])('in a crash, an unsynced checkpoint is %s with its whole batch', (_name, keepsUnsynced, left) => {
    const disk = formatDisk('0000000000000001');
    writeBatch(disk, [round(1)]);
    syncBatch(disk);
    writeBatch(disk, [round(2), { type: 'checkpoint', records: [logRound(3)] }, promised]);
    crashDisk(disk, keepsUnsynced);
    expect(readDisk(disk)).toEqual(left);
  });

  test('loses a checkpoint in a crash while it lies, and keeps the records that were durable before', () => {
    for (const isHonestAgain of [false, true]) {
      const disk = formatDisk('0000000000000001');
      writeBatch(disk, [round(1)]);
      syncBatch(disk);
      setDiskLying(disk, true);
      for (const batch of [[round(2)], [{ type: 'checkpoint', records: [logRound(3)] } as const], [promised]]) {
        writeBatch(disk, batch);
        syncBatch(disk);
      }
      if (isHonestAgain) setDiskLying(disk, false);
      crashDisk(disk, true);
      expect(readDisk(disk)).toEqual(isHonestAgain ? [logRound(3), promised] : [round(1)]);
    }
  });

  test('throws if a batch is written before the previous batch is synced', () => {
    const disk = formatDisk('0000000000000001');
    writeBatch(disk, [round(1)]);
    expect(() => writeBatch(disk, [round(2)])).toThrow('0000000000000001');
  });

  test('throws if a record cannot be decoded', () => {
    const disk = formatDisk('0000000000000001');
    disk.syncedRecords.push(Uint8Array.of(0));
    expect(() => readDisk(disk)).toThrow('truncated');
  });
});
