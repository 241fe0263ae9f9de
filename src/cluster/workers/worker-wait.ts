/**
 * Waits for workers to start, which can take a minute on a busy machine. We use CPU time to distinguish slow workers
 * from stuck ones: a worker that is running or waiting for a CPU is still starting, and an idle worker has failed.
 */
import { readFileSync } from 'node:fs';

export type WorkerWaitOptions = {
  /** Returns the process ids of the workers that have not connected yet. */
  readonly startingWorkerPids: () => readonly number[];
  /** Called once if starting takes longer than usual. */
  readonly onBusy: () => void;
  /** Called when all workers that are still starting have stalled. */
  readonly onTimeout: (waitedMs: number) => void;
  readonly processorTicksOf?: (pid: number) => number | null;
};

const checkIntervalMs = 5_000;
const startTimeoutMs = 15_000;
/**
 * A process counts as making progress if it uses at least this many CPU ticks (10 ms each) between two checks. One tick
 * would prove nothing, since even an idle process uses a tick now and then.
 */
const progressTicksMin = 5;
/** How long we wait for a worker if we cannot read its CPU time. */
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

/** Returns a process's CPU time plus its time in the run queue, in hundredths of a second; null if unknown. */
export function processorTicks(pid: number, read = readText): number | null {
  try {
    const fields = processStatFields(pid, read);
    return Number(fields[11]) + Number(fields[12]) + runQueueTicks(pid, read);
  } catch {
    return null;
  }
}

/** Whether a signal such as SIGSTOP has stopped the process. False where the system does not tell. */
export function isSuspended(pid: number, read = readText): boolean {
  try {
    return processStatFields(pid, read)[0] === 'T';
  } catch {
    return false; // Only Linux has /proc.
  }
}

/**
 * Returns the fields of /proc/PID/stat after the program name, which is in parentheses and may contain any character.
 * Throws if the process does not exist. Indexes into the result:
 *
 * - 0: the state
 * - 1: the parent's pid
 * - 3: the session id
 * - 11, 12: user and system time, in ticks
 * - 13, 14: user and system time of exited children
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
    return 0; // This kernel does not report run-queue time.
  }
}

const readText = (path: string): string => readFileSync(path, 'utf8');
