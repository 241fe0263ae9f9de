import { describe, expect, test } from 'vitest';
import { seededRandom } from '../../../src/faults/random.js';
import type { NodeId } from '../../../src/paxos/ballot.js';
import type { HostedOperation } from '../../../src/checker/hosted/operation.js';
import type { MessageBody } from '../../../src/paxos/hosted.js';
import { checkLinearizable } from '../../../src/checker/hosted/register-order.js';
import {
  type Access,
  accessOf,
  judgeRegister,
  relevantAccesses,
  shortestCounterexample,
  counterexampleSummary,
} from '../../../src/checker/hosted/register-checker.js';

/** The long run compares so many times as many random histories. */
const times = process.env.PAXOS_TUI_LONG === undefined ? 1 : 20;

const label = (node: NodeId): string => `c${node}`;

/**
 * One operation a word, each with the places of its call and its answer: "1w4@1-2" is client 1 writing 4, "2r4@3-4"
 * reading it, "2r-" finding nothing, "1c4>5" changing it, "1x4>5" failing to. Without an end it was never answered.
 */
function historyOf(text: string): readonly Access[] {
  return text.split(' ').flatMap((word) => {
    const [, client, verb, value = '', , to, from, until] =
      /^(\d)([wrcx])(-|\d+)(>(\d+))?@(\d+)-(\d*)$/.exec(word) ?? [];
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
    };
    const origin = { node: Number(client) as NodeId, incarnation: 1, sequence: place, atMs: place };
    const operation: HostedOperation = {
      client: Number(client) as NodeId,
      node: 0 as NodeId,
      request: requests[verb === 'x' ? 'c' : (verb ?? '')] ?? {},
      isFinal: false,
      callOrigin: origin,
      callIndex: place,
      completion: until === '' ? null : { origin, index: Number(until), answer: answers[verb ?? ''] ?? {} },
    };
    return accessOf(operation) ?? [];
  });
}

describe('histories that fit an order', () => {
  test.each([
    ['a write and then its value', '1w4@1-2 2r4@3-4'],
    ['a read beside a write, before or after it', '1w4@1-5 2r-@2-3 3r4@4-6'],
    ['a write that was never answered, and read later', '1w4@1- 2r-@2-3 2r4@4-5'],
    ['a write that was never answered, and never seen', '1w3@1-2 1w4@3- 2r3@5-6 2r3@7-8'],
    ['a change', '1w4@1-2 2c4>5@3-4 3r5@5-6'],
    ['a change that failed since another was quicker', '1w4@1-2 2c4>5@3-6 3x4>6@4-7'],
  ])('%s', (_name, text) => {
    expect(judgeRegister(historyOf(text))).toBe('fits');
  });
});

describe('histories that fit none are told by their shortest part', () => {
  test.each([
    [
      'an old value',
      '1w3@1-2 2r3@3-4 1w4@5-6 3r4@7-8 2r3@9-10',
      "c2 read 3 from key k after c1's write of 4 was acknowledged",
      3,
    ],
    [
      'no value any more',
      '1w3@1-2 3r3@3-4 2r-@5-6',
      "c2 found no value at key k after c1's write of 3 was acknowledged",
      2,
    ],
    ['a value of nobody', '1w3@1-2 2r7@3-4', 'c2 read 7 from key k, which nobody had written in this run', 1],
    ['newer, then older', '1w3@1-2 1w4@3-9 2r4@4-5 3r3@6-7', 'c3 read 3 from key k after c2 had read 4', 4],
    [
      'a value that was gone, with writes long before it',
      '1w1@1-2 1w2@3-4 1w3@5-6 1w4@7-8 2w5@9- 3x4>6@10-11 3r4@12-13',
      "c3 read 4 from key k, although c3's compare-and-set had already found that the key did not hold 4",
      4,
    ],
    [
      'two changes of one value',
      '1w1@1-2 1c1>2@3-4 2c1>3@5-6',
      "c2 changed 1 to 3 at key k after c1's change to 2 was acknowledged",
      3,
    ],
    [
      'a refusal without a reason',
      '1w1@1-2 2x1>3@3-4',
      'c2 tried a compare-and-set, which did not find the expected value 1 at key k ' +
        "after c1's write of 1 was acknowledged",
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

test('says of small histories what trying all orders says', () => {
  const random = seededRandom(7);
  const counts = { fits: 0, not: 0 };
  for (let round = 0; round < 2_000 * times; round++) {
    const history = drawHistory(() => random.next());
    const isFitting = hasOrder(history, '');
    expect(judgeRegister(history) === 'fits', JSON.stringify(history)).toBe(isFitting);
    counts[isFitting ? 'fits' : 'not']++;
  }
  expect(Math.min(counts.fits, counts.not)).toBeGreaterThan(200 * times);
});

test('and so of histories in which no value is written twice, with writes that were never answered', () => {
  const random = seededRandom(8);
  const counts = { fits: 0, not: 0 };
  for (let round = 0; round < 8_000 * times; round++) {
    const history = drawDistinct((most) => random.between(0, most));
    const isFitting = hasOrder(history, '');
    const found = checkLinearizable(history);
    expect(found, JSON.stringify(history)).toBe(isFitting);
    counts[isFitting ? 'fits' : 'not']++;
  }
  expect(Math.min(counts.fits, counts.not)).toBeGreaterThan(800 * times);
});

test('what is left of the past says of all that follows what the whole past says', () => {
  const random = seededRandom(9);
  const counts = { fits: 0, not: 0, shorter: 0 };
  for (let round = 0; round < 3_000 * times; round++) {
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
  expect(Math.min(counts.fits, counts.not, counts.shorter)).toBeGreaterThan(150 * times);
});

test('of a long history with little at once little is left', () => {
  const words = Array.from(
    { length: 2_000 },
    (_, at) => `1${at % 2 === 0 ? 'w' : 'r'}${at - (at % 2) + 1}@${at * 2}-${at * 2 + 1}`,
  );
  const history = historyOf(words.join(' '));
  expect(relevantAccesses(history, Number.POSITIVE_INFINITY)).toHaveLength(2);
});

/** Fourteen operations, few of them at once, mostly with answers that a register gives. */
function drawLong(draw: (most: number) => number): readonly Access[] {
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

test('tells of forty writes at once whether they fit, though half of them were never answered', () => {
  const words = Array.from(
    { length: 40 },
    (_, at) => `${at % 10}w${at + 2}@${at + 10}-${at % 2 === 0 ? '' : at + 100}`,
  );
  const around = ['1w1@1-2', ...words, '2x1>99@60-61', '3r5@200-201'];
  expect(judgeRegister(historyOf(around.join(' ')))).toBe('fits');
  expect(judgeRegister(historyOf([...around, '4r6@202-203', '5r5@204-205'].join(' ')))).toEqual({ until: 205 });
});

/** Up to seven operations; each value is written once. */
function drawDistinct(draw: (most: number) => number): readonly Access[] {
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

/** Up to five operations on values 1 and 2, with answers drawn as well. */
function drawHistory(next: () => number): readonly Access[] {
  const words: string[] = [];
  for (let client = 1; client <= 2 + (next() % 4); client++) {
    const from = next() % 12;
    const until = next() % 5 === 0 ? '' : String(from + 1 + (next() % 6));
    const [one, other] = [1 + (next() % 2), 1 + (next() % 2)];
    const kinds = [`w${one}`, next() % 3 === 0 ? 'r-' : `r${one}`, `c${one}>${other}`, `x${one}>${other}`];
    // Each moment is another one: a call and an answer never share it.
    const place = (at: string): string => (at === '' ? '' : String(Number(at) * 10 + client));
    words.push(`${client}${kinds[next() % 4]}@${place(String(from))}-${place(until)}`);
  }
  return historyOf(words.join(' '));
}

/** Every order that keeps what was over before something began. */
function hasOrder(left: readonly Access[], value: string): boolean {
  const endOf = ({ operation }: Access): number => operation.completion?.index ?? Number.POSITIVE_INFINITY;
  if (left.every((access) => endOf(access) === Number.POSITIVE_INFINITY)) return true;
  const firstEnd = Math.min(...left.map(endOf));
  return left.some((access) => {
    if (access.operation.callIndex > firstEnd) return false;
    const { observedValue, failedCasExpected, writtenValue } = access;
    const isSeen =
      failedCasExpected === null ? observedValue === null || observedValue === value : failedCasExpected !== value;
    const others = left.filter((each) => each !== access);
    return isSeen && hasOrder(others, writtenValue ?? value);
  });
}
