/** A fault means the same at the `:` prompt and in a preset, and what was typed can be saved and read again. */
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { type NetworkFaults, singleEffectRules } from '../../src/faults/grammar/fault.js';
import { faultsAfter, isNetworkChange } from '../../src/faults/grammar/network-change.js';
import { checkPreset } from '../../src/preset/check.js';
import { timedFaultsOf } from '../../src/preset/write-faults.js';
import { createMachine } from '../../src/protocols/machines.js';
import { parseTraceRecord } from '../../src/schema/parse/trace-parser.js';
import type { Preset } from '../../src/schema/preset.js';
import { recordingLine } from '../../src/schema/released-names.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import { runPreset } from '../../src/sim/seeds/run-seed.js';
import { networkFaultSettings } from '../../src/tui/state/faults-in-force.js';
import { TraceScript } from '../checker/trace-script.js';
import { FaultyRun } from '../tui/faulty-run.js';

const decrees = { nodes: { proposers: 2, acceptors: 3, learners: 1 }, clients: [{ value: '55' }] };
const log = { f: 1, clients: [{ lanes: [['put a 1']] }] };
const broadcast = { ...decrees, values: 2, clients: [{ count: 1 }], transport: { type: 'multicast' } };

const check = (data: object) =>
  checkPreset({ data: { title: 'Faults', teaches: 'One language', ...data }, locationOf: () => 'mine' }, 'mine', 1);

function presetWith(data: object): Preset {
  const result = check(data);
  if (!result.ok) throw new Error(result.reason);
  return result.preset;
}

const timed = (commands: readonly string[]) => commands.map((text) => ({ at: '0s', do: text }));

const networkAtEnd = (preset: Preset): NetworkFaults =>
  preset.events
    .map(({ action }) => action)
    .filter(isNetworkChange)
    .reduce<NetworkFaults>((faults, change) => faultsAfter(change, faults), preset);

/** The effects in force, whatever their order. */
const effectsOf = ({ rules, groups }: NetworkFaults) => ({
  rules: singleEffectRules(rules)
    .map((rule) => JSON.stringify(rule))
    .sort(),
  groups,
});

function typeAll(preset: Preset, commands: readonly string[]): FaultyRun {
  const run = new FaultyRun(new TraceScript(preset));
  for (const command of commands) if (run.command(command).state.overlay !== null) run.press('esc');
  return run;
}

const networkCommands = [
  ...['loss 20', 'loss 0', 'loss 30% a2', 'loss 20% acceptors -> learners of accepted', 'loss 50% p0 -> a2'],
  ...['delay 80-120ms', 'delay 1.5s a2 -> all', 'delay 0', 'duplicate 20% acceptors -> learners', 'reorder 30%'],
  ...['burst 5% leave 50% p0', 'cut a2', 'cut p0 -> a2', 'cut p0 -> acceptors', 'cut all', 'mend a2', 'mend p0 -> a2'],
  ...['mend all', 'hold promises', 'hold a2 -> p0', 'hold nothing', 'partition p0 a2 | p1 a3', 'heal'],
];
const withRule = { ...decrees, rules: [{ loss: '10%', delay: '5ms' }] };

test('any commands about the network leave the same faults at the prompt and in a preset', {
  tags: 'slow',
}, async () => {
  await fc.assert(
    fc.property(fc.array(fc.constantFrom(...networkCommands), { maxLength: 6 }), (commands) => {
      const typed = networkFaultSettings(typeAll(presetWith(withRule), commands).facts);
      const planned = networkAtEnd(presetWith({ ...withRule, faults: timed(commands) }));
      expect([planned.rules, planned.groups]).toEqual([typed.rules, typed.groups]);
    }),
    { numRuns: 150 },
  );
});

test('whatever was typed or undone is saved as faults that lead to the same network', { tags: 'slow' }, async () => {
  const command = fc.oneof(fc.constantFrom(...networkCommands), fc.constant('undo'));
  await fc.assert(
    fc.property(fc.array(command, { maxLength: 10 }), (commands) => {
      const preset = presetWith(withRule);
      const run = typeAll(preset, commands);
      const faults = timedFaultsOf(
        run.requests.map((request, atMs) => ({ atMs, request })),
        preset,
      );
      const saved = networkAtEnd(presetWith({ ...withRule, faults }));
      expect(effectsOf(saved)).toEqual(effectsOf(networkFaultSettings(run.facts)));
    }),
    { numRuns: 200 },
  );
});

test.each([
  ...['kill a2', 'crash a2', 'stop acceptors', 'pause all', 'wipe a2', 'restart proposers wiped', 'lie acceptors'],
  'crash a2 torn accept 2',
])('"%s" stands for the same actions at the prompt and in a preset', (command) => {
  const { events } = presetWith({ ...decrees, faults: timed([command]) });
  expect(events.length).toBeGreaterThan(0);
  expect(events.map(({ action }) => action)).toEqual(typeAll(presetWith(decrees), [command]).requests);
});

test('each typed fault is saved as one line', () => {
  const preset = presetWith(decrees);
  const typed = ['delay 80-120ms', 'loss 20%', 'duplicate 20% acceptors -> l5', 'cut a3', 'kill a2', 'wipe a2'];
  const { requests } = typeAll(preset, typed);
  const deeds = [...requests, { type: 'release' } as const].map((request) => ({ atMs: 5, request }));
  expect(timedFaultsOf(deeds, preset)).toEqual([...typed, 'release all'].map((text) => ({ at: '5ms', do: text })));
});

test.each([
  ['cut', 'a2'],
  ['crash', 'a2'],
  ['wipe', 'a2'],
  ['kill', 'acceptors'],
  ['delay', '80-120ms'],
  ['duplicate', '20%'],
  ['loss', '20% acceptors -> learners'],
  ['hold', 'promise a2 -> p0'],
])('the first word may be the key: { %s: %s }', (key, words) => {
  expect(presetWith({ ...decrees, faults: [{ at: '0s', [key]: words }] }).events).toEqual(
    presetWith({ ...decrees, faults: timed([`${key} ${words}`]) }).events,
  );
});

test('a rule takes a role and a range', () => {
  const { rules } = presetWith({ ...decrees, rules: [{ from: 'acceptors', to: 'all', delay: '80-120ms' }] });
  expect(rules).toMatchObject([2, 3, 4].map((from) => ({ from, to: null, delayMinMs: 80, delayMaxMs: 120 })));
});

test('the keys "heal" and "mend" leave the loss on a link alone', () => {
  const faults = [{ cut: 'p0 -> 2' }, { partition: '0 | 1' }, { mend: '0 -> 2' }, { heal: true }];
  const rules = [{ from: 0, to: 2, loss: '50%' }];
  const preset = presetWith({ ...decrees, rules, faults: faults.map((fault) => ({ at: '1s', ...fault })) });
  expect(networkAtEnd(preset)).toEqual({ rules: preset.rules, groups: [] });
});

test.each([
  ['los 20%', '"los" is not a fault or a request; did you mean loss?'],
  ['undo', '"undo" is not a fault'],
  ['kill n7', 'there is no node n7. Valid names: p0 to p1'],
  ['kill replicas', 'this run has no replicas'],
  ['loss 120%', 'a loss must be from 0 to 100%'],
  ['hold of promis', 'there is no message type "promis"; did you mean promise?'],
  ['delay 120-80ms', 'write a delay as 100ms or 80-120ms'],
  ['crash a2 torn promise', 'a2 never gets promise messages'],
  ['lie c6', 'c6 is a client and keeps nothing on disk'],
])('"%s" is refused', (command, sentence) => {
  expect(check({ ...decrees, faults: timed([command]) })).toEqual({
    ok: false,
    reason: expect.stringContaining(`mine: faults[0].do: ${sentence}`),
  });
});

test.each([
  [{ cut: 'a0 -> 2' }, 'cut: there is no node a0. Valid names: p0 to p1'],
  [{ lie: 'c6' }, 'lie: c6 is a client and keeps nothing on disk'],
])('the shorthand %j is refused like its command', (fault, sentence) => {
  expect(check({ ...decrees, faults: [{ at: '1s', ...fault }] })).toEqual({
    ok: false,
    reason: expect.stringContaining(`mine: faults[0].${sentence}`),
  });
});

test.each(['r1 torn p2a', { node: 'r1', point: 'torn-persist', on: 'p2a' }])(
  'a saved preset may name a message as recordings do: %j',
  (crash) => {
    expect(presetWith({ ...log, crashes: [crash] }).crashes).toMatchObject([{ node: 1, on: 'slot-accept' }]);
    expect(presetWith({ ...log, faults: [{ at: '1s', crash }] }).events).toMatchObject([
      { action: { crash: { on: 'slot-accept' } } },
    ]);
  },
);

describe.each([
  ['one decree', decrees, 'a2'],
  ['a log', log, 'r1'],
  ['a broadcast', broadcast, 'a1'],
])('in a simulation of %s', (_name, cluster, node) => {
  const faults = [
    ...timed(['hold accept', 'delay 1-2ms', `cut ${node} -> clients`, 'burst 1% of promise']),
    ...['hold nothing', 'release all', `mend ${node} -> clients`, 'heal'].map((text) => ({ at: '900ms', do: text })),
  ];
  const records: TraceRecord[] = [];
  const preset = presetWith({ ...cluster, faults });
  const { outcome } = runPreset({ preset, seed: 1, createMachine, onRecord: (record) => void records.push(record) });

  test('held messages arrive when they are released, and the work is done', () => {
    const held = records.find((record) => record.kind === 'fate' && record.fate === 'held');
    const isHeld = (key: unknown): boolean =>
      JSON.stringify(key) === JSON.stringify(held?.kind === 'fate' && held.message);
    const arrival = records.find((record) => record.kind === 'step' && isHeld(record.cause));
    expect(arrival?.atMs).toBeGreaterThanOrEqual(900);
    expect(outcome.state).toBe('held');
  });

  test('the recording keeps the faults', () => {
    const [run] = records;
    expect(run && parseTraceRecord(JSON.parse(recordingLine(run)))).toMatchObject({
      record: { preset: { events: preset.events } },
    });
  });
});
