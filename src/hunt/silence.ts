/**
 * Detects when a program is silent, meaning that it has finished processing the message that it received.
 *
 * On Linux the state of the program's threads shows this. When paxos-tui writes to a program's standard input, the
 * thread that reads this input wakes up before the write returns. So once all threads of the program and of its
 * children sleep, the message is processed and the answers are printed, unless the program waits for a timer of its
 * own. This is exact, and takes only as long as the program does.
 *
 * A program that polls for input hardly ever sleeps, so it gets a fixed time for each message.
 *
 * Other systems do not show threads. There, a program counts as silent once it has printed nothing for twice as long as
 * its slowest answer took.
 */
import { closeSync, openSync, readdirSync, readFileSync, readSync } from 'node:fs';
import { setImmediate as nextTurn, setTimeout as delay } from 'node:timers/promises';

/** Number of quick checks for silence, one per turn of the event loop. After these, we check once per millisecond. */
const quickLooksMax = 3;
const slowestAnswerMsMin = 2;
/** If a program's threads are still running this long after a message, we assume that they never sleep. */
const awakeMsMax = 500;
/** If a program's threads never sleep, we assume that it has processed a message after this long. */
const awakeAnswerMs = 20;

export class SilenceDetector {
  readonly #pid: number;
  /** File descriptors of /proc/PID/task/TID/stat, one for each thread. Null on systems without these files. */
  #threadFiles: readonly number[] | null;
  #lastOutputMs = 0;
  #slowestAnswerMs = slowestAnswerMsMin;
  #hardlySleeps = false;

  constructor(pid: number) {
    this.#pid = pid;
    this.#threadFiles = process.platform === 'linux' ? [] : null;
  }

  handleOutput(): void {
    this.#lastOutputMs = performance.now();
  }

  /** Resolves when the program sleeps and all of its output was read, or when it has exited. */
  async waitForSilence(hasExited: () => boolean): Promise<void> {
    const sinceMs = performance.now();
    for (let looks = 0; !hasExited(); looks++) {
      await (looks < quickLooksMax ? nextTurn() : delay(1));
      if (!this.#isSilent(sinceMs)) continue;
      // The program sleeps, but its output may still be in the pipe, or it may be blocked on a full pipe. So we let the
      // event loop read the pipe for two more turns. If that brings more output, the wait continues.
      const readUntilMs = this.#lastOutputMs;
      await nextTurn();
      await nextTurn();
      if ((this.#lastOutputMs === readUntilMs || this.#hardlySleeps) && this.#isSilent(sinceMs)) break;
    }
    this.#slowestAnswerMs = Math.max(this.#slowestAnswerMs, this.#lastOutputMs - sinceMs);
  }

  close(): void {
    for (const file of this.#threadFiles ?? []) closeSync(file);
    this.#threadFiles = null;
  }

  #isSilent(sinceMs: number): boolean {
    const nowMs = performance.now();
    if (this.#threadFiles === null) return nowMs - Math.max(sinceMs, this.#lastOutputMs) > 2 * this.#slowestAnswerMs;
    if (this.#hardlySleeps) return nowMs - sinceMs > awakeAnswerMs;
    this.#hardlySleeps = nowMs - sinceMs > awakeMsMax;
    return this.#areThreadsAsleep() && childrenOf(this.#pid).every(isTreeAsleep);
  }

  /** Whether all threads sleep. Their /proc files stay open, since rereading is ten times as fast as opening. */
  #areThreadsAsleep(): boolean {
    try {
      const [first] = this.#threadFiles ?? [];
      const count = first === undefined ? -1 : readThread(first).threadCount;
      if (count !== this.#threadFiles?.length) {
        for (const file of this.#threadFiles ?? []) closeSync(file);
        this.#threadFiles = [];
        const folder = `/proc/${this.#pid}/task`;
        this.#threadFiles = readdirSync(folder).map((thread) => openSync(`${folder}/${thread}/stat`, 'r'));
      }
      return this.#threadFiles.every((file) => readThread(file).isAsleep);
    } catch {
      return false; // A thread or the program has just exited.
    }
  }
}

const buffer = Buffer.alloc(1_024);

const readThread = (file: number) => parseThread(buffer.toString('latin1', 0, readSync(file, buffer, 0, 1_024, 0)));

/**
 * Parses a line such as "17 (node) S 1 ...", whose format proc(5) describes. The name in parentheses may contain
 * anything.
 */
function parseThread(line: string) {
  const fields = line.slice(line.lastIndexOf(')') + 2).split(' ');
  return { isAsleep: fields[0] === 'S', threadCount: Number(fields[17]) };
}

function childrenOf(pid: number): readonly number[] {
  try {
    return readFileSync(`/proc/${pid}/task/${pid}/children`, 'latin1').split(' ').filter(Boolean).map(Number);
  } catch {
    return [];
  }
}

function isTreeAsleep(pid: number): boolean {
  try {
    const threads = readdirSync(`/proc/${pid}/task`);
    return (
      threads.every((thread) => parseThread(readFileSync(`/proc/${pid}/task/${thread}/stat`, 'latin1')).isAsleep) &&
      childrenOf(pid).every(isTreeAsleep)
    );
  } catch {
    return false; // The process has just exited. That wakes its parent, so the program is not asleep.
  }
}
