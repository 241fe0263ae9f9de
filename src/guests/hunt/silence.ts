/**
 * Detects when a program has finished handling the message that we sent. We then call the program "silent".
 *
 * On Linux, we wait until all threads of the program and of its child processes are asleep. It is safe to check right
 * away: when our write to standard input returns, the kernel has already woken the reading thread. This method needs no
 * fixed wait, but misses an answer that a timer sends later.
 *
 * There are two fallbacks:
 * - A program that busy-polls for input hardly ever sleeps. It gets a fixed time for each message.
 * - On other systems we cannot see threads, so we wait for a pause in the output. The pause must last twice as long as
 *   the slowest answer so far.
 */
import { closeSync, openSync, readdirSync, readFileSync, readSync } from 'node:fs';
import { setImmediate as nextTurn, setTimeout as delay } from 'node:timers/promises';
import { childrenOf } from '../programs/process-tree.js';

/** The first few checks for whether a program is idle run back to back. Later checks are 1 ms apart. */
const quickLooksMax = 3;
const slowestAnswerMsMin = 2;
/** If a program's threads are not all asleep this long after a message, we assume that it busy-polls for input. */
const awakeMsMax = 500;
/**
 * Normally, a program has handled a message once its threads are asleep. A program that busy-polls hardly ever sleeps,
 * so it gets this fixed time for each message.
 */
const awakeAnswerMs = 20;

export class SilenceDetector {
  readonly #pid: number;
  /** File descriptors of /proc/PID/task/TID/stat, one for each thread. Null on systems without these files. */
  #threadFiles: readonly number[] | null;
  #threads: readonly string[] = [];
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

  /** Says that the program was awake because it prints, which is no sign that it busy-polls. */
  expectMoreOutput(): void {
    this.#hardlySleeps = false;
  }

  /** Resolves once the program is idle and we have read all of its output, or once `isDone` returns true. */
  async waitForSilence(isDone: () => boolean): Promise<void> {
    const sinceMs = performance.now();
    for (let looks = 0; !isDone(); looks++) {
      await (looks < quickLooksMax ? nextTurn() : delay(1));
      if (!this.#isSilent(sinceMs)) continue;
      // The program looks idle, but it may just be blocked on a full pipe, or we may not have read its output yet. So
      // we let the event loop run twice more. If output arrives, we keep waiting.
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
    return this.#areThreadsAsleep() && childrenOf(this.#pid, this.#threads).every(isTreeAsleep);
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
        this.#threads = readdirSync(folder);
        this.#threadFiles = this.#threads.map((thread) => openSync(`${folder}/${thread}/stat`, 'r'));
      }
      return this.#threadFiles.every((file) => readThread(file).isAsleep);
    } catch {
      // A thread or the program has just exited. Another thread may have taken its place, so we list them again.
      for (const file of this.#threadFiles ?? []) closeSync(file);
      this.#threadFiles &&= [];
      return false;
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

function isTreeAsleep(pid: number): boolean {
  try {
    const threads = readdirSync(`/proc/${pid}/task`);
    return (
      threads.every((thread) => parseThread(readFileSync(`/proc/${pid}/task/${thread}/stat`, 'latin1')).isAsleep) &&
      childrenOf(pid, threads).every(isTreeAsleep)
    );
  } catch {
    // A process has just exited, which may wake its parent. So assume that the program is still busy.
    return false;
  }
}
