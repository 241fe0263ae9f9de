/**
 * A simulated disk: an append-only log of batches. A checkpoint replaces the whole log. An unsynced batch may or may
 * not survive a crash. A "lying" disk reports a sync, but keeps the data only in a volatile cache.
 *
 * With the wire format 'bytes', records are encoded as on a real disk. Otherwise they are stored as objects.
 */
import { type PersistRecord, diskWriteOf } from '../../paxos/effect.js';
import { decodeDiskRecord, encodeDiskRecord } from '../../schema/wire/disk-records.js';
import { hashNumbers } from '../../faults/random.js';

type StoredRecord = Uint8Array | PersistRecord;

type DiskBatch = {
  /** Whether the batch is a checkpoint, which replaces everything before it. */
  readonly replacesContent: boolean;
  readonly records: readonly StoredRecord[];
};

export type Disk = {
  /** 16 hexadecimal digits, chosen when the disk is formatted. */
  readonly id: string;
  readonly storesBytes: boolean;
  /** Durable records, oldest first. */
  readonly syncedRecords: StoredRecord[];
  /** The batch that is being synced. The node writes the next batch only after this sync. */
  unsyncedBatch: DiskBatch | null;
  /**
   * Batches that a lying disk reported as synced. A crash loses them; they become durable once the disk is honest
   * again.
   */
  falselySyncedBatches: DiskBatch[];
  isLying: boolean;
};

export function formatDisk(id: string, storesBytes = true): Disk {
  return { id, storesBytes, syncedRecords: [], unsyncedBatch: null, falselySyncedBatches: [], isLying: false };
}

export function writeBatch(disk: Disk, batch: readonly PersistRecord[]): void {
  if (disk.unsyncedBatch !== null)
    throw new Error(`the simulator tried to write to disk ${disk.id} before the previous write had finished`);
  const { replacesAllRecords, records } = diskWriteOf(batch);
  disk.unsyncedBatch = {
    replacesContent: replacesAllRecords,
    records: disk.storesBytes ? records.map(encodeDiskRecord) : records,
  };
}

export function syncBatch(disk: Disk): void {
  const { unsyncedBatch } = disk;
  if (unsyncedBatch === null) return;
  disk.unsyncedBatch = null;
  if (!disk.isLying) applyBatch(disk, unsyncedBatch);
  else if (unsyncedBatch.replacesContent) disk.falselySyncedBatches = [unsyncedBatch];
  else disk.falselySyncedBatches.push(unsyncedBatch);
}

/** A lying disk reports syncs without doing them. When it stops lying, it performs the syncs that it skipped. */
export function setDiskLying(disk: Disk, isLying: boolean): void {
  disk.isLying = isLying;
  if (isLying) return;
  for (const batch of disk.falselySyncedBatches) applyBatch(disk, batch);
  disk.falselySyncedBatches = [];
}

/**
 * Simulates a crash of the process. An unsynced batch survives completely or not at all, as on a real disk: recovery
 * discards a partly written batch, and a checkpoint replaces the file atomically.
 */
export function crashDisk(disk: Disk, keepsUnsynced: boolean): void {
  if (keepsUnsynced) syncBatch(disk);
  disk.unsyncedBatch = null;
  disk.falselySyncedBatches = [];
}

/** Returns what a restarted node recovers, in the order of writing. Throws if a record cannot be read back. */
export function readDisk(disk: Disk): readonly PersistRecord[] {
  return disk.syncedRecords.map((kept) => {
    if (!(kept instanceof Uint8Array)) return kept;
    const decoded = decodeDiskRecord(kept);
    if (!decoded.ok) throw new Error(`disk ${disk.id}: ${decoded.reason}`);
    return decoded.record;
  });
}

function applyBatch({ syncedRecords }: Disk, { replacesContent, records }: DiskBatch): void {
  if (replacesContent) syncedRecords.length = 0;
  for (const record of records) syncedRecords.push(record);
}

// Ids of simulated clusters and disks: 16 hexadecimal digits that depend only on the given numbers.

export function hexId(seed: number, node: number, count: number): string {
  // `join` is faster than `+` here: V8 stores `a + b` as two linked pieces, which makes comparisons slower.
  return [hexWord(hashNumbers(seed, node, count, 1)), hexWord(hashNumbers(seed, node, count, 2))].join('');
}

const hexBytes: readonly string[] = Array.from({ length: 256 }, (_, byte) => byte.toString(16).padStart(2, '0'));

/**
 * Formats a 32-bit number as 8 hexadecimal digits. It uses a lookup table, since `toString(16)` takes ten times as
 * long. Speed matters: every simulated world needs a disk id for each node.
 */
const hexWord = (word: number): string =>
  `${hexBytes[word >>> 24]}${hexBytes[(word >>> 16) & 255]}${hexBytes[(word >>> 8) & 255]}${hexBytes[word & 255]}`;
