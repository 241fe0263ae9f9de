/** The one way to run a user's protocol, which must not hang, write to the terminal or leave work behind. */
import { setUserCodeWatch, type UserCodeWatch } from '../paxos/user-code-watch.js';
import { callWatched, silenceExit } from './call-watch.js';
import { beginCall, endCall, watchForEscapes } from './escaped-work.js';
import type { OutsideReadings } from './outside-readings.js';
import { inspectForPrivateFields } from './private-fields.js';
import { captureConsole, type Print, setAssertsThrow } from './user-console.js';
import { watchdog } from './watchdog.js';

const watch: UserCodeWatch = {
  beginCall(isCheck) {
    setAssertsThrow(isCheck);
    beginCall();
  },
  endCall() {
    setAssertsThrow(false);
    return endCall();
  },
  hasPrivateFields: inspectForPrivateFields,
};

type End = ReturnType<typeof watchdog>;

/** Works like `watchdog`, and hands the lines that a step prints to `print`. */
export const runUserCode = (step: () => boolean, limitMs: number, print: Print): End =>
  confined(print, () => watchdog(step, limitMs));

/** Gives a `runUserCode` that notes whether the code has read the real clock or real randomness. */
export function watchedForReadings(readings: OutsideReadings): { watchdog: typeof runUserCode; hasRead(): boolean } {
  let hasRead = false;
  const watched = (step: () => boolean) => (): boolean => {
    // Between two steps, the watchdog itself reads the clock.
    readings.take();
    const goesOn = step();
    hasRead ||= readings.take() !== null;
    return goesOn;
  };
  return { watchdog: (step, limitMs, print) => runUserCode(watched(step), limitMs, print), hasRead: () => hasRead };
}

/** A node that takes no more steps than these is spared the thread of `callWatched`. */
let timeoutsLeft = 100;

/** For a worker process, which takes one step at a time. A timeout for each would start a thread for each. */
export function runUserStep(step: () => boolean, limitMs: number, print: Print, onEndless?: () => void): End {
  if (onEndless === undefined || timeoutsLeft-- > 0) return runUserCode(step, limitMs, print);
  return confined(print, (release) => {
    const endProcess = (): void => {
      release();
      silenceExit();
      onEndless();
    };
    while (callWatched(step, endProcess));
    return 'done';
  });
}

function confined(print: Print, run: (releaseConsole: () => void) => End): End {
  const release = captureConsole(print);
  const endWatch = watchForEscapes();
  const outerWatch = setUserCodeWatch(watch);
  try {
    return run(release);
  } finally {
    setUserCodeWatch(outerWatch);
    endWatch();
    release();
  }
}
