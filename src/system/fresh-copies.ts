/** Serves work that needs a user's file as it was before its first run. The work yields whenever it wants a copy. */
import { watchOutsideReadings } from './outside-readings.js';
import { runUserCode } from './user-code.js';

type Watch = { readonly watchdog: typeof runUserCode; hasReadOutside(): boolean };

/** It gets null if the file cannot be loaded again. */
type Work<Protocol, Result> = Generator<void, Result, (Watch & { readonly protocol: Protocol }) | null>;

/** `globals` are the names that `globalThis` had before the file was first loaded. A copy does not see the others. */
export async function withFreshCopies<Protocol, Result>(
  work: Work<Protocol, Result>,
  globals: readonly string[],
  load: () => Promise<Protocol | null>,
): Promise<Result> {
  let next = work.next();
  while (next.done !== true) {
    const scope = openScope(globals);
    try {
      const protocol = await load();
      next = work.next(protocol === null ? null : { protocol, ...scope.watch() });
    } finally {
      scope.close();
    }
  }
  return next.value;
}

export function withFreshCopiesSync<Protocol, Result>(
  work: Work<Protocol, Result>,
  globals: readonly string[],
  load: () => Protocol | null,
): Result {
  let next = work.next();
  while (next.done !== true) {
    const scope = openScope(globals);
    try {
      const protocol = load();
      next = work.next(protocol === null ? null : { protocol, ...scope.watch() });
    } finally {
      scope.close();
    }
  }
  return next.value;
}

function openScope(globals: readonly string[]): { watch(): Watch; close(): void } {
  const added = Object.keys(globalThis)
    .filter((name) => !globals.includes(name))
    .map((name) => [name, Reflect.get(globalThis, name)] as const);
  for (const [name] of added) Reflect.deleteProperty(globalThis, name);
  const readings = watchOutsideReadings();
  return {
    watch() {
      let hasRead = false;
      const watched = (step: () => boolean) => (): boolean => {
        // Between two steps, the watchdog itself reads the clock.
        readings.take();
        const goesOn = step();
        hasRead ||= readings.take() !== null;
        return goesOn;
      };
      return {
        watchdog: (step, limitMs, print) => runUserCode(watched(step), limitMs, print),
        hasReadOutside: () => hasRead,
      };
    },
    close() {
      readings.close();
      for (const [name, value] of added) Reflect.set(globalThis, name, value);
    },
  };
}
