/** A promise that a user's file drops while it loads must not pass for an internal error, which ends the program. */
import { setImmediate } from 'node:timers/promises';
import { errorMessageOf, placeOfError } from '../../paxos/user-error.js';

/** Loads may overlap. The program's own listeners are set aside while any of them goes on. */
const loads = new Set<{ rejection: string | null }>();
let listenersSetAside: readonly NodeJS.UnhandledRejectionListener[] = [];

/** `rejection` is the first error, with its line, that nothing has caught by the end of `load`. */
export async function withUnhandledRejection<Result>(
  load: () => Promise<Result>,
): Promise<{ readonly result: Result; readonly rejection: string | null }> {
  const seen: { rejection: string | null } = { rejection: null };
  if (loads.size === 0) {
    listenersSetAside = process.listeners('unhandledRejection');
    for (const listener of listenersSetAside) process.off('unhandledRejection', listener);
    process.on('unhandledRejection', noteRejection);
  }
  loads.add(seen);
  try {
    // Node.js reports a rejection only when no microtask is left.
    const result = await load().finally(() => setImmediate());
    return { result, rejection: seen.rejection };
  } finally {
    loads.delete(seen);
    if (loads.size === 0) {
      process.off('unhandledRejection', noteRejection);
      for (const listener of listenersSetAside) process.on('unhandledRejection', listener);
    }
  }
}

function noteRejection(error: unknown): void {
  const place = placeOfError(error);
  for (const seen of loads) seen.rejection ??= `${errorMessageOf(error)}${place === null ? '' : ` (at ${place})`}`;
}
