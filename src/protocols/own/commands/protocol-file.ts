/** Opens a protocol file for a run in the dashboard or on real processes. This is where the user's code is loaded. */
import { resolve } from 'node:path';
import type { LoadedRun } from '../../../cli/basics/run-to-start.js';
import { hashNumbers, seededRandom } from '../../../faults/random.js';
import { paces } from '../../../faults/pace.js';
import { errorMessageOf } from '../../../paxos/user-error.js';
import type { UserFile } from '../../../schema/control.js';
import type { CreateRunMonitor } from '../../../schema/run-monitor.js';
import type { CreateUserCode } from '../../../sim/monitored-world.js';
import { runUserCode as runGuarded } from '../../../system/user-code.js';
import { loadUserModule, userFileDigest } from '../../../system/user-module.js';
import { ProtocolMonitor } from '../check/protocol-monitor.js';
import { assumptionsOf } from '../core/assumptions.js';
import { createGuardedMachine, type RunUserCode } from '../core/guarded-machine.js';
import { clientOf } from '../core/protocol-machine.js';
import { protocolProblem, type UserProtocol } from '../core/user-protocol.js';
import { ownLayoutOf } from '../layout.js';
import { ownPresetOf } from '../preset/preset.js';

/** Node.js loads a module once, so a file keeps the digest that it had then. */
const digestsByPath = new Map<string, string>();

/** `name` is what the user typed, and `path` is where the file lies. The default `runUserCode` ends an endless step. */
export function openProtocolFile(
  name: string,
  path: string,
  overrides: readonly string[],
  seed: number,
  runUserCode: RunUserCode = runGuarded,
): LoadedRun {
  let protocol: UserProtocol;
  let file: UserFile;
  try {
    protocol = loadUserModule(path) as UserProtocol;
    file = { path: resolve(path), digest: userFileDigest(path) };
  } catch (error) {
    return { ok: false, reason: `${name}: ${errorMessageOf(error)}` };
  }
  if (file.digest !== (digestsByPath.get(file.path) ?? file.digest))
    return { ok: false, reason: `${name} has changed. Start paxos-tui again to run the new version` };
  digestsByPath.set(file.path, file.digest);
  const problem = protocolProblem(protocol);
  if (problem !== null) return { ok: false, reason: `${name}: ${problem}` };
  const made = ownPresetOf(name, ownLayoutOf(protocol.nodes, clientOf(protocol)), overrides, seed);
  if (!made.ok) return made;
  const { preset } = made;
  const createMonitor: CreateRunMonitor = (output) => new ProtocolMonitor(protocol, runUserCode, output);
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
