/**
 * Handles the log output (stderr) of one hosted program. Shows the lines, with a rate limit, and remembers the last
 * error so that our own error messages can quote it.
 */
import { truncateText } from '../../views/words/printable.js';

export type ProgramOutput = {
  addLines(lines: readonly string[]): void;
  /**
   * Returns the log line that best explains a crash. This is the last line that looks like an error, if it is near the
   * end of the log (see `errorHintLinesMax`). Otherwise it is the last line that is not a stack frame.
   */
  lastErrorLine(): string;
};

/** The codes with which loggers colour their lines. Any other control code is shown escaped. */
const colourCodes = new RegExp(`${String.fromCharCode(0x1b)}\\[[\\d;:]*[mK]`, 'g');
const lineLengthMax = 2_000;
/** Number of lines that are shown in each time window. The others are only counted. */
const linesPerWindowMax = 200;
const lineWindowMs = 100;
const lastErrorLengthMax = 500;
/**
 * An error line counts as the cause of a crash only if at most about this many lines follow it. We allow some lines,
 * since programs often print hints after an error.
 */
const errorHintLinesMax = 20;
const errorPattern = /\b(?:\w*error|\w*exception|panic\w*|fatal|not found|no such file)\b/i;

/**
 * Lines to skip when we search a program's output for the error message of a crash: stack frames, and the footer that a
 * runtime prints below them.
 */
const stackFramePatterns: readonly RegExp[] = [
  /^\s+at\s/, // Java, Node, Rust
  /^\s+\.\.\. \d+ more/, // Java
  /^Node\.js v\d/,
  /^\s+from\s/, // Ruby
  /^\s+File "/, // Python
  /^\s+\d+: /, // Rust
  /^(?:goroutine \d+ \[|created by )|^\s+\S+:\d+(?: \+0x[\da-f]+)?$/, // Go
  /^[\w./*-][\w/*-]*\.\S[^\s(]*\(.*\)$/, // Go. Each part ends at the first dot or bracket, so the time is linear.
];
const isStackFrame = (line: string): boolean => stackFramePatterns.some((frame) => frame.test(line));

/**
 * Matches the errors that a program prints when it prompts for input and gets end-of-file, such as Python's EOFError.
 */
const missingInputPattern = /\bEOFError\b|\bNo line found\b|\bEOF when reading\b/;

/**
 * Returns a suffix such as ". Its last output was ..." for an error message about a failed program. Returns '' if
 * `line` is empty.
 */
export function lastErrorText(line: string): string {
  if (line === '') return '';
  const advice = missingInputPattern.test(line)
    ? '. This error suggests that your program asks for keyboard input, which it cannot get under paxos-tui'
    : '';
  return `. Its last output was "${line}"${advice}`;
}

export function createProgramOutput(options: {
  readonly print: (lines: readonly string[]) => void;
  readonly schedule: (ms: number, act: () => void) => void;
}): ProgramOutput {
  let lastError = '';
  let linesSinceError = Number.POSITIVE_INFINITY;
  /** Number of lines printed by the program in the current period of `lineWindowMs`. */
  let count = 0;
  const print = (lines: readonly string[]): void => {
    if (lines.length > 0) options.print(lines.map((line) => truncateText(line, lineLengthMax)));
  };
  return {
    lastErrorLine: () => lastError,
    addLines(coloured) {
      const lines = coloured.map((line) => line.replaceAll(colourCodes, ''));
      const candidates = lines.filter((line) => line.trim() !== '' && !isStackFrame(line));
      const at = candidates.findLastIndex((line) => errorPattern.test(line));
      linesSinceError = at < 0 ? linesSinceError + candidates.length : candidates.length - at;
      const last = at < 0 ? candidates.at(-1) : candidates[at];
      if (last !== undefined && (at >= 0 || linesSinceError > errorHintLinesMax))
        lastError = truncateText(last.trim(), lastErrorLengthMax);
      const isFirst = count === 0;
      const shown = lines.slice(0, Math.max(0, linesPerWindowMax - count));
      count += lines.length;
      if (isFirst) {
        options.schedule(lineWindowMs, () => {
          const left = count - linesPerWindowMax;
          count = 0;
          if (left > 0) print([`(${left} more lines left out)`]);
        });
      }
      print(shown);
    },
  };
}
