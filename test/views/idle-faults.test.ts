/** Faults that never acted are named, and those that did are not. */
import { expect, test } from 'vitest';
import { noFault } from '../../src/faults/settings.js';
import { simulate } from '../../src/library.js';
import type { Fault } from '../../src/library/paxos-tui.js';
import { checkPreset } from '../../src/preset/check.js';
import { replacedFaultsWarning } from '../../src/preset/overrides.js';
import { createMachine } from '../../src/protocols/machines.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import { runPreset } from '../../src/sim/seeds/run-seed.js';
import { IdleFaults, idleFaultWarnings } from '../../src/views/trace/idle-faults.js';
import { FaultyRun } from '../tui/faulty-run.js';
import { catchWarnings } from '../caught-warnings.js';

function presetWith(faults: object) {
  const cluster = { nodes: { proposers: 1, acceptors: 3, learners: 1 }, clients: [{ value: '55', after: '1s' }] };
  const data = { title: 'Idle', teaches: 'Faults', ...cluster, ...faults };
  const result = checkPreset({ data, locationOf: () => '' }, 'mine.yaml', 1);
  if (!result.ok) throw new Error(result.reason);
  return result.preset;
}

const idleIn = (faults: object) =>
  runPreset({ preset: presetWith(faults), seed: 1, createMachine, onRecord: () => {} }).idleFaults ?? [];

const timed = (...commands: readonly string[]): readonly Fault[] =>
  commands.map((text, index) => ({ at: `${100 * (index + 1)}ms`, do: text }));

test.each([
  [['loss 100% of rejected'], [['"loss 100% of rejected" at 0.1 s', 'no match']]],
  [['cut c5 -> a1'], [['"cut c5 -> a1" at 0.1 s', 'no match']]],
  [['loss 0.0001%'], [['"loss 0.0001%" at 0.1 s', 'spared']]],
  [['hold accept', 'heal'], [['"hold accept" at 0.1 s', 'no match']]],
  [['partition a1 | c5'], [['"partition a1 | c5" at 0.1 s', 'no match']]],
  [['kill a1', 'kill a1'], [['"kill a1" at 0.2 s', 'skipped']]],
  [['resume a1', 'pause a1', 'resume a1'], [['"resume a1" at 0.1 s', 'skipped']]],
  [['crash a1 torn accept 9'], [['"crash a1 torn accept 9" at 0.1 s', 'not triggered']]],
  [['cut p0 -> a1', 'duplicate 100%', 'delay 5ms of accept', 'reorder 50%'], []],
  [['hold accept p0 -> a1', 'partition p0 | a2', 'lie a3', 'spare a1'], []],
  [['crash a1 torn accept'], []],
  [['cut a1', 'mend p0 -> a1'], [['"mend p0 -> a1" at 0.2 s', 'other links']]],
  [['delay 5ms', 'delay 0 a1'], [['"delay 0ms a1" at 0.2 s', 'other links']]],
  [['cut a1', 'mend p0 -> a2'], []],
  [['kill a1', 'kill acceptors', 'restart acceptors', 'pause a2', 'resume all'], []],
])('%j', (commands, idle) => {
  expect(idleIn({ faults: timed(...commands) }).map(({ fault, cause }) => [fault, cause])).toEqual(idle);
});

test.each([
  [['kill a1', 'pause a1 a2', 'heal all'], '"pause a1" at 0.2 s was skipped: a1 is not running'],
  [['pause a1', 'pause a1', 'kill a1'], '"pause a1" at 0.2 s was skipped: a1 is paused already'],
  [['kill a1', 'kill a1', 'heal all', 'restart a1'], '"kill a1" at 0.2 s was skipped: a1 is not running'],
  [['kill a1', 'crash a1 torn accept'], '"crash a1 torn accept" at 0.2 s was skipped: a1 is not running'],
  [['kill all', 'stop a1'], '"stop a1" at 0.2 s was skipped: a1 is not running'],
])('after %j, the skipped fault is named with its reason', (commands, warning) => {
  expect(idleFaultWarnings(idleIn({ faults: timed(...commands) }))).toEqual([warning]);
});

test.each(['cut a1', 'partition a1 | others'])('"%s" has acted if it strikes a waiting message in a pause', (fault) => {
  const records: TraceRecord[] = [];
  const preset = presetWith({ faults: timed(fault, 'heal') });
  runPreset({ preset, seed: 1, createMachine, onRecord: (record) => void records.push(record) });
  const header = { node: null, incarnation: 1, sequence: 0, atMs: 300 };
  const message = { from: 0, incarnation: 1, step: 0, part: 0 };
  const idleAfter = (change: 'paused' | 'resumed') => {
    const idle = new IdleFaults();
    idle.fold({ ...header, kind: 'pause', change, runningMs: 300, messageType: null });
    for (const record of records) if (record.kind === 'run' || record.kind === 'faults') idle.fold(record);
    idle.fold({ ...header, kind: 'fate', node: 1, message, fate: 'lost', delayMs: 0 } as TraceRecord);
    return idle.list();
  };
  expect(idleAfter('paused')).toEqual([]);
  expect(idleAfter('resumed')).toMatchObject([{ cause: 'no match' }]);
});

test('a role is paused without a warning while the pause of one of its nodes is still beginning', () => {
  const records: TraceRecord[] = [];
  const preset = presetWith({ faults: timed('pause a1', 'pause acceptors') });
  runPreset({ preset, seed: 1, createMachine, onRecord: (record) => void records.push(record) });
  const plannedEvent = preset.events.findLastIndex(({ action }) => action.type === 'pause' && action.node === 1);
  const refusal = { plannedEvent, skipped: { command: 'pause a1', reason: 'a1 is paused already' } };
  const idle = new IdleFaults();
  for (const record of records) {
    if (record.kind === 'process' && record.event.type === 'paused' && record.subject === 1)
      idle.fold({ ...record, kind: 'note', level: 'warning', text: '', ...refusal });
    idle.fold(record.kind === 'run' ? { ...record, program: 'real', url: 'ws://127.0.0.1' } : record);
  }
  expect(idle.list()).toEqual([]);
});

test('a pause that real processes have neither refused nor begun has waited for a step', () => {
  const records: TraceRecord[] = [];
  const preset = presetWith({ faults: timed('pause a1', 'restart a1', 'pause a1') });
  runPreset({ preset, seed: 1, createMachine, onRecord: (record) => void records.push(record) });
  const idle = new IdleFaults();
  for (const record of records)
    if (record.kind !== 'process' || record.event.type !== 'paused' || record.subjectIncarnation > 1)
      idle.fold(record.kind === 'run' ? { ...record, program: 'real', url: 'ws://127.0.0.1' } : record);
  expect(idle.list()).toMatchObject([{ fault: '"pause a1" at 0.1 s', cause: 'in a step' }]);
  const plannedEvent = preset.events.findIndex(({ action }) => action.type === 'pause');
  const refusal = { plannedEvent, skipped: { command: 'pause a1', reason: 'a1 is down' } };
  idle.fold({ ...records[0], kind: 'note', level: 'warning', text: '', ...refusal } as TraceRecord);
  expect(idle.list()).toMatchObject([{ cause: 'skipped', hint: 'a1 is down' }]);
});

test('faults from the start and after the end are told in one sentence for each cause', () => {
  const late = ['a1', 'a2'].map((kill, index) => ({ at: `${8 + index}s`, kill }));
  const rules = [{ types: ['rejected'], delay: '1s' }];
  expect(idleFaultWarnings(idleIn({ rules, crashes: ['a1 torn accept 9'], faults: late }))).toEqual([
    'the fault "delay 1000ms of rejected" never acted: no message matched',
    'the fault "crash a1 torn accept 9" never acted: the node never came to that step',
    'the faults "kill a1" at 8 s and "kill a2" at 9 s never acted: the run ended earlier',
  ]);
});

test.each([
  [[{}], 'for all links'],
  [[{ loss: 0, delay: '0ms' }, { duplicate: '100%' }], 'for all links'],
  [[{ from: 'p0', to: 'acceptors', types: ['accept'] }], 'for p0 -> acceptors of accept'],
  [[{ types: ['accept'] }], 'for all links of accept'],
])('the rules %j have one that does nothing', (rules, where) => {
  expect(idleFaultWarnings(idleIn({ rules }))).toEqual([
    `the fault in "rules" ${where} never acted: it sets no loss, burst, delay, duplicate, reorder or hold`,
  ]);
});

test('a fault without a plan is watched only if a user may have typed it', () => {
  const { script } = new FaultyRun();
  script.supervisor({ kind: 'faults', settings: { seed: 1, rules: [{ ...noFault, isHeld: true }], groups: [] } });
  const lists = [true, false].map((watchesTyped) => {
    const idle = new IdleFaults({ watchesTyped });
    for (const record of script.records) idle.fold(record);
    return idle.list().map(({ fault }) => fault);
  });
  expect(lists).toEqual([['"hold"'], []]);
});

const protocol = 'examples/raft.mjs';

test("the library's result names a type that a protocol never sends, and the one that was meant", () => {
  catchWarnings();
  const { idleFaults } = simulate({ protocol, faults: timed('loss 100% of Append', 'delay 1ms of append') });
  expect(idleFaults).toEqual([
    'the fault "loss 100% of Append" at 0.1 s never acted: no message matched; did you mean append?',
  ]);
});

test('a search names only a fault that acted in none of its seeds', { tags: 'slow' }, () => {
  catchWarnings();
  const faults = [{ at: '0s', do: 'delay 1ms n0 -> all of request-vote' }, ...timed('hold of nonsense')];
  const counts = [1, 2, 3, 4, 5, 6].map(
    (seed) => simulate({ protocol, faults, seed }).idleFaults?.join().match(/ at /g)?.length,
  );
  expect(new Set(counts)).toEqual(new Set([1, 2]));
  expect(simulate({ protocol, faults, seeds: 6 }).idleFaults).toEqual([
    'the fault "hold nonsense" at 0.1 s never acted: no message matched',
  ]);
});

test("random faults replace a preset's, which is told if they are a user's", () => {
  const lossy = presetWith({ loss: '20%' });
  expect(replacedFaultsWarning(lossy, [])).toContain('random faults take their place');
  expect(replacedFaultsWarning({ ...lossy, name: 'run3' }, ['loss=20%'])).not.toBeNull();
  expect(replacedFaultsWarning({ ...lossy, name: 'message-loss' }, [])).toBeNull();
  expect(replacedFaultsWarning(presetWith({}), [])).toBeNull();
});

test.each([{ do: 'mend p0 -> a1' }, { mend: 'p0 -> a1' }])('%j after "cut a1" advises "mend a1"', (mend) => {
  const faults = [...timed('cut a1'), { at: '200ms', ...mend }];
  expect(idleFaultWarnings(idleIn({ faults }))).toEqual([
    'the fault "mend p0 -> a1" at 0.2 s never acted: no fault has exactly these links; p0 -> a1 is still under ' +
      '"cut a1", which "mend a1" ends',
  ]);
});
