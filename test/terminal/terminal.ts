/**
 * A real terminal for the built program. It consists of a pseudo-terminal and an emulator. Tests read its screen and
 * wait for texts on it.
 */
import { readSync } from 'node:fs';
import type { Socket } from 'node:net';
import { StringDecoder } from 'node:string_decoder';
import { fileURLToPath } from 'node:url';
import * as pty from '@lydell/node-pty';
import xterm from '@xterm/headless';
import { expect } from 'vitest';
import { exitOf } from '../waiting.js';

export const mainPath = fileURLToPath(new URL('../../dist/main.js', import.meta.url));
/** The timeout of each wait. Only a program that hangs takes this long. */
const awaitMs = 45_000;
/** A dashboard that says this is short of CPU. The wait goes on, up to the test's own limit. */
const catchesUp = /loading \d+ more events/;

export type Terminal = {
  readonly pid: number;
  /** The rows of the screen, without blanks at their ends. */
  screen(): readonly string[];
  /** Resolves once the screen matches `what` and `rest` returns true. On timeout, rejects with the screen's text. */
  until(what: RegExp, rest?: () => boolean): Promise<void>;
  untilNot(what: RegExp): Promise<void>;
  press(keys: string): void;
  resize(columns: number, rows: number): void;
  signal(name: string): void;
  /** Closes the pseudo-terminal, as closing its window does. */
  hangUp(): void;
  /** Everything that the program wrote, with its escape sequences. */
  written(): string;
  /** Empties `written`, which would otherwise grow too large in a long test. */
  forgetWritten(): void;
  readonly emulator: InstanceType<typeof xterm.Terminal>;
  readonly exited: Promise<number>;
  /** Kills the program, and waits until it has exited. */
  close(): Promise<void>;
};

type Size = { readonly columns: number; readonly rows: number };

export const openProgram = (args: readonly string[], size: Size, env: { readonly [name: string]: string } = {}) =>
  openTerminal(process.execPath, [mainPath, ...args], size, env);

/** Wraps the program in a shell script, which can query the terminal's modes before and after the program runs. */
export const openInShell = (script: string, size: Size) =>
  openTerminal('/bin/sh', ['-c', script.replace(/PAXOS_TUI\b/g, `${process.execPath} ${mainPath}`)], size, {});

function openTerminal(
  file: string,
  args: readonly string[],
  { columns, rows }: Size,
  env: { readonly [name: string]: string },
): Terminal {
  const emulator = new xterm.Terminal({ cols: columns, rows, allowProposedApi: true });
  const child = pty.spawn(file, [...args], {
    cols: columns,
    rows,
    name: env.TERM ?? 'xterm-256color',
    env: { ...plainEnv(), ...env },
  });
  const watchers = new Set<() => void>();
  let written = '';
  onAllOutput(child, (data) => {
    emulator.write(data, () => {
      written += data; // Appended here, so that `written` and the screen always agree.
      for (const watcher of watchers) watcher();
    });
  });
  // The emulator may still have output to process when the exit is reported, so wait for that.
  const exited = new Promise<number>((resolve) => {
    child.onExit(({ exitCode }) => emulator.write('', () => resolve(exitCode)));
  });
  const screen = (): readonly string[] => rowsOf(emulator);
  const holds = (what: RegExp): boolean => what.test(screen().join('\n'));
  const until = (isThere: () => boolean, what: string): Promise<void> =>
    new Promise((resolve, reject) => {
      const settle = (): void => {
        if (!isThere()) return;
        clearTimeout(timer);
        watchers.delete(settle);
        resolve();
      };
      const timer = setTimeout(() => {
        if (holds(catchesUp)) return void timer.refresh();
        watchers.delete(settle);
        reject(new Error(`${what} within ${awaitMs} ms:\n${screen().join('\n')}`));
      }, awaitMs);
      watchers.add(settle);
      settle();
    });
  return {
    pid: child.pid,
    emulator,
    get exited() {
      return exitOf(exited, args.join(' '), () => screen().join('\n'));
    },
    screen,
    until: (what, rest = () => true) => until(() => holds(what) && rest(), `the screen never held ${what}`),
    untilNot: (what) => until(() => !holds(what), `the screen still held ${what}`),
    press: (keys) => child.write(keys),
    resize: (newColumns, newRows) => {
      emulator.resize(newColumns, newRows);
      child.resize(newColumns, newRows);
    },
    signal: (name) => child.kill(name),
    hangUp: () => (child as unknown as { destroy(): void }).destroy(),
    written: () => written,
    forgetWritten: () => {
      written = '';
    },
    close: async () => {
      try {
        child.kill('SIGKILL');
      } catch {
        // The process has already exited.
      }
      await exited;
      emulator.dispose();
    },
  };
}

/**
 * Once the program has exited, node-pty closes the terminal even if output is still unread, as on a busy machine. It
 * has no public way to prevent that, so we read the rest just before it destroys its socket.
 */
function onAllOutput(child: pty.IPty, onText: (text: string) => void): void {
  const { fd, _socket: socket } = child as unknown as { readonly fd: number; readonly _socket: Socket };
  // One decoder gets all bytes, since the rest may begin inside a character.
  const decoder = new StringDecoder('utf8');
  socket.setEncoding('latin1');
  child.onData((bytes) => onText(decoder.write(Buffer.from(bytes, 'latin1'))));
  const destroy = socket._destroy.bind(socket);
  socket._destroy = (error, done) => {
    const buffer = Buffer.alloc(4_096);
    try {
      for (let count = readSync(fd, buffer); count > 0; count = readSync(fd, buffer))
        onText(decoder.write(buffer.subarray(0, count)));
    } catch {
      // A terminal with nothing left to read answers EIO or EAGAIN.
    }
    destroy(error, done);
  };
}

function rowsOf(emulator: InstanceType<typeof xterm.Terminal>): readonly string[] {
  const { active } = emulator.buffer;
  return Array.from(
    { length: emulator.rows },
    (_, index) => active.getLine(active.baseY + index)?.translateToString(true) ?? '',
  );
}

/** Returns the environment of a normal user shell, without the variables that test runners and CI set. */
function plainEnv(): { [name: string]: string } {
  const kept = ['PATH', 'HOME', 'TMPDIR', 'XDG_RUNTIME_DIR', 'USER', 'PAXOS_SEED', 'PAXOS_TUI_COMMAND'];
  // Over ssh, the program leaves this machine's clipboard alone.
  const env: { [name: string]: string } = { LANG: 'C.UTF-8', SSH_CONNECTION: 'test' };
  for (const name of kept) {
    const value = process.env[name];
    if (value !== undefined) env[name] = value;
  }
  return env;
}

/** Asserts that the program restored the main screen, the paste mode, line wrapping and the cursor. */
export function expectRestored(terminal: Terminal): void {
  const { emulator } = terminal;
  expect(emulator.buffer.active.type).toBe('normal');
  expect(emulator.modes.bracketedPasteMode).toBe(false);
  expect(emulator.modes.wraparoundMode).toBe(true);
  const text = terminal.written();
  expect(text.lastIndexOf('\u001b[?25h')).toBeGreaterThan(text.lastIndexOf('\u001b[?25l'));
}
