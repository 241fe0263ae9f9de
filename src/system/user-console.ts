/** Keeps what a user's code prints away from the terminal. */
import nodeConsole, { Console } from 'node:console';
import { format, getCallSites } from 'node:util';
import { runInThisContext } from 'node:vm';
import { replaceValues } from './replace-property.js';

export type Print = (line: string) => void;

/** The code may keep `console.log` in a variable. So there is one console, which follows the capture of the moment. */
let capture: Print | null = null;
let userConsole: Console | null = null;
let doAssertsThrow = false;

/** Says whether a failed `console.assert` throws, as `assert` does. It holds at most until the capture ends. */
export function setAssertsThrow(doThrow: boolean): void {
  doAssertsThrow = doThrow;
}

/** Under Jest we run in a realm of our own, and a file that Node.js has loaded runs in this one. */
const mainRealm: typeof globalThis = runInThisContext('globalThis');

/** Hands each line to `print` that is written to `console` or to the standard streams, until the result is called. */
export function captureConsole(print: Print): () => void {
  const outer = capture;
  const stream = { write } as NodeJS.WriteStream;
  userConsole ??= new Console({ stdout: stream, stderr: stream, colorMode: false, ignoreErrors: false });
  userConsole.warn = warn;
  capture = print;
  const restorers = [
    replaceValues(nodeConsole, { warn }),
    replaceValues(globalThis, { console: userConsole }),
    replaceValues(mainRealm, { console: userConsole }),
    replaceValues(process.stdout, { write }),
    replaceValues(process.stderr, { write }),
    replaceValues(process, { exit: refuseToExit }),
  ];
  return () => {
    capture = outer;
    doAssertsThrow = false;
    for (const restore of restorers) restore();
  };
}

/**
 * A failed `assert` of a console calls its `warn`, and nothing else in the console does. So this also sees an `assert`
 * that was imported from `node:console`.
 */
function warn(...parts: readonly unknown[]): void {
  if (doAssertsThrow && getCallSites(2, { sourceMap: false })[1]?.scriptName.startsWith('node:internal/console/')) {
    const error = Object.assign(new Error(format(...parts)), { name: 'AssertionError' });
    Error.captureStackTrace(error, warn);
    throw error;
  }
  userConsole?.error(format(...parts));
}

function write(chunk: string | Uint8Array): boolean {
  // The program that uses the library calls its own code, which has kept our console.
  if (capture === null) return process.stdout.write === write || process.stdout.write(chunk);
  const text = typeof chunk === 'string' ? chunk : Buffer.from(chunk).toString();
  for (const line of text.replace(/\r?\n$/, '').split('\n')) capture(line);
  return true;
}

function refuseToExit(): never {
  throw new Error('process.exit() would end paxos-tui; throw an error instead');
}
