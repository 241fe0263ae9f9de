/** Every way to end the program restores the terminal. If there is no dashboard, problems are printed. */
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, describe, expect, test } from 'vitest';
import { freeUdpPorts } from '../free-port.js';
import { untilGone } from '../cluster/processes.js';
import type { Terminal } from './terminal.js';
import { expectRestored, openInShell, openProgram } from './terminal.js';
import { until } from '../waiting.js';

const size = { columns: 80, rows: 24 };
let open: Terminal | null = null;

const kept = (terminal: Terminal): Terminal => {
  open = terminal;
  return terminal;
};

afterEach(async () => {
  await open?.close();
  open = null;
});

describe('the terminal is restored', () => {
  test('with the same modes after a run as before', async () => {
    const script =
      'before=$(stty -g); PAXOS_TUI run --pace full; echo code $?; [ "$(stty -g)" = "$before" ] && echo as before';
    const terminal = kept(openInShell(`${script}; read _`, size));
    await terminal.until(/DECIDED 210/);
    terminal.press('q');
    await terminal.until(/End 4 processes and quit/);
    terminal.press('y');
    await terminal.until(/^code 0\nas before$/m);
    expectRestored(terminal);
  });

  test('after two ctrl-c, with exit code 130', async () => {
    const terminal = kept(openProgram(['run'], size));
    await terminal.until(/1 of 1 acceptor up/);
    terminal.press('\u0003');
    await terminal.until(/End 4 processes and quit/);
    terminal.press('\u0003');
    expect(await terminal.exited).toBe(130);
    expectRestored(terminal);
  });

  test.each(['SIGTERM', 'SIGHUP'])('after %s', async (signal) => {
    const terminal = kept(openProgram(['run'], size));
    await terminal.until(/1 of 1 acceptor up/);
    terminal.signal(signal);
    await terminal.exited;
    expectRestored(terminal);
  });

  test.each([
    ['on its own', 'PAXOS_TUI run2 --sim'],
    ['under a wrapper, as with npm', "sh -c 'PAXOS_TUI run2 --sim; exit $?'"],
  ])('during a suspend %s, and fg brings back keys, bracketed paste and the screen', async (_how, command) => {
    const script = `set -m; ${command}; before=$(stty -a | grep -c " icanon"); echo stopped $before; fg; echo code $?`;
    const terminal = kept(openInShell(`${script}; read _`, size));
    await terminal.until(/SAFE +run2/);
    terminal.press('\u001a');
    // The shell's output may vanish from the screen at once, because fg resumes the program.
    await terminal.until(/^/, () => terminal.written().includes('stopped 1'));
    await terminal.until(/SAFE +run2/, () => terminal.emulator.modes.bracketedPasteMode);
    terminal.press('?');
    await terminal.until(/suspend the program|type to search/);
    terminal.press('\u001b');
    terminal.press('\u001b[200~X\u001b[201~');
    terminal.press('q');
    await terminal.until(/^code 0$/m);
    expectRestored(terminal);
  });

  test('with DEV=true, which Ink would take as a wish for its development tools', async () => {
    const terminal = kept(openInShell('DEV=true PAXOS_TUI run3 --sim; echo code $?; read _', size));
    await terminal.until(/SAFE +run3/);
    terminal.press('q');
    await terminal.until(/^code 0$/m);
    expectRestored(terminal);
  });

  test('after SIGKILL on the home screen, before any run', async () => {
    const script = `
      before=$(stty -g)
      sh -c 'echo pid=$$; exec PAXOS_TUI'
      until [ "$(stty -g)" = "$before" ]; do sleep 0.05; done
      echo given back`;
    const terminal = kept(openInShell(`${script}; read _`, size));
    await terminal.until(/the smallest cluster/);
    process.kill(Number(/pid=(\d+)/.exec(terminal.written())?.[1]), 'SIGKILL');
    // If raw mode was not on yet, the shell has no reason to wait for the guard process to restore the terminal. It
    // then prints on the alternate screen.
    const isMainScreen = (): boolean => terminal.emulator.buffer.active.type === 'normal';
    await terminal.until(/^/, () => terminal.written().includes('given back') && isMainScreen());
    expectRestored(terminal);
  });

  test('by the guard process after SIGKILL, and no worker is left running', async () => {
    const script = `
      before=$(stty -g)
      sh -c 'echo pid=$$; exec PAXOS_TUI run'
      until [ "$(stty -g)" = "$before" ]; do sleep 0.05; done
      echo given back`;
    const terminal = kept(openInShell(`${script}; read _`, { ...size, columns: 140 }));
    await terminal.until(/1 of 1 acceptor up/);
    terminal.press('1');
    await terminal.until(/ pid /);
    const workers = [
      ...terminal
        .screen()
        .join('\n')
        .matchAll(/ (?:up|token \d+) +(\d+)/g),
    ].map(([, pid]) => Number(pid));
    expect(workers.length).toBeGreaterThan(0);
    process.kill(Number(/pid=(\d+)/.exec(terminal.written())?.[1]), 'SIGKILL');
    await terminal.until(/^given back$/m);
    await untilGone(workers);
    expectRestored(terminal);
  });
});

describe.each([
  ['with', true],
  ['without', false],
])('%s an alternate screen, the shell gets a clean line', (_, hasAlternateScreen) => {
  const pidIn = (terminal: Terminal): number => Number(/pid=(\d+)/.exec(terminal.written())?.[1]);

  test.each<[string, (terminal: Terminal) => void]>([
    ['q', (terminal) => terminal.press('q')],
    ['ctrl-z', (terminal) => terminal.press('\u001a')],
    ['SIGKILL', (terminal) => process.kill(pidIn(terminal), 'SIGKILL')],
  ])('after %s', async (_how, leave) => {
    // The shell's own word on a stopped or killed job would end the line too.
    const job = `set -m; exec 2>/dev/null; sh -c 'echo pid=$$; exec PAXOS_TUI run2 --sim --paused'`;
    // The shell reports its return in the window's title, which does not move the cursor.
    const terminal = kept(openInShell(`${job}; printf '\\033]0;shell is back\\007'; read _`, size));
    // The emulator then ignores the mode, as GNU screen does by default.
    for (const final of hasAlternateScreen ? [] : ['h', 'l'])
      terminal.emulator.parser.registerCsiHandler({ prefix: '?', final }, ([mode]) => mode === 1049);
    await terminal.until(/SAFE +run2[\s\S]*─/);
    leave(terminal);
    await terminal.until(/^/, () => terminal.written().includes('\u001b[?1049l'));
    // A job that is still stopping when its shell is killed stays behind for ever.
    await terminal.until(/^/, () => terminal.written().includes('shell is back'));
    const rows = terminal.screen();
    const { cursorX, cursorY } = terminal.emulator.buffer.active;
    expect([cursorX, rows.slice(cursorY).join('')]).toEqual([0, '']);
    if (hasAlternateScreen) expect(rows[0]).toMatch(/^pid=/);
    expect(rows.some((row) => row.includes('─'))).toBe(!hasAlternateScreen);
  });
});

test.each([
  ['the dashboard', 'run2 --sim', /SAFE/],
  ['a client', 'client --config config.txt', /trying replica 2/],
] as const)('closing the window ends %s with code 129, without a crash', async (_, words, isThere) => {
  const folder = mkdtempSync(path.join(tmpdir(), 'paxos-tui-test-'));
  const read = (name: string): string => readFileSync(path.join(folder, name), 'utf8');
  const ports = await freeUdpPorts(3);
  writeFileSync(path.join(folder, 'config.txt'), ports.map((port) => `localhost ${port}\n`).join(''));
  // The shell ignores SIGHUP, so that it can still write the exit code.
  const script = `trap '' HUP; cd ${folder}; sh -c 'echo $$ > pid; exec PAXOS_TUI ${words} 2> said'; echo $? > code`;
  const terminal = openInShell(script, size);
  await terminal.until(isThere);
  terminal.hangUp();
  try {
    process.kill(Number(read('pid')), 'SIGHUP');
  } catch (error) {
    // The program may have noticed the closed terminal, and exited before the signal.
    expect(error).toMatchObject({ code: 'ESRCH' });
  }
  await until(() => existsSync(path.join(folder, 'code')) && read('code') !== '', {
    wanted: 'an exit code',
    seen: () => readdirSync(folder),
  });
  expect(read('code')).toBe('129\n');
  expect(read('said')).not.toMatch(/fault|Assertion/);
  rmSync(folder, { recursive: true });
});

describe('without colours', () => {
  test('with NO_COLOR the screen shows its text without colour codes', async () => {
    const terminal = kept(openProgram(['run', '--pace', 'full'], size, { NO_COLOR: '1' }));
    await terminal.until(/DECIDED 210 .* all (?:learners and clients )?know/);
    expect(terminal.written()).not.toMatch(/\u001b\[(?:\d+;)*(?:3|4|9|10)[0-8](?:;\d+)*m/);
    expect(terminal.written()).toMatch(/\u001b\[0;1m/); // Bold is not a colour.
  });

  test('without NO_COLOR the screen has colour codes', async () => {
    const terminal = kept(openProgram(['run'], size));
    await terminal.until(/1 of 1 acceptor up/);
    expect(terminal.written()).toMatch(/\u001b\[0;38;5;\d+m/);
  });

  test.each<{ [name: string]: string }>([{ FORCE_COLOR: '1' }, { CI: 'true' }, { TERM: 'foot' }])(
    'with %o, the screen has the same palette',
    async (env) => {
      const terminal = kept(openProgram(['run'], size, env));
      await terminal.until(/1 of 1 acceptor up/);
      expect(terminal.written()).toMatch(/\u001b\[0;38;5;\d+m/);
    },
  );
});

test('with --ascii the screen has only ASCII characters', async () => {
  const terminal = kept(openProgram(['run', '--ascii', '--pace', 'full'], size));
  await terminal.until(/DECIDED 210 .* all (?:learners and clients )?know/);
  expect(terminal.screen().join('\n')).not.toMatch(/[^\n\x20-\x7e]/);
});
