/**
 * The replicated log as a service: what a program needs to be its client. This is the entry for `paxos-tui client`, the
 * library's client and `paxos-tui node`. A user's state machine enters through apps/custom.ts.
 */
export { otherValue, parseWords, quoteWord } from './apps/words.js';
export { createLogClient, stepLogClient } from './client/client.js';
export { withNodeNumbers } from './membership/membership.js';
export { endSessionCommand, startApp } from './state-machine.js';
