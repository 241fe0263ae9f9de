/** The one way to run a user's code. It must not hang or write to the terminal, nor a protocol leave work behind. */
import { setUserCodeWatch, type UserCodeWatch } from '../paxos/user-code-watch.js';
import { beginCall, endCall, watchForEscapes } from './escaped-work.js';
import { inspectForPrivateFields } from './private-fields.js';
import { type RunningCode, unfinishedCallText, UserCodeError, userCodeLimitMs } from '../paxos/user-error.js';
import { exitAsUncaught, watchCalls } from './call-watch.js';
import { captureConsole, type Print } from './user-console.js';
import { isDebugged, watchdog } from './watchdog.js';

const watch: UserCodeWatch = { beginCall, endCall, hasPrivateFields: inspectForPrivateFields };

/** Works like `watchdog`, and hands the lines that a step prints to `print`. */
export function runUserCode(step: () => boolean, limitMs: number, print: Print): ReturnType<typeof watchdog> {
  const release = captureConsole(print);
  const [endWatch, outerWatch] = [watchForEscapes(), setUserCodeWatch(watch)];
  try {
    return watchdog(step, limitMs);
  } finally {
    setUserCodeWatch(outerWatch);
    endWatch();
    release();
  }
}

// A state machine is called from deep inside the replicas, the checker and the screens, once for each command.

type Call = { readonly describe: () => RunningCode; readonly release: () => void; readonly sinceMs: number };

let runningCall: Call | null = null;
let callNumber = 0;
let watchedCall: Int32Array | null = null;
let isInRepeatable = false;

/**
 * One call of a state machine, with the same capture and limit as a step. If it never returns, `runRepeatable` throws.
 * Outside of that, the process ends.
 */
export function callUserCode<Result>(call: () => Result, print: Print, describe: () => RunningCode): Result {
  if (!isInRepeatable && !isDebugged) watchedCall ??= watchCalls(userCodeLimitMs, endProcess);
  const watched = isInRepeatable ? null : watchedCall;
  const release = captureConsole(print);
  runningCall = { describe, release, sinceMs: isInRepeatable ? performance.now() : 0 };
  callNumber = (callNumber % 1_000_000_000) + 1;
  if (watched !== null) watched[0] = callNumber;
  try {
    return call();
  } finally {
    if (watched !== null) watched[0] = 0;
    runningCall = null;
    release();
  }
}

function endProcess(): void {
  if (runningCall === null) return;
  runningCall.release();
  exitAsUncaught(new UserCodeError(unfinishedCallText(runningCall.describe(), false)));
}

/**
 * Runs work that calls a state machine, in a thread or a program that is not ours to end. One timeout covers all of it.
 * If that strikes and no call is to blame, the work was only long, and begins again with more time.
 */
export function runRepeatable<Result>(work: () => Result, limitMs = 10_000): Result {
  const results: Result[] = [];
  isInRepeatable = true;
  let end: ReturnType<typeof watchdog>;
  try {
    end = watchdog(() => results.push(work()) === 0, limitMs);
  } finally {
    isInRepeatable = false;
  }
  if (results.length > 0) return results[0] as Result;
  const interrupted = runningCall;
  runningCall = null;
  interrupted?.release();
  const isEndless = interrupted !== null && performance.now() - interrupted.sinceMs >= userCodeLimitMs;
  if (isEndless && (end === 'endless' || limitMs >= patientLimitMs))
    throw new UserCodeError(unfinishedCallText(interrupted.describe(), end === 'starved'));
  return runRepeatable(work, 5 * limitMs);
}

/** By then, a call that waits without computing is as good as endless. */
const patientLimitMs = 15_000;
