/** Checks whether the operating system can execute a file. If not, tells the user how to fix the problem. */
import { accessSync, closeSync, constants, openSync, readdirSync, readSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { accessRefusal, isFile, lookAt } from '../../system/look-at.js';
import { formatList, shellQuoted } from '../../views/words/words.js';

type StartCommand = {
  readonly command: string;
  readonly commandArguments: readonly string[];
  /** Warnings for the user. */
  readonly remarks: readonly string[];
};

/**
 * Returns the command that starts a program. A script that lacks execute permission is run through its interpreter.
 * If the program cannot be started, returns the reason, which begins with `name`.
 */
export function startCommandOf(name: string): StartCommand | string {
  const file = resolve(name);
  const { stats, refusal } = lookAt(file);
  if (stats === null) return `${name}: ${refusal ?? 'there is no such file'}`;
  if (!stats.isFile()) return `${name}: expected a program, found a folder`;
  const problem = firstLineProblem(file);
  if (problem !== null) return `${name}: ${problem}`;
  if (isExecutable(file)) return { command: file, commandArguments: [], remarks: [] };
  const line = readFirstLine(file);
  if (line === 'byte-order mark') return `${name}: ${byteOrderMarkText}`;
  if (line === null || line === 'no line')
    return `${name}: the file is not executable; to fix this, run: ${chmodCommand([name])}`;
  const [command = '', ...commandArguments] = [...line.interpreterCommand, file];
  return { command, commandArguments, remarks: [notExecutableWarning([basename(name)], [name])] };
}

/**
 * Many unpacked archives have one folder more than expected. If a subfolder has all the files that are `missing` from
 * `folder`, returns a suggestion to append to the error message, and otherwise ''.
 */
export function subfolderHint(folder: string, missing: readonly string[]): string {
  if (accessRefusal(folder, constants.R_OK) !== null) return '';
  const inner = readdirSync(folder, { withFileTypes: true }).find(
    (entry) => entry.isDirectory() && missing.every((name) => isFile(join(folder, entry.name, name))),
  );
  return inner === undefined ? '' : `; try the subfolder ${join(folder, inner.name)}`;
}

export function isExecutable(file: string): boolean {
  try {
    accessSync(file, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}

/**
 * The warning about files that lack execute permission, as often happens after unpacking an archive. paxos-tui runs
 * these files anyway, but the user should know.
 */
export const notExecutableWarning = (names: readonly string[], files = names): string =>
  `${formatList(names)} ${names.length === 1 ? 'is' : 'are'} not executable, ` +
  `but paxos-tui can still run ${names.length === 1 ? 'it' : 'them'}. ` +
  `To get rid of this warning, run: ${chmodCommand(files)}`;

const chmodCommand = (files: readonly string[]): string => `chmod +x ${shellQuoted(files)}`;

type ScriptFirstLine = {
  /**
   * The interpreter from the `#!` line, and its argument if there is one. As on Linux, everything after the interpreter
   * is a single argument.
   */
  readonly interpreterCommand: readonly string[];
  readonly hasWindowsLineEnd: boolean;
};

/** Number of bytes that we read to find a script's `#!` line. Operating systems limit that line to less than this. */
const fileHeadBytes = 512;

/**
 * Parses the shebang line of a script, such as `#!/usr/bin/env python3`. Returns 'no line' for a text file without a
 * shebang, 'byte-order mark' if such a mark hides the shebang, and null for a binary or unreadable file.
 */
export function readFirstLine(file: string): ScriptFirstLine | 'no line' | 'byte-order mark' | null {
  const head = readFileHead(file);
  if (head === null || head.includes('\0')) return null;
  if (head.startsWith('\xef\xbb\xbf#!')) return 'byte-order mark';
  const [line = ''] = head.split('\n');
  const [, interpreter, word = ''] = /^#!\s*(\S+)[ \t]*(.*?)\s*$/.exec(line) ?? [];
  if (interpreter === undefined) return 'no line';
  return {
    interpreterCommand: word === '' ? [interpreter] : [interpreter, word],
    hasWindowsLineEnd: line.endsWith('\r'),
  };
}

/** An executable file with this mark is still started: the system gives it to the shell, which suits a shell script. */
export const byteOrderMarkText =
  'the file begins with a byte-order mark, which hides its #! line: save the file as UTF-8 without a BOM';

const windowsLineEndsText =
  'the file has Windows line endings, which break its #! line: save the file with Unix line endings (LF)';

/**
 * Checks a script's `#!` line for Windows line endings and for a missing interpreter. Returns null if the line is fine.
 * Otherwise returns an error text, which the caller prints after the file name.
 */
export function firstLineProblem(file: string): string | null {
  const line = readFirstLine(file);
  if (line === null || typeof line === 'string') return null;
  if (line.hasWindowsLineEnd) return windowsLineEndsText;
  const [interpreter = ''] = line.interpreterCommand;
  const { stats, refusal } = lookAt(interpreter);
  if (!interpreter.startsWith('/') || stats !== null) return null;
  const problem = refusal === null ? 'does not exist' : `cannot be read (${refusal})`;
  return `its first line (#!) asks for the interpreter ${interpreter}, which ${problem}`;
}

function readFileHead(file: string): string | null {
  let handle: number | null = null;
  try {
    handle = openSync(file, 'r');
    const head = Buffer.alloc(fileHeadBytes);
    return head.toString('latin1', 0, readSync(handle, head, 0, fileHeadBytes, 0));
  } catch {
    return null; // The file is unreadable. Any problem will show when the program is started.
  } finally {
    if (handle !== null) closeSync(handle);
  }
}
