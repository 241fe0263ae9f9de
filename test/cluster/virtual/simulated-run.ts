/** A seeded simulation whose nodes are killed, stopped, paused and restarted. In a broken one, a node decides wrongly. */
import { expect } from 'vitest';
import { paces } from '../../../src/faults/pace.js';
import type { Random } from '../../../src/faults/random.js';
import { allNodes } from '../../../src/paxos/configuration.js';
import type { Effect } from '../../../src/paxos/effect.js';
import type { Machine, MachineOptions } from '../../../src/paxos/machine-options.js';
import { loadPreset } from '../../../src/preset/load.js';
import { createMachine } from '../../../src/protocols/machines.js';
import type { TraceRecord } from '../../../src/schema/trace.js';
import { pick } from '../../../src/sim/schedules/faults.js';
import { answerRequest } from '../../../src/sim/simulated-session.js';
import { createWorld } from '../../../src/sim/world/world.js';

const workload = { type: 'load', operations: null, outstanding: 2, bytes: 16, readsPercent: 20 } as const;

export async function simulatedRun(random: Random) {
  const loaded = await loadPreset(pick(random, ['run3', 'replicas', 'replicas']), {
    presetsFolder: 'presets',
    overrides: [],
  });
  const { preset } = loaded.ok ? loaded : expect.fail(loaded.reason);
  const nodes = allNodes(preset.configuration);
  const records: TraceRecord[] = [];
  // One wrong decision, so that a single lost record can hide it.
  let decisionsLeft = pick(random, [Number.POSITIVE_INFINITY, random.between(2, preset.configuration.log ? 25 : 6)]);
  const withError = (effect: Effect): Effect => {
    if (effect.type === 'applied' && --decisionsLeft === 0) return { ...effect, digest: 1 };
    if (effect.type === 'decide' && !preset.configuration.log && --decisionsLeft === 0)
      return { ...effect, proposal: { ...effect.proposal, value: '茶' } };
    return effect;
  };
  const withBug = (options: MachineOptions): Machine => {
    const machine = createMachine(options);
    return { ...machine, step: (input) => machine.step(input).map(withError) };
  };
  const seed = random.next();
  const world = createWorld({
    preset,
    seed,
    pace: paces.normal,
    createMachine: withBug,
    onRecord: (each) => records.push(each),
  });
  const advance = () => world.runUntil(() => false, { atMs: world.nowMs() + random.between(1, 6_000), events: 1e6 });
  advance();
  answerRequest(world, preset, { type: 'load', client: null, workload });
  for (let round = 0; round < 6; round++) {
    const node = pick(random, nodes);
    const type = pick(random, ['kill', 'kill', 'stop', 'pause'] as const);
    advance();
    answerRequest(world, preset, { type, node });
    if (random.between(0, 2) > 0) advance();
    if (random.between(0, 4) === 0) continue;
    answerRequest(world, preset, type === 'pause' ? { type: 'resume', node } : { type: 'restart', node, wipe: false });
  }
  return { preset: { ...preset, ports: [] }, records };
}
