/** Waits with a deadline. A wait that fails says what it waited for, and what it saw instead. */
import { clearTimeout, setTimeout } from 'node:timers';
import { setTimeout as delay } from 'node:timers/promises';

/** Only what hangs takes so long, even on a busy machine. */
export const deadlineMs = 60_000;
const seenCharactersMax = 4_000;

type Wait = {
  /** Completes the sentence "waited for …". */
  readonly wanted: string;
  readonly seen: () => unknown;
  readonly withinMs?: number;
};

/** Settles as `promise` does, or rejects at the deadline. */
export function within<Value>(promise: Promise<Value>, { wanted, seen, withinMs = deadlineMs }: Wait): Promise<Value> {
  // Made here, so that its stack shows the test that waits.
  const error = new Error();
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => {
      error.message = `waited ${withinMs / 1000} s for ${wanted}, and saw:\n${endOf(seen())}`;
      reject(error);
    }, withinMs).unref();
    promise.then(resolve, reject).finally(() => clearTimeout(timer));
  });
}

export const exitOf = <Exit>(exit: Promise<Exit>, name: string, seen: () => unknown): Promise<Exit> =>
  within(exit, { wanted: `the end of ${name}`, seen });

/** Polls until `holds` returns true. This is for what sends no event, such as a file or another's process. */
export async function until(holds: () => boolean, wait: Wait & { readonly everyMs?: number }): Promise<void> {
  let isOver = false;
  const poll = async (): Promise<void> => {
    while (!isOver && !holds()) await delay(wait.everyMs ?? 20);
  };
  await within(poll(), wait).finally(() => {
    isOver = true;
  });
}

export function endOf(seen: unknown): string {
  const text = typeof seen === 'string' ? seen : (JSON.stringify(seen) ?? '');
  return text.length > seenCharactersMax ? `…${text.slice(-seenCharactersMax)}` : text || '(nothing)';
}
