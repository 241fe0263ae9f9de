/** Keeps what a user's code prints away from the terminal. */
import { Console } from 'node:console';
import { runInThisContext } from 'node:vm';
import { replaceValues } from './replace-property.js';

export type Print = (line: string) => void;

/** The code may keep `console.log` in a variable. So there is one console, which follows the capture of the moment. */
let capture: Print | null = null;
let userConsole: Console | null = null;

/** Under Jest we run in a realm of our own, and a file that Node.js has loaded runs in this one. */
const mainRealm: typeof globalThis = runInThisContext('globalThis');

/** Hands each line to `print` that is written to `console` or to the standard streams, until the result is called. */
export function captureConsole(print: Print): () => void {
  const outer = capture;
  const stream = { write } as NodeJS.WriteStream;
  userConsole ??= new Console({ stdout: stream, stderr: stream, colorMode: false, ignoreErrors: false });
  capture = print;
  const restorers = [
    replaceValues(globalThis, { console: userConsole }),
    replaceValues(mainRealm, { console: userConsole }),
    replaceValues(process.stdout, { write }),
    replaceValues(process.stderr, { write }),
    replaceValues(process, { exit: refuseToExit }),
  ];
  return () => {
    capture = outer;
    for (const restore of restorers) restore();
  };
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
