/** Simulations with user-defined state machines. */
import { expect, test } from 'vitest';
import { simulate } from '../../src/library.js';
import type { StateMachine } from '../../src/library/paxos-tui.js';
import { testSeeds } from '../seeds.js';

const counter: StateMachine<{ count: number }> = {
  create: () => ({ count: 0 }),
  apply(state, command) {
    if (command === 'add') state.count += 1;
    return state.count;
  },
  commands: ['add', 'get'],
};

test('replicas run a custom state machine, and keep its state across crashes and snapshots', { tags: 'slow' }, () => {
  const run = simulate({ app: counter });
  expect(run.verdict.text).toBe('no property was violated');
  expect(run.answers.map(({ request, result }) => `${request} ${result}`).sort()).toEqual([
    ...['add 1', 'add 2'],
    ...[expect.stringMatching(/^get [12]$/), 'get 2'],
  ]);
  for (const seed of testSeeds(20, 0)) {
    const { verdict, expectation } = simulate({ app: counter, seed, faults: 'random' });
    expect({ seed, text: verdict.text }).toEqual({ seed, text: 'no property was violated' });
    expect({ seed, ...expectation }).toMatchObject({ seed, holds: true });
  }
});

const hint = 'The state machine that you supplied is not deterministic';

test('a state machine that reads the clock is caught by its results or by its state', () => {
  let now = 0;
  const clockInResult = { ...counter, apply: () => now++ };
  const byResult = simulate({ app: clockInResult }).verdict;
  expect(byResult.violations.map(({ property }) => property)).toContain('executed-once');
  expect(byResult.text).toContain(hint);
  const clockInState: StateMachine<{ last: number }> = {
    create: () => ({ last: 0 }),
    apply(state) {
      state.last = now++;
    },
    commands: ['touch', 'touch', 'touch', 'touch', 'touch'],
  };
  const byState = simulate({ app: clockInState }).verdict;
  expect(byState.violations.map(({ property }) => property)).toContain('snapshot-keeps-slots');
  expect(byState.text).toContain(hint);
});

test('a single-decree preset refuses an app', () => {
  expect(() => simulate({ preset: 'run2', app: counter })).toThrow(
    'this preset has no replicas, so it cannot run an app',
  );
});

test.each([
  [{}, 'app: expected a state machine with the functions create() and apply(state, command)'],
  [{ ...counter, snapshot: String }, 'app: expected both snapshot(state) and restore(text), or neither'],
  [
    { ...counter, create: () => new Map() },
    'app: the state is not plain data, so it cannot be saved as JSON. ' +
      'Add the functions snapshot(state) and restore(text) to your state machine',
  ],
  [
    { ...counter, snapshot: () => '{}', restore: () => ({ count: 5 }), commands: 7 },
    'app: commands: expected an array',
  ],
  ['none.js', 'none.js: there is no such file'],
])('%o is refused', (app, sentence) => {
  expect(() => simulate({ app: app as StateMachine })).toThrow(sentence);
});
