/**
 * The monotonic clock that all processes of a machine share. Nobody can set this clock, and it stops while the machine
 * sleeps. Only this clock can order events of several processes. The wall clock is for display.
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
 * Returns 16 hexadecimal digits that identify the clock. Two processes get the same digits if and only if they read the
 * same clock. The result is null if the clock cannot be identified. A container shares the clock of its machine unless
 * it has its own kernel or time namespace.
 */
export function machineClockName(): string | null {
  const kernel = machineBootId();
  if (kernel === null) return null;
  return createHash('sha256').update(`${kernel} ${timeNamespaceId()}`).digest('hex').slice(0, 16);
}

/**
 * Returns an id that differs for each start of the machine and for each virtual machine. The result is null if the id
 * is unknown.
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
    return 'none'; // Only Linux 5.6 and later has time namespaces.
  }
}
