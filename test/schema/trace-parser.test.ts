/** The parser of trace records: valid records survive a round trip, and invalid ones are refused with a reason. */
import * as fc from 'fast-check';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { decreeNumber, nodeId } from '../../src/paxos/ballot.js';
import { createMachine } from '../../src/protocols/machines.js';
import type { LogEffect } from '../../src/paxos/effect.js';
import { loadPreset } from '../../src/preset/load.js';
import { factsOf } from './facts-of.js';
import type { Preset } from '../../src/schema/preset.js';
import { parseTraceRecord } from '../../src/schema/parse/trace-parser.js';
import { recordingLine } from '../../src/schema/released-names.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import { runSingleDecreeSchedule } from '../../src/protocols/decrees/lab/schedule.js';
import { TraceScript } from '../checker/trace-script.js';
import { isFuzzing, testSeeds } from '../seeds.js';
import { anyMessage, anyPersist } from './arbitraries.js';

const slot = decreeNumber(4);
const ballot = { round: 3, node: nodeId(1) };
const operation = { session: 7, sequence: 2 };
const quorums = { phase1: 2, phase2: 2 };
const member = { node: nodeId(1), seat: nodeId(101), disk: '00000000000000ab' };
const logEffects: LogEffect[] = [
  { type: 'scout', ballot, from: slot },
  { type: 'adopted', ballot, from: slot, promises: [nodeId(0), nodeId(101)] },
  { type: 'leader-changed', ballot: null },
  { type: 'applied', decree: slot, digest: 1, history: 2 },
  { type: 'snapshot', decree: slot, digest: 1, history: 2, installed: true },
  { type: 'compacted', decree: slot },
  { type: 'configured', configuration: { number: 1, from: slot, members: [member], quorums } },
  { type: 'blocked', nodes: [nodeId(2)] },
  { type: 'chat-log', from: 0, lines: ['hello', ''] },
  { type: 'invoke', ...operation, operation: 'put a 1' },
  { type: 'respond', ...operation, result: 'ok' },
  { type: 'read-served', ...operation, index: slot },
];
const load = { type: 'load', operations: null, outstanding: 9, bytes: 64, readsPercent: 0 } as const;
const presetOfLog: Partial<Preset> = {
  configuration: {
    proposers: [],
    acceptors: [],
    learners: [],
    clients: [nodeId(3)],
    log: {
      members: [nodeId(0), nodeId(1), nodeId(2)],
      joiners: [],
      quorums,
      app: 'kv',
      window: 8,
      batchMax: 64,
      snapshotEvery: 100,
      skipSlot: null,
    },
  },
  clients: [{ node: nodeId(3), value: null, proposerIndex: 0, afterMs: 0, workload: load }],
  expect: { outcome: 'answered', withinMs: 1_000 },
  logFolder: 'logs',
  trace: 'decisions',
};

const presetsFolder = fileURLToPath(new URL('../../presets', import.meta.url));

test('every record of a simulated run is parsed unchanged', { tags: 'slow' }, async () => {
  const loaded = await loadPreset('run2', { presetsFolder, overrides: [] });
  if (!loaded.ok) throw new Error(loaded.reason);
  const records: TraceRecord[] = [];
  for (const seed of testSeeds(5)) {
    runSingleDecreeSchedule({ preset: loaded.preset, seed, createMachine, onRecord: (record) => records.push(record) });
  }
  if (!isFuzzing) expect(new Set(records.map(({ kind }) => kind)).size).toBeGreaterThanOrEqual(6);
  for (const record of records) {
    expect(parseTraceRecord(JSON.parse(recordingLine(record)))).toEqual({ ok: true, record });
  }
});

test('node names survive a round trip, and an older recording without names gets none', () => {
  const [run] = new TraceScript().records;
  if (run?.kind !== 'run') throw new Error('a trace without its run');
  const { configuration } = run.preset;
  const named = { ...run, preset: { ...run.preset, configuration: { ...configuration, names: ['Amy', 'Ben'] } } };
  expect(parseTraceRecord(JSON.parse(recordingLine(named)))).toEqual({ ok: true, record: named });
  expect(parseTraceRecord(JSON.parse(recordingLine(run)))).toEqual({ ok: true, record: run });
});

describe('records of a replicated log', () => {
  const envelope = { node: nodeId(1), incarnation: 1, sequence: 0, atMs: 1.5 };
  const read = (record: TraceRecord) => parseTraceRecord(JSON.parse(recordingLine(record)));

  test('every type of message survives a round trip', async () => {
    await fc.assert(
      fc.property(anyMessage, (message) => {
        const from = nodeId(2);
        const input = { type: 'message', from, message, disk: '00000000000000ab' } as const;
        const record: TraceRecord = { ...envelope, kind: 'step', input, effects: [], cause: null };
        expect(read(record)).toEqual({ ok: true, record });
      }),
    );
  });

  test('every type of disk record survives a round trip', async () => {
    await fc.assert(
      fc.property(anyPersist, (persisted) => {
        const effects = [{ type: 'persist', record: persisted }] as const;
        const input = { type: 'load', workload: null } as const;
        const record: TraceRecord = { ...envelope, kind: 'step', input, effects, cause: null };
        expect(read(record)).toEqual({ ok: true, record });
      }),
    );
  });

  test.each<LogEffect>(logEffects)('the effect $type survives a round trip', (effect) => {
    const input = { type: 'timer', timer: { type: 'lane-due', lane: 2 } } as const;
    const record: TraceRecord = { ...envelope, kind: 'step', input, effects: [effect], cause: null };
    expect(read(record)).toEqual({ ok: true, record });
    const facts: TraceRecord = { ...envelope, kind: 'facts', facts: factsOf(input, [effect]) };
    expect(read(facts)).toEqual({ ok: true, record: facts });
  });

  test('counts and the preset survive a round trip', () => {
    const totals = { steps: 3, received: 2, sent: 2, lost: 1, refused: 5, syncs: 1, invoked: 2, answered: 1 };
    const counts: TraceRecord = { ...envelope, kind: 'counts', ...totals, latencies: [{ us: 12, count: 3 }] };
    const asked: TraceRecord = { ...counts, workload: null };
    for (const record of [counts, asked]) expect(read(record)).toEqual({ ok: true, record });
    const [run] = new TraceScript().records;
    if (run?.kind !== 'run') throw new Error('a trace without its run');
    const preset: Preset = { ...run.preset, ...presetOfLog };
    expect(read({ ...run, preset })).toEqual({ ok: true, record: { ...run, preset } });
    const nobody = { ...preset, configuration: run.preset.configuration };
    expect(read({ ...run, preset: { ...nobody, configuration: { ...nobody.configuration, acceptors: [] } } })).toEqual({
      ok: false,
      reason: expect.stringMatching(/^preset\.configuration: the list "acceptors" is empty, but /),
    });
  });
});

describe('the parser refuses', () => {
  const script = new TraceScript();
  const step = script.prepares('1.0', 'x');

  test.each([
    ['a value that is not an object', 7, /^the record: expected /],
    ['an unknown kind', { ...step, kind: 'leap' }, /^kind: expected .*got "leap"$/],
    ['a node that is no number', { ...step, node: 'p0' }, /^node: expected number, got "p0"$/],
    ['a fractional node id', { ...step, node: 0.5 }, /^node: expected a whole number, got 0.5$/],
    ['a sequence below 0', { ...step, sequence: -1 }, /^sequence: expected >=0, got -1$/],
    ['an incarnation 0', { ...step, incarnation: 0 }, /^incarnation: /],
    ['a missing input', { ...step, input: undefined }, /^input: /],
    [
      'a message of no known type',
      { ...step, input: { type: 'message', from: 1, message: { type: 'nack' } } },
      /^input\.message\.type: /,
    ],
    [
      'a value that is no text',
      { ...step, effects: [{ type: 'submit', decree: 0, value: 55, proposer: 0 }] },
      /^effects\.0\.value: /,
    ],
    [
      'a value that is too long',
      { ...step, effects: [{ type: 'submit', decree: 0, value: 'x'.repeat(70_001), proposer: 0 }] },
      /^effects\.0\.value: /,
    ],
    [
      'a record of the supervisor with a node id',
      { kind: 'decree', node: 1, incarnation: 1, sequence: 0, atMs: 0, decree: 1 },
      /^node: expected null, got 1$/,
    ],
  ])('%s', (_, value, reason) => {
    const parsed = parseTraceRecord(value);
    expect(parsed).toEqual({ ok: false, reason: expect.stringMatching(reason) });
  });
});
