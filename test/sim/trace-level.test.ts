/** The trace levels of a simulated log. A coarser level gives the same run with fewer records. */
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { createMachine } from '../../src/protocols/machines.js';
import { loadPreset } from '../../src/preset/load.js';
import { factsOf } from '../schema/facts-of.js';
import type { ProtocolEvent, TraceRecord } from '../../src/schema/trace.js';
import type { TraceLevel } from '../../src/schema/preset.js';
import { smallPresetOf } from '../../src/protocols/log/lab/schedule/small-copy.js';
import { runPreset, runWithRandomFaults } from '../../src/sim/seeds/run-seed.js';
import { createWorld, loopbackPace } from '../../src/sim/world/world.js';

const presetsFolder = fileURLToPath(new URL('../../presets', import.meta.url));

async function run(trace: TraceLevel): Promise<readonly TraceRecord[]> {
  const loaded = await loadPreset('replicas', { presetsFolder, overrides: ['storage=disk'] });
  if (!loaded.ok) throw new Error(loaded.reason);
  const records: TraceRecord[] = [];
  const onRecord = (record: TraceRecord): void => void records.push(record);
  const world = createWorld({
    preset: { ...loaded.preset, trace },
    seed: 3,
    pace: loopbackPace,
    onRecord,
    createMachine,
  });
  world.runUntil(() => false, { atMs: 3_000, events: 100_000 });
  return records.filter(({ node }) => node !== null);
}

const joined = (facts: readonly ProtocolEvent[]): string => JSON.stringify(facts);

test('`decisions` records all protocol events in order without gaps, and counts', async () => {
  const [steps, decisions] = [await run('steps'), await run('decisions')];
  expect(new Set(decisions.map(({ kind }) => kind))).toEqual(new Set(['facts', 'counts']));
  for (const node of new Set(steps.map((record) => record.node))) {
    const facts = steps.flatMap((record) =>
      record.kind === 'step' && record.node === node ? factsOf(record.input, record.effects, record.cutOff) : [],
    );
    const own = decisions.filter((record) => record.node === node);
    expect(joined(own.flatMap((record) => (record.kind === 'facts' ? record.facts : [])))).toBe(joined(facts));
    expect(own.map(({ sequence }) => sequence)).toEqual(own.map((_, index) => index));
  }
  const kinds = new Set(
    decisions.flatMap((record) => (record.kind === 'facts' ? record.facts : [])).map(({ type }) => type),
  );
  for (const kind of ['booted', 'promised', 'adopted', 'proposed', 'accepted', 'applied', 'configured'] as const) {
    expect(kinds).toContain(kind);
  }
});

test('`counters` records only counts', async () => {
  const records = await run('counters');
  expect(new Set(records.map(({ kind }) => kind))).toEqual(new Set(['counts']));
  expect(records.some((record) => record.kind === 'counts' && record.answered > 0 && record.syncs === 0)).toBe(true);
});

describe.each(['decisions', 'counters'] as const)('at `%s` a correct run meets its expectation', (trace) => {
  test.each(['replicas', 'multicast'])('%s, as written and under a random schedule', { tags: 'slow' }, async (name) => {
    const loaded = await loadPreset(name, { presetsFolder, overrides: [] });
    if (!loaded.ok) throw new Error(loaded.reason);
    const preset = { ...(name === 'replicas' ? smallPresetOf(loaded.preset) : loaded.preset), trace };
    for (const run of [runPreset, runWithRandomFaults]) {
      const { verdict, outcome } = run({ preset, seed: 1, createMachine, onRecord: () => {} });
      expect({ state: outcome.state, violations: verdict.violations }, outcome.text).toEqual({
        state: 'held',
        violations: [],
      });
    }
  });
});
