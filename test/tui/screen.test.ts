/** Writing to the terminal: which bytes reach it, and how it is restored. A named pipe stands in for the terminal. */
import { execFileSync } from 'node:child_process';
import { EventEmitter } from 'node:events';
import { closeSync, constants, mkdtempSync, openSync, readSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { Screen } from '../../src/tui/terminal/screen.js';

const cleanups: (() => void)[] = [];
afterEach(() => {
  vi.useRealTimers();
  for (const clean of cleanups.splice(0)) clean();
});

function fakeTerminal() {
  const folder = mkdtempSync(join(tmpdir(), 'paxos-tui-screen-'));
  const path = join(folder, 'tty');
  execFileSync('mkfifo', [path]);
  const fd = openSync(path, constants.O_RDWR | constants.O_NONBLOCK);
  cleanups.push(() => {
    closeSync(fd);
    rmSync(folder, { recursive: true });
  });
  const written: string[] = [];
  const stream = Object.assign(new EventEmitter(), {
    columns: 20,
    rows: 5,
    fd,
    write: (text: string): boolean => written.push(text) > 0,
  });
  const terminal = stream as unknown as ConstructorParameters<typeof Screen>[0];
  /** Returns what has reached the terminal since the last call. */
  const take = (): string => {
    const buffer = Buffer.alloc(2 ** 20);
    try {
      return buffer.toString('utf8', 0, readSync(fd, buffer));
    } catch {
      return ''; // The pipe is empty.
    }
  };
  return { terminal, written, take };
}

function enteredScreen() {
  const stdout = fakeTerminal();
  const stderr = fakeTerminal();
  const screen = new Screen(stdout.terminal, stderr.terminal);
  screen.enter();
  return { screen, stdout, stderr };
}

describe('a paint', () => {
  test('writes only cells that changed, as one synchronized update', () => {
    const { screen, stdout } = enteredScreen();
    screen.show(['one', 'two']);
    stdout.take();
    screen.show(['one', 'three']);
    expect(stdout.take()).toBe('\u001b[?2026h\u001b[2;2Hhree\u001b[?2026l');
  });

  test('writes nothing when nothing changed', () => {
    const { screen, stdout } = enteredScreen();
    screen.show(['one']);
    stdout.take();
    screen.show(['one']);
    expect(stdout.take()).toBe('');
  });

  test('ignores a row below the screen, so that it never overwrites the last row', () => {
    const { screen, stdout } = enteredScreen();
    screen.show(['1', '2', '3', '4', 'question', 'advice']);
    screen.show(['1', '2', '3', '4', 'answer']);
    expect(stdout.take()).not.toContain('advice');
  });

  test('does not wait for a busy terminal, which gets the rest in order, and then only the newest frame', () => {
    vi.useFakeTimers();
    const { screen, stdout } = enteredScreen();
    stdout.take();
    const long = 'x'.repeat(300_000);
    screen.copyToClipboard(long);
    screen.show(['old']);
    screen.show(['new']);
    let taken = '';
    for (let part = stdout.take(); part !== ''; part = stdout.take()) {
      taken += part;
      vi.runOnlyPendingTimers();
    }
    expect(taken).toBe(`\u001b]52;c;${btoa(long)}\u0007\u001b[?2026h\u001b[1;1Hnew\u001b[?2026l`);
  });

  test('after a resize draws every row again', () => {
    const { screen, stdout } = enteredScreen();
    screen.show(['one', 'two']);
    screen.invalidate();
    stdout.take();
    screen.show(['one', 'two']);
    expect(stdout.take()).toMatch(/one[\s\S]*two/);
  });
});

describe('the terminal', () => {
  test('is restored exactly once: screen, cursor, wrapping and paste mode', () => {
    const { screen, stdout } = enteredScreen();
    screen.restore();
    screen.restore();
    const sequences = ['?2004l', '?7h', '?25h', '?1049l'];
    const taken = stdout.take();
    for (const sequence of sequences) expect(taken.split(`\u001b[${sequence}`).length).toBe(2);
  });

  test('is left alone by a program that ends while it is suspended', () => {
    const { screen, stdout } = enteredScreen();
    screen.suspend();
    stdout.take();
    screen.restore();
    expect(stdout.take()).toBe('');
  });

  test('does not receive stray output, which is buffered until it is restored', () => {
    const { screen, stdout, stderr } = enteredScreen();
    stdout.take();
    stderr.terminal.write('a warning\n');
    stdout.terminal.write('a stray line\n');
    expect([...stdout.written, ...stderr.written]).toEqual([]);
    expect(screen.restore()).toEqual(['a warning', 'a stray line']);
    stderr.terminal.write('after');
    expect(stderr.written).toEqual(['after']);
  });

  test('receives copied text as OSC 52', () => {
    const { screen, stdout } = enteredScreen();
    stdout.take();
    screen.copyToClipboard('grüße');
    expect(stdout.take()).toBe(`\u001b]52;c;${Buffer.from('grüße').toString('base64')}\u0007`);
  });
});
