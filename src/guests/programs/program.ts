/**
 * Runs one hosted program (a user's program under test) in its own process group. We start only programs given on the
 * command line. We do not trust a program's output, so we limit its length.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { readdirSync, readFileSync } from 'node:fs';
import type { Readable } from 'node:stream';
import { execa } from 'execa';
import { processorTicks } from '../../cluster/workers/worker-wait.js';
import { tryStart } from '../../system/start-process.js';
import { startFailureReason } from '../../system/system-reason.js';
import { processTreeOf } from './process-tree.js';
import type { ProgramOutput } from './program-output.js';
import type { Backpressure } from '../../cluster/run/backpressure.js';

export type ProgramExit = { readonly code: number | null; readonly signal: string | null };

/** Describes an exit: "with code 1" or "by SIGKILL". */
export const exitText = ({ code, signal }: ProgramExit): string =>
  signal === null ? `with code ${code}` : `by ${signal}`;

export type ProgramOptions = {
  readonly command: string;
  readonly commandArguments: readonly string[];
  readonly folder: string;
  /**
   * An environment variable, as `NAME=VALUE`, that marks the program's processes. Child processes inherit the variable,
   * so we can find even those that have left the process group.
   */
  readonly environmentMarker: string;
  /** Variables in addition to the environment of paxos-tui. */
  readonly environment?: { readonly [variable: string]: string };
  /** Encoding of standard output. The default is UTF-8. */
  readonly encoding?: BufferEncoding;
  /** Receives complete lines of standard output, without their newlines. */
  readonly onOutput: (lines: readonly string[]) => void;
  /** Called instead of `onOutput` for a line of more than `lineMebibytesMax`. Without it, the line is cut. */
  readonly onLineTooLong?: (beginning: string) => void;
  /** Called once more for such a line, if it goes on beyond `endlessLineMebibytes`. */
  readonly onEndlessLine?: (beginning: string) => void;
  /** Receives the lines of standard error. */
  readonly output: ProgramOutput;
  /** Without it, the output is read as fast as it comes. */
  readonly backpressure?: Backpressure;
};

export const lineMebibytesMax = 8;
const lineBytesMax = lineMebibytesMax * 2 ** 20;
export const endlessLineMebibytes = 64;
const beginningBytes = 1_000;
export const lineTooLongText = `printed a line of more than ${lineMebibytesMax} MiB; the line is ignored`;
/**
 * Maximum number of bytes that we buffer for a program that is not reading its standard input. Further lines are
 * dropped.
 */
const unreadInputBytesMax = 64 * 2 ** 20;
/** After a program has exited, we keep reading its output for at most this long. */
const outputDrainMs = 500;
/** Time between SIGTERM and SIGKILL. */
const stopGraceMs = 1_000;
/** How long we wait for child processes to exit after the program itself has exited. */
const childExitGraceMs = 300;
/** Maximum number of attempts to kill a process. A process that survives this many is probably unkillable. */
const killAttemptsMax = 200;
const killRetryMs = 10;

/**
 * PYTHONUNBUFFERED makes Python flush all output, and many containers set it. We remove the variable from a hosted
 * program's environment, since automatic flushing would hide a common bug: forgetting to flush.
 */
const flushVariable = 'PYTHONUNBUFFERED';

/**
 * Starts a process in its own process group. Its output is streamed, not buffered. If the process fails, the promise
 * resolves with the failure instead of rejecting.
 */
const startProcess = ({ command, commandArguments, folder }: ProgramOptions, env: NodeJS.ProcessEnv) =>
  execa(command, commandArguments, { cwd: folder, env, detached: true, buffer: false, reject: false });

type UnfinishedLine = { text(): string; byteCount(): number };

type Child = ReturnType<typeof startProcess>;

export class Program {
  readonly pid: number;
  /** Resolves when the process and all its children have exited. */
  readonly exited: Promise<ProgramExit>;
  /**
   * The reason why the program could not be started; null if it could. The reason is known once `exited` has resolved.
   */
  startFailure: string | null = null;
  isPaused = false;
  /** How we asked the program to end: with SIGTERM ('stop') or SIGKILL ('kill'). Null until we ask. */
  requestedEnd: 'stop' | 'kill' | null = null;
  hasExited = false;
  /** Command lines of the child processes that `stopProcessesMatching` did not end. */
  leftoverCommandLines: readonly string[] = [];
  readonly output: ProgramOutput;
  /** What the program has printed on standard output after its last newline. */
  readonly unfinishedLine: UnfinishedLine = { text: () => '', byteCount: () => 0 };
  /** Null if the program could not be started. */
  readonly #child: Child | null;
  readonly #environmentMarker: string;
  /** A program that is ending has a deadline, so its last output cannot wait for a listener. */
  readonly #readToEnd: () => void = () => {};
  #isStoppedByPattern = false;
  #stopTimer: NodeJS.Timeout | null = null;
  /**
   * Lines for the program's standard input. They are collected during one event loop iteration, and then written
   * together.
   */
  #unsent = '';

  /**
   * Starts the program. It never throws: a program that cannot be started counts as exited at once, and `startFailure`
   * has the reason.
   */
  constructor(options: ProgramOptions) {
    const [name = '', value = ''] = options.environmentMarker.split('=');
    this.#environmentMarker = options.environmentMarker;
    this.output = options.output;
    const env = { [flushVariable]: undefined, ...options.environment, [name]: value };
    const start = tryStart(() => startProcess(options, env));
    this.#child = start.child;
    if (start.child === null) {
      this.pid = 0;
      this.exited = start.failure.then((error) => this.#failToStart(error));
      return;
    }
    const { child } = start;
    this.pid = start.pid;
    // Ignore write errors. They mean that the program has exited, which `exited` reports.
    child.stdin.on('error', () => {});
    // If we stopped or killed the program, its last line of output may be cut off.
    const isLastLineWhole = (): boolean => this.requestedEnd === null;
    this.unfinishedLine = readLines(child.stdout, { ...options, isLastLineWhole }, options.onOutput);
    readLines(child.stderr, { isLastLineWhole: () => true }, (lines) => this.output.addLines(lines));
    const releases = [child.stdout, child.stderr].map((pipe) => options.backpressure?.throttle(pipe));
    this.#readToEnd = () => {
      for (const release of releases) release?.();
    };
    this.exited = this.#waitForExit(child);
  }

  /** Number of bytes that we have buffered because the program is not reading its standard input. */
  get unreadBytes(): number {
    return this.#child?.stdin.writableLength ?? 0;
  }

  /**
   * Writes a line to the program's standard input. If the buffer of unread input is full, drops the line and returns
   * false.
   */
  write(line: string): boolean {
    // If the program is exiting, drop the line silently.
    if (this.#child?.stdin.writable !== true) return true;
    if (this.unreadBytes + this.#unsent.length > unreadInputBytesMax) return false;
    if (this.#unsent === '') setImmediate(() => this.#send());
    this.#unsent += line;
    return true;
  }

  /**
   * Writes the collected lines with a single system call, since that call is the most expensive part of sending a
   * message.
   */
  #send(): void {
    const lines = this.#unsent;
    this.#unsent = '';
    if (lines !== '' && this.#child?.stdin.writable === true) this.#child.stdin.write(lines);
  }

  /** Writes the remaining lines, and then closes the program's standard input. */
  closeStdin(): void {
    this.#send();
    this.#child?.stdin.end();
  }

  pause(): void {
    this.isPaused = true;
    this.#signal('SIGSTOP');
  }

  resume(): void {
    this.isPaused = false;
    this.#signal('SIGCONT');
  }

  stop(): void {
    this.requestedEnd = 'stop';
    this.#readToEnd();
    this.#signal('SIGTERM');
    this.#stopTimer = setTimeout(() => this.#signal('SIGKILL'), stopGraceMs);
  }

  /**
   * Like `pkill -f text`, but limited to this program's processes: sends SIGTERM to each one whose command line
   * contains `text`. We can read command lines only on Linux, so elsewhere the whole process group gets the signal.
   */
  stopProcessesMatching(text: string): void {
    if (process.platform !== 'linux') {
      this.stop();
      return;
    }
    this.requestedEnd = 'stop';
    this.#isStoppedByPattern = true;
    for (const { pid, commandLine } of processesWithMarker(this.#environmentMarker))
      if (commandLine.includes(text)) signalProcess(pid, 'SIGTERM');
    this.#stopTimer = setTimeout(() => {
      this.leftoverCommandLines = processesWithMarker(this.#environmentMarker).map(({ commandLine }) => commandLine);
      this.#signal('SIGKILL');
    }, stopGraceMs);
  }

  kill(): void {
    this.requestedEnd = 'kill';
    this.#signal('SIGKILL');
  }

  /**
   * Returns how long the program and its children have used or waited for the CPU, in ticks of 10 ms. Returns null if
   * the system does not report this.
   */
  processorTicks(): number | null {
    const times = processTreeOf(this.pid).map((pid) => processorTicks(pid));
    return times.reduce((sum, time) => (sum === null || time === null ? null : sum + time), 0);
  }

  /**
   * Returns a hint if the program runs Python and the user has set PYTHONUNBUFFERED; otherwise ''. We do not pass that
   * variable on, so the program's output may be stuck in a buffer.
   */
  bufferedOutputHint(): string {
    if ((process.env[flushVariable] ?? '') === '' || !this.#runsPython()) return '';
    return (
      '. In Python, use print(..., flush=True). ' +
      `Setting ${flushVariable} in your shell does not help, because paxos-tui does not pass that variable on`
    );
  }

  #runsPython(): boolean {
    const commands = [
      this.#child?.nodeChildProcess.spawnargs.join(' ') ?? '',
      ...processesWithMarker(this.#environmentMarker).map(({ commandLine }) => commandLine),
    ];
    return commands.some((words) => /(?:^|[/ ])python[\d.]*(?: |$)/i.test(words));
  }

  /** Sends a signal to the whole process group. */
  #signal(signal: NodeJS.Signals): void {
    if (this.pid === 0) return;
    try {
      process.kill(-this.pid, signal);
    } catch {
      // The group has no process left.
    }
  }

  #failToStart(error: unknown): ProgramExit {
    const { code } = Object(error) as NodeJS.ErrnoException;
    this.startFailure = code === 'ENOENT' ? 'there is no such program' : startFailureReason(error);
    this.hasExited = true;
    if (this.#stopTimer !== null) clearTimeout(this.#stopTimer);
    return { code: null, signal: null };
  }

  async #waitForExit(child: Child): Promise<ProgramExit> {
    // execa's promise also waits for the output pipes to close, and a child of the program may keep them open.
    const exit = await new Promise<ProgramExit>((resolve) => {
      child.nodeChildProcess.once('exit', (code, signal) => resolve({ code, signal }));
    });
    this.#readToEnd();
    if (this.#stopTimer !== null) clearTimeout(this.#stopTimer);
    if (this.#isStoppedByPattern && this.leftoverCommandLines.length === 0) {
      await delay(childExitGraceMs);
      this.leftoverCommandLines = processesWithMarker(this.#environmentMarker).map(({ commandLine }) => commandLine);
    }
    // Kills any child processes that have outlived the program. Otherwise they could keep answering in the dead
    // program's name.
    this.#signal('SIGKILL');
    await killProcessesWithMarker(this.#environmentMarker);
    await Promise.race([child, delay(outputDrainMs)]);
    this.hasExited = true;
    child.stdin.destroy();
    child.stdout.destroy();
    child.stderr.destroy();
    return exit;
  }
}

/**
 * Finds the processes whose environment contains `mark` (`NAME=VALUE`), including those that have left the program's
 * process group. Works only on Linux.
 */
function processesWithMarker(mark: string): readonly { readonly pid: number; readonly commandLine: string }[] {
  if (process.platform !== 'linux') return [];
  return readdirSync('/proc').flatMap((name) => {
    if (!/^\d+$/.test(name) || Number(name) === process.pid) return [];
    try {
      if (!readFileSync(`/proc/${name}/environ`, 'latin1').split('\0').includes(mark)) return [];
      const commandLine = readFileSync(`/proc/${name}/cmdline`, 'utf8').split('\0').join(' ').trim();
      return [{ pid: Number(name), commandLine }];
    } catch {
      return []; // The process has exited, or belongs to another user.
    }
  });
}

/**
 * Kills all processes whose environment contains `mark`. Repeats until none is left, since a process may fork just
 * before it is killed.
 */
async function killProcessesWithMarker(mark: string): Promise<void> {
  for (let round = 0; round < killAttemptsMax; round++) {
    const left = processesWithMarker(mark);
    if (left.length === 0) return;
    for (const { pid } of left) signalProcess(pid, 'SIGKILL');
    await delay(killRetryMs);
  }
}

function signalProcess(pid: number, signal: NodeJS.Signals): void {
  try {
    process.kill(pid, signal);
  } catch {
    // The process has exited.
  }
}

/**
 * Splits a stream into lines, and passes them to `take` without newlines. `isLastLineWhole` decides whether to pass on
 * a last line that has no newline.
 */
function readLines(
  stream: Readable,
  {
    encoding = 'utf8',
    isLastLineWhole,
    onLineTooLong,
    onEndlessLine,
  }: Pick<ProgramOptions, 'encoding' | 'onLineTooLong' | 'onEndlessLine'> & { readonly isLastLineWhole: () => boolean },
  take: (lines: readonly string[]) => void,
): UnfinishedLine {
  let rest: Buffer[] = [];
  /** The length of the unfinished line, with the part that is skipped. */
  let restBytes = 0;
  let isSkipping = false;
  let beginning = '';
  const restText = (): string => Buffer.concat(rest).toString(encoding);
  stream.on('data', (chunk: Buffer) => {
    const last = chunk.lastIndexOf(0x0a);
    if (last < 0) {
      const endlessBytes = endlessLineMebibytes * 2 ** 20;
      if (restBytes <= endlessBytes && restBytes + chunk.length > endlessBytes) onEndlessLine?.(beginning);
      restBytes += chunk.length;
      if (isSkipping) return;
      rest.push(chunk);
      if (restBytes <= lineBytesMax) return;
      beginning = Buffer.concat(rest, beginningBytes).toString(encoding);
      if (onLineTooLong === undefined) take([restText()]);
      else onLineTooLong(beginning);
      rest = [];
      isSkipping = true;
      return;
    }
    const whole = Buffer.concat([...rest, chunk.subarray(0, last)])
      .toString(encoding)
      .split('\n');
    rest = last + 1 < chunk.length ? [chunk.subarray(last + 1)] : [];
    restBytes = chunk.length - last - 1;
    if (isSkipping) whole.shift();
    isSkipping = false;
    if (whole.length > 0) take(whole);
  });
  stream.on('end', () => {
    if (!isLastLineWhole() || rest.length === 0) return;
    take([restText()]);
    rest = [];
  });
  // Ignore read errors. The exit of the process is reported separately.
  stream.on('error', () => {});
  return { text: restText, byteCount: () => (isSkipping ? 0 : restBytes) };
}
