/** Requests, "heal all" and the word "leader" in the timed entries of a preset, in a simulation. */
import { describe, expect, test } from 'vitest';
import { createExpectation } from '../../src/checker/expectation.js';
import { branchOf } from '../../src/page/branch.js';
import { whatIfOf } from '../../src/page/what-if.js';
import { nodeId } from '../../src/paxos/ballot.js';
import { readPreset } from '../../src/library/preset.js';
import { missingWorkloadOf } from '../../src/preset/kind.js';
import { replacedFaultsWarning } from '../../src/preset/overrides.js';
import { createMachine } from '../../src/protocols/machines.js';
import { parseTraceRecord } from '../../src/schema/parse/trace-parser.js';
import { recordingLine } from '../../src/schema/released-names.js';
import type { TraceRecord } from '../../src/schema/trace.js';
import { runPreset } from '../../src/sim/seeds/run-seed.js';
import { idleFaultWarnings } from '../../src/views/trace/idle-faults.js';
import { repeatDescribe, repeatTest } from '../repeats.js';
import { testSeeds } from '../seeds.js';

/** "1s kill r0" is short for `{ at: 1s, do: kill r0 }`. */
type Entry = string | object;

const expanded = (entry: Entry) =>
  typeof entry === 'string' ? { at: entry.split(' ')[0], do: entry.replace(/^\S+ /, '') } : entry;

const presetWith = (name: string, entries: readonly Entry[], ...set: string[]) =>
  readPreset(name, 'presets', 1, entries.length === 0 ? {} : { faults: entries.map(expanded) }, set);

function run(name: string, entries: readonly Entry[], ...set: string[]) {
  const preset = presetWith(name, entries, ...set);
  const records: TraceRecord[] = [];
  const result = runPreset({ preset, seed: preset.seed, createMachine, onRecord: (each) => void records.push(each) });
  expect(result.verdict.state).not.toBe('violated');
  const effects = records.flatMap((record) =>
    record.kind === 'step' ? record.effects.map((effect) => ({ ...effect, node: record.node })) : [],
  );
  return {
    ...result,
    records,
    effects,
    warnings: idleFaultWarnings(result.idleFaults ?? []),
    notes: records.flatMap((record) => (record.kind === 'note' ? record.text : [])),
    answers: effects.flatMap((effect) => (effect.type === 'respond' ? effect.result : [])),
    nodesWith: (type: string) =>
      records.flatMap((each) =>
        each.kind === 'process' && each.event.type === type && each.atMs > 0 ? each.subject : [],
      ),
  };
}

describe('planned requests', () => {
  test('are waited for, however late, and go through the named client', () => {
    const late = { at: '3s', do: 'propose get B', client: 'c4' };
    const { outcome, effects } = run('replicas', ['1s propose put B "grüße #1"', late], 'expect.within=500ms');
    expect(outcome).toMatchObject({ state: 'held', text: expect.stringContaining('8 operations answered') });
    expect(effects.findLast(({ type }) => type === 'respond')).toMatchObject({
      node: 4,
      result: expect.stringContaining('grüße #1'),
    });
  });

  repeatTest([
    ['replicas', 'kill r0 r1', 'propose put B 1', 'trace=steps'],
    ['replicas', 'kill r0 r1', 'propose put B 1', 'trace=counters'],
    ['replicas', 'kill r0 r1', 'load 2', 'trace=decisions'],
    ['multicast', 'kill a1 a2', 'propose tea', 'values=2'],
    ['multicast', 'kill a1 a2', 'propose tea', 'trace=decisions'],
    ['run3', 'kill a1 a2', 'next decree tea', 'loss=0'],
    ['run3', 'kill p0', 'propose tea', 'loss=0'],
  ])('count for the outcome: %s, %s, %s, %s', (name, fault, request, set) => {
    expect(run(name, [`2s ${request}`], set).outcome.state).toBe('held');
    expect(run(name, [`1.9s ${fault}`, `2s ${request}`], set, 'expect.within=1s').outcome.state).toBe('failed');
  });

  test.each(['steps', 'counters'])("come on top of a client's own, at trace=%s", (trace) => {
    const { outcome } = run('replicas', ['0s propose put B 1'], 'clients.0.pause=600ms', `trace=${trace}`);
    expect(outcome.text).toContain('7 operations answered');
  });

  test('fail the run if no client can send them', () => {
    const { outcome, warnings } = run('replicas', ['1s kill clients', '2s propose get A']);
    expect(outcome).toMatchObject({ state: 'failed', text: expect.stringContaining('"propose get A" was never sent') });
    expect(warnings).toEqual(['"propose get A" at 2 s was skipped: no client is running']);
  });

  test('"propose" stays in the decided decree, and "next decree" opens one for its value alone', () => {
    const { effects } = run('run2', ['2s propose late', { at: '3s', do: 'next decree green tea p2', client: 'c12' }]);
    expect(effects.filter(({ type }) => type === 'submit').slice(-2)).toMatchObject([
      { decree: 0, value: 'late' },
      { decree: 1, value: 'green tea', proposer: 2, node: 12 },
    ]);
  });

  test('a load replaces the plan of its client, and ends at the last entry', () => {
    const { outcome, notes, answers } = run('replicas', ['1s load 1 c3', '1010ms heal'], 'clients.0.pause=2s');
    expect(notes).toContain('at 1010 ms, as planned in the preset: load off, by c3');
    expect(outcome.state).toBe('held');
    expect(answers.length).toBeLessThan(6);
  });

  test('"load off" also stops a client that is paused', () => {
    const entries = ['300ms load 1', '310ms pause c3', '320ms load off', '330ms resume c3'];
    expect(run('replicas', entries, 'expect.within=1s').outcome.state).toBe('held');
  });

  test.each([[['300ms propose get A']], [['300ms load off', '310ms restart c3']]])(
    "end a client's own endless load: %j",
    (entries) => {
      const set = ['clients=[{ load: { outstanding: 1 } }]', 'expect.within=1s'];
      expect(missingWorkloadOf(presetWith('replicas', entries, ...set))).toBeNull();
      expect(run('replicas', entries, ...set).outcome.state).toBe('held');
    },
  );

  test.each(['steps', 'counters'])('are waited for if their client reports late, at trace=%s', (trace) => {
    const { records } = run('replicas', [{ at: '1s', do: 'propose get A', client: 'c4' }], `trace=${trace}`);
    const isLate = ({ node, atMs }: TraceRecord): boolean => node !== null && atMs >= 1_000;
    const expectation = createExpectation();
    for (const record of records) if (!isLate(record)) expectation.fold(record);
    expect(expectation.state(1_000).state).toBe('open');
    for (const record of records.filter(isLate)) expectation.fold(record);
    expect(expectation.state(1_000).state).toBe('held');
  });

  test("are played again by a page's what-if, whose time limit counts from the last entry", () => {
    const { records } = run('replicas', ['1s kill leader', '2s propose get A'], 'expect.within=1s');
    const whatIf = whatIfOf(records);
    expect(whatIf?.lastEvent).toBe(records.length);
    const branch = whatIf && branchOf(whatIf, [{ event: 200, verb: 'kill', node: nodeId(1) }]);
    expect(branch?.ok && branch.branch.story.records.at(-1)?.atMs).toBeGreaterThan(3_000);
  });

  test('are work enough for a run, and a random search says that it leaves them out', () => {
    const preset = presetWith('replicas', ['1s load'], 'clients=[{}]');
    expect(missingWorkloadOf(preset)).toBeNull();
    expect(missingWorkloadOf({ ...preset, events: [] })).not.toBeNull();
    expect(replacedFaultsWarning(preset, [])).toContain('planned requests');
  });

  test('are stored in a recording', () => {
    const { records } = run('replicas', ['0s cut leader', '1s members remove leader', '2s load 1', '2s heal all']);
    const decrees = run('run3', [{ at: '1s', do: 'next decree x', client: 'c6' }, '2s propose y']).records;
    for (const record of [...records, ...decrees].filter(({ node }) => node === null))
      expect(parseTraceRecord(JSON.parse(recordingLine(record)))).toMatchObject({ record });
  });
});

describe('a planned "heal all"', () => {
  test('ends what is in force then, and lets a late node wait', () => {
    const faults = ['1s kill r0', '1s pause r1', '1s slow-disk r2 5s', '1s hold', '1s propose put B 1', '3s start c4'];
    const { outcome, records } = run('replicas', [...faults, '2s heal all'], 'expect.within=2s');
    const spawns = records.filter((each) => each.kind === 'process' && each.event.type === 'spawned' && each.atMs > 0);
    expect(spawns).toMatchObject([
      { subject: 0, atMs: 2_000 },
      { subject: 4, atMs: 3_000 },
    ]);
    expect(outcome).toMatchObject({ state: 'held', text: expect.stringContaining('all 3 running replicas') });
  });

  test('skips a restart that the prompt would ask about', () => {
    const heal = (storage: string) =>
      run('multicast', ['1s kill a1 a2 l1', '2s heal all'], 'values=2', 'expect.within=1s', `storage=${storage}`);
    expect(heal('disk').nodesWith('spawned')).toHaveLength(3);
    const { nodesWith, warnings } = heal('memory');
    expect(nodesWith('spawned')).toHaveLength(1);
    expect(warnings.join()).toMatch(
      /"restart a1" at 2 s and "restart a2" at 2 s were skipped: .* overwrite a decision/,
    );
  });
});

describe('"leader"', () => {
  test.each(['steps', 'decisions'])('is whoever leads when the entry is due, at trace=%s', (trace) => {
    const entries = ['1s kill leader', '1s kill leader', { at: '3s', kill: 'leader' }, '3s propose put leader 1'];
    const { nodesWith, notes, warnings } = run('replicas', entries, 'f=2', `trace=${trace}`);
    expect(new Set(nodesWith('exited')).size).toBe(2);
    expect(notes.flatMap((text) => /the leader is r(\d)/.exec(text)?.[1] ?? []).map(Number)).toEqual(
      nodesWith('exited'),
    );
    expect(warnings).toEqual(['"kill leader" at 1 s was skipped: no node leads at this moment']);
  });

  test('is not one that a partition keeps from its quorum', () => {
    expect(
      run('replicas', ['1s partition leader | r1 r2', '1s kill leader', '1s heal all']).nodesWith('exited'),
    ).toEqual([]);
  });

  test('is a proposer in a broadcast', () => {
    expect(run('multicast', ['1s cut leader->a1', '1s heal all'], 'values=2').notes[0]).toMatch(/the leader is p\d/);
  });

  test('gets the warnings of a fault that names its node, and no others', () => {
    const warningsOf = (...entries: string[]) => run('replicas', [...entries, '3s heal all']).warnings.join();
    expect(warningsOf('1s crash leader torn slot-accept')).toMatch(/"crash r0 torn accept" at 1 s never acted/);
    expect(warningsOf('1s cut leader', '3s mend leader')).toMatch(/"mend r[12]" at 3 s never acted/);
    expect(warningsOf('1s loss 10% r1', '1s loss 50% leader', '2s loss 0% r0')).toBe('');
  });

  test('in "members" fails the run without a client, but not without a leader', () => {
    expect(run('replicas', ['1s kill clients', '1s members remove leader']).outcome.state).toBe('failed');
    expect(run('replicas', ['1s kill leader', '1s members remove leader']).outcome.state).toBe('held');
  });

  test('makes no run wait, like any other fault', () => {
    expect(run('replicas', ['5s kill leader']).warnings).toEqual([
      'the fault "kill leader" at 5 s never acted: the run ended earlier',
    ]);
  });
});

test.each<[Entry, readonly number[]]>([
  ['1s kill c5 c6', [5, 6]],
  ['1s pause 5, 6', [5, 6]],
  ['1s restart learners a1 wiped', [1, 4]],
  ['1s slow-disk a1 a2 3', [1, 2]],
  ['1s crash a1 a2 torn accept 3', [1, 2]],
  [{ at: '1s', kill: ['c5', 6] }, [5, 6]],
])('%j names a list of nodes', (entry, nodes) => {
  expect(presetWith('run3', [entry]).events).toMatchObject(nodes.map((node) => ({ action: { node } })));
});

test.each<[string, Entry, string, ...string[]]>([
  ['run3', '1s kill c5 c99', 'no node c99'],
  ['run3', '1s kill leader', 'single decree has no "leader"'],
  ['run3', '1s load 16', 'only in a replicated log'],
  ['run3', '1s propose', 'must be followed'],
  ['run3', '1s propos 1', 'did you mean propose'],
  ['run3', '1s propose 1 p1', 'p1 is not a proposer'],
  ['run3', `1s propose ${'ü'.repeat(40_000)}`, 'too long'],
  ['run3', { at: '1s', do: 'propose 1', client: 'a1' }, 'expected one of the clients'],
  ['run3', { at: '1s', do: 'kill a1', client: 'c5' }, 'takes no "client"'],
  ['run3', { at: '1s', kill: 'a1', client: 'c5' }, 'only together with a request'],
  ['run3', { at: '1s', do: 'next decree', client: 'c5' }, 'remove "client"'],
  ['multicast', '1s members add 3', 'only in a replicated log'],
  ['replicas', '1s next decree', 'only for single decrees'],
  ['replicas', '1s propose 99', 'not an operation'],
  ['replicas', '1s propose set y 8', 'Try: propose put y 8'],
  ['replicas', '1s members add r9', 'no replica r9'],
  ['replicas', '1s load off 3b', 'only clients may follow'],
  ['replicas', '1s resume leader', 'paused node is never'],
  ['replicas', { at: '1s', start: 'leader' }, 'has not started is never'],
  ['replicas', '1s cut leader -> r9', 'no node r9'],
  ['replicas', '1s kill leader', 'trace=counters', 'trace=counters'],
  ['replicas', '1s heal', 'in a timed entry', 'partition=leader | r1'],
])('%s refuses entry %#, before the start', (name, entry, reason, ...set) => {
  expect(() => presetWith(name, [entry], ...set)).toThrow(reason);
});

repeatDescribe(testSeeds(3))('the demos tell their stories (seed %i)', (seed) => {
  test('adopt', () => {
    const { effects, outcome, warnings } = run('adopt', [], `seed=${seed}`);
    expect(effects.filter(({ type }) => type === 'submit' || type === 'propose')).toMatchObject([
      { value: 'tea' },
      { node: 0, adoptedFrom: null },
      { value: 'milk' },
      { node: 1, proposal: { value: 'tea' }, adoptedFrom: expect.anything() },
    ]);
    expect([outcome.state, warnings]).toEqual(['held', []]);
  });

  test('failover', () => {
    const { answers, nodesWith, outcome, warnings } = run('failover', [], `seed=${seed}`);
    expect(nodesWith('exited')).toHaveLength(2);
    expect(answers.at(-1)).toContain('abcdefghijkl');
    expect([outcome.state, warnings]).toEqual(['held', []]);
  });
});
