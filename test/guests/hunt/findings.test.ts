/** The order of a search's outcomes. */
import { expect, test } from 'vitest';
import { Findings } from '../../../src/guests/hunt/findings.js';
import type { FailedSchedule, PlayedSchedule } from '../../../src/guests/hunt/played-schedule.js';

const passed: PlayedSchedule = {
  failure: null,
  played: [],
  recording: [],
  unjudged: [],
  inFlightCount: 0,
  hasGivenUp: false,
  isGuess: false,
  isLate: false,
  flood: null,
  isFresh: true,
  isAlone: false,
  isReplayed: false,
};
const failing = (property: string, text: string, rest: Partial<PlayedSchedule> = {}): FailedSchedule => ({
  ...passed,
  ...rest,
  failure: { property, text, evidence: [] },
});
const steps = (...types: string[]) => types.map((type) => ({ command: { type }, answer: [] })) as never;

// The later a failure stands, the better it is in every other respect.
const violation = failing('agreement', 'violation', { played: steps('ask', 'kill', 'ask') });
const exit = failing('crash', 'exit', { played: steps('ask') });
const lateAlone = failing('crash', 'late alone', { isLate: true, isAlone: true, isReplayed: true });
const suspicion = failing('agreement', 'reused', { isFresh: false });
const lateAmongOthers = failing('crash', 'late', { isLate: true });

function nameOf(findings: Findings, schedulesMin = 1): string {
  const outcome = findings.outcome(schedulesMin);
  if (outcome.kind === 'failed') return outcome.schedule.failure.text;
  return outcome.kind === 'unknown' ? outcome.doubt.kind : outcome.kind;
}

const order: [string, (findings: Findings) => unknown][] = [
  ['violation', (findings) => findings.add(violation)],
  ['exit', (findings) => findings.add(exit)],
  ['late alone', (findings) => findings.add(lateAlone)],
  ['flood', (findings) => findings.add({ ...passed, flood: 'bytes in flight' })],
  ['suspicion', (findings) => findings.add(suspicion)],
  ['late start', (findings) => findings.add(lateAmongOthers)],
  ['given up', (findings) => findings.count({ ...passed, hasGivenUp: true, unjudged: ['too much'] })],
  ['nothing found', (findings) => findings.count(passed)],
];

test.each(order.map(([name], place) => [name, place] as const))('%s wins over all that follow it', (name, place) => {
  for (const events of [order.slice(place), order.slice(place).reverse()]) {
    const findings = new Findings();
    for (const [, happen] of events) happen(findings);
    expect(nameOf(findings)).toBe(name);
  }
});

test.each([
  [violation, 'violation'],
  [exit, 'exit'],
  [lateAlone, 'nothing found'],
  [lateAmongOthers, 'nothing found'],
  [suspicion, 'nothing found'],
  [failing('nothing-lost', 'guess', { isGuess: true }), 'nothing found'],
])('a completed retry clears only a late node or a suspicion (%#)', (failed, name) => {
  const findings = new Findings();
  findings.count(passed);
  findings.add(failed);
  expect(nameOf(findings)).not.toBe('nothing found');
  findings.clear(failed);
  expect(nameOf(findings)).toBe(name);
});

test.each([
  [[], 1, 'no schedule'],
  [[['no read']], 1, 'untested'],
  [[['no read'], [], ['no read']], 3, 'nothing found'],
  [[[], []], 3, 'few schedules'],
])('after schedules that left %j unjudged, with a minimum of %i: %s', (schedules, schedulesMin, name) => {
  const findings = new Findings();
  for (const unjudged of schedules) findings.count({ ...passed, unjudged });
  expect(nameOf(findings, schedulesMin)).toBe(name);
});

test.each([
  ['validity', 'leftovers'],
  ['well-formed', 'seen'],
])('leftovers explain only a value that nobody proposed (%s)', (property, name) => {
  const events = [
    (findings: Findings) => findings.add({ ...passed, flood: 'bytes in flight' }),
    (findings: Findings) => findings.add(failing(property, 'seen')),
    (findings: Findings) => findings.refuse({ kind: 'leftovers', value: '0' }),
  ];
  for (const sequence of [events, events.toReversed()]) {
    const findings = new Findings();
    for (const happen of sequence) happen(findings);
    expect(nameOf(findings)).toBe(name);
  }
});

test('leftovers do not take back an exit that came before such a value', () => {
  const findings = new Findings();
  findings.add(exit);
  findings.add(failing('validity', 'seen'));
  findings.refuse({ kind: 'leftovers', value: '0' });
  expect(nameOf(findings)).toBe('exit');
});

test('a failure without a kill is preferred, even if it is longer', () => {
  const findings = new Findings();
  findings.add(failing('agreement', 'no kill', { played: steps('ask', 'wait', 'deliver', 'ask') }));
  findings.add(violation);
  expect(nameOf(findings)).toBe('no kill');
});

test('a shrunk exit does not replace a violation that the shrinking has met', () => {
  const findings = new Findings();
  findings.add(violation);
  findings.keepShrunk(exit, true);
  expect(findings.outcome(1)).toMatchObject({ schedule: violation, isShrunk: false });
});

test.each([
  ['{"type":"propose_ok","value":1000001}', 'leftovers'],
  ['{"type":"error","code":11}', 'leftovers'],
  ['{"type":"propose_ok","value":null}', 'seen'],
])('if a schedule that violates validity has the answer %s, leftovers lead to: %s', (result, name) => {
  const recording = [{ kind: 'step', effects: [{ type: 'respond', result }] }] as never;
  const findings = new Findings();
  findings.add(failing('validity', 'seen', { recording }));
  findings.refuse({ kind: 'leftovers', value: '1000001' });
  expect(nameOf(findings)).toBe(name);
});

test.each([
  ['a complete shrinking', true, [], true],
  ['an incomplete one', false, [], false],
  ['a complete one, and the same failure without a kill', true, [failing('agreement', 'no kill')], false],
  ['a complete one, and another failure without a kill', true, [exit], true],
])('whether a kill is needed after %s', (_, isComplete, others, needsKill) => {
  const findings = new Findings();
  for (const each of [violation, ...others]) findings.add(each);
  findings.keepShrunk(violation, isComplete);
  expect(findings.outcome(1)).toMatchObject({ schedule: violation, needsKill });
});
