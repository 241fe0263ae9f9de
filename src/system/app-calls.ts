/**
 * Calls a user's state machine, with the capture and the limit of a protocol's step. Its calls come from deep inside
 * the replicas, the checker and the screens, one for each command, so none of them can have a timeout of its own.
 */
import { type RunningCode, unfinishedCallText, UserCodeError, userCodeLimitMs } from '../paxos/user-error.js';
import type { AppCalls } from '../protocols/log/core/apps/custom.js';
import { callWatched, silenceExit } from './call-watch.js';
import { captureConsole, type Print } from './user-console.js';
import { watchdog } from './watchdog.js';

let describeRunning: (() => RunningCode) | null = null;
let runningSinceMs = 0;
let isInRepeatable = false;
/** Null outside of `printingTo`. */
let print: Print | null = null;
let releaseConsole: (() => void) | null = null;

/** If a call never returns, `runRepeatable` throws. Outside of that, the process ends. */
export const appCalls: AppCalls = {
  call(call, describe) {
    releaseConsole ??= captureConsole(print ?? (() => {}));
    describeRunning = describe;
    if (isInRepeatable) runningSinceMs = performance.now();
    try {
      return isInRepeatable ? call() : callWatched(call, endProcess);
    } finally {
      describeRunning = null;
      // A capture takes longer than most commands, so one lasts through a step.
      if (print === null) endCapture();
    }
  },
  printingTo(to, work) {
    print = to;
    try {
      return work();
    } finally {
      endCapture();
    }
  },
};

function endCapture(): void {
  releaseConsole?.();
  releaseConsole = null;
  print = null;
}

function endProcess(): void {
  if (describeRunning === null) return;
  endCapture();
  silenceExit();
  const error = new UserCodeError(unfinishedCallText(describeRunning(), false));
  // Each of our programs has its own way to leave after an error that nothing has caught.
  if (!process.emit('uncaughtException', error)) process.stderr.write(`${error.message}\n`);
  process.exit(1);
}

/** After so long, a call that waits without computing is as good as endless. */
const patientLimitMs = 15_000;

/**
 * Runs work that calls a state machine, in a thread or a program that is not ours to end. One timeout covers all of it.
 * If that strikes and no call is to blame, the work was only long, and begins again with more time.
 */
export function runRepeatable<Result>(work: () => Result, limitMs = 10_000): Result {
  const results: Result[] = [];
  const step = (): boolean => {
    results.push(work());
    return false;
  };
  let end: ReturnType<typeof watchdog>;
  isInRepeatable = true;
  try {
    end = watchdog(step, limitMs);
  } finally {
    isInRepeatable = false;
    endCapture();
  }
  if (results.length > 0) return results[0] as Result;
  const interrupted = performance.now() - runningSinceMs >= userCodeLimitMs ? describeRunning?.() : undefined;
  describeRunning = null;
  if (interrupted !== undefined && (end === 'endless' || limitMs >= patientLimitMs))
    throw new UserCodeError(unfinishedCallText(interrupted, end === 'starved'));
  return runRepeatable(work, 5 * limitMs);
}
