/** The atomic broadcast as a service. This is the entry for the course's scripts and the library's client. */
export { createBroadcastMachine } from './machine.js';
export { valueLengthMax } from './timing.js';
