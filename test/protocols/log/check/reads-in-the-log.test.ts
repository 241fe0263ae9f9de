/** A read that was also resent as a command has two right answers: the leader's, and the one in the log. */
import { expect, test } from 'vitest';
import { verdictOf } from '../../../checker/verdict-of.js';
import { command, LogScript, r0, r1, slot } from './log-script.js';

/** The leader serves read 2 when `a` is 1. Then `a` becomes 2. */
function servedRead(): LogScript {
  const script = new LogScript();
  script.leads('1.0', [
    [r0, []],
    [r1, []],
  ]);
  script.invokes(1, 'put a 1');
  script.decides('1.0', 0, command(1, 'put a 1'));
  script.answers(1, 'ok');
  script.invokes(2, 'get a');
  script.acts(r0, { type: 'read-served', session: 7, sequence: 2, index: slot(1) });
  script.invokes(3, 'put a 2');
  script.decides('1.0', 1, command(3, 'put a 2'));
  return script;
}

const violated = (script: LogScript): readonly string[] => [
  ...new Set(verdictOf(script.told()).violations.map(({ property }) => property)),
];

test.each([
  ['1', []],
  ['2', []],
  ['(none)', ['linearizability']],
])('the answer %s to a read that was served and is in the log violates %j', (result, properties) => {
  const script = servedRead();
  script.decides('1.0', 2, command(2, 'get a'));
  script.answers(2, result);
  expect(violated(script)).toEqual(properties);
});

test.each([
  ['the answered read', command(2, 'get a'), []],
  ['a read that nobody sent', command(4, 'get a'), ['validity']],
  ['a write with the number of the read', command(2, 'put a 3'), ['validity']],
])('%s reaches the log after the answer', (_, late, properties) => {
  const script = servedRead();
  script.answers(2, '1');
  script.decides('1.0', 2, late);
  expect(violated(script)).toEqual(properties);
});
