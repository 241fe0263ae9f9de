/** The nodes and the monitor of a user's protocol in a simulation that somebody watches. */
import { paces } from '../../../faults/pace.js';
import { hashNumbers, seededRandom } from '../../../faults/random.js';
import type { Effect } from '../../../paxos/effect.js';
import type { Preset } from '../../../schema/preset.js';
import type { TraceRecord } from '../../../schema/trace.js';
import type { CreateUserCode } from '../../../sim/monitored-world.js';
import { ProtocolMonitor } from '../check/protocol-monitor.js';
import { assumptionsOf } from '../core/assumptions.js';
import { createGuardedMachine, type RunUserCode } from '../core/guarded-machine.js';
import { type ClientWait, createProtocolClient } from '../core/protocol-client.js';
import type { LoadedProtocol } from './load-protocol.js';

/** The part of another run with which a simulation begins. */
export type Beginning = { readonly records: readonly TraceRecord[]; readonly clientWaits: readonly ClientWait[] };

/** In the steps of `beginning`, a node reads the clock and the random numbers that it read there. */
export function userCodeOf(
  loaded: LoadedProtocol,
  { seed, pace }: Preset,
  runUserCode: RunUserCode,
  { records, clientWaits }: Beginning = { records: [], clientWaits: [] },
): CreateUserCode {
  const { protocol } = loaded;
  const steps = records.filter((record) => record.kind === 'step');
  return (output, virtualMs) => {
    const startCounts = new Map<number, number>();
    return {
      monitor: new ProtocolMonitor(protocol, runUserCode, output, loaded, steps.at(-1)?.atMs),
      assumptions: assumptionsOf(protocol),
      createMachine({ self }) {
        if (self >= protocol.nodes) return createProtocolClient(protocol, self, clientWaits);
        const start = (startCounts.get(self) ?? 0) + 1;
        startCounts.set(self, start);
        const random = seededRandom(hashNumbers(seed, 0x5eed, self, start));
        const recorded = steps.filter(({ node, incarnation }) => node === self && incarnation === start).values();
        let reading = readingOf([]);
        /** The clock of a real process, which a recording may have, does not begin at 0. */
        let offsetMs = 0;
        const host = {
          now() {
            const nowMs = Math.floor(virtualMs() / paces[pace].timeScale);
            if (reading.clockMs !== null) offsetMs = reading.clockMs - nowMs;
            return reading.clockMs ?? nowMs + offsetMs;
          },
          random() {
            // A recorded number takes the place of a seeded one, which may be the same and must not come again.
            const seeded = random.next() / 2 ** 32;
            return reading.randoms.next().value ?? seeded;
          },
        };
        const machine = createGuardedMachine(protocol, self, { host, runUserCode, stop: output.cutOff });
        return {
          step(input) {
            reading = readingOf(recorded.next().value?.effects ?? []);
            return machine.step(input);
          },
        };
      },
    };
  };
}

function readingOf(effects: readonly Effect[]): { clockMs: number | null; randoms: Iterator<number, undefined> } {
  const { clockMs = null, randoms = [] } = effects.find((effect) => effect.type === 'read') ?? {};
  return { clockMs, randoms: randoms.values() };
}
