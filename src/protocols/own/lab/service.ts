/** What the library needs to simulate a user's protocol. */
export { protocolProblem, requestsOf, type UserProtocol } from '../core/user-protocol.js';
export { noFaults } from './protocol-faults.js';
export { runOneSeed, searchModes, searchSeeds } from './search.js';
