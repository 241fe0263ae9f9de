/** The closing lines of a run that has missed its outcome name a node that does not respond. */
import { expect, test } from 'vitest';
import { defaultOptions } from '../../src/cli/basics/run-options.js';
import { watchSession } from '../../src/cli/output/watch.js';
import { noReasonFoundText } from '../../src/checker/expectation.js';
import { nodeId } from '../../src/paxos/ballot.js';
import { createMachine } from '../../src/protocols/machines.js';
import type { RecordListener } from '../../src/schema/session.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import { runPreset } from '../../src/sim/seeds/run-seed.js';
import { presetNamed } from '../sim/judged.js';

const a1 = nodeId(1);

test('a node that is not responding is the reason, until it answers again', async () => {
  const preset = await presetNamed('run');
  const all: TraceRecord[] = [];
  runPreset({ preset, seed: 1, createMachine, onRecord: (record) => all.push(record) });
  const firstPromise = all.findIndex((record) => record.node === a1 && JSON.stringify(record).includes('"prepare"'));
  const records = all.slice(0, firstPromise);
  let listener: RecordListener = () => {};
  const subscribe = (given: RecordListener) => {
    listener = given;
    return () => {};
  };
  const watch = watchSession({ subscribe }, defaultOptions, { isCutShort: false, isSilent: true }, () => {});
  const atMs = records.at(-1)?.atMs ?? 0;
  const sequence = records.filter(({ node }) => node === null).length;
  const note = { kind: 'note', node: null, incarnation: 1, atMs, level: 'warning', text: 'silent' } as const;
  listener([...records, { ...note, sequence, notResponding: a1 }]);
  expect(watch.result(preset.expect.withinMs).stuck).toBe('a1 is not responding');
  listener([{ ...note, sequence: sequence + 1, notResponding: a1, withdraws: note.text }]);
  expect(watch.result(preset.expect.withinMs).stuck).toBe(noReasonFoundText);
});
