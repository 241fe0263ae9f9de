/** Signals may arrive in any order, and faster than the screen is drawn. */
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { type Screen, listenToTerminal, suspendProcessGroup } from '../../src/tui/terminal/screen.js';

/** The calls in their order. */
let calls: string[] = [];
let removeListeners = (): void => {};

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'setImmediate', 'clearImmediate'] });
  vi.spyOn(process, 'kill').mockImplementation((_, signal) => {
    calls.push(`kill ${signal}`);
    return true;
  });
  calls = [];
  const called = (name: string) => () => void calls.push(name);
  const screen = { suspend: called('suspend'), resume: called('resume'), invalidate: called('invalidate') };
  removeListeners = listenToTerminal({
    screen: screen as unknown as Screen,
    onResize: called('draw'),
    onSignal: () => {},
    onError: () => {},
  });
});

afterEach(() => {
  removeListeners();
  vi.restoreAllMocks();
  vi.useRealTimers();
});

test('a burst of signals draws the screen once', () => {
  for (let count = 0; count < 100; count++) {
    process.emit('SIGWINCH');
    process.emit('SIGCONT');
  }
  expect(calls).toEqual([]);
  vi.runAllTimers();
  expect(calls).toEqual(['resume', 'draw']);
  process.emit('SIGWINCH');
  vi.runAllTimers();
  expect(calls.slice(2)).toEqual(['invalidate', 'draw']);
});

test('the size is read again before a continued program draws', () => {
  // Node.js reads the size of stdout in such a listener.
  process.once('SIGWINCH', () => calls.push('read size'));
  process.emit('SIGCONT');
  vi.runAllTimers();
  expect(calls).toEqual(['read size', 'resume', 'draw']);
});

test('ctrl-z releases the terminal, and only then stops the process group, once', () => {
  suspendProcessGroup();
  suspendProcessGroup();
  expect(calls).toEqual(['suspend', 'kill SIGTSTP']);
  expect(process.kill).toHaveBeenCalledWith(0, 'SIGTSTP');
});

test('a suspended program continues by itself if no shell stopped it', () => {
  process.emit('SIGTSTP');
  expect(calls).toEqual(['suspend', 'kill SIGTSTP']);
  vi.runAllTimers();
  expect(calls.slice(2)).toEqual(['resume', 'draw']);
});

test('a program that ends while it is suspended leaves the terminal to the shell', () => {
  const before = process.listenerCount('SIGTSTP');
  process.emit('SIGTSTP');
  process.emit('SIGCONT');
  removeListeners();
  vi.runAllTimers();
  expect(calls).toEqual(['suspend', 'kill SIGTSTP']);
  expect(process.listenerCount('SIGTSTP')).toBe(before - 1);
});
