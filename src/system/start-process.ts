/** Starts a child process, or finds out why the system refuses to. */
import type { ChildProcess } from 'node:child_process';
import { EventEmitter } from 'node:events';

/** Node.js tells at once that a start has failed, but the system's error only in a later tick. */
type Start<Child> =
  { readonly child: Child; readonly pid: number } | { readonly child: null; readonly failure: Promise<unknown> };

/** `start` calls `spawn`, or `execa` with `reject: false`. */
export function tryStart<Child extends Pick<ChildProcess, 'pid'>>(start: () => Child): Start<Child> {
  const { promise: failure, resolve: onError } = Promise.withResolvers<unknown>();
  try {
    const child = start();
    // An error that nothing listens to would end the whole program. execa listens by itself.
    if (child instanceof EventEmitter) child.on('error', onError);
    if (child.pid !== undefined) return { child, pid: child.pid };
    // execa puts the error into its result. The event of `spawn` comes before this.
    void Promise.resolve<object>(child).then((result) => setImmediate(onError, (result as Error).cause));
  } catch (error) {
    setImmediate(onError, error);
  }
  return { child: null, failure };
}
