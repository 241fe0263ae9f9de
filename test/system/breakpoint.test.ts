/** A user's code may stand at a breakpoint for any time, also if SIGUSR1 has opened the inspector after the start. */
// @module-tag slow
import inspector from 'node:inspector';
import { afterEach, expect, test, vi } from 'vitest';
import { callWatched } from '../../src/system/call-watch.js';
import { watchdog } from '../../src/system/watchdog.js';

afterEach(() => void vi.restoreAllMocks());

const openInspector = () => vi.spyOn(inspector, 'url').mockReturnValue('ws://127.0.0.1:9229/');

test('the watchdog interrupts a step that stands still, unless the inspector is open', () => {
  const standFor = (ms: number) => () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms) === 'ok';
  expect(watchdog(standFor(Number.POSITIVE_INFINITY), 1)).toBe('starved');
  openInspector();
  expect(watchdog(standFor(300), 1)).toBe('done');
});

test('a call that reaches the limit ends the process, unless the inspector is open', () => {
  const onEndless = vi.fn();
  /** Does what the watching thread does at the limit. */
  const reachLimit = (call: number) => () => Reflect.get(globalThis, Symbol.for('paxos-tui: endless call'))(call);
  callWatched(reachLimit(1), onEndless);
  expect(onEndless).toHaveBeenCalledOnce();
  openInspector();
  callWatched(reachLimit(2), onEndless);
  expect(onEndless).toHaveBeenCalledOnce();
});
