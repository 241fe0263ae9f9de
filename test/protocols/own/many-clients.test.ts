/** Sixteen clients are no fault of the protocol's. */
import { expect, test } from 'vitest';
import { simulate } from '../../../src/library.js';
import { FloodGauge } from '../../../src/protocols/own/check/flood.js';
import { stepOf } from './answer-events.js';

type Counter = { count: number };

const counter = (answerOf: (count: number) => number) => ({
  paxosTuiFormat: 2 as const,
  nodes: 1,
  clients: Array.from({ length: 16 }, () => ['add', 'add', 'add']),
  model: { create: (): Counter => ({ count: 0 }), apply: (state: Counter) => ++state.count },
  create() {
    const answers = new Map<number, number>();
    return {
      describe: () => ({}),
      request(to: number) {
        if (!answers.has(to)) answers.set(to, answerOf(answers.size + 1));
        return [{ answer: answers.get(to), to }];
      },
    };
  },
});

test('a right counter holds', () => {
  expect(simulate({ protocol: counter((count) => count) }).verdict.holds).toBe(true);
});

test('a counter that stops at 30 is violated', { tags: 'slow' }, () => {
  expect(simulate({ protocol: counter((count) => Math.min(count, 30)) }).verdict.text).toContain('got 30 for "add"');
});

test.each([
  ['requests of a client are no flood', { request: 'add' }, false],
  ['answers of a node are a flood', { sent: 1 }, true],
])('over 1,000 waiting %s', (_, content, isFlood) => {
  const gauge = new FloodGauge(1);
  const said = Array.from({ length: 1_001 }, (_, id) => gauge.fold(stepOf({ atMs: 0, id, client: 1, ...content }, id)));
  expect(said.at(-1) !== null).toBe(isFlood);
});
