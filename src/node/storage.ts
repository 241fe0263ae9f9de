/** Storage for the records that a node persists: a disk, or memory, which is lost when the process exits. */
import { type PersistRecord, diskWriteOf } from '../paxos/effect.js';
import { randomBytes } from './files.js';

export type SyncStats = { readonly records: number; readonly durationUs: number };

export type Storage = {
  /** The id of the disk: 16 random hexadecimal digits, chosen when the storage was created. */
  readonly diskId: string;
  /** The records that the storage contained when it was opened, in order. */
  readonly recoveredRecords: readonly PersistRecord[];
  /**
   * Stores records. Once all records are durable, calls `durable` with the duration, or with null if nothing was
   * written. The caller must wait for `durable` before the next call.
   */
  append(records: readonly PersistRecord[], durable: (sync: SyncStats | null) => void): void;
  /** Writes only a part of `records`, as in a power failure. The process must exit immediately afterwards. */
  writeTornBatch(records: readonly PersistRecord[]): void;
};

/** Creates storage in memory. Each start creates a new disk id, since the promises of the previous process are lost. */
export function createMemoryStorage(): Storage {
  return {
    diskId: randomBytes(8).toString('hex'),
    recoveredRecords: [],
    append: (_records, durable) => durable(null),
    writeTornBatch: () => {},
  };
}

// A disk that can lie. A lying disk reports writes as durable while they are only in memory, like a disk with a write
// cache but without a battery. These writes are lost when the process exits. When the disk stops lying, it first writes
// the records that it has kept in memory.

export type LyingDisk = Storage & { setLying(lies: boolean): void };

export function createLyingDisk(disk: Storage): LyingDisk {
  let lies = false;
  let owed: PersistRecord[] = [];
  let isPaying = false;
  /**
   * An `append` call that must wait until the records in `owed` have been written. At most one call waits, since the
   * node runner writes one batch at a time.
   */
  let waiting: (() => void) | null = null;

  const pay = (): void => {
    if (owed.length === 0 || isPaying) return;
    const debts = owed;
    owed = [];
    isPaying = true;
    disk.append(debts, () => {
      isPaying = false;
      const next = waiting;
      waiting = null;
      next?.();
    });
  };

  const append: Storage['append'] = (records, durable) => {
    if (isPaying) waiting = () => append(records, durable);
    else if (lies) {
      const writing = diskWriteOf(records);
      // `owed` holds the records that were reported as durable but not written yet. A checkpoint replaces all earlier
      // records, so we drop them from `owed` too. This keeps the list bounded.
      owed = writing.replacesAllRecords ? [...records] : [...owed, ...records];
      durable({ records: records.length, durationUs: 0 });
    } else disk.append(records, durable);
  };

  return {
    diskId: disk.diskId,
    recoveredRecords: disk.recoveredRecords,
    append,
    writeTornBatch: (records) => {
      // `isPaying` means that the disk has stopped lying and is still writing the records that it had kept in memory. A
      // torn batch would overwrite those records.
      if (!lies && !isPaying) disk.writeTornBatch(records);
    },
    setLying(next) {
      lies = next;
      if (!lies) pay();
    },
  };
}
