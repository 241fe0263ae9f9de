/** The checks of hosted workloads, on correct and wrong answers and on incomplete runs. */
import { describe, expect, test } from 'vitest';
import { createJudge } from '../../../src/checker/judge.js';
import { leftoverFilesHint } from '../../../src/guests/check/property-sentences.js';
import type { HostedWorkloadName } from '../../../src/schema/hosted-settings.js';
import { type Exchange, traceOf } from './exchanges.js';

function verdictOf(workload: HostedWorkloadName, exchanges: readonly Exchange[]) {
  const judge = createJudge();
  for (const record of traceOf(workload, exchanges)) judge.fold(record);
  const { state, violations, unknown } = judge.verdict();
  return { state, said: violations.map(({ property, text }) => `${property}: ${text}`), unknown };
}

const ok = (type: string, rest: object = {}) => ({ type: `${type}_ok`, ...rest });
const lost = { type: 'error', code: 0 };
const final = (rest: object): readonly Exchange[] => [
  [{ type: 'read', final: true }, ok('read', rest)],
  [{ type: 'read', final: true }, ok('read', rest)],
];

describe('a refused addition', () => {
  const add = (delta: number, answer: object): Exchange => [{ type: 'add', delta }, answer];
  const refusal = { type: 'error', code: 11 };
  const additions = [add(1, ok('add')), add(-8, ok('add')), add(9, ok('add')), add(5, refusal), add(20, refusal)];
  const advice = 'That error promises that the request has no effect; if it may have one, use error 13';

  test('is named if a read during the run needs it', () => {
    expect(verdictOf('pn-counter', [...additions, [{ type: 'read' }, ok('read', { value: 21 })]]).said).toEqual([
      "nothing-invented: n2 returned the counter value 21, but no combination of the clients' add requests " +
        'gives that value. The value fits if refused requests took effect: ' +
        `n1 refused {"delta":20,"type":"add"} with error 11. ${advice}`,
    ]);
  });

  test('is named if it explains a final read', () => {
    expect(verdictOf('pn-counter', [...additions, ...final({ value: 7 })]).said[0]).toMatch(
      /^right-sum: .*n2 refused {"delta":5,/,
    );
  });

  test('is not blamed if the program was not running', () => {
    const { said } = verdictOf('g-counter', [add(5, { type: 'error', code: 1 }), ...final({ value: 5 })]);
    expect(said[0]).not.toContain('refused');
  });

  test.each([4, 100])('is not blamed for the value %i, which it does not explain', (value) => {
    const { state, said } = verdictOf('pn-counter', [...additions, ...final({ value })]);
    expect(state).toBe('violated');
    expect(said.join()).not.toContain('refused');
  });
});

describe('correct answers', () => {
  test.each<[HostedWorkloadName, string, readonly Exchange[]]>([
    [
      'echo',
      'the payload is returned with its fields in another order',
      [[{ type: 'echo', echo: { a: 1, b: 2 } }, ok('echo', { echo: { b: 2, a: 1 } })]],
    ],
    [
      'unique-ids',
      'a number and a string with the same digit are different ids',
      [
        [{ type: 'generate' }, ok('generate', { id: 1 })],
        [{ type: 'generate' }, ok('generate', { id: '1' })],
      ],
    ],
    [
      'broadcast',
      'the final reads contain all messages',
      [[{ type: 'broadcast', message: 5 }, ok('broadcast')], ...final({ messages: [5] })],
    ],
    [
      'broadcast',
      'an unacknowledged message is lost',
      [
        [{ type: 'broadcast', message: 4 }, ok('broadcast')],
        [{ type: 'broadcast', message: 5 }, lost],
        ...final({ messages: [4] }),
      ],
    ],
    ['g-set', 'an unacknowledged element is present', [[{ type: 'add', element: 5 }, null], ...final({ value: [5] })]],
    [
      'pn-counter',
      'all final reads return the sum',
      [[{ type: 'add', delta: 5 }, ok('add')], [{ type: 'add', delta: -2 }, ok('add')], ...final({ value: 3 })],
    ],
    [
      'pn-counter',
      'an unacknowledged addition took effect',
      [[{ type: 'add', delta: 5 }, ok('add')], [{ type: 'add', delta: -2 }, lost], ...final({ value: 3 })],
    ],
    [
      'pn-counter',
      'an unacknowledged addition did not take effect',
      [[{ type: 'add', delta: 5 }, ok('add')], [{ type: 'add', delta: -2 }, lost], ...final({ value: 5 })],
    ],
    [
      'consensus',
      'all clients get the same value',
      [
        [{ type: 'propose', value: 1 }, lost],
        [{ type: 'propose', value: 2 }, ok('propose', { value: 1 })],
        [{ type: 'propose', value: 3 }, ok('propose', { value: 1 })],
      ],
    ],
  ])('%s: %s', (workload, _name, exchanges) => {
    expect(verdictOf(workload, exchanges)).toEqual({ state: 'holds', said: [], unknown: [] });
  });
});

describe('wrong answers', () => {
  test.each<[HostedWorkloadName, readonly Exchange[], string]>([
    ['echo', [[{ type: 'echo', echo: 'a' }, ok('echo', { echo: 'b' })]], 'same-payload: n1 answered "b" to "a"'],
    [
      'echo',
      [[{ type: 'echo', echo: 'a' }, ok('echo')]],
      "well-formed: n1 sent a malformed answer to c1's echo request: " +
        'the field "echo" is missing; it must contain a value',
    ],
    [
      'unique-ids',
      [
        [{ type: 'generate' }, ok('generate', { id: 1 })],
        [{ type: 'generate' }, ok('generate', { id: 1 })],
      ],
      'unique-ids: ids must be unique, but the id 1 was handed out by n1 and by n2',
    ],
    [
      'broadcast',
      [
        [{ type: 'broadcast', message: 5 }, ok('broadcast')],
        [{ type: 'read' }, ok('read', { messages: [7] })],
      ],
      `nothing-invented: n2 returned the value 7, which no client had sent in this run${leftoverFilesHint}`,
    ],
    [
      'broadcast',
      [[{ type: 'broadcast', message: 5 }, ok('broadcast')], ...final({ messages: [] })],
      'nothing-lost: at the end of the run, n2 is missing 1 of 1 value that clients had stored. ' +
        'The value 5 is missing, although n1 had confirmed storing it',
    ],
    [
      'g-counter',
      [[{ type: 'add', delta: 5 }, ok('add')], ...final({ value: 4 })],
      'right-sum: at the end of the run, the counter at n2 is 4, but the successful add requests sum to 5',
    ],
    [
      'g-counter',
      [
        [{ type: 'add', delta: 5 }, ok('add')],
        [{ type: 'read' }, ok('read', { value: 6 })],
      ],
      'nothing-invented: n2 returned the counter value 6, ' +
        `but no combination of the clients' add requests gives that value${leftoverFilesHint}`,
    ],
    ...[6, -3].map((value): [HostedWorkloadName, readonly Exchange[], string] => [
      'pn-counter',
      [
        [{ type: 'add', delta: 5 }, ok('add')],
        [{ type: 'add', delta: -2 }, ok('add')],
        [{ type: 'read' }, ok('read', { value })],
      ],
      `nothing-invented: n1 returned the counter value ${value}, ` +
        `but no combination of the clients' add requests gives that value${leftoverFilesHint}`,
    ]),
    [
      'lin-kv',
      [
        [{ type: 'write', key: 1, value: 5 }, ok('write')],
        [{ type: 'read', key: 1 }, ok('read', { value: 4 })],
      ],
      `linearizability: c2 read the value 4 from key 1, but nobody had written the value 4 in this run${leftoverFilesHint}`,
    ],
    [
      'consensus',
      [
        [{ type: 'propose', value: 1 }, ok('propose', { value: 1 })],
        [{ type: 'propose', value: 2 }, ok('propose', { value: 2 })],
      ],
      'agreement: n1 decided 1, but n2 decided 2',
    ],
    [
      'consensus',
      [
        [{ type: 'propose', value: 1 }, ok('propose', { value: 1 })],
        [{ type: 'propose', value: 2 }, null],
        [{ type: 'propose', value: 3 }, ok('propose', { value: 2 })],
      ],
      'agreement: n1 decided 1, and later 2',
    ],
    [
      'consensus',
      [[{ type: 'propose', value: 1 }, ok('propose', { value: null })]],
      'validity: n1 decided null, which nobody had proposed in this run',
    ],
    [
      'consensus',
      [[{ type: 'propose', value: 1 }, ok('propose', { value: 'tea' })]],
      `validity: n1 decided "tea", which nobody had proposed in this run${leftoverFilesHint}`,
    ],
  ])('%s', (workload, exchanges, sentence) => {
    const { state, said } = verdictOf(workload, exchanges);
    expect(state).toBe('violated');
    expect(said[0]).toBe(sentence);
  });
});

test.each<[HostedWorkloadName, readonly Exchange[]]>([
  [
    'lin-kv',
    [
      [{ type: 'write', key: 1, value: 5 }, ok('write')],
      [{ type: 'read', key: 1 }, ok('read', { value: 5 })],
      [{ type: 'read', key: 1 }, ok('read', { value: 5 })],
      [{ type: 'read', key: 1 }, ok('read', { value: 5 })],
    ],
  ],
  [
    'broadcast',
    [
      [{ type: 'broadcast', message: 5 }, ok('broadcast')],
      [{ type: 'echo' }, null],
      [{ type: 'echo' }, null],
      [{ type: 'read' }, ok('read', { messages: [5] })],
    ],
  ],
])('%s: an answer is no violation if its request may be in a gap of the records', (workload, exchanges) => {
  const judge = createJudge();
  for (const record of traceOf(workload, exchanges)) {
    const isLost = record.node === 2 && record.sequence < 2;
    if (!isLost) judge.fold(record);
  }
  expect(judge.verdict()).toMatchObject({ state: 'unknown', violations: [] });
});

test.each([0, 1, 11])('the verdict is unknown if the final read of a node ends with error %i', (code) => {
  const { state, unknown } = verdictOf('broadcast', [
    [{ type: 'broadcast', message: 5 }, ok('broadcast')],
    [{ type: 'read', final: true }, ok('read', { messages: [5] })],
    [
      { type: 'read', final: true },
      { type: 'error', code, text: 'no answer within 5 s' },
    ],
  ]);
  expect(state).toBe('unknown');
  expect(unknown[0]).toMatch(
    /cannot tell whether n\d kept its data\. A client's attempt to read it at the end of the run failed: /,
  );
  expect(unknown[0]).toMatch(/the run failed: "?no answer within 5 s/);
});

test('the verdict is unknown if the run has no final reads', () => {
  const { state, unknown } = verdictOf('broadcast', [[{ type: 'broadcast', message: 5 }, ok('broadcast')]]);
  expect({ state, unknown }).toEqual({
    state: 'unknown',
    unknown: ['the run was stopped before clients could read back what each node had stored'],
  });
});

test('a node that repeatedly returns an invented value is reported once', () => {
  const read: Exchange = [{ type: 'read' }, ok('read', { value: [7] })];
  expect(verdictOf('g-set', [read, read, read, read]).said).toEqual([
    `nothing-invented: n1 returned the value 7, which no client had sent in this run${leftoverFilesHint}`,
    `nothing-invented: n2 returned the value 7, which no client had sent in this run${leftoverFilesHint}`,
  ]);
});

test('a node that lags behind in one final read is not accused while the next read is unanswered', () => {
  const add: Exchange = [{ type: 'add', element: 5 }, ok('add')];
  const unanswered: Exchange = [{ type: 'read', final: true }, null];
  expect(verdictOf('g-set', [add, ...final({ value: [] })]).state).toBe('violated');
  expect(verdictOf('g-set', [add, ...final({ value: [] }), unanswered, unanswered]).state).toBe('unknown');
});

test('a run that is cut off during its final reads has lost nothing', () => {
  const judge = createJudge();
  const exchanges: readonly Exchange[] = [[{ type: 'add', element: 5 }, ok('add')], ...final({ value: [] })];
  for (const record of traceOf('g-set', exchanges).slice(0, -1)) judge.fold(record);
  expect(judge.finish().verdict).toMatchObject({ state: 'unknown', violations: [] });
});

describe('null in an answer', () => {
  const poll = { type: 'poll', offsets: { k: 0 } };
  const readList = { type: 'txn', txn: [['r', 1, null]] };

  test.each<[HostedWorkloadName, object, object]>([
    ['broadcast', { type: 'read' }, ok('read', { messages: null })],
    ['g-set', { type: 'read' }, ok('read', { value: null })],
    ['kafka', poll, ok('poll', { msgs: { k: null } })],
    ['txn-list-append', readList, ok('txn', { txn: [['r', 1, null]] })],
    ['txn-list-append', { type: 'txn', txn: [] }, ok('txn', { txn: null })],
    ['txn-rw-register', { type: 'txn', txn: [] }, ok('txn', { txn: null })],
  ])('%s: is an empty list in the answer to %j', (workload, request, answer) => {
    expect(verdictOf(workload, [[request, answer]]).said).toEqual([]);
  });

  test.each<[HostedWorkloadName, object, object]>([
    ['broadcast', { type: 'read' }, ok('read')],
    ['g-set', { type: 'read' }, ok('read', { value: {} })],
    ['g-counter', { type: 'read' }, ok('read', { value: null })],
    ['kafka', poll, ok('poll', { msgs: null })],
    ['kafka', poll, ok('poll', { msgs: { k: [null] } })],
    ['kafka', { type: 'list_committed_offsets', keys: ['k'] }, ok('list_committed_offsets', { offsets: null })],
    ['txn-list-append', readList, ok('txn', { txn: null })],
    ['txn-rw-register', { type: 'txn', txn: [] }, ok('txn')],
  ])('%s: does not make the answer to %j right if it is %j', (workload, request, answer) => {
    expect(verdictOf(workload, [[request, answer]]).said).toEqual([expect.stringMatching(/^well-formed: /)]);
  });

  test.each<[HostedWorkloadName, Exchange, string]>([
    ['broadcast', [{ type: 'broadcast', message: 5 }, ok('broadcast')], 'messages'],
    ['g-set', [{ type: 'add', element: 5 }, ok('add')], 'value'],
  ])('%s: loses the data in a final read, as an empty list does', (workload, write, field) => {
    const verdict = verdictOf(workload, [write, ...final({ [field]: null })]);
    expect(verdict).toEqual(verdictOf(workload, [write, ...final({ [field]: [] })]));
    expect(verdict.said[0]).toMatch(/^nothing-lost: /);
  });
});

describe('a recorded cas that may create its key', () => {
  const create: Exchange = [{ type: 'cas', key: 1, from: 0, to: 4, create_if_not_exists: true }, ok('cas')];
  const read = (key: number, value: number): Exchange => [{ type: 'read', key }, ok('read', { value })];

  test('makes the key unknown', () => {
    expect(verdictOf('lin-kv', [create, read(1, 4)])).toEqual({
      state: 'unknown',
      said: [],
      unknown: [expect.stringMatching(/^key 1 could not be checked, .*create_if_not_exists/)],
    });
  });

  test('excuses nothing before it, and nothing on another key', () => {
    expect(verdictOf('lin-kv', [read(1, 4), create]).state).toBe('violated');
    expect(verdictOf('lin-kv', [create, read(2, 4)]).state).toBe('violated');
  });
});
