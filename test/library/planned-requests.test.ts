/** Planned requests in `simulate`, for a preset and for a user's protocol. */
import { expect, test } from 'vitest';
import { simulate } from '../../src/library.js';
import type { Protocol } from '../../src/library/paxos-tui.js';

test('a planned write outlives its leader', () => {
  const faults = [
    { at: '500ms', do: 'propose put B 茶' },
    { at: '1s', kill: 'leader' },
    { at: '1s', do: 'propose get B', client: 'c4' },
  ];
  const { answers, expectation } = simulate({ preset: 'replicas', seed: 1, faults });
  expect(answers.at(-1)).toEqual({ client: 'c4', request: 'get B', result: '茶' });
  expect(expectation.holds).toBe(true);
});

const echo = {
  paxosTuiFormat: 2,
  nodes: 1,
  requests: [],
  create: () => ({
    isAsked: false,
    message: () => [],
    request(id: number, request: unknown) {
      this.isAsked = true;
      return request === 'mute' ? [] : [{ answer: request, to: id }];
    },
  }),
} as const;

test.each([
  ['leader', true],
  ['mute', false],
])('a protocol that decides nothing is measured by its planned request: %s', (request, holds) => {
  const faults = [
    { at: '0s', kill: 'n0' },
    { at: '1s', do: `propose ${request}` },
    { at: '2s', do: 'heal all' },
  ];
  expect(simulate({ protocol: echo, faults }).expectation.holds).toBe(holds);
});

test('a goal that needs a late request is no stall', () => {
  const protocol: Protocol<ReturnType<typeof echo.create>> = {
    ...echo,
    goal: (nodes) => nodes.some(({ isAsked }) => isAsked),
  };
  const { verdict, expectation } = simulate({ protocol, faults: [{ at: '15s', do: 'propose tea' }] });
  expect([verdict.violations, expectation.holds]).toEqual([[], true]);
  expect(simulate({ protocol }).verdict.violations).toMatchObject([{ property: 'progress' }]);
});

test('a protocol has no "leader" that we could know of', () => {
  expect(() => simulate({ protocol: echo, faults: [{ at: '1s', kill: 'leader' }] })).toThrow(
    'only in a fault of our logs',
  );
});
