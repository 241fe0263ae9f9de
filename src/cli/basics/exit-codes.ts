/** The exit codes of the program. docs/commands.md explains them in a table. */
export const exitCodes = {
  /** The run had the outcome that its preset expects. For some presets, the expected outcome is "no decision". */
  success: 0,
  propertyViolated: 1,
  badInput: 2,
  notInTime: 3,
  verdictUnknown: 4,
  /**
   * Only for `check`. No property is violated, but replaying the recording through the same version of our Paxos code
   * gave different results.
   */
  coreMismatch: 5,
  /** The program had an internal error. */
  fatalError: 70,
} as const;

export const clientExitCodes = { answered: 0, notInTime: 1, badInput: exitCodes.badInput } as const;
