/** Runs a user's code beside a dashboard or in a worker, where it must neither hang nor write to the terminal. */
import { format } from 'node:util';
import { watchdog } from './watchdog.js';

const printingMethods = ['log', 'info', 'debug', 'warn', 'error'] as const;

/** Works like `watchdog`, and hands what the code prints with `console` to `print`. */
export function runUserCode(
  step: () => boolean,
  limitMs: number,
  print: (line: string) => void,
): ReturnType<typeof watchdog> {
  const original = globalThis.console;
  const printParts = (...parts: unknown[]): void => print(format(...parts));
  globalThis.console = Object.assign(
    Object.create(original),
    Object.fromEntries(printingMethods.map((name) => [name, printParts])),
  );
  try {
    return watchdog(step, limitMs);
  } finally {
    globalThis.console = original;
  }
}
