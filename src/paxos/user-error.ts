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

/** Under a test runner, errors may come from another realm, where `instanceof` fails. */
const isError = (error: unknown): error is Error =>
  error instanceof Error || Object.prototype.toString.call(error) === '[object Error]';

export const errorMessageOf = (error: unknown): string => (isError(error) ? error.message : String(error));

export const placeOfError = (error: unknown): string | null =>
  isError(error) ? placeOfStack(error.stack ?? '') : null;

/**
 * Returns the innermost place of the stack that lies in a file, such as `raft.mjs:12`. The folder is left out, so that
 * a recording is the same on every machine.
 */
export function placeOfStack(stack: string): string | null {
  const frames = stack.split('\n').filter((line) => /^ +at /.test(line));
  // A function that we have put in place of one of Node.js is no place of the user's.
  const frame = frames.find((line) => /:\d+:\d+\)?$/.test(line) && !/[( ]node:|refuseToExit/.test(line));
  const [, file, line] = /^ +at (?:async )?(?:[^/\\]*? \()?(.+):(\d+):\d+\)?$/.exec(frame ?? '') ?? [];
  return file === undefined ? null : `${fileNameOf(file)}:${line}`;
}

/** Returns the last part of a path or of a file's URL. */
export function fileNameOf(pathOrUrl: string): string {
  const name = pathOrUrl.replace(/^.*[/\\]/, '');
  return pathOrUrl.includes('file://') ? decodeURIComponent(name.replace(/%(?![\da-f]{2})/gi, '%25')) : name;
}

/** A mistake in a user's code that ends the run. Unlike other exceptions, it is no internal error. */
export class UserCodeError extends Error {
  override readonly name = 'UserCodeError';
}

/** Goes by the name, since an error that comes from another thread has lost its class. */
export const isUserCodeError = (error: unknown): error is Error =>
  error instanceof Error && error.name === 'UserCodeError';

/** No sensible step takes this long. */
export const userCodeLimitMs = 3_000;

/** `what` is, for example, `message() function of n1`. */
export type RunningCode = { readonly what: string; readonly given: string | null };

export const unfinishedCallText = ({ what, given }: RunningCode, isStarved: boolean): string =>
  `your ${what} did not return within ${userCodeLimitMs / 1000} s${given === null ? '' : ` (${given})`}. ` +
  `Look for an endless loop${isStarved ? ', unless the process was paused or this computer is very busy' : ''}`;
