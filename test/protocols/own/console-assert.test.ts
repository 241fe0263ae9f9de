/** A failed `console.assert` is a failed `assert` in an invariant and in the goal, and a line of the log in a node. */
// biome-ignore-all lint/suspicious/noConsole: a user's code calls it
import { expect, test } from 'vitest';
import { simulate } from '../../../src/library.js';
import type { Protocol } from '../../../src/library/paxos-tui.js';

const create = () => ({ start: () => [{ decide: 1 }] });
const run = (parts: object) => simulate({ protocol: { nodes: 2, create, ...parts } as Protocol });

test('it violates an invariant, with its message and its line', () => {
  const { verdict } = run({ invariants: { alone: (nodes: []) => console.assert(nodes.length < 2, '%d run', 2) } });
  expect(verdict.holds).toBe(false);
  expect(JSON.stringify(verdict)).toMatch(/Assertion failed: 2 run \(at console-assert\.test\.ts:\d+\)/);
});

test('neither one that passes nor a warning violates an invariant', () => {
  const invariants = { passes: () => console.assert(true), warns: () => console.warn('Assertion failed softly') };
  expect(run({ invariants }).verdict.holds).toBe(true);
});

test('in the goal, it means that the goal is not reached', () => {
  const goalWith = (condition: boolean) => (): boolean => {
    console.assert(condition);
    return true;
  };
  expect(run({ goal: goalWith(true) }).verdict.holds).toBe(true);
  expect(run({ goal: goalWith(false) }).verdict.text).toContain('progress');
});

test('in a node, it is a line of the log, also after an invariant has run', () => {
  const start = (): object[] => {
    console.assert(false, 'odd');
    return [{ decide: 1 }];
  };
  const { verdict, log } = run({ create: () => ({ start }), invariants: { passes: () => true } });
  expect(verdict.holds).toBe(true);
  expect(log).toEqual(['n0: Assertion failed: odd', 'n1: Assertion failed: odd']);
});
