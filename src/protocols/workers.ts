/**
 * The registry of what a worker process loads. Each core is imported only when it is needed, since the cores of the
 * other protocols would double the time that a worker takes to load.
 */
import type { CreateMachine, Machine, MachineOptions } from '../paxos/machine-options.js';
import { type Protocol, protocolOf } from './layouts.js';

const machineLoaders: { readonly [Name in Protocol]?: () => Promise<CreateMachine> } = {
  decrees: async () => (await import('./decrees/core/machine.js')).createSingleDecreeMachine,
  log: async () => (await import('./log/core/replica.js')).createReplicaMachine,
  broadcast: async () => (await import('./broadcast/core/machine.js')).createBroadcastMachine,
};

export async function loadMachine(options: MachineOptions): Promise<Machine> {
  const protocol = protocolOf(options.configuration);
  const load = machineLoaders[protocol];
  if (load === undefined) throw new RangeError(`no worker can run a node of the protocol "${protocol}"`);
  return (await load())(options);
}

/** The machine of a user's protocol needs more than `MachineOptions`: the user's file, and the node's clock. */
export const loadUserMachineCreator = async () => (await import('./own/worker/machine.js')).createUserMachine;
