/** Starts a child process, or finds out why the system refuses to. */
import type { ChildProcess } from 'node:child_process';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';

/** Node.js tells at once that a start has failed, but the system's error only in a later tick. */
type Start<Child> =
  { readonly child: Child; readonly pid: number } | { readonly child: null; readonly failure: Promise<unknown> };

/** `start` calls `spawn`, or `execa` with `reject: false`. */
export function tryStart<Child extends Pick<ChildProcess, 'pid'>>(start: () => Child): Start<Child> {
  const { promise: failure, resolve: onError } = Promise.withResolvers<unknown>();
  // An error that nothing listens to would end the whole program, and execa misses a second failed kill in one tick.
  // This channel hands us the process, whoever makes it.
  const listen = (created: unknown): void => void (created as { process: ChildProcess }).process.on('error', onError);
  subscribe('child_process', listen);
  try {
    const child = start();
    if (child.pid !== undefined) return { child, pid: child.pid };
    // Some errors are no event: `spawn` throws them, and execa puts them into its result. An event comes first.
    void Promise.resolve<object>(child).then((result) => setImmediate(onError, (result as Error).cause));
  } catch (error) {
    setImmediate(onError, error);
  } finally {
    unsubscribe('child_process', listen);
  }
  return { child: null, failure };
}
