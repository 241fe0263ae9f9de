import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { createAddressBar } from '../../src/page/address-bar.js';

let written: string[] = [];
let show = (_address: string): void => {};

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['setTimeout'] });
  written = [];
  show = createAddressBar((address) => written.push(address));
});

afterEach(() => void vi.useRealTimers());

test('a single step is shown at once, and once', () => {
  show('#event-1');
  expect(written).toEqual(['#event-1']);
  vi.runAllTimers();
  expect(written).toEqual(['#event-1']);
});

test("a key that is held for 30 s stays within Safari's limit, and ends at the last address", () => {
  for (let step = 1; step <= 1_000; step++) {
    show(`#event-${step}`);
    vi.advanceTimersByTime(30);
  }
  vi.runAllTimers();
  expect(written.length).toBeLessThan(100);
  expect(written.at(-1)).toBe('#event-1000');
});
