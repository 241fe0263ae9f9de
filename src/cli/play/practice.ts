/** `tour practice`: simulates the runs from which its questions come. */
import { type Random, seededRandom } from '../../faults/random.js';
import type { NodeId } from '../../paxos/ballot.js';
import { loadPreset, type PresetsLocation } from '../../preset/load.js';
import { createMachine } from '../../protocols/machines.js';
import type { Preset } from '../../schema/preset.js';
import type { TraceRecord } from '../../schema/trace.js';
import { endNode, isUp, restartNode } from '../../sim/world/nodes.js';
import { createWorld, simulatedPace } from '../../sim/world/world.js';
import { type Practice, type PracticeRun, selectPractice } from '../../views/quiz/practice.js';
import { hasEffect } from '../../views/trace/step.js';
import { decisionUnitOf } from '../../paxos/configuration.js';

const duelSettings = [
  'nodes.proposers=3',
  'clients=[{value: tea, proposer: 0}, {value: milk, proposer: 1}, {value: juice, proposer: 2}]',
  'rules=[{types: [prepare, accept], delay: 1ms-60ms}, {types: [accept], loss: 55%}, {types: [accepted], loss: 30%}]',
];

const logSettings = [
  'batch=1',
  'clients=[{lanes: [[put A $number], [put B $number]], times: 4}, {lanes: [[put C $number]], times: 4}]',
  'rules=[{types: [accept, accepted], loss: 30%}]',
];

export async function createPractice(seed: number, location: PresetsLocation): Promise<Practice> {
  const load = async (name: string, overrides: readonly string[]): Promise<Preset> => {
    const loaded = await loadPreset(name, { ...location, overrides: [...overrides, 'pace=full', `seed=${seed}`] });
    if (!loaded.ok) throw new Error(loaded.reason);
    return loaded.preset;
  };
  const presets = { decrees: await load('duel', duelSettings), log: await load('replicas', logSettings) };
  const random = seededRandom(seed);
  return selectPractice(seed, random, (of) => simulate(presets[of], random));
}

const limits = { atMs: 8_000, events: 1_500 };
const crashOdds = { decree: 2, slot: 4 };
const downMs = 900;

/** Now and then, a node crashes just after it has proposed. That leaves votes behind for the next ballot to find. */
function simulate(preset: Preset, random: Random): PracticeRun {
  const records: TraceRecord[] = [];
  const unit = decisionUnitOf(preset.configuration);
  let isOver = false;
  const crash = (node: NodeId): void => {
    if (!isUp(world.nodes, node)) return;
    endNode(world.nodes, node, 'kill', false);
    world.schedule(world.nowMs() + downMs, () => restartNode(world.nodes, node, false, false));
  };
  const onRecord = (record: TraceRecord): void => {
    records.push(record);
    isOver ||= unit === 'decree' && record.kind === 'step' && hasEffect(record, 'decide');
    if (record.kind === 'step' && hasEffect(record, 'propose') && random.between(1, crashOdds[unit]) === 1)
      world.schedule(world.nowMs() + random.between(1, 20), () => crash(record.node));
  };
  const world = createWorld({ preset, seed: random.next(), createMachine, pace: simulatedPace('full'), onRecord });
  world.runUntil(() => isOver, limits);
  return { preset, records };
}
