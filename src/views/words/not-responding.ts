/** What the user is told about a worker that does not answer its supervisor. */

export const notRespondingWord = 'not responding';

/** A worker that owes an answer for so long is not responding. */
export const notRespondingAfterMs = 3_000;

/** `isSuspended` says whether the system reports that a signal has stopped the process. */
export function notRespondingText(
  label: string,
  process: { readonly pid: number; readonly isSuspended: boolean },
): string {
  const { pid, isSuspended } = process;
  const cause = isSuspended
    ? `a signal from outside has suspended it. "kill -CONT ${pid}" resumes it`
    : `no answer for ${notRespondingAfterMs / 1_000} s. Process ${pid} may be at a breakpoint, or in a long step`;
  return `${label} is ${notRespondingWord}: ${cause}`;
}

export const respondsAgainText = (label: string): string => `${label} responds again`;
