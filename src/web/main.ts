/** The web page: runs the command line in its address, and afterwards the home screen. */
import { exitCodes } from '../cli/basics/exit-codes.js';
import { addressOf, runAddress } from './address.js';
import { browserInstallation } from './in-browser.js';
import { openTerminal } from './terminal.js';

const terminal = openTerminal();
const installation = { ...browserInstallation(), putInAddress, onLeave };
let shownAddress = location.hash;

function putInAddress(words: readonly string[]): string | null {
  const written = addressOf(words);
  if (!written.ok) return written.reason;
  location.replace(written.value);
  shownAddress = location.hash;
  return null;
}

/** An address still fits if its run begins again, unless `:save preset` has put the played run into it. */
function onLeave(isSameTarget: boolean): void {
  if (!isSameTarget || shownAddress !== address) putInAddress([]);
}

addEventListener('error', ({ error }) => process.emit('uncaughtException', error));
addEventListener('unhandledrejection', ({ reason, promise }) => process.emit('unhandledRejection', reason, promise));
addEventListener('hashchange', () => {
  if (location.hash !== shownAddress) process.emit('SIGTERM');
});

let address = shownAddress;
for (;;) {
  const code = await runAddress(address, installation);
  await terminal.waitUntilRead();
  if (location.hash !== shownAddress) {
    terminal.hideNotices();
    address = location.hash;
  } else {
    const hasFailed = code === exitCodes.badInput || code === exitCodes.fatalError;
    // A home screen that fails would fail again.
    if (hasFailed && address === '') break;
    // An address that failed stays, so that it can be corrected.
    if (!hasFailed && location.hash !== '') location.hash = '';
    address = '';
  }
  shownAddress = location.hash;
}
