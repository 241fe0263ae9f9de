/** Ends a run on a signal, or when the reader of the output exits (`| head`). */
import { type EndingSignal, signalExitCodes } from '../../system/signal-codes.js';
import { ignoresHangUp } from '../../node/process/nohup.js';
import { exitOnOutputError, exitProcess } from './fatal-error.js';
import { printNotice } from './say.js';

export type Interruption = {
  /** Resolves to the first signal. Never rejects. */
  readonly firstSignal: Promise<EndingSignal>;
  /** Returns the first signal, or null if there was none yet. */
  readonly receivedSignal: () => EndingSignal | null;
};

/**
 * Watches for signals. The first signal lets the caller shut the run down gracefully. A second signal ends this process
 * at once, and leaves it to guard.sh to end the worker processes.
 */
export function watchForInterruption(): Interruption {
  let happened: EndingSignal | null = null;
  const firstSignal = new Promise<EndingSignal>((resolve) => {
    const interrupt = (signal: EndingSignal) => {
      if (happened !== null && signal !== 'SIGPIPE') exitProcess(signalExitCodes[signal]);
      happened ??= signal;
      resolve(happened);
    };
    for (const signal of ['SIGHUP', 'SIGINT', 'SIGTERM'] as const) {
      const isIgnored = signal === 'SIGHUP' && ignoresHangUp(process.env);
      process.on(signal, isIgnored ? () => {} : () => interrupt(signal));
    }
    process.stdout.on('error', (error: NodeJS.ErrnoException) => {
      if (error.code !== 'EPIPE') exitOnOutputError(error, signalExitCodes.SIGPIPE);
      interrupt('SIGPIPE');
    });
  });
  return { firstSignal, receivedSignal: () => happened };
}

/** Prints that the run was interrupted, unless the reader of the output has exited. Returns the exit code. */
export function reportInterruption(signal: EndingSignal): number {
  if (signal !== 'SIGPIPE') printNotice('interrupted');
  return signalExitCodes[signal];
}
