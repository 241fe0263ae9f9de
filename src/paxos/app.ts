/**
 * The app of a replicated log: a deterministic state machine. Every replica executes the same operations in slot order.
 */

export const appNames = ['kv', 'chat', 'bank', 'register'] as const;
/** All apps that a replica can run. `custom` is a user-written state machine; see log/apps/custom.ts. */
export const allAppNames = [...appNames, 'custom'] as const;
export type AppName = (typeof allAppNames)[number];

/**
 * An app. Operations and results are one line of text each, as a user types and reads them. An invalid operation never
 * throws. Its result says what is wrong.
 */
export type App<State> = {
  create(): State;
  /** Executes an operation. The result goes to the client. */
  execute(state: State, operation: string): string;
  /**
   * Fast path of `execute`: executes the operation `text.slice(start, end)` without copying it. The text contains only
   * printable ASCII characters and no double quote (`isAsciiWithoutQuotes`). Returns null if the operation needs
   * `execute`. The state may keep slices of `text` until the next `save`, which copies them.
   */
  executeSlice?(state: State, text: string, start: number, end: number): string | null;
  /** Whether the operation only reads, so that it needs no slot. */
  isRead(operation: string): boolean;
  read(state: State, operation: string): string;
  /** Serializes the state. Equal states give equal texts on every machine. */
  save(state: State): string;
  /** Restores a saved state. Throws an Error for a text that `save` did not write. */
  load(text: string): State;
  /** The lines of a chat, which the replica also writes to a file for the user. Lines are only ever appended. */
  chatLines?(state: State): readonly string[];
};
