/** The difference between a scenario and its replay: the first different line, and no more lines than necessary. */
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

  test.each([
    '  and more',
    'a1 has ended',
    'lost: c3 -> p0 request x',
    'lost, because the receiver is down: c3 -> p0 request x',
    'duplicated: c3 -> p0 request x',
    'agreement is violated: slot=0',
    'the check is incomplete',
  ])('with the further line "%s" differs in that line', (text) => {
    const difference = changed(`${right}${text}\n`);
    expect(difference).toMatchObject({ line: 12 });
    expect(difference?.lines.at(-1)).toEqual({ kind: 'written', text });
  });

  test('is compared in the same way without its format line', () => {
    expect(differencesOf(right.replace('format 2\n', ''))).toEqual([]);
    expect(differencesOf(right.replace('format 2\n', '').replace('submits', 'sends'))).toHaveLength(1);
  });
});
