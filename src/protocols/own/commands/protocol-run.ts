/** Makes a run for the dashboard or for real processes of a protocol file that this thread has loaded. */
import type { ProtocolFileToOpen } from '../../../cli/basics/installation.js';
import type { LoadedRun } from '../../../cli/basics/run-to-start.js';
import type { CreateRunMonitor } from '../../../schema/run-monitor.js';
import { runUserCode as runGuarded } from '../../../system/user-code.js';
import { ProtocolMonitor } from '../check/protocol-monitor.js';
import { clientsOf } from '../core/client-requests.js';
import type { RunUserCode } from '../core/guarded-machine.js';
import { ownLayoutOf } from '../layout.js';
import { ownPresetOf } from '../preset/preset.js';
import type { LoadedProtocol } from './load-protocol.js';
import { userCodeOf } from './user-code.js';

export async function runOfFile(
  { name, overrides, seed, steps }: ProtocolFileToOpen,
  loaded: LoadedProtocol,
): Promise<LoadedRun> {
  if (steps === undefined) return protocolRunOf(name, loaded, overrides, seed, runGuarded);
  return (await import('./shown-steps.js')).takeStepsToShow(name, loaded, steps);
}

export function protocolRunOf(
  name: string,
  loaded: LoadedProtocol,
  overrides: readonly string[],
  seed: number,
  runUserCode: RunUserCode,
): LoadedRun {
  const { protocol, file } = loaded;
  const made = ownPresetOf(name, ownLayoutOf(protocol.nodes, clientsOf(protocol)), overrides, seed);
  if (!made.ok) return made;
  const { preset } = made;
  const createMonitor: CreateRunMonitor = (output) => new ProtocolMonitor(protocol, runUserCode, output, loaded);
  const createUserCode = userCodeOf(loaded, preset, runUserCode);
  return { ok: true, preset, userProtocol: { file, createMonitor, createUserCode } };
}
