/** The difference between a scenario and its replay: the first different line, and no more lines than necessary. */
import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { createMachine } from '../../../src/protocols/machines.js';
import { type AnswerDifference, compareReplay } from '../../../src/sim/scenario/comparison.js';
import { replayScenario } from '../../../src/sim/scenario/replay.js';

const right = `format 2
cluster proposers=1 acceptors=1 learners=1 clients=1
----
p0 a1 l2 c3 are up and know their roles

propose c3 value=x
----
c3 is asked to propose x
  submits x to p0
  c3 -> p0 request x
  sets timer "request-retry" to fire in 300-450 ms
`;

function differencesOf(text: string): readonly AnswerDifference[] {
  const replay = replayScenario(text, createMachine);
  if (!replay.ok) throw new Error(replay.reason);
  return compareReplay(replay).differences;
}

const changed = (text: string): AnswerDifference | undefined => differencesOf(text)[0];

test.each([
  ['progress is violated: nodes=c3', 0],
  ['progress is violated: nodes=r2,c3', 0],
  ['progress is violated: nodes=c4', 1],
  ['progress is violated: slot=7 nodes=c3', 1],
])('a stall of c3 differs from "%s" in %i places', { tags: 'slow' }, (expected, count) => {
  const text = readFileSync('gallery/answers-end-once.txt', 'utf8').replace(/^progress is violated.*$/m, expected);
  expect(differencesOf(text)).toHaveLength(count);
});

describe('a scenario', () => {
  test('has no difference if its output is correct or omitted', () => {
    expect(differencesOf(right)).toEqual([]);
    expect(differencesOf('cluster acceptors=1\n\npropose c3 value=x\n')).toEqual([]);
  });

  test('with a wrong line reports its number, the written line and the actual line', () => {
    expect(changed(right.replace('submits x to p0', 'submits x to p9'))).toMatchObject({
      line: 9,
      command: 'propose c3 value=x',
      lines: [
        { kind: 'same' },
        { kind: 'written', text: '  submits x to p9' },
        { kind: 'new', text: '  submits x to p0' },
        { kind: 'same' },
        { kind: 'same' },
      ],
    });
  });

  test('that lacks a line in the middle differs in that line alone', () => {
    const difference = changed(right.replace('  submits x to p0\n', ''));
    expect(difference?.line).toBe(9);
    expect(difference?.lines.filter(({ kind }) => kind !== 'same')).toEqual([
      { kind: 'new', text: '  submits x to p0' },
    ]);
  });

  test('that lacks its last line differs at its end', () => {
    const difference = changed(right.replace('  sets timer "request-retry" to fire in 300-450 ms\n', ''));
    expect(difference?.line).toBe(10);
    expect(difference?.lines.at(-1)).toEqual({
      kind: 'new',
      text: '  sets timer "request-retry" to fire in 300-450 ms',
    });
  });

  test('with a line too many differs in that line', () => {
    const difference = changed(`${right}  and more\n`);
    expect(difference).toMatchObject({ line: 12 });
    expect(difference?.lines.at(-1)).toEqual({ kind: 'written', text: '  and more' });
  });
});
