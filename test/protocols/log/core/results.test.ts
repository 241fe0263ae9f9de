/** `ResultRing`, which stores the results of a client session by sequence number. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { ResultRing } from '../../../../src/protocols/log/core/state-machine.js';

test('ResultRing behaves like a Map for any sequence numbers', async () => {
  const sequence = fc.oneof(fc.integer({ min: 1, max: 40 }), fc.constantFrom(1_025, 65_537, 0x8000_0001, 0xffff_ffff));
  const act = fc.record({ does: fc.constantFrom('set', 'set', 'set', 'delete', 'get'), sequence, result: fc.string() });
  await fc.assert(
    fc.property(fc.array(act, { maxLength: 200 }), (acts) => {
      const [ring, map] = [new ResultRing(), new Map<number, string>()];
      for (const { does, sequence: at, result } of acts) {
        if (does === 'set') for (const results of [ring, map]) results.set(at, result);
        else if (does === 'delete') for (const results of [ring, map]) results.delete(at);
        expect(ring.get(at)).toBe(map.get(at));
        expect(ring.size).toBe(map.size);
      }
      expect(new Map(ring)).toEqual(map);
      expect([...ring.keys()].sort()).toEqual([...map.keys()].sort());
    }),
  );
});

test('ResultRing keeps a sliding window over 100,000 consecutive results', () => {
  const ring = new ResultRing();
  for (let sequence = 1; sequence <= 100_000; sequence++) {
    ring.set(sequence, String(sequence));
    if (sequence > 1_000) ring.delete(sequence - 1_000);
  }
  expect(ring.size).toBe(1_000);
  expect(ring.get(99_001)).toBe('99001');
  expect(ring.get(99_000)).toBeUndefined();
});
