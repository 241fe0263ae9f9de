/** The exit codes of the program. docs/commands.md explains them in a table. */
export const exitCodes = {
  /** The run went as its preset expects. For some presets, that means that nothing was decided. */
  success: 0,
  propertyViolated: 1,
  badInput: 2,
  notInTime: 3,
  verdictUnknown: 4,
  /**
   * Only `check` exits with this code. No property is violated, but the replay diverges from the recording, although
   * the same version of the program wrote the recording.
   */
  coreMismatch: 5,
  /** The program had an internal error. */
  fatalError: 70,
} as const;

export const clientExitCodes = { answered: 0, notInTime: 1, badInput: exitCodes.badInput } as const;
