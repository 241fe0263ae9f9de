/** The one way to run a user's protocol, which must not hang, write to the terminal or leave work behind. */
import { setUserCodeWatch, type UserCodeWatch } from '../paxos/user-code-watch.js';
import { beginCall, endCall, watchForEscapes } from './escaped-work.js';
import { inspectForPrivateFields } from './private-fields.js';
import { captureConsole, type Print } from './user-console.js';
import { watchdog } from './watchdog.js';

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
