/** Each law has a trace that breaks it, beside the nearest one that does not. */
import { expect, test } from 'vitest';
import type { TraceRecord } from '../../src/schema/trace.js';
import { brokenLaws } from './laws.js';

const timer = { type: 'lane-due', lane: 0 };
const read = (clockMs: number) => ({ type: 'read', clockMs, randoms: [] });
const first = {
  kind: 'step',
  node: 0,
  incarnation: 1,
  sequence: 0,
  atMs: 50,
  input: { type: 'boot' },
  effects: [read(50), { type: 'set-timer', timer, minMs: 100, maxMs: 100 }],
  cause: null,
};
const cause = { from: 0, incarnation: 1, step: 0, part: 0 };
const receipt = (ms: number) => ({ ...first, node: 1, input: { type: 'message' }, effects: [read(ms)], cause });
const timeout = (ms: number) => ({ ...first, sequence: 1, input: { type: 'timer', timer }, effects: [read(ms)] });
const event = (type: string, atMs = 50) => ({
  kind: 'process',
  atMs,
  subject: 0,
  subjectIncarnation: 1,
  event: { type },
});
const pause = (fromMs: number, toMs: number) => [event('paused', fromMs), event('resumed', toMs)];
const hold = (change: string, atMs: number, runningMs: number) => ({ kind: 'hold', change, atMs, runningMs });
const pauseInHold = (readMs: number) => [
  hold('paused', 10, 10),
  event('paused', 70),
  hold('resumed', 80, readMs),
  event('resumed', 200),
];

test.each([
  ['no step in a pause', [...pause(48, 52), first], [...pause(49, 52), first]],
  ['no step in a pause', [...pauseInHold(10), first], [...pauseInHold(50), first]],
  ['no step in a pause', [event('paused'), first, event('resumed')], [event('paused'), event('resumed'), first]],
  ['no step after the exit', [event('exited'), first], [event('exited'), { ...first, incarnation: 2 }]],
  ['no receipt before the send', [receipt(50), first], [first, receipt(50)]],
  ['no receipt before the send', [first, { ...receipt(50), atMs: 49.9 }], [receipt(50)]],
  ['no message from the future', [first, receipt(48)], [first, receipt(49)]],
  ['no early timer', [first, timeout(148)], [first, timeout(149)]],
])('%s', (law, rejected, accepted) => {
  expect(brokenLaws(rejected as TraceRecord[])).toMatchObject([{ law }]);
  expect(brokenLaws(accepted as TraceRecord[])).toEqual([]);
});
