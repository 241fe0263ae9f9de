/** Prints notices and errors on stderr, one sentence per line. This keeps stdout free for a command's results. */
import { printable } from '../../views/words/printable.js';
import { exitCodes } from './exit-codes.js';

/** Prints sentences. Control characters are escaped, since the sentences may quote input. */
export function printNotice(sentences: string): void {
  const lines = sentences.split('\n').map((line) => `paxos-tui: ${printable(line)}\n`);
  process.stderr.write(lines.join(''));
}

/** Prints why the input is refused. Returns the exit code for bad input. */
export function exitWithUsageError(reason: string): number {
  printNotice(reason);
  return exitCodes.badInput;
}
