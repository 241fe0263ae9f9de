/** The services that hosted programs can use: seq-kv, lin-kv, lww-kv and lin-tso. */
import { expect, test } from 'vitest';
import { seededRandom } from '../../../src/faults/random.js';
import { createService } from '../../../src/guests/clients/services.js';
import { testSeeds } from '../../seeds.js';

test('seq-kv shows no reader an older state than before, however many writes a key had', () => {
  for (const seed of testSeeds(200)) {
    const ask = createService('seq-kv', seededRandom(seed));
    const write = (key: string, value: number) => ask({ type: 'write', key, value }, 'writer');
    for (let value = 0; value < 100; value++) {
      write('often', value);
      if (value === 30) write('once', value);
    }
    // The service keeps fewer than 100 writes, so even its oldest state comes after the write to 'once'.
    expect(ask({ type: 'read', key: 'often' }, 'reader').value).toBeGreaterThan(30);
    expect(ask({ type: 'read', key: 'once' }, 'reader')).toEqual({ type: 'read_ok', value: 30 });
  }
});

test('seq-kv may show an old value, and then never an older one', () => {
  const ask = createService('seq-kv', seededRandom(4));
  for (let value = 0; value < 50; value++) ask({ type: 'write', key: 'a', value }, 'writer');
  const read = Array.from({ length: 50 }, () => Number(ask({ type: 'read', key: 'a' }, 'reader').value ?? -1));
  expect(read[0]).toBeLessThan(49);
  expect(read).toEqual([...read].sort((one, other) => one - other));
});

test('lin-kv implements compare-and-set, and creates a key only with create_if_not_exists', () => {
  const ask = createService('lin-kv', seededRandom(1));
  const cas = (from: unknown, to: unknown, more = {}) => ask({ type: 'cas', key: 'a', from, to, ...more }, 'n0');
  expect(cas(1, 2)).toMatchObject({ type: 'error', code: 20 });
  expect(cas(1, { x: 1, y: [2] }, { create_if_not_exists: true })).toEqual({ type: 'cas_ok' });
  expect(cas({ x: 1 }, 3)).toMatchObject({ type: 'error', code: 22 });
  expect(cas({ y: [2], x: 1 }, 3)).toEqual({ type: 'cas_ok' });
  expect(ask({ type: 'read', key: 'a' }, 'n1')).toEqual({ type: 'read_ok', value: 3 });
  expect(ask({ type: 'read' }, 'n1')).toMatchObject({ type: 'error', code: 12 });
  expect(ask({ type: 'ts' }, 'n1')).toMatchObject({ type: 'error', code: 10 });
});

test('lww-kv converges to the latest write of a key, whichever copy received it', () => {
  const isSettled = (seed: number): boolean => {
    const ask = createService('lww-kv', seededRandom(seed));
    for (let value = 0; value < 20; value++) ask({ type: 'write', key: 'a', value }, 'n0');
    const read = Array.from({ length: 200 }, () => ask({ type: 'read', key: 'a' }, 'n0').value);
    return read.slice(100).every((value) => value === 19);
  };
  expect(testSeeds(50, 0).filter((seed) => !isSettled(seed))).toEqual([]);
});

test('lin-tso never gives a number twice', () => {
  const ask = createService('lin-tso', seededRandom(1));
  expect([0, 1, 2].map(() => ask({ type: 'ts' }, 'n0').ts)).toEqual([0, 1, 2]);
});

test('a store refuses writes beyond 256 MiB, warns once, and a replaced value frees its room', { tags: 'slow' }, () => {
  const warnings: string[] = [];
  const ask = createService('lin-kv', seededRandom(1), (text) => warnings.push(text));
  const value = 'x'.repeat(8e6);
  const write = (key: number) => ask({ type: 'write', key, value }, 'n0').type;
  expect(Array.from({ length: 35 }, (_, key) => write(key)).indexOf('error')).toBe(33);
  expect([write(0), ask({ type: 'read', key: 33 }, 'n0').code]).toEqual(['write_ok', 20]);
  expect(warnings).toEqual([expect.stringMatching(/^lin-kv .* limit of 256 MiB/)]);
});
