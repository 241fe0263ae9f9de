/**
 * Creates a node's machine (its step function) for the protocol that the cluster runs. This is the only shared file
 * that imports code of the individual protocols.
 */
import { createSingleDecreeMachine } from './decrees/core/machine.js';
import { createBroadcastMachine } from './broadcast/core/machine.js';
import { selectByPaxosProtocol } from '../paxos/configuration.js';
import type { Machine, MachineOptions } from '../paxos/machine-options.js';
import { createReplicaMachine } from './log/core/replica.js';

export const createMachine = (options: MachineOptions): Machine =>
  selectByPaxosProtocol(options.configuration, {
    decrees: () => createSingleDecreeMachine(options),
    log: (log) => createReplicaMachine(options, log),
    broadcast: (_log, multicast) => createBroadcastMachine(options, multicast),
  });
