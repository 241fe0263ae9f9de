import { expect, test } from 'vitest';
import { createLivePacking, packedRecordsPerSecondMax as rateMax } from '../../src/tui/live-packing.js';

test('a live run is packed, and its heap kept compact, only while records arrive slowly', () => {
  let [atMs, count] = [0, 0];
  const compact: boolean[] = [];
  const currentPack = createLivePacking(
    () => count,
    () => atMs,
    (isWanted) => compact.push(isWanted),
  );
  const after = (ms: number, records: number) => {
    atMs += ms;
    count += records;
    return currentPack();
  };
  expect(after(400, 4_000)).toBeNull();
  expect(after(600, 6_000)).toBeNull();
  expect(after(5_000, 500)?.({ value: '茶' })()).toEqual({ value: '茶' });
  // One batch is no flood.
  expect(after(1, 500)).not.toBeNull();
  expect(after(999, rateMax - 500)).not.toBeNull();
  expect(after(1_000, rateMax + 1)).toBeNull();
  expect(compact).toEqual([false, true, true, false]);
});
