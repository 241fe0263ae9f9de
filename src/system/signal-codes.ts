/**
 * Exit codes after a signal. By convention, the code is 128 plus the number of the signal. SIGPIPE means that the
 * reader of the program's output has exited.
 */
export const signalExitCodes = { SIGHUP: 129, SIGINT: 130, SIGPIPE: 141, SIGTERM: 143 } as const;
export type EndingSignal = keyof typeof signalExitCodes;
