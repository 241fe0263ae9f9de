/** The expectations `decided` and `undecided` of a preset: when each is still open, met or failed. */
import { describe, expect, test } from 'vitest';
import type { NodeId } from '../../src/paxos/ballot.js';
import { createExpectation, isAsExpected } from '../../src/checker/expectation.js';
import type { Expectation } from '../../src/schema/preset.js';
import { createMachine } from '../../src/protocols/machines.js';
import { runPreset } from '../../src/sim/seeds/run-seed.js';
import { presetNamed } from '../tui/scene.js';
import { c6, decree, l5, presetOf, proposal, small, TraceScript } from './trace-script.js';

function stateOf(script: TraceScript, elapsedMs: number) {
  const expectation = createExpectation();
  for (const record of script.records) expectation.fold(record);
  return expectation.state(elapsedMs);
}

function expecting(outcome: Expectation['outcome']): TraceScript {
  return new TraceScript(presetOf(small, { expect: { outcome, withinMs: 1000 } }));
}

function decides(script: TraceScript, ...nodes: NodeId[]): TraceScript {
  for (const node of nodes) {
    script.acts(node, { type: 'decide', decree, proposal: proposal('1.0', 'x'), counted: false });
  }
  return script;
}

describe('a decision is expected', () => {
  test('it holds when every live learner and client knows it', () => {
    const script = decides(expecting('decided'), l5);
    expect(stateOf(script, 10)).toEqual({
      state: 'open',
      text: 'only 1 of the 2 running learners and clients knows the decision',
    });
    expect(stateOf(decides(script, c6), 2000).state).toBe('held');
  });

  test('it fails when the time is over', () => {
    expect(stateOf(decides(expecting('decided'), l5), 1000)).toEqual({
      state: 'failed',
      text: 'after 1 s, only 1 of the 2 running learners and clients knows the decision',
    });
  });

  test('nodes that have exited do not count, but at least one learner must be running', () => {
    expect(stateOf(decides(expecting('decided'), l5).exits(c6), 10).state).toBe('held');
    expect(stateOf(decides(expecting('decided'), c6).exits(l5), 10)).toEqual({
      state: 'open',
      text: 'the running clients know the decision, but no learner is running',
    });
  });

  const decidesY = { type: 'decide', decree, proposal: proposal('2.0', 'y'), counted: false } as const;

  test('two values end the wait, but are not as expected', () => {
    const script = decides(expecting('decided'), l5);
    script.acts(c6, decidesY);
    const result = stateOf(script, 10);
    expect(result).toMatchObject({ state: 'held', text: 'l5 has x, but c6 has y' });
    expect(isAsExpected(result)).toBe(false);
  });

  test('nobody is said to know the first value after all have changed their minds', () => {
    const script = decides(expecting('decided'), l5);
    script.acts(l5, decidesY);
    expect(stateOf(script, 10)).toEqual({ state: 'open', text: 'x was decided first, but l5 has y' });
    script.acts(c6, decidesY);
    expect(stateOf(script, 10).text).toBe('x was decided first, but l5 and c6 have y');
  });

  test('it applies to the current decree', () => {
    const script = decides(expecting('decided'), l5, c6);
    expect(stateOf(script.supervisor({ kind: 'decree', decree: (decree + 1) as typeof decree }), 10).state).toBe(
      'open',
    );
  });
});

describe('no decision is expected', () => {
  test('it holds when the time is over', () => {
    expect(stateOf(expecting('undecided'), 999).state).toBe('open');
    expect(stateOf(expecting('undecided'), 1000)).toEqual({
      state: 'held',
      text: 'nothing was decided for 1 s',
    });
  });

  test('it fails as soon as any node decides, even if a new decree is opened afterwards', () => {
    const script = decides(expecting('undecided'), l5);
    expect(stateOf(script, 10).text).toBe('x is decided, but the preset expects that nothing is decided');
    expect(stateOf(script.supervisor({ kind: 'decree', decree: (decree + 1) as typeof decree }), 10).state).toBe(
      'failed',
    );
  });
});

test('the expectation is open before the run has begun', () => {
  expect(createExpectation().state(10_000)).toEqual({ state: 'open', text: 'no node has started yet' });
});

test('replicas that applied as many slots, but different commands, are not as expected', { tags: 'slow' }, async () => {
  const preset = await presetNamed('paused-leader');
  const options = { seed: 9, createMachine, onRecord: () => {} };
  const { outcome } = runPreset({ ...options, preset: { ...preset, quirks: ['proposes-over-reports'] } });
  expect(outcome.text).toMatch(/ slots, but r0 and r1 have applied different commands$/);
  expect(isAsExpected(outcome)).toBe(false);
  expect(isAsExpected(runPreset({ ...options, preset }).outcome)).toBe(true);
});
