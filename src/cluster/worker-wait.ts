/**
 * Waits for workers to start. This normally takes a moment, but on a busy machine it may take a minute. A worker that
 * uses the processor, or waits for the processor, is still starting. A worker that does neither has failed.
 */
import { readFileSync } from 'node:fs';

export type WorkerWaitOptions = {
  /** Returns the process ids of the workers that have not connected yet. */
  readonly startingWorkerPids: () => readonly number[];
  /** Called once if starting takes longer than usual. */
  readonly onBusy: () => void;
  /** Called when no worker makes progress any longer. */
  readonly onTimeout: (waitedMs: number) => void;
  readonly processorTicksOf?: (pid: number) => number | null;
};

const checkIntervalMs = 5_000;
const startTimeoutMs = 15_000;
/**
 * A process is making progress if it uses at least this many processor ticks between two checks. One tick would prove
 * nothing, since even an idle process uses a tick now and then.
 */
const progressTicksMin = 5;
/** Time limit if progress cannot be measured. */
const unknownProgressTimeoutMs = 60_000;

/** Waits for the workers, and returns a function that stops waiting. */
export function waitForBusyWorkers({
  startingWorkerPids,
  onBusy,
  onTimeout,
  processorTicksOf = (pid) => processorTicks(pid),
}: WorkerWaitOptions): () => void {
  let worked = new Map<number, number | null>();
  let waitedMs = 0;
  const timer = setInterval(() => {
    waitedMs += checkIntervalMs;
    const before = worked;
    worked = new Map(startingWorkerPids().map((pid) => [pid, processorTicksOf(pid)]));
    if (waitedMs < startTimeoutMs) return;
    const isComing = [...worked].some(([pid, work]) =>
      work === null ? waitedMs < unknownProgressTimeoutMs : work - (before.get(pid) ?? 0) >= progressTicksMin,
    );
    if (isComing) {
      if (waitedMs === startTimeoutMs) onBusy();
      return;
    }
    clearInterval(timer);
    onTimeout(waitedMs);
  }, checkIntervalMs);
  return () => clearInterval(timer);
}

/**
 * Returns the time that a process has used the processor or waited for it, in hundredths of a second. The result is
 * null if the time is unknown.
 */
export function processorTicks(pid: number, read = readText): number | null {
  try {
    const fields = processStatFields(pid, read);
    return Number(fields[11]) + Number(fields[12]) + runQueueTicks(pid, read);
  } catch {
    return null;
  }
}

/**
 * Returns the fields of /proc/PID/stat that follow the program's name. The name is in parentheses and may contain
 * anything. By index, field 1 is the parent process and field 3 the session. Fields 11 and 12 are the user and system
 * time in ticks, and fields 13 and 14 are the same times of exited children. Throws if the process does not exist.
 */
export function processStatFields(pid: number | string, read = readText): readonly string[] {
  const stat = read(`/proc/${pid}/stat`);
  return stat.slice(stat.lastIndexOf(')') + 2).split(' ');
}

function runQueueTicks(pid: number, read: typeof readText): number {
  try {
    const [, waitedNs] = read(`/proc/${pid}/schedstat`).split(' ');
    return Number(waitedNs) / 1e7;
  } catch {
    return 0; // The kernel does not measure the waiting time.
  }
}

const readText = (path: string): string => readFileSync(path, 'utf8');
