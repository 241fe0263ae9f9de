/**
 * The app of a replicated log: a deterministic state machine. Every replica executes the same operations in slot order.
 */

export const appNames = ['kv', 'chat', 'bank', 'register'] as const;
/** All apps that a replica can run. `custom` is a user-written state machine; see log/core/apps/custom.ts. */
export const allAppNames = [...appNames, 'custom'] as const;
export type AppName = (typeof allAppNames)[number];

/**
 * The state machine that the replicas run. Operations and results are one line of human-readable text each. For an
 * invalid operation, an app returns an error text instead of throwing.
 */
export type App<State> = {
  create(): State;
  /** Executes an operation. The result goes to the client. */
  execute(state: State, operation: string): string;
  /**
   * An optional fast path that executes the operation `text.slice(start, end)`. Returns null to fall back to `execute`.
   * The caller guarantees that `text` is printable ASCII without double quotes.
   *
   * In V8, a stored substring keeps all of `text` in memory, and `text` can be large. An app that stores substrings
   * must replace them with copies in its next `save`.
   */
  executeSlice?(state: State, text: string, start: number, end: number): string | null;
  /** Whether the operation only reads, so that it needs no slot. */
  isRead(operation: string): boolean;
  read(state: State, operation: string): string;
  /** Serializes the state. Equal states give equal texts on every machine. */
  save(state: State): string;
  /** Restores a state from the output of `save`. Throws an Error for any other text. */
  load(text: string): State;
  /**
   * For a chat app, returns the messages so far. The replica also writes them to a file for the user. The list is
   * append-only.
   */
  chatLines?(state: State): readonly string[];
};
