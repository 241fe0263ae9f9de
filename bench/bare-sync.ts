/** Baseline: the time of a disk sync in the temporary folder, where the nodes of a run also keep their disks. */
import { closeSync, fdatasyncSync, mkdtempSync, openSync, rmSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** Appends `bytes` bytes and syncs, `count` times. Returns the milliseconds of each append with its sync. */
export function bareSyncs(count: number, bytes: number): readonly number[] {
  const folder = mkdtempSync(join(tmpdir(), 'paxos-tui-bench-'));
  const file = openSync(join(folder, 'log'), 'a');
  const times: number[] = [];
  for (let index = 0; index < count; index++) {
    const startedAt = performance.now();
    writeSync(file, Buffer.alloc(bytes));
    fdatasyncSync(file);
    times.push(performance.now() - startedAt);
  }
  closeSync(file);
  rmSync(folder, { recursive: true });
  return times;
}
