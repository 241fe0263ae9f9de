/**
 * Creates a node's machine (its step function) for the protocol that the cluster runs. This is the only shared file
 * that imports code of the individual protocols.
 */
import { createSingleDecreeMachine } from './single/machine.js';
import { createBroadcastMachine } from './broadcast/machine.js';
import { selectByPaxosProtocol } from './configuration.js';
import type { Machine, MachineOptions } from './machine-options.js';
import { createReplicaMachine } from './log/replica.js';

export const createMachine = (options: MachineOptions): Machine =>
  selectByPaxosProtocol(options.configuration, {
    decrees: () => createSingleDecreeMachine(options),
    log: (log) => createReplicaMachine(options, log),
    broadcast: (_log, multicast) => createBroadcastMachine(options, multicast),
  });
