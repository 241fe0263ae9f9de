/** The `init` message, which tells a hosted program its name. Also explains why a program did not answer it. */
import type { MessageBody } from '../../schema/hosted-settings.js';
import type { StartFailure } from './hosted-programs.js';
import { invalidLineReport, messageLine, quoteOf } from './line.js';
import { byteOrderMarkText, readFirstLine } from './program-file.js';
import { lastErrorText } from './program-output.js';
import { exitText, lineTooLongText, type Program, type ProgramExit } from './program.js';
import type { NetworkParticipant, TraceReporter } from './trace-reports.js';

/** What a node's program has printed since its latest start. */
export type PrintedOutput = {
  hasPrinted: boolean;
  /** Whether a line was ignored for its length. */
  hasLongLine: boolean;
  firstInvalidLine: { readonly quote: string; readonly problem: string } | null;
};

export const nothingPrinted: PrintedOutput = { hasPrinted: false, hasLongLine: false, firstInvalidLine: null };

export const initTimeoutMs = 10_000;

/** The sender name on messages from paxos-tui itself, such as `init`. No real client has this name. */
export const hostClientName = 'c0';

/** Sends a message from paxos-tui itself, not from a client. No client receives the answer. */
export const sendFromHost = (reporter: TraceReporter, program: Program, name: string, body: MessageBody): boolean =>
  program.write(messageLine(reporter.nextLineId(), hostClientName, name, JSON.stringify(body)));

export const sendInit = (reporter: TraceReporter, program: Program, name: string, names: readonly string[]): boolean =>
  sendFromHost(reporter, program, name, { type: 'init', msg_id: 1, node_id: name, node_ids: names });

type StartedNode = PrintedOutput & Pick<NetworkParticipant, 'name' | 'incarnation'>;

/** Explains why a program did not answer `init`. `outcome` is the program's exit, or 'late' after `initTimeoutMs`. */
export function initFailureOf(
  { bin, command }: { readonly bin: string; readonly command: string },
  node: StartedNode,
  program: Program,
  outcome: ProgramExit | 'late',
): StartFailure {
  if (program.startFailure !== null)
    return { reason: `${bin} cannot be started: ${program.startFailure}`, problem: 'no such program' };
  const lastError = lastErrorText(program.output.lastErrorLine());
  if (outcome !== 'late') {
    const advice = shebangAdvice(command);
    const reason = `${node.name} ended ${exitText(outcome)} before it answered the "init" message${lastError}${advice}`;
    return { reason, problem: 'ended' };
  }
  const seconds = initTimeoutMs / 1_000;
  const hint = initFailureHint(node, program);
  const reason = `${node.name} did not answer the "init" message within ${seconds} s. ${hint}${lastError}`;
  return { reason, problem: 'late' };
}

/** Returns a sentence to append if the system found no `#!` line in the file, and so gave it to the shell. */
function shebangAdvice(file: string): string {
  const line = readFirstLine(file);
  if (line === 'byte-order mark') return `. It was run as a shell script, because ${byteOrderMarkText}`;
  if (line !== 'no line') return '';
  return (
    '. The file was run as a shell script. If it is written in another language, ' +
    'add a first line such as #!/usr/bin/env python3'
  );
}

/** Guesses from a program's output why the program did not answer `init`. Returns a hint for the user. */
function initFailureHint(node: StartedNode, program: Program): string {
  const { hasPrinted, hasLongLine, firstInvalidLine, incarnation } = node;
  if (firstInvalidLine !== null) {
    const { problem, quote } = firstInvalidLine;
    return `It printed an invalid line: ${invalidLineReport(quote, problem)}`;
  }
  if (hasLongLine) return `It ${lineTooLongText}. End each message with \\n`;
  if (hasPrinted) return 'It printed messages, but not the expected reply (init_ok)';
  const begun = program.unfinishedLine.text();
  // The first process of this node answered, so the program flushes its output.
  if (begun === '' && incarnation > 1)
    return 'It answered at its first start, but printed nothing now. Check how it recovers from its files';
  if (begun === '') {
    const advice = 'flush the output after each line';
    return `It printed nothing. Perhaps its output is stuck in a buffer: ${advice}${program.bufferedOutputHint()}`;
  }
  const text = quoteOf(begun);
  if (begun.trimStart().startsWith('{'))
    return `It printed a message without a line break. End each message with \\n. The message was: ${text}`;
  return (
    `It printed ${JSON.stringify(text)} and may be waiting for a user to type. ` +
    'Remove any such prompt: your program receives only JSON messages on standard input'
  );
}
