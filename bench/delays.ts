/**
 * Delays one type of message in a simulated log, and measures the virtual time to the answer of the next write.
 * Half of the seeds have three replicas, and half have five. `npm run bench -- delays [--seeds 100]`
 */
import { join } from 'node:path';
import { noFault } from '../src/faults/settings.js';
import type { LogMessage } from '../src/paxos/message.js';
import { loadPreset } from '../src/preset/load.js';
import { createMachine } from '../src/protocols/machines.js';
import type { Preset } from '../src/schema/preset.js';
import type { TraceRecord } from '../src/schema/trace.js';
import { createWorld, loopbackPace } from '../src/sim/world/world.js';
import { readOptions, wholeNumber } from './arguments.js';
import { median, print } from './figures.js';

type Case = { readonly type: LogMessage['type']; readonly hasLeader: boolean };

const cases: readonly Case[] = [
  { type: 'slot-accept', hasLeader: true },
  { type: 'slot-accepted', hasLeader: true },
  { type: 'pre-vote', hasLeader: false },
  { type: 'slot-prepare', hasLeader: false },
  { type: 'slot-promise', hasLeader: false },
];
const presetsFolder = join(process.argv[2] ?? '.', 'presets');
const seeds = wholeNumber('--seeds', readOptions({ seeds: '100' }).seeds);

async function idleLog(f: number): Promise<Preset> {
  const loaded = await loadPreset('replicas', { presetsFolder, overrides: [`f=${f}`, 'clients=[{}]'] });
  if (!loaded.ok) throw new Error(loaded.reason);
  return loaded.preset;
}

/** Returns infinity if there is no answer within ten minutes. */
function secondsToAnswer(idle: Preset, seed: number, { type, hasLeader }: Case, delayMs: number): number {
  const rules = [{ ...noFault, types: [type], delayMinMs: delayMs, delayMaxMs: delayMs }];
  let isAnswered = false;
  const onRecord = (record: TraceRecord): void => {
    isAnswered ||= record.kind === 'step' && record.effects.some((effect) => effect.type === 'respond');
  };
  const preset = hasLeader ? idle : { ...idle, rules };
  const world = createWorld({ preset, seed, onRecord, createMachine, pace: loopbackPace });
  const runUntil = (atMs: number): boolean =>
    world.runUntil(() => isAnswered, { atMs, events: Number.MAX_SAFE_INTEGER });
  if (hasLeader) {
    runUntil(1_000);
    world.setRules(rules);
  }
  const startMs = world.nowMs();
  for (const client of preset.configuration.clients) world.propose(client, 'put a 1', null);
  return runUntil(startMs + 600_000) ? (world.nowMs() - startMs) / 1_000 : Infinity;
}

const [three, five] = await Promise.all([idleLog(1), idleLog(2)]);
for (const each of cases) {
  for (const delayMs of [5_000, 15_000]) {
    const times = Array.from({ length: seeds }, (_, index) =>
      secondsToAnswer(index % 2 === 0 ? three : five, index + 1, each, delayMs),
    );
    print(
      `${each.type} delayed by ${delayMs / 1_000} s ${each.hasLeader ? 'after' : 'before'} the election: ` +
        `median ${median(times).toFixed(0)} s, slowest ${Math.max(...times).toFixed(0)} s`,
    );
  }
}
