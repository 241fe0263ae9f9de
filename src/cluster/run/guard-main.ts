/**
 * The guard on Windows, with the arguments and input lines of guard.sh. The terminal is its standard output. It kills
 * nothing, since Windows itself ends the workers with the program that started them (system/guard-process.ts).
 */
import { rmSync } from 'node:fs';
import { basename, dirname, resolve } from 'node:path';
import { createInterface } from 'node:readline';

const [runtimeFolder = '', terminal] = process.argv.slice(2);
let restoresTerminal = terminal !== undefined;
let folder: string | null = null;

/**
 * The escape sequences that restore the terminal, as in guard.sh. They do not restore the console's input mode, which
 * Node.js changes in a way that PowerShell does not undo. docs/install.md names this limit.
 */
const leaveSequence =
  '\u001b[?2026l\u001b[?1000l\u001b[?1002l\u001b[?1003l\u001b[?1006l\u001b[?2004l\u001b[?7h\u001b[0m\u001b[?25h' +
  '\u001b[?1049h\u001b[9999;1H\n\u001b[?1049l';

const isRunFolder = (path: string): boolean =>
  dirname(path) === resolve(runtimeFolder) && /^run-./.test(basename(path));

function handleLine(line: string): void {
  const [, verb, word = ''] = /^(\w+) ?(.*)$/.exec(line) ?? [];
  if (verb === 'folder' && isRunFolder(resolve(word))) folder = resolve(word);
  if (verb === 'leave') restoresTerminal = false;
  if (verb === 'done') process.exit(0);
}

function cleanUp(): void {
  if (restoresTerminal) process.stdout.on('error', () => {}).write(leaveSequence);
  // A worker that is still exiting holds its files open.
  if (folder !== null) rmSync(folder, { recursive: true, force: true, maxRetries: 20, retryDelay: 50 });
}

for (const signal of ['SIGINT', 'SIGBREAK', 'SIGHUP'] as const) process.on(signal, () => {});
createInterface({ input: process.stdin }).on('line', handleLine).on('close', cleanUp).on('error', cleanUp);
