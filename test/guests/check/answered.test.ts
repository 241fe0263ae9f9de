/** The check that hosted programs answer at all. It is separate, since a silent program violates no property. */
import { expect, test } from 'vitest';
import { createExpectation, noReasonFoundText, undecidedReason } from '../../../src/checker/expectation.js';
import { type Exchange, traceOf } from './exchanges.js';

const echo = { type: 'echo', echo: 1 };
const last = { ...echo, final: true };
const answer = { type: 'echo_ok', echo: 1 };
const refusal = { type: 'error', code: 11 };
const lastRead = { type: 'read', key: 0, final: true };
const missingKey = { type: 'error', code: 20, text: 'key does not exist' };
const silence = { type: 'error', code: 0, text: 'no answer within 5 s' };
const absence = { type: 'error', code: 1, text: 'the program does not run' };
const exit = { type: 'exited', code: 1, signal: null, crashPoint: null, stderrTail: 'IndexError' };

type Events = readonly (readonly [number, object])[];

function expectationOf(exchanges: readonly Exchange[], events: Events = [], availability = 0) {
  const expectation = createExpectation();
  for (const record of traceOf('echo', exchanges, events)) {
    if (record.kind === 'run') Object.assign(record.preset.configuration.guests ?? {}, { availability });
    expectation.fold(record);
  }
  return expectation.state(0);
}

test.each<[string, readonly Exchange[], string]>([
  ['all requests are answered', Array.from({ length: 398 }, () => [echo, answer]), 'all 398 requests were answered'],
  ['no request was sent', [], 'no request was sent'],
  [
    'one node refuses its final request, but the other answers',
    [
      [last, answer],
      [last, refusal],
    ],
    '1 of 2 requests succeeded, 1 got an error (some errors are allowed)',
  ],
  [
    'a node was down, but answers at the end',
    [
      [echo, answer],
      [echo, absence, 'byHost'],
      [echo, silence, 'byHost'],
      [last, absence, 'byHost'],
      [last, answer],
      [last, answer],
    ],
    '3 of 6 requests succeeded, 2 went to a node that was down, 1 got no answer',
  ],
])('the expectation holds if %s', (_name, exchanges, text) => {
  expect(expectationOf(exchanges, [[0, { ...exit, expected: true }]])).toEqual({ state: 'held', text });
});

test.each<[string, readonly Exchange[], Events, RegExp]>([
  ['no request succeeds', [[echo, refusal]], [], /^0 of 1 request succeeded, 1 got an error/],
  [
    'a program exited unexpectedly',
    [[echo, answer]],
    [[1, { ...exit, expected: false }]],
    /^n2 ended by itself \(exit 1: IndexError\); the only request was answered$/,
  ],
  [
    'a node does not answer its final request',
    [
      [last, answer],
      [last, silence, 'byHost'],
    ],
    [],
    /^n2 no longer answers, although all faults have ended\. In the whole run, 1 of/,
  ],
  [
    'all nodes refuse their final requests',
    [
      [echo, answer],
      [last, refusal],
      [last, refusal],
    ],
    [],
    /^the last request to each node got an error, although all faults had ended\. In the whole run, 1 of/,
  ],
  [
    'all nodes have lost the key of their final reads',
    [
      [echo, answer],
      [lastRead, missingKey],
      [lastRead, missingKey],
    ],
    [],
    /^the last request to each node got an error, /,
  ],
])('the expectation fails if %s', (_name, exchanges, events, text) => {
  expect(expectationOf(exchanges, events)).toMatchObject({ state: 'failed', text: expect.stringMatching(text) });
});

test.each([
  [
    1,
    'failed',
    '--availability requires all requests to succeed, even during faults. In the whole run, 2 of 3 requests succeeded',
  ],
  [0.7, 'failed', '70 % of the requests to succeed'],
  [0.6, 'held', '2 of 3 requests succeeded'],
])('with a required availability of %d, the expectation has %s', (availability, state, text) => {
  const exchanges: readonly Exchange[] = [
    [echo, answer],
    [echo, silence, 'byHost'],
    [last, answer],
  ];
  expect(expectationOf(exchanges, [], availability)).toEqual({ state, text: expect.stringContaining(text) });
});

test.each<[string, readonly Exchange[], Events, string | undefined]>([
  ['a crash', [[echo, answer]], [[1, { ...exit, expected: false }]], 'crash'],
  ['refusals', [[echo, refusal]], [], 'refusals'],
  ['silence', [[echo, silence, 'byHost']], [], undefined],
])('after %s, more time is suggested only if it could help', (_name, exchanges, events, cause) => {
  const outcome = expectationOf(exchanges, events);
  expect(outcome.cause).toBe(cause);
  expect(undecidedReason(null, outcome, null).stuck === null).toBe(cause !== undefined);
});

/** Returns the closing reason of a run with a warning about the program's file, and then these. */
function reasonAfter(warnings: readonly string[], exchanges: readonly Exchange[], isCrash = false): string | null {
  const expectation = createExpectation();
  const topicOf = (text: string) => (text.includes(' left ') ? { topic: 'slow-reader' } : {});
  const note = (text: string, level = 'warning') =>
    expectation.fold({ kind: 'note', node: null, level, text, ...topicOf(text) } as never);
  for (const record of traceOf('echo', exchanges, [[0, { ...exit, expected: !isCrash }]])) {
    if (record.kind === 'end') for (const text of warnings) note(text);
    expectation.fold(record);
    if (record.kind === 'run') note('the file is not executable');
    if (record.kind === 'process') note('the time limit is reached', 'info');
  }
  return undecidedReason(null, expectation.state(0), null).stuck;
}

test.each<[string, readonly string[], Exchange, string | null]>([
  ['silence', [], [echo, silence, 'byHost'], noReasonFoundText],
  ['silence', ['n0 is loud'], [echo, silence, 'byHost'], 'perhaps what the run warned of: n0 is loud'],
  ['refusals', ['lin-kv is full'], [echo, refusal], 'perhaps what the run warned of: lin-kv is full'],
  [
    'silence',
    ['n0 left 9 kB for "a"', 'n12 left 1,200 kB for "b"', 'the machine is busy'],
    [echo, silence, 'byHost'],
    'perhaps what the run warned of: n0 left 9 kB for "a". Also, the machine is busy',
  ],
  ['a success', ['n0 is loud'], [echo, answer], null],
])('the closing reason after %s and the warnings %j', (_name, warnings, exchange, reason) => {
  expect(reasonAfter(warnings, [exchange])).toBe(reason);
  expect(reasonAfter(warnings, [exchange], true)).toBeNull();
});

test('a failed run quotes the most frequent error', () => {
  const notLeader: Exchange = [echo, { ...refusal, text: 'not a leader' }];
  expect(expectationOf([[echo, refusal], notLeader, notLeader]).text).toBe(
    '0 of 3 requests succeeded, 3 got an error (2 x error 11: not a leader)',
  );
});
