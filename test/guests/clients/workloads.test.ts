/** The requests that clients send to hosted programs, and the neighbours in each topology. */
import { describe, expect, test } from 'vitest';
import { seededRandom } from '../../../src/faults/random.js';
import { topologyOf } from '../../../src/guests/session/plan.js';
import { createWorkload } from '../../../src/guests/clients/workloads.js';
import type { MessageBody } from '../../../src/schema/hosted-settings.js';

describe('lin-kv', () => {
  /** Generates `count` requests, and answers each one immediately from a single map. */
  function asked(count: number): readonly MessageBody[] {
    const workload = createWorkload('lin-kv', seededRandom(7));
    const values = new Map<unknown, unknown>();
    return Array.from({ length: count }, () => {
      const request = workload.nextRequest();
      const { type, key, value, from, to } = request;
      let answer: MessageBody = { type: `${type}_ok` };
      if (type === 'write') values.set(key, value);
      else if (!values.has(key)) answer = { type: 'error', code: 20 };
      else if (type === 'read') answer = { type: 'read_ok', value: values.get(key) };
      else if (values.get(key) === from) values.set(key, to);
      else answer = { type: 'error', code: 22 };
      workload.observeAnswer(request, answer);
      return { ...request, isFulfilled: answer.type !== 'error' };
    });
  }
  const requests = asked(5_000);

  test('writes no value twice, so that each read value identifies its write', () => {
    const written = requests.flatMap(({ type, value, to }) => (type === 'read' ? [] : [type === 'write' ? value : to]));
    expect(new Set(written).size).toBe(written.length);
  });

  test('compares with the value that was seen last, so that most comparisons succeed', () => {
    const comparisons = requests.filter(({ type }) => type === 'cas');
    expect(comparisons.length).toBeGreaterThan(500);
    expect(comparisons.every(({ isFulfilled }) => isFulfilled)).toBe(true);
  });

  test('changes a key at most sixty times, and occasionally reads old keys', () => {
    const changes = new Map<unknown, number>();
    for (const { type, key } of requests) if (type !== 'read') changes.set(key, (changes.get(key) ?? 0) + 1);
    expect(changes.size).toBeGreaterThan(60);
    expect(Math.max(...changes.values())).toBeLessThanOrEqual(60);
    const newest = requests.map((_, at) => Math.max(...requests.slice(Math.max(0, at - 50), at + 1).map(keyOf)));
    expect(requests.some((request, at) => request.type === 'read' && keyOf(request) < (newest[at] ?? 0) - 20)).toBe(
      true,
    );
  });
  const keyOf = ({ key }: MessageBody): number => Number(key);

  test('reads the latest keys again at the end', () => {
    const workload = createWorkload('lin-kv', seededRandom(7));
    for (let key = 0; key < 12; key++) workload.observeAnswer({ type: 'write', key, value: 1 }, { type: 'write_ok' });
    workload.observeAnswer({ type: 'write', key: 12, value: 1 }, { type: 'error', code: 11 });
    expect(workload.lastRequests()).toEqual(Array.from({ length: 10 }, (_, at) => ({ type: 'read', key: at + 2 })));
    expect(workload.probeRequest()).toEqual({ type: 'read', key: 11 });
  });
});

test.each([
  ['broadcast', 'message'],
  ['g-set', 'element'],
] as const)('%s adds each %s once, and asks all nodes for them at the end', (name, field) => {
  const workload = createWorkload(name, seededRandom(7));
  const added = Array.from({ length: 500 }, () => workload.nextRequest()).flatMap((request) => request[field] ?? []);
  expect(added).toEqual(added.map((_, at) => at));
  expect(added.length).toBeGreaterThan(100);
  expect(workload.finalRead).toEqual({ type: 'read' });
});

test('only pn-counter gets negative deltas', () => {
  const deltas = (name: 'g-counter' | 'pn-counter'): readonly number[] => {
    const workload = createWorkload(name, seededRandom(7));
    return Array.from({ length: 500 }, () => workload.nextRequest()).flatMap(({ delta }) => (delta ?? []) as number);
  };
  expect([Math.min(...deltas('g-counter')), Math.max(...deltas('g-counter'))]).toEqual([0, 5]);
  expect([Math.min(...deltas('pn-counter')), Math.max(...deltas('pn-counter'))]).toEqual([-5, 5]);
});

test.each([
  ['line', { a: 'b', b: 'ac', c: 'bd', d: 'ce', e: 'df', f: 'e' }],
  ['total', { a: 'bcdef', b: 'acdef', c: 'abdef', d: 'abcef', e: 'abcdf', f: 'abcde' }],
  ['grid', { a: 'bd', b: 'ace', c: 'bf', d: 'ae', e: 'bdf', f: 'ce' }],
  ['tree', { a: 'bcde', b: 'af', c: 'a', d: 'a', e: 'a', f: 'b' }],
  ['tree2', { a: 'bc', b: 'ade', c: 'af', d: 'b', e: 'b', f: 'c' }],
  ['tree3', { a: 'bcd', b: 'aef', c: 'a', d: 'a', e: 'b', f: 'b' }],
] as const)('neighbours in a %s', (name, neighbours) => {
  const expected = Object.fromEntries(Object.entries(neighbours).map(([node, others]) => [node, [...others]]));
  expect(topologyOf(name, [...'abcdef'])).toEqual(expected);
});
