/**
 * The monotonic clock that all processes of a machine share. Nobody can set this clock. While the machine sleeps, it
 * stops on Linux, but runs on under macOS (see `FreezeMeter`). Only this clock can order events of several processes.
 * The wall clock is for display.
 */
import { createHash } from 'node:crypto';
import { readFileSync, readlinkSync } from 'node:fs';

export function machineClockMs(): number {
  return Number(process.hrtime.bigint()) / 1e6;
}

/**
 * Returns the milliseconds since `zeroMs` on the machine's clock, with microsecond precision. Trace records contain
 * this time as `atMs`.
 */
export const elapsedSinceMs = (zeroMs: number): number => Math.round((machineClockMs() - zeroMs) * 1000) / 1000;

/**
 * Returns an id (16 hexadecimal digits) for this process's monotonic clock, or null if the clock cannot be identified.
 * Processes with the same id can compare their timestamps. A container with its own kernel or time namespace gets a
 * different id than its host.
 */
export function machineClockName(): string | null {
  const kernel = machineBootId();
  if (kernel === null) return null;
  return createHash('sha256').update(`${kernel} ${timeNamespaceId()}`).digest('hex').slice(0, 16);
}

/**
 * Returns Linux's boot id, which differs for each boot and for each virtual machine. Returns null if the id cannot be
 * read. On other systems, returns just the name of the platform.
 */
export function machineBootId(): string | null {
  if (process.platform !== 'linux') return process.platform;
  try {
    return readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim();
  } catch {
    return null; // There is no /proc, or it is hidden.
  }
}

function timeNamespaceId(): string {
  try {
    return readlinkSync('/proc/self/ns/time');
  } catch {
    return 'none'; // The link is missing on systems other than Linux 5.6 or later.
  }
}
