/** The nodes' disks share the temporary folder with the recording and the dashboard's past, which must leave them room. */
import { statfsSync } from 'node:fs';

export const reservedBytes = 512 * 2 ** 20;

/** Infinity if the file system has no size, like ramfs, or does not tell it. */
export function freeBytesAt(path: string): number {
  try {
    const { blocks, bavail, bsize } = statfsSync(path);
    return blocks === 0 ? Number.POSITIVE_INFINITY : bavail * bsize;
  } catch {
    return Number.POSITIVE_INFINITY;
  }
}
