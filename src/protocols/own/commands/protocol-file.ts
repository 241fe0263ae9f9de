/** Opens a protocol file for a run in the dashboard or on real processes. */
import type { LoadedRun } from '../../../cli/basics/run-to-start.js';
import type { CreateRunMonitor } from '../../../schema/run-monitor.js';
import { runUserCode as runGuarded } from '../../../system/user-code.js';
import { ProtocolMonitor } from '../check/protocol-monitor.js';
import { clientsOf } from '../core/client-requests.js';
import type { RunUserCode } from '../core/guarded-machine.js';
import { ownLayoutOf } from '../layout.js';
import { ownPresetOf } from '../preset/preset.js';
import { type LoadedProtocol, loadProtocol } from './load-protocol.js';
import { userCodeOf } from './user-code.js';

/** `name` is what the user typed, and `path` is where the file lies. `steps` is the path of a recording. */
export async function openProtocolFile(
  name: string,
  path: string,
  overrides: readonly string[],
  seed: number,
  steps?: string,
): Promise<LoadedRun> {
  const loaded = await loadProtocol(name, path);
  if (!loaded.ok) return loaded;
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
