/**
 * Ends the program on an unexpected error: restores the terminal, prints one sentence, and exits with the right code.
 */
import { isatty } from 'node:tty';
import { isUserCodeError } from '../../paxos/user-error.js';
import { exitCodes } from './exit-codes.js';
import { internalErrorText } from '../../system/internal-error.js';
import { canSendSignals } from '../../system/platform.js';
import { signalExitCodes } from '../../system/signal-codes.js';
import { printNotice } from './say.js';
import {
  awaitErrorReason,
  errorReason,
  isWorkingFolderError,
  StartError,
  startFailureReason,
} from '../../system/system-reason.js';

export function exitOnFatalError(): void {
  terminalDescriptors = [0, 1, 2].filter(isatty);
  process.on('uncaughtException', exitWithError);
  process.on('unhandledRejection', exitWithError);
  process.stdout.on('error', (error: NodeJS.ErrnoException) => {
    // Remember the first write error for `exitAfterFlush`. Node's stdout does not store it.
    stdoutError ??= error;
    // A running cluster adds a second error listener, in order to stop its nodes first. Leave the exit to that
    // listener.
    if (process.stdout.listenerCount('error') === 1) exitOnOutputError(error, signalExitCodes.SIGPIPE);
  });
  // Ignore errors on stderr, such as a closed pipe. The output that the user asked for goes to stdout and can still be
  // written.
  process.stderr.on('error', () => {});
}

/** The first error that occurred while writing to standard output. */
let stdoutError: NodeJS.ErrnoException | null = null;

/** The file descriptors among 0, 1 and 2 that were terminals at the start. */
let terminalDescriptors: readonly number[] = [];

const isTerminalGone = (): boolean => terminalDescriptors.some((descriptor) => !isatty(descriptor));

function exitWithReason(reason: string): never {
  process.once('exit', () => printNotice(reason));
  exitProcess(exitCodes.badInput);
}

/**
 * Exits after an internal error, one in the user's code, or a refusal of the system. The error is printed by the last
 * `exit` listener, after the dashboard has restored the terminal.
 */
export function exitWithError(error: unknown): void {
  if (error instanceof StartError) {
    void awaitErrorReason(error).then(exitWithReason);
    return;
  }
  if (isTerminalGone() && (error as NodeJS.ErrnoException | null)?.code === 'EIO') exitProcess(signalExitCodes.SIGHUP);
  if (isWorkingFolderError(error)) exitWithReason(errorReason(error));
  if ((error as NodeJS.ErrnoException | null)?.code === 'EMFILE') exitWithReason(startFailureReason(error));
  const isTheirs = isUserCodeError(error);
  process.once('exit', () => {
    printNotice(isTheirs ? error.message.replaceAll(/\s*\n\s*/g, ' ') : `internal error: ${internalErrorText(error)}`);
  });
  exitProcess(isTheirs ? exitCodes.badInput : exitCodes.fatalError);
}

/**
 * Runs the exit listeners and exits with `code`.
 *
 * If the terminal is closed or closing, a normal exit would crash Node.js. So we kill ourselves with SIGHUP instead.
 */
export function exitProcess(code: number): never {
  process.once('exit', () => {
    const isGoing = code === signalExitCodes.SIGHUP && terminalDescriptors.length > 0;
    if (!canSendSignals || (!isGoing && !isTerminalGone())) return;
    process.removeAllListeners('SIGHUP');
    process.kill(process.pid, 'SIGHUP');
  });
  process.exit(code);
}

/**
 * Exits once all output is written, so that a slow reader of a pipe gets everything. If writing fails, as on a full
 * disk, exits with `badInput` instead of `code`. A pipe closed by its reader does not count as a failure.
 */
export function exitAfterFlush(code: number): void {
  const { stdout, stderr } = process;
  // The writes below hang if nobody reads our output. These handlers let ctrl-c end the process anyway. Exiting at once
  // is safe: the cluster has already stopped.
  for (const signal of ['SIGHUP', 'SIGINT', 'SIGTERM'] as const) {
    process.on(signal, () => exitProcess(signalExitCodes[signal]));
  }
  const leave = (): void => {
    if (stdoutError === null) exitProcess(code);
    else exitOnOutputError(stdoutError, code);
  };
  // A failed write is reported only after the current tick. `setImmediate` delays the exit until then.
  stdout.write('', () => stderr.write('', () => setImmediate(leave)));
}

/**
 * Exits after a write to standard output has failed. `codeUnread` is the exit code to use if the reader merely closed
 * the pipe, as `head -n 1` does.
 */
export function exitOnOutputError(problem: NodeJS.ErrnoException, codeUnread: number): void {
  if (problem.code === 'EIO' && process.stdout.isTTY) exitProcess(signalExitCodes.SIGHUP);
  if (problem.code === 'EPIPE') exitProcess(codeUnread);
  process.once('exit', () => printNotice(`cannot write to standard output (${errorReason(problem)})`));
  exitProcess(exitCodes.badInput);
}
