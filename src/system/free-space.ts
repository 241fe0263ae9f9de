/** The nodes' disks share the temporary folder with the recording and the dashboard's past, which must leave them room. */
import { type StatsFs, statfsSync } from 'node:fs';

export const reservedBytes = 512 * 2 ** 20;

/** Blocks are counted in `frsize`. `bsize` mostly equals it, but not on virtiofs. */
type BlockCounts = Pick<StatsFs, 'blocks' | 'bavail' | 'bsize' | 'frsize'>;

/** Infinity if the file system has no size, like ramfs, or does not tell it. */
export function freeBytesAt(path: string, statfs: (path: string) => BlockCounts = statfsSync): number {
  try {
    const { blocks, bavail, bsize, frsize } = statfs(path);
    return blocks === 0 ? Number.POSITIVE_INFINITY : bavail * (frsize || bsize);
  } catch {
    return Number.POSITIVE_INFINITY;
  }
}
