/**
 * Keeps a busy machine from causing false timeouts in the user's programs. The timeouts use a "load-adjusted" clock. If
 * other software takes 30% of the CPU time away from the programs, this clock runs 30% slower than real time.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { cpus } from 'node:os';
import { setTimeout as delay } from 'node:timers/promises';
import { processStatFields } from '../../cluster/workers/worker-wait.js';

/** CPU times since boot, summed over all processors. */
export type ProcessorTimes = {
  readonly totalMs: number;
  readonly idleMs: number;
  /** Time used by paxos-tui and all processes that it started. */
  readonly ownProcessesMs: number;
};

/** An interval counts as busy if other software took more than this fraction of the CPU time. */
const busyProcessorShareMin = 0.5;
/**
 * On a busy machine, timeouts use a slowed-down clock. It runs at least at half speed, so a timeout at most doubles.
 */
const clockSpeedMin = 0.5;
/** The machine counts as fully loaded if its processors are idle for less than this share of the time. */
const idleProcessorShareMin = 0.05;

export type BusyTime = { readonly busyMs: number; readonly passedMs: number };

export class MachineLoad {
  readonly #read: () => ProcessorTimes | null;
  readonly #nowMs: () => number;
  #last: ProcessorTimes | null;
  #lastMs: number;
  /**
   * The speed of the load-adjusted clock relative to real time. For example, 0.7 if other software took 30% of the CPU
   * time away from the programs in the last interval.
   */
  #clockSpeed = 1;
  #loadAdjustedMs = 0;
  #busy: BusyTime = { busyMs: 0, passedMs: 0 };
  #shortage: 'ours' | 'theirs' | null = null;

  /** `read` returns the machine's CPU times. If it returns null, we assume that no other software uses the CPU. */
  constructor(read: () => ProcessorTimes | null, nowMs: () => number) {
    this.#read = read;
    this.#nowMs = nowMs;
    this.#last = read();
    this.#lastMs = nowMs();
  }

  /** Samples the CPU times and sets how fast `loadAdjustedTimeMs` advances. Call it about once a second. */
  update(): void {
    const before = this.#last;
    const now = this.#read();
    const nowMs = this.#nowMs();
    const passedMs = nowMs - this.#lastMs;
    this.#loadAdjustedMs = this.loadAdjustedTimeMs();
    const taken = before === null || now === null ? 0 : processorShareOfOthers(before, now);
    this.#clockSpeed = Math.max(clockSpeedMin, 1 - taken);
    const { busyMs, passedMs: sumMs } = this.#busy;
    this.#busy = { busyMs: busyMs + (taken > busyProcessorShareMin ? passedMs : 0), passedMs: sumMs + passedMs };
    const isFull = before !== null && now !== null && idleShare(before, now) < idleProcessorShareMin;
    this.#shortage = isFull ? (taken > busyProcessorShareMin ? 'theirs' : 'ours') : null;
    this.#last = now;
    this.#lastMs = nowMs;
  }

  /** Returns the milliseconds since the start. This clock slows down while other software takes CPU time away. */
  loadAdjustedTimeMs(): number {
    return this.#loadAdjustedMs + (this.#nowMs() - this.#lastMs) * this.#clockSpeed;
  }

  /**
   * Who is keeping all CPUs busy: 'ours' for the hosted programs, 'theirs' for other software. Null if the machine has
   * idle time left, or if the CPU times are unknown.
   */
  get shortage(): 'ours' | 'theirs' | null {
    return this.#shortage;
  }

  /** Returns how long other software has kept the machine busy, or null if the system does not report CPU times. */
  busyTime(): BusyTime | null {
    return this.#last === null ? null : this.#busy;
  }
}

const idleShare = (before: ProcessorTimes, now: ProcessorTimes): number =>
  (now.idleMs - before.idleMs) / Math.max(1, now.totalMs - before.totalMs);

/**
 * Estimates the share of CPU time, from 0 to 1, that other software took away from the programs under test.
 *
 * Idle time is subtracted, because the programs could have used it. Example: other software used 60%, and 10% was idle.
 * The result is 0.5.
 */
function processorShareOfOthers(before: ProcessorTimes, now: ProcessorTimes): number {
  const passedMs = now.totalMs - before.totalMs;
  if (passedMs <= 0) return 0;
  const idleMs = Math.max(0, now.idleMs - before.idleMs);
  // Our total can shrink: when a process exits, its CPU time drops out of the total unless its parent calls wait().
  const ownMs = Math.max(0, now.ownProcessesMs - before.ownProcessesMs);
  return Math.min(1, Math.max(0, (passedMs - 2 * idleMs - ownMs) / passedMs));
}

const tickMs = 10;

type ProcessEntry = {
  readonly pid: number;
  readonly parentPid: number;
  readonly sessionId: number;
  readonly processorTicks: number;
};

/** Creates a function that reads the machine's CPU times from /proc. Outside Linux, every reading is null. */
export function createProcessorReader(): () => ProcessorTimes | null {
  /**
   * The Unix session ids of our descendant processes. An orphaned process gets a new parent but keeps its session id,
   * so we can still recognize it.
   */
  const sessions = new Set<number>();
  return () => {
    if (process.platform !== 'linux') return null;
    try {
      const [all = ''] = readFileSync('/proc/stat', 'latin1').split('\n');
      // The fields are user, nice, system, idle, iowait, irq, softirq and steal. The guest fields that follow are
      // skipped, since user and nice already include them.
      const ticks = all.trim().split(/\s+/).slice(1, 9).map(Number);
      const totalMs = ticks.reduce((sum, each) => sum + each, 0) * tickMs;
      const idleMs = ((ticks[3] ?? 0) + (ticks[4] ?? 0)) * tickMs;
      const own = ownProcessesIn(readdirSync('/proc').flatMap(readProcessEntry), sessions);
      return { totalMs, idleMs, ownProcessesMs: own.reduce((sum, each) => sum + each.processorTicks, 0) * tickMs };
    } catch {
      return null;
    }
  };
}

const loadSampleMs = 1_000;

/** Measures the load that other software puts on the machine. Call it only while no hosted program is running. */
export async function measureOtherLoad(): Promise<BusyTime> {
  const load = new MachineLoad(readSystemProcessorTimes, () => performance.now());
  await delay(loadSampleMs);
  load.update();
  return load.busyTime() ?? { busyMs: 0, passedMs: loadSampleMs };
}

/**
 * Reads the machine's CPU times on any operating system. It cannot tell our own processes from other software, so use
 * it only while the user's programs are not running.
 */
function readSystemProcessorTimes(): ProcessorTimes {
  const all = cpus().map(({ times }) => ({ ...times, passed: Object.values(times).reduce((sum, each) => sum + each) }));
  const sum = (name: 'passed' | 'idle'): number => all.reduce((total, times) => total + times[name], 0);
  return { totalMs: sum('passed'), idleMs: sum('idle'), ownProcessesMs: 0 };
}

/**
 * Returns this process and all its descendants.
 *
 * A descendant whose parent has exited is no longer in our process tree, but it keeps its Unix session id. So we also
 * count every process whose session id is in `sessions`. Each call updates that set.
 */
function ownProcessesIn(entries: readonly ProcessEntry[], sessions: Set<number>): readonly ProcessEntry[] {
  const self = entries.find(({ pid }) => pid === process.pid);
  const own = new Set(entries.filter((entry) => entry === self || sessions.has(entry.sessionId)));
  const isOwn = new Set([...own].map(({ pid }) => pid));
  // Add all descendants to `own`. Two passes over `entries` are usually enough, since most parents are listed before
  // their children.
  for (let before = -1; before < own.size;) {
    before = own.size;
    for (const entry of entries) {
      if (!isOwn.has(entry.parentPid)) continue;
      own.add(entry);
      isOwn.add(entry.pid);
    }
  }
  sessions.clear();
  // Remember the Unix sessions of our descendants. Leave out our own session, because it also contains unrelated
  // programs from the same terminal.
  for (const { sessionId } of own) if (sessionId !== self?.sessionId) sessions.add(sessionId);
  return [...own];
}

function readProcessEntry(name: string): readonly ProcessEntry[] {
  if (!/^\d+$/.test(name)) return [];
  try {
    const fields = processStatFields(name);
    const processorTicks = fields.slice(11, 15).reduce((sum, each) => sum + Number(each), 0);
    return [{ pid: Number(name), parentPid: Number(fields[1]), sessionId: Number(fields[3]), processorTicks }];
  } catch {
    return []; // The process has exited.
  }
}
