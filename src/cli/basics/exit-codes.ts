/** The exit codes of the program. docs/commands.md explains them in a table. */
export const exitCodes = {
  /** The run went as its preset expects, even if the preset expects that nothing is decided. */
  success: 0,
  propertyViolated: 1,
  badInput: 2,
  notInTime: 3,
  verdictUnknown: 4,
  /**
   * Used only by `check`: replaying a recording gave different steps, although this same version of the program
   * recorded it. No property is violated.
   */
  coreMismatch: 5,
  /** The program had an internal error. */
  fatalError: 70,
} as const;

export const clientExitCodes = { answered: 0, notInTime: 1, badInput: exitCodes.badInput } as const;
