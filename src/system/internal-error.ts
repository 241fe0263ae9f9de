/** Describes a bug of ours: in one line, or with its stack if the variable PAXOS_TUI_STACK is set. */
export function internalErrorText(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  if (process.env.PAXOS_TUI_STACK !== undefined) return error.stack ?? error.message;
  return `${error.message.replaceAll(/\s*\n\s*/g, ' ')} (set PAXOS_TUI_STACK=1 to see where)`;
}
