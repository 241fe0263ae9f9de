/** Opens a protocol file for a run in the dashboard or on real processes. */
import type { LoadedRun } from '../../../cli/basics/run-to-start.js';
import { hashNumbers, seededRandom } from '../../../faults/random.js';
import { paces } from '../../../faults/pace.js';
import type { CreateRunMonitor } from '../../../schema/run-monitor.js';
import type { CreateUserCode } from '../../../sim/monitored-world.js';
import { runUserCode as runGuarded } from '../../../system/user-code.js';
import { ProtocolMonitor } from '../check/protocol-monitor.js';
import { assumptionsOf } from '../core/assumptions.js';
import { createGuardedMachine, type RunUserCode } from '../core/guarded-machine.js';
import { clientsOf } from '../core/client-requests.js';
import { ownLayoutOf } from '../layout.js';
import { ownPresetOf } from '../preset/preset.js';
import { type LoadedProtocol, loadProtocol } from './load-protocol.js';

/** `name` is what the user typed, and `path` is where the file lies. */
export async function openProtocolFile(
  name: string,
  path: string,
  overrides: readonly string[],
  seed: number,
): Promise<LoadedRun> {
  const loaded = await loadProtocol(name, path);
  return loaded.ok ? protocolRunOf(name, loaded, overrides, seed, runGuarded) : loaded;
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
  const createUserCode: CreateUserCode = (output, virtualMs) => {
    const startCounts = new Map<number, number>();
    const now = (): number => Math.floor(virtualMs() / paces[preset.pace].timeScale);
    return {
      monitor: createMonitor(output),
      assumptions: assumptionsOf(protocol),
      createMachine({ self }) {
        const start = (startCounts.get(self) ?? 0) + 1;
        startCounts.set(self, start);
        const random = seededRandom(hashNumbers(preset.seed, 0x5eed, self, start));
        const host = { now, random: () => random.next() / 2 ** 32 };
        return createGuardedMachine(protocol, self, { host, runUserCode, stop: output.cutOff });
      },
    };
  };
  return { ok: true, preset, userProtocol: { file, createMonitor, createUserCode } };
}
