/**
 * What only Node.js can tell about a user's code: the work that a call leaves behind, and a value's private fields.
 * The watch covers the whole thread, so `system/user-code.ts` sets it here for as long as it runs that code.
 */

/** Work that would go on after the call has returned, where no check sees it. */
export type EscapedWork = {
  readonly kind: 'timer' | 'callback' | 'promise' | 'I/O';
  /** The file and line that started it. */
  readonly place: string | null;
  /** The error and its line, if a promise of the call is rejected already. */
  readonly rejection: string | null;
};

export type UserCodeWatch = {
  /** In a check, which is an invariant or the goal, a failed `console.assert` throws. */
  beginCall(isCheck: boolean): void;
  /** Calls off the work that the call has started, and returns the first piece of it. */
  endCall(): EscapedWork | null;
  hasPrivateFields(value: object): boolean;
};

let watch: UserCodeWatch | null = null;

/** Returns the watch that was set before. */
export function setUserCodeWatch(next: UserCodeWatch | null): UserCodeWatch | null {
  const before = watch;
  watch = next;
  return before;
}

/** Runs `call`, which must start no work of ours. `onEscape` is called even if `call` throws. */
export function watchCall<Result>(call: () => Result, onEscape: (work: EscapedWork) => void, isCheck = false): Result {
  watch?.beginCall(isCheck);
  try {
    return call();
  } finally {
    const work = watch?.endCall() ?? null;
    if (work !== null) onEscape(work);
  }
}

export const hasPrivateFields = (value: object): boolean => watch?.hasPrivateFields(value) ?? false;

const deeds: { readonly [Kind in EscapedWork['kind']]: string } = {
  timer: 'set a timer of its own',
  callback: 'left a callback for later',
  promise: 'created a promise',
  'I/O': 'started asynchronous I/O',
};

/** `userFunction` is, for example, `start() function of n0`. */
export function escapedWorkText(
  userFunction: string,
  { kind, place, rejection }: EscapedWork,
  advice = 'the function must not be async, and must finish its work before it returns',
): string {
  const what = `${deeds[kind]}${place === null ? '' : ` (at ${place})`}`;
  const rejected = rejection === null ? '' : `, and ${rejectionText(rejection)}`;
  return `your ${userFunction} ${what}${rejected}; paxos-tui cannot see such work, so ${advice}`;
}

export const rejectionText = (rejection: string): string => `a promise of yours was rejected with ${rejection}`;
