/** Describes an exception in a user's code as theirs: which function threw what, where, and on which input. */

/**
 * Returns a sentence such as `your apply() function threw an error: x is not defined (at counter.mjs:4, given the
 * command "add")`. `given` is null if the function has no input worth naming.
 */
export function userErrorText(userFunction: string, error: unknown, given: string | null): string {
  const place = placeOfError(error);
  const details = [...(place === null ? [] : [`at ${place}`]), ...(given === null ? [] : [given])].join(', ');
  return `your ${userFunction} threw an error: ${errorMessageOf(error)}${details === '' ? '' : ` (${details})`}`;
}

export const errorMessageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error));

/**
 * Returns the innermost place of the stack that lies in a file, such as `raft.mjs:12`. The folder is left out, so that
 * a recording is the same on every machine.
 */
export function placeOfError(error: unknown): string | null {
  const frames = error instanceof Error ? (error.stack ?? '').split('\n').filter((line) => /^ +at /.test(line)) : [];
  const frame = frames.find((line) => /:\d+:\d+\)?$/.test(line) && !/[( ]node:/.test(line));
  const [, file, line] = /([^/\\]+):(\d+):\d+\)?$/.exec(frame ?? '') ?? [];
  return file === undefined ? null : `${file.replaceAll('%20', ' ')}:${line}`;
}

/** A mistake in a user's code that ends the run. Unlike other exceptions, it is no internal error. */
export class UserCodeError extends Error {
  override readonly name = 'UserCodeError';
}

/** Goes by the name, since an error that comes from another thread has lost its class. */
export const isUserCodeError = (error: unknown): error is Error =>
  error instanceof Error && error.name === 'UserCodeError';
