/**
 * The checker on simulated runs with all kinds of faults. It finds no violation in correct runs, in any order of the
 * records, and it catches broken nodes.
 */
import { fileURLToPath } from 'node:url';
import { beforeAll, describe, expect, test } from 'vitest';
import type { Effect, Input } from '../../src/paxos/effect.js';
import type { Machine, MachineOptions } from '../../src/paxos/machine-options.js';
import { createMachine } from '../../src/protocols/machines.js';
import type { PropertyName } from '../../src/checker/verdict/verdict.js';
import { hashNumbers, seededRandom } from '../../src/faults/random.js';
import { loadPreset } from '../../src/preset/load.js';
import type { Preset } from '../../src/schema/preset.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import { runSingleDecreeSchedule } from '../../src/protocols/decrees/lab/schedule.js';
import { testSeeds } from '../seeds.js';
import { interleave, loseTails } from './interleaving.js';
import { verdictOf } from './verdict-of.js';

const schedules = 10;
const presetsFolder = fileURLToPath(new URL('../../presets', import.meta.url));
const presets = new Map<string, Preset>();

beforeAll(async () => {
  for (const name of ['run', 'run2', 'run3', 'crash-phase-1']) {
    const loaded = await loadPreset(name, { presetsFolder, overrides: [] });
    if (!loaded.ok) throw new Error(loaded.reason);
    presets.set(name, loaded.preset);
  }
});

function simulate(name: string, seed: number, make = createMachine): TraceRecord[] {
  const preset = presets.get(name);
  if (preset === undefined) throw new Error(`no preset ${name}`);
  const records: TraceRecord[] = [];
  runSingleDecreeSchedule({ preset, seed, createMachine: make, onRecord: (record) => records.push(record) });
  return records;
}

/** This reason is expected if both the client and the proposer were killed before reporting a submission. */
const isLostWithBoth = /^the recording does not show whether a client submitted /;

describe.each(['run', 'run2', 'run3', 'crash-phase-1'])('random schedules of %s', (name) => {
  test('have no violation in time order, when reordered, or when kills lose the last records', { tags: 'slow' }, () => {
    for (const seed of testSeeds(schedules)) {
      const records = simulate(name, seed);
      const random = seededRandom(hashNumbers(seed, 1));
      const cut = loseTails(records, () => random.between(0, 6));
      for (const order of [records, interleave(records, (max) => random.between(0, max))]) {
        expect(verdictOf(order), `seed ${seed}`).toMatchObject({ state: 'holds', violations: [], pending: 0 });
      }
      const verdict = verdictOf(interleave(cut, (max) => random.between(0, max)));
      expect(verdict, `seed ${seed}`).toMatchObject({ violations: [], pending: 0 });
      expect(
        verdict.unknown.filter((reason) => !isLostWithBoth.test(reason)),
        `seed ${seed}`,
      ).toEqual([]);
    }
  });

  test('are unknown, never violated, if records are missing in the middle', { tags: 'slow' }, () => {
    for (const seed of testSeeds(schedules)) {
      const random = seededRandom(hashNumbers(seed, 2));
      const records = simulate(name, seed);
      const left = records.filter(({ kind }) => kind === 'run' || random.between(0, 49) > 0);
      const state = hasHole(left) ? 'unknown' : 'holds';
      expect(verdictOf(left), `seed ${seed}`).toMatchObject({ state, violations: [] });
    }
  });
});

/** Returns whether a record is missing although a later record of the same process is present. */
function hasHole(records: readonly TraceRecord[]): boolean {
  const next = new Map<string, number>();
  return records.some(({ node, incarnation, sequence }) => {
    const key = `${node} ${incarnation}`;
    const isHole = sequence !== (next.get(key) ?? 0);
    next.set(key, sequence + 1);
    return isHole;
  });
}

type Wrap = (machine: Machine, options: MachineOptions) => Machine;

const changed =
  (change: (input: Input, effects: Effect[]) => Effect[]): Wrap =>
  (machine) => ({ step: (input) => change(input, machine.step(input)) });

/** Broken nodes. `rule` describes the bug, and some schedule must show a violation of `property`. */
const brokenNodes: readonly { readonly rule: string; readonly property: PropertyName; readonly wrap: Wrap }[] = [
  {
    rule: 'an acceptor forgets everything when it restarts',
    property: 'safe-at',
    wrap: (machine) => ({ step: (input) => machine.step(input.type === 'boot' ? { ...input, recovered: [] } : input) }),
  },
  {
    rule: 'an acceptor persists nothing',
    property: 'promise-monotone',
    wrap: changed((_, effects) => effects.filter(({ type }) => type !== 'persist')),
  },
  {
    rule: 'an acceptor accepts what it should reject',
    property: 'accept-respects-promise',
    wrap: changed((input, effects) => {
      if (input.type !== 'message' || input.message.type !== 'accept') return effects;
      if (!effects.some((effect) => effect.type === 'send' && effect.message.type === 'rejected')) return effects;
      const { decree, proposal } = input.message;
      const vote = { type: 'accepted', decree, proposal } as const;
      return [
        { type: 'persist', record: vote },
        { type: 'send', to: [input.from], message: vote },
      ];
    }),
  },
  {
    rule: 'a proposer ignores the votes that promises report',
    property: 'safe-at',
    wrap: (machine) => ({
      step: (input) =>
        machine.step(
          input.type === 'message' && input.message.type === 'promise'
            ? { ...input, message: { ...input.message, accepted: null } }
            : input,
        ),
    }),
  },
  {
    rule: 'proposers and learners treat one vote as a quorum',
    property: 'learned-means-chosen',
    wrap: (machine, options) => {
      const { configuration, self } = options;
      if (configuration.acceptors.includes(self)) return machine;
      const [acceptor] = configuration.acceptors;
      if (acceptor === undefined) return machine;
      return createMachine({ ...options, configuration: { ...configuration, acceptors: [acceptor] } });
    },
  },
];

describe('broken nodes are caught', () => {
  test.each(brokenNodes)('$rule: $property', ({ property, wrap }) => {
    const make = (options: MachineOptions): Machine => wrap(createMachine(options), options);
    const found = new Set<PropertyName>();
    for (let seed = 1; seed <= 600 && !found.has(property); seed++) {
      for (const violation of verdictOf(simulate('run2', seed, make)).violations) found.add(violation.property);
    }
    expect([...found]).toContain(property);
  });
});
