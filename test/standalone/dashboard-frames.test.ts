/** A node that was started by hand validates the data from its dashboard, which may run another version. */
import { expect, test } from 'vitest';
import { parseDashboardFrame } from '../../src/standalone/dashboard-frames.js';
import { noFault } from '../../src/faults/settings.js';

const key = { from: 0, incarnation: 1, step: 7, part: 0 };
const rule = {
  ...noFault,
  reorderRatio: 0.1,
  burst: { enterRatio: 0.1, leaveRatio: 0.5, lossRatio: 1 },
  isHeld: true,
};
const faults = (change: object) => ({
  type: 'faults',
  settings: { seed: 1, rules: [rule], groups: [[0], [1, 2]], ...change },
});
const ruleWith = (change: object) => faults({ rules: [{ ...rule, ...change }] });
const load = { type: 'load', operations: null, outstanding: 10, bytes: 64, readsPercent: 5 };
const lanes = { type: 'lanes', lanes: [['put a 1'], []], pauseMinMs: 0, pauseMaxMs: 9 };
const loadOf = (workload: unknown) => ({ type: 'load', workload });

test.each([
  ['faults', faults({})],
  ['faults for a client that was started by hand', ruleWith({ from: 4_000_000_000 })],
  ['the release of a held message', { type: 'held', message: key, how: 'duplicate' }],
  ['a load', loadOf(load)],
  ['a load of lanes', loadOf(lanes)],
  ['the end of a load', loadOf(null)],
])('accepts %s', (_name, frame) => {
  expect(parseDashboardFrame(JSON.stringify(frame))).toEqual(frame);
});

test.each([
  ['text that is not JSON', undefined],
  ['a frame for workers', { type: 'disk-lies', lies: true }],
  ['faults without groups', faults({ groups: undefined })],
  ['a group with names instead of ids', faults({ groups: [['p0'], ['a1']] })],
  ['a reorder ratio above 1', ruleWith({ reorderRatio: 1.5 })],
  ['a burst without its loss ratio', ruleWith({ burst: { enterRatio: 0.1, leaveRatio: 0.5 } })],
  ['an isHeld that is not a boolean', ruleWith({ isHeld: 1 })],
  ['a message key without its step', { type: 'held', message: { ...key, step: undefined }, how: 'drop' }],
  ['a message key with a step of 1.5', { type: 'held', message: { ...key, step: 1.5 }, how: 'drop' }],
  ['an unknown way to release a message', { type: 'held', message: key, how: 'eat' }],
  ['a load frame without a workload', { type: 'load' }],
  ['lanes of numbers', loadOf({ ...lanes, lanes: [[1]] })],
  ['a workload of an unknown type', loadOf({ ...load, type: 'heap' })],
])('rejects %s', (_name, frame) => {
  expect(parseDashboardFrame(JSON.stringify(frame) ?? 'no JSON')).toBeNull();
});
