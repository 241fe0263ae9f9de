/**
 * Entry point of the package. src/library/paxos-tui.d.ts describes its exports. Importing the package starts nothing.
 */
import { fileURLToPath } from 'node:url';
import { unsupportedNodeText } from './system/node-version.js';
import { connectClient } from './library/client.js';
import { startOwnedCluster } from './library/cluster/start-cluster.js';
import type * as Library from './library/paxos-tui.js';
import { PaxosError } from './library/paxos-error.js';
import { simulatePreset } from './library/simulate.js';

const refusal = unsupportedNodeText();
if (refusal !== null) throw new Error(refusal);

const packageFolder = fileURLToPath(new URL('..', import.meta.url));
const presetsFolder = fileURLToPath(new URL('../presets', import.meta.url));
const copyPath = fileURLToPath(new URL('../dist/protocol-copy.cjs', import.meta.url));

const connect: typeof Library.connect = (options = {}) => connectClient(options, presetsFolder);
const simulate: typeof Library.simulate = (options: unknown) =>
  // Only the caller's types know the classes of the user's nodes.
  simulatePreset(options as Library.SimulateOptions, presetsFolder, copyPath) as Library.Run<never>;
const startCluster: typeof Library.startCluster = (options = {}) => startOwnedCluster(options, packageFolder);

export { connect, PaxosError, simulate, startCluster };
