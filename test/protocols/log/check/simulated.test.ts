/**
 * The checker on random schedules of replicated logs with all kinds of faults. It must never report a violation, at
 * either trace level or with the records reordered.
 */
// @module-tag slow
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import type { PropertyName } from '../../../../src/checker/verdict/verdict.js';
import { hashNumbers, seededRandom } from '../../../../src/faults/random.js';
import type { Effect, Input } from '../../../../src/paxos/effect.js';
import type { Machine, MachineOptions } from '../../../../src/paxos/machine-options.js';
import { createMachine } from '../../../../src/protocols/machines.js';
import { loadPreset } from '../../../../src/preset/load.js';
import type { Preset } from '../../../../src/schema/preset.js';
import type { TraceRecord } from '../../../../src/schema/trace.js';
import { runLogSchedule } from '../../../../src/protocols/log/lab/schedule/log-schedule.js';
import { smallPresetOf } from '../../../../src/protocols/log/lab/schedule/small-copy.js';
import { interleave, loseTails } from '../../../checker/interleaving.js';
import { verdictOf } from '../../../checker/verdict-of.js';
import { testSeeds } from '../../../seeds.js';
import { factsIn } from './log-script.js';

const schedules = 4;
const presetsFolder = fileURLToPath(new URL('../../../../presets', import.meta.url));

async function load(name: string): Promise<Preset> {
  const loaded = await loadPreset(name, { presetsFolder, overrides: [] });
  if (!loaded.ok) throw new Error(loaded.reason);
  return smallPresetOf(loaded.preset);
}

function simulate(preset: Preset, seed: number, make = createMachine): readonly TraceRecord[] {
  const records: TraceRecord[] = [];
  const onRecord = (record: TraceRecord): void => {
    records.push(record);
  };
  runLogSchedule({ preset, seed, createMachine: make, onRecord });
  return records;
}

function ended(records: readonly TraceRecord[]): readonly TraceRecord[] {
  const sequence = records.filter(({ node }) => node === null).length;
  const atMs = records.at(-1)?.atMs ?? 0;
  return [...records, { kind: 'end', node: null, incarnation: 1, sequence, atMs, reason: 'over' }];
}

/** Expected reasons for an unknown verdict, when killed nodes lost all records of a vote, an answer or a call. */
const isLost = /cannot be checked|the recording does not show|may be missing votes from|may be a false alarm/;

describe.each(['replicas', 'bank', 'join', 'reconfigure', 'message-loss'])('random schedules of %s', (name) => {
  test('have no violation at both levels, when reordered, or when kills lose the last records', async () => {
    const preset = await load(name);
    for (const seed of testSeeds(schedules)) {
      const records = simulate(preset, seed);
      const random = seededRandom(hashNumbers(seed, 1));
      if (records.length > 50_000) continue; // Interleaving this many records takes minutes.
      const mixed = interleave(records, (max) => random.between(0, max));
      for (const told of [records, mixed, factsIn(records), factsIn(mixed)]) {
        expect(verdictOf(ended(told)), `seed ${seed}`).toMatchObject({ state: 'holds', violations: [], pending: 0 });
      }
      const cut = loseTails(records, () => random.between(0, 6));
      for (const told of [cut, factsIn(cut)]) {
        const { violations, unknown } = verdictOf(ended(told));
        expect(violations, `seed ${seed}`).toEqual([]);
        expect(
          unknown.filter((reason) => !isLost.test(reason)),
          `seed ${seed}`,
        ).toEqual([]);
      }
    }
  });
});

type Wrap = (machine: Machine) => Machine;

const changed =
  (change: (input: Input, effects: Effect[]) => Effect[]): Wrap =>
  (machine) => ({ step: (input) => change(input, machine.step(input)) });

/** Broken nodes. `rule` describes the bug, and some schedule must show a violation of `property`. */
const brokenNodes: readonly { readonly rule: string; readonly property: PropertyName; readonly wrap: Wrap }[] = [
  {
    rule: 'a restarted replica forgets everything except the members',
    property: 'promise-monotone',
    wrap: (machine) => ({
      step: (input) =>
        machine.step(
          input.type === 'boot'
            ? { ...input, recovered: input.recovered.filter(({ type }) => type === 'log-members') }
            : input,
        ),
    }),
  },
  {
    rule: 'an acceptor does not persist its votes',
    property: 'accept-respects-promise',
    wrap: changed((_, effects) =>
      effects.filter((effect) => effect.type !== 'persist' || effect.record.type !== 'log-accepted'),
    ),
  },
  {
    rule: 'a leader ignores the votes that promises report',
    property: 'safe-at',
    wrap: (machine) => ({
      step: (input) =>
        machine.step(
          input.type === 'message' && input.message.type === 'slot-promise'
            ? { ...input, message: { ...input.message, pvalues: [] } }
            : input,
        ),
    }),
  },
  {
    rule: 'a leader counts each vote once for every member',
    property: 'learned-means-chosen',
    wrap: (machine) => ({
      step: (input) => {
        if (input.type !== 'message' || input.message.type !== 'slot-accepted') return machine.step(input);
        return voters.flatMap((from) => machine.step({ ...input, ...from }));
      },
    }),
  },
  {
    rule: 'a client gets a wrong result',
    property: 'executed-once',
    wrap: changed((_, effects) =>
      effects.map((effect) => (effect.type === 'respond' ? { ...effect, result: `${effect.result}!` } : effect)),
    ),
  },
];

/** The initial members with their disks, collected from the first boot of each. */
let voters: { from: MachineOptions['self']; disk: string }[] = [];

describe('broken nodes are caught', () => {
  test.each(brokenNodes)('$rule: $property', async ({ property, wrap }) => {
    const preset = await load('replicas');
    const found = new Set<PropertyName>();
    for (let seed = 1; seed <= 150 && !found.has(property); seed++) {
      voters = [];
      const make = (options: MachineOptions): Machine => {
        const machine = wrap(createMachine(options));
        return {
          step: (input) => {
            if (input.type === 'boot' && input.disk !== undefined && input.incarnation === 1) {
              if (preset.configuration.log?.members.includes(options.self) === true) {
                voters.push({ from: options.self, disk: input.disk });
              }
            }
            return machine.step(input);
          },
        };
      };
      for (const violation of verdictOf(ended(brokenRun(preset, seed, make))).violations) found.add(violation.property);
    }
    expect([...found]).toContain(property);
  });
});

/** Returns the records of a broken run. They may end early, since impossible input can fail a node's assertion. */
function brokenRun(preset: Preset, seed: number, make: (options: MachineOptions) => Machine): readonly TraceRecord[] {
  const records: TraceRecord[] = [];
  const onRecord = (record: TraceRecord): void => {
    records.push(record);
  };
  try {
    runLogSchedule({ preset, seed, createMachine: make, onRecord });
  } catch (error) {
    if (!(error instanceof Error)) throw error;
  }
  return records;
}
