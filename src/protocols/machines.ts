/** The registry of machines (the step functions of nodes), for code that runs any protocol within one process. */
import type { ClusterLayout } from '../paxos/layout.js';
import type { CreateMachine } from '../paxos/machine-options.js';
import { createBroadcastMachine } from './broadcast/core/machine.js';
import { createSingleDecreeMachine } from './decrees/core/machine.js';
import { type Protocol, protocolOf } from './layouts.js';
import { hasCodeOf } from './log/core/apps/custom.js';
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

/** Whether this process has the code that a recording ran. It lacks a user's program, protocol or unloaded app. */
export const canRepeatSteps = (layout: ClusterLayout): boolean =>
  protocolOf(layout) in machineCreators && (layout.log === undefined || hasCodeOf(layout.log.app));
