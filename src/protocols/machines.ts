/** The registry of machines (the step functions of nodes), for code that runs any protocol within one process. */
import type { CreateMachine } from '../paxos/machine-options.js';
import { createBroadcastMachine } from './broadcast/core/machine.js';
import { createSingleDecreeMachine } from './decrees/core/machine.js';
import { type Protocol, protocolOf } from './layouts.js';
import { createReplicaMachine } from './log/core/replica.js';

const machineCreators: { readonly [Name in Protocol]?: CreateMachine } = {
  decrees: createSingleDecreeMachine,
  log: createReplicaMachine,
  broadcast: createBroadcastMachine,
};

export const createMachine: CreateMachine = (options) => {
  const create = machineCreators[protocolOf(options.configuration)];
  if (create === undefined)
    throw new RangeError('expected a cluster that runs the built-in Paxos, but this cluster runs user programs');
  return create(options);
};
