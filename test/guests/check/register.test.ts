/** The linearizability check of `lin-kv`: example histories, counterexamples, and comparisons with brute force. */
import { describe, expect, test } from 'vitest';
import { Violations } from '../../../src/checker/verdict/violations.js';
import { seededRandom } from '../../../src/faults/random.js';
import type { NodeId } from '../../../src/paxos/ballot.js';
import type { HostedOperation } from '../../../src/guests/check/operation.js';
import { leftoverFilesHint } from '../../../src/guests/check/property-sentences.js';
import type { MessageBody } from '../../../src/schema/hosted-settings.js';
import { checkLinearizable } from '../../../src/guests/check/register-order.js';
import {
  type Access,
  accessOf,
  judgeRegister,
  RegisterChecker,
  relevantAccesses,
  shortestCounterexample,
  counterexampleSummary,
} from '../../../src/guests/check/register-checker.js';
import { isFuzzing, testSeed } from '../../seeds.js';
import { runOf } from './exchanges.js';

const label = (node: NodeId): string => `c${node}`;

/**
 * Parses a history with one operation per word. "1w4@1-2" means that client 1 writes 4, with the call at position 1 and
 * the answer at position 2. "2r4" reads 4, "2r-" finds no value, "1c4>5" is a compare-and-set from 4 to 5, and "1x4>5"
 * is one that fails. "1m4>5" fails because the key is missing, "1e4" is a write that gets error 13, and "1n-" reads
 * null. "1f4" is a write that is refused, and "1g4>5" a refused compare-and-set.
 * An operation without an end position was never answered.
 */
function operationsOf(text: string): readonly HostedOperation[] {
  return text.split(' ').map((word) => {
    const [, client, verb, value = '', , to, from, until] =
      /^(\d)([wrcxmenfg])(-|\d+)(>(\d+))?@(\d+)-(\d*)$/.exec(word) ?? [];
    const place = Number(from);
    const requests: { readonly [verb: string]: MessageBody } = {
      w: { type: 'write', value: Number(value) },
      r: { type: 'read' },
      c: { type: 'cas', from: Number(value), to: Number(to) },
    };
    const answers: { readonly [verb: string]: MessageBody } = {
      w: { type: 'write_ok' },
      r: value === '-' ? { type: 'error', code: 20 } : { type: 'read_ok', value: Number(value) },
      c: { type: 'cas_ok' },
      x: { type: 'error', code: 22 },
      m: { type: 'error', code: 20 },
      e: { type: 'error', code: 13 },
      f: { type: 'error', code: 11 },
      g: { type: 'error', code: 11 },
      n: { type: 'read_ok', value: null },
    };
    const origin = { node: Number(client) as NodeId, incarnation: 1, sequence: place, atMs: place };
    return {
      client: Number(client) as NodeId,
      node: 0 as NodeId,
      request: requests[{ x: 'c', m: 'c', e: 'w', f: 'w', g: 'c', n: 'r' }[verb ?? ''] ?? verb ?? ''] ?? {},
      isFinal: false,
      callOrigin: origin,
      callIndex: place,
      completion: until === '' ? null : { origin, index: Number(until), answer: answers[verb ?? ''] ?? {} },
    };
  });
}

const historyOf = (text: string): readonly Access[] => operationsOf(text).flatMap((each) => accessOf(each) ?? []);

describe('linearizable histories', () => {
  test.each([
    ['a write, and then a read of its value', '1w4@1-2 2r4@3-4'],
    ['reads concurrent with a write see the old or the new value', '1w4@1-5 2r-@2-3 3r4@4-6'],
    ['a write that was never answered, and read later', '1w4@1- 2r-@2-3 2r4@4-5'],
    ['a write that was never answered, and never seen', '1w3@1-2 1w4@3- 2r3@5-6 2r3@7-8'],
    ['a missing key is read as null', '1n-@1-2 1w4@3-4 2r4@5-6'],
    ['a compare-and-set finds no key before the first write', '1m4>5@1-2 1w4@3-4'],
    ['a compare-and-set', '1w4@1-2 2c4>5@3-4 3r5@5-6'],
    ['a compare-and-set that failed because a concurrent one came first', '1w4@1-2 2c4>5@3-6 3x4>6@4-7'],
  ])('%s', (_name, text) => {
    expect(judgeRegister(historyOf(text))).toBe('fits');
  });
});

describe('other histories are reported with their shortest counterexample', () => {
  test.each([
    [
      'a stale read',
      '1w3@1-2 2r3@3-4 1w4@5-6 3r4@7-8 2r3@9-10',
      'c2 read the value 3 from key k. That result is out of date: c1 had already finished writing the newer value 4',
      3,
    ],
    [
      'a read finds no value after a write',
      '1w3@1-2 3r3@3-4 2r-@5-6',
      'c2 found no value at key k. That result is out of date: c1 had already finished writing the value 3',
      2,
    ],
    [
      'null is read after a write',
      '1w3@1-2 2n-@5-6',
      'c2 found no value at key k. That result is out of date: c1 had already finished writing the value 3',
      2,
    ],
    [
      'a compare-and-set finds no key after a write',
      '1w3@1-2 2m4>5@5-6',
      'c2 found no value at key k. That result is out of date: c1 had already finished writing the value 3',
      2,
    ],
    [
      'a write that ended with error 13 is not called finished',
      '1w1@1-2 1e2@3-6 2r2@4-5 3r1@7-8',
      'c3 read the value 1 from key k. That result is out of date: c2 had already read the newer value 2',
      4,
    ],
    [
      'a read of a value that was never written',
      '1w3@1-2 2r7@3-4',
      `c2 read the value 7 from key k, but nobody had written the value 7 in this run${leftoverFilesHint}`,
      1,
    ],
    [
      'a read of the new value, and then one of the old value',
      '1w3@1-2 1w4@3-9 2r4@4-5 3r3@6-7',
      'c3 read the value 3 from key k. That result is out of date: c2 had already read the newer value 4',
      4,
    ],
    [
      'a read contradicts a failed compare-and-set, after many earlier writes',
      '1w1@1-2 1w2@3-4 1w3@5-6 1w4@7-8 2w5@9- 3x4>6@10-11 3r4@12-13',
      'key k changed to the value 4, but no write explains the change. ' +
        "First c3's compare-and-set did not find that value. Later c3 did find it",
      4,
    ],
    [
      'two compare-and-sets succeed from the same value',
      '1w1@1-2 1c1>2@3-4 2c1>3@5-6',
      'c2 found the value 1 at key k and changed it to 3. That result is out of date: ' +
        'c1 had already finished writing the newer value 2',
      3,
    ],
    [
      'three compare-and-sets succeed from a value that was written twice',
      '1w1@1-9 2w1@2-10 3c1>2@3-11 4c1>3@4-12 5c1>4@5-13',
      'clients got results for key k that fit no order of their operations. ' +
        'The conflict appeared when c5 found the value 1 at key k and changed it to 4',
      5,
    ],
    [
      'a compare-and-set fails although the value matches',
      '1w1@1-2 2x1>3@3-4',
      "c2's compare-and-set reported that key k did not hold the value 1. That result is wrong: " +
        'c1 had already finished writing the value 1',
      2,
    ],
  ])('%s', (_name, text, headline, length) => {
    const history = historyOf(text);
    const finding = judgeRegister(history);
    if (typeof finding !== 'object') throw new Error(`found ${finding}`);
    const proof = shortestCounterexample(history, finding.until);
    expect(counterexampleSummary('k', proof, label)).toBe(headline);
    expect(proof).toHaveLength(length);
    expect(judgeRegister(proof)).toBeTypeOf('object');
  });
});

test('judgeRegister() agrees with trying all orders, on small random histories', { tags: 'slow' }, () => {
  const random = seededRandom(testSeed(7));
  const counts = { fits: 0, not: 0 };
  for (let round = 0; round < 2_000; round++) {
    const history = drawHistory(() => random.next());
    const isFitting = hasOrder(history, '');
    expect(judgeRegister(history) === 'fits', JSON.stringify(history)).toBe(isFitting);
    counts[isFitting ? 'fits' : 'not']++;
  }
  expect(Math.min(counts.fits, counts.not)).toBeGreaterThan(200);
});

test('checkLinearizable() agrees with trying all orders, on histories with unique values and pending writes', {
  tags: 'slow',
}, () => {
  const random = seededRandom(testSeed(8));
  const counts = { fits: 0, not: 0 };
  for (let round = 0; round < 8_000; round++) {
    const history = drawDistinct((most) => random.between(0, most));
    const isFitting = hasOrder(history, '');
    const found = checkLinearizable(history);
    expect(found, JSON.stringify(history)).toBe(isFitting);
    counts[isFitting ? 'fits' : 'not']++;
  }
  expect(Math.min(counts.fits, counts.not)).toBeGreaterThan(800);
});

test('pruning a history with relevantAccesses() does not change the verdict on later operations', {
  tags: 'slow',
}, () => {
  const random = seededRandom(testSeed(9));
  const counts = { fits: 0, not: 0, shorter: 0 };
  for (let round = 0; round < 3_000; round++) {
    const history = drawLong((most) => random.between(0, most));
    const now = 400 + random.between(0, 2_000);
    const endOf = ({ operation }: Access): number => operation.completion?.index ?? Number.POSITIVE_INFINITY;
    const isPending = (each: Access): boolean => endOf(each) > now && endOf(each) !== Number.POSITIVE_INFINITY;
    const known = history.filter((each) => each.operation.callIndex <= now && !isPending(each));
    if (judgeRegister(known) !== 'fits') continue;
    const later = history.filter((each) => !known.includes(each));
    const relevant = relevantAccesses(known, Math.min(...later.map(({ operation }) => operation.callIndex)));
    if (relevant.length < known.length) counts.shorter++;
    const isFitting = judgeRegister(history) === 'fits';
    expect(judgeRegister([...relevant, ...later]) === 'fits', JSON.stringify(history)).toBe(isFitting);
    counts[isFitting ? 'fits' : 'not']++;
  }
  expect(Math.min(counts.fits, counts.not, counts.shorter)).toBeGreaterThan(150);
});

test('relevantAccesses() keeps only two operations of a long sequential history', () => {
  const words = Array.from(
    { length: 2_000 },
    (_, at) => `1${at % 2 === 0 ? 'w' : 'r'}${at - (at % 2) + 1}@${at * 2}-${at * 2 + 1}`,
  );
  const history = historyOf(words.join(' '));
  expect(relevantAccesses(history, Number.POSITIVE_INFINITY)).toHaveLength(2);
});

describe('a checker that forgets the past after each answer', () => {
  test.each([
    ['a read', '1w1@1- 2r1@3-4', [1, 3, 11, 15]],
    ['a compare-and-set', '1w1@1- 2c1>2@3-4', [1, 3, 15]],
    ['an unanswered compare-and-set, whose value was read', '1w1@1- 2c1>2@3- 2r2@5-6', [1, 3, 5, 15]],
  ])('proves a stale read of an unanswered write that was seen by %s', (_name, past, calls) => {
    expect(citedCalls(`${past} 1w3@11-12 2r3@13-14 2r1@15-16`)).toEqual(calls);
  });

  test('lets no unanswered write take effect twice, to explain a failed compare-and-set', () => {
    expect(citedCalls('1w1@1- 2c1>2@3- 2r2@5-6 1w3@11-12 2r3@13-14 2x3>4@15-16')).toEqual([11, 15]);
  });

  test('cites a write as refused that was read first, and refused later', () => {
    expect(citedCalls('1w1@1-2 1r1@3-4 1f2@5-8 2r2@6-7')).toEqual([5, 6]);
  });

  describe('after the old value of an unanswered compare-and-set is overwritten', () => {
    const past = '1w1@1-2 2c1>2@3- 1w3@5-6 2r3@7-8';

    test.each([
      ['proves that its new value cannot be read', '2r2@11-12', [1, 3, 5, 11]],
      ['leaves it out of other evidence', '2x3>4@9-10', [5, 9]],
      ['suspects a refused write of the old value', '1f1@9-10 2r2@11-12', [1, 3, 5, 11, 9]],
      ['accepts a second write of the old value', '1w1@9-10 2r1@11-12', []],
      ['lets it succeed after that write', '1w1@9-10 2r2@11-12', []],
      ['lets it succeed only once', '1w1@9-10 2r2@11-12 1w1@13-14 2r2@15-16', [3, 11, 13, 15]],
      ['finds a value that nobody wrote after that write', '1w1@9-10 2r9@11-12', [11, 11]],
      [
        'lets it succeed after a write that is forgotten, too',
        '1w2@9- 1w1@11-12 2r2@13-14 1w4@15-16 2r4@17-18 2r2@19-20',
        [],
      ],
    ])('%s', (_name, later, calls) => {
      expect(citedCalls(`${past} ${later}`)).toEqual(calls);
    });

    test('remembers that only its success explains a failed compare-and-set', () => {
      expect(citedCalls('1w1@1-2 2c1>2@3- 1x1>9@5-6 1w3@7-8 2r3@9-10 1w1@11-12 2r2@13-14')).toEqual([1, 3, 5, 7, 13]);
    });
  });

  test.each([
    ['short histories', drawUnanswered],
    ['histories that write an old value again', (draw: Draw) => drawStore(draw, 'old values')],
    ['histories of three values', (draw: Draw) => drawStore(draw, 'three values')],
  ])(
    'agrees with trying all orders on %s, and its evidence has no order either',
    { tags: 'slow' },
    (_name, drawText) => {
      const random = seededRandom(testSeed(10));
      const counts = { fits: 0, not: 0 };
      for (let round = 0; round < 3_000; round++) {
        const text = drawText((most) => random.between(0, most));
        const history = historyOf(text);
        const calls = citedCalls(text);
        const isFitting = hasOrder(history, '');
        expect(calls.length === 0, text).toBe(isFitting);
        const cited = history.filter(({ from }) => calls.includes(from));
        expect(hasOrder(cited, ''), text).toBe(isFitting);
        counts[isFitting ? 'fits' : 'not']++;
      }
      if (!isFuzzing) expect(Math.min(counts.fits, counts.not)).toBeGreaterThan(300);
    },
  );
});

/** Puts operations one after the other. One that ends with "?" gets no answer. */
const inTurn = (words: readonly string[]): string =>
  words.map((word, at) => `1${word.replace('?', '')}@${2 * at}-${word.endsWith('?') ? '' : 2 * at + 1}`).join(' ');

const times = (length: number, words: (at: number) => string | readonly string[]): readonly string[] =>
  Array.from({ length }, (_, at) => words(at)).flat();

describe('with many unanswered writes', () => {
  const judged = (words: readonly string[]) => judgeRegister(historyOf(inTurn(words)));

  test.each([
    ['five values', times(100, (at) => `w${at % 5}?`)],
    ['thirty values', times(30, (at) => `w${at}?`)],
  ])('of %s, the search reaches a verdict', (_name, lost) => {
    const words = ['w0', ...lost, 'w3', 'x1>2', 'r3', 'r1', 'r2', 'r4'];
    expect(judged(words)).toBe('fits');
    expect(judged([...words, 'r99'])).toEqual({ until: 2 * words.length + 1 });
  });

  test('of one value, each explains one read', () => {
    const words = (readCount: number) => [...times(40, () => 'w1?'), ...times(readCount, () => ['w2', 'r1'])];
    expect(judged(words(40))).toBe('fits');
    expect(judged(words(41))).toBeTypeOf('object');
  });
});

describe('a refused request that took effect', () => {
  const textOf = (words: string) => checked(inTurn(words.split(' '))).violations[0]?.text;

  test('is called that, with the advice to use error 13', () => {
    expect(textOf('w1 f2 r2')).toBe(
      'n1 refused {"type":"write","value":2} with error 11, but n1 returned the value 2 of key null. ' +
        'That error promises that the request has no effect; if it may have one, use error 13',
    );
  });

  test.each([
    ['a write', 'w1 f2 r2', [2, 4]],
    ['a compare-and-set', 'w1 g1>2 r2', [2, 4]],
    ['a compare-and-set that found another value', 'w1 x5>2 r2', [2, 4]],
    ['a write, and not a compare-and-set that failed later', 'w1 f2 x5>2 r2', [2, 6]],
    ['a write that a compare-and-set saw', 'w1 f2 c2>3', [2, 4]],
    ['a write that an unanswered compare-and-set saw', 'w1 f2 c2>3? r3', [2, 6, 4]],
    ['a write from before the pruned past', 'f2 w1 r1 w3 r3 r2', [0, 10]],
  ])('is cited first: %s', (_name, words, calls) => {
    expect(textOf(words)).toContain('use error 13');
    expect(citedCalls(inTurn(words.split(' ')))).toEqual(calls);
  });

  test('is only a possible cause if the read may be stale', () => {
    expect(textOf('w1 w2 f1 r1')).toMatch(
      /out of date.*\. The value fits if refused requests took effect: .*error 13$/,
    );
    expect(citedCalls(inTurn(['w1', 'w2', 'f1', 'r1']))).toEqual([0, 2, 6, 4]);
  });

  test.each([
    ['a stale read after a successful retry', 'f1 w1 w2 r1'],
    ['a stale read after a compare-and-set that rightly failed', 'w1 w2 x5>1 r1'],
    ['a stale read that the refused compare-and-set cannot explain', 'w1 w2 g5>1 r1'],
    ['another value', 'w1 f2 r3'],
  ])('is not blamed for %s', (_name, words) => {
    expect(textOf(words)).not.toContain('refused');
  });
});

// Pruning that follows the chain from each of its links does not end within the test's time limit.
test('a chain of 4,000 unanswered compare-and-sets is pruned', { tags: 'slow' }, () => {
  const words = ['w0', ...times(4_000, (at) => `c${at}>${at + 1}?`), 'r4000', 'w5000', 'r5000'];
  expect(checked(inTurn(words), 'in batches')).toMatchObject({ violationCount: 0, unknownCount: 0 });
});

test('the evidence is short if a value is written again after thousands of operations', { tags: 'slow' }, () => {
  const words = ['w1', 'c1>2?', ...times(2_500, (at) => [`w${at + 10}`, `r${at + 10}`]), 'w1', 'r2', 'r10'];
  expect(citedCalls(inTurn(words))).toHaveLength(3);
});

/** Returns the positions of the calls that the violation cites, or none if the history is linearizable. */
function citedCalls(text: string): readonly number[] {
  const violations = checked(text);
  expect(violations.unknownReasons, text).toEqual([]);
  return violations.violations.flatMap(({ evidence }) => evidence.map(({ sequence }) => sequence));
}

/** Feeds a history to a checker. An unanswered operation times out at once. */
function checked(text: string, when: 'after each event' | 'in batches' = 'after each event'): Violations {
  const violations = new Violations(runOf('lin-kv').preset.configuration);
  const checker = new RegisterChecker(violations);
  const events = operationsOf(text).flatMap((operation) => {
    const timeout = { origin: operation.callOrigin, index: operation.callIndex, answer: { type: 'error', code: 0 } };
    const completion = operation.completion ?? timeout;
    return [
      { index: operation.callIndex, operation, completion: null },
      { index: completion.index, operation, completion },
    ];
  });
  for (const { operation, completion } of events.sort((a, b) => a.index - b.index)) {
    operation.completion = completion;
    if (completion === null) checker.recordCall(operation);
    else checker.recordAnswer(operation);
    if (when === 'after each event') checker.judge();
  }
  checker.finish();
  return violations;
}

type Draw = (most: number) => number;

/**
 * Draws 24 operations on a store that executes an unanswered request at once, later or never. Now and then it is wrong,
 * and executes one twice, or although it has refused it. With 'old values', values are new at first, so that the
 * checker prunes, and then they are often those that an unanswered compare-and-set expects.
 */
function drawStore(draw: Draw, values: 'old values' | 'three values'): string {
  let held = 0;
  let newest = 0;
  const lost: { readonly expected: number | null; readonly written: number }[] = [];
  const execute = ({ expected, written }: (typeof lost)[number]): boolean => {
    if (expected !== null && expected !== held) return false;
    held = written;
    return true;
  };
  const words = Array.from({ length: 24 }, (_, at) => {
    const span = `@${at * 100}-${at * 100 + (draw(5) === 0 ? 160 + 110 * draw(1) : 50)}`;
    const late = lost[draw(2 * lost.length)];
    if (late !== undefined && execute(late) && draw(3) > 0) lost.splice(lost.indexOf(late), 1);
    const anyValue = 1 + draw(values === 'three values' ? 2 : newest);
    const kind = draw(9);
    if (kind < 4) return `1r${(draw(40) === 0 ? anyValue : held) || '-'}${span}`;
    const oldValue = lost[draw(lost.length)]?.expected ?? anyValue;
    const nextValue = at > 10 && draw(1) === 0 ? oldValue : ++newest;
    const written = values === 'three values' ? 1 + draw(2) : nextValue;
    // The value that an unanswered compare-and-set expects tells whether it has taken effect.
    const expected = kind < 7 || held === 0 ? null : draw(2) === 0 ? oldValue : held;
    const operands = expected === null ? written : `${expected}>${written}`;
    const fate = draw(9);
    if (fate === 0) {
      if (draw(3) === 0) execute({ expected, written });
      return `1${expected === null ? 'f' : 'g'}${operands}${span}`;
    }
    const verb = expected === null ? 'w' : 'c';
    if (fate > (expected === null ? 1 : 5)) return `1${execute({ expected, written }) ? verb : 'x'}${operands}${span}`;
    lost.push({ expected, written });
    return `1${verb}${operands}@${at * 100}-`;
  });
  return words.join(' ');
}

/** Draws 12 operations. Half of the writes get no answer, and some repeat a value. Most answers are correct. */
function drawUnanswered(draw: Draw): string {
  let values = 0;
  let held = 0;
  const words = Array.from({ length: 12 }, (_, at) => {
    const from = at * 100;
    const until = from + (draw(4) === 0 ? 160 : 50);
    const anyValue = 1 + draw(Math.max(0, values - 1));
    const seen = at > 6 && draw(3) === 0 ? anyValue : held;
    const kind = draw(7);
    if (kind === 0) return `1x${anyValue}>99@${from}-${until}`;
    if (kind < 4) return `1r${seen === 0 ? '-' : seen}@${from}-${until}`;
    const written = at > 6 && draw(3) === 0 ? anyValue : ++values;
    const isAnswered = draw(1) === 0;
    if (isAnswered || draw(3) > 0) held = written;
    const what = kind < 6 && seen > 0 ? `c${seen}>${written}` : `w${written}`;
    return `1${what}@${from}-${isAnswered ? until : ''}`;
  });
  return words.join(' ');
}

/** Generates 14 random operations with little concurrency. Most of their answers are correct for a register. */
function drawLong(draw: Draw): readonly Access[] {
  let [values, held] = [0, 0];
  const words = Array.from({ length: 14 }, (_, at) => {
    const from = (at * 10 + draw(8)) * 20 + at;
    const until = draw(11) === 0 ? '' : String(from + (1 + draw(14)) * 20);
    const seen = draw(9) === 0 ? draw(values) : held;
    const look = seen === 0 ? 'r-' : `r${seen}`;
    const kind = draw(5);
    if (kind > 2) return `1${kind === 3 && values > 0 ? `x${1 + draw(values - 1)}>9${at}` : look}@${from}-${until}`;
    values++;
    const what = kind === 2 && held > 0 ? `c${held}>${values}` : `w${values}`;
    held = values;
    return `1${what}@${from}-${until}`;
  });
  return historyOf(words.join(' '));
}

test('judgeRegister() decides a history with 40 concurrent writes, half of which were never answered', () => {
  const words = Array.from(
    { length: 40 },
    (_, at) => `${at % 10}w${at + 2}@${at + 10}-${at % 2 === 0 ? '' : at + 100}`,
  );
  const around = ['1w1@1-2', ...words, '2x1>99@60-61', '3r5@200-201'];
  expect(judgeRegister(historyOf(around.join(' ')))).toBe('fits');
  expect(judgeRegister(historyOf([...around, '4r6@202-203', '5r5@204-205'].join(' ')))).toEqual({ until: 205 });
});

/** Up to seven operations; each value is written once. */
function drawDistinct(draw: Draw): readonly Access[] {
  const words: string[] = [];
  let values = 0;
  for (let client = 1; client <= 3 + draw(4); client++) {
    const from = draw(14);
    const until = draw(3) === 0 ? '' : String((from + 1 + draw(8)) * 10 + client);
    const old = 1 + draw(Math.max(values, 1) - (values > 0 ? 1 : 0));
    const kind = draw(7);
    const isWriting = kind < 4 || values === 0;
    if (isWriting) values++;
    const what = isWriting ? (kind < 2 && values > 1 ? `c${old}>${values}` : `w${values}`) : null;
    const look = kind === 4 ? (draw(3) === 0 ? 'r-' : `r${old}`) : `x${old}>9${client}`;
    words.push(`${client}${what ?? look}@${from * 10 + client}-${until}`);
  }
  return historyOf(words.join(' '));
}

/** Draws up to five operations on the values 1 and 2, with random answers. */
function drawHistory(next: () => number): readonly Access[] {
  const words: string[] = [];
  for (let client = 1; client <= 2 + (next() % 4); client++) {
    const from = next() % 12;
    const until = next() % 5 === 0 ? '' : String(from + 1 + (next() % 6));
    const [one, other] = [1 + (next() % 2), 1 + (next() % 2)];
    const kinds = [`w${one}`, next() % 3 === 0 ? 'r-' : `r${one}`, `c${one}>${other}`, `x${one}>${other}`];
    // The client number is added to each position, so that no two events have the same position.
    const place = (at: string): string => (at === '' ? '' : String(Number(at) * 10 + client));
    words.push(`${client}${kinds[next() % 4]}@${place(String(from))}-${place(until)}`);
  }
  return historyOf(words.join(' '));
}

/** Brute force: tries every order that respects real time. */
function hasOrder(left: readonly Access[], value: string, deadEnds = new Set<string>()): boolean {
  const position = `${value} ${left.map(({ from }) => from)}`;
  if (deadEnds.has(position)) return false;
  deadEnds.add(position);
  const endOf = ({ operation }: Access): number => operation.completion?.index ?? Number.POSITIVE_INFINITY;
  if (left.every((access) => endOf(access) === Number.POSITIVE_INFINITY)) return true;
  const firstEnd = Math.min(...left.map(endOf));
  return left.some((access) => {
    if (access.operation.callIndex > firstEnd) return false;
    const { observedValue, failedCasExpected, writtenValue } = access;
    const isSeen =
      failedCasExpected === null ? observedValue === null || observedValue === value : failedCasExpected !== value;
    const others = left.filter((each) => each !== access);
    return isSeen && hasOrder(others, writtenValue ?? value, deadEnds);
  });
}
