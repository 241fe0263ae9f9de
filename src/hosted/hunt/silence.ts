/**
 * Detects when a program is silent, meaning that it has finished processing the message that we sent.
 *
 * On Linux we look at the states of the program's threads, including those of child processes. Writing a message to the
 * program's standard input wakes the reading thread before the write returns. So once all threads are asleep again, the
 * program has handled the message. This test adds no fixed wait, and misses only answers sent on a timer.
 *
 * A program that polls for input hardly ever sleeps, so it gets a fixed time for each message.
 *
 * On other systems we cannot see thread states. There, we measure the longest time that the program has needed to
 * answer, and wait until it has printed nothing for twice as long.
 */
import { closeSync, openSync, readdirSync, readFileSync, readSync } from 'node:fs';
import { setImmediate as nextTurn, setTimeout as delay } from 'node:timers/promises';

/** We poll this many times without a pause to see whether the program is silent, and then once per millisecond. */
const quickLooksMax = 3;
const slowestAnswerMsMin = 2;
/** If a program's threads are not all asleep this long after a message, we assume that it busy-polls for input. */
const awakeMsMax = 500;
/** A program that busy-polls never looks idle, so we assume that it handles each message within this time. */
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

  /** Resolves once the program is idle and we have read all of its output, or once it has exited. */
  async waitForSilence(hasExited: () => boolean): Promise<void> {
    const sinceMs = performance.now();
    for (let looks = 0; !hasExited(); looks++) {
      await (looks < quickLooksMax ? nextTurn() : delay(1));
      if (!this.#isSilent(sinceMs)) continue;
      // The program's threads are asleep, but its output may still be unread, or a full pipe may be blocking its write.
      // So we read the pipe for two more event loop iterations, and keep waiting if more output arrives.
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

  /**
   * Whether all threads of the program are asleep. We keep their /proc stat files open, since rereading a file is ten
   * times as fast as opening it again.
   */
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
 * Parses a thread's /proc stat line, such as "17 (node) S 1 ..." (see proc(5)). The name in parentheses may itself
 * contain spaces and parentheses, so we start after the last ")".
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
    // One of the program's processes has just exited. Its exit may wake another one, so we count the program as busy.
    return false;
  }
}
