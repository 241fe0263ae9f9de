/**
 * Compares the fast checks with the schemas from which they are created. A randomly mutated record must pass a fast
 * check if and only if the schema accepts it and returns it unchanged.
 */
import { isDeepStrictEqual } from 'node:util';
import * as fc from 'fast-check';
import * as v from 'valibot';
import { expect, test } from 'vitest';
import { createMachine } from '../../src/protocols/machines.js';
import { faultRules } from '../../src/schema/parse/fault-shapes.js';
import { compileValidator } from '../../src/schema/parse/quick-check.js';
import { traceRecordSchema } from '../../src/schema/parse/trace-parser.js';
import { recordingLine } from '../../src/schema/released-names.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import { runWithRandomFaults } from '../../src/sim/seeds/run-seed.js';
import { repeatTest } from '../repeats.js';
import { presetNamed, verdictAlone } from '../sim/judged.js';

const isAsItIs = compileValidator(traceRecordSchema);

type Json = null | boolean | number | string | Json[] | { [name: string]: Json };

/** Returns one sample record for each combination of `kind` and `type` fields in these runs, parsed from its JSON. */
async function differentRecords(names: readonly string[]): Promise<readonly Json[]> {
  const found = new Map<string, Json>();
  const onRecord = (record: TraceRecord): void => {
    if (record.kind === 'run') return; // It occurs once in a file, so it needs no fast check.
    const text = recordingLine(record);
    const types = [...text.matchAll(/"(?:kind|type)":"([^"]+)"/g)].map(([, type]) => type);
    found.set([...new Set(types)].join(' '), JSON.parse(text));
  };
  for (const name of names) {
    const preset = await presetNamed(name);
    for (const seed of [1, 2]) runWithRandomFaults({ preset, seed, createMachine, onRecord }, verdictAlone);
  }
  return [...found.values()];
}

const presets = ['run2', 'replicas', 'reconfigure', 'multicast-loss'];

/** Returns the paths at which a value can be changed: each field and each item. */
function placesIn(value: Json, place: readonly string[] = []): readonly (readonly string[])[] {
  if (typeof value !== 'object' || value === null) return [place];
  return [place, ...Object.entries(value).flatMap(([name, part]) => placesIn(part as Json, [...place, name]))];
}

type Change = { readonly type: 'put' | 'add'; readonly value: Json } | { readonly type: 'remove' };

function changed(value: Json, [name, ...rest]: readonly string[], change: Change): Json {
  if (name === undefined) {
    if (change.type === 'put') return change.value;
    if (typeof value !== 'object' || value === null || Array.isArray(value)) return value;
    return change.type === 'add' ? { ...value, more: change.value } : {};
  }
  const copy = structuredClone(value) as { [name: string]: Json };
  if (rest.length === 0 && change.type === 'remove') {
    if (Array.isArray(copy)) copy.splice(Number(name), 1);
    else delete copy[name];
  } else copy[name] = changed(copy[name] as Json, rest, change);
  return copy as Json;
}

const anyValue = fc.constantFrom<Json[]>(
  ...[
    null,
    true,
    0,
    1,
    -1,
    0.5,
    7,
    0xffff_ffff,
    2 ** 32,
    2 ** 53,
    '',
    'x',
    '00000000000000ab',
    'accepted',
    [],
    [1],
    {},
  ],
);
const anyChange = fc.oneof(
  fc.record({ type: fc.constantFrom('put' as const, 'put' as const, 'add' as const), value: anyValue }),
  fc.constant<Change>({ type: 'remove' }),
);

repeatTest(presets)('the records of simulated runs of %s pass the fast check', async (name) => {
  const records = await differentRecords([name]);
  expect(records.length).toBeGreaterThan(25);
  const slow = records.filter((record) => !isAsItIs(record));
  // Planned crashes are exempt: the simulator adds a field for the node, and the schema strips that field.
  expect(slow.filter((record) => !JSON.stringify(record).includes('"crash-planned"'))).toEqual([]);
});

test('a changed record passes the fast check exactly if the schema returns it unchanged', {
  tags: 'slow',
}, async () => {
  const records = await differentRecords(presets);
  expect(records.length).toBeGreaterThan(100);
  const counts = { yes: 0, no: 0 };
  const anyRecord = fc
    .constantFrom(...records)
    .chain((record) =>
      fc.record({ record: fc.constant(record), place: fc.constantFrom(...placesIn(record)), change: anyChange }),
    );
  await fc.assert(
    fc.property(anyRecord, ({ record, place, change }) => {
      const value = changed(record, place, change);
      const parsed = v.safeParse(traceRecordSchema, value);
      const expected = parsed.success && isDeepStrictEqual(parsed.output, value);
      counts[expected ? 'yes' : 'no']++;
      expect(isAsItIs(value)).toBe(expected);
    }),
    { numRuns: 5_000 },
  );
  expect(Math.min(counts.yes, counts.no)).toBeGreaterThan(500);
});

test('the fast check refuses a value to which the schema would add defaults', () => {
  const rule = { from: null, to: 1, types: null, lossRatio: 0, duplicateRatio: 0, delayMinMs: 0, delayMaxMs: 0 };
  const whole = { ...rule, reorderRatio: 0, burst: null, isHeld: false };
  const isWhole = compileValidator(faultRules);
  expect([isWhole([whole]), isWhole([rule]), isWhole([{ ...whole, from: 2 ** 32 }])]).toEqual([true, false, false]);
});
