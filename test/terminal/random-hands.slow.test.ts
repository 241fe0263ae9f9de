/**
 * Random input in a terminal: keys, words, pastes, resizes and incomplete escape sequences, on every screen. The
 * program must still answer, keep its rows within the screen, show no text that only a programmer understands, and
 * restore the terminal.
 */
import { mkdtempSync, readdirSync, readlinkSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import stringWidth from 'string-width';
import { afterAll, expect, test, vi } from 'vitest';
import { exitCodes } from '../../src/cli/basics/exit-codes.js';
import { seededRandom } from '../../src/faults/random.js';
import { isFuzzing, testSeed } from '../seeds.js';
import { expectRestored, openInShell, type Terminal } from './terminal.js';

const burstCount = isFuzzing ? 20 : 3;
const keysOfBurst = 60;
/** Longer than the program's timeout for an unfinished escape sequence or paste. */
const askAgainMs = 1_200;
const columns = 100;
/** The screen is checked with these numbers of rows in turn, so that each check begins with a resize. */
const checkedRows = [30, 31] as const;

const folder = mkdtempSync(join(tmpdir(), 'paxos-tui-hands-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const places = ['', 'run2 --sim', 'replicas --sim', 'play case-1', 'tour', 'run3', 'lecture duel', 'ask 2'] as const;
const printable = Array.from({ length: 95 }, (_, index) => String.fromCharCode(32 + index));
const special = [
  ...['\r', '\t', '\u001b', '\u007f', '\u0015', '\u0017', '\u001a', '\u001b[A', '\u001b[B', '\u001b[C', '\u001b[D'],
  ...['\u001b[5~', '\u001b[6~', '\u001b[H', '\u001b[F', '\u001b[3~', '\u001b[Z', '\u001b[<0;5;5M', '\u001b[<64;9;9M'],
  // The first half of a code, and a code that no key sends.
  ...['\u001b[', '\u001b[20', '\u001b[999;999~', '\u001bO'],
];
const words = [
  ...[
    ':kill p0\r',
    ':loss 50%\r',
    ':partition p0 | a1\r',
    ':goto 2.0s\r',
    ':save preset x\r',
    ':nonsense\r',
    ':heal\r',
  ],
  ...['/a\r', 'f5\r', '\u001b[200~two\nlines \u001b[31m\u001b[201~', '\u001b[200~漢字👩‍👩‍👧\u001b[201~'],
];

type Random = ReturnType<typeof seededRandom>;
const pick = (random: Random, from: readonly string[]): string => from[random.between(0, from.length - 1)] ?? '';

function play(terminal: Terminal, random: Random): void {
  for (let count = 0; count < keysOfBurst; count++) {
    terminal.press(pick(random, [printable, printable, special, words][random.between(0, 3)] ?? printable));
    if (random.between(0, 9) > 0) continue;
    const rows = random.between(1, 100);
    terminal.resize(random.between(1, 300), checkedRows.some((each) => each === rows) ? 1 : rows);
  }
}

const [takesTerminal, releasesTerminal] = ['\u001b[?1049h', '\u001b[?1049l'];

/** Waits until the program has handled all keys, and checks its screen. Returns true if the program has quit. */
async function expectAnswer(terminal: Terminal, rows: number): Promise<boolean> {
  // A program that has read ctrl-z releases the terminal, and stops until it gets SIGCONT.
  const waking = setInterval(() => {
    const output = terminal.written();
    if (output.lastIndexOf(releasesTerminal) > output.lastIndexOf(takesTerminal)) terminal.signal('SIGCONT');
  }, 50);
  const checking = drawAfterKeys(terminal, rows).then((frame) => {
    expect(rowsWiderThan(columns, frame)).toEqual([]);
    expect(terminal.screen().join('\n')).not.toMatch(/undefined|\bNaN\b|\[object |\u001b/);
    return false;
  });
  checking.catch(() => {}); // If the program has quit, no frame comes.
  return Promise.race([terminal.exited.then(() => true), checking]).finally(() => clearInterval(waking));
}

/**
 * Returns the frame drawn for ctrl-l, which comes after all earlier keys. Frames drawn for a resize or SIGCONT look the
 * same but prove nothing, since the program may draw them before it reads the keys.
 */
async function drawAfterKeys(terminal: Terminal, rows: number): Promise<string> {
  let from = 0;
  const output = (): string => terminal.written().slice(from);
  const wholeFrameAfter = async (cause: () => void, repeat = cause): Promise<string> => {
    from = terminal.written().length;
    cause();
    const repeating = setInterval(repeat, askAgainMs);
    const stop = (): void => clearInterval(repeating);
    // The wait for the exit has a deadline, which a program that goes on running passes.
    terminal.exited.then(stop).catch(() => {});
    await terminal.until(/^/, () => wholeFrameIn(output(), rows) !== undefined).finally(stop);
    return wholeFrameIn(output(), rows) ?? '';
  };
  // While a run closes, a frame may leave the last rows empty, and so does not show the new size.
  await wholeFrameAfter(
    () => terminal.resize(columns, rows),
    () => terminal.signal('SIGWINCH'),
  );
  for (;;) {
    // The tilde ends most escape sequences that were cut in two. The others swallow keys until they time out.
    const frame = await wholeFrameAfter(() => terminal.press('~\u000c'));
    if (!output().includes(takesTerminal)) return frame;
  }
}

/** Returns the latest frame that clears the screen, but only if it has this number of rows. */
function wholeFrameIn(output: string, rows: number): string | undefined {
  const frames = output.match(/\u001b\[\?2026h.*?\u001b\[\?2026l/g) ?? [];
  const frame = frames.findLast((each) => each.includes('\u001b[2J'));
  const drawnRows = [...(frame ?? '').matchAll(/\u001b\[(\d+);1H/g)].map(([, row]) => Number(row));
  return Math.max(...drawnRows) === rows ? frame : undefined;
}

/** Finds overlong rows in the raw output. On the screen, the terminal would hide their ends. */
const rowsWiderThan = (width: number, frame: string): readonly string[] =>
  frame.split(/\u001b\[\d+;1H/).filter((row) => stringWidth(row) > width);

test('a row that is too wide is noticed', () => {
  expect(rowsWiderThan(4, '\u001b[1;1H\u001b[1mfits\u001b[0m\u001b[2;1H漢字!')).toEqual(['漢字!']);
});

test.for(places)('paxos-tui %s', async (place, { onTestFinished }) => {
  const random = seededRandom(testSeed(places.indexOf(place) + 1));
  const open = async (): Promise<Terminal> => {
    // A ctrl-z may come after the program has released the terminal. Without noflsh, the kernel then discards the
    // output that we have not read yet, and with it the codes that restore the screen.
    const script = `cd ${folder}; stty noflsh; PAXOS_TUI_STACK=1 exec PAXOS_TUI ${place}`;
    const opened = openInShell(script, { columns, rows: 24 });
    onTestFinished(() => opened.close());
    await opened.until(/help/);
    return opened;
  };
  let terminal = await open();
  for (let burst = 0; burst < burstCount; burst++) {
    terminal.forgetWritten();
    play(terminal, random);
    const hasQuit = await expectAnswer(terminal, checkedRows[burst % 2] ?? 0);
    if (!hasQuit) continue;
    // A crash also restores the terminal, so only the exit code distinguishes it from a normal quit.
    expect(await terminal.exited, terminal.screen().join('\n')).not.toBe(exitCodes.fatalError);
    expectRestored(terminal);
    terminal = await open();
  }
  terminal.signal('SIGTERM');
  await terminal.exited;
  expectRestored(terminal);
  if (process.platform === 'linux')
    await vi.waitFor(() => expect(processesIn(folder)).toEqual([]), { timeout: 30_000, interval: 50 });
});

/** Returns the processes whose working directory is `path`. These include all that the program started. */
function processesIn(path: string): readonly string[] {
  return readdirSync('/proc').filter((name) => {
    try {
      return /^\d+$/.test(name) && readlinkSync(`/proc/${name}/cwd`) === path;
    } catch {
      return false;
    }
  });
}
