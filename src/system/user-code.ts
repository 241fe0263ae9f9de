/** The one way to run a user's protocol, which must neither hang nor write to the terminal. */
import { captureConsole, type Print } from './user-console.js';
import { watchdog } from './watchdog.js';

/** Works like `watchdog`, and hands the lines that a step prints to `print`. */
export function runUserCode(step: () => boolean, limitMs: number, print: Print): ReturnType<typeof watchdog> {
  const release = captureConsole(print);
  try {
    return watchdog(step, limitMs);
  } finally {
    release();
  }
}
