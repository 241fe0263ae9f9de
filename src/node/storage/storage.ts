/** Storage for the records that a node persists: a disk, or memory, which is lost when the process exits. */
import { randomBytes } from 'node:crypto';
import { type PersistRecord, diskWriteOf } from '../../paxos/effect.js';

export type SyncStats = { readonly records: number; readonly durationUs: number };

export type Storage = {
  /** The id of the disk: 16 random hexadecimal digits, chosen when the storage was created. */
  readonly diskId: string;
  /** The records that the storage contained when it was opened, in order. */
  readonly recoveredRecords: readonly PersistRecord[];
  /**
   * Stores records, and calls `durable` once they are all durable. The callback gets statistics about the sync, or null
   * if nothing went to disk. Wait for the callback before calling `append` again.
   */
  append(records: readonly PersistRecord[], durable: (sync: SyncStats | null) => void): void;
  /**
   * Simulates a power failure in the middle of a write: only part of `records` reaches the disk. The process must exit
   * immediately afterwards.
   */
  writeTornBatch(records: readonly PersistRecord[]): void;
};

/**
 * Creates in-memory storage. Each start gets a new disk id, which tells the other nodes that this node has forgotten
 * its Paxos promises.
 */
export function createMemoryStorage(): Storage {
  return {
    diskId: randomBytes(8).toString('hex'),
    recoveredRecords: [],
    append: (_records, durable) => durable(null),
    writeTornBatch: () => {},
  };
}

// Fault injection: a disk that can be told to lie. While lying, it reports writes as durable but keeps them only in
// memory, like a write cache without a battery. These writes are lost if the process exits. When told to stop lying,
// the disk first writes them for real.

export type LyingDisk = Storage & { setLying(lies: boolean): void };

export function createLyingDisk(disk: Storage): LyingDisk {
  let lies = false;
  /** Records that we have falsely reported as durable. They are not on the real disk yet. */
  let unwritten: PersistRecord[] = [];
  /** True while `catchUp` is saving the `unwritten` records to `disk`. */
  let isCatchingUp = false;
  /**
   * An `append` call that is on hold until `catchUp` has finished writing. The node makes only one `append` call at a
   * time, so we need no queue.
   */
  let waiting: (() => void) | null = null;

  const catchUp = (): void => {
    if (unwritten.length === 0 || isCatchingUp) return;
    const batch = unwritten;
    unwritten = [];
    isCatchingUp = true;
    disk.append(batch, () => {
      isCatchingUp = false;
      const next = waiting;
      waiting = null;
      next?.();
    });
  };

  const append: Storage['append'] = (records, durable) => {
    if (isCatchingUp) waiting = () => append(records, durable);
    else if (lies) {
      const writing = diskWriteOf(records);
      // Lie: report the records as durable, but keep them only in memory. A checkpoint replaces all earlier records.
      unwritten = writing.replacesAllRecords ? [...records] : [...unwritten, ...records];
      durable({ records: records.length, durationUs: 0 });
    } else disk.append(records, durable);
  };

  return {
    diskId: disk.diskId,
    recoveredRecords: disk.recoveredRecords,
    append,
    writeTornBatch: (records) => {
      // Pass the simulated torn write on to `disk`, except in two cases:
      // - `lies`: we are only pretending to write, so nothing may reach `disk`.
      // - `isCatchingUp`: `catchUp` is already writing at the file offset that we would use.
      if (!lies && !isCatchingUp) disk.writeTornBatch(records);
    },
    setLying(next) {
      lies = next;
      if (!lies) catchUp();
    },
  };
}
