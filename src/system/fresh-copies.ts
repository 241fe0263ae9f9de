/** Serves work that needs a user's file as it was before its first run. The work yields whenever it wants a copy. */
import { watchOutsideReadings } from './outside-readings.js';
import { runUserCode } from './user-code.js';

type Watch = { readonly watchdog: typeof runUserCode; hasReadOutside(): boolean };

/** It gets null if the file cannot be loaded again. */
type Work<Protocol, Result> = Generator<void, Result, (Watch & { readonly protocol: Protocol }) | null>;

export const globalNames = (): readonly string[] => Object.getOwnPropertyNames(globalThis);

/** `globals` are the `globalNames` from before the file was first loaded. A copy does not see the others. */
export async function withFreshCopies<Protocol, Result>(
  work: Work<Protocol, Result>,
  globals: readonly string[],
  load: () => Promise<Protocol | null>,
): Promise<Result> {
  let next = work.next();
  while (next.done !== true) {
    using scope = new DisposableStack();
    const watch = watchCopy(globals, scope);
    const protocol = await load();
    next = work.next(protocol === null ? null : { protocol, ...watch });
  }
  return next.value;
}

export function withFreshCopiesSync<Protocol, Result>(
  work: Work<Protocol, Result>,
  globals: readonly string[],
  load: (scope: DisposableStack) => Protocol | null,
): Result {
  let next = work.next();
  while (next.done !== true) {
    using scope = new DisposableStack();
    const watch = watchCopy(globals, scope);
    const protocol = load(scope);
    next = work.next(protocol === null ? null : { protocol, ...watch });
  }
  return next.value;
}

/** Until `scope` ends, hides the globals that earlier copies have added, and watches for outside readings. */
function watchCopy(globals: readonly string[], scope: DisposableStack): Watch {
  for (const name of Object.keys(globalThis).filter((each) => !globals.includes(each))) {
    const added = Object.getOwnPropertyDescriptor(globalThis, name) ?? {};
    Reflect.deleteProperty(globalThis, name);
    scope.defer(() => void Reflect.defineProperty(globalThis, name, added));
  }
  const readings = watchOutsideReadings();
  scope.defer(readings.close);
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
}
