/** The Kafka-style workload, with one log per key: which values a poll must not return, and which it may omit. */
import { describe, expect, test } from 'vitest';
import { createJudge } from '../../../src/checker/judge.js';
import { leftoverFilesHint } from '../../../src/guests/check/property-sentences.js';
import { seededRandom } from '../../../src/faults/random.js';
import { exactJsonInteger } from '../../../src/schema/exact-json.js';
import { type Exchange, traceOf } from './exchanges.js';

function violationsOf(exchanges: readonly Exchange[]): readonly string[] {
  const judge = createJudge();
  for (const record of traceOf('kafka', exchanges)) judge.fold(record);
  return judge.verdict().violations.map(({ property, text }) => `${property}: ${text.replace(/ \(at .*/, '')}`);
}

const send = (msg: number, offset: unknown): Exchange => [
  { type: 'send', key: 'k', msg },
  { type: 'send_ok', offset },
];
const poll = (from: number, msgs: readonly (readonly [unknown, number])[] | null): Exchange => [
  { type: 'poll', offsets: { k: from } },
  { type: 'poll_ok', msgs: { k: msgs } },
];
const commit = (offset: number, isAnswered = true): Exchange => [
  { type: 'commit_offsets', offsets: { k: offset } },
  isAnswered ? { type: 'commit_offsets_ok' } : null,
];
const committed = (offset: number | null): Exchange => [
  { type: 'list_committed_offsets', keys: ['k'] },
  { type: 'list_committed_offsets_ok', offsets: offset === null ? {} : { k: offset } },
];
const nothing: Exchange = [
  { type: 'poll', offsets: {} },
  { type: 'poll_ok', msgs: {} },
];

describe('correct answers', () => {
  test.each<[string, readonly Exchange[]]>([
    [
      'gaps between offsets',
      [
        send(1, 5),
        send(2, 9),
        poll(0, [
          [5, 1],
          [9, 2],
        ]),
      ],
    ],
    ['a poll omits the latest messages', [send(1, 0), send(2, 1), poll(0, [[0, 1]]), poll(0, null)]],
    ['a message that was never acknowledged', [[{ type: 'send', key: 'k', msg: 1 }, null], poll(0, [[3, 1]])]],
    ['no committed offset is returned, before or after a commit', [committed(null), commit(4), committed(null)]],
    ['a client that is behind commits a lower offset', [commit(4), commit(2), committed(2)]],
    ['a lower offset is committed, and the higher offset stays', [commit(4), commit(2), committed(4)]],
    ['a lower commit without an answer', [commit(4), commit(2, false), committed(2)]],
    ['a lower committed offset than before', [commit(2), nothing, commit(4), nothing, committed(2)]],
    ['a committed offset that is forgotten', [commit(4), nothing, committed(null)]],
    ['the next offset in place of the committed one', [commit(4), committed(5)]],
    ['offset 0 before any commit', [committed(0)]],
  ])('%s', (_name, exchanges) => {
    expect(violationsOf(exchanges)).toEqual([]);
  });
});

test('counts how often clients found a lower committed offset than before', () => {
  const judge = createJudge();
  for (const record of traceOf('kafka', [commit(4), nothing, committed(null)])) judge.fold(record);
  expect(judge.verdict().limits).toEqual([
    "on 1 occasion, a client's saved reading position in a Kafka log moved backwards. " +
      'This is allowed, but messages may be read twice',
  ]);
});

describe('wrong answers', () => {
  test.each<[readonly Exchange[], string]>([
    [
      [send(1, 5), send(2, 5)],
      'unique-offsets: at 0.004 s, two values got the same position (offset 5) in Kafka log "k". ' +
        'First n1 reported the value 1 there, then n2 reported the value 2',
    ],
    [
      [
        send(1, 5),
        send(2, 7),
        send(3, 6),
        poll(5, [
          [5, 1],
          [7, 2],
        ]),
      ],
      'nothing-skipped: at 0.008 s, n2 answered a read of Kafka log "k" and jumped over offset 6 to offset 7. ' +
        'But n1 confirmed that it stored the value 3 at the skipped offset',
    ],
    [
      [send(2, 7), poll(5, [[7, 2]]), send(3, 6)],
      'nothing-skipped: at 0.004 s, n2 answered a read of Kafka log "k" and jumped over offset 6 to offset 7. ' +
        'But n1 confirmed that it stored the value 3 at the skipped offset',
    ],
    [
      [
        send(1, 5),
        send(2, 7),
        poll(0, [
          [7, 2],
          [5, 1],
        ]),
      ],
      'growing-offsets: at 0.006 s, n1 returned Kafka log "k" in the wrong order: offset 7 came before offset 5',
    ],
    [
      [send(1, 5), poll(6, [[5, 1]])],
      'growing-offsets: at 0.004 s, a client asked for Kafka log "k" from offset 6 on, ' +
        'but the answer of n2 starts at offset 5',
    ],
    [
      [poll(0, [[5, 1]])],
      'nothing-invented: at 0.002 s, n1 reported the value 1 at offset 5 of Kafka log "k". ' +
        `But no client had added that value to that log in this run${leftoverFilesHint}`,
    ],
    [
      [commit(4), commit(2), committed(6)],
      'committed-offsets: at 0.006 s, n1 claimed that Kafka log "k" is marked as read up to offset 6. ' +
        `But no client had marked it beyond offset 4${leftoverFilesHint}`,
    ],
    [
      [committed(1)],
      'committed-offsets: at 0.002 s, n1 claimed that Kafka log "k" is marked as read up to offset 1. ' +
        `But no client had marked any of it as read${leftoverFilesHint}`,
    ],
    [
      [
        [
          { type: 'poll', offsets: {} },
          { type: 'poll_ok', msgs: { k: [5] } },
        ],
      ],
      "well-formed: n1 sent a malformed answer to c1's poll request: " +
        'the field "msgs" contains {"k":[5]}, but it must contain a list of [offset, message] pairs for each key',
    ],
  ])('%j', (exchanges, sentence) => {
    expect(violationsOf(exchanges)).toEqual([sentence]);
  });
});

test('finds a skipped message exactly if comparing each message with each poll finds one', { tags: 'slow' }, () => {
  const random = seededRandom(5);
  let lossCount = 0;
  for (let round = 0; round < 1_000; round++) {
    const offsets = Array.from({ length: 8 }, (_, offset) => offset);
    const exchanges: Exchange[] = [];
    const polls: (readonly number[])[] = [];
    const acknowledged: number[] = [];
    for (const offset of offsets) exchanges.push([{ type: 'send', key: 'k', msg: offset }, null]);
    for (let step = 0; step < 6; step++) {
      const offset = random.between(0, 7);
      if (random.between(0, 1) === 0) {
        exchanges.push(send(offset, offset));
        acknowledged.push(offset);
        continue;
      }
      const found = offsets.filter((each) => each >= offset && random.between(0, 3) > 0);
      exchanges.push(
        poll(
          offset,
          found.map((each) => [each, each]),
        ),
      );
      polls.push([offset - 1, ...found]);
    }
    const isLost = acknowledged.some((offset) =>
      polls.some((found) => (found[0] ?? 0) < offset && offset < (found.at(-1) ?? 0) && !found.includes(offset)),
    );
    if (isLost) lossCount++;
    expect(violationsOf(exchanges).some((text) => text.startsWith('nothing-skipped'))).toBe(isLost);
  }
  expect(lossCount).toBeGreaterThan(200);
});

test('offsets beyond 2^53 are compared exactly', () => {
  const [first, second, third] = [1n, 2n, 3n].map((step) => exactJsonInteger(1_700_000_000_000_000_000n + step));
  const sends = [send(1, first), send(2, second), send(3, third)];
  expect(
    violationsOf([
      ...sends,
      poll(0, [
        [first, 1],
        [second, 2],
      ]),
    ]),
  ).toEqual([]);
  expect(
    violationsOf([
      ...sends,
      poll(0, [
        [first, 1],
        [third, 3],
      ]),
    ]),
  ).toEqual([
    expect.stringMatching(/^nothing-skipped: .* over offset 1700000000000000002 to offset 1700000000000000003/),
  ]);
});

test('a refused commit has no effect', () => {
  const refused: Exchange = [commit(9)[0], { type: 'error', code: 11 }];
  expect(violationsOf([commit(4), refused, committed(4)])).toEqual([]);
  expect(violationsOf([commit(4), refused, committed(9)])).toEqual([
    expect.stringMatching(/^committed-offsets: n2 refused /),
  ]);
});

test('a value that clients sent twice may have two offsets, but not three', () => {
  expect(violationsOf([send(1, 0), send(1, 1)])).toEqual([]);
  expect(violationsOf([send(1, 0), send(1, 1), poll(2, [[2, 1]])])).toEqual([
    expect.stringMatching(/^nothing-invented/),
  ]);
});
