/** A live run is stopped at its first violation. Its closing lines agree with the log, which goes on until the nodes end. */
import { expect, test } from 'vitest';
import { defaultOptions } from '../../src/cli/basics/run-options.js';
import { watchSession } from '../../src/cli/output/watch.js';
import { allNodes } from '../../src/paxos/configuration.js';
import { createMachine } from '../../src/protocols/machines.js';
import type { RecordListener } from '../../src/schema/session.js';
import { createEndRecord, type ProcessEvent, type TraceRecord } from '../../src/schema/trace.js';
import { withBugs } from '../../src/sim/gallery/broken-versions.js';
import { runPreset } from '../../src/sim/seeds/run-seed.js';
import { hasEffect } from '../../src/views/trace/step.js';
import { presetNamed } from '../sim/judged.js';

/** The outcome of a run whose shutdown begins at the wrong proposal, and whose nodes end after so many decisions. */
async function outcomeAfter(decisionCount: number) {
  const preset = withBugs(await presetNamed('run3'), ['skips-prepare']);
  const all: TraceRecord[] = [];
  runPreset({ preset, seed: 1, createMachine, onRecord: (record) => all.push(record) });
  const after = (type: 'propose' | 'decide'): readonly number[] =>
    all.flatMap((record, index) => (record.kind === 'step' && hasEffect(record, type) ? [index + 1] : []));
  const [stop, end] = [after('propose')[0], after('decide')[decisionCount - 1]];
  const [early, late] = [all.slice(0, stop), all.slice(stop, end)];
  let sequence = early.filter(({ node }) => node === null).length;
  const ofAllNodes = (event: ProcessEvent, atMs = 0): readonly TraceRecord[] =>
    allNodes(preset.configuration).map((subject) => {
      const header = { node: null, incarnation: 1, sequence: sequence++, atMs } as const;
      return { ...header, kind: 'process', subject, subjectIncarnation: 1, event };
    });
  const exit = { type: 'exited', code: 0, signal: null, expected: true, crashPoint: null, stderrTail: '' } as const;
  const records = [
    ...early.map((record) => (record.kind === 'run' ? { ...record, url: 'ws://127.0.0.1:1' } : record)),
    ...ofAllNodes({ type: 'ending', how: 'stop', isShutdown: true }, early.at(-1)?.atMs),
    ...late,
    ...ofAllNodes(exit, late.at(-1)?.atMs),
    createEndRecord('the run was ended', sequence, late.at(-1)?.atMs ?? 0),
  ];
  const listeners: RecordListener[] = [];
  const subscribe = (listener: RecordListener) => {
    listeners.push(listener);
    return () => {};
  };
  const watch = watchSession({ subscribe }, defaultOptions, { isCutShort: false, isSilent: true }, () => {});
  listeners[0]?.(records);
  return watch.result(null).expectation;
}

test('what the nodes learn during the shutdown counts', async () => {
  expect(await outcomeAfter(5)).toEqual({
    state: 'held',
    text: '55 is taken as decided, and all 5 running learners and clients have learned it',
  });
});

test('an outcome for which the nodes had no time is unknown', async () => {
  expect(await outcomeAfter(2)).toEqual({
    state: 'unknown',
    text: 'only 2 of the 5 running learners and clients know the decision',
  });
});
